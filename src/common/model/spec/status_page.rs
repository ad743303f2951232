//! Public status pages.

use crate::{
    UnixMs,
    monitor::{Monitor, Monitors},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Spec of a `status-page`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct StatusPage {
    /// The public heading.
    pub title: String,
    /// Only this project's monitors are shown; none = those of all projects.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub project: Option<String>,
    /// A PNG or SVG file of at most 64 KiB, as `data:image/png;base64,…`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub logo: Option<String>,
    /// With 1 to 100 services in all.
    pub groups: Vec<StatusGroup>,
    /// At most 50. Kept if left out. `apply` without `if_match` removes only those whose `text` it empties.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub notes: Vec<StatusNote>,
}

/// Part of [`StatusPage`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct StatusGroup {
    /// The public heading; empty = "Services".
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub name: String,
    /// In the order in which they are shown.
    pub services: Vec<StatusService>,
}

/// A monitor under a public name.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct StatusService {
    /// The public name, unique in the page.
    pub name: String,
    /// The monitor's id, or a name or address that only one monitor has. It is never shown.
    pub monitor: String,
    /// Shows it as degraded while a warning or critical alert about it fires. Otherwise only its checks count.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub degraded_by_alerts: bool,
    /// The same for the alert about its failed requests alone.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub degraded_by_requests: bool,
}

/// A message to the visitors of a page.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct StatusNote {
    /// When it was written, in RFC 3339.
    #[schemars(with = "String")]
    pub at: UnixMs,
    /// The stage of the incident.
    #[serde(default)]
    pub status: NoteStatus,
    /// Plain text of at most 2000 characters.
    pub text: String,
}

/// Part of [`StatusNote`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum NoteStatus {
    Investigating,
    Identified,
    Monitoring,
    Resolved,
    #[default]
    Info,
}

impl StatusPage {
    pub const MAX_NOTES: usize = 50;
    /// A service whose last check is older is not shown as up.
    pub const MAX_CHECK_AGE_MS: u64 = 300_000;
    /// The history keeps a copy with each change of the page.
    const MAX_LOGO_BYTES: usize = 64 << 10;

    pub fn services(&self) -> impl Iterator<Item = &StatusService> {
        self.groups.iter().flat_map(|group| &group.services)
    }

    /// The monitor of a service; `None` if it is gone, ambiguous, or outside of the page's project.
    #[must_use]
    pub fn monitor<'m>(&self, service: &StatusService, all: &'m Monitors) -> Option<&'m Monitor> {
        let found = all.select(self.project.as_deref(), std::slice::from_ref(&service.monitor));
        let by_id = found.iter().find(|it| it.id == service.monitor);
        by_id.or_else(|| found.first().filter(|_| found.len() == 1)).copied()
    }

    /// The logo's media type and content; `None` if there is no valid one.
    #[must_use]
    pub fn logo_file(&self) -> Option<(&'static str, Vec<u8>)> {
        let (_, encoded) = self.logo.as_ref()?.strip_prefix("data:")?.split_once(";base64,")?;
        let bytes = data_encoding::BASE64.decode(encoded.as_bytes()).ok()?;
        let mime = watchkeep_base::logo::mime(&bytes)?;
        (bytes.len() <= Self::MAX_LOGO_BYTES).then_some((mime, bytes))
    }
}
