//! On-call rotations and quiet hours.

use super::Weekday;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Spec of a `rotation`: people who are on call one after the other.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Rotation {
    /// Display name.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub title: String,
    /// Name of its project, whose members may change it. Only that project's receivers and policies
    /// may use it. None = shared.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub project: Option<String>,
    /// Names of contacts in the order of their shifts, at least one.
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
    /// A day on which a shift of the first contact begins: `2026-01-05`.
    pub starts: String,
    /// Time of day at which shifts change. Default: `09:00`.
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

/// The unit of a shift's length.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum TurnLength {
    /// From one handover to the next.
    Day,
    /// Seven days.
    #[default]
    Week,
}

/// A period for one contact in a rotation. A day lasts from its handover to the next.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct OnCallDays {
    /// Name of a contact.
    pub contact: String,
    /// The first day: `2026-01-15`.
    pub from: String,
    /// The last day, if it differs from the first.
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

/// Hours in which less severe notifications to a person are held back. They are sent together at the end.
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
    /// The highest severity that is held back.
    #[serde(default)]
    pub up_to: QuietSeverity,
}

/// The highest severity that quiet hours hold back.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum QuietSeverity {
    /// Only `info`.
    Info,
    /// `info` and `warning`.
    #[default]
    Warning,
    /// Everything.
    Critical,
}

fn nine() -> String {
    "09:00".to_owned()
}
