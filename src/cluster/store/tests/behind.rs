//! Tests starting a node whose Raft log or snapshot is older than its applied state.

use super::{
    crash::{file, log_id},
    disk::Disk,
};
use crate::{
    Profile, Store,
    open::{self, Storage, Tuning},
    testing::{MemoryNetwork, PATIENCE, member},
    types::{Entry, LogId, Membership, Op, Types, Vote},
    wire::command::command_op,
    work::Work,
};
use openraft::{
    EntryPayload, RaftSnapshotBuilder,
    entry::RaftEntry,
    storage::{IOFlushed, RaftLogStorage, RaftStateMachine},
    type_config::TypeConfigExt,
};
use std::{collections::BTreeSet, fs, ops::Range, path::Path};
use tempfile::TempDir;
use tokio::time::timeout;
use watchkeep_base::atomic_file;
use watchkeep_model::NodeId;

const NODE: NodeId = NodeId(1);
const JOINER: NodeId = NodeId(2);

/// A node's two disks, which survive a restart.
#[derive(Clone, Default)]
struct Disks {
    state: Disk,
    log: Disk,
}

impl Disks {
    fn open(&self, snapshots: &Path) -> Storage {
        let state = file(self.state.clone());
        let log = file(self.log.clone());
        Storage::over(state, log, snapshots.to_owned(), Work::Threads).unwrap()
    }
}

async fn close(storage: Storage) {
    storage.applier.close().await;
    storage.log.close().await;
}

/// The first entry makes [`NODE`] the only voter.
fn entry(term: u64, index: u64) -> Entry {
    let payload = match index {
        1 => EntryPayload::Membership(Membership::new_with_defaults(
            vec![BTreeSet::from([NODE.0])],
            BTreeSet::new(),
        )),
        _ => EntryPayload::Normal(op(index)),
    };
    <Entry as RaftEntry>::new(log_id(term, index), payload)
}

fn op(index: u64) -> Op {
    command_op(super::command(vec![super::put("a", &index.to_string())]))
}

async fn append(storage: &mut Storage, term: u64, indexes: Range<u64>) {
    let (done, flushed) = Types::oneshot();
    let entries: Vec<Entry> = indexes.map(|index| entry(term, index)).collect();
    storage.log.append(entries, IOFlushed::signal(done)).await.unwrap();
    flushed.await.unwrap().unwrap();
}

async fn apply(storage: &Storage, term: u64, indexes: Range<u64>) {
    let items = indexes.map(|index| (entry(term, index), None)).collect();
    storage.applier.apply(items).await.unwrap();
}

async fn snapshot_position(storage: &mut Storage) -> Option<LogId> {
    storage.machine.get_current_snapshot().await.unwrap()?.meta.last_log_id
}

/// Checks that the node starts, leads, takes a write, and catches up an empty node that joins.
async fn assert_serves_and_catches_up_a_new_node(storage: Storage, dir: &Path) {
    let network = MemoryNetwork::default();
    let transport = network.transport(NODE);
    let tuning = Tuning { snapshot_every: 1_000, keep_entries: 5, ..Profile::Fast.into() };
    let store = Store::of(open::start(NODE, storage, transport, tuning).await.unwrap());
    network.serve(NODE, store.service());
    let mut raft = store.raft();
    let elected = raft.wait_for(|status| status.is_leader);
    timeout(PATIENCE, elected).await.expect("a leader in time").unwrap();
    let write = super::command(vec![super::put("b", "after")]);
    let index = store.write(write, PATIENCE).await.unwrap().index;
    let joiner = member(dir, JOINER, &network).await;
    store.add_learner(JOINER).await.unwrap();
    assert!(joiner.wait_applied(index, PATIENCE).await, "the new node catches up");
    let leader_state = store.state();
    let joiner_state = joiner.state();
    assert_eq!(leader_state.resources, joiner_state.resources);
    joiner.close().await.unwrap();
    store.close().await.unwrap();
}

