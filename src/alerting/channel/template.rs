//! Fills the variables of a template that a vendor has approved. Each allows a few characters, and no address or
//! markup. Such a message cannot name every alert, so it names the worst and counts the rest.

use super::{
    dialect::SendOptions,
    group::place_of_worst,
    headline::{summary, without_port},
    order::sorted,
    text_format::shorten,
    times,
    words::{self, name},
};
use crate::{
    alert::Status,
    message::{AlertView, Message},
};
use std::net::{Ipv4Addr, Ipv6Addr};
use watchkeep_model::{language::Language, spec::channel::TemplateWord};
use watchkeep_text::t;

/// Alerts are only counted, so one message covers as many as a notification can hold.
pub(super) const ALERTS_AT_ONCE: usize = crate::message::MAX_ITEMS;

/// For missing values: services reject empty variables.
const PLACEHOLDER: &str = "-";

/// Characters of a variable of Aliyun or Tencent. Which of these limits an account has shows only when it refuses.
const USUAL: usize = 35;
const SHORT: usize = 12;
const SHORTEST: usize = 6;

/// A variable of Aliyun or Tencent. Both refuse a whole message over an address in one.
pub(super) fn variable(
    word: TemplateWord,
    message: &Message,
    language: Language,
    options: &SendOptions,
) -> String {
    let room = match options {
        SendOptions { shortest: true, .. } => SHORTEST,
        SendOptions { short: true, .. } => SHORT,
        _ => USUAL,
    };
    fill_with(simplified(word, options), message, language, room, without_addresses)
}

/// A field of at most `room` characters, for a service that takes addresses.
pub(super) fn fill(
    word: TemplateWord,
    message: &Message,
    language: Language,
    room: usize,
    options: &SendOptions,
) -> String {
    fill_with(simplified(word, options), message, language, room, str::to_owned)
}

/// After the service has refused the content of a variable, the alert's name replaces its other texts.
const fn simplified(word: TemplateWord, options: &SendOptions) -> Option<TemplateWord> {
    match word {
        TemplateWord::Summary if options.plain => Some(TemplateWord::Name),
        TemplateWord::Instance if options.plain => None,
        word => Some(word),
    }
}

fn fill_with(
    word: Option<TemplateWord>,
    message: &Message,
    language: Language,
    room: usize,
    clean: fn(&str) -> String,
) -> String {
    let data = &message.data;
    let (Some(word), Some(alert)) = (word, worst(message)) else { return PLACEHOLDER.to_owned() };
    let n_alerts = data.alerts.len() as u64 + data.omitted + data.truncated_alerts;
    // 【】 enclose the sender's signature.
    let clean = |text: &str| {
        clean(&text.replace("https://", "").replace("http://", "").replace(['【', '】'], " "))
    };
    let text = match word {
        TemplateWord::Status => match words::leading_alert(data) {
            Some(it)
                if it.status == Status::Resolved
                    && language == Language::En
                    && room <= SHORTEST =>
            {
                it.ended_without_recovery().map_or("OK", |_| "ENDED").to_owned()
            }
            Some(alert) => words::status(language, alert).to_owned(),
            None => t!(language, message.pushed).to_owned(),
        },
        TemplateWord::Name => {
            let has_count = n_alerts > 1 && room > SHORTEST;
            let others = if has_count { format!(" +{}", n_alerts - 1) } else { String::new() };
            cut(&clean(name(alert, language)), room.saturating_sub(others.len())) + &others
        }
        TemplateWord::Severity => words::severity(language, alert).unwrap_or_default(),
        TemplateWord::Instance => {
            let host = clean(&place_of_worst(data).unwrap_or_default());
            // Numbered hosts differ at the end, so cut the start.
            let is_numbered = host.ends_with(|c: char| c.is_ascii_digit());
            let excess = if is_numbered { host.chars().count().saturating_sub(room) } else { 0 };
            host.chars().skip(excess).skip_while(|c| *c == '-').collect()
        }
        TemplateWord::Summary => clean(summary(alert).unwrap_or_else(|| name(alert, language))),
        TemplateWord::Count => n_alerts.to_string(),
        TemplateWord::Time => {
            let time = times::bare_minute(alert.since(), alert.extras.time_zone.as_ref());
            // With the year, without it, or without the date.
            let mut forms = [0, 5, 11].into_iter().filter_map(|from| time.get(from..));
            forms.find(|form| form.len() <= room).unwrap_or_default().to_owned()
        }
        TemplateWord::Receiver => clean(&data.receiver),
        TemplateWord::Cluster => clean(&data.cluster),
    };
    let text = cut(&text, room);
    if text.is_empty() { PLACEHOLDER.to_owned() } else { text }
}

