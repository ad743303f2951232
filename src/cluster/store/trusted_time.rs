//! The time that the cluster trusts, which guards everything that is deleted for its age.
//!
//! The leader stores its time hourly. A time far from the stored one is only a candidate, and pruning stays at the
//! stored one until the candidate has lasted, an admin confirms it, or the clock returns.

use crate::{
    Store, StoreError,
    command::{Change, Precondition, Space},
};
use serde::{Deserialize, Serialize};
use watchkeep_base::clock::now;
use watchkeep_model::UnixMs;

/// The feature level from which the time is stored.
pub const LEVEL: u32 = 8;
const ROW: &[u8] = b"time";
const HOUR_MS: u64 = 3_600_000;
/// A longer gap is a jump. Nobody can tell one from a shutdown, so this allows for a weekend without power.
const MAX_GAP_MS: u64 = 72 * HOUR_MS;
/// How long a candidate has to last.
const PROBATION_MS: u64 = 72 * HOUR_MS;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct TrustedTime {
    pub trusted: UnixMs,
    candidate: Option<Candidate>,
    /// When an admin last confirmed the clock.
    confirmed: Option<UnixMs>,
}

/// A time that is not trusted yet.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Candidate {
    pub first: UnixMs,
    latest: UnixMs,
    /// By the leaders' monotonic clocks.
    lasted_ms: u64,
    /// False for the first time that a cluster stores: its last change may simply be old.
    is_jump: bool,
}

impl Candidate {
    #[must_use]
    pub const fn hours_left(&self) -> u64 {
        PROBATION_MS.saturating_sub(self.lasted_ms).div_ceil(HOUR_MS)
    }
}

const fn is_near(one: UnixMs, other: UnixMs) -> bool {
    one.0.abs_diff(other.0) <= MAX_GAP_MS
}

impl TrustedTime {
    /// The first record of a cluster whose objects last changed at `last_change`.
    #[must_use]
    pub fn first(last_change: UnixMs, now: UnixMs) -> Self {
        let candidate = Candidate { first: now, latest: now, lasted_ms: 0, is_jump: false };
        Self { trusted: last_change, candidate: Some(candidate), confirmed: None }.advance(now, 0)
    }

    #[must_use]
    pub const fn confirmed(now: UnixMs) -> Self {
        Self { trusted: now, candidate: None, confirmed: Some(now) }
    }

    /// Whether the clock is an hour from the stored time, in either direction.
    #[must_use]
    pub fn is_due(&self, now: UnixMs) -> bool {
        self.candidate.map_or(self.trusted, |it| it.latest).0.abs_diff(now.0) >= HOUR_MS
    }

    /// The record at `now`, after `elapsed_ms` by the monotonic clock.
    #[must_use]
    pub fn advance(self, now: UnixMs, elapsed_ms: u64) -> Self {
        let candidate = match self.candidate.filter(|it| is_near(it.latest, now)) {
            Some(it) => Candidate { latest: now, lasted_ms: it.lasted_ms + elapsed_ms, ..it },
            None => Candidate { first: now, latest: now, lasted_ms: 0, is_jump: true },
        };
        if is_near(self.trusted, now) || candidate.lasted_ms >= PROBATION_MS {
            return Self { trusted: now, candidate: None, ..self };
        }
        Self { candidate: Some(candidate), ..self }
    }

    /// The time that the clock has jumped to, until it is trusted.
    #[must_use]
    pub fn jump(&self) -> Option<Candidate> {
        self.candidate.filter(|it| it.is_jump)
    }

    /// It does not look at the candidate, which the leader may not have stored yet.
    fn pruning_time(&self, now: UnixMs) -> UnixMs {
        if is_near(self.trusted, now) { now } else { now.min(self.trusted) }
    }

    fn is_confirmed(&self, now: UnixMs) -> bool {
        self.confirmed.is_some_and(|at| at.0.abs_diff(now.0) < HOUR_MS)
    }

