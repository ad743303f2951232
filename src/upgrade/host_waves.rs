//! Which hosts are told of a newer program: a few at first, and more for each that is seen to run it. Pure.
//!
//! Nothing is kept of it: what hosts say of themselves is enough. An agent that the program does not suit goes back
//! by itself, and nobody follows it: what works nowhere is tried by a few.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};
use watchkeep_model::{
    HostId,
    deployment::{CANARY, share},
};

/// So many are first, however few hosts there are: one may be off.
const FIRST: usize = 2;
/// So many more for each that runs it.
const FOLLOW: usize = 4;
/// After as long one more may try, whatever became of the others: they may be of a kind that it does not run on.
const PATIENCE: Duration = Duration::from_mins(10);

/// Who may have the program.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Audience {
    /// Every host, also one that comes later.
    All,
    /// Nobody else for now.
    These(BTreeSet<HostId>),
}

impl Audience {
    /// `hosts` are those that are on, each with whether it runs the program; `age` is how long there is something
    /// to tell.
    pub(super) fn of(hosts: &BTreeMap<HostId, bool>, age: Duration) -> Self {
        let n_running = hosts.values().filter(|runs| **runs).count();
        let n_waits = usize::try_from(age.as_secs() / PATIENCE.as_secs()).unwrap_or(usize::MAX);
        let first = share(hosts.len(), CANARY).max(FIRST);
        let reached = first.saturating_add(FOLLOW * n_running).saturating_add(n_waits);
        if reached >= hosts.len() {
            return Self::All;
        }
        Self::These(hosts.keys().take(reached).copied().collect())
    }

    pub(super) fn has(&self, host: HostId) -> bool {
        match self {
            Self::All => true,
            Self::These(hosts) => hosts.contains(&host),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// How many of so many hosts may have it when the first `n_running` run it.
    fn reached(n_hosts: u128, n_running: u128, minutes: u64) -> usize {
        let hosts = (0..n_hosts).map(|n| (HostId(n), n < n_running)).collect();
        match Audience::of(&hosts, Duration::from_mins(minutes)) {
            Audience::All => hosts.len(),
            Audience::These(told) => {
                assert!(told.contains(&HostId(0)) && !told.contains(&HostId(n_hosts - 1)));
                told.len()
            }
        }
    }

    #[test]
    fn those_that_run_it_bring_the_others() {
        assert_eq!([0, 1, 10, 50].map(|n| reached(200, n, 0)), [10, 14, 50, 200]);
        assert_eq!([1, 2, 3].map(|n| reached(n, 0, 0)), [1, 2, 2]);
        assert_eq!(Audience::of(&BTreeMap::new(), Duration::ZERO), Audience::All);
    }

    #[test]
    fn what_runs_nowhere_is_tried_by_few_and_holds_nobody_up_for_ever() {
        assert_eq!([9, 10, 60].map(|minutes| reached(200, 0, minutes)), [10, 11, 16]);
    }
}
