//! When alerts fired: each firing with its beginning and its end, put together from the transitions.

use super::{AlertLog, Filter, STRIDE};
use crate::rules::observed::State;
use std::collections::BTreeMap;
use watchkeep_model::{UnixMs, fingerprint::Fingerprint, label::Labels};
use watchkeep_store::StoreError;

/// An alert from when it began to fire until it did no more.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Firing {
    pub fingerprint: Fingerprint,
    pub labels: Labels,
    /// When it began; where the history no longer has that, the instant that was asked about.
    pub from: UnixMs,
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
                (fingerprint, Firing { fingerprint, labels: it.labels, from: it.since, to: None })
            })
            .collect();
        let filter = Filter { states: vec![State::Firing, State::Resolved], ..Filter::default() };
        let (mut found, mut before) = (Vec::new(), None);
        // Their beginning is still to come: the newest transition is the first.
        let mut ended: BTreeMap<Fingerprint, Firing> = BTreeMap::new();
        'history: loop {
            let (entries, more) = self.page(&filter, before, STRIDE)?;
            before = entries.last().map(|entry| entry.id);
            for it in entries.into_iter().map(|entry| entry.transition) {
                if it.at < since && ended.is_empty() {
                    break 'history;
                }
                let (fingerprint, at) = (it.fingerprint, it.at);
                if it.to == State::Firing {
                    let begun = ended.remove(&fingerprint);
                    found.extend(begun.map(|firing| Firing { from: at, ..firing }));
                } else if at >= since && wanted(&it.labels) {
                    // It has ended since it was read above.
                    if open.get(&fingerprint).is_some_and(|firing| firing.from <= at) {
                        open.remove(&fingerprint);
                    }
                    let firing =
                        Firing { fingerprint, labels: it.labels, from: since, to: Some(at) };
                    ended.insert(fingerprint, firing);
                }
            }
            if !more {
                break;
            }
        }
        found.extend(ended.into_values().chain(open.into_values()));
        Ok(found)
    }
}
