//! The alert that always fires. Each Prometheus has one, and each Alertmanager passes them all to the notifier of its
//! node, which consumes them (`notify/heartbeat`). Nobody is notified of them, and no list of alerts shows them.
//!
//! It consists of two alerts that fire alternately, one in each evaluation, so that every evaluation sends something.
//! Prometheus resends a continuing alert only once a minute, and Alertmanager keeps it for four minutes.

use super::label::Labels;

/// The feature level from which it fires. The Alertmanager of an older node would notify people of it.
pub const LEVEL: u32 = 3;
/// Its `alertname`. No declared rule may have it.
pub const ALERT: &str = "WatchkeepHeartbeat";
/// The label that names its sender: `NODE/COMPONENT`.
pub const SOURCE: &str = "heartbeat";
/// Annotation with the time of the evaluation, in seconds since 1970.
pub const AT: &str = "at";
/// Last part of the address that it is sent to. No declared receiver can have this name.
pub const RECEIVER: &str = "_heartbeat";
/// Longest time between two evaluations, in milliseconds.
pub const EVERY_MS: u64 = 15_000;

/// The series in which a Prometheus records the time of each evaluation. The alert reads it back.
pub const SERIES: &str = "watchkeep_heartbeat_timestamp_seconds";
/// The code of the fault of a Prometheus that stores no samples. Its object is `component/NAME`.
pub const STORES_NOTHING: &str = "WK-3202";

/// An expression with one result, without labels, while a Prometheus stores samples. After its clock was set back, it
/// finds old samples that look fresh, but also later ones.
#[must_use]
pub fn stores_samples(within_ms: u64) -> String {
    format!(
        "count(count_over_time({SERIES}[{within_ms}ms]) unless count_over_time({SERIES}[5m] offset -6m))"
    )
}

/// Whether an alert with these labels is a heartbeat.
#[must_use]
pub fn is_beat(labels: &Labels) -> bool {
    labels.get("alertname").is_some_and(|name| name == ALERT)
}
