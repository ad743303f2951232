//! The notifier's counters, which are read for `/metrics`.

use crate::record::delivery::DeliveryId;
use std::{
    collections::BTreeMap,
    sync::{
        Mutex, PoisonError,
        atomic::{AtomicU64, Ordering},
    },
};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_channel::outcome::Class;
use watchkeep_model::{UnixMs, spec::ChannelKind};
use watchkeep_telemetry::metrics::Latency;

/// Counters since the start of this process, on this node.
#[derive(Debug, Default)]
pub struct Metrics {
    /// The duration of each attempt to send a message.
    pub attempt_latency: Latency,
    webhooks: [AtomicU64; 5],
    flagged: AtomicU64,
    enqueued: AtomicU64,
    attempts: Mutex<BTreeMap<(&'static str, Class), u64>>,
    failed: AtomicU64,
    unreported: AtomicU64,
    oldest_pending_ms: AtomicU64,
    pending: AtomicU64,
    next_due_ms: AtomicU64,
    moved_ms: AtomicU64,
    lost_input: Mutex<BTreeMap<String, LostInput>>,
}

/// The result of a webhook.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum IntakeResult {
    /// 200 after commit.
    Committed = 0,
    /// 200 after the local spool was synced.
    Spooled = 1,
    /// 400 or 415.
    Refused = 2,
    /// 503.
    Unavailable = 3,
    /// 413.
    TooLarge = 4,
}

/// A webhook that was refused because its body was over the limit.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LostInput {
    pub receiver: String,
    /// The source of the request.
    pub sender: String,
    /// When it last happened.
    pub at: UnixMs,
}

/// The current values.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Snapshot {
    /// Webhooks by result: `committed`, `spooled`, `refused`, `unavailable`, `too_large`.
    pub webhooks: BTreeMap<&'static str, u64>,
    /// Alerts in which something could not be read.
    pub flagged_alerts: u64,
    /// Deliveries queued by this node.
    pub enqueued: u64,
    /// Attempts by kind of channel and class of outcome.
    pub attempts: BTreeMap<(&'static str, &'static str), u64>,
    /// Deliveries that ended as failed.
    pub failed: u64,
    /// The failed deliveries that had no fallback, and whose failure could not be reported either.
    pub unreported: u64,
    /// Deliveries waiting, while this node leads.
    pub pending: u64,
    /// When the oldest waiting delivery came in, ms since 1970; 0 = none waits.
    pub oldest_pending_ms: u64,
}

const RESULT_LABELS: [&str; 5] = ["committed", "spooled", "refused", "unavailable", "too_large"];
/// Receivers whose lost input is remembered.
const MAX_LOST: usize = 20;

impl Metrics {
    pub(super) fn count_webhook(&self, result: IntakeResult) {
        self.webhooks[result as usize].fetch_add(1, Ordering::Relaxed);
    }

    pub(super) fn flagged(&self, alerts: usize) {
        self.flagged.fetch_add(alerts as u64, Ordering::Relaxed);
    }

    pub(super) fn enqueued(&self, deliveries: usize) {
        self.enqueued.fetch_add(deliveries as u64, Ordering::Relaxed);
    }

    pub(super) fn attempted(&self, kind: &'static str, class: Class) {
        let mut attempts = self.attempts.lock().unwrap_or_else(PoisonError::into_inner);
        *attempts.entry((kind, class)).or_default() += 1;
    }

    /// An attempt began or a delivery ended.
    pub(super) fn moved(&self) {
        self.moved_ms.store(now_unix_ms(), Ordering::Relaxed);
    }

    /// When the sender will have something to do; `None` = nothing waits.
    pub(super) fn next_due(&self, at: Option<UnixMs>) {
        self.next_due_ms.store(at.map_or(0, |at| at.0), Ordering::Relaxed);
    }

    /// The sender starts. Until it has read the queue, the queue counts as due.
    pub(super) fn begins_sending(&self) {
        let nothing = 0;
        let now = now_unix_ms();
        let order = Ordering::Relaxed;
        // If it is already set, an earlier start never got as far as reading the queue.
        let _ = self.next_due_ms.compare_exchange(nothing, now, order, order);
    }

