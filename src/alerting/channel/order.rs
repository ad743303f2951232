//! The order of alerts in a message: the worst first, then by name and host.

use super::headline::place;
use crate::{
    alert::{Severity, Status},
    message::AlertView,
};
use std::collections::HashMap;

/// Firing before resolved. Pushed messages keep their order, after the alerts of their severity. An end is left out
/// if its alert has fired again: it would be the last line about something that is broken.
pub(super) fn sorted(alerts: &[AlertView]) -> Vec<&AlertView> {
    let firing = alerts.iter().filter(|it| it.status == Status::Firing);
    let firing: HashMap<_, _> = firing.map(|it| (&it.fingerprint, it.episode)).collect();
    let is_current = |it: &&AlertView| {
        it.status == Status::Firing || firing.get(&it.fingerprint) <= Some(&it.episode)
    };
    let mut sorted: Vec<&AlertView> = alerts.iter().filter(is_current).collect();
    sorted.sort_by_cached_key(|alert| {
        let name = alert.labels.get("alertname").map_or("", String::as_str);
        let summary = alert.annotations.get("summary").map_or("", String::as_str);
        let labels = alert.labels.values().map(String::as_str).collect::<Vec<_>>().join(" ");
        let texts = [name, place(alert).unwrap_or_default(), summary, labels.as_str()];
        let texts = (!alert.extras.is_message).then(|| texts.map(natural_key));
        (
            alert.status,
            alert.extras.end_reason,
            Severity::of(&alert.labels),
            alert.extras.is_message,
            texts,
        )
    });
    sorted
}

/// Pads numbers with zeros, so that `app-2` comes before `app-10`.
fn natural_key(text: &str) -> String {
    let chars: Vec<char> = text.to_lowercase().chars().take(200).collect();
    let runs = chars.chunk_by(|a, b| a.is_ascii_digit() == b.is_ascii_digit());
    let padded = |run: &[char]| match String::from_iter(run) {
        digits if run.iter().all(char::is_ascii_digit) => format!("{digits:0>20}"),
        other => other,
    };
    runs.map(padded).collect()
}
