//! Writes the state file: applies batches, keeps the view, installs snapshots. Used by the
//! applier alone, which serializes the calls.
//!
//! Invariant: data, last applied log id, membership and request outcomes of a batch are one
//! transaction. A batch need not be on disk when it is acknowledged (the log is), but it is synced
//! within [`SYNC_EVERY`] and before a snapshot. Readers see a batch only after its commit.

use super::{
    applier::Item,
    apply::{EntryEffect, apply},
    codec::encode,
    database::{File, io_error},
    digest::Digest,
    snapshot,
    stored_hash::StoredHash,
    tables::{APPLIED, MEMBERSHIP, STATE_HASH, Tables},
    types::{Entry, LogId, Outcome, SnapshotMeta, StoredMembership},
    view::{Position, View, load},
    watch::EntryChanges,
    wire::raft::{LogIdWire, StoredMembershipWire},
};
use openraft::EntryPayload;
use std::{io, sync::Arc, time::Duration};
use tokio::time::Instant;
use watchkeep_model::cluster::DeclaredState;

/// The state file is at most this far behind what was applied.
const SYNC_EVERY: Duration = Duration::from_millis(200);

/// The state file, and what readers see of it.
pub(super) struct StateWriter {
    file: Arc<File>,
    view: Arc<View>,
    pub(super) position: Position,
    /// Since when something is applied but not on disk.
    dirty: Option<Instant>,
    /// The error of a failed background sync. Later, redb only reports that there was an earlier error.
    sync_error: Option<String>,
}

impl StateWriter {
    /// Loads the state file. Blocking.
    pub(super) fn load(file: Arc<File>) -> io::Result<(Self, Arc<View>)> {
        let txn = file.write(true)?;
        Tables::open(&txn)?;
        txn.commit().map_err(io_error)?;
        let (position, state) = load(&file)?;
        let view = Arc::new(View::new(state));
        view.digests().reset(position.digest);
        Ok((Self { file, view: view.clone(), position, dirty: None, sync_error: None }, view))
    }

    /// When [`Self::sync_periodic`] is due; `None` = there is nothing to sync.
    pub(super) fn sync_due(&self) -> Option<Instant> {
        self.dirty.map(|since| since + SYNC_EVERY)
    }

    /// The periodic sync, which no caller waits for.
    pub(super) fn sync_periodic(&mut self) {
        if let Err(error) = self.sync() {
            // The next batch will fail too and report it. The log still has every entry.
            tracing::error!(%error, "state file cannot be synced");
            self.dirty = Some(Instant::now());
            self.sync_error = Some(error.to_string());
        }
    }

    fn first_cause(&self, error: io::Error) -> io::Error {
        self.sync_error.clone().map_or(error, io::Error::other)
    }

    pub(super) fn close(&mut self) {
        if let Err(error) = self.sync().and_then(|()| self.file.close()) {
            tracing::warn!(%error, "state file not closed cleanly; the log will make up for it");
        }
    }

    pub(super) fn sync(&mut self) -> io::Result<()> {
        if self.dirty.is_some() {
            let synced = self.file.write(true).and_then(|txn| txn.commit().map_err(io_error));
            synced.map_err(|error| self.first_cause(error))?;
            (self.dirty, self.sync_error) = (None, None);
        }
        Ok(())
    }

    pub(super) fn apply(&mut self, items: Vec<Item>) -> io::Result<()> {
        self.apply_batch(items).map_err(|error| self.first_cause(error))
    }

    fn apply_batch(&mut self, items: Vec<Item>) -> io::Result<()> {
        let due = self.dirty.is_some_and(|since| since.elapsed() >= SYNC_EVERY);
        let txn = self.file.write(due)?;
        let mut state = DeclaredState::clone(&self.view.state());
        let mut position = self.position.clone();
        let mut effects = Vec::with_capacity(items.len());
        let mut digests = Vec::with_capacity(items.len());
        {
            let mut tables = Tables::open(&txn)?;
            for (entry, _) in &items {
                let effect = apply_entry(&mut tables, &mut state, &mut position, entry)?;
                if StoredHash::is_requested(&effect.rows) {
                    let stored = StoredHash::read(&tables, entry.log_id.index)?;
                    self.view.digests().stored = Some(stored);
                }
                effects.push(effect);
                digests.extend(position.digest);
            }
            write_position(&mut tables, &position)?;
        }
        txn.commit().map_err(io_error)?;
        self.position = position;
        #[cfg(feature = "chaos-bugs")]
        if due {
            self.write_unwritten()?;
        }
        self.dirty = if due { None } else { self.dirty.or_else(|| Some(Instant::now())) };
        self.view.digests().push(digests);
        self.publish(state, items, effects);
        Ok(())
    }

