//! What is kept of sources besides what is declared: what each said last, how its last pull went, and
//! pulls that somebody wants now.

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_admission::sync::SyncRecord;
use watchkeep_model::{Kind, Name, Revision, UnixMs};
use watchkeep_store::{
    Store, StoreError,
    command::{Change, Precondition, Space},
};

/// A list that would take too much away.
pub const HELD: &str = "WK-3033";
/// A source that gives no list, or one with mistakes.
pub const UNREADABLE: &str = "WK-3042";
/// Read at once.
const STRIDE: usize = 5_000;
/// More than anybody declares.
const SOURCES: usize = 10_000;
/// Begins the key of how the last pull went.
const PULL: &str = "pull/";
/// Begins the key of a wish for a pull.
const ASK: &str = "ask/";
/// Between the parts of a row's key; stands in no name.
const BETWEEN: char = '/';

/// How the last pull of a source went.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Pull {
    /// When it ended. Level 4.
    pub at: UnixMs,
    /// When targets last changed because of it. Level 4.
    pub changed_at: Option<UnixMs>,
    /// Targets that it speaks of. Level 4.
    pub found: usize,
    /// Targets that were made by the last change. Level 4.
    pub added: usize,
    /// Targets that it changed. Level 4.
    pub changed: usize,
    /// Targets that it removed. Level 4.
    pub removed: usize,
    /// Fields that people have changed and that stay. Level 4.
    pub stays: usize,
    /// Nothing was changed, because so many would have gone. Level 4.
    pub held: Option<HeldRemoval>,
    /// Why there is no list, or what is wrong with some of it. Level 4.
    pub errors: Vec<String>,
    /// How its list was understood, where that had to be guessed. Level 4.
    pub notes: Vec<String>,
    /// There is a list at all. Level 4.
    pub is_read: bool,
}

/// So many targets that a list leaves out.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct HeldRemoval {
    /// Left out. Level 4.
    pub gone: usize,
    /// Of so many. Level 4.
    pub of: usize,
}

/// A pull that somebody wants now.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PullRequest {
    /// Who. Level 4.
    pub by: String,
    /// Whatever it takes away. Level 4.
    pub let_pass: bool,
}

/// Where what a source said of a kind begins.
#[must_use]
pub fn prefix(source: &Name, kind: Kind) -> String {
    format!("{source}{BETWEEN}{kind}{BETWEEN}")
}

/// What a source said last of the objects of a kind. Blocking: that may be a hundred thousand.
///
/// # Errors
/// [`StoreError::Storage`].
pub fn known(store: &Store, prefix: &str) -> Result<BTreeMap<Name, SyncRecord>, StoreError> {
    known_in(store, prefix, STRIDE)
}

/// No more is read than is there: what follows is as much of other sources.
fn known_in(
    store: &Store,
    prefix: &str,
    stride: usize,
) -> Result<BTreeMap<Name, SyncRecord>, StoreError> {
    let (mut known, mut start) = (BTreeMap::new(), prefix.as_bytes().to_vec());
    loop {
        let page = store.rows(Space::Source, &start, stride)?;
        for (key, _, row) in &page {
            let Some(name) = key.strip_prefix(prefix.as_bytes()) else { return Ok(known) };
            let name = str::from_utf8(name).ok().and_then(|name| name.parse().ok());
            known.extend(name.zip(serde_json::from_slice(row).ok()));
        }
        let Some((last, ..)) = page.last().filter(|_| page.len() == stride) else {
            return Ok(known);
        };
        start = last.to_vec();
        start.push(0);
    }
}

