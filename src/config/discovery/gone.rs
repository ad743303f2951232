//! Deletes the rows of deleted sources; their targets stay. The leader does this in batches, because a source has
//! one row per target.
//!
//! Invariant: no row of a declared source is deleted, even if the source was recreated in the meantime.

use super::{
    rows,
    writes::{Failure, write},
};
use watchkeep_model::{Kind, Name, resource::Key};
use watchkeep_store::{
    Store, StoreError,
    command::{Change, Precondition, Space},
};

/// Rows per write.
const BATCH: usize = 2_000;

/// Deletes one batch of rows for each deleted source.
pub(super) async fn forget(store: &Store) -> Result<(), Failure> {
    let stored = rows::sources(store)?;
    // Read after the rows: every source with a row was declared before.
    let state = store.state();
    for name in stored.iter().filter(|name| state.get(Kind::Source, name.as_str()).is_none()) {
        forget_one(store, name, BATCH).await?;
    }
    Ok(())
}

/// Deletes up to `limit` sync records. The pull rows go last, because the source is found through them.
async fn forget_one(store: &Store, name: &Name, limit: usize) -> Result<(), Failure> {
    let reading = store.clone();
    let prefix = rows::prefix(name, Kind::Target);
    let read = tokio::task::spawn_blocking(move || {
        let rows = reading.rows(Space::Source, prefix.as_bytes(), limit)?.into_iter();
        let keys = rows.map(|(key, ..)| key).take_while(|key| key.starts_with(prefix.as_bytes()));
        Ok::<Vec<_>, StoreError>(keys.collect())
    });
    let records = read.await??;
    let is_last = records.len() < limit;
    let records = records.into_iter().map(|key| Change::DeleteRow(Space::Source, key));
    let pull_rows = rows::of_source(name).into_iter().filter(|_| is_last);
    let pull_rows = pull_rows.map(|key| Change::DeleteRow(Space::Discovery, key));
    let is_gone = Precondition::Absent(Key { kind: Kind::Source, name: name.clone() });
    write(store, "a source is gone", Some(is_gone), records.chain(pull_rows).collect()).await
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::rows::{Pull, PullRequest, known, prefix, record_changes};
    use std::collections::BTreeMap;
    use watchkeep_admission::sync::{SourceObject, SyncRecord};
    use watchkeep_membership::command;
    use watchkeep_model::label::Labels;
    use watchkeep_store::testing::{PATIENCE, single};

    #[tokio::test]
    async fn rows_are_deleted_with_their_source_unless_it_is_recreated() {
        let dir = tempfile::tempdir().unwrap();
        let store = single(dir.path()).await;
        let name = |name: &str| -> Name { name.parse().unwrap() };
        let known_of = |source: &str| known(&store, &prefix(&name(source), Kind::Target)).unwrap();
        let mut changes = Vec::new();
        for source in ["gone", "there", "sent"] {
            let of = |n: usize| {
                (
                    name(&format!("t{n}")),
                    Some(SyncRecord { said: SourceObject::default(), made: true }),
                )
            };
            let known: BTreeMap<_, _> = (0..5).map(of).collect();
            changes.extend(record_changes(&prefix(&name(source), Kind::Target), &known).unwrap());
        }
        // Sources that push their lists are never cleaned up.
        for source in ["gone", "there"] {
            changes.push(Pull::default().put(source).unwrap());
            changes.push(PullRequest { by: "ann".into(), let_pass: true }.put(source).unwrap());
        }
        let kind = Kind::Source;
        let labels = Labels::new();
        let spec = serde_json::json!({});
        changes.push(Change::Put { kind, name: name("there"), labels, spec });
        let all = command("test".into(), String::new(), Vec::new(), changes).unwrap();
        store.write(all, PATIENCE).await.unwrap();

        forget_one(&store, &name("gone"), 3).await.unwrap();
        assert_eq!((known_of("gone").len(), rows::sources(&store).unwrap().len()), (2, 2));
        assert!(forget_one(&store, &name("there"), 3).await.is_err(), "it was made anew");
        forget(&store).await.unwrap();
        assert_eq!(["gone", "there", "sent"].map(|source| known_of(source).len()), [0, 5, 5]);
        assert_eq!(rows::sources(&store).unwrap(), [name("there")].into());
        store.close().await.unwrap();
    }
}
