//! Who handles an alert: it can be acknowledged, assigned, commented on and released.
//!
//! ```text
//!          acknowledge, assign            take over, assign
//! unassigned ───────────────► held ─────────────────────► held by another person
//!     ▲                        │ released, or it fires again      │
//!     └────────────────────────┴──────────────────────────────────┘
//! ```
//!
//! There is one row per alert, separate from its episodes, so that code which rewrites those need not know of it.
//! The row applies to the firing during which it was written, identified by its start. So alerts without an episode
//! (silenced, or without a route) can be handled too. While someone holds an alert, its repeats are not sent
//! ([`is_held`]).

use super::episode::{Episode, Span, latest_episode};
use crate::cluster::{Rows, after, decode, encode};
use bytes::Bytes;
use serde::{Deserialize, Serialize};
use std::collections::HashMap;
use watchkeep_channel::alert::Fingerprint;
use watchkeep_model::{Revision, UnixMs};
use watchkeep_observe::rules::{State, log};
use watchkeep_store::{
    StoreError,
    command::{Change, Precondition, Space},
};

/// Longest comment, in characters.
pub const TEXT_MAX: usize = 2_000;
/// The oldest actions are dropped when a row would exceed this.
const ROW_BYTES: usize = 128 << 10;
/// Rows read at once.
const PAGE_ROWS: usize = 500;

/// A person who acts on an alert.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Person {
    /// As in the audit: an account, `token/NAME`; else `contact/NAME`, `channel/NAME` or the address
    /// to which a message went.
    pub id: String,
    /// The display name.
    pub name: String,
}

/// The person who currently handles an alert.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Holder {
    #[serde(flatten)]
    pub person: Person,
    pub since: UnixMs,
}

/// The kinds of action on an alert.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum AlertAction {
    /// A person took it.
    Acknowledged,
    /// It was given to another person.
    Assigned,
    /// A comment was added.
    Commented,
    /// It has no holder any more.
    Released,
}

/// One action in the history of an alert.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ActionRecord {
    pub at: UnixMs,
    pub by: Person,
    pub what: AlertAction,
    /// The assignee.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub to: Option<Person>,
    /// The comment; may be empty.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub text: String,
}

/// Row of [`Space::Care`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Handling {
    /// Format of this row.
    v: u8,
    /// The row applies to a firing that began at or before this time.
    until: UnixMs,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub holder: Option<Holder>,
    /// The actions, oldest first, including those of earlier firings. The oldest may have been dropped.
    #[serde(default)]
    pub done: Vec<ActionRecord>,
}

/// A requested action.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ActionRequest {
    /// Acknowledge it.
    Take {
        /// Even if another person holds it.
        over: bool,
    },
    /// Assign it to this person.
    Give(Person),
    /// Add a comment.
    Comment,
    /// Remove its holder.
    Release,
}

/// An action, with who requested it and when.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Act {
    pub by: Person,
    pub at: UnixMs,
    pub request: ActionRequest,
    /// A comment; may be empty.
    pub text: String,
}

/// Another person already holds the alert.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{} has been handling this alert since {}", .0.person.name, .0.since)]
pub struct AlreadyHandled(pub Holder);

impl Handling {
    /// The state for the firing that began at `firing`. A row of an earlier firing keeps its history, but loses its
    /// holder.
    #[must_use]
    pub fn of(row: Option<Self>, firing: UnixMs, now: UnixMs) -> Self {
        match row {
            Some(row) if row.counts_for(firing) => row,
            row => Self {
                v: 1,
                until: now.max(firing),
                holder: None,
                done: row.map(|row| row.done).unwrap_or_default(),
            },
        }
    }

    /// Whether it was written during the firing that began at `firing`.
    fn counts_for(&self, firing: UnixMs) -> bool {
        firing <= self.until
    }

