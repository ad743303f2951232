//! The timeline of an alert, as the API shows it.

use serde::{Deserialize, Serialize};
use watchkeep_channel::cause::Cause;
use watchkeep_health::timeline::Entry;

/// One thing that happened to an alert.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct TimelineEntry {
    pub at: String,
    /// `pending`, `firing`, `received`, `queued`, `sent`, `delivered`, `failed`, `silenced`,
    /// `resolved`; `inactive` where it was pending and cleared before it fired. What people did:
    /// `acknowledged`, `assigned`, `commented`, `released`.
    pub what: String,
    /// The person who acted, if any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub by: Option<String>,
    /// The receiver that was to be notified.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub receiver: Option<String>,
    /// The channel.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub channel: Option<String>,
    /// The address, where a channel has several; for `assigned`, the assignee.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub to: String,
    /// Which attempt this was, from 1; only of `sent`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub attempt: Option<u32>,
    /// Of `delivered`: `delivered`, `accepted` (queued by the service) or `merged` (into another message). Of `resolved`:
    /// `recovered`, `replaced`, `removed`, `changed`, `paused`, `gone` or `unmatched`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub end: Option<String>,
    /// Details: the response to an attempt, the reason of a failure, the value with which it was pending or fired, or a
    /// comment. May be empty.
    pub text: String,
    /// The class of a failure, as in receipts.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub cause: String,
    /// The service's own code and text within the response.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub said: String,
}

impl From<Entry<'_>> for TimelineEntry {
    fn from(entry: Entry<'_>) -> Self {
        Self {
            at: entry.at.to_string(),
            what: entry.what.to_owned(),
            by: entry.by.map(str::to_owned),
            receiver: entry.receiver.map(str::to_owned),
            channel: entry.channel.map(str::to_owned),
            to: entry.to.to_owned(),
            attempt: entry.attempt,
            end: entry.end.map(str::to_owned),
            text: entry.text,
            cause: entry
                .outcome
                .and_then(|response| response.cause)
                .map_or_else(String::new, Cause::as_text),
            said: entry.outcome.map_or_else(String::new, |response| response.detail.clone()),
        }
    }
}
