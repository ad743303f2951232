//! One lane: what waits, or is being sent, to a channel, or to one of its recipients.

use super::budget::BudgetKey;
use crate::record::delivery::{Delivery, DeliveryId};
use std::collections::{BTreeSet, HashMap};
use watchkeep_channel::{alert::Fingerprint, message::Item};
use watchkeep_model::UnixMs;

#[derive(Debug, Default)]
pub(super) struct Lane {
    pub(super) due: BTreeSet<(UnixMs, DeliveryId)>,
    /// How many of `due` wait, or have waited, for the end of a person's quiet hours.
    pub(super) n_delayed: usize,
    pub(super) busy: usize,
    /// The episodes of `due`, except for edits of messages.
    waiting: BTreeSet<(Item, DeliveryId)>,
    /// The alerts in messages that are being sent or merged, and in how many.
    pub(super) held: HashMap<Fingerprint, usize>,
    pub(super) failing: bool,
    pub(super) budget: BudgetKey,
    /// Number of the queue's last message that was one of this lane. Lanes of equal priority are served in this order.
    pub(super) served: u64,
}

impl Lane {
    pub(super) fn add(&mut self, delivery: &Delivery) {
        self.due.insert((delivery.next_at, delivery.id));
        if delivery.changes.is_none() {
            self.waiting.extend(delivery.items.iter().map(|it| (*it, delivery.id)));
        }
        self.n_delayed += usize::from(delivery.is_delayed());
    }

    pub(super) fn take_out(&mut self, delivery: &Delivery) {
        if self.due.remove(&(delivery.next_at, delivery.id)) {
            self.n_delayed -= usize::from(delivery.is_delayed());
            for item in &delivery.items {
                self.waiting.remove(&(*item, delivery.id));
            }
        }
    }

    /// The waiting deliveries with an earlier episode of the same alert.
    pub(super) fn before(&self, item: Item) -> impl Iterator<Item = (Item, DeliveryId)> {
        self.waiting
            .range((Item { episode: 0, ..item }, DeliveryId(0))..(item, DeliveryId(0)))
            .copied()
    }

    pub(super) fn is_free_for(&self, delivery: &Delivery) -> bool {
        delivery.items.iter().all(|it| !self.held.contains_key(&it.fingerprint))
    }
}

/// See [`Delivery::lane`].
pub(crate) type LaneKey = (String, String);

pub(crate) fn lane_of(delivery: &Delivery) -> LaneKey {
    let (channel, to) = delivery.lane();
    (channel.to_owned(), to.to_owned())
}
