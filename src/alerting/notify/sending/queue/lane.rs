//! One lane: what waits, or is being sent, to a channel, or to one of its recipients.

use super::budget::BudgetKey;
use crate::record::delivery::{Delivery, DeliveryId};
use std::collections::{BTreeSet, HashSet};
use watchkeep_channel::message::Item;
use watchkeep_model::UnixMs;

#[derive(Debug, Default)]
pub(super) struct Lane {
    pub(super) due: BTreeSet<(UnixMs, DeliveryId)>,
    /// How many of `due` wait, or have waited, for the end of a person's quiet hours.
    pub(super) n_delayed: usize,
    pub(super) busy: usize,
    /// Episodes in messages that are being sent.
    pub(super) held: HashSet<Item>,
    pub(super) failing: bool,
    pub(super) budget: BudgetKey,
    /// Number of the queue's last message that was one of this lane. Lanes of one budget are served in this order.
    pub(super) served: u64,
}

impl Lane {
    pub(super) fn add(&mut self, delivery: &Delivery) {
        self.due.insert((delivery.next_at, delivery.id));
        self.n_delayed += usize::from(delivery.is_delayed());
    }

    pub(super) fn take_out(&mut self, delivery: &Delivery) {
        if self.due.remove(&(delivery.next_at, delivery.id)) {
            self.n_delayed -= usize::from(delivery.is_delayed());
        }
    }
}

/// See [`Delivery::lane`].
pub(crate) type LaneKey = (String, String);

pub(crate) fn lane_of(delivery: &Delivery) -> LaneKey {
    let (channel, to) = delivery.lane();
    (channel.to_owned(), to.to_owned())
}
