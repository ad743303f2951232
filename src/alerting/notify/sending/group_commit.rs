//! Group commit for the sender: concurrent writes become one entry of the Raft log.
//!
//! A log entry has a fixed cost on every node: its place in the log, its stored outcome, and a step of the state
//! hash. Most of the sender's writes are one row. On an idle node a write goes at once; under load the batches grow.
//!
//! Invariant: no write in an entry reads or changes a row that another one in it changes, so each condition means the
//! same as it would alone. If a condition fails, the writes are repeated one by one.

use crate::cluster::Cluster;
use bytes::Bytes;
use futures_util::future::join_all;
use std::{
    collections::{HashSet, VecDeque},
    sync::Arc,
    time::Duration,
};
use tokio::sync::{Semaphore, mpsc, oneshot};
use watchkeep_model::Revision;
use watchkeep_store::{
    WriteError,
    command::{Change, Precondition, Space},
};

/// Log entries in flight. With a lower limit the batches are larger; with a higher one writes wait less.
const MAX_IN_FLIGHT: usize = 2;
/// The most writes in one entry.
const MAX_WRITES: usize = 64;
/// An entry stops growing at this size.
const MAX_BYTES: usize = 256 << 10;
/// The reason recorded for an entry whose writes give different reasons.
const MIXED_REASON: &str = "send deliveries";

/// A write that waits to be committed.
struct PendingWrite {
    why: &'static str,
    conditions: Vec<Precondition>,
    changes: Vec<Change>,
    deadline: Duration,
    done: oneshot::Sender<Result<Revision, WriteError>>,
}

/// Handle to the batching task. Cheap to clone.
#[derive(Clone)]
pub(crate) struct GroupCommit(mpsc::Sender<PendingWrite>);

impl GroupCommit {
    /// Must be called within a runtime; ends when all clones are gone.
    pub(crate) fn new(cluster: Arc<dyn Cluster>) -> Self {
        let (sender, inbox) = mpsc::channel(2 * MAX_WRITES);
        tokio::spawn(run(cluster, inbox));
        Self(sender)
    }

    /// Like [`Cluster::write`], but only for rows.
    pub(crate) async fn write(
        &self,
        why: &'static str,
        conditions: Vec<Precondition>,
        changes: Vec<Change>,
        deadline: Duration,
    ) -> Result<Revision, WriteError> {
        let (done, result) = oneshot::channel();
        let pending = PendingWrite { why, conditions, changes, deadline, done };
        self.0.send(pending).await.map_err(|_| WriteError::Closed)?;
        result.await.unwrap_or(Err(WriteError::Closed))
    }
}

async fn run(cluster: Arc<dyn Cluster>, mut inbox: mpsc::Receiver<PendingWrite>) {
    let in_flight = Arc::new(Semaphore::new(MAX_IN_FLIGHT));
    let mut deferred = VecDeque::new();
    loop {
        let Some(first) = next(&mut deferred, &mut inbox).await else { return };
        let Ok(permit) = Arc::clone(&in_flight).acquire_owned().await else { return };
        let entry = gather(first, &mut deferred, &mut inbox);
        let cluster = cluster.clone();
        tokio::spawn(async move {
            commit(&*cluster, entry).await;
            drop(permit);
        });
    }
}

async fn next(
    deferred: &mut VecDeque<PendingWrite>,
    inbox: &mut mpsc::Receiver<PendingWrite>,
) -> Option<PendingWrite> {
    match deferred.pop_front() {
        Some(first) => Some(first),
        None => inbox.recv().await,
    }
}

/// Batches `first` with the writes queued after it. A write that conflicts with the batch is deferred to the next one.
fn gather(
    first: PendingWrite,
    deferred: &mut VecDeque<PendingWrite>,
    inbox: &mut mpsc::Receiver<PendingWrite>,
) -> Vec<PendingWrite> {
    let mut touched = Touched::default();
    touched.add(&first);
    let mut entry = vec![first];
    let mut deferred_earlier = std::mem::take(deferred);
    while entry.len() < MAX_WRITES && touched.bytes < MAX_BYTES {
        let Some(next) = deferred_earlier.pop_front().or_else(|| inbox.try_recv().ok()) else {
            break;
        };
        if touched.is_compatible_with(&next) {
            touched.add(&next);
            entry.push(next);
        } else {
            deferred.push_back(next);
        }
    }
    deferred.append(&mut deferred_earlier);
    entry
}

/// Rows that an entry reads and changes.
#[derive(Default)]
struct Touched {
    read: HashSet<(Space, Bytes)>,
    changed: HashSet<(Space, Bytes)>,
    bytes: usize,
}

impl Touched {
    fn is_compatible_with(&self, next: &PendingWrite) -> bool {
        let contains = |row: (Space, &Bytes), rows: &HashSet<(Space, Bytes)>| {
            rows.contains(&(row.0, row.1.clone()))
        };
        read(next).all(|row| !contains(row, &self.changed))
            && changed(next).all(|(space, key, _)| {
                !contains((space, key), &self.changed) && !contains((space, key), &self.read)
            })
    }

