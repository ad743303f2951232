//! Recovers the state from one node's files after a cluster has permanently lost its majority.
//!
//! Works on a copy, because it applies entries that may never have been committed. If the node
//! rejoined its old cluster with them in its state, the states would diverge.

use super::{Options, Profile, StoreError, open::Storage, snapshot, types::LogId};
use futures_util::future::BoxFuture;
use openraft::{
    RaftLogReader as _,
    storage::{RaftLogStorage as _, RaftStateMachine as _},
};
use std::{
    fs, io,
    path::{Path, PathBuf},
};
use watchkeep_model::NodeId;

/// Entries applied per batch.
const BATCH_ENTRIES: u64 = 512;

/// Which entries at the end of the log to recover.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Tail {
    /// All of them: every acknowledged write that reached this node, and possibly some that were
    /// never acknowledged.
    Kept,
    /// Only those known to be committed. The last acknowledged writes may be lost.
    Dropped,
}

/// How far a node's log goes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StoredProgress {
    /// Term and index of the newest entry in its log. The node with the highest has the most.
    pub last: (u64, u64),
    /// Index up to which entries are known to be committed.
    pub committed: u64,
    /// Its state as a snapshot file, with the tail that was asked for.
    pub snapshot: PathBuf,
}

impl StoredProgress {
    /// Entries that may never have been acknowledged.
    #[must_use]
    pub fn uncertain(&self) -> u64 {
        self.last.1.saturating_sub(self.committed)
    }
}

/// Copies the files of a stopped node from `dir` to `scratch` (an empty folder) and applies the
/// rest of the log to the copy.
///
/// # Errors
/// [`StoreError`]: the files are damaged, the disk has no room; `dir` is as it was.
pub fn salvage<'a>(
    dir: &'a Path,
    scratch: &'a Path,
    node: NodeId,
    tail: Tail,
) -> BoxFuture<'a, Result<StoredProgress, StoreError>> {
    Box::pin(async move {
        let from = dir.to_owned();
        let to = scratch.to_owned();
        let opened = tokio::task::spawn_blocking(move || open(&from, to, node)).await;
        let mut storage = opened.map_err(|error| StoreError::Storage(error.to_string()))??;
        let progress = apply_tail(&mut storage, tail).await;
        storage.applier.close().await;
        storage.log.close().await;
        Ok(progress?)
    })
}

fn open(dir: &Path, scratch: PathBuf, node: NodeId) -> Result<Storage, StoreError> {
    for name in ["state.redb", "raft-log.redb"] {
        let path = dir.join(name);
        fs::copy(&path, scratch.join(name))
            .map_err(|error| StoreError::Open { path, reason: error.to_string() })?;
    }
    Storage::open(&Options { dir: scratch, node, profile: Profile::Default })
}

async fn apply_tail(storage: &mut Storage, tail: Tail) -> io::Result<StoredProgress> {
    let (applied, _) = storage.machine.applied_state().await?;
    let committed = storage.log.read_committed().await?.max(applied);
    let last = storage.log.get_log_state().await?.last_log_id.max(applied);
    let index = |id: Option<LogId>| id.map_or(0, |id| id.index);
    let end = index(if tail == Tail::Kept { last } else { committed });
    let mut next = index(applied) + 1;
    while next <= end {
        let step = next..(next + BATCH_ENTRIES).min(end + 1);
        let entries = storage.log.try_get_log_entries(step.clone()).await?;
        if entries.first().is_none_or(|first| first.log_id.index != next) {
            return Err(io::Error::other(format!("the log has no entry {next}")));
        }
        next += entries.len() as u64;
        storage.applier.apply(entries.into_iter().map(|entry| (entry, None)).collect()).await?;
    }
    storage.applier.sync().await?;
    let file = storage.file.clone();
    let dir = storage.snapshots.clone();
    let (_, snapshot) = storage.work.blocking(move || snapshot::build(&file, &dir)).await?;
    let last = last.map_or((0, 0), |id| (id.leader_id.term, id.index));
    Ok(StoredProgress { last, committed: index(committed), snapshot: snapshot.0 })
}
