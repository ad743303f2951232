//! Picks the hosts that are offered a newer program: a few at first, and more for each one that runs it. Pure.
//!
//! No state is stored, because the hosts' reports suffice. An agent on which the program fails rolls back by itself
//! and does not widen the audience, so a program that works nowhere is tried by only a few hosts.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};
use watchkeep_model::{
    HostId,
    deployment::{CANARY, share},
};

/// Minimum size of the first wave, since one host may be off.
const MIN_FIRST_WAVE: usize = 2;
/// Hosts added for each one that runs the program.
const ADDED_PER_HOST: usize = 4;
/// One more host is added after each such period, since the first ones may be of a kind that it does not run on.
const WIDEN_INTERVAL: Duration = Duration::from_mins(10);

/// The hosts that may have the program.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Audience {
    /// Including hosts that enrol later.
    All,
    Only(BTreeSet<HostId>),
}

impl Audience {
    /// `hosts` are those that are on, each with whether it runs the program. `age` is how long the program has been
    /// available.
    pub(super) fn of(hosts: &BTreeMap<HostId, bool>, age: Duration) -> Self {
        let n_running = hosts.values().filter(|runs| **runs).count();
        let n_waits =
            usize::try_from(age.as_secs() / WIDEN_INTERVAL.as_secs()).unwrap_or(usize::MAX);
        let first = share(hosts.len(), CANARY).max(MIN_FIRST_WAVE);
        let reached = first.saturating_add(ADDED_PER_HOST * n_running).saturating_add(n_waits);
        if reached >= hosts.len() {
            return Self::All;
        }
        Self::Only(hosts.keys().take(reached).copied().collect())
    }

    pub(super) fn has(&self, host: HostId) -> bool {
        match self {
            Self::All => true,
            Self::Only(hosts) => hosts.contains(&host),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The audience size when the first `n_running` hosts run the program.
    fn reached(n_hosts: u128, n_running: u128, minutes: u64) -> usize {
        let hosts = (0..n_hosts).map(|n| (HostId(n), n < n_running)).collect();
        match Audience::of(&hosts, Duration::from_mins(minutes)) {
            Audience::All => hosts.len(),
            Audience::Only(audience) => {
                assert!(audience.contains(&HostId(0)) && !audience.contains(&HostId(n_hosts - 1)));
                audience.len()
            }
        }
    }

    #[test]
    fn the_audience_grows_with_each_upgraded_host() {
        assert_eq!([0, 1, 10, 50].map(|n| reached(200, n, 0)), [10, 14, 50, 200]);
        assert_eq!([1, 2, 3].map(|n| reached(n, 0, 0)), [1, 2, 2]);
        assert_eq!(Audience::of(&BTreeMap::new(), Duration::ZERO), Audience::All);
    }

    #[test]
    fn the_audience_grows_slowly_when_no_host_upgrades() {
        assert_eq!([9, 10, 60].map(|minutes| reached(200, 0, minutes)), [10, 11, 16]);
    }
}
