//! Queries for private rows, history and the audit log.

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
    /// What the command with this request id wrote. `None` if it failed, is not applied here yet, or
    /// its outcome is no longer kept. Blocking for microseconds.
    pub fn written(&self, request: u128) -> Result<Option<Written>, StoreError> {
        Ok(match reads::outcome(&self.inner().file, request)? {
            Some(Outcome::Written(written)) => Some(written),
            _ => None,
        })
    }

    /// One private row with the index of its last change. Blocking for microseconds.
    pub fn row(&self, space: Space, key: &[u8]) -> Result<Option<(Revision, Bytes)>, StoreError> {
        Ok(reads::row(&self.inner().file, space, key)?)
    }

    /// Rows of a space with `start <= key`, at most `limit`, in key order.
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
    pub fn history(
        &self,
        key: Option<&Key>,
        before: Option<Revision>,
        limit: usize,
    ) -> Result<Vec<HistoryEntry>, StoreError> {
        Ok(reads::history(&self.inner().file, key, before, limit)?)
    }

    /// History entries of all objects that pass `filter`, newest index first, below `before`
    /// (exclusive). Returns at least `limit` if there are that many, and never splits an index. The
    /// second value says whether there may be more. May scan far, blocking for tens of milliseconds.
    pub fn history_where(
        &self,
        before: Option<Revision>,
        limit: usize,
        mut filter: impl FnMut(&HistoryEntry) -> bool,
    ) -> Result<(Vec<HistoryEntry>, bool), StoreError> {
        Ok(reads::history_where(&self.inner().file, before, limit, &mut filter)?)
    }

    /// Everything that changed above `after` (exclusive), newest first, as far as it is kept.
    /// Blocking.
    pub fn history_since(&self, after: Revision) -> Result<Vec<HistoryEntry>, StoreError> {
        Ok(reads::history_since(&self.inner().file, after)?)
    }

    /// Everything one index changed, in the order of the changes; empty when it changed nothing
    /// or is no longer kept.
    pub fn history_of(&self, revision: Revision) -> Result<Vec<HistoryEntry>, StoreError> {
        Ok(reads::history_of(&self.inner().file, revision)?)
    }

    /// Audit records below `before` (exclusive; `None` = the newest), newest first, at most
    /// `limit`. Blocking.
    pub fn audit_before(
        &self,
        before: Option<u64>,
        limit: usize,
    ) -> Result<Vec<AuditRow>, StoreError> {
        Ok(audit::before(&self.inner().file, before, limit)?)
    }

    /// Audit records above `after`, oldest first, at most `limit`. Blocking.
    pub fn audit_after(&self, after: u64, limit: usize) -> Result<Vec<AuditRow>, StoreError> {
        Ok(audit::after(&self.inner().file, after, limit)?)
    }

    /// Both ends of the audit. Blocking for microseconds.
    pub fn audit_ends(&self) -> Result<AuditEnds, StoreError> {
        Ok(audit::ends(&self.inner().file)?)
    }
}
