//! Finds the other messages that cover the alerts of a failed one. Failures are handled one at a time, because each
//! must see the result of the one before. The rows are read once for all that are waiting, on a blocking thread.
//!
//! Invariant: a caller sees the rows as of a time after its own message failed, plus every decision made since. So
//! of two messages with the same alerts, the one that fails last never relies on the other.

use crate::{
    audience::{destination::Destination, recipients::FALLBACK_AFTER_MS},
    cluster::{Cluster, Rows, after, decode},
    receipt::{Receipt, State},
    record::{
        delivery::{Delivery, DeliveryId},
        person::InPerson,
    },
};
use std::{
    collections::HashSet,
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
    time::Instant,
};
use tokio::sync::{Mutex, MutexGuard};
use watchkeep_channel::message::{Item, NotificationKind};
use watchkeep_model::UnixMs;
use watchkeep_store::{StoreError, command::Space};

/// How much older than a failed message a related one can be.
const LOOKBACK_MS: u64 = 3 * FALLBACK_AFTER_MS;
/// The most rows scanned. Beyond that, an alert may be sent twice.
const MAX_SCANNED: usize = 5_000;
/// The most alerts collected from them, with the same consequence.
const MAX_ITEMS: usize = 200_000;
/// Rows read at once.
const PAGE_ROWS: usize = 500;

/// Serializes the handling of failed messages.
#[derive(Default)]
pub(crate) struct FailoverLock {
    n_waiting: AtomicUsize,
    others: Mutex<Others>,
}

/// Held from deciding what follows a failed message until that is written.
pub(crate) struct FailoverGuard<'a> {
    requested_at: Instant,
    n_waiting: &'a AtomicUsize,
    others: MutexGuard<'a, Others>,
}

/// Other messages, as far as they matter for one that has failed.
#[derive(Debug, Default)]
pub(crate) struct Others {
    /// When they were read, and the oldest id included.
    read: Option<(Instant, DeliveryId)>,
    all: Vec<Other>,
}

#[derive(Debug)]
struct Other {
    id: DeliveryId,
    receiver: String,
    channel: String,
    to: String,
    is_end: bool,
    /// A rotation chose its recipient: it has no part in the fallback.
    is_on_call: bool,
    items: Vec<Item>,
    state: DeliveryState,
}

/// The state of another message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum DeliveryState {
    /// Pending, until this time at the latest.
    Pending(UnixMs),
    /// Delivered at this time.
    Delivered(UnixMs),
    /// Failed at this time.
    Failed(UnixMs),
}

impl FailoverLock {
    /// Waits for those that have failed before.
    pub(crate) async fn lock(&self) -> FailoverGuard<'_> {
        let requested_at = Instant::now();
        self.n_waiting.fetch_add(1, Ordering::Relaxed);
        FailoverGuard { requested_at, n_waiting: &self.n_waiting, others: self.others.lock().await }
    }
}

impl FailoverGuard<'_> {
    /// The others, for `failed`.
    pub(crate) async fn others(
        &mut self,
        cluster: &Arc<dyn Cluster>,
        failed: &Delivery,
    ) -> &Others {
        let from = oldest(failed);
        let is_read = |(at, since): (Instant, DeliveryId)| at >= self.requested_at && since <= from;
        if !self.others.read.is_some_and(is_read) {
            let at = Instant::now();
            let rows = cluster.clone();
            let reading = tokio::task::spawn_blocking(move || read(&*rows, from)).await;
            let all = reading.unwrap_or_else(|error| Err(StoreError::Storage(error.to_string())));
            let read = all.is_ok().then_some((at, from));
            let all = all.unwrap_or_else(|error| {
                tracing::warn!(%error, "a message may come twice over the next channel");
                Vec::new()
            });
            *self.others = Others { read, all };
        }
        &self.others
    }

    /// Notes for those who wait what follows `failed`.
    pub(crate) fn decided(&mut self, failed: &Delivery, next: &[Delivery], now: UnixMs) {
        self.others.all.retain(|other| other.id != failed.id);
        let failed = Other { state: DeliveryState::Failed(now), ..Other::waiting(failed.clone()) };
        let next = next.iter().cloned().map(Other::waiting);
        self.others.all.extend(next.chain([failed]));
    }

    /// Drops the cached decision because its write failed, so that the next caller reads the store.
    pub(crate) fn forget(&mut self) {
        self.others.read = None;
    }
}

impl Drop for FailoverGuard<'_> {
    fn drop(&mut self) {
        if self.n_waiting.fetch_sub(1, Ordering::Relaxed) == 1 {
            *self.others = Others::default();
        }
    }
}

impl Others {
    /// Alerts of `failed` that another recipient gets over the same channel, or that have gone over `next` since.
    pub(crate) fn covered(&self, failed: &Delivery, next: &str, now: UnixMs) -> HashSet<Item> {
        let from = oldest(failed);
        let is_end = failed.about == NotificationKind::Resolved;
        let is_since = |ended: UnixMs| ended >= failed.created;
        let counts = |it: &&Other| {
            let is_same = it.receiver == failed.receiver && it.is_end == is_end;
            let is_other = it.id != failed.id && it.id >= from && !it.is_on_call;
            let is_beside = it.channel == failed.channel && it.to != failed.to;
            is_same
                && is_other
                && match it.state {
                    DeliveryState::Pending(_) if it.channel == next => true,
                    // If that fails too, it is passed on. One delayed by quiet hours helps nobody now.
                    DeliveryState::Pending(until) => {
                        is_beside && until.since(now) <= FALLBACK_AFTER_MS
                    }
                    DeliveryState::Delivered(ended) => {
                        (it.channel == next || is_beside) && is_since(ended)
                    }
                    DeliveryState::Failed(ended) => it.channel == next && is_since(ended),
                }
        };
        self.all.iter().filter(counts).flat_map(|it| it.items.iter().copied()).collect()
    }

