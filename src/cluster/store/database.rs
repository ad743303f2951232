//! Opens the two redb files and checks which node owns them.
//!
//! Both carry the node's id: a node that lost one of them has forgotten its vote, or what it
//! applied, and must not continue under its old id. The state file is created before the log, so
//! a crash in between is recognizable: it leaves a blank state file without a log.

use super::{StoreError, open::LOG_CACHE_BYTES, verified};
use redb::{Database, Durability, ReadTransaction, TableDefinition, WriteTransaction};
use std::{
    io,
    path::{Path, PathBuf},
    sync::{PoisonError, RwLock},
};
use watchkeep_base::disk;
use watchkeep_model::NodeId;

/// Facts about the file itself and single values. Byte keys everywhere: redb's typed encodings
/// may change between its majors, bytes do not.
pub(super) const META: TableDefinition<'_, &[u8], &[u8]> = TableDefinition::new("meta");

const NODE: &[u8] = b"node_id";
const FORMAT: &[u8] = b"format";
const FORMAT_1: &[u8] = b"1";

/// An open file that can be closed while others still hold a handle.
pub(crate) struct File {
    path: PathBuf,
    database: RwLock<Option<Database>>,
}

/// Converts a redb error to the `io::Error` that openraft expects.
pub(super) fn io_error<E: Into<redb::Error>>(error: E) -> io::Error {
    match error.into() {
        redb::Error::Io(error) => disk::advised(error),
        other => io::Error::other(other),
    }
}

impl File {
    /// Opens or creates `path` (mode 0600) for `node`. Blocking.
    ///
    /// # Errors
    /// In use, damaged, of another format, or another node's; each says what to do.
    pub(super) fn open(path: &Path, node: NodeId, cache_bytes: usize) -> Result<Self, StoreError> {
        Self::own(path, verified::open(path, cache_bytes)?, node)
    }

    /// The node that an existing file names. Blocking.
    pub(super) fn owner(path: &Path) -> Option<NodeId> {
        let database = RwLock::new(verified::open(path, LOG_CACHE_BYTES).ok());
        Self { path: path.to_owned(), database }.identity().ok()?.0
    }

    /// Wraps an open database and checks or records that `node` owns it. `path` is for messages.
    pub(super) fn own(path: &Path, database: Database, node: NodeId) -> Result<Self, StoreError> {
        let file = Self { path: path.to_owned(), database: RwLock::new(Some(database)) };
        file.claim(node)?;
        Ok(file)
    }

    /// Records the file's owner, or checks it.
    fn claim(&self, node: NodeId) -> Result<(), StoreError> {
        let refuse = |reason: String| StoreError::Open { path: self.path.clone(), reason };
        let failed = |error: io::Error| refuse(error.to_string());
        let (owner, format) = self.identity().map_err(failed)?;
        match (owner, format.as_deref()) {
            (Some(owner), _) if owner != node => Err(refuse(format!(
                "it belongs to node {owner}, this is node {node}; give this node its own data \
                 directory, or put the right node.json back"
            ))),
            (Some(_), Some(FORMAT_1)) => Ok(()),
            (Some(_), _) => Err(refuse(
                "it has a format this binary does not know; start the newer binary".to_owned(),
            )),
            (None, _) => {
                let write = || -> io::Result<()> {
                    let txn = self.write(true)?;
                    {
                        let mut meta = txn.open_table(META).map_err(io_error)?;
                        meta.insert(NODE, node.0.to_be_bytes().as_slice()).map_err(io_error)?;
                        meta.insert(FORMAT, FORMAT_1).map_err(io_error)?;
                    }
                    txn.commit().map_err(io_error)
                };
                write().map_err(failed)
            }
        }
    }

    /// Whether this state file has applied any log entry.
    pub(super) fn has_applied_entries(&self) -> io::Result<bool> {
        let meta = self.read()?.open_table(META).map_err(io_error)?;
        Ok(meta.get(super::tables::APPLIED).map_err(io_error)?.is_some())
    }

    fn identity(&self) -> io::Result<(Option<NodeId>, Option<Vec<u8>>)> {
        let txn = self.read()?;
        let meta = match txn.open_table(META) {
            Ok(meta) => meta,
            Err(redb::TableError::TableDoesNotExist(_)) => return Ok((None, None)),
            Err(error) => return Err(io_error(error)),
        };
        let node = meta
            .get(NODE)
            .map_err(io_error)?
            .and_then(|value| Some(NodeId(u64::from_be_bytes(value.value().try_into().ok()?))));
        let format = meta.get(FORMAT).map_err(io_error)?.map(|value| value.value().to_vec());
        Ok((node, format))
    }

    /// A consistent view. Drop it soon, because it pins old pages.
    pub(super) fn read(&self) -> io::Result<ReadTransaction> {
        let database = self.database.read().unwrap_or_else(PoisonError::into_inner);
        let database = database.as_ref().ok_or_else(|| io::Error::other("the store is closed"))?;
        redb::ReadableDatabase::begin_read(database).map_err(io_error)
    }

    /// A write transaction: `durable` commits are on disk when `commit` returns, the others
    /// become so with the next durable one.
    pub(super) fn write(&self, durable: bool) -> io::Result<WriteTransaction> {
        let mut txn = self.write_with_one_sync()?;
        if durable {
            // Two syncs and the allocator's pages, so that recovery need not read the whole file.
            txn.set_quick_repair(true);
        } else {
            txn.set_durability(Durability::None).map_err(io_error)?;
        }
        Ok(txn)
    }

    /// A durable transaction that redb's checksums make atomic. After a crash, opening verifies the whole file.
    pub(super) fn write_with_one_sync(&self) -> io::Result<WriteTransaction> {
        let database = self.database.read().unwrap_or_else(PoisonError::into_inner);
        let database = database.as_ref().ok_or_else(|| io::Error::other("the store is closed"))?;
        database.begin_write().map_err(io_error)
    }

    /// Closes the file and frees its lock once the last reader is gone.
    pub(super) fn close(&self) -> io::Result<()> {
        let database = self.database.write().unwrap_or_else(PoisonError::into_inner).take();
        database.map_or(Ok(()), |database| database.close().map_err(io_error))
    }
}