    fn add(&mut self, next: &PendingWrite) {
        self.read.extend(read(next).map(|(space, key)| (space, key.clone())));
        for (space, key, bytes) in changed(next) {
            self.changed.insert((space, key.clone()));
            self.bytes += key.len() + bytes;
        }
    }
}

fn read(pending: &PendingWrite) -> impl Iterator<Item = (Space, &Bytes)> {
    pending.conditions.iter().filter_map(|condition| match condition {
        Precondition::Row(space, key, _) => Some((*space, key)),
        _ => None,
    })
}

/// The rows that a write changes, each with the size of its new value.
fn changed(pending: &PendingWrite) -> impl Iterator<Item = (Space, &Bytes, usize)> {
    pending.changes.iter().filter_map(|change| match change {
        Change::PutRow(space, key, value) => Some((*space, key, value.len())),
        Change::DeleteRow(space, key) => Some((*space, key, 0)),
        _ => None,
    })
}

async fn commit(cluster: &dyn Cluster, mut entry: Vec<PendingWrite>) {
    if entry.len() == 1
        && let Some(pending) = entry.pop()
    {
        return commit_singly(cluster, pending).await;
    }
    let why = entry
        .iter()
        .map(|pending| pending.why)
        .reduce(|a, b| if a == b { a } else { MIXED_REASON });
    let deadline = entry.iter().map(|pending| pending.deadline).max().unwrap_or_default();
    let conditions = entry.iter().flat_map(|pending| pending.conditions.iter().cloned()).collect();
    let changes = entry.iter().flat_map(|pending| pending.changes.iter().cloned()).collect();
    match cluster.write(why.unwrap_or(MIXED_REASON), conditions, changes, deadline).await {
        // One of the writes caused this, and nothing has changed.
        Err(WriteError::Precondition(_) | WriteError::Refused(_) | WriteError::TooNew { .. }) => {
            join_all(entry.into_iter().map(|pending| commit_singly(cluster, pending))).await;
        }
        result => {
            for pending in entry {
                // The caller may have given up.
                let _ = pending.done.send(result.clone());
            }
        }
    }
}

async fn commit_singly(cluster: &dyn Cluster, pending: PendingWrite) {
    let PendingWrite { why, conditions, changes, deadline, done } = pending;
    let _ = done.send(cluster.write(why, conditions, changes, deadline).await);
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{Memory, Shared};
    use std::sync::atomic::{AtomicUsize, Ordering};
    use watchkeep_model::fixture::Declared;

    const WAIT: Duration = Duration::from_secs(2);

    fn put(key: &'static str, value: &'static str) -> Change {
        Change::PutRow(Space::Delivery, key.into(), value.into())
    }

    fn has_revision(key: &'static str, revision: Option<Revision>) -> Precondition {
        Precondition::Row(Space::Delivery, key.into(), revision)
    }

    /// A cluster that counts its entries.
    fn counting_cluster() -> (Arc<Shared>, Arc<AtomicUsize>) {
        let shared = Shared::new(Declared::new());
        let entries = Arc::new(AtomicUsize::new(0));
        let counter = entries.clone();
        *shared.before_write.lock().unwrap() = Some(Box::new(move |_| {
            counter.fetch_add(1, Ordering::Relaxed);
            Ok(())
        }));
        (shared, entries)
    }

    #[tokio::test]
    async fn concurrent_writes_become_a_few_log_entries() {
        let (shared, entries) = counting_cluster();
        let group_commit = GroupCommit::new(Memory::node(&shared, 1));
        let row = |n: u32| {
            let key = Bytes::copy_from_slice(&n.to_be_bytes());
            let condition = Precondition::Row(Space::Delivery, key.clone(), None);
            let change = Change::PutRow(Space::Delivery, key, "x".into());
            group_commit.write("test", vec![condition], vec![change], WAIT)
        };
        let written = join_all((0..200).map(row)).await;
        assert!(written.iter().all(Result::is_ok), "{written:?}");
        assert_eq!(shared.count(Space::Delivery), 200);
        let entries = entries.load(Ordering::Relaxed);
        assert!((1..20).contains(&entries), "{entries} entries");
    }

    #[tokio::test]
    async fn a_failed_precondition_fails_only_its_own_write() {
        let (shared, _) = counting_cluster();
        let group_commit = GroupCommit::new(Memory::node(&shared, 1));
        let write = |key, revision| {
            group_commit.write("test", vec![has_revision(key, revision)], vec![put(key, "x")], WAIT)
        };
        let written =
            join_all([write("a", None), write("b", Some(Revision(9))), write("c", None)]).await;
        assert!(written[0].is_ok() && written[2].is_ok(), "{written:?}");
        assert!(matches!(written[1], Err(WriteError::Precondition(_))), "{written:?}");
    }

    #[tokio::test]
    async fn only_one_of_several_concurrent_inserts_of_a_row_succeeds() {
        let (shared, _) = counting_cluster();
        let group_commit = GroupCommit::new(Memory::node(&shared, 1));
        let write = |value| {
            group_commit.write("test", vec![has_revision("a", None)], vec![put("a", value)], WAIT)
        };
        let written = join_all((0..8).map(|_| write("x"))).await;
        assert_eq!(written.iter().filter(|it| it.is_ok()).count(), 1, "{written:?}");
    }
}
