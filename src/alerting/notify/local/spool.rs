//! The spool of a node without quorum: alerts it has acknowledged, and the queue it delivers
//! them from, in one redb file of its own. Every write is synced before it returns.
//!
//! The rows are those of the store (episodes, deliveries, receipts), so the same code decides
//! and sends; beside them lie the webhooks themselves, in order, to be handed to the cluster
//! when it is back.

use super::Overlay;
use crate::{
    cluster::{Cluster, RowChange},
    episodes::{draft::Draft, plan::Authority, submission::Submission},
    record::delivery::DeliveryId,
};
use bytes::Bytes;
use redb::{Database, ReadableDatabase, ReadableTable, ReadableTableMetadata, TableDefinition};
use serde::{Deserialize, Serialize};
use std::{
    fmt::Display,
    io,
    path::Path,
    sync::{Arc, Mutex, PoisonError},
};
use tokio::sync::mpsc;
use watchkeep_base::disk;
use watchkeep_channel::alert::Status;
use watchkeep_model::Revision;
use watchkeep_store::{
    StoreError,
    command::{Change, Precondition, PreconditionFailed, Space},
    verified,
};

/// Space and key → revision (8 bytes) and value.
const ROWS: TableDefinition<'_, &[u8], &[u8]> = TableDefinition::new("rows-1");
/// Number → [`Entry`] as JSON.
const ENTRIES: TableDefinition<'_, u64, &[u8]> = TableDefinition::new("entries-1");
/// `revision` → the last one given.
const COUNTERS: TableDefinition<'_, &str, u64> = TableDefinition::new("counters-1");

/// Name of the file in the data directory.
pub const FILE: &str = "spool.redb";

/// The file is small and seldom read.
const CACHE_BYTES: usize = 1 << 20;

/// One webhook (or part of one) that the cluster does not know yet.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Entry {
    /// The alerts as they were received.
    pub(crate) submission: Submission,
    /// The deliveries that this node queued for them.
    pub(crate) deliveries: Vec<DeliveryId>,
}

/// The open spool.
pub struct Spool {
    database: Database,
    /// One decision at a time.
    deciding: tokio::sync::Mutex<()>,
    watchers: Mutex<Vec<(Space, mpsc::Sender<RowChange>)>>,
}

fn storage(error: impl Display) -> StoreError {
    StoreError::Storage(format!("spool: {error}"))
}

fn create_tables(database: &Database) -> Result<(), redb::Error> {
    let transaction = database.begin_write()?;
    transaction.open_table(ROWS)?;
    transaction.open_table(ENTRIES)?;
    transaction.open_table(COUNTERS)?;
    Ok(transaction.commit()?)
}

fn into_io(error: redb::Error) -> io::Error {
    match error {
        redb::Error::Io(error) => error,
        other => io::Error::other(other),
    }
}

impl Spool {
    /// Opens or creates the file. Blocking.
    ///
    /// # Errors
    /// The file cannot be opened or is damaged.
    pub fn open(path: &Path) -> Result<Arc<Self>, StoreError> {
        let database = verified::open(path, CACHE_BYTES)?;
        create_tables(&database).map_err(|error| StoreError::Open {
            path: path.to_owned(),
            reason: disk::advised(into_io(error)).to_string(),
        })?;
        let (deciding, watchers) = Default::default();
        Ok(Arc::new(Self { database, deciding, watchers }))
    }

    /// Keeps one part of a webhook and queues its messages. Synced once it returns. While this node's Prometheus
    /// `is_starting`, ends are left for the leader to decide.
    pub(crate) async fn accept(
        self: Arc<Self>,
        main: Arc<dyn Cluster>,
        submission: Submission,
        is_starting: bool,
    ) -> Result<(), StoreError> {
        blocking(move || {
            let _deciding = self.deciding.blocking_lock();
            let overlay = Overlay { spool: &self, main: &*main };
            let draft = Draft::new(
                &overlay,
                &main.state(),
                [(&submission, Authority::Webhook { is_starting })],
            )?;
            let (_, changes) = draft.changes(true);
            // Alertmanager repeats every group at each interval, and the spool must not grow with that.
            if changes.is_empty()
                && submission.webhook.alerts.iter().all(|it| it.status == Status::Firing)
            {
                return Ok(());
            }
            let deliveries = draft.deliveries.iter().map(|delivery| delivery.id).collect();
            self.write(&[], changes, Some(&Entry { submission, deliveries }))?.map_err(storage)?;
            Ok(())
        })
        .await
    }

