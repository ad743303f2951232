//! The history of alerts, kept in rows of the store and bounded by age and number.
//!
//! | space | key | value |
//! | --- | --- | --- |
//! | `AlertLog` | instant and sequence number, both inverted: newest first | one transition |
//! | `AlertState` | `s` + fingerprint | what is pending or firing ([`TrackedAlert`]) |
//! | `AlertState` | `c` + day + group + 0 + alert | how often it fired on that day ([`Fired`]) |
//! | `AlertState` | `h` | [`Head`] |
//!
//! A batch is one command: the head is its precondition, so that of two nodes that believe to
//! lead one wins and the other reads again. Nothing is half written, lost or written twice.

mod entry;
mod fired;
mod firings;
mod key;
mod row;

pub use entry::{Entry, EntryId, Filter};
pub use fired::{Fired, FiredByRule};
pub use firings::{Firing, FiringEnd, last_ends, table, tracked};

use super::track::{Active, TrackedAlert, Transition, apply};
use bytes::Bytes;
use key::{DAY_MS, after, count_key, count_prefix, day, day_of_count, rule_of_count, state_key};
use row::{Row, decode, entry, fitting, is_of, put};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_model::{Kind, Revision, UnixMs, fingerprint::Fingerprint};
use watchkeep_store::{
    Store, StoreError,
    command::{Change, Precondition, Space},
};

/// Transitions are kept this long.
pub const KEEP_MS: u64 = 30 * DAY_MS;
/// No more than so many are kept.
pub const KEEP_ENTRIES: u64 = 50_000;
const HEAD: &[u8] = b"h";
/// Rows read at once.
const STRIDE: usize = 500;

/// The counters and timestamps of the history.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Head {
    /// Transitions ever written.
    pub sequence: u64,
    /// The number of stored transitions.
    pub entries: u64,
    /// The last round in which every shard had a replica that had caught up.
    pub watched: UnixMs,
}

/// The history as one node has it. Cheap to clone.
#[derive(Clone)]
pub struct AlertLog {
    store: Store,
}

impl AlertLog {
    /// Over the store.
    #[must_use]
    pub fn new(store: Store) -> Self {
        Self { store }
    }

    /// At most `limit` transitions that are older than `before`, newest first, and whether there are more. Blocking: it
    /// may read the whole history.
    ///
    /// # Errors
    /// The storage failed.
    pub fn page(
        &self,
        filter: &Filter,
        before: Option<EntryId>,
        limit: usize,
    ) -> Result<(Vec<Entry>, bool), StoreError> {
        let mut start = match (before, filter.to) {
            (Some(id), _) => after(&id.key()),
            (None, Some(to)) => after(&EntryId { at: to, sequence: 0 }.key()),
            (None, None) => Vec::new(),
        };
        let mut found = Vec::new();
        loop {
            let rows = self.store.rows(Space::AlertLog, &start, STRIDE)?;
            let Some((last, ..)) = rows.last() else { return Ok((found, false)) };
            start = after(last);
            for (key, _, value) in rows {
                if filter.fingerprint.is_some_and(|wanted| !is_of(&value, wanted)) {
                    continue;
                }
                let Some(entry) = entry(&key, &value) else { continue };
                if filter.from.is_some_and(|from| entry.transition.at < from) {
                    return Ok((found, false));
                }
                if filter.to.is_some_and(|to| entry.transition.at >= to)
                    || !filter.takes(&entry.transition)
                {
                    continue;
                }
                if found.len() == limit {
                    return Ok((found, true));
                }
                found.push(entry);
            }
        }
    }

    /// How often each rule (group, alert) has fired since the beginning of the day (UTC) `days`
    /// days before that of `now`.
    ///
    /// # Errors
    /// The storage failed.
    pub fn fired(&self, now: UnixMs, days: u64) -> Result<FiredByRule, StoreError> {
        let mut start = count_prefix(day(now).saturating_sub(days));
        let mut counts = FiredByRule::new();
        loop {
            let rows = self.store.rows(Space::AlertState, &start, STRIDE)?;
            let Some((last, ..)) = rows.last() else { return Ok(counts) };
            start = after(last);
            for (key, _, value) in &rows {
                let Some(rule) = rule_of_count(key) else { return Ok(counts) };
                counts.entry(rule).or_default().add(decode(value).unwrap_or_default());
            }
        }
    }

    /// How often alerts of each project began to fire on each of the last `days` days (UTC), that
    /// of `now` last.
    ///
    /// # Errors
    /// The storage failed.
    pub fn fired_daily(
        &self,
        now: UnixMs,
        days: usize,
    ) -> Result<BTreeMap<String, Vec<u64>>, StoreError> {
        let first = (day(now) + 1).saturating_sub(days as u64);
        let mut start = count_prefix(first);
        let state = self.store.state();
        let mut daily: BTreeMap<String, Vec<u64>> = BTreeMap::new();
        loop {
            let rows = self.store.rows(Space::AlertState, &start, STRIDE)?;
            let Some((last, ..)) = rows.last() else { return Ok(daily) };
            start = after(last);
            for (key, _, value) in &rows {
                let Some(((group, _), day)) = rule_of_count(key).zip(day_of_count(key)) else {
                    return Ok(daily);
                };
                let at = usize::try_from(day - first).unwrap_or(usize::MAX);
                let group = state.get(Kind::RuleGroup, &group);
                let own = group.and_then(|it| it.spec["project"].as_str()).unwrap_or_default();
                let fired: Fired = decode(value).unwrap_or_default();
                for (project, times) in fired.by_project(own).filter(|_| at < days) {
                    daily.entry(project.to_owned()).or_insert_with(|| vec![0; days])[at] += times;
                }
            }
        }
    }