    /// Firing alerts that have arrived, or are on their way, for the receiver of `failed`.
    pub(crate) fn reaching_receiver(&self, failed: &Delivery) -> HashSet<Item> {
        self.reaching(failed, |it| it.receiver == failed.receiver)
    }

    /// The same for `destination`, whichever receiver they are for.
    pub(crate) fn reaching_destination(
        &self,
        failed: &Delivery,
        destination: &Destination,
    ) -> HashSet<Item> {
        self.reaching(failed, |it| it.channel == destination.channel && it.to == destination.to)
    }

    /// Whether `destination` has failed with alerts of `failed`, too.
    pub(crate) fn has_failed(&self, failed: &Delivery, destination: &Destination) -> bool {
        self.all.iter().any(|it| {
            matches!(it.state, DeliveryState::Failed(_))
                && (&it.channel, &it.to) == (&destination.channel, &destination.to)
                && it.items.iter().any(|item| failed.items.contains(item))
        })
    }

    fn reaching(&self, failed: &Delivery, is_wanted: impl Fn(&Other) -> bool) -> HashSet<Item> {
        let counts = |it: &&Other| {
            let has_failed = it.id == failed.id || matches!(it.state, DeliveryState::Failed(_));
            !has_failed && !it.is_end && is_wanted(it)
        };
        self.all.iter().filter(counts).flat_map(|it| it.items.iter().copied()).collect()
    }
}

fn is_on_call(person: Option<&InPerson>) -> bool {
    person.is_some_and(|it| !it.rotation.is_empty())
}

impl Other {
    fn waiting(delivery: Delivery) -> Self {
        let state = match delivery.attempts.last().filter(|_| delivery.was_soft_refused()) {
            Some(attempt) => DeliveryState::Failed(attempt.at),
            None => DeliveryState::Pending(delivery.expires_at),
        };
        Self {
            is_on_call: is_on_call(delivery.person.as_deref()),
            id: delivery.id,
            receiver: delivery.receiver,
            channel: delivery.channel,
            to: delivery.to,
            is_end: delivery.about == NotificationKind::Resolved,
            items: delivery.items,
            state,
        }
    }

    /// `None` for tests, and for pending or merged receipts.
    fn ended(receipt: Receipt) -> Option<Self> {
        let ended = receipt.ended.filter(|_| !receipt.test)?;
        let state = match receipt.state {
            State::Delivered | State::Accepted => DeliveryState::Delivered(ended),
            State::Failed => DeliveryState::Failed(ended),
            State::Pending | State::Merged => return None,
        };
        let items = receipt.alerts.iter();
        let items = items.map(|it| Item { fingerprint: it.fingerprint, episode: it.episode });
        Some(Self {
            id: receipt.id,
            is_on_call: is_on_call(receipt.person.as_deref()),
            items: items.collect(),
            receiver: receipt.receiver,
            channel: receipt.channel,
            to: receipt.to,
            is_end: receipt.about == NotificationKind::Resolved,
            state,
        })
    }
}

/// The oldest id that can be related to `failed`.
fn oldest(failed: &Delivery) -> DeliveryId {
    DeliveryId::new(UnixMs(failed.created.0.saturating_sub(LOOKBACK_MS)), 0)
}

/// Reads the deliveries and receipts from the id `from` on. Blocking: it may read twice [`MAX_SCANNED`] rows.
fn read(rows: &dyn Rows, from: DeliveryId) -> Result<Vec<Other>, StoreError> {
    let mut all = Vec::new();
    let mut n_named = 0;
    let mut keep = |other: Other| {
        n_named += other.items.len();
        all.push(other);
        n_named < MAX_ITEMS
    };
    scan(rows, Space::Delivery, from.key().to_vec(), |row| {
        let delivery = decode::<Delivery>(row, "delivery");
        delivery.filter(|it| it.changes.is_none()).is_none_or(|it| keep(Other::waiting(it)))
    })?;
    scan(rows, Space::Receipt, Vec::new(), |row| {
        let Some(receipt) = decode::<Receipt>(row, "receipt") else { return true };
        if receipt.id < from {
            return false;
        }
        Other::ended(receipt).is_none_or(&mut keep)
    })?;
    Ok(all)
}

/// Visits rows from `start` on, until `visit` returns false.
fn scan(
    rows: &dyn Rows,
    space: Space,
    mut start: Vec<u8>,
    mut visit: impl FnMut(&[u8]) -> bool,
) -> Result<(), StoreError> {
    for _ in 0..MAX_SCANNED / PAGE_ROWS {
        let page = rows.rows(space, &start, PAGE_ROWS)?;
        let Some((last, ..)) = page.last() else { break };
        start = after(last);
        if !page.iter().all(|(.., row)| visit(row)) {
            break;
        }
    }
    Ok(())
}