    /// Like [`Cluster::write`]; the write is synced to disk once it returns.
    pub(crate) async fn apply(
        self: Arc<Self>,
        conditions: Vec<Precondition>,
        changes: Vec<Change>,
    ) -> Result<Result<Revision, PreconditionFailed>, StoreError> {
        blocking(move || self.write(&conditions, changes, None)).await
    }

    /// Blocking for a sync.
    fn write(
        &self,
        conditions: &[Precondition],
        changes: Vec<Change>,
        entry: Option<&Entry>,
    ) -> Result<Result<Revision, PreconditionFailed>, StoreError> {
        let transaction = self.database.begin_write().map_err(storage)?;
        let mut changed: Vec<(Space, Bytes)> = Vec::new();
        let revision = {
            let mut rows = transaction.open_table(ROWS).map_err(storage)?;
            let mut counters = transaction.open_table(COUNTERS).map_err(storage)?;
            let mut entries = transaction.open_table(ENTRIES).map_err(storage)?;
            for (position, condition) in conditions.iter().enumerate() {
                let Precondition::Row(space, key, wanted) = condition else { continue };
                let row = rows.get(row_key(*space, key).as_slice()).map_err(storage)?;
                let found = row.and_then(|row| split(row.value())).map(|(revision, _)| revision);
                if found != *wanted {
                    return Ok(Err(PreconditionFailed { position, found }));
                }
            }
            let last = counters.get("revision").map_err(storage)?.map_or(0, |last| last.value());
            let revision = Revision(last + 1);
            counters.insert("revision", revision.0).map_err(storage)?;
            for change in changes {
                match change {
                    Change::PutRow(space, key, value) => {
                        let mut row = revision.0.to_be_bytes().to_vec();
                        row.extend_from_slice(&value);
                        let at = row_key(space, &key);
                        rows.insert(at.as_slice(), row.as_slice()).map_err(storage)?;
                        changed.push((space, key));
                    }
                    Change::DeleteRow(space, key) => {
                        rows.remove(row_key(space, &key).as_slice()).map_err(storage)?;
                        changed.push((space, key));
                    }
                    Change::Put { .. }
                    | Change::Delete(_)
                    | Change::Note(_)
                    | Change::PruneAudit(_) => {}
                }
            }
            if let Some(entry) = entry {
                let next = entries.last().map_err(storage)?.map_or(0, |(n, _)| n.value() + 1);
                let bytes = serde_json::to_vec(entry).map_err(storage)?;
                entries.insert(next, bytes.as_slice()).map_err(storage)?;
            }
            revision
        };
        transaction.commit().map_err(storage)?;
        self.notify_watchers(&changed);
        Ok(Ok(revision))
    }

    fn notify_watchers(&self, changed: &[(Space, Bytes)]) {
        let mut watchers = self.watchers.lock().unwrap_or_else(PoisonError::into_inner);
        watchers.retain(|(space, watcher)| {
            let keys: Vec<_> =
                changed.iter().filter(|(of, _)| of == space).map(|(_, key)| key.clone()).collect();
            // One that does not keep up is dropped; it then reads everything again.
            !watcher.is_closed()
                && (keys.is_empty() || watcher.try_send(RowChange::Keys(keys)).is_ok())
        });
    }

    pub(crate) fn watch_rows(&self, space: Space) -> mpsc::Receiver<RowChange> {
        let (sender, receiver) = mpsc::channel(1024);
        let _ = sender.try_send(RowChange::Resync);
        self.watchers.lock().unwrap_or_else(PoisonError::into_inner).push((space, sender));
        receiver
    }

    pub(crate) fn row(
        &self,
        space: Space,
        key: &[u8],
    ) -> Result<Option<(Revision, Bytes)>, StoreError> {
        let read = self.database.begin_read().map_err(storage)?;
        let rows = read.open_table(ROWS).map_err(storage)?;
        let row = rows.get(row_key(space, key).as_slice()).map_err(storage)?;
        Ok(row.and_then(|row| split(row.value())))
    }

    pub(crate) fn rows(
        &self,
        space: Space,
        start: &[u8],
        limit: usize,
    ) -> Result<Vec<(Bytes, Revision, Bytes)>, StoreError> {
        let read = self.database.begin_read().map_err(storage)?;
        let rows = read.open_table(ROWS).map_err(storage)?;
        let mut found = Vec::new();
        let from = row_key(space, start);
        for row in rows.range(from.as_slice()..).map_err(storage)?.take(limit) {
            let (key, value) = row.map_err(storage)?;
            let Some(key) = key.value().strip_prefix(&[space as u8]) else { break };
            if let Some((revision, value)) = split(value.value()) {
                found.push((Bytes::copy_from_slice(key), revision, value));
            }
        }
        Ok(found)
    }

