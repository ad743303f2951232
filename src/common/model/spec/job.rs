//! Jobs that report.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Spec of a `job`: something that runs on a schedule and calls an address when it has run.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Job {
    /// Display name.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub title: String,
    /// Name of the project that it belongs to.
    pub project: String,
    /// Name of the host that runs it. That host's maintenances and dependencies cover it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub host: Option<String>,
    /// When it runs: a period such as `1d`, or a cron line such as `30 2 * * *`.
    pub schedule: String,
    /// Time zone of the cron line, such as `Europe/Berlin`. None = UTC.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub zone: String,
    /// How long after its due time, or after its start, the report may come. None = `1h`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub grace: Option<String>,
    /// Another number gives it a new address, and ends the old one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub generation: Option<u32>,
    /// Makes it a sender: it pushes metrics with a token, and each push counts as a run.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub push: Option<JobPush>,
}

/// The limits of a job that pushes metrics.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct JobPush {
    /// Further series are refused. None = 100000.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub max_series: Option<u32>,
    /// How long after its last push a group of the Pushgateway API expires. None = `2d`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expiry: Option<String>,
}
