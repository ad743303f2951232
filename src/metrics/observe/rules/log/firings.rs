//! When alerts fired: each firing with its beginning and its end, put together from the transitions.

use super::{
    AlertLog, Filter, STRIDE,
    key::{after, fingerprint_of, state_key},
    row::{decode, entry},
};
use crate::rules::{
    observed::State,
    track::{Active, TrackedAlert},
};
use bytes::Bytes;
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_model::{
    Revision, UnixMs, fingerprint::Fingerprint, firing::EndReason, label::Labels,
};
use watchkeep_store::{StoreError, command::Space};

/// The end of a firing.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct FiringEnd {
    pub at: UnixMs,
    /// `None` in the history of 0.3.0 and earlier.
    pub reason: Option<EndReason>,
}

/// The table's row of one alert. `read` is [`watchkeep_store::Store::row`].
///
/// # Errors
/// Those of `read`.
pub fn tracked(
    read: impl FnOnce(Space, &[u8]) -> Result<Option<(Revision, Bytes)>, StoreError>,
    fingerprint: Fingerprint,
) -> Result<Option<TrackedAlert>, StoreError> {
    Ok(read(Space::AlertState, &state_key(fingerprint))?.and_then(|(_, row)| decode(&row)))
}

/// The whole table. `read` is [`watchkeep_store::Store::rows`].
///
/// # Errors
/// Those of `read`.
pub fn table(
    read: impl Fn(Space, &[u8], usize) -> Result<Vec<(Bytes, Revision, Bytes)>, StoreError>,
) -> Result<Active, StoreError> {
    let mut table = Active::new();
    let mut start = b"s".to_vec();
    loop {
        let rows = read(Space::AlertState, &start, STRIDE)?;
        let Some((last, ..)) = rows.last() else { return Ok(table) };
        start = after(last);
        table.extend(rows.iter().filter_map(|(key, _, row)| fingerprint_of(key).zip(decode(row))));
    }
}

/// The latest end of each of `alerts`, back to `since`. `read` is [`watchkeep_store::Store::rows`].
///
/// # Errors
/// Those of `read`.
pub fn last_ends(
    read: impl Fn(Space, &[u8], usize) -> Result<Vec<(Bytes, Revision, Bytes)>, StoreError>,
    alerts: &BTreeSet<Fingerprint>,
    since: UnixMs,
) -> Result<BTreeMap<Fingerprint, FiringEnd>, StoreError> {
    let mut ends = BTreeMap::new();
    let mut start = Vec::new();
    loop {
        let rows = read(Space::AlertLog, &start, STRIDE)?;
        let Some((last, ..)) = rows.last() else { return Ok(ends) };
        start = after(last);
        for it in rows.iter().filter_map(|(key, _, row)| Some(entry(key, row)?.transition)) {
            if it.at < since || ends.len() == alerts.len() {
                return Ok(ends);
            }
            if it.to == State::Resolved && alerts.contains(&it.fingerprint) {
                ends.entry(it.fingerprint).or_insert(FiringEnd { at: it.at, reason: it.reason });
            }
        }
    }
}

/// An alert from when it began to fire until it did no more.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Firing {
    pub fingerprint: Fingerprint,
    pub labels: Labels,
    /// When it began. If the history no longer has that, the start of the requested period.
    pub from: UnixMs,
    /// When it became pending, if the history has that.
    pub pending_since: Option<UnixMs>,
    /// `None` = it still fires.
    pub to: Option<UnixMs>,
}

impl AlertLog {
    /// The firings of all `wanted` alerts that were under way at `since` or later, in no order.
    /// Blocking: it may read the whole history.
    ///
    /// # Errors
    /// The storage failed.
    pub fn firings(
        &self,
        since: UnixMs,
        wanted: impl Fn(&Labels) -> bool,
    ) -> Result<Vec<Firing>, StoreError> {
        let active = self.load()?.active.into_iter();
        let firing = active.filter(|(_, it)| it.state == State::Firing && wanted(&it.labels));
        let mut open: BTreeMap<Fingerprint, Firing> = firing
            .map(|(fingerprint, it)| {
                let TrackedAlert { labels, since: from, pending_since, .. } = it;
                (fingerprint, Firing { fingerprint, labels, from, pending_since, to: None })
            })
            .collect();
        let mut found = Vec::new();
        let mut before = None;
        // Firings whose start has not been read yet, since the history is read newest first.
        let mut ended: BTreeMap<Fingerprint, Firing> = BTreeMap::new();
        // Firings that were pending first, until that entry has been read.
        let mut begun: BTreeMap<Fingerprint, Firing> = BTreeMap::new();
        'history: loop {
            let (entries, more) = self.page(&Filter::default(), before, STRIDE)?;
            before = entries.last().map(|entry| entry.id);
            for it in entries.into_iter().map(|entry| entry.transition) {
                if it.at < since && ended.is_empty() && begun.is_empty() {
                    break 'history;
                }
                let fingerprint = it.fingerprint;
                let at = it.at;
                let pending_since = (it.to == State::Pending).then_some(at);
                found.extend(
                    begun.remove(&fingerprint).map(|firing| Firing { pending_since, ..firing }),
                );
                if it.to == State::Firing {
                    let firing =
                        ended.remove(&fingerprint).map(|firing| Firing { from: at, ..firing });
                    match it.from {
                        State::Pending => begun.extend(firing.map(|firing| (fingerprint, firing))),
                        _ => found.extend(firing),
                    }
                } else if it.to == State::Resolved && at >= since && wanted(&it.labels) {
                    // It has ended since it was read above.
                    if open.get(&fingerprint).is_some_and(|firing| firing.from <= at) {
                        open.remove(&fingerprint);
                    }
                    let firing = Firing {
                        fingerprint,
                        labels: it.labels,
                        from: since,
                        pending_since: None,
                        to: Some(at),
                    };
                    ended.insert(fingerprint, firing);
                }
            }
            if !more {
                break;
            }
        }
        found.extend(ended.into_values().chain(begun.into_values()).chain(open.into_values()));
        Ok(found)
    }
}
