//! Chooses and joins the phrases of messages. Names, labels and texts of alerts are not translated.

use super::{
    links::LinkTarget,
    text_format::{TextFormat, plain, shorten, utf16},
    times,
};
use crate::{
    alert::{Severity, Status},
    message::{AlertView, Escalation, Notification},
};
use watchkeep_model::{firing::EndReason, language::Language};
use watchkeep_text::t;

/// Longest severity or name of a person, in characters.
const MAX_NAME: usize = 40;

const PLAIN: TextFormat = TextFormat { escape: plain, size: utf16 };

/// The things that a note can count.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Counts {
    /// Alerts that have no room.
    Hidden,
    /// Notifications that are part of this one.
    Merged,
    /// Alerts that Alertmanager left out.
    LeftOut,
}

/// The name of an alert, or the title of a pushed message.
pub(super) fn name(alert: &AlertView, language: Language) -> &str {
    let named = alert.labels.get("alertname").map(String::as_str);
    named.filter(|name| !name.trim().is_empty()).unwrap_or(t!(language, message.unnamed))
}

/// Only a recovery is called resolved.
pub(super) fn status(language: Language, alert: &AlertView) -> &'static str {
    match (alert.status, alert.extras.end_reason) {
        (Status::Firing, _) => t!(language, message.firing),
        (Status::Resolved, Some(EndReason::Replaced)) => t!(language, message.replaced),
        (Status::Resolved, Some(EndReason::Changed)) => t!(language, message.changed),
        (Status::Resolved, Some(EndReason::Removed)) => t!(language, message.removed),
        (Status::Resolved, Some(EndReason::Paused)) => t!(language, message.paused),
        (Status::Resolved, Some(EndReason::Gone)) => t!(language, message.gone),
        (Status::Resolved, Some(EndReason::Unmatched)) => t!(language, message.unmatched),
        (Status::Resolved, Some(EndReason::Recovered) | None) => t!(language, message.resolved),
    }
}

/// An explanation of the alert's state, where its status alone would mislead.
pub(super) fn explanation(language: Language, alert: &AlertView) -> Option<&'static str> {
    Some(match alert.ended_without_recovery() {
        Some(EndReason::Replaced) => t!(language, message.why_replaced),
        Some(EndReason::Changed) => t!(language, message.why_changed),
        Some(EndReason::Removed) => t!(language, message.why_removed),
        Some(EndReason::Paused) => t!(language, message.why_paused),
        Some(EndReason::Gone) => t!(language, message.why_gone),
        Some(EndReason::Unmatched) => t!(language, message.why_unmatched),
        _ if alert.extras.no_data => t!(language, message.no_data),
        _ => return None,
    })
}

/// The alert whose status represents the whole message; `None` if there are only pushed messages.
pub(super) fn leading_alert(data: &Notification) -> Option<&AlertView> {
    let alerts = data.alerts.iter().filter(|alert| !alert.extras.is_message);
    alerts.min_by_key(|alert| (alert.status, alert.extras.end_reason))
}

/// Whether a receiver's name means anything to a reader. Generated ones do not, and a channel's test has none.
pub(super) fn is_readable(receiver: &str) -> bool {
    let generated = ["who.", "then.", "subscriber/"];
    !receiver.is_empty() && !generated.iter().any(|prefix| receiver.starts_with(prefix))
}

/// The headline of a test.
pub(super) fn test_headline(language: Language, to: &str) -> String {
    if is_readable(to) {
        t!(language, message.test_to, to)
    } else {
        t!(language, message.test).to_owned()
    }
}

/// The label `severity`. In Chinese the usual values are translated.
pub(super) fn severity(language: Language, alert: &AlertView) -> Option<String> {
    let label = alert.labels.get("severity").filter(|label| !label.trim().is_empty())?;
    Some(match Severity::of(&alert.labels) {
        // The label is English already, and keeps its spelling.
        _ if language == Language::En => PLAIN.cut(label, MAX_NAME),
        Severity::Critical => t!(language, common.critical).to_owned(),
        Severity::Info => t!(language, common.info).to_owned(),
        Severity::Warning if label == "warning" => t!(language, common.warning).to_owned(),
        _ => PLAIN.cut(label, MAX_NAME),
    })
}

/// The severity of an alert while it fires, and then `resolved`.
pub(super) fn state(language: Language, alert: &AlertView) -> String {
    let severity = severity(language, alert).filter(|_| alert.status == Status::Firing);
    severity.unwrap_or_else(|| status(language, alert).to_lowercase())
}

/// `DiskFull on db-1`; the name alone without hosts.
pub(super) fn on(language: Language, name: &str, hosts: &str) -> String {
    if hosts.is_empty() { name.to_owned() } else { t!(language, message.on, name, hosts) }
}

/// `subject: text`, unless there is no text.
pub(super) fn with_text(language: Language, subject: &str, text: &str) -> String {
    if text.is_empty() { subject.to_owned() } else { t!(language, common.with_text, subject, text) }
}

/// `text (remark)`, unless there is no remark.
pub(super) fn with_remark(language: Language, text: &str, remark: &str) -> String {
    if remark.is_empty() { text.to_owned() } else { t!(language, common.with_remark, text, remark) }
}

/// Joins host names.
pub(super) fn names(language: Language, names: impl IntoIterator<Item = String>) -> String {
    let names: Vec<String> = names.into_iter().collect();
    names.join(t!(language, common.name_separator))
}

