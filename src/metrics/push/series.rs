//! The series that one sender has written lately. Pure.

use std::{
    collections::HashMap,
    hash::{BuildHasher as _, RandomState},
};
use watchkeep_model::UnixMs;

/// How long a series that has ended, such as that of a pod, still counts.
const ACTIVE_MINUTES: u64 = 20;

#[derive(Debug, Default)]
pub(crate) struct ActiveSeries {
    hasher: RandomState,
    /// Hash of the labels → the minute of its last sample.
    last_seen: HashMap<u64, u64>,
    minute: u64,
}

impl ActiveSeries {
    pub(crate) fn advance(&mut self, now: UnixMs) {
        let minute = now.0 / 60_000;
        if std::mem::replace(&mut self.minute, minute) != minute {
            self.last_seen.retain(|_, seen| minute.abs_diff(*seen) <= ACTIVE_MINUTES);
        }
    }

    /// At the limit, known series go on and new ones are refused.
    pub(crate) fn admit(&mut self, labels: &[u8], limit: usize) -> bool {
        let hash = self.hasher.hash_one(labels);
        if let Some(seen) = self.last_seen.get_mut(&hash) {
            *seen = self.minute;
            return true;
        }
        self.last_seen.len() < limit && self.last_seen.insert(hash, self.minute).is_none()
    }

    pub(crate) fn len(&self) -> usize {
        self.last_seen.len()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_series_that_has_ended_makes_room_after_a_while() {
        let mut series = ActiveSeries::default();
        let mut admit = |minute: u64, labels: &str| {
            series.advance(UnixMs(minute * 60_000));
            series.admit(labels.as_bytes(), 2)
        };
        assert!(admit(0, "a") && admit(0, "b") && !admit(0, "c"));
        assert!(admit(20, "a") && !admit(20, "c"));
        assert!(admit(21, "c") && !admit(21, "b"));
    }
}