/// The worst firing alert, or the worst resolved one if none fires.
pub(super) fn worst(message: &Message) -> Option<&AlertView> {
    sorted(&message.data.alerts).into_iter().next()
}

/// The shortest variables have no character to spare for an ellipsis.
fn cut(text: &str, room: usize) -> String {
    match room {
        ..=SHORT => {
            shorten(text, usize::MAX).chars().take(room).collect::<String>().trim_end().to_owned()
        }
        _ => shorten(text, room),
    }
}

/// Writes `10.0.1.5:9100` as `10-0-1-5`, and domains likewise. Numbers such as `0.2` stay.
fn without_addresses(text: &str) -> String {
    let is_inside = |c: &char| c.is_ascii_alphanumeric() || matches!(c, '.' | ':' | '-');
    let chars: Vec<char> = text.chars().collect();
    let rewrite = |run: &[char]| {
        let run = String::from_iter(run);
        let word = run.trim_end_matches(['.', ':']);
        let host = without_port(word);
        let has_ipv4 = host.split([':', '-']).any(|part| part.parse::<Ipv4Addr>().is_ok());
        let is_label = |part: &str| part.bytes().take_while(u8::is_ascii_alphabetic).count() > 1;
        if has_ipv4 || host.parse::<Ipv6Addr>().is_ok() || host.split('.').skip(1).any(is_label) {
            return host.replace(['.', ':'], "-") + &run[word.len()..];
        }
        run
    };
    chars.chunk_by(|a, b| is_inside(a) == is_inside(b)).map(rewrite).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::messages::{alert, message, pushed};

    #[test]
    fn the_worst_is_named_and_all_are_counted() {
        let message = message(vec![alert("Slow", "warning"), alert("DiskFullAgain", "critical")]);
        let filled = |word, room| fill(word, &message, Language::Zh, room, &SendOptions::default());
        for (word, text) in [
            (TemplateWord::Status, "告警中"),
            (TemplateWord::Name, "DiskFullAgain +1"),
            (TemplateWord::Severity, "严重"),
            (TemplateWord::Instance, "db-1"),
            (TemplateWord::Summary, "DiskFullAgain is…"),
            (TemplateWord::Count, "2"),
            (TemplateWord::Time, "2023-11-15 06:13"),
            (TemplateWord::Receiver, "ops"),
            (TemplateWord::Cluster, "lab"),
        ] {
            assert_eq!(filled(word, 20), text);
        }
        assert_eq!(filled(TemplateWord::Name, 12), "DiskFullA +1");
    }

    #[test]
    fn addresses_are_rewritten_and_numbers_are_not() {
        for (text, expected) in [
            ("10.0.1.5:9100 磁盘 0.2% v1.2", "10-0-1-5 磁盘 0.2% v1.2"),
            ("see db.shop.example.", "see db-shop-example."),
            ("[fd00::1] at 12:30, 1.5s late", "[fd00--1] at 12:30, 1.5s late"),
        ] {
            assert_eq!(without_addresses(text), expected);
        }
    }

    #[test]
    fn a_pushed_message_is_labelled_as_a_message() {
        let message = message(vec![pushed("Backup done", "12 GB")]);
        let filled = |word| fill(word, &message, Language::Zh, 20, &SendOptions::default());
        assert_eq!(
            (filled(TemplateWord::Status), filled(TemplateWord::Name)),
            ("消息".into(), "Backup done".into())
        );
        assert_eq!(filled(TemplateWord::Summary), "12 GB");
    }

    #[test]
    fn missing_values_and_addresses_are_replaced() {
        let mut odd = alert("", "");
        odd.labels.clear();
        odd.annotations.insert("summary".into(), "see https://wiki.example/【disk】\n".into());
        let message = message(vec![odd]);
        let filled = |word| variable(word, &message, Language::En, &SendOptions::default());
        assert_eq!(filled(TemplateWord::Instance), "-");
        assert_eq!(filled(TemplateWord::Name), "alert");
        assert_eq!(filled(TemplateWord::Summary), "see wiki-example/ disk");
    }
}