    /// The change that stores it. Not to be written below [`LEVEL`].
    #[must_use]
    pub fn put(&self) -> Change {
        let row = serde_json::to_vec(self).expect("plain data has a JSON form");
        Change::PutRow(Space::Cluster, ROW.into(), row.into())
    }
}

pub struct StoredTime {
    pub time: Option<TrustedTime>,
    /// Holds until the row changes.
    pub unchanged: Precondition,
}

impl Store {
    pub fn stored_time(&self) -> Result<StoredTime, StoreError> {
        let (revision, row) = self.row(Space::Cluster, ROW)?.unzip();
        Ok(StoredTime {
            time: row.and_then(|row| serde_json::from_slice(&row).ok()),
            unchanged: Precondition::Row(Space::Cluster, ROW.into(), revision),
        })
    }

    /// The record of a cluster that has stored none.
    pub fn first_time(&self, now: UnixMs) -> Result<TrustedTime, StoreError> {
        let last_change = self.history(None, None, 1)?.first().map_or(now, |it| it.at);
        Ok(TrustedTime::first(last_change, now))
    }

    /// The time up to which ages are counted when something is deleted for its age. It is the present, unless the
    /// clock has jumped ahead.
    pub fn pruning_time(&self) -> Result<UnixMs, StoreError> {
        let now = now();
        let time = self.stored_time()?.time.map_or_else(|| self.first_time(now), Ok)?;
        Ok(time.pruning_time(now))
    }

    /// Whether this node's clock is within an hour of a time that an admin has confirmed.
    #[must_use]
    pub fn is_clock_confirmed(&self) -> bool {
        self.stored_time().is_ok_and(|it| it.time.is_some_and(|time| time.is_confirmed(now())))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const START: u64 = 500_000;
    const LATER: u64 = START + 20_000;

    fn hour(n: u64) -> UnixMs {
        UnixMs(n * HOUR_MS)
    }

    #[test]
    fn pruning_follows_a_jump_only_when_the_new_time_has_lasted() {
        // The clock's readings, each a real hour after the one before.
        for (case, readings, pruning, is_jump) in [
            ("steady", vec![START + 1, START + 2], START + 2, false),
            ("a weekend off", vec![START + 64], START + 64, false),
            ("ahead", (LATER..LATER + 72).collect(), START, true),
            ("has lasted", (LATER..=LATER + 72).collect(), LATER + 72, false),
            ("races on", vec![LATER, LATER + 70, LATER + 140], START, true),
            ("jumps again", (LATER..LATER + 72).chain([2 * LATER]).collect(), START, true),
            ("returns", vec![LATER, START + 2], START + 2, false),
            ("1970", vec![0, 1], 1, true),
            ("back from 1970", vec![0, START + 2], START + 2, false),
        ] {
            let first = TrustedTime::first(hour(START), hour(START));
            let time = readings.iter().fold(first, |time, at| time.advance(hour(*at), HOUR_MS));
            assert_eq!(time.pruning_time(hour(*readings.last().unwrap())), hour(pruning), "{case}");
            assert_eq!(time.jump().is_some(), is_jump, "{case}");
        }
    }

    #[test]
    fn an_upgraded_cluster_without_recent_changes_is_guarded_and_has_no_fault() {
        let time = TrustedTime::first(hour(START), hour(LATER));
        assert_eq!(time.pruning_time(hour(LATER)), hour(START));
        assert_eq!(time.jump(), None);
    }

    #[test]
    fn a_confirmation_holds_for_that_time_alone() {
        let time = TrustedTime::confirmed(hour(START));
        assert!(time.is_confirmed(hour(START)));
        assert!(!time.is_confirmed(hour(0)) && !time.is_confirmed(hour(START + 1)));
        assert_eq!(time.pruning_time(hour(LATER)), hour(START));
    }
}
