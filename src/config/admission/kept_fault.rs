//! Faults that are kept in the store. They survive restarts and changes of leader, until their object is
//! changed again or a user dismisses them.
//!
//! A fault is written in the same command as the change that it reports, so an object with a higher
//! revision than the fault's row has been changed since.

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use watchkeep_model::{UnixMs, cluster::DeclaredState, resource::Key};
use watchkeep_store::{
    Store, StoreError,
    command::{Change, Space},
};

/// A change that was undone automatically.
pub const UNDONE: &str = "WK-3018";
/// The most rows that are read.
const MAX_ROWS: usize = 1000;

/// One kept fault.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeptFault {
    /// Stable code.
    pub code: String,
    /// The object it is about: `scrape-job/web`.
    pub object: String,
    /// What happened and what to do.
    pub message: String,
    /// Since when.
    pub since: UnixMs,
    /// The same write deleted the object.
    pub gone: bool,
}

impl KeptFault {
    /// The change that writes it.
    ///
    /// # Errors
    /// Serialization fails, which it never does in practice.
    pub fn put(&self) -> Result<Change, serde_json::Error> {
        let value = serde_json::to_vec(self)?;
        Ok(Change::PutRow(Space::Fault, row_key(&self.code, &self.object), value.into()))
    }
}

/// The change that removes a fault.
#[must_use]
pub fn remove(code: &str, object: &str) -> Change {
    Change::DeleteRow(Space::Fault, row_key(code, object))
}

/// All kept faults: the active ones, and those whose object has changed since, which can be removed.
/// Reads up to a thousand rows.
///
/// # Errors
/// [`StoreError::Storage`].
pub fn all(store: &Store) -> Result<(Vec<KeptFault>, Vec<KeptFault>), StoreError> {
    let rows = store.rows(Space::Fault, b"", MAX_ROWS)?;
    // Read the state after the rows, so that an older state cannot make a fault look resolved.
    let state = store.state();
    let faults = rows.into_iter().filter_map(|(_, revision, row)| {
        let fault: KeptFault = serde_json::from_slice(&row).ok()?;
        Some((is_active(&fault, revision.0, &state), fault))
    });
    let (active, resolved): (Vec<_>, Vec<_>) = faults.partition(|(is_active, _)| *is_active);
    let plain = |faults: Vec<(bool, KeptFault)>| faults.into_iter().map(|it| it.1).collect();
    Ok((plain(active), plain(resolved)))
}

fn is_active(fault: &KeptFault, written: u64, state: &DeclaredState) -> bool {
    match key_of(&fault.object).and_then(|key| {
        let resource = state.get(key.kind, key.name.as_str())?;
        Some(resource.revision.0)
    }) {
        Some(revision) => revision <= written && !fault.gone,
        None => fault.gone,
    }
}

fn key_of(object: &str) -> Option<Key> {
    let (kind, name) = object.split_once('/')?;
    Some(Key { kind: kind.parse().ok()?, name: name.parse().ok()? })
}

fn row_key(code: &str, object: &str) -> Bytes {
    format!("{code}/{object}").into()
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_model::{Kind, fixture};

    #[test]
    fn a_fault_is_active_until_its_object_changes_or_is_recreated() {
        let mut state = fixture::cluster(1);
        fixture::put(&mut state, Kind::ScrapeJob, "web", serde_json::json!({}));
        let written = state.index;
        let fault = |object: &str, gone| KeptFault {
            code: UNDONE.into(),
            object: object.into(),
            message: String::new(),
            since: UnixMs(1),
            gone,
        };
        let kept = fault("scrape-job/web", false);
        let gone = fault("scrape-job/new", true);
        assert!(is_active(&kept, written, &state) && is_active(&gone, written, &state));
        fixture::put(&mut state, Kind::ScrapeJob, "web", serde_json::json!({"a": 1}));
        fixture::put(&mut state, Kind::ScrapeJob, "new", serde_json::json!({}));
        assert!(!is_active(&kept, written, &state) && !is_active(&gone, written, &state));
        let deleted = fault("scrape-job/old", false);
        assert!(!is_active(&deleted, written, &state));
    }
}
