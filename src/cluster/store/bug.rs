//! Deliberate bugs for the fault harness to find, selected by `WATCHKEEP_CHAOS_BUG`. The feature
//! that enables them does not compile in release builds.

#[cfg(not(debug_assertions))]
compile_error!("the feature chaos-bugs is for debug builds only: it loses data on purpose");

use std::{
    collections::BTreeMap,
    sync::{LazyLock, Mutex, MutexGuard, PoisonError},
    time::Duration,
};

/// Bugs that other systems are known to have had.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Bug {
    /// Appends are acknowledged before they are on disk.
    AckBeforeFsync,
    /// Votes are acknowledged, but lost in a crash.
    VoteNotSynced,
    /// A request's outcome is stored later, in a separate transaction.
    DedupOutside,
}

/// `kill -9` keeps what the kernel already has, so what was not synced is held back this long.
pub(super) const UNSYNCED: Duration = Duration::from_millis(100);

static PLANTED: LazyLock<Option<Bug>> =
    LazyLock::new(|| match std::env::var("WATCHKEEP_CHAOS_BUG").ok()?.as_str() {
        "answer-before-fsync" => Some(Bug::AckBeforeFsync),
        "vote-not-synced" => Some(Bug::VoteNotSynced),
        "dedup-outside" => Some(Bug::DedupOutside),
        other => panic!("there is no bug {other}"),
    });

static UNWRITTEN: Mutex<BTreeMap<Vec<u8>, (u64, Vec<u8>)>> = Mutex::new(BTreeMap::new());

pub(super) fn is_planted(bug: Bug) -> bool {
    *PLANTED == Some(bug)
}

/// Request → index and outcome that are not in any transaction yet.
pub(super) fn unwritten() -> MutexGuard<'static, BTreeMap<Vec<u8>, (u64, Vec<u8>)>> {
    UNWRITTEN.lock().unwrap_or_else(PoisonError::into_inner)
}
