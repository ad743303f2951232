//! The text of an SMS. A line that does not fit is left out rather than cut.

use super::gsm::{is_short, prefer_gsm};
use crate::{
    alert::Status,
    group::{Group, groups},
    headline::{self, Headline, host, summary},
    links::{self, Link},
    message::{AlertView, Notification},
    order::sorted,
    text_format::{TextFormat, plain, shorten, utf16},
    words::{self, Counts},
};
use watchkeep_model::language::Language;
use watchkeep_text::t;

pub(super) const MAX_ALERTS: usize = 25;
/// The room for the lines that name alerts, out of the 1,600 characters that Twilio allows.
const MAX_LINES_SIZE: usize = 1_000;
/// The link to a runbook is added only up to this size.
const MAX_SIZE: usize = 1_500;
/// Longest title or own text of a message, in characters.
const MAX_TEXT: usize = 140;
/// Longest name in a digest, in characters.
const MAX_NAME: usize = 48;
/// A longer URL is left out.
const MAX_LINK: usize = 200;

const FORMAT: TextFormat = TextFormat { escape: plain, size: utf16 };

/// `short` leaves out the texts of alerts.
pub(super) fn write(data: &Notification, language: Language, short: bool) -> String {
    let mut lines = match data.alerts.as_slice() {
        [only] => one(data, only, language, short),
        _ => digest(data, language, short),
    };
    let runbook = link_line(links::runbooks(data, language).into_iter().next());
    let size = FORMAT.size_of(&lines.join("\n"));
    lines.extend(runbook.filter(|line| !short && size + FORMAT.size_of(line) <= MAX_SIZE));
    let test = if data.test { t!(language, message.test_prefix) } else { "" };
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
    let own = own.or(alert.extras.finding.as_deref());
    lines.extend(own.filter(|_| !short).map(|text| shorten(text, MAX_TEXT)));
    // Nothing is left to do about a resolved alert.
    let has_link = alert.status == Status::Firing || alert.extras.is_message;
    let link = link_line(links::of(alert, language).into_iter().next().filter(|_| has_link));
    let state = words::lasted(language, alert).filter(|_| !alert.extras.is_message);
    let labels = words::list(language, groups(&[alert]).iter().flat_map(Group::shared_labels));
    let labels = Some(labels).filter(|it| !short && !it.is_empty());
    let state = state.or_else(|| words::handled(language, alert));
    for optional in [labels, state, alert.extras.comment.clone()].into_iter().flatten() {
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

/// A line for each group: the first line is about the worst.
fn digest(data: &Notification, language: Language, short: bool) -> Vec<String> {
    let mut alerts = sorted(&data.alerts);
    let n_hidden =
        alerts.len().saturating_sub(MAX_ALERTS) as u64 + data.omitted + data.truncated_alerts;
    alerts.truncate(MAX_ALERTS);
    let mut lines = Vec::new();
    let mut left = MAX_LINES_SIZE;
    let mut n_left = alerts.len();
    for group in groups(&alerts) {
        let n = group.members.len();
        let room = left * n / n_left;
        // The worst alerts keep their summary.
        let forms = forms(&group, language, lines.is_empty() && !short);
        let fitting = forms.iter().find(|it| FORMAT.size_of(it) <= room).or(forms.last());
        let line = fitting.map(|it| FORMAT.cut(it, room)).unwrap_or_default();
        (left, n_left) = (left - FORMAT.size_of(&line), n_left - n);
        lines.push(line);
    }
    lines.extend((n_hidden > 0).then(|| words::note(language, Counts::Hidden, n_hidden)));
    lines.extend(headline::escalation(data, language));
    lines.extend(link_line(links::list(data, language)));
    lines
}

/// The possible lines for a group, the longest first: `CRITICAL 9 alerts: PodCrashing on kube: api-1, api-2 +7`.
fn forms(group: &Group<'_>, language: Language, with_summary: bool) -> Vec<String> {
    let first = group.first();
    let n = group.members.len();
    let state = match first.extras.is_message {
        true => t!(language, message.pushed).to_owned(),
        false => shorten(&words::state(language, first).to_uppercase(), 12),
    };
    let name = shorten(words::name(first, language), MAX_NAME);
    let name = words::on(language, &name, group.shared(host).unwrap_or_default());
    if n == 1 {
        let bare = format!("{state} {name}");
        let long = headline::with_state(first, language)
            .filter(|_| with_summary)
            .unwrap_or_else(|| bare.clone());
        let labels = words::list(language, group.shared_labels());
        return vec![words::with_remark(language, &long, &labels), long, bare];
    }
    let subject =
        format!("{state} {}", words::with_text(language, &t!(language, message.alerts, n), &name));
    let naming = |n_named: usize| {
        let names =
            words::names(language, group.members[..n_named].iter().map(|it| it.short_name.clone()));
        let rest =
            if (1..n).contains(&n_named) { format!(" +{}", n - n_named) } else { String::new() };
        words::with_text(language, &subject, &names) + &rest
    };
    let summary = group.shared(summary).filter(|_| with_summary && first.status == Status::Firing);
    let longest =
        summary.map(|it| words::with_remark(language, &naming(n), &shorten(it, MAX_TEXT)));
    longest.into_iter().chain((0..=n).rev().map(naming)).collect()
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