    /// For how many milliseconds the queue has made no progress although a delivery is due.
    pub(super) fn stuck_ms(&self, now: UnixMs) -> u64 {
        let load = |time: &AtomicU64| time.load(Ordering::Relaxed);
        match load(&self.next_due_ms) {
            0 => 0,
            due => now.since(UnixMs(due.max(load(&self.moved_ms)))),
        }
    }

    pub(super) fn failed(&self) {
        self.failed.fetch_add(1, Ordering::Relaxed);
    }

    pub(super) fn unreported(&self) {
        self.unreported.fetch_add(1, Ordering::Relaxed);
    }

    pub(super) fn queue(&self, pending: usize, oldest: Option<DeliveryId>) {
        self.pending.store(pending as u64, Ordering::Relaxed);
        let oldest = oldest.map_or(0, |id| u64::try_from(id.0 >> 80).unwrap_or(0));
        self.oldest_pending_ms.store(oldest, Ordering::Relaxed);
    }

    pub(super) fn lost_input(&self, receiver: String, sender: String, at: UnixMs) {
        let mut lost = self.lost_input.lock().unwrap_or_else(PoisonError::into_inner);
        if lost.len() >= MAX_LOST
            && !lost.contains_key(&receiver)
            && let Some(oldest) = lost.values().min_by_key(|one| one.at).cloned()
        {
            lost.remove(&oldest.receiver);
        }
        lost.insert(receiver.clone(), LostInput { receiver, sender, at });
    }

    /// The webhooks refused for their size since this process started: the last one of each receiver, at most twenty.
    #[must_use]
    pub fn lost_inputs(&self) -> Vec<LostInput> {
        let lost = self.lost_input.lock().unwrap_or_else(PoisonError::into_inner);
        lost.values().cloned().collect()
    }

    /// The current values. Every series exists from the start.
    #[must_use]
    pub fn snapshot(&self) -> Snapshot {
        let load = |counter: &AtomicU64| counter.load(Ordering::Relaxed);
        let attempts = self.attempts.lock().unwrap_or_else(PoisonError::into_inner);
        let kinds = ChannelKind::ALL.iter().map(|kind| kind.as_str());
        let classes = kinds.flat_map(|kind| Class::ALL.map(|class| (kind, class)));
        Snapshot {
            webhooks: RESULT_LABELS.into_iter().zip(self.webhooks.iter().map(load)).collect(),
            flagged_alerts: load(&self.flagged),
            enqueued: load(&self.enqueued),
            attempts: classes
                .map(|(kind, class)| {
                    let count = attempts.get(&(kind, class)).copied().unwrap_or(0);
                    ((kind, class.as_str()), count)
                })
                .collect(),
            failed: load(&self.failed),
            unreported: load(&self.unreported),
            pending: load(&self.pending),
            oldest_pending_ms: load(&self.oldest_pending_ms),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_queue_is_stuck_while_something_is_due_and_nothing_moves() {
        let metrics = Metrics::default();
        let later = |ms: u64| UnixMs(now_unix_ms() + ms);
        assert_eq!(metrics.stuck_ms(later(90_000)), 0, "nothing waits");
        metrics.next_due(Some(later(60_000)));
        assert_eq!(metrics.stuck_ms(later(0)), 0, "nothing is due yet");
        assert!(metrics.stuck_ms(later(90_000)) >= 29_000);
        metrics.moved();
        metrics.next_due(Some(UnixMs(1)));
        assert!(metrics.stuck_ms(later(0)) < 10_000);
        // A leader that cannot begin, however often it tries.
        metrics.next_due(None);
        metrics.begins_sending();
        let stuck = metrics.stuck_ms(later(90_000));
        metrics.begins_sending();
        assert!(stuck >= 89_000 && metrics.stuck_ms(later(95_000)) >= stuck);
    }
}