    /// Applies the action. Returns false if it changes nothing.
    ///
    /// # Errors
    /// [`AlreadyHandled`]: another person holds the alert.
    pub fn act(&mut self, act: &Act) -> Result<bool, AlreadyHandled> {
        let is_holder = |person: &Person| {
            self.holder.as_ref().is_some_and(|holder| holder.person.id == person.id)
        };
        let (what, to) = match &act.request {
            ActionRequest::Take { .. } if is_holder(&act.by) => return Ok(false),
            ActionRequest::Take { over } => {
                if let (Some(holder), false) = (&self.holder, over) {
                    return Err(AlreadyHandled(holder.clone()));
                }
                (AlertAction::Acknowledged, None)
            }
            ActionRequest::Give(to) if is_holder(to) => return Ok(false),
            ActionRequest::Give(to) => (AlertAction::Assigned, Some(to.clone())),
            ActionRequest::Comment => (AlertAction::Commented, None),
            ActionRequest::Release if self.holder.is_none() => return Ok(false),
            ActionRequest::Release => (AlertAction::Released, None),
        };
        let holder = |person: &Person| Some(Holder { person: person.clone(), since: act.at });
        match what {
            AlertAction::Acknowledged => self.holder = holder(&act.by),
            AlertAction::Assigned => self.holder = to.as_ref().and_then(holder),
            AlertAction::Released => self.holder = None,
            AlertAction::Commented => {}
        }
        let text = act.text.chars().take(TEXT_MAX).collect();
        self.done.push(ActionRecord { at: act.at, by: act.by.clone(), what, to, text });
        Ok(true)
    }

    /// The write that stores the row, provided that it still has the revision `read`.
    #[must_use]
    pub fn write(
        mut self,
        fingerprint: Fingerprint,
        read: Option<Revision>,
    ) -> (Precondition, Change) {
        let mut bytes = encode(&self);
        while bytes.len() > ROW_BYTES && self.done.len() > 1 {
            self.done.drain(..self.done.len().div_ceil(8));
            bytes = encode(&self);
        }
        let key = key(fingerprint);
        (Precondition::Row(Space::Care, key.clone(), read), Change::PutRow(Space::Care, key, bytes))
    }
}

fn key(fingerprint: Fingerprint) -> Bytes {
    Bytes::copy_from_slice(&fingerprint.0.to_be_bytes())
}

/// Reads an alert's row, which may be of an earlier firing, and its revision.
///
/// # Errors
/// The store cannot be read.
pub fn read(
    rows: &dyn Rows,
    fingerprint: Fingerprint,
) -> Result<Option<(Revision, Handling)>, StoreError> {
    let row = rows.row(Space::Care, &key(fingerprint))?;
    Ok(row.and_then(|(revision, bytes)| Some((revision, decode(&bytes, "who has an alert")?))))
}

/// When the current firing of an alert began: from its open episode, else the table of firings, else `starts_at`.
///
/// # Errors
/// The store cannot be read.
pub fn firing(
    rows: &dyn Rows,
    fingerprint: Fingerprint,
    starts_at: UnixMs,
) -> Result<UnixMs, StoreError> {
    let latest = latest_episode(rows, fingerprint)?;
    let open = latest.filter(|episode| episode.span.ends_at.is_none());
    if let Some(episode) = open {
        return Ok(began(&episode.span));
    }
    let tracked = log::tracked(|space, key| rows.row(space, key), fingerprint)?;
    Ok(tracked.filter(|it| it.state == State::Firing).map_or(starts_at, |it| it.since))
}

/// When an episode began. A Prometheus that was cut off can report the start time of a firing that has ended
/// since, so the result is never before the end of the previous episode.
#[must_use]
pub fn began(span: &Span) -> UnixMs {
    span.floor.map_or(span.starts_at, |floor| span.starts_at.max(UnixMs(floor.0.saturating_add(1))))
}

/// The holder of the alert that fires since `starts_at`.
///
/// # Errors
/// The store cannot be read.
pub fn holder(
    rows: &dyn Rows,
    fingerprint: Fingerprint,
    starts_at: UnixMs,
) -> Result<Option<Holder>, StoreError> {
    let Some((_, handling)) = read(rows, fingerprint)? else { return Ok(None) };
    held_at(rows, fingerprint, starts_at, handling)
}

