//! Group commit of the sender: what it writes at the same time becomes one entry of the log.
//!
//! An entry costs every node the same however little it says: a place in the log, the outcome that is kept
//! for repeated requests, a step of the state's hash. Most of what the sender writes is one row. While nothing
//! is under way a write leaves at once, alone; the busier it is, the more go in one.
//!
//! Invariant: no write of an entry reads or changes what another one of it changes, so each condition means
//! what it would mean alone. Where one does not hold, each is written by itself.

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

/// Entries under way at once. Fewer make larger ones, more let a write leave earlier.
const UNDER_WAY: usize = 2;
/// Writes of one entry.
const WRITES: usize = 64;
/// An entry grows no further than this.
const BYTES: usize = 256 << 10;
/// Why, where several reasons meet.
const MIXED: &str = "send deliveries";

/// One write.
struct Waiting {
    why: &'static str,
    conditions: Vec<Precondition>,
    changes: Vec<Change>,
    deadline: Duration,
    done: oneshot::Sender<Result<Revision, WriteError>>,
}

/// The way to it. Cheap to clone.
#[derive(Clone)]
pub(crate) struct GroupCommit(mpsc::Sender<Waiting>);

impl GroupCommit {
    /// Must be called within a runtime; ends when all clones are gone.
    pub(crate) fn new(cluster: Arc<dyn Cluster>) -> Self {
        let (lane, inbox) = mpsc::channel(2 * WRITES);
        tokio::spawn(run(cluster, inbox));
        Self(lane)
    }

    /// As [`Cluster::write`], for rows alone.
    pub(crate) async fn write(
        &self,
        why: &'static str,
        conditions: Vec<Precondition>,
        changes: Vec<Change>,
        deadline: Duration,
    ) -> Result<Revision, WriteError> {
        let (done, answer) = oneshot::channel();
        let waiting = Waiting { why, conditions, changes, deadline, done };
        self.0.send(waiting).await.map_err(|_| WriteError::Closed)?;
        answer.await.unwrap_or(Err(WriteError::Closed))
    }
}

async fn run(cluster: Arc<dyn Cluster>, mut inbox: mpsc::Receiver<Waiting>) {
    let under_way = Arc::new(Semaphore::new(UNDER_WAY));
    let mut aside = VecDeque::new();
    loop {
        let Some(first) = next(&mut aside, &mut inbox).await else { return };
        let Ok(permit) = Arc::clone(&under_way).acquire_owned().await else { return };
        let entry = gather(first, &mut aside, &mut inbox);
        let cluster = cluster.clone();
        tokio::spawn(async move {
            commit(&*cluster, entry).await;
            drop(permit);
        });
    }
}

async fn next(
    aside: &mut VecDeque<Waiting>,
    inbox: &mut mpsc::Receiver<Waiting>,
) -> Option<Waiting> {
    match aside.pop_front() {
        Some(first) => Some(first),
        None => inbox.recv().await,
    }
}

/// `first` and what waits behind it; what would touch the same rows is put aside for the next entry.
fn gather(
    first: Waiting,
    aside: &mut VecDeque<Waiting>,
    inbox: &mut mpsc::Receiver<Waiting>,
) -> Vec<Waiting> {
    let mut touched = Touched::default();
    touched.add(&first);
    let mut entry = vec![first];
    let mut before = std::mem::take(aside);
    while entry.len() < WRITES && touched.bytes < BYTES {
        let Some(next) = before.pop_front().or_else(|| inbox.try_recv().ok()) else { break };
        if touched.is_free_for(&next) {
            touched.add(&next);
            entry.push(next);
        } else {
            aside.push_back(next);
        }
    }
    aside.append(&mut before);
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
    fn is_free_for(&self, next: &Waiting) -> bool {
        let is_same = |row: (Space, &Bytes), rows: &HashSet<(Space, Bytes)>| {
            rows.contains(&(row.0, row.1.clone()))
        };
        read(next).all(|row| !is_same(row, &self.changed))
            && changed(next).all(|(space, key, _)| {
                !is_same((space, key), &self.changed) && !is_same((space, key), &self.read)
            })
    }

    fn add(&mut self, next: &Waiting) {
        self.read.extend(read(next).map(|(space, key)| (space, key.clone())));
        for (space, key, bytes) in changed(next) {
            self.changed.insert((space, key.clone()));
            self.bytes += key.len() + bytes;
        }
    }
}

