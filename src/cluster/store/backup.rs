//! Backup: the state as one file, and two fresh database files from it.
//!
//! A restored state is a new cluster with one voter. Its log starts far above the backup's last
//! index, so that the two clusters never use the same revision for different things. Rows about
//! the old cluster's machines (members, tokens, leases, sessions) are dropped.

use super::{
    Store, StoreError, audit,
    codec::encode,
    command::{Change, Space},
    database::{File, META, io_error},
    log_store::{PURGED, VOTE},
    log_writer::LOG,
    open::{LOG_CACHE_BYTES, STATE_CACHE_BYTES, make_dir},
    reads, snapshot,
    state_writer::write_position,
    tables::{Tables, row_key, row_value},
    types::{LeaderId, LogId, Membership, SnapshotMeta, StoredMembership, Vote},
    view::{Position, load},
    wire::raft::{LogIdWire, VoteWire},
};
use bytes::Bytes;
use futures_util::future::BoxFuture;
use openraft::EmptyNode;
use std::{
    collections::{BTreeMap, BTreeSet},
    error::Error,
    fs, io,
    path::Path,
};
use tokio::sync::Mutex;
use watchkeep_base::{atomic_file, error_chain::ErrorChain};
use watchkeep_model::{
    NodeId, Revision,
    cluster::{AUDIT_LEVEL, DeclaredState},
};

/// A restored cluster's revisions start this far above the backup's.
const REVISION_GAP: u64 = 1_000_000;
/// Only one backup runs at a time, because each needs disk space for a second copy of the state.
static BACKUP_LOCK: Mutex<()> = Mutex::const_new(());

/// Spaces that a restore drops: they describe the old cluster's machines and open sessions.
const DROPPED_SPACES: [Space; 6] =
    [Space::Member, Space::Standing, Space::JoinToken, Space::Lease, Space::Session, Space::Login];

/// The state in a backup, as the caller of [`restore`] sees it.
pub struct BackupState<'a> {
    /// Resources, members and meta data.
    pub state: &'a DeclaredState,
    file: &'a File,
}

impl BackupState<'_> {
    /// A private row.
    #[must_use]
    pub fn row(&self, space: Space, key: &[u8]) -> Option<Bytes> {
        reads::row(self.file, space, key).ok().flatten().map(|(_, row)| row)
    }
}

impl Store {
    /// Writes the locally applied state to an open, unlinked file, so that a crash leaves nothing
    /// behind. Not linearizable by itself: see [`Store::barrier`].
    ///
    /// # Errors
    /// [`StoreError::Storage`], for instance when the disk has no room for a second copy.
    pub fn backup(&self) -> BoxFuture<'_, Result<fs::File, StoreError>> {
        Box::pin(async move {
            let _guard = BACKUP_LOCK.lock().await;
            self.inner().applier.sync().await?;
            let file = self.inner().file.clone();
            let dir = self.inner().snapshots.join("backup");
            let build = move || -> io::Result<fs::File> {
                if dir.exists() {
                    fs::remove_dir_all(&dir)?;
                }
                make_dir(&dir)?;
                let (_, built) = snapshot::build(&file, &dir)?;
                let open = fs::File::open(&built.0)?;
                fs::remove_dir_all(&dir)?;
                Ok(open)
            };
            Ok(self.inner().work.blocking(build).await?)
        })
    }
}

