//! Records refused requests in the audit. Identical refusals are merged, so a flood makes one record a minute. Distinct
//! ones are rate limited, so a flood under many names cannot push everything else out of the audit.
//!
//! ```text
//! refusal ─► window for (actor, address, verb, code, route): the first is recorded at once, repeats once a minute
//!              └► over the rate limit: counted in one overflow record
//! ```
//!
//! A refusal changes nothing, so it may wait in memory for some seconds; a node that is killed loses those.
//! [`RefusalWriter`] writes them.

use crate::writes::write;
use std::{
    collections::BTreeMap,
    sync::{
        Arc, Mutex, MutexGuard, PoisonError,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};
use tokio::sync::Notify;
use watchkeep_base::clock::now;
use watchkeep_model::{
    UnixMs,
    audit::{Ending, Note, Verb},
    cluster::AUDIT_LEVEL,
};
use watchkeep_store::{Store, WriteError, command::Change};
use watchkeep_task::{RoundResult, Task, async_trait};

/// Repeats of a refusal within this time are only counted.
const WINDOW_MS: u64 = 60_000;
/// The size of the token bucket for distinct refusals.
const BURST: u32 = 100;
/// The time to refill one token: about 8,600 a day.
const REFILL_MS: u64 = 10_000;
/// The most records that wait for a quorum. Further refusals go into the overflow record.
const MAX_READY: usize = 200;
const FLUSH_INTERVAL: Duration = Duration::from_secs(1);
/// For the last flush at shutdown.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(1);

#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Key {
    actor: String,
    from: Option<String>,
    verb: Verb,
    code: Option<String>,
    /// The route's pattern, since the client controls the actual path.
    route: String,
}

struct Window {
    since: UnixMs,
    /// The first refusal that is not written yet.
    note: Note,
    count: u32,
}

#[derive(Default)]
struct Pending {
    windows: BTreeMap<Key, Window>,
    ready: Vec<Note>,
    /// Tokens taken from the bucket and not yet refilled.
    spent: u32,
    refilled: UnixMs,
    /// The refusals over the rate limit.
    overflow: Option<Window>,
}

/// Collects refusals.
#[derive(Default)]
pub struct Refusals {
    pending: Mutex<Pending>,
    wake: Notify,
    auth_failures: Arc<AtomicU64>,
}

/// The code for an authenticated client that lacks a permission.
const FORBIDDEN: &str = "WK-2022";

impl Refusals {
    /// Records a refused request. `route` is the route's pattern.
    pub fn add(&self, mut note: Note, code: &str, route: &str) {
        note.outcome = Ending::Refused;
        note.code = Some(code.to_owned());
        if code != FORBIDDEN {
            self.auth_failures.fetch_add(1, Ordering::Relaxed);
        }
        self.pending().add(note, route);
        self.wake.notify_one();
    }

    /// How often a password, token or certificate was refused since this process began.
    #[must_use]
    pub fn auth_failures(&self) -> Arc<AtomicU64> {
        Arc::clone(&self.auth_failures)
    }

    fn pending(&self) -> MutexGuard<'_, Pending> {
        self.pending.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Writes the records that are due at `at`, or all of them if `all` is set. On failure they stay queued.
    pub async fn flush(&self, store: &Store, at: UnixMs, all: bool) -> Result<(), WriteError> {
        let notes = self.pending().take(at, all);
        let level = store.state().meta.feature_level;
        if notes.is_empty() || (1..AUDIT_LEVEL).contains(&level) {
            return Ok(());
        }
        let changes = notes.iter().map(Change::from).collect();
        let mut unwritten = UnwrittenNotes { refusals: self, notes };
        write(store, "system", "refused", Vec::new(), changes).await?;
        unwritten.notes.clear();
        Ok(())
    }

    fn is_empty(&self) -> bool {
        let pending = self.pending();
        pending.windows.is_empty() && pending.ready.is_empty() && pending.overflow.is_none()
    }
}

/// Queues its notes again when their write fails or is cancelled.
struct UnwrittenNotes<'a> {
    refusals: &'a Refusals,
    notes: Vec<Note>,
}

impl Drop for UnwrittenNotes<'_> {
    fn drop(&mut self) {
        self.refusals.pending().put_back(std::mem::take(&mut self.notes));
    }
}

impl Pending {
    fn add(&mut self, note: Note, route: &str) {
        let at = note.at;
        let key = Key {
            actor: note.actor.clone(),
            from: note.from.clone(),
            verb: note.verb,
            code: note.code.clone(),
            route: route.to_owned(),
        };
        if let Some(window) = self.windows.get_mut(&key) {
            return window.add_repeat(note);
        }
        if self.take_token(at) {
            self.ready.push(note.clone());
            self.windows.insert(key, Window { since: at, note, count: 0 });
            return;
        }
        match &mut self.overflow {
            Some(overflow) => overflow.add_repeat(note),
            None => {
                let why = "refusals beyond those that are recorded one by one".to_owned();
                let code = note.code;
                let note = Note { why, ..Note::done(at, "", Verb::Request) };
                let note = Note { outcome: Ending::Refused, code, ..note };
                self.overflow = Some(Window { since: at, note, count: 1 });
            }
        }
    }

    fn take_token(&mut self, at: UnixMs) -> bool {
        let n = u32::try_from(at.since(self.refilled) / REFILL_MS).unwrap_or(u32::MAX);
        if n > 0 {
            self.spent = self.spent.saturating_sub(n);
            self.refilled = at;
        }
        let is_allowed = self.spent < BURST && self.ready.len() < MAX_READY;
        self.spent += u32::from(is_allowed);
        is_allowed
    }

    fn take(&mut self, at: UnixMs, all: bool) -> Vec<Note> {
        let mut due = std::mem::take(&mut self.ready);
        let is_due = |window: &Window| all || at.since(window.since) >= WINDOW_MS;
        self.windows.retain(|_, window| {
            let is_due = is_due(window);
            if is_due {
                due.extend(window.summary());
            }
            !is_due
        });
        if self.overflow.as_ref().is_some_and(is_due) {
            due.extend(self.overflow.take().and_then(|window| window.summary()));
        }
        due
    }

    fn put_back(&mut self, notes: Vec<Note>) {
        self.ready.splice(..0, notes);
    }
}

impl Window {
    fn add_repeat(&mut self, note: Note) {
        if self.count == 0 {
            self.note = note;
        } else {
            self.note.last = Some(note.at);
        }
        self.count = self.count.saturating_add(1);
    }

    fn summary(&self) -> Option<Note> {
        (self.count > 0).then(|| Note { count: self.count, ..self.note.clone() })
    }
}

/// Writes the refusals of this node to the audit.
pub struct RefusalWriter {
    pub refusals: Arc<Refusals>,
    pub store: Store,
}

#[async_trait]
impl Task for RefusalWriter {
    type State = ();

    async fn wait(&mut self, _: &mut ()) {
        if self.refusals.is_empty() {
            self.refusals.wake.notified().await;
        }
        tokio::time::sleep(FLUSH_INTERVAL).await;
    }

    async fn round(&mut self, _: &mut ()) -> RoundResult {
        self.refusals.flush(&self.store, now(), false).await?;
        Ok(())
    }

    async fn stop(&mut self, _: ()) {
        // A node that stops without a quorum does not wait for one.
        let _ =
            tokio::time::timeout(SHUTDOWN_TIMEOUT, self.refusals.flush(&self.store, now(), true))
                .await;
    }
}

#[cfg(test)]
#[path = "refusals_tests.rs"]
mod tests;
