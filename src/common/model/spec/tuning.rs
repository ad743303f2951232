//! Objects that change how chosen monitors alert. Each names its monitors as [`crate::monitor::Monitors::select`] reads them.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Spec of a `threshold`: another threshold of an alerting rule for some of its series.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Threshold {
    /// Display name.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub title: String,
    /// Name of the project whose series it applies to. None = all projects.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub project: Option<String>,
    /// Name of the alert: `HostDiskAlmostFull`.
    pub alert: String,
    /// Names or ids of monitors. None = all monitors of the project.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub monitors: Vec<String>,
    /// Further conditions on the alert's labels, all of which must hold: `mountpoint="/data"`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub matchers: Vec<String>,
    /// The number that takes the place of the rule's own. Either this or `never`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub value: Option<f64>,
    /// The alert never fires for these series.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub never: bool,
}

/// Spec of a `maintenance`: times in which monitors notify nobody, and do not count towards availability.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Maintenance {
    /// Display name.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub title: String,
    /// Name of the project whose monitors it applies to. None = all projects.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub project: Option<String>,
    /// Names or ids of monitors, at least one. A machine includes its exporters and the probes of its address.
    pub monitors: Vec<String>,
    /// Start of the window in `zone`: `2026-01-13T22:00`. With `repeat`: the first possible day, and the time of all
    /// windows.
    pub starts: String,
    /// Length of a window: `2h`.
    pub duration: String,
    /// Time zone, such as `Europe/Berlin`. None = UTC.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub zone: String,
    /// None = once.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub repeat: Option<Recurrence>,
    /// Instants at which a window was ended before its time, RFC 3339.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub ended_early: Vec<String>,
}

/// The days on which a window starts: `weekdays` alone is weekly, with `week` monthly; `day` is monthly, too.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Recurrence {
    /// Days of the week.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub weekdays: Vec<Weekday>,
    /// Which of these weekdays in a month: 1 to 4, or -1 for the last. `2` with `tuesday` is the second Tuesday.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub week: Option<i8>,
    /// Day of the month: 1 to 31, or -1 for the last. In a shorter month it is the last day.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub day: Option<i8>,
    /// The last day on which a window may start: `2026-12-31`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub until: Option<String>,
}

/// A day of the week.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Weekday {
    Monday,
    Tuesday,
    Wednesday,
    Thursday,
    Friday,
    Saturday,
    Sunday,
}

/// Spec of a `dependency`: monitors that cannot be reached while another one is down.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Dependency {
    /// Display name.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub title: String,
    /// Name of the project of the parent and the monitors. None = they may be of any project.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub project: Option<String>,
    /// Name or id of the monitor that they depend on: a switch, a router, a hypervisor.
    pub parent: String,
    /// Names or ids of the monitors behind it, at least one. A machine includes its exporters and the probes of its
    /// address.
    pub monitors: Vec<String>,
}

/// Spec of a `pause`: a monitor that is neither checked nor alerted on while this object exists.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Pause {
    /// Name of the monitor's project. None = it may be of any project.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub project: Option<String>,
    /// Id of the monitor. A host includes the exporters and checks that monitor something on it.
    pub monitor: String,
}
