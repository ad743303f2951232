//! Reports that are sent every week or month.

use crate::language::Language;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Part of [`super::Settings`]: availability, outages and the use of machines, sent to a receiver.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ScheduledReport {
    /// Name of a receiver.
    pub receiver: String,
    /// How often it is sent.
    pub schedule: ReportSchedule,
    /// When it is sent: `08:00`.
    #[serde(default = "super::daily_summary::morning")]
    pub time: String,
    /// Time zone of `time` and of the period: `Asia/Shanghai`. None = the site's.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub location: String,
    /// Names of the projects that it covers; none = all.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub projects: Vec<String>,
    /// How projects are grouped.
    #[serde(default)]
    pub group_by: ReportGrouping,
    /// What it is written in.
    #[serde(default, skip_serializing_if = "Language::is_default")]
    pub language: Language,
}

/// Part of [`ScheduledReport`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum ReportSchedule {
    /// On Mondays, for the week before.
    Weekly,
    /// On the first of a month, for the month before.
    Monthly,
}

/// Part of [`ScheduledReport`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum ReportGrouping {
    /// By their department.
    #[default]
    Department,
    /// By their owner.
    Owner,
}
