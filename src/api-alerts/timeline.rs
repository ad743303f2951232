//! The life of one alert as it is shown.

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
    /// Who did it, where people did.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub by: Option<String>,
    /// Who was to be told.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub receiver: Option<String>,
    /// Over what.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub channel: Option<String>,
    /// To whom, where a channel has several: an address. Who was given the alert.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub to: String,
    /// Which attempt this was, from 1; only of `sent`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub attempt: Option<u32>,
    /// What came of `delivered`: `delivered`, `accepted` (queued by the other side), `merged`
    /// (another message said it). Of `resolved`: `recovered`, `replaced`, `removed` or `changed`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub end: Option<String>,
    /// What else there is to say: the answer to an attempt, the reason of a failure, the value with
    /// which it was pending or fired, a comment. May be empty.
    pub text: String,
    /// What an answer comes down to, where it was not taken, as in receipts.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub cause: String,
    /// The part of an answer that is the other side's own.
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
                .answer
                .and_then(|answer| answer.cause)
                .map_or_else(String::new, Cause::as_text),
            said: entry.answer.map_or_else(String::new, |answer| answer.detail.clone()),
        }
    }
}
