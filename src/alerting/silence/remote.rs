//! Silences in Alertmanager's API v2, and the marker that identifies ours. Pure.

use super::DeclaredSilence;
use serde::{Deserialize, Serialize};
use watchkeep_model::{UnixMs, spec::SilenceMatcher};

pub const PATH: &str = "/api/v2/silences";

/// The path for expiring a silence.
#[must_use]
pub fn path_of(id: &str) -> String {
    format!("/api/v2/silence/{id}")
}

/// One silence of an Alertmanager.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct RemoteSilence {
    /// Assigned by Alertmanager.
    pub id: String,
    pub status: RemoteStatus,
    /// Includes our marker.
    #[serde(default)]
    pub comment: String,
    #[serde(default)]
    pub created_by: String,
    pub starts_at: UnixMs,
    pub ends_at: UnixMs,
    /// All must match.
    pub matchers: Vec<SilenceMatcher>,
}

#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
pub struct RemoteStatus {
    /// `active`, `pending` or `expired`.
    pub state: String,
}

impl RemoteSilence {
    /// Active or pending.
    #[must_use]
    pub fn is_alive(&self) -> bool {
        self.status.state != "expired"
    }

    /// The object that it was posted for; `None` if Watchkeep did not post it.
    #[must_use]
    pub fn object(&self) -> Option<&str> {
        let rest = self.comment.strip_suffix(MARK_END)?;
        let (_, name) = rest.rsplit_once(MARK)?;
        (!name.is_empty()).then_some(name)
    }

    /// Whether it matches the declared silence. Alertmanager moves a start in the past to the time of posting.
    #[must_use]
    pub fn matches(&self, wanted: &DeclaredSilence, now: UnixMs) -> bool {
        let begins = if wanted.starts > now {
            self.starts_at == wanted.starts
        } else {
            self.starts_at <= now
        };
        begins
            && self.ends_at == wanted.ends
            && self.comment == comment(wanted)
            && same(&self.matchers, &wanted.matchers)
    }
}

const MARK: &str = " [watchkeep silence/";
const MARK_END: &str = "]";

fn comment(wanted: &DeclaredSilence) -> String {
    format!("{}{MARK}{}{MARK_END}", wanted.comment.trim(), wanted.name)
}

/// Ignores the order, because Alertmanager sorts matchers.
fn same(one: &[SilenceMatcher], other: &[SilenceMatcher]) -> bool {
    let sorted = |matchers: &[SilenceMatcher]| {
        let key = |m: &SilenceMatcher| (m.name.clone(), m.value.clone(), m.is_regex, m.is_equal);
        let mut keys: Vec<_> = matchers.iter().map(key).collect();
        keys.sort();
        keys.dedup();
        keys
    };
    sorted(one) == sorted(other)
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct PostableSilence {
    /// The silence to replace; `None` creates a new one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub id: Option<String>,
    matchers: Vec<SilenceMatcher>,
    starts_at: UnixMs,
    ends_at: UnixMs,
    created_by: String,
    comment: String,
}

impl PostableSilence {
    /// Replaces `old`, if given. If `old` has started, its start is kept, so that Alertmanager updates it in place.
    #[must_use]
    pub fn of(wanted: &DeclaredSilence, old: Option<&RemoteSilence>, now: UnixMs) -> Self {
        let begun = old.filter(|old| old.starts_at <= now && wanted.starts <= now);
        Self {
            id: old.map(|old| old.id.clone()),
            matchers: wanted.matchers.clone(),
            starts_at: begun.map_or(wanted.starts, |old| old.starts_at),
            ends_at: wanted.ends,
            created_by: wanted.by.clone(),
            comment: comment(wanted),
        }
    }
}