fn read(waiting: &Waiting) -> impl Iterator<Item = (Space, &Bytes)> {
    waiting.conditions.iter().filter_map(|condition| match condition {
        Precondition::Row(space, key, _) => Some((*space, key)),
        _ => None,
    })
}

/// With the size of each new value.
fn changed(waiting: &Waiting) -> impl Iterator<Item = (Space, &Bytes, usize)> {
    waiting.changes.iter().filter_map(|change| match change {
        Change::PutRow(space, key, value) => Some((*space, key, value.len())),
        Change::DeleteRow(space, key) => Some((*space, key, 0)),
        _ => None,
    })
}

async fn commit(cluster: &dyn Cluster, mut entry: Vec<Waiting>) {
    if entry.len() == 1
        && let Some(one) = entry.pop()
    {
        return alone(cluster, one).await;
    }
    let why = entry.iter().map(|one| one.why).reduce(|a, b| if a == b { a } else { MIXED });
    let deadline = entry.iter().map(|one| one.deadline).max().unwrap_or_default();
    let conditions = entry.iter().flat_map(|one| one.conditions.iter().cloned()).collect();
    let changes = entry.iter().flat_map(|one| one.changes.iter().cloned()).collect();
    match cluster.write(why.unwrap_or(MIXED), conditions, changes, deadline).await {
        // Of one of them, and nothing changed.
        Err(WriteError::Precondition(_) | WriteError::Refused(_) | WriteError::TooNew { .. }) => {
            join_all(entry.into_iter().map(|one| alone(cluster, one))).await;
        }
        result => {
            for one in entry {
                // Nobody may wait any more.
                let _ = one.done.send(result.clone());
            }
        }
    }
}

async fn alone(cluster: &dyn Cluster, one: Waiting) {
    let Waiting { why, conditions, changes, deadline, done } = one;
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

    fn is_as(key: &'static str, revision: Option<Revision>) -> Precondition {
        Precondition::Row(Space::Delivery, key.into(), revision)
    }

    /// A cluster that counts its entries.
    fn counted() -> (Arc<Shared>, Arc<AtomicUsize>) {
        let (shared, entries) = (Shared::new(Declared::new()), Arc::new(AtomicUsize::new(0)));
        let counted = entries.clone();
        *shared.before_write.lock().unwrap() = Some(Box::new(move |_| {
            counted.fetch_add(1, Ordering::Relaxed);
            Ok(())
        }));
        (shared, entries)
    }

    #[tokio::test]
    async fn what_is_written_at_the_same_time_is_a_few_entries() {
        let (shared, entries) = counted();
        let together = GroupCommit::new(Memory::node(&shared, 1));
        let row = |n: u32| {
            let key = Bytes::copy_from_slice(&n.to_be_bytes());
            let condition = Precondition::Row(Space::Delivery, key.clone(), None);
            let change = Change::PutRow(Space::Delivery, key, "x".into());
            together.write("test", vec![condition], vec![change], WAIT)
        };
        let written = join_all((0..200).map(row)).await;
        assert!(written.iter().all(Result::is_ok), "{written:?}");
        assert_eq!(shared.count(Space::Delivery), 200);
        let entries = entries.load(Ordering::Relaxed);
        assert!((1..20).contains(&entries), "{entries} entries");
    }

    #[tokio::test]
    async fn a_condition_that_does_not_hold_fails_its_own_write_alone() {
        let (shared, _) = counted();
        let together = GroupCommit::new(Memory::node(&shared, 1));
        let write = |key, revision| {
            together.write("test", vec![is_as(key, revision)], vec![put(key, "x")], WAIT)
        };
        let written =
            join_all([write("a", None), write("b", Some(Revision(9))), write("c", None)]).await;
        assert!(written[0].is_ok() && written[2].is_ok(), "{written:?}");
        assert!(matches!(written[1], Err(WriteError::Precondition(_))), "{written:?}");
    }

    #[tokio::test]
    async fn of_two_who_want_the_same_row_one_writes_it() {
        let (shared, _) = counted();
        let together = GroupCommit::new(Memory::node(&shared, 1));
        let write =
            |value| together.write("test", vec![is_as("a", None)], vec![put("a", value)], WAIT);
        let written = join_all((0..8).map(|_| write("x"))).await;
        assert_eq!(written.iter().filter(|it| it.is_ok()).count(), 1, "{written:?}");
    }
}
