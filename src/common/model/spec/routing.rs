//! Routing of alerts: routes, policies, time intervals, inhibitions and silences.

use super::yes;
use crate::Kind;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

/// Spec of a `route`: one branch below the root of Alertmanager's tree.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Route {
    /// Display name.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub title: String,
    /// Shorthand for the matcher `project="…"`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub project: Option<String>,
    /// Alertmanager matchers, all of which must hold: `severity="critical"`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub matchers: Vec<String>,
    /// Name of a receiver.
    pub receiver: String,
    /// Routes are tried in ascending order; equal ones by name. Default 100.
    #[serde(default = "hundred")]
    pub order: i32,
    /// Continues with the next route after a match.
    #[serde(default, rename = "continue", skip_serializing_if = "std::ops::Not::not")]
    pub continue_: bool,
    /// Labels that make a group.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub group_by: Option<Vec<String>>,
    /// Alertmanager duration.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub group_wait: Option<String>,
    /// Alertmanager duration, at least 7 s (three times the peer timeout).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub group_interval: Option<String>,
    /// Alertmanager duration.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub repeat_interval: Option<String>,
    /// Names of time intervals. It notifies only within them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub active_time_intervals: Vec<String>,
    /// Names of time intervals. It does not notify within them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub mute_time_intervals: Vec<String>,
}

const fn hundred() -> i32 {
    100
}

/// Spec of a `policy`: who is notified for a part of the organisation. One branch below the root of
/// Alertmanager's tree; its lines are the branches below it.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Policy {
    /// Display name.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub title: String,
    /// Routes and policies are tried together in ascending order; equal ones by name. Default 100.
    #[serde(default = "hundred")]
    pub order: i32,
    /// Names of projects it is for; none, and no departments either = all.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub projects: Vec<String>,
    /// Names of departments it is for.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub departments: Vec<String>,
    /// Alertmanager matchers, all of which must hold: `severity="critical"`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub matchers: Vec<String>,
    /// Name of the receiver for alerts that match no line.
    pub receiver: String,
    /// Tried in this order.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub lines: Vec<PolicyLine>,
    /// Names of time intervals. It notifies only within them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub active_time_intervals: Vec<String>,
    /// Names of time intervals. It does not notify within them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub mute_time_intervals: Vec<String>,
    /// Continues with the next route or policy after a match.
    #[serde(default, rename = "continue", skip_serializing_if = "std::ops::Not::not")]
    pub continue_: bool,
    /// Labels that make a group.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub group_by: Option<Vec<String>>,
    /// Alertmanager duration.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub group_wait: Option<String>,
    /// Alertmanager duration, at least 7 s (three times the peer timeout).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub group_interval: Option<String>,
    /// Alertmanager duration.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub repeat_interval: Option<String>,
}

/// One line of a policy: these alerts, at these times, to this receiver.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PolicyLine {
    /// Display name.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub title: String,
    /// Values of the label `severity`; none = all.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub severities: Vec<String>,
    /// Alertmanager matchers, all of which must hold: `severity="critical"`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub matchers: Vec<String>,
    /// Name of a receiver.
    pub receiver: String,
    /// Escalation steps, followed in order until the alert is acknowledged.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub steps: Vec<PolicyStep>,
    /// Names of time intervals. It notifies only within them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub active_time_intervals: Vec<String>,
    /// Names of time intervals. It does not notify within them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub mute_time_intervals: Vec<String>,
    /// Continues with the next line after a match.
    #[serde(default, rename = "continue", skip_serializing_if = "std::ops::Not::not")]
    pub continue_: bool,
    /// Labels that make a group.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub group_by: Option<Vec<String>>,
    /// Alertmanager duration.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub group_wait: Option<String>,
    /// Alertmanager duration, at least 7 s (three times the peer timeout).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub group_interval: Option<String>,
    /// Alertmanager duration.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub repeat_interval: Option<String>,
}

/// An escalation step for an alert that has not been acknowledged.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PolicyStep {
    /// Delay after the previous notification; at least `1m`.
    pub after: String,
    /// Name of a receiver, unless there is a `rotation`.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub receiver: String,
    /// Name of a rotation. The person on call at that time is notified over their own channels.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rotation: Option<String>,
}

impl PolicyStep {
    /// The receiver or rotation that the step refers to.
    #[must_use]
    pub fn names(&self) -> (Kind, &str) {
        match &self.rotation {
            Some(rotation) => (Kind::Rotation, rotation),
            None => (Kind::Receiver, &self.receiver),
        }
    }

    /// The recipient as recorded in notifications: the name of a receiver, or `rotation/NAME`.
    #[must_use]
    pub fn addressee(&self) -> String {
        match self.names() {
            (Kind::Rotation, name) => format!("{}/{name}", Kind::Rotation),
            (_, name) => name.to_owned(),
        }
    }
}

/// Spec of a `time-interval`: Alertmanager's without `name` (it is the object's name).
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct TimeInterval {
    /// Display name.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub title: String,
    /// Name of its project, whose members may change it. Only that project's routes and policies may
    /// use it. None = shared.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub project: Option<String>,
    /// Alertmanager's own (`times`, `weekdays`, `days_of_month`, `months`, `years`, `location`);
    /// one of them must hold.
    pub time_intervals: Vec<Map<String, Value>>,
}

/// Spec of an `inhibition`: Alertmanager's inhibition rule.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Inhibition {
    /// Display name.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub title: String,
    /// Alertmanager matchers for the inhibiting alert.
    pub source_matchers: Vec<String>,
    /// Alertmanager matchers for the inhibited alerts.
    pub target_matchers: Vec<String>,
    /// Labels that must be equal in both. `project` is always among them, unless `source_matchers`
    /// name projects, so that one project's alerts cannot inhibit another's.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub equal: Vec<String>,
}

/// Spec of a `silence`, with Alertmanager's field names.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Silence {
    /// All must hold.
    pub matchers: Vec<SilenceMatcher>,
    /// RFC 3339.
    #[serde(rename = "startsAt")]
    pub starts_at: String,
    /// RFC 3339.
    #[serde(rename = "endsAt")]
    pub ends_at: String,
    pub comment: String,
}

/// One matcher of a silence.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SilenceMatcher {
    /// Label name.
    pub name: String,
    /// Value or anchored RE2 pattern.
    pub value: String,
    /// `value` is a pattern.
    #[serde(rename = "isRegex", default)]
    pub is_regex: bool,
    /// `=`/`=~` rather than `!=`/`!~`.
    #[serde(rename = "isEqual", default = "yes")]
    pub is_equal: bool,
}
