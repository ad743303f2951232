//! The text of an SMS. A line that does not fit is left out rather than cut.

use super::gsm::{is_short, prefer_gsm};
use crate::{
    alert::Status,
    headline::{self, Headline, by_name, summary},
    links::{self, Link},
    message::{AlertView, Notification},
    order::sorted,
    text_format::{TextFormat, plain, shorten, utf16},
    words::{self, Counts},
};
use watchkeep_model::language::Language;

pub(super) const MAX_ALERTS: usize = 25;
/// The room for the lines that name alerts, out of the 1,600 characters that Twilio allows.
const MAX_LINES_SIZE: usize = 1_000;
/// Longest title or own text of a message, in characters.
const MAX_TEXT: usize = 140;
/// Longest name in a digest, in characters.
const MAX_NAME: usize = 48;
/// A longer URL is left out.
const MAX_LINK: usize = 200;

const FORMAT: TextFormat = TextFormat { escape: plain, size: utf16 };

/// `short` leaves out the texts of alerts.
pub(super) fn write(data: &Notification, language: Language, short: bool) -> String {
    let lines = match data.alerts.as_slice() {
        [only] => one(data, only, language, short),
        _ => digest(data, language, short),
    };
    let test = if data.test { words::test(language) } else { "" };
    prefer_gsm(&format!("{test}{}", lines.join("\n")))
}

fn link_line(link: Option<Link>) -> Option<String> {
    link.filter(|link| link.url.len() <= MAX_LINK)
        .map(|link| format!("{}: {}", link.label, link.url))
}

fn one(data: &Notification, alert: &AlertView, language: Language, short: bool) -> Vec<String> {
    let headline = Headline::of(data, language, !short);
    let mut lines = vec![if headline.state.is_some() {
        headline.line()
    } else {
        shorten(&headline.text, MAX_TEXT)
    }];
    lines.extend(headline::escalation(data, language));
    let own = alert.extras.text.as_deref().or(summary(alert).filter(|_| alert.extras.is_message));
    lines.extend(own.filter(|_| !short).map(|text| shorten(text, MAX_TEXT)));
    // Nothing is left to do about a resolved alert.
    let has_link = alert.status == Status::Firing || alert.extras.is_message;
    let link = link_line(links::of(alert, language).into_iter().next().filter(|_| has_link));
    let state = words::lasted(language, alert).filter(|_| !alert.extras.is_message);
    for optional in state
        .or_else(|| words::handled(language, alert))
        .into_iter()
        .chain(alert.extras.comment.clone())
    {
        let optional = FORMAT.whole(&optional);
        let all: Vec<&str> =
            lines.iter().chain([&optional]).chain(&link).map(String::as_str).collect();
        if is_short(&all.join("\n")) {
            lines.push(optional);
        }
    }
    lines.extend(link);
    lines
}

/// A line for each state and name, with its hosts: the first line is about the worst.
fn digest(data: &Notification, language: Language, short: bool) -> Vec<String> {
    let mut alerts = sorted(&data.alerts);
    let n_hidden =
        alerts.len().saturating_sub(MAX_ALERTS) as u64 + data.omitted + data.truncated_alerts;
    alerts.truncate(MAX_ALERTS);
    let state = |alert: &AlertView| match alert.extras.is_message {
        true => words::message(language).to_owned(),
        false => shorten(&words::state(language, alert).to_uppercase(), 12),
    };
    let mut lines = Vec::new();
    let (mut left, mut n_left) = (MAX_LINES_SIZE, alerts.len());
    for same_state in alerts.chunk_by(|a, b| state(a) == state(b)) {
        for (name, hosts) in by_name(same_state, language) {
            let n = same_state.iter().filter(|alert| words::name(alert, language) == name).count();
            let room = left * n / n_left;
            let subject = format!("{} {}", state(same_state[0]), shorten(name, MAX_NAME));
            let all = words::names(language, hosts.iter().map(|host| (*host).to_owned()));
            let counted =
                if hosts.len() > 1 { words::hosts(language, hosts.len()) } else { String::new() };
            let forms =
                [all, counted].map(|hosts| FORMAT.whole(&words::on(language, &subject, &hosts)));
            // The worst alert keeps its summary if it has the first line to itself.
            let worst = (lines.is_empty() && n == 1 && !short)
                .then(|| headline::with_state(same_state[0], language));
            let line =
                worst.flatten().into_iter().chain(forms).find(|line| FORMAT.size_of(line) <= room);
            let line = line.unwrap_or_else(|| FORMAT.cut(&subject, room));
            (left, n_left) = (left - FORMAT.size_of(&line), n_left - n);
            lines.push(line);
        }
    }
    lines.extend((n_hidden > 0).then(|| words::note(language, Counts::Hidden, n_hidden)));
    lines.extend(headline::escalation(data, language));
    lines.extend(link_line(links::list(data, language)));
    lines
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::messages::{alert, linked, message};

    #[test]
    fn typography_does_not_cost_the_gsm_alphabet_and_a_long_text_leaves_no_stump() {
        let mut alert = linked(alert("DiskFull", "critical"));
        let summary = format!("“/data” – {}", "nearly full ".repeat(20));
        alert.annotations.insert("summary".into(), summary);
        alert.extras.comment = Some("a long comment ".repeat(20));
        let text = write(&message(vec![alert]).data, Language::En, false);
        assert!(text.starts_with("CRITICAL DiskFull on db-1: \"/data\" - nearly full"), "{text}");
        assert!(text.ends_with(" full...\nAcknowledge: https://wk.example/ack?t=AAAA"), "{text}");
    }
}
