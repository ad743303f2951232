//! What other messages say of the same alerts as one that has failed. Those that fail take turns, since the second
//! has to see what became of the first; what they look at is read once for all that wait for theirs, and not on the
//! threads that send.
//!
//! Invariant: whoever asks sees rows as they were when its own message had failed already, with all that was decided
//! since. So of two that say the same the one that fails last never counts on the other.

use crate::{
    audience::{destination::Destination, recipients::NEXT_AFTER_MS},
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

/// What says the same as a message came in, or was passed on, at most so long before it.
const LOOKED_BACK_MS: u64 = 3 * NEXT_AFTER_MS;
/// Rows looked at for that; what is further back may be said twice.
const LOOKED_AT: usize = 5_000;
/// Alerts that they name, for the same reason.
const NAMED: usize = 200_000;
/// Rows read at once.
const STRIDE: usize = 500;

/// Messages that have failed, one after the other.
#[derive(Default)]
pub(crate) struct PassingOn {
    n_asking: AtomicUsize,
    others: Mutex<Others>,
}

/// Held from the question what follows a message that has failed until that is written.
pub(crate) struct FailoverGuard<'a> {
    asked: Instant,
    n_asking: &'a AtomicUsize,
    others: MutexGuard<'a, Others>,
}

/// Other messages, as far as they matter for one that has failed.
#[derive(Debug, Default)]
pub(crate) struct Others {
    /// When they were read, and from which one on.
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
    became: DeliveryState,
}

/// What became of one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum DeliveryState {
    /// It is on its way until then at the latest.
    Waits(UnixMs),
    /// Somebody has it since then.
    Told(UnixMs),
    /// Nobody has got it by then.
    Failed(UnixMs),
}

impl PassingOn {
    /// Waits for those that have failed before.
    pub(crate) async fn turn(&self) -> FailoverGuard<'_> {
        let asked = Instant::now();
        self.n_asking.fetch_add(1, Ordering::Relaxed);
        FailoverGuard { asked, n_asking: &self.n_asking, others: self.others.lock().await }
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
        let is_read = |(at, since): (Instant, DeliveryId)| at >= self.asked && since <= from;
        if !self.others.read.is_some_and(is_read) {
            let (at, rows) = (Instant::now(), cluster.clone());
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
        let failed = Other { became: DeliveryState::Failed(now), ..Other::waiting(failed.clone()) };
        let next = next.iter().cloned().map(Other::waiting);
        self.others.all.extend(next.chain([failed]));
    }

    /// What was decided is not written: the next one has to read.
    pub(crate) fn forget(&mut self) {
        self.others.read = None;
    }
}

impl Drop for FailoverGuard<'_> {
    fn drop(&mut self) {
        if self.n_asking.fetch_sub(1, Ordering::Relaxed) == 1 {
            *self.others = Others::default();
        }
    }
}

impl Others {
    /// Alerts of `failed` that somebody else gets over the same channel, and those that went over `next` since.
    pub(crate) fn said(&self, failed: &Delivery, next: &str, now: UnixMs) -> HashSet<Item> {
        let (from, is_end) = (oldest(failed), failed.about == NotificationKind::Resolved);
        let is_since = |ended: UnixMs| ended >= failed.created;
        let counts = |it: &&Other| {
            let is_same = it.receiver == failed.receiver && it.is_end == is_end;
            let is_other = it.id != failed.id && it.id >= from && !it.is_on_call;
            let is_beside = it.channel == failed.channel && it.to != failed.to;
            is_same
                && is_other
                && match it.became {
                    DeliveryState::Waits(_) if it.channel == next => true,
                    // It is passed on if it fails, too. What waits for a morning helps nobody now.
                    DeliveryState::Waits(until) => is_beside && until.since(now) <= NEXT_AFTER_MS,
                    DeliveryState::Told(ended) => {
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

    /// The same for `way`, whichever receiver they are for.
    pub(crate) fn reaching_way(&self, failed: &Delivery, way: &Destination) -> HashSet<Item> {
        self.reaching(failed, |it| it.channel == way.channel && it.to == way.to)
    }

    /// Whether `way` has failed with alerts of `failed`, too.
    pub(crate) fn has_failed(&self, failed: &Delivery, way: &Destination) -> bool {
        self.all.iter().any(|it| {
            matches!(it.became, DeliveryState::Failed(_))
                && (&it.channel, &it.to) == (&way.channel, &way.to)
                && it.items.iter().any(|item| failed.items.contains(item))
        })
    }

    fn reaching(&self, failed: &Delivery, is_wanted: impl Fn(&Other) -> bool) -> HashSet<Item> {
        let counts = |it: &&Other| {
            let has_failed = it.id == failed.id || matches!(it.became, DeliveryState::Failed(_));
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
        let became = match delivery.attempts.last().filter(|_| delivery.was_soft_refused()) {
            Some(attempt) => DeliveryState::Failed(attempt.at),
            None => DeliveryState::Waits(delivery.expires_at),
        };
        Self {
            is_on_call: is_on_call(delivery.person.as_deref()),
            id: delivery.id,
            receiver: delivery.receiver,
            channel: delivery.channel,
            to: delivery.to,
            is_end: delivery.about == NotificationKind::Resolved,
            items: delivery.items,
            became,
        }
    }

    /// None of what says nothing of its own.
    fn ended(receipt: Receipt) -> Option<Self> {
        let ended = receipt.ended.filter(|_| !receipt.test)?;
        let became = match receipt.state {
            State::Delivered | State::Accepted => DeliveryState::Told(ended),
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
            became,
        })
    }
}

/// What came in before says nothing of the same.
fn oldest(failed: &Delivery) -> DeliveryId {
    DeliveryId::new(UnixMs(failed.created.0.saturating_sub(LOOKED_BACK_MS)), 0)
}

/// Those from `from` on. Blocking: it may read twice [`LOOKED_AT`] rows.
fn read(rows: &dyn Rows, from: DeliveryId) -> Result<Vec<Other>, StoreError> {
    let (mut all, mut n_named) = (Vec::new(), 0);
    let mut keep = |other: Other| {
        n_named += other.items.len();
        all.push(other);
        n_named < NAMED
    };
    look(rows, Space::Delivery, from.key().to_vec(), |row| {
        let delivery = decode::<Delivery>(row, "delivery");
        delivery.filter(|it| it.changes.is_none()).is_none_or(|it| keep(Other::waiting(it)))
    })?;
    look(rows, Space::Receipt, Vec::new(), |row| {
        let Some(receipt) = decode::<Receipt>(row, "receipt") else { return true };
        if receipt.id < from {
            return false;
        }
        Other::ended(receipt).is_none_or(&mut keep)
    })?;
    Ok(all)
}

/// Shows rows from `start` on, until one is the last that is wanted.
fn look(
    rows: &dyn Rows,
    space: Space,
    mut start: Vec<u8>,
    mut goes_on: impl FnMut(&[u8]) -> bool,
) -> Result<(), StoreError> {
    for _ in 0..LOOKED_AT / STRIDE {
        let page = rows.rows(space, &start, STRIDE)?;
        let Some((last, ..)) = page.last() else { break };
        start = after(last);
        if !page.iter().all(|(.., row)| goes_on(row)) {
            break;
        }
    }
    Ok(())
}
