//! Stored state of sources: each one's last list, the result of its last pull, and pending pull requests.

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_admission::sync::SyncRecord;
use watchkeep_model::{Kind, Name, Revision, UnixMs};
use watchkeep_store::{
    Store, StoreError,
    command::{Change, Precondition, Space},
};

/// A list would remove too many targets.
pub const HELD: &str = "WK-3033";
/// A source returns no list, or one with errors.
pub const UNREADABLE: &str = "WK-3042";
/// Rows read at once.
const PAGE_SIZE: usize = 5_000;
/// Effectively unlimited.
const MAX_SOURCES: usize = 10_000;
/// Key prefix of the last pull's result.
const PULL_PREFIX: &str = "pull/";
/// Key prefix of a pull request.
const REQUEST_PREFIX: &str = "ask/";
/// Separates the parts of a key; occurs in no name.
const SEPARATOR: char = '/';

/// The result of a source's last pull.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Pull {
    /// When it ended. Level 4.
    pub at: UnixMs,
    /// When targets last changed because of it. Level 4.
    pub changed_at: Option<UnixMs>,
    /// Targets in the list. Level 4.
    pub found: usize,
    /// Targets added by the last change. Level 4.
    pub added: usize,
    /// Targets that it changed. Level 4.
    pub changed: usize,
    /// Targets that it removed. Level 4.
    pub removed: usize,
    /// Fields that users have changed and that are preserved. Level 4.
    pub stays: usize,
    /// Set if no target was removed because too many would have been. Level 4.
    pub held: Option<HeldRemoval>,
    /// Why there is no list, or the errors in it. Level 4.
    pub errors: Vec<String>,
    /// Guesses made while parsing the list. Level 4.
    pub notes: Vec<String>,
    /// Whether there was a list. Level 4.
    pub is_read: bool,
}

/// A removal that was held back.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct HeldRemoval {
    /// Targets missing from the list. Level 4.
    pub gone: usize,
    /// Total number of targets. Level 4.
    pub of: usize,
}

/// A request to pull now.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PullRequest {
    /// The requester. Level 4.
    pub by: String,
    /// Apply the list however much it removes. Level 4.
    pub let_pass: bool,
}

/// Key prefix of a source's sync records for one kind.
#[must_use]
pub fn prefix(source: &Name, kind: Kind) -> String {
    format!("{source}{SEPARATOR}{kind}{SEPARATOR}")
}

/// The sync records under `prefix`. Blocking: there may be 100,000.
pub fn known(store: &Store, prefix: &str) -> Result<BTreeMap<Name, SyncRecord>, StoreError> {
    known_in(store, prefix, PAGE_SIZE)
}

/// Reads in pages and stops at the end of the prefix, because other sources may have as many rows.
fn known_in(
    store: &Store,
    prefix: &str,
    page_size: usize,
) -> Result<BTreeMap<Name, SyncRecord>, StoreError> {
    let mut known = BTreeMap::new();
    let mut start = prefix.as_bytes().to_vec();
    loop {
        let page = store.rows(Space::Source, &start, page_size)?;
        for (key, _, row) in &page {
            let Some(name) = key.strip_prefix(prefix.as_bytes()) else { return Ok(known) };
            let name = str::from_utf8(name).ok().and_then(|name| name.parse().ok());
            known.extend(name.zip(serde_json::from_slice(row).ok()));
        }
        let Some((last, ..)) = page.last().filter(|_| page.len() == page_size) else {
            return Ok(known);
        };
        start = last.to_vec();
        start.push(0);
    }
}

/// The changes that store these sync records.
pub fn record_changes(
    prefix: &str,
    known: &BTreeMap<Name, Option<SyncRecord>>,
) -> Result<Vec<Change>, serde_json::Error> {
    let row = |(name, known): (&Name, &Option<SyncRecord>)| {
        let key = format!("{prefix}{name}").into();
        let Some(known) = known else { return Ok(Change::DeleteRow(Space::Source, key)) };
        Ok(Change::PutRow(Space::Source, key, serde_json::to_vec(known)?.into()))
    };
    known.iter().map(row).collect()
}

