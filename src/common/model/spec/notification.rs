//! Receivers, and the secrets that channels use.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Spec of a `receiver`.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Receiver {
    /// Display name.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub title: String,
    /// Name of its project, whose members may change it. Only that project's routes and policies may
    /// use it. None = shared.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub project: Option<String>,
    /// Names of channels; each gets every notification. At least one, unless it has contacts, teams or a rotation.
    #[serde(default)]
    pub channels: Vec<String>,
    /// Names of channels that are tried in order if one of `channels` rejects a notification or has not
    /// accepted it within five minutes.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub fallback: Vec<String>,
    /// Names of contacts. Each is notified over their own channels.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub contacts: Vec<String>,
    /// Names of teams. Their members are notified like `contacts`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub teams: Vec<String>,
    /// Name of a rotation. The person on call is notified as well, over their own channels.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rotation: Option<String>,
    /// Text shown below an alert's name in messages, instead of summary, description and labels: a
    /// template with `status`, `since`, `labels.NAME` and `annotations.NAME`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub template: Option<String>,
}

/// Spec of a `secret`. The value is not part of it: it is set separately and cannot be read back.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Secret {
    /// What it is for.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub title: String,
    /// Name of its project, whose members may change it. Only that project's channels may use
    /// it. None = shared, and for shared channels and scrape jobs only.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub project: Option<String>,
}
