//! Departments, people and projects: the dimensions.

use super::QuietHours;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Spec of a `department`.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Department {
    /// Display name.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub title: String,
    /// Name of a contact.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub owner: Option<String>,
}

/// Spec of a `contact`.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Contact {
    /// Display name.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub title: String,
    /// Mail address.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub mail: Option<String>,
    /// Telephone number, E.164.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub phone: Option<String>,
    /// Names of their personal channels, the preferred one first. When on call they are notified over
    /// the first, and over the next if that fails. Mail and text messages go to `mail` and `phone`,
    /// not to the channel's own recipients.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub channels: Vec<String>,
    /// Hours in which notifications that are not urgent are held back.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub quiet_hours: Option<QuietHours>,
}

/// Spec of a `team`.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Team {
    /// Display name.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub title: String,
    /// Names of contacts.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub members: Vec<String>,
    /// Name of the receiver for those alerts of its projects that match no route or policy.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub receiver: Option<String>,
}

/// Spec of a `project`. The dimension fields become labels of all its series.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Project {
    /// Display name.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub title: String,
    /// Name of a department.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub department: Option<String>,
    /// Name of a contact.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub owner: Option<String>,
    /// Free dimension.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub system: Option<String>,
    /// Free dimension.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub module: Option<String>,
    /// Free dimension, for instance `production`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub environment: Option<String>,
    /// Name of the team that looks after it. Not a label.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub team: Option<String>,
}