/// The disks of a stopped node. `logged` is in its log and `applied` in its state, each as (term, indexes).
async fn stopped_node(
    logged: (u64, Range<u64>),
    applied: &[(u64, Range<u64>)],
) -> (Disks, TempDir) {
    let disks = Disks::default();
    let dir = tempfile::tempdir().unwrap();
    let mut storage = disks.open(dir.path());
    let term = applied.iter().map(|(term, _)| *term).max().unwrap();
    storage.log.save_vote(&Vote::new(term, 1)).await.unwrap();
    append(&mut storage, logged.0, logged.1).await;
    for (term, indexes) in applied {
        apply(&storage, *term, indexes.clone()).await;
    }
    close(storage).await;
    (disks, dir)
}

#[tokio::test]
async fn a_log_that_ends_before_the_state_restarts_at_the_state() {
    let (disks, dir) = stopped_node((1, 0..4), &[(1, 1..10)]).await;
    // The second start finds the log that the first has repaired.
    for _ in 0..2 {
        let mut storage = disks.open(dir.path());
        let log = storage.log.get_log_state().await.unwrap();
        assert_eq!(log.last_purged_log_id, Some(log_id(1, 9)));
        assert_eq!(log.last_log_id, Some(log_id(1, 9)));
        assert_eq!(snapshot_position(&mut storage).await, Some(log_id(1, 9)));
        close(storage).await;
    }
    assert_serves_and_catches_up_a_new_node(disks.open(dir.path()), dir.path()).await;
}

#[tokio::test]
async fn entries_of_a_deposed_leader_do_not_prevent_a_start() {
    // The next term's entries were on the other nodes' disks, and applied before this log had them.
    let (disks, dir) = stopped_node((2, 0..15), &[(2, 1..5), (3, 5..10)]).await;
    let mut storage = disks.open(dir.path());
    let log = storage.log.get_log_state().await.unwrap();
    assert_eq!(log.last_log_id, Some(log_id(3, 9)));
    assert_eq!(snapshot_position(&mut storage).await, Some(log_id(3, 9)));
    assert_serves_and_catches_up_a_new_node(storage, dir.path()).await;
}

#[tokio::test]
async fn a_log_that_is_ahead_of_the_state_is_left_unchanged() {
    let (disks, dir) = stopped_node((1, 0..15), &[(1, 1..10)]).await;
    let mut storage = disks.open(dir.path());
    let log = storage.log.get_log_state().await.unwrap();
    assert_eq!((log.last_purged_log_id, log.last_log_id), (None, Some(log_id(1, 14))));
    assert_eq!(snapshot_position(&mut storage).await, None);
    close(storage).await;
}

#[tokio::test]
async fn a_damaged_snapshot_is_rebuilt_if_the_log_has_been_purged() {
    let (disks, dir) = stopped_node((1, 0..20), &[(1, 1..18)]).await;
    let mut storage = disks.open(dir.path());
    storage.machine.build_snapshot().await.unwrap();
    storage.log.purge(log_id(1, 15)).await.unwrap();
    close(storage).await;
    for snapshot in fs::read_dir(dir.path()).unwrap() {
        atomic_file::write(&snapshot.unwrap().path(), b"damaged", 0o600).unwrap();
    }
    let mut storage = disks.open(dir.path());
    assert_eq!(snapshot_position(&mut storage).await, Some(log_id(1, 17)));
    assert_serves_and_catches_up_a_new_node(storage, dir.path()).await;
}

#[tokio::test]
async fn a_node_that_cannot_write_the_snapshot_still_starts() {
    let (disks, _dir) = stopped_node((1, 0..4), &[(1, 1..10)]).await;
    // A folder that can be listed but not written to.
    let mut storage = disks.open(Path::new("/proc"));
    assert_eq!(snapshot_position(&mut storage).await, None);
    let log = storage.log.get_log_state().await.unwrap();
    assert_eq!(log.last_log_id, Some(log_id(1, 9)));
    close(storage).await;
}