/// Creates a store in `dir`, which must not hold one, from a backup, with `node` as the only voter.
/// `adapt` returns the private rows to change ([`Change::PutRow`], [`Change::DeleteRow`]) and the
/// audit notes to add ([`Change::Note`]). Returns the index at which the new cluster starts.
/// Blocking. After a crash the directory must be deleted.
///
/// # Errors
/// [`StoreError::Open`]: the backup is damaged, or the directory cannot be used.
pub fn restore(
    dir: &Path,
    node: NodeId,
    backup: &Path,
    adapt: impl FnOnce(&BackupState<'_>) -> Result<Vec<Change>, Box<dyn Error + Send + Sync>>,
) -> Result<u64, StoreError> {
    let state_path = dir.join("state.redb");
    let log_path = dir.join("raft-log.redb");
    let snapshots = dir.join("snapshots");
    let failed = |path: &Path| {
        let path = path.to_owned();
        move |error: io::Error| StoreError::Open { path, reason: error.to_string() }
    };
    make_dir(&snapshots).map_err(failed(&snapshots))?;
    let state = File::open(&state_path, node, STATE_CACHE_BYTES)?;
    let meta = fill(&state, backup).map_err(failed(backup))?;
    let (_, declared) = load(&state).map_err(failed(&state_path))?;
    let changes = adapt(&BackupState { state: &declared, file: &state }).map_err(|error| {
        StoreError::Open { path: backup.to_owned(), reason: ErrorChain(&*error).to_string() }
    })?;
    let last = first_log_id(&meta, node);
    adapt_state(&state, &declared, (node, last), changes).map_err(failed(&state_path))?;
    let log = File::open(&log_path, node, LOG_CACHE_BYTES)?;
    begin_log(&log, last).map_err(failed(&log_path))?;
    // Nodes that join later need a snapshot, because the log starts here.
    snapshot::build(&state, &snapshots).map_err(failed(&snapshots))?;
    state.close().map_err(failed(&state_path))?;
    log.close().map_err(failed(&log_path))?;
    atomic_file::sync_dir(dir).map_err(failed(dir))?;
    Ok(last.index)
}

/// Where the new log begins.
fn first_log_id(meta: &SnapshotMeta, node: NodeId) -> LogId {
    let (term, index) = meta.last_log_id.map_or((0, 0), |id| (id.leader_id.term, id.index));
    LogId { leader_id: LeaderId { term: term + 1, node_id: node.0 }, index: index + REVISION_GAP }
}

/// Fills the tables from a checked backup.
fn fill(state: &File, backup: &Path) -> io::Result<SnapshotMeta> {
    let meta = snapshot::meta(backup)?;
    let applied = meta.last_log_id;
    let membership = meta.last_membership.clone();
    let position = Position { applied, membership, digest: None };
    let txn = state.write(true)?;
    snapshot::read_into(backup, &txn)?;
    write_position(&mut Tables::open(&txn)?, &position)?;
    txn.commit().map_err(io_error)?;
    Ok(meta)
}

/// Drops the old cluster's rows, applies `changes` and installs the new membership.
fn adapt_state(
    state: &File,
    declared: &DeclaredState,
    (node, last): (NodeId, LogId),
    changes: Vec<Change>,
) -> io::Result<()> {
    let nodes = BTreeMap::from([(node.0, EmptyNode {})]);
    let membership = Membership::new(vec![BTreeSet::from([node.0])], nodes);
    let membership = membership.map_err(|error| io::Error::other(error.to_string()))?;
    let membership = StoredMembership::new(Some(last), membership);
    // The changes below are in no log entry, so the state hash starts over.
    let position = Position { applied: Some(last), membership, digest: None };
    let txn = state.write(true)?;
    {
        let mut tables = Tables::open(&txn)?;
        for space in DROPPED_SPACES {
            let from = [space as u8];
            let to = [space as u8 + 1];
            tables
                .rows
                .retain_in(from.as_slice()..to.as_slice(), |_, _| false)
                .map_err(io_error)?;
        }
        for change in changes {
            match change {
                Change::PutRow(space, key, value) => {
                    let row = row_value(Revision(last.index), &value);
                    let key = row_key(space, &key);
                    tables.rows.insert(key.as_slice(), row.as_slice()).map_err(io_error)?;
                }
                Change::DeleteRow(space, key) => {
                    tables.rows.remove(row_key(space, &key).as_slice()).map_err(io_error)?;
                }
                // Members that join may be too old for audit records, so this follows the feature level.
                Change::Note(_) if declared.meta.feature_level < AUDIT_LEVEL => {}
                Change::Note(note) => audit::append(&mut tables, last.index, &note)?,
                Change::Put { .. } | Change::Delete(_) | Change::PruneAudit(_) => {
                    return Err(io::Error::other("only rows change while restoring"));
                }
            }
        }
        write_position(&mut tables, &position)?;
    }
    txn.commit().map_err(io_error)
}

/// Creates a log that is purged up to `last`, with a vote for this node.
fn begin_log(log: &File, last: LogId) -> io::Result<()> {
    let vote = Vote { leader_id: last.leader_id, committed: false };
    let txn = log.write(true)?;
    {
        let mut meta = txn.open_table(META).map_err(io_error)?;
        txn.open_table(LOG).map_err(io_error)?;
        meta.insert(VOTE, encode(&VoteWire::from(&vote)).as_slice()).map_err(io_error)?;
        meta.insert(PURGED, encode(&LogIdWire::from(&last)).as_slice()).map_err(io_error)?;
    }
    txn.commit().map_err(io_error)
}
