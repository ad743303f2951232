//! What can be asked of the store beside the declared state: private rows, history, the audit.

use super::{
    HistoryEntry, Store, StoreError,
    audit::{self, AuditEnds, AuditRow},
    command::{Space, Written},
    reads,
    types::Outcome,
};
use bytes::Bytes;
use watchkeep_model::{Revision, resource::Key};

impl Store {
    /// What a command under this request id wrote, as far as this node has applied it and still
    /// remembers; `None` also when it failed. Blocking for microseconds.
    ///
    /// # Errors
    /// [`StoreError::Storage`].
    pub fn written(&self, request: u128) -> Result<Option<Written>, StoreError> {
        Ok(match reads::outcome(&self.inner().file, request)? {
            Some(Outcome::Written(written)) => Some(written),
            _ => None,
        })
    }

    /// One private row with the index of its last change. Blocking for microseconds.
    ///
    /// # Errors
    /// [`StoreError::Storage`].
    pub fn row(&self, space: Space, key: &[u8]) -> Result<Option<(Revision, Bytes)>, StoreError> {
        Ok(reads::row(&self.inner().file, space, key)?)
    }

    /// Rows of a space with `start <= key`, at most `limit`, in key order.
    ///
    /// # Errors
    /// [`StoreError::Storage`].
    pub fn rows(
        &self,
        space: Space,
        start: &[u8],
        limit: usize,
    ) -> Result<Vec<(Bytes, Revision, Bytes)>, StoreError> {
        Ok(reads::rows(&self.inner().file, space, start, limit)?)
    }

    /// History newest first: entries below `before` (exclusive; `None` = the newest), at most
    /// `limit`, of one object or of all.
    ///
    /// # Errors
    /// [`StoreError::Storage`].
    pub fn history(
        &self,
        key: Option<&Key>,
        before: Option<Revision>,
        limit: usize,
    ) -> Result<Vec<HistoryEntry>, StoreError> {
        Ok(reads::history(&self.inner().file, key, before, limit)?)
    }

    /// History of all objects, newest index first and below `before` (exclusive), of those
    /// entries that `wanted` takes: at least `limit` where there are so many, always everything
    /// wanted of an index. The second value says whether there may be more. Blocking for up to
    /// some tens of milliseconds: reads as far as it must.
    ///
    /// # Errors
    /// [`StoreError::Storage`].
    pub fn history_where(
        &self,
        before: Option<Revision>,
        limit: usize,
        mut wanted: impl FnMut(&HistoryEntry) -> bool,
    ) -> Result<(Vec<HistoryEntry>, bool), StoreError> {
        Ok(reads::history_where(&self.inner().file, before, limit, &mut wanted)?)
    }

    /// Everything that changed above `after` (exclusive), newest first, as far as it is kept.
    /// Blocking.
    ///
    /// # Errors
    /// [`StoreError::Storage`].
    pub fn history_since(&self, after: Revision) -> Result<Vec<HistoryEntry>, StoreError> {
        Ok(reads::history_since(&self.inner().file, after)?)
    }

    /// Everything one index changed, in the order of the changes; empty when it changed nothing
    /// or is no longer kept.
    ///
    /// # Errors
    /// [`StoreError::Storage`].
    pub fn history_of(&self, revision: Revision) -> Result<Vec<HistoryEntry>, StoreError> {
        Ok(reads::history_of(&self.inner().file, revision)?)
    }

    /// Audit records below `before` (exclusive; `None` = the newest), newest first, at most
    /// `limit`. Blocking.
    ///
    /// # Errors
    /// [`StoreError::Storage`].
    pub fn audit_before(
        &self,
        before: Option<u64>,
        limit: usize,
    ) -> Result<Vec<AuditRow>, StoreError> {
        Ok(audit::before(&self.inner().file, before, limit)?)
    }

    /// Audit records above `after`, oldest first, at most `limit`. Blocking.
    ///
    /// # Errors
    /// [`StoreError::Storage`].
    pub fn audit_after(&self, after: u64, limit: usize) -> Result<Vec<AuditRow>, StoreError> {
        Ok(audit::after(&self.inner().file, after, limit)?)
    }

    /// Both ends of the audit. Blocking for microseconds.
    ///
    /// # Errors
    /// [`StoreError::Storage`].
    pub fn audit_ends(&self) -> Result<AuditEnds, StoreError> {
        Ok(audit::ends(&self.inner().file)?)
    }
}