    #[cfg(feature = "chaos-bugs")]
    fn write_unwritten(&self) -> io::Result<()> {
        let txn = self.file.write(false)?;
        {
            let mut tables = Tables::open(&txn)?;
            for (request, (index, outcome)) in std::mem::take(&mut *super::bug::unwritten()) {
                let request = request.as_slice();
                let index = index.to_be_bytes();
                tables.requests.insert(request, outcome.as_slice()).map_err(io_error)?;
                tables.request_order.insert(index.as_slice(), request).map_err(io_error)?;
            }
        }
        txn.commit().map_err(io_error)
    }

    /// Publishes the state, then the events, then the indexes, then the replies, so that anyone who
    /// learns of an index can already read it.
    fn publish(&self, mut state: DeclaredState, items: Vec<Item>, effects: Vec<EntryEffect>) {
        let Some(index) = items.last().map(|(entry, _)| entry.log_id.index) else { return };
        state.index = index;
        self.view.set_state(state);
        let mut declared = None;
        let mut events = Vec::new();
        let mut replies = Vec::with_capacity(items.len());
        for ((entry, responder), effect) in items.into_iter().zip(effects) {
            let index = entry.log_id.index;
            if effect.declared {
                declared = Some(index);
            }
            if !effect.keys.is_empty() || !effect.rows.is_empty() {
                events.push(EntryChanges { index, keys: effect.keys, rows: effect.rows });
            }
            replies.push((responder, effect.outcome));
        }
        self.view.ring.push(events, index);
        self.view.set_applied(index);
        if let Some(index) = declared {
            self.view.changes.send_replace(index);
        }
        for (responder, outcome) in replies {
            if let Some(responder) = responder {
                responder.send(outcome);
            }
        }
    }

    pub(super) fn install(
        &mut self,
        meta: &SnapshotMeta,
        path: &std::path::Path,
    ) -> io::Result<()> {
        let txn = self.file.write(true)?;
        let digest = snapshot::read_into(path, &txn)?;
        let applied = meta.last_log_id;
        let membership = meta.last_membership.clone();
        let position = Position { applied, membership, digest };
        write_position(&mut Tables::open(&txn)?, &position)?;
        txn.commit().map_err(io_error)?;
        self.dirty = None;
        let (position, state) = load(&self.file)?;
        let index = state.index;
        self.view.digests().reset(position.digest);
        self.position = position;
        self.view.set_state(state);
        self.view.ring.reset(index);
        self.view.set_applied(index);
        self.view.changes.send_replace(index);
        Ok(())
    }
}

fn apply_entry(
    tables: &mut Tables<'_>,
    state: &mut DeclaredState,
    position: &mut Position,
    entry: &Entry,
) -> io::Result<EntryEffect> {
    let index = entry.log_id.index;
    let before = position.applied.replace(entry.log_id);
    let applied = match &entry.payload {
        EntryPayload::Blank => Outcome::Nothing.into(),
        EntryPayload::Normal(op) => apply(tables, state, index, op)?,
        EntryPayload::Membership(membership) => {
            position.membership = StoredMembership::new(Some(entry.log_id), membership.clone());
            Outcome::Nothing.into()
        }
    };
    position.digest = Digest::after(position.digest, before, index, &mut tables.trace);
    Ok(applied)
}

pub(super) fn write_position(tables: &mut Tables<'_>, position: &Position) -> io::Result<()> {
    if let Some(applied) = &position.applied {
        write_log_id(tables, applied)?;
    }
    let membership = encode(&StoredMembershipWire::from(&position.membership));
    tables.meta.insert(MEMBERSHIP, membership.as_slice()).map_err(io_error)?;
    match position.digest {
        Some(digest) => tables.meta.insert(STATE_HASH, digest.encoded().as_slice()),
        None => tables.meta.remove(STATE_HASH),
    }
    .map_err(io_error)?;
    Ok(())
}

fn write_log_id(tables: &mut Tables<'_>, applied: &LogId) -> io::Result<()> {
    let applied = encode(&LogIdWire::from(applied));
    tables.meta.insert(APPLIED, applied.as_slice()).map_err(io_error)?;
    Ok(())
}
