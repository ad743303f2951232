//! Tests backing up a store and restoring the backup as a new cluster.

use super::{DEADLINE, command, put, put_row};
use crate::{
    Store, StoreError, VoterChange,
    command::{Change, Space},
    restore,
    testing::{MemoryNetwork, PATIENCE, member, single},
};
use bytes::Bytes;
use std::{
    collections::BTreeSet,
    io::Read as _,
    path::{Path, PathBuf},
    time::Duration,
};
use tokio::time::timeout;
use watchkeep_model::{
    Kind, NodeId, UnixMs,
    audit::{Note, Verb},
    cluster::ClusterMeta,
};

fn meta(cluster_id: &str) -> Change {
    let meta = ClusterMeta {
        cluster_id: cluster_id.to_owned(),
        name: "watchkeep".to_owned(),
        formed: UnixMs(1),
        feature_level: 2,
        settled: None,
        usage: None,
    };
    let value = serde_json::to_vec(&meta).unwrap();
    Change::PutRow(Space::Cluster, Bytes::from_static(b"meta"), value.into())
}

fn receipt() -> Change {
    Change::PutRow(Space::Receipt, Bytes::from_static(b"r1"), Bytes::from_static(b"delivered"))
}

/// A single-node cluster with some data, and the path of its backup.
async fn store_with_backup(dir: &Path) -> (Store, PathBuf) {
    let old = single(&dir.join("old")).await;
    let changes = vec![meta("old"), put("shop", "Shop"), put_row("lease", b"held"), receipt()];
    old.write(command(changes), DEADLINE).await.unwrap();
    let mut bytes = Vec::new();
    old.backup().await.unwrap().read_to_end(&mut bytes).unwrap();
    let path = dir.join("backup.wks");
    watchkeep_base::atomic_file::write(&path, &bytes, 0o600).unwrap();
    (old, path)
}

#[tokio::test]
async fn a_restored_cluster_starts_at_a_higher_index_and_accepts_new_members() {
    let dir = tempfile::tempdir().unwrap();
    let (old, backup) = store_with_backup(dir.path()).await;
    let backup_index = old.state().index;
    old.write(command(vec![put("late", "after the backup")]), DEADLINE).await.unwrap();
    let node_dir = dir.path().join("node-7");
    let start_index = restore(&node_dir, NodeId(7), &backup, |contents| {
        assert_eq!(contents.state.meta.cluster_id, "old");
        assert_eq!(contents.row(Space::Lease, b"lease").as_deref(), Some(&b"held"[..]));
        Ok(vec![meta("new"), (&Note::done(UnixMs(1), "local/0", Verb::Restore)).into()])
    });
    assert_eq!(start_index.unwrap(), backup_index + 1_000_000);

    let network = MemoryNetwork::default();
    let new = member(dir.path(), NodeId(7), &network).await;
    let mut raft = new.raft();
    let elected = raft.wait_for(|status| status.is_leader);
    timeout(PATIENCE, elected).await.expect("it elects itself").unwrap();
    assert_eq!(new.state().meta.cluster_id, "new");
    let has_shop = |store: &Store| store.state().get(Kind::Project, "shop").is_some();
    assert!(has_shop(&new) && new.state().get(Kind::Project, "late").is_none());
    assert_eq!(new.history(None, None, 10).unwrap().len(), 1);
    let recorded = new.audit_before(None, 1).unwrap().remove(0);
    assert!(recorded.text.contains(r#""verb":"restore""#), "{}", recorded.text);
    assert!(
        new.row(Space::Lease, b"lease").unwrap().is_none(),
        "the old nodes' leases are dropped"
    );
    let written = new.write(command(vec![put("new", "New")]), DEADLINE).await.unwrap();
    assert!(written.index > backup_index + 1_000_000);

    let joiner = member(dir.path(), NodeId(8), &network).await;
    new.add_learner(NodeId(8)).await.unwrap();
    assert!(joiner.wait_applied(written.index, PATIENCE).await, "it gets the restored state");
    assert!(has_shop(&joiner));
    assert_eq!(joiner.row(Space::Receipt, b"r1").unwrap().unwrap().1, &b"delivered"[..]);
    let change = VoterChange { add: BTreeSet::from([NodeId(8)]), ..VoterChange::default() };
    let promoted = async {
        while new.change_voters(&new.membership(), &change).await.is_err() {
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    };
    timeout(PATIENCE, promoted).await.expect("it votes");
    joiner.write(command(vec![put("both", "Both")]), DEADLINE).await.unwrap();
    for store in [&old, &new, &joiner] {
        store.close().await.unwrap();
    }
}

#[tokio::test]
async fn restore_fails_if_the_backup_is_damaged_or_the_callback_rejects_it() {
    let dir = tempfile::tempdir().unwrap();
    let (old, backup) = store_with_backup(dir.path()).await;
    let refused = restore(&dir.path().join("a"), NodeId(7), &backup, |_| Err("not this".into()));
    assert!(matches!(refused, Err(StoreError::Open { reason, .. }) if reason == "not this"));
    let mut bytes = std::fs::read(&backup).unwrap();
    let middle = bytes.len() / 2;
    bytes[middle] ^= 1;
    watchkeep_base::atomic_file::write(&backup, &bytes, 0o600).unwrap();
    let damaged = restore(&dir.path().join("b"), NodeId(7), &backup, |_| Ok(Vec::new()));
    assert!(matches!(damaged, Err(StoreError::Open { reason, .. }) if reason.contains("checksum")));
    old.close().await.unwrap();
}

#[tokio::test]
async fn a_backup_leaves_no_snapshot_file_in_the_data_directory() {
    let dir = tempfile::tempdir().unwrap();
    let (old, _) = store_with_backup(dir.path()).await;
    let snapshots = dir.path().join("old/snapshots");
    assert_eq!(std::fs::read_dir(snapshots).unwrap().count(), 0);
    old.close().await.unwrap();
}
