//! One lane: what waits, or is being sent, to a channel, or to one of its recipients.

use super::choice::DIGESTS;
use crate::sending::{
    delivery::{Delivery, DeliveryId},
    schedule::Tuning,
};
use std::collections::{BTreeSet, HashSet};
use watchkeep_channel::{
    message::Item,
    rate_limit::{RateLimit, SendWindow},
};
use watchkeep_model::UnixMs;

#[derive(Debug, Default)]
pub(super) struct Lane {
    pub(super) due: BTreeSet<(UnixMs, DeliveryId)>,
    /// Those of `due` that wait, or have waited, for the end of somebody's quiet hours.
    pub(super) n_put_off: usize,
    pub(super) busy: usize,
    /// Episodes being told.
    pub(super) held: HashSet<Item>,
    pub(super) failing: bool,
    pub(super) blocked_until: UnixMs,
    pub(super) rate_limit: Option<RateLimit>,
    pub(super) sent: SendWindow,
    /// What may go this minute has gone.
    pub(super) full_until: UnixMs,
}

impl Lane {
    pub(super) fn closed_until(&self) -> UnixMs {
        self.blocked_until.max(self.full_until)
    }

    pub(super) fn add(&mut self, delivery: &Delivery) {
        self.due.insert((delivery.next_at, delivery.id));
        self.n_put_off += usize::from(delivery.is_put_off());
    }

    /// One message more has gone to a service that takes only so many, and says when the next may.
    pub(super) fn count(&mut self, rate_limit: RateLimit, now: UnixMs, tuning: &Tuning) {
        self.sent.add(now);
        // The last ones of a minute wait for each other, so that they are few.
        let gather = u64::try_from(tuning.gather.as_millis()).unwrap_or(u64::MAX);
        let gathered =
            (self.sent.left(rate_limit, now) <= DIGESTS).then_some(UnixMs(now.0 + gather));
        let gap = (rate_limit.gap_ms > 0).then_some(UnixMs(now.0 + rate_limit.gap_ms));
        let next = self.sent.free_at(rate_limit, now).max(gathered).max(gap);
        self.full_until = next.unwrap_or_default();
    }

    pub(super) fn take_out(&mut self, delivery: &Delivery) {
        if self.due.remove(&(delivery.next_at, delivery.id)) {
            self.n_put_off -= usize::from(delivery.is_put_off());
        }
    }
}

/// See [`Delivery::lane`].
pub(crate) type LaneKey = (String, String);

pub(crate) fn lane_of(delivery: &Delivery) -> LaneKey {
    let (channel, to) = delivery.lane();
    (channel.to_owned(), to.to_owned())
}
