//! Connects the leader's intake to its sender. If a new delivery can go at once, its first attempt is written
//! together with it, which saves a write. After a crash the next leader finds an attempt with an unknown outcome,
//! as it would after any crash during sending.

use super::{queue::lane_of, term::SendingTerm};
use crate::record::delivery::{Delivery, DeliveryId};
use std::{
    collections::HashMap,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_model::UnixMs;

/// The active sender, if this node leads.
#[derive(Default)]
pub(crate) struct LeadingSender(Mutex<Option<Arc<SendingTerm>>>);

/// The sender is active until this is dropped.
pub(crate) struct ActiveTerm<'a>(&'a LeadingSender);

impl LeadingSender {
    pub(crate) fn open(&self, sending: Arc<SendingTerm>) -> ActiveTerm<'_> {
        *self.lock() = Some(sending);
        ActiveTerm(self)
    }

    pub(crate) fn sending(&self) -> Option<Arc<SendingTerm>> {
        self.lock().clone()
    }

    fn lock(&self) -> MutexGuard<'_, Option<Arc<SendingTerm>>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Drop for ActiveTerm<'_> {
    fn drop(&mut self) {
        *self.0.lock() = None;
    }
}

/// Begins those of new deliveries that can go at once. They have to be written under the fence, and
/// forgotten by [`SendingTerm::forget`] where that fails.
pub(crate) fn begin(sending: &SendingTerm, new: &mut [Delivery]) -> Vec<DeliveryId> {
    let now = UnixMs(now_unix_ms());
    let queue = sending.queue();
    let mut room = queue.room(&sending.tuning);
    let mut ahead = HashMap::new();
    let mut begun = Vec::new();
    for delivery in new.iter_mut().filter(|it| it.next_at <= now && it.person.is_none()) {
        let before = ahead.entry(lane_of(delivery)).or_insert(0);
        if room == 0
            || sending.may_gather(delivery)
            || !queue.is_free_for(delivery, *before, &sending.tuning)
        {
            continue;
        }
        (room, *before) = (room - 1, *before + 1);
        delivery.begin(now, sending.cluster.node(), sending.term);
        begun.push(delivery.id);
    }
    drop(queue);
    sending.note_begun(&begun);
    begun
}
