//! `title` and `text` of a webhook's template. Programs may read them, so they do not follow the wording of chats.

use crate::{
    alert::{Severity, Status},
    draft::{Draft, Entry},
    group::groups,
    headline::summary,
    list::{Line, Role},
    message::{AlertView, Notification},
    order::sorted,
    text_format::{TextFormat, plain, utf16},
    times, words,
};
use std::collections::BTreeSet;
use watchkeep_model::language::Language;
use watchkeep_text::t;

pub(super) fn draft(data: &Notification, language: Language) -> Draft<'_> {
    let headline = headline(data, language);
    let mut alerts: Vec<&AlertView> = data.alerts.iter().collect();
    alerts.sort_by_key(|alert| (alert.status, Severity::of(&alert.labels)));
    let mut entries: Vec<Entry<'_>> =
        alerts.into_iter().map(|alert| entry(alert, &headline, language)).collect();
    for member in groups(&sorted(&data.alerts)).into_iter().flat_map(|it| it.members) {
        let Some(entry) = entries.iter_mut().find(|it| std::ptr::eq(it.alert, member.alert)) else {
            continue;
        };
        let brief = &entry.line.brief;
        let missing = member.differences.into_iter().filter(|it| !brief.contains(it));
        entry.line.full = words::list(language, [brief.clone()].into_iter().chain(missing));
        entry.line.brief = entry.line.full.clone();
    }
    let lines = entries.iter().map(|it| it.line.clone()).collect();
    Draft { title: title(data, language), headline, escalation: None, entries, lines }
}

/// `FIRING: DiskFull, NodeDown`
fn title(data: &Notification, language: Language) -> String {
    let names: BTreeSet<&str> =
        data.alerts.iter().map(|alert| words::name(alert, language)).collect();
    let names = names.into_iter().collect::<Vec<_>>().join(", ");
    let test = if data.test { t!(language, message.test_prefix) } else { "" };
    match words::leading_alert(data) {
        Some(alert) => format!("{test}{}: {names}", words::status(language, alert)),
        None => format!("{test}{names}"),
    }
}

/// `FIRING: 2 alerts for ops (cluster lab)`
fn headline(data: &Notification, language: Language) -> String {
    let to = &data.receiver;
    let cluster = &data.cluster;
    match data.alerts.as_slice() {
        _ if data.test => return words::test_headline(language, to),
        [only] if only.extras.is_message => return words::name(only, language).to_owned(),
        _ => {}
    }
    let n_messages = data.alerts.iter().filter(|alert| alert.extras.is_message).count();
    let n_alerts = data.alerts.len() - n_messages;
    let counts = [
        (n_alerts > 0).then(|| t!(language, message.alerts, n = n_alerts)),
        (n_messages > 0).then(|| t!(language, message.messages, n = n_messages)),
    ];
    let counts = words::list(language, counts.into_iter().flatten());
    let text = if words::is_readable(to) {
        t!(language, message.webhook_headline_to, counts, to, cluster)
    } else {
        t!(language, message.webhook_headline, counts, cluster)
    };
    match words::leading_alert(data) {
        Some(alert) => words::with_text(language, words::status(language, alert), &text),
        None => text,
    }
}

fn entry<'a>(alert: &'a AlertView, headline: &str, language: Language) -> Entry<'a> {
    let label = |name| alert.labels.get(name).map(String::as_str);
    let status = words::status(language, alert);
    let handled = words::handled(language, alert);
    let time = |at| times::second(at, language, alert.extras.time_zone.as_ref());
    let about = [
        Some(status.to_owned()),
        words::explanation(language, alert).map(str::to_owned),
        label("severity").map(|text| TextFormat { escape: plain, size: utf16 }.cut(text, 40)),
        Some(t!(language, message.since, time = time(alert.since()))),
        alert.ends_at.map(|at| t!(language, message.over_at, time = time(at))),
        handled.clone(),
    ];
    let place = label(if alert.extras.is_message { "sender" } else { "instance" });
    let place = alert.extras.monitor.as_ref().map(|it| it.title.as_str()).or(place);
    let brief = [label("severity"), place, (alert.status == Status::Resolved).then_some(status)];
    let brief = brief.into_iter().flatten().collect::<Vec<_>>().join(" ");
    let name = words::name(alert, language);
    let name = if name == headline { "" } else { name };
    let brief = words::list(language, [brief].into_iter().chain(handled));
    Entry {
        alert,
        name,
        about: match alert.extras.is_message {
            true => words::times(language, alert),
            false => words::list(language, about.into_iter().flatten()),
        },
        summary: summary(alert).unwrap_or_default().to_owned(),
        has_details: true,
        is_alone: false,
        follows: None,
        line: Line { alert, role: Role::Single, name, full: brief.clone(), brief },
    }
}
