//! The series that one sender has written lately. Pure.

use std::{
    collections::HashMap,
    hash::{BuildHasher as _, RandomState},
};
use watchkeep_model::UnixMs;

/// How long a series that has ended, such as that of a pod, still counts against its sender's own limit.
pub(crate) const ACTIVE_MINUTES: u64 = 20;
/// How long it takes room in Prometheus' memory.
const HELD_MINUTES: u64 = 120;

/// The limit that keeps a new series out.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Limit {
    Own,
    AllSenders,
}

#[derive(Debug, Default)]
pub(crate) struct ActiveSeries {
    hasher: RandomState,
    /// Hash of the labels → the minute of its last sample.
    last_seen: HashMap<u64, u64>,
    n_active: usize,
    minute: u64,
    /// What the other senders leave to this one.
    room: usize,
}

impl ActiveSeries {
    /// Before each request.
    pub(crate) fn advance(&mut self, now: UnixMs, room: usize) {
        self.room = room;
        let minute = now.0 / 60_000;
        if std::mem::replace(&mut self.minute, minute) != minute {
            self.last_seen.retain(|_, seen| minute.abs_diff(*seen) <= HELD_MINUTES);
            self.n_active = self
                .last_seen
                .values()
                .filter(|seen| minute.abs_diff(**seen) <= ACTIVE_MINUTES)
                .count();
        }
    }

    /// At a limit, known series go on and new ones are refused.
    pub(crate) fn admit(&mut self, labels: &[u8], own_limit: usize) -> Result<(), Limit> {
        let hash = self.hasher.hash_one(labels);
        let is_full = self.last_seen.len() >= self.room;
        match self.last_seen.get_mut(&hash) {
            Some(seen) if self.minute.abs_diff(*seen) <= ACTIVE_MINUTES => *seen = self.minute,
            _ if self.n_active >= own_limit => return Err(Limit::Own),
            None if is_full => return Err(Limit::AllSenders),
            _ => {
                self.last_seen.insert(hash, self.minute);
                self.n_active += 1;
            }
        }
        Ok(())
    }

    pub(crate) const fn len(&self) -> usize {
        self.n_active
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_series_that_has_ended_makes_room_after_a_while() {
        let mut series = ActiveSeries::default();
        let mut admit = |minute: u64, labels: &str| {
            series.advance(UnixMs(minute * 60_000), 3);
            series.admit(labels.as_bytes(), 2).is_ok()
        };
        assert!(admit(0, "a") && admit(0, "b") && !admit(0, "c"));
        assert!(admit(20, "a") && !admit(20, "c"));
        assert!(admit(21, "c") && !admit(21, "b"));
        assert!(!admit(60, "d") && admit(60, "c"), "Prometheus still holds all three");
        assert!(admit(121, "d"));
    }
}