    /// The entries that have not been handed to the cluster yet, in order. Blocking.
    pub(crate) fn entries(&self) -> Result<Vec<(u64, Entry)>, StoreError> {
        let read = self.database.begin_read().map_err(storage)?;
        let entries = read.open_table(ENTRIES).map_err(storage)?;
        let mut found = Vec::new();
        for entry in entries.iter().map_err(storage)? {
            let (number, bytes) = entry.map_err(storage)?;
            found.push((number.value(), serde_json::from_slice(bytes.value()).map_err(storage)?));
        }
        Ok(found)
    }

    /// Nothing is left to hand over.
    pub(crate) fn is_empty(&self) -> Result<bool, StoreError> {
        let read = self.database.begin_read().map_err(storage)?;
        read.open_table(ENTRIES).map_err(storage)?.is_empty().map_err(storage)
    }

    /// Deletes an entry that the cluster has taken over, with its deliveries; after the last entry, it clears the whole
    /// spool. Blocks for a sync.
    pub(crate) fn forget(&self, number: u64, entry: &Entry) -> Result<(), StoreError> {
        let transaction = self.database.begin_write().map_err(storage)?;
        {
            let mut entries = transaction.open_table(ENTRIES).map_err(storage)?;
            let mut rows = transaction.open_table(ROWS).map_err(storage)?;
            entries.remove(number).map_err(storage)?;
            for id in &entry.deliveries {
                let keys = [(Space::Delivery, id.key()), (Space::Receipt, id.receipt_key())];
                for (space, key) in keys {
                    rows.remove(row_key(space, &key).as_slice()).map_err(storage)?;
                }
            }
            if entries.is_empty().map_err(storage)? {
                rows.retain(|_, _| false).map_err(storage)?;
            }
        }
        transaction.commit().map_err(storage)
    }
}

async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, StoreError> + Send + 'static,
) -> Result<T, StoreError> {
    tokio::task::spawn_blocking(work).await.unwrap_or_else(|error| Err(storage(error)))
}

fn row_key(space: Space, key: &[u8]) -> Vec<u8> {
    let mut full = vec![space as u8];
    full.extend_from_slice(key);
    full
}

fn split(row: &[u8]) -> Option<(Revision, Bytes)> {
    let (revision, value) = row.split_first_chunk::<8>()?;
    Some((Revision(u64::from_be_bytes(*revision)), Bytes::copy_from_slice(value)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        episodes::submission,
        intake::payload::parse,
        testing::{Memory, Shared, body},
    };
    use watchkeep_base::clock::now;
    use watchkeep_model::fixture::Declared;

    #[tokio::test]
    async fn accepted_alerts_are_there_after_opening_again_and_gone_once_forgotten() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("spool.redb");
        let main = Memory::node(&Shared::new(Declared::new()), 1);
        let webhook = parse(&body(&[("X", "firing", 10)], ""), now()).unwrap();
        let part = submission::split("ops", webhook, now()).remove(0);
        let spool = Spool::open(&path).unwrap();
        assert!(spool.is_empty().unwrap());
        spool.clone().accept(main, part.clone(), false).await.unwrap();
        drop(spool);
        let spool = Spool::open(&path).unwrap();
        let entries = spool.entries().unwrap();
        assert_eq!((entries.len(), &entries[0].1.submission), (1, &part));
        assert_eq!(spool.rows(Space::Episode, &[], 10).unwrap().len(), 1);
        spool.forget(entries[0].0, &entries[0].1).unwrap();
        assert!(
            spool.is_empty().unwrap() && spool.rows(Space::Episode, &[], 9).unwrap().is_empty()
        );
    }

    #[tokio::test]
    async fn write_on_an_outdated_condition_changes_nothing() {
        let dir = tempfile::tempdir().unwrap();
        let spool = Spool::open(&dir.path().join("spool.redb")).unwrap();
        let space = Space::Lease;
        let key = Bytes::from_static(b"k");
        let put = |value: &'static [u8], wanted| {
            let condition = Precondition::Row(space, key.clone(), wanted);
            let change = Change::PutRow(space, key.clone(), Bytes::from_static(value));
            spool.clone().apply(vec![condition], vec![change])
        };
        let first = put(b"1", None).await.unwrap().unwrap();
        assert_eq!(put(b"2", None).await.unwrap().unwrap_err().found, Some(first));
        assert_eq!(spool.row(space, b"k").unwrap().unwrap().1, Bytes::from_static(b"1"));
        assert!(put(b"2", Some(first)).await.unwrap().unwrap() > first);
    }
}
