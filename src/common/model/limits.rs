//! What the leader has measured and decided about the use of Prometheus' memory. It is part of the row `meta`, so that
//! rendering stays a function of the state.

use super::{UnixMs, label::Labels};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The feature level from which [`Usage`] is written. Below it nothing is limited.
pub const LEVEL: u32 = 8;
/// Recorded for each target whose metrics are dropped.
pub const OVER_LIMIT: &str = "watchkeep_target_over_limit";

/// The inputs of the limits other than the settings, and the targets that have reached one.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Usage {
    /// The most memory that a leader has had, so that an election lowers no limit. Level 8.
    pub memory_bytes: u64,
    /// Set while a cluster that is older than its limits is measured. Level 8.
    pub measuring_since: Option<UnixMs>,
    /// Imports up to this time have been measured. Level 8.
    pub last_measured_import: Option<UnixMs>,
    /// By scrape job: the series of its largest target while it was measured. Small ones are left out. Level 8.
    pub peak_by_job: BTreeMap<String, u64>,
    /// The most series in one Prometheus during a measurement. Level 8.
    pub peak_series: u64,
    /// The most alerts of one rule during a measurement. Level 8.
    pub peak_alerts: u64,
    /// Targets that approach their limit. Level 8.
    pub near: Vec<Excess>,
    /// Targets whose metrics are dropped. Level 8.
    pub over: Vec<Excess>,
}

/// A target at the time when it reached a limit. It never changes, since its text is a label of the alert.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Excess {
    /// Its values of [`crate::monitor::IDENTITY`]. Level 8.
    pub target: Labels,
    /// Can differ from the label `job`. Level 8.
    pub scrape_job: String,
    /// Level 8.
    pub kind: LimitKind,
    /// Series; for churn, new series an hour. Level 8.
    pub amount: u64,
    /// Series; for a response, megabytes. Level 8.
    pub limit: u64,
    /// How many more series its job's own relabelling dropped. Level 8.
    pub dropped_by_job: u64,
    /// The metric with the most series. Level 8.
    pub metric: Option<String>,
    /// That metric's label with the most values. Level 8.
    pub label: Option<String>,
    /// Level 8.
    pub since: UnixMs,
}

/// Which limit a target has reached.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum LimitKind {
    /// The series of one scrape. Level 8.
    Series,
    /// The size of its response, which Prometheus did not parse. Level 8.
    Response,
    /// New series at every scrape. Level 8.
    Churn,
    /// The series of all targets together. Level 8.
    Total,
}
