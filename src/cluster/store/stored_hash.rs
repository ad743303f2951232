//! A hash of the objects and rows as they are read back from the state file. `digest` hashes what was written, and so
//! misses what happens to it afterwards. redb's checksums miss it too, once it has rewritten the damaged page.
//!
//! Every node takes it while it applies a write of [`COMPARISON_ROW`], so all do at the same index.

use crate::{
    Store, command::Space, database::io_error, digest::Trace, tables::Tables,
    verified::DAMAGE_MARKER,
};
use bytes::Bytes;
use redb::ReadableTable as _;
use serde::{Deserialize, Serialize};
use std::io;
use watchkeep_base::atomic_file;

/// A key in [`Space::Lease`].
pub const COMPARISON_ROW: &[u8] = b"store/comparison";

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoredHash {
    pub index: u64,
    pub hash: [u8; 32],
}

impl StoredHash {
    pub(super) fn is_requested(written: &[(Space, Bytes)]) -> bool {
        written.iter().any(|(space, key)| *space == Space::Lease && key == COMPARISON_ROW)
    }

    pub(super) fn read(tables: &Tables<'_>, index: u64) -> io::Result<Self> {
        let mut trace = Trace::default();
        for table in [&tables.resources, &tables.rows] {
            for row in table.iter().map_err(io_error)? {
                let (key, value) = row.map_err(io_error)?;
                trace.note(&[key.value(), value.value()]);
            }
        }
        Ok(Self { index, hash: trace.take() })
    }
}

impl Store {
    /// The latest one since this process started.
    #[must_use]
    pub fn stored_hash(&self) -> Option<StoredHash> {
        self.inner().view.digests().stored
    }

    /// Fails the store, and keeps its files from being opened again. Blocking.
    pub fn mark_damaged(&self, reason: &str) {
        let marker = self.inner().snapshots.with_file_name(DAMAGE_MARKER);
        if let Err(error) = atomic_file::write(&marker, reason.as_bytes(), 0o600) {
            tracing::error!(%error, "the damage is forgotten until the next comparison");
        }
        self.inner().fail(reason.to_owned());
    }
}
