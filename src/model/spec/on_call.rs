//! Who is on call when, and when people want to sleep.

use super::Weekday;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Spec of a `rotation`: people who are on call one after the other.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Rotation {
    /// For people.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub title: String,
    /// Name of the project it belongs to: its own people change it, and only its own receivers and
    /// policies use it. None = shared.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub project: Option<String>,
    /// Names of contacts in the order of their turns, at least one.
    pub contacts: Vec<String>,
    /// The unit of a shift's length.
    #[serde(default)]
    pub every: TurnLength,
    /// How many days or weeks a shift lasts, 1 to 365. None = 1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub length: Option<u16>,
    /// The days that are staffed, each from its handover to the next. On the others nobody is on call, and shifts in
    /// days do not count them. None = all.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub weekdays: Vec<Weekday>,
    /// A day on which a turn of the first contact begins: `2026-01-05`.
    pub starts: String,
    /// When one hands over to the next: `09:00`, which is the default.
    #[serde(default = "nine")]
    pub handover: String,
    /// Time zone of `handover`, such as `Europe/Berlin`. None = UTC.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub zone: String,
    /// Days or hours that a contact takes over. Where they overlap, the last one counts.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub swaps: Vec<OnCallDays>,
    /// Days or hours in which a contact cannot be on call: the next one takes them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub away: Vec<OnCallDays>,
}

/// How long a turn lasts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum TurnLength {
    /// From one handover to the next.
    Day,
    /// Seven times as long.
    #[default]
    Week,
}

/// Days of somebody in a rotation. A day goes from its handover to the next.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct OnCallDays {
    /// Name of a contact.
    pub contact: String,
    /// The first day: `2026-01-15`.
    pub from: String,
    /// The last day, if it is another one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub to: Option<String>,
    /// When it starts on the first day: `18:00`. None = at the handover.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from_time: Option<String>,
    /// When it ends on the last day; without `to`, a time that is not after the start is on the next day. None = at
    /// the handover after the last day.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub to_time: Option<String>,
}

/// Hours in which somebody is left in peace, unless it is bad: what waits comes together at their end.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct QuietHours {
    /// `22:00`
    pub from: String,
    /// `07:00`; the next day where that is earlier.
    pub to: String,
    /// Their time zone, such as `Europe/Berlin`. None = UTC.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub zone: String,
    /// The worst severity that waits. What is `critical` waits only if this says so.
    #[serde(default)]
    pub up_to: QuietSeverity,
}

/// A severity that may wait.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum QuietSeverity {
    /// Good to know.
    Info,
    /// And warnings.
    #[default]
    Warning,
    /// Everything.
    Critical,
}

fn nine() -> String {
    "09:00".to_owned()
}