/// The changes by which that is known from now on.
///
/// # Errors
/// Never for what can be declared; for JSON's sake.
pub fn learnt(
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

/// Keys of the rows that say how a source is asked.
pub(super) fn of_source(source: &Name) -> [Bytes; 2] {
    [format!("{PULL}{source}").into(), format!("{ASK}{source}").into()]
}

/// All declared sources that were asked at any time, or were to be; some may be gone.
pub(super) fn sources(store: &Store) -> Result<BTreeSet<Name>, StoreError> {
    let mut sources = BTreeSet::new();
    for prefix in [PULL, ASK] {
        let rows = store.rows(Space::Discovery, prefix.as_bytes(), SOURCES)?;
        let names = rows.iter().map_while(|(key, ..)| key.strip_prefix(prefix.as_bytes()));
        sources.extend(names.filter_map(|name| str::from_utf8(name).ok()?.parse::<Name>().ok()));
    }
    Ok(sources)
}

/// How the last pull of a source went; `None` = there was none.
///
/// # Errors
/// [`StoreError::Storage`].
pub fn pulled(store: &Store, source: &str) -> Result<Option<Pull>, StoreError> {
    let row = store.row(Space::Discovery, format!("{PULL}{source}").as_bytes())?;
    Ok(row.and_then(|(_, row)| serde_json::from_slice(&row).ok()))
}

/// The pull that somebody wants now, with the revision of that wish.
///
/// # Errors
/// [`StoreError::Storage`].
pub fn ask(store: &Store, source: &str) -> Result<Option<(Revision, PullRequest)>, StoreError> {
    let row = store.row(Space::Discovery, format!("{ASK}{source}").as_bytes())?;
    Ok(row.and_then(|(revision, row)| Some((revision, serde_json::from_slice(&row).ok()?))))
}

impl Pull {
    /// The change that keeps it.
    ///
    /// # Errors
    /// Never; for JSON's sake.
    pub fn put(&self, source: &str) -> Result<Change, serde_json::Error> {
        let key = format!("{PULL}{source}").into();
        Ok(Change::PutRow(Space::Discovery, key, serde_json::to_vec(self)?.into()))
    }
}

impl PullRequest {
    /// The change that wants it.
    ///
    /// # Errors
    /// Never; for JSON's sake.
    pub fn put(&self, source: &str) -> Result<Change, serde_json::Error> {
        let key = format!("{ASK}{source}").into();
        Ok(Change::PutRow(Space::Discovery, key, serde_json::to_vec(self)?.into()))
    }

    /// Holds while the wish of that revision is the latest.
    #[must_use]
    pub fn at(source: &str, revision: Revision) -> Precondition {
        Precondition::Row(Space::Discovery, format!("{ASK}{source}").into(), Some(revision))
    }

    /// The change by which it is done.
    #[must_use]
    pub fn done(source: &str) -> Change {
        Change::DeleteRow(Space::Discovery, format!("{ASK}{source}").into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_admission::sync::SourceObject;
    use watchkeep_membership::command;
    use watchkeep_store::testing::{PATIENCE, single};

    #[tokio::test]
    async fn each_source_is_known_by_its_own_rows_however_many_are_read_at_once() {
        let dir = tempfile::tempdir().unwrap();
        let store = single(dir.path()).await;
        let name = |n: usize| -> Name { format!("t{n}").parse().unwrap() };
        let mut changes = Vec::new();
        for (source, n) in [("a", 2), ("b", 5), ("b-2", 3), ("c", 1)] {
            let known = SyncRecord { said: SourceObject::default(), made: true };
            let known = (0..n).map(|n| (name(n), Some(known.clone())));
            let known: BTreeMap<Name, Option<SyncRecord>> = known.collect();
            let source: Name = source.parse().unwrap();
            changes.extend(learnt(&prefix(&source, Kind::Target), &known).unwrap());
        }
        let write = command("test".into(), String::new(), Vec::new(), changes).unwrap();
        store.write(write, PATIENCE).await.unwrap();
        for stride in 1..7 {
            let known = known_in(&store, "b/target/", stride).unwrap();
            let wanted: Vec<Name> = (0..5).map(name).collect();
            assert_eq!(known.into_keys().collect::<Vec<_>>(), wanted, "{stride} at once");
        }
        store.close().await.unwrap();
    }
}