/// Keys of a source's pull result and pull request.
pub(super) fn of_source(source: &Name) -> [Bytes; 2] {
    [format!("{PULL_PREFIX}{source}").into(), format!("{REQUEST_PREFIX}{source}").into()]
}

/// All sources with a pull result or a pull request, including deleted ones.
pub(super) fn sources(store: &Store) -> Result<BTreeSet<Name>, StoreError> {
    let mut sources = BTreeSet::new();
    for prefix in [PULL_PREFIX, REQUEST_PREFIX] {
        let rows = store.rows(Space::Discovery, prefix.as_bytes(), MAX_SOURCES)?;
        let names = rows.iter().map_while(|(key, ..)| key.strip_prefix(prefix.as_bytes()));
        sources.extend(names.filter_map(|name| str::from_utf8(name).ok()?.parse::<Name>().ok()));
    }
    Ok(sources)
}

/// The result of a source's last pull, if any.
pub fn pulled(store: &Store, source: &str) -> Result<Option<Pull>, StoreError> {
    let row = store.row(Space::Discovery, format!("{PULL_PREFIX}{source}").as_bytes())?;
    Ok(row.and_then(|(_, row)| serde_json::from_slice(&row).ok()))
}

/// The pending pull request and its revision.
pub fn pull_request(
    store: &Store,
    source: &str,
) -> Result<Option<(Revision, PullRequest)>, StoreError> {
    let row = store.row(Space::Discovery, format!("{REQUEST_PREFIX}{source}").as_bytes())?;
    Ok(row.and_then(|(revision, row)| Some((revision, serde_json::from_slice(&row).ok()?))))
}

impl Pull {
    /// The change that stores it.
    pub fn put(&self, source: &str) -> Result<Change, serde_json::Error> {
        let key = format!("{PULL_PREFIX}{source}").into();
        Ok(Change::PutRow(Space::Discovery, key, serde_json::to_vec(self)?.into()))
    }
}

impl PullRequest {
    /// The change that stores it.
    pub fn put(&self, source: &str) -> Result<Change, serde_json::Error> {
        let key = format!("{REQUEST_PREFIX}{source}").into();
        Ok(Change::PutRow(Space::Discovery, key, serde_json::to_vec(self)?.into()))
    }

    /// Holds while the request of that revision is the latest.
    #[must_use]
    pub fn at(source: &str, revision: Revision) -> Precondition {
        Precondition::Row(
            Space::Discovery,
            format!("{REQUEST_PREFIX}{source}").into(),
            Some(revision),
        )
    }

    /// The change that removes the request.
    #[must_use]
    pub fn done(source: &str) -> Change {
        Change::DeleteRow(Space::Discovery, format!("{REQUEST_PREFIX}{source}").into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_admission::sync::SourceObject;
    use watchkeep_membership::command;
    use watchkeep_store::testing::{PATIENCE, single};

    #[tokio::test]
    async fn paging_reads_only_the_rows_of_one_source() {
        let dir = tempfile::tempdir().unwrap();
        let store = single(dir.path()).await;
        let name = |n: usize| -> Name { format!("t{n}").parse().unwrap() };
        let mut changes = Vec::new();
        for (source, n) in [("a", 2), ("b", 5), ("b-2", 3), ("c", 1)] {
            let known = SyncRecord { said: SourceObject::default(), made: true };
            let known = (0..n).map(|n| (name(n), Some(known.clone())));
            let known: BTreeMap<Name, Option<SyncRecord>> = known.collect();
            let source: Name = source.parse().unwrap();
            changes.extend(record_changes(&prefix(&source, Kind::Target), &known).unwrap());
        }
        let write = command("test".into(), String::new(), Vec::new(), changes).unwrap();
        store.write(write, PATIENCE).await.unwrap();
        for page_size in 1..7 {
            let known = known_in(&store, "b/target/", page_size).unwrap();
            let wanted: Vec<Name> = (0..5).map(name).collect();
            assert_eq!(known.into_keys().collect::<Vec<_>>(), wanted, "{page_size} at once");
        }
        store.close().await.unwrap();
    }
}