/// Says who did not answer, and for how long.
pub(super) fn not_acknowledged(language: Language, escalation: &Escalation) -> String {
    let who: Vec<String> =
        escalation.notified.iter().map(|name| PLAIN.cut(name, MAX_NAME)).collect();
    let who = shorten(&who.join(t!(language, common.or)), 3 * MAX_NAME);
    let waited = duration(language, escalation.waited_ms);
    if who.is_empty() {
        t!(language, message.not_acknowledged, waited)
    } else {
        t!(language, message.not_acknowledged_by, who, waited)
    }
}

/// `1 hour 5 minutes`, in words that can be read out. Seconds count only below a minute.
fn duration(language: Language, ms: u64) -> String {
    let minutes = ms / 60_000;
    if minutes == 0 {
        return t!(language, common.seconds, n = (ms / 1_000).max(1));
    }
    let nonzero = |n: u64| (n > 0).then_some(n);
    let units = [
        nonzero(minutes / 1_440).map(|n| t!(language, common.days, n)),
        nonzero(minutes / 60 % 24).map(|n| t!(language, common.hours, n)),
        nonzero(minutes % 60).map(|n| t!(language, common.minutes, n)),
    ];
    let largest = units.into_iter().skip_while(Option::is_none).take(2);
    largest.flatten().collect::<Vec<_>>().join(" ")
}

/// How long the problem of a resolved alert lasted.
pub(super) fn lasted(language: Language, alert: &AlertView) -> Option<String> {
    let lasted = duration(language, alert.ends_at?.since(alert.since()));
    Some(t!(language, message.lasted, lasted))
}

/// `2 resolved`, for alerts with the status of `first`.
pub(super) fn n_ended(language: Language, first: &AlertView, n: usize) -> String {
    let status = status(language, first).to_lowercase();
    t!(language, message.n_ended, n, status)
}

/// Ends a mail.
pub(super) fn footer(language: Language, data: &Notification) -> String {
    let to = &data.receiver;
    let cluster = &data.cluster;
    if is_readable(to) {
        t!(language, message.footer_to, to, cluster)
    } else {
        t!(language, message.footer, cluster)
    }
}

/// A note on alerts or notifications that are not shown.
pub(super) fn note(language: Language, counted: Counts, n: u64) -> String {
    match counted {
        Counts::Hidden => t!(language, message.hidden, n),
        Counts::Merged => t!(language, message.merged, n),
        Counts::LeftOut => t!(language, message.left_out, n),
    }
}

/// `since T, Ann Li is handling it`, or `lasted 14 minutes, over at T`; for a pushed message, sender and time.
pub(super) fn times(language: Language, alert: &AlertView) -> String {
    let time = |at| times::second(at, language, alert.extras.time_zone.as_ref());
    let began = time(alert.since());
    if alert.extras.is_message {
        let sender = alert.labels.get("sender").map(|text| PLAIN.cut(text, MAX_NAME));
        return list(language, sender.into_iter().chain([began]));
    }
    let parts = match alert.ends_at {
        Some(at) => [lasted(language, alert), Some(t!(language, message.over_at, time = time(at)))],
        None => [Some(t!(language, message.since, time = began)), handled(language, alert)],
    };
    let explanation = explanation(language, alert).map(str::to_owned);
    list(language, explanation.into_iter().chain(parts.into_iter().flatten()))
}

/// Joins the non-empty parts with commas.
pub(super) fn list(language: Language, parts: impl IntoIterator<Item = String>) -> String {
    let non_empty = parts.into_iter().filter(|part| !part.is_empty());
    non_empty.collect::<Vec<_>>().join(t!(language, common.comma))
}

/// Says who has acknowledged the alert.
pub(super) fn handled(language: Language, alert: &AlertView) -> Option<String> {
    let name = PLAIN.cut(alert.extras.acknowledged_by.as_deref()?, MAX_NAME);
    Some(t!(language, message.handled, name))
}

/// The label of a link.
pub(super) const fn link(language: Language, target: LinkTarget) -> &'static str {
    match target {
        LinkTarget::Acknowledge => t!(language, message.link_acknowledge),
        LinkTarget::Page => t!(language, message.link_page),
        LinkTarget::Runbook => t!(language, message.link_runbook),
        LinkTarget::Graph => t!(language, message.link_graph),
        LinkTarget::List => t!(language, message.link_list),
        LinkTarget::Elsewhere => t!(language, message.link_elsewhere),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::messages::alert;

    #[test]
    fn a_test_names_no_missing_or_generated_receiver() {
        for to in ["", "who.project.shop", "then.project.shop", "subscriber/mei"] {
            assert_eq!(
                test_headline(Language::En, to),
                "TEST: this is a test message; no alert is firing"
            );
        }
    }

    #[test]
    fn the_acknowledging_user_is_named_after_the_times() {
        let mut alert = alert("DiskFull", "critical");
        alert.extras.acknowledged_by = Some("Ann Li".to_owned());
        let expected = "since 2023-11-14 22:13:20 UTC, Ann Li is handling it";
        assert_eq!(times(Language::En, &alert), expected);
    }

    #[test]
    fn a_duration_has_its_two_largest_units() {
        for (seconds, expected) in
            [(45, "45 seconds"), (61, "1 minute"), (3_900, "1 hour 5 minutes"), (172_860, "2 days")]
        {
            assert_eq!(duration(Language::En, seconds * 1_000), expected);
        }
    }
}
