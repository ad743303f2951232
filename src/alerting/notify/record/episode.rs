//! An episode: one firing of one alert, and who was notified of it.

use super::person::is_subscription;
use crate::cluster::{Rows, decode};
use bytes::Bytes;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_channel::{
    alert::{Alert, Fingerprint, Status},
    message::Item,
};
use watchkeep_model::{UnixMs, firing::EndReason};
use watchkeep_store::{StoreError, command::Space};

/// When an episode began and ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Span {
    /// Episodes of an alert are numbered from 1, in order of time.
    pub number: u32,
    pub starts_at: UnixMs,
    /// `None` while it is open.
    pub ends_at: Option<UnixMs>,
    /// The end of the episode before.
    pub floor: Option<UnixMs>,
    /// When it was closed, by our clock.
    pub closed_at: Option<UnixMs>,
    /// When a webhook last reported it, by our clock. It is updated rarely, to save writes.
    pub seen_at: UnixMs,
}

impl Span {
    /// The open episode that follows `previous`.
    #[must_use]
    pub fn after(previous: Option<&Self>, starts_at: UnixMs, now: UnixMs) -> Self {
        let number = previous.map_or(1, |it| it.number.saturating_add(1));
        let floor = previous.and_then(|it| it.ends_at);
        Self { number, starts_at, ends_at: None, floor, closed_at: None, seen_at: now }
    }

    #[must_use]
    pub fn closed(self, end: UnixMs, now: UnixMs) -> Self {
        Self { ends_at: Some(end.max(self.starts_at)), closed_at: Some(now), ..self }
    }
}

/// When one receiver was notified of an episode.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Notified {
    /// The last time that it fires.
    pub firing: UnixMs,
    /// When the receiver was notified of the resolution.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub resolved: Option<UnixMs>,
    /// It was notified by an escalation step, which Alertmanager does not know of. Level 3.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub by_step: bool,
}

impl Notified {
    #[must_use]
    pub const fn at(firing: UnixMs) -> Self {
        Self { firing, resolved: None, by_step: false }
    }
}

/// Row of [`Space::Episode`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Episode {
    /// Format of this row.
    pub v: u8,
    pub span: Span,
    /// Labels and texts as last notified.
    pub alert: Alert,
    /// By receiver.
    #[serde(default, rename = "told")]
    pub notified: BTreeMap<String, Notified>,
    /// By receiver, the contacts who were notified over their own channels. Level 3.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub people: BTreeMap<String, BTreeSet<String>>,
    /// By receiver, the channels that got the start. Without an entry, its present ones count. Older nodes ignore it.
    /// Level 7.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub channels: BTreeMap<String, BTreeSet<String>>,
    /// Without it, an episode that has ended has recovered. Older nodes ignore it. Level 5.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub end_reason: Option<EndReason>,
    /// Its source had no data when it was last notified. Older nodes ignore it. Level 5.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub no_data: bool,
    /// The first failed check, if that was before it fired. It is only shown. Older nodes ignore it. Level 7.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failing_since: Option<UnixMs>,
}

/// How many episodes with this many receivers fit in a write of a few megabytes. Each subscriber counts as one.
pub(crate) fn episodes_per_write(n_receivers: usize) -> usize {
    20_000_usize.div_ceil(n_receivers.max(10))
}

impl Episode {
    /// An episode of which no receiver has been notified yet.
    #[must_use]
    pub fn new(span: Span, alert: Alert) -> Self {
        let (notified, people, channels) = Default::default();
        Self {
            v: 1,
            span,
            alert,
            notified,
            people,
            channels,
            end_reason: None,
            no_data: false,
            failing_since: None,
        }
    }

    #[must_use]
    pub const fn item(&self) -> Item {
        Item { fingerprint: self.alert.fingerprint, episode: self.span.number }
    }

    /// The notified receivers without subscribers, who are not responsible for the alert.
    pub fn receivers(&self) -> impl Iterator<Item = (&String, &Notified)> {
        self.notified.iter().filter(|(name, _)| !is_subscription(name))
    }

    /// Records that a contact is notified over their own channels.
    pub fn add_contact(&mut self, receiver: &str, contact: &str) {
        self.people.entry(receiver.to_owned()).or_default().insert(contact.to_owned());
    }

    #[must_use]
    pub fn has_contact(&self, receiver: &str, contact: &str) -> bool {
        self.people.get(receiver).is_some_and(|people| people.contains(contact))
    }

    /// `None` if the receiver's channels were not recorded.
    pub(crate) fn has_channel(&self, receiver: &str, channel: &str) -> Option<bool> {
        self.channels.get(receiver).map(|it| it.contains(channel))
    }

    pub(crate) fn close(&mut self, end: UnixMs, reason: Option<EndReason>, now: UnixMs) {
        self.span = self.span.closed(end, now);
        (self.alert.status, self.alert.ends_at) = (Status::Resolved, self.span.ends_at);
        (self.end_reason, self.no_data) = (reason, false);
    }

    /// Whether it is a message of a program and no alert: closed, and without an end.
    #[must_use]
    pub const fn is_message(&self) -> bool {
        self.span.ends_at.is_none() && self.span.closed_at.is_some()
    }

    /// Whether it reports what a person did about an alert. A program's message has a sender.
    pub(crate) fn is_update(&self) -> bool {
        self.is_message() && !self.alert.labels.contains_key("sender")
    }
}

/// The key of an episode's row. Keys sort by fingerprint, then the latest episode first.
#[must_use]
pub fn episode_key(item: Item) -> Bytes {
    let mut key = item.fingerprint.0.to_be_bytes().to_vec();
    key.extend((u32::MAX - item.episode).to_be_bytes());
    key.into()
}

/// One episode by its number, as last applied on this node.
///
/// # Errors
/// The store cannot be read.
pub fn read_episode(rows: &dyn Rows, item: Item) -> Result<Option<Episode>, StoreError> {
    let row = rows.row(Space::Episode, &episode_key(item))?;
    Ok(row.and_then(|(_, bytes)| decode(&bytes, "episode")))
}

/// The latest episode of an alert, as last applied on this node.
///
/// # Errors
/// The store cannot be read.
pub fn latest_episode(
    rows: &dyn Rows,
    fingerprint: Fingerprint,
) -> Result<Option<Episode>, StoreError> {
    let start = fingerprint.0.to_be_bytes();
    let rows = rows.rows(Space::Episode, &start, 1)?;
    let own = rows.into_iter().find(|(key, ..)| key.starts_with(&start));
    Ok(own.and_then(|(_, _, bytes)| decode(&bytes, "episode")))
}

/// When a delivery of this alert is given up: after a day, or an hour if it is only information.
pub(crate) fn expiry(alert: &Alert, received: UnixMs) -> UnixMs {
    const HOUR_MS: u64 = 3_600_000;
    let hours = if matches!(alert.label("severity"), "info" | "none") { 1 } else { 24 };
    UnixMs(received.0.saturating_add(hours * HOUR_MS))
}
