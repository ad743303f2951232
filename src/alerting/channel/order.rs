//! The order of alerts in a message: the worst first, then by name and host.

use super::headline::place;
use crate::{alert::Severity, message::AlertView};

/// Firing before resolved. Pushed messages keep their order, after the alerts of their severity.
pub(super) fn sorted(alerts: &[AlertView]) -> Vec<&AlertView> {
    let mut sorted: Vec<&AlertView> = alerts.iter().collect();
    sorted.sort_by_cached_key(|alert| {
        let name = alert.labels.get("alertname").map_or("", String::as_str);
        let summary = alert.annotations.get("summary").map_or("", String::as_str);
        let texts = [name, place(alert).unwrap_or_default(), summary];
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