    /// The table of what is pending or firing.
    ///
    /// # Errors
    /// The storage failed.
    pub fn active(&self) -> Result<Active, StoreError> {
        self.load().map(|state| state.active)
    }

    /// Reads the pending and firing alerts, and the [`Head`].
    pub(super) fn load(&self) -> Result<LogState, StoreError> {
        let head = self.store.row(Space::AlertState, HEAD)?;
        let mut book =
            LogState { revision: head.as_ref().map(|(at, _)| *at), ..LogState::default() };
        book.head = head.and_then(|(_, value)| decode(&value)).unwrap_or_default();
        book.stored_watched = book.head.watched;
        book.active = table(|space, start, limit| self.store.rows(space, start, limit))?;
        Ok(book)
    }

    /// The state after `transitions`, and the changes that store it. `updates` replace rows of the table afterwards.
    pub(super) fn draft(
        &self,
        mut next: LogState,
        transitions: &[Transition],
        updates: &[(Fingerprint, TrackedAlert)],
        watched: UnixMs,
    ) -> Result<(LogState, Draft), StoreError> {
        next.head.watched = watched;
        let mut changes = Vec::new();
        let mut counts: BTreeMap<Vec<u8>, Fired> = BTreeMap::new();
        for transition in transitions {
            next.head.sequence += 1;
            next.head.entries += 1;
            let id = EntryId { at: transition.at, sequence: next.head.sequence };
            changes.push(put(Space::AlertLog, id.key(), &Row::of(transition)));
            let since = next.active.get(&transition.fingerprint).map_or(id.at, |was| was.since);
            let fired = Fired::of(transition, since);
            if fired != Fired::default() {
                counts.entry(count_key(transition)).or_default().add(fired);
            }
            apply(&mut next.active, transition);
        }
        next.active.extend(updates.iter().cloned());
        let moved = transitions.iter().map(|transition| transition.fingerprint);
        let changed: BTreeSet<_> = moved.chain(updates.iter().map(|(it, _)| *it)).collect();
        for fingerprint in changed {
            let key = state_key(fingerprint);
            changes.push(match next.active.get(&fingerprint) {
                Some(known) => put(Space::AlertState, key, &fitting(known)),
                None => Change::DeleteRow(Space::AlertState, key),
            });
        }
        for (key, mut count) in counts {
            let before = self.store.row(Space::AlertState, &key)?;
            count.add(before.and_then(|(_, value)| decode(&value)).unwrap_or_default());
            changes.push(put(Space::AlertState, key.into(), &count));
        }
        changes.push(put(Space::AlertState, Bytes::from_static(HEAD), &next.head));
        let condition = next.condition();
        Ok((next, Draft { condition, changes }))
    }

    /// The changes that delete expired and surplus rows; `None` if there are none.
    pub(super) fn sweep(
        &self,
        book: &mut LogState,
        now: UnixMs,
    ) -> Result<Option<Draft>, StoreError> {
        let oldest = EntryId { at: UnixMs(now.0.saturating_sub(KEEP_MS)), sequence: 0 };
        let mut start = oldest.key().to_vec();
        if book.head.entries > KEEP_ENTRIES
            && let Some(last_kept) = self.nth(KEEP_ENTRIES)?
        {
            start = start.min(last_kept);
        }
        let old = self.store.rows(Space::AlertLog, &start, STRIDE)?;
        let mut changes: Vec<Change> =
            old.iter().map(|(key, ..)| Change::DeleteRow(Space::AlertLog, key.clone())).collect();
        book.head.entries = book.head.entries.saturating_sub(changes.len() as u64);
        let counts = self.store.rows(Space::AlertState, b"c", STRIDE)?;
        let too_old = count_prefix(day(now).saturating_sub(KEEP_MS / DAY_MS));
        let counts = counts.into_iter().filter(|(key, ..)| key[..] < too_old[..]);
        changes.extend(counts.map(|(key, ..)| Change::DeleteRow(Space::AlertState, key)));
        if changes.is_empty() {
            return Ok(None);
        }
        changes.push(put(Space::AlertState, Bytes::from_static(HEAD), &book.head));
        Ok(Some(Draft { condition: book.condition(), changes }))
    }

    /// Key of the row after the `n` newest.
    fn nth(&self, n: u64) -> Result<Option<Vec<u8>>, StoreError> {
        let mut start = Vec::new();
        let mut left = usize::try_from(n).unwrap_or(usize::MAX);
        while left > 0 {
            let rows = self.store.rows(Space::AlertLog, &start, STRIDE.min(left))?;
            let Some((last, ..)) = rows.last() else { return Ok(None) };
            start = after(last);
            left -= rows.len();
        }
        Ok(Some(start))
    }
}

/// The state that the leader keeps between rounds.
#[derive(Debug, Clone, Default, PartialEq)]
pub(super) struct LogState {
    pub(super) active: Active,
    pub(super) head: Head,
    /// The revision of the head's row.
    pub(super) revision: Option<Revision>,
    /// The value of [`Head::watched`] in the store.
    pub(super) stored_watched: UnixMs,
}

impl LogState {
    fn condition(&self) -> Precondition {
        Precondition::Row(Space::AlertState, Bytes::from_static(HEAD), self.revision)
    }
}

/// One command.
#[derive(Debug)]
pub(super) struct Draft {
    pub(super) condition: Precondition,
    pub(super) changes: Vec<Change>,
}

#[cfg(test)]
mod tests;