fn held_at(
    rows: &dyn Rows,
    fingerprint: Fingerprint,
    starts_at: UnixMs,
    handling: Handling,
) -> Result<Option<Holder>, StoreError> {
    if handling.holder.is_none() {
        return Ok(None);
    }
    let firing = firing(rows, fingerprint, starts_at)?;
    Ok(handling.holder.filter(|_| firing <= handling.until))
}

/// The latest comment on the alert that fires since `starts_at`, with its author.
///
/// # Errors
/// The store cannot be read.
pub fn comment(
    rows: &dyn Rows,
    fingerprint: Fingerprint,
    starts_at: UnixMs,
) -> Result<Option<String>, StoreError> {
    let Some((_, handling)) = read(rows, fingerprint)? else { return Ok(None) };
    let firing = firing(rows, fingerprint, starts_at)?;
    let mut since = handling.done.iter().rev().take_while(|done| done.at >= firing);
    let latest = since.find(|done| !done.text.trim().is_empty());
    Ok(latest.map(|done| format!("{}: {}", done.by.name, done.text.trim())))
}

/// The holders of these alerts, which are given with the starts of their firings. It scans all rows once; there is
/// one for each alert that was handled recently.
///
/// # Errors
/// The store cannot be read.
pub fn holders(
    rows: &dyn Rows,
    firing: impl Iterator<Item = (Fingerprint, UnixMs)>,
) -> Result<HashMap<Fingerprint, Holder>, StoreError> {
    let mut held: HashMap<Fingerprint, Handling> = HashMap::new();
    let mut start = Vec::new();
    loop {
        let found = rows.rows(Space::Care, &start, PAGE_ROWS)?;
        let Some((last, ..)) = found.last() else { break };
        start = after(last);
        for (key, _, bytes) in &found {
            let fingerprint = <[u8; 8]>::try_from(&key[..]).map(u64::from_be_bytes);
            let handling =
                decode::<Handling>(bytes, "who has an alert").filter(|it| it.holder.is_some());
            if let (Ok(fingerprint), Some(handling)) = (fingerprint, handling) {
                held.insert(Fingerprint(fingerprint), handling);
            }
        }
    }
    let mut holders = HashMap::new();
    if held.is_empty() {
        return Ok(holders);
    }
    for (fingerprint, starts_at) in firing {
        let Some(handling) = held.remove(&fingerprint) else { continue };
        if let Some(holder) = held_at(rows, fingerprint, starts_at, handling)? {
            holders.insert(fingerprint, holder);
        }
    }
    Ok(holders)
}

/// Whether someone holds the alert of an open episode, so that its repeats are not sent. False if the row cannot be
/// read: an extra message is better than a missing one.
pub(crate) fn is_held(rows: &dyn Rows, fingerprint: Fingerprint) -> bool {
    match holder(rows, fingerprint, UnixMs(u64::MAX)) {
        Ok(holder) => holder.is_some(),
        Err(error) => {
            tracing::error!(%error, "who has an alert cannot be read");
            false
        }
    }
}

/// Whether the row can be deleted: it has no action since `oldest`, and no current holder.
pub(crate) fn is_expired(
    rows: &dyn Rows,
    key: &[u8],
    row: &[u8],
    oldest: UnixMs,
) -> Result<bool, StoreError> {
    let handling = decode::<Handling>(row, "who has an alert");
    let (Some(handling), Ok(key)) = (handling, key.try_into()) else { return Ok(true) };
    if handling.done.last().is_some_and(|done| done.at >= oldest) {
        return Ok(false);
    }
    let fingerprint = Fingerprint(u64::from_be_bytes(key));
    Ok(held_at(rows, fingerprint, UnixMs(u64::MAX), handling)?.is_none())
}

/// Whether the episode's alert can still be acknowledged.
#[must_use]
pub fn is_open(episode: &Episode) -> bool {
    episode.span.ends_at.is_none() && episode.span.closed_at.is_none()
}

#[cfg(test)]
mod tests;
