//! The leader's in-memory copy of the queue, which decides which delivery may be sent now. Pure; only the rows in the
//! store are durable.
//!
//! Each channel, or each recipient of a channel with several, has its own lane, so that one that hangs delays no other.
//! Two deliveries in a lane that share an alert are never sent concurrently, and the earlier episode is tried first.
//!
//! Lanes that lead to one robot or account share its rate limit. When more is due there than can go singly in this
//! minute, it goes as digests, the worst first; the last few messages of a minute are kept for them. What has waited
//! for the end of a person's quiet hours goes as a digest, too. Bulk deliveries get what urgent ones leave of the limit.

mod budget;
mod choice;
mod lane;
mod priority;

pub(crate) use lane::{LaneKey, lane_of};
pub(crate) use priority::Priority;

use super::schedule::Tuning;
use crate::record::delivery::{Delivery, DeliveryId};
use budget::{Budget, BudgetKey};
use lane::Lane;
use std::collections::{BTreeMap, HashMap};
use watchkeep_channel::{
    Account,
    alert::Severity,
    message::Item,
    outcome::Class,
    rate_limit::{Quota, RateLimit, SendWindow, Side},
    {self as channel},
};
use watchkeep_model::{Revision, UnixMs};

#[derive(Debug, Clone)]
struct Entry {
    delivery: Delivery,
    revision: Revision,
    busy: bool,
    /// The severity of its worst alert.
    severity: Severity,
    priority: Priority,
    /// See [`Queue::gather`].
    gathers: bool,
    /// The earlier episodes' deliveries that it has let go first since its last attempt.
    yielded_to: Vec<DeliveryId>,
}

/// All deliveries that are not finished.
#[derive(Debug, Default)]
pub(crate) struct Queue {
    entries: BTreeMap<DeliveryId, Entry>,
    lanes: HashMap<LaneKey, Lane>,
    budgets: HashMap<BudgetKey, Budget>,
    /// By channel; only of those with a rate limit.
    accounts: HashMap<String, Account>,
    /// The urgent digests that are being merged, each with the budget that it will need.
    urgent_merges: HashMap<DeliveryId, BudgetKey>,
    /// Messages that were started.
    n_served: u64,
    busy: usize,
    /// Entries that send a new message rather than edit one.
    n_new: usize,
    /// This sender's share of each service's rate limit.
    quota: Quota,
}

/// What to do next.
#[derive(Debug, Clone, PartialEq)]
pub(crate) enum Task {
    /// Send this one.
    Send(Box<Delivery>, Revision),
    /// Merge all of them into the first.
    Merge(Vec<(Delivery, Revision)>),
    /// End it without an attempt: its fallback is due while the service blocks us, or the service accepted it and
    /// later reported that it was not delivered ([`super::requeue`]).
    GiveUp(Box<Delivery>, Revision),
}

/// Pictures are sent only while a minute has fewer messages than this, which allows two pictures.
const PICTURE_THRESHOLD: usize = 4;

impl Queue {
    /// Says which part of each service's limit may be used.
    pub(crate) const fn set_quota(&mut self, quota: Quota) {
        self.quota = quota;
    }

    /// Must be known before a delivery of the channel is put.
    pub(crate) fn set_account(&mut self, channel: &str, account: Account) {
        self.accounts.insert(channel.to_owned(), account);
    }

    fn budget_key(&self, (channel, to): &LaneKey) -> BudgetKey {
        match self.accounts.get(channel) {
            None => (channel.clone(), to.clone()),
            Some(Account { id, per_recipient: true }) => (id.clone(), to.clone()),
            Some(Account { id, per_recipient: false }) => (id.clone(), String::new()),
        }
    }

    fn closed_until(&self, lane: &Lane) -> UnixMs {
        self.budgets.get(&lane.budget).map(Budget::closed_until).unwrap_or_default()
    }

    /// Restores the sends of the last minute, by an earlier leader or by this one before it stopped.
    pub(crate) fn restore_sent(
        &mut self,
        sent: HashMap<LaneKey, (RateLimit, SendWindow)>,
        now: UnixMs,
    ) {
        for (key, (rate_limit, sent)) in sent {
            let key = self.budget_key(&key);
            let budget = self.budgets.entry(key).or_default();
            budget.rate_limit = Some(rate_limit);
            budget.sent.extend(sent);
            budget.full_until =
                budget.sent.free_at(self.quota.of(rate_limit), now).unwrap_or_default();
        }
    }

    /// Whether it is being sent or merged.
    pub(crate) fn is_busy(&self, id: DeliveryId) -> bool {
        self.entries.get(&id).is_some_and(|entry| entry.busy)
    }

    /// Adds or replaces a delivery. One that is being sent is left alone until its sender releases it.
    pub(crate) fn put(&mut self, delivery: Delivery, revision: Revision, severity: Severity) {
        if self.is_busy(delivery.id) {
            return;
        }
        self.remove(delivery.id);
        let own = lane_of(&delivery);
        let rate_limit = channel::rate_limit(&delivery.kind);
        // A channel that has become a webhook no longer draws on the account that it had.
        let key = if rate_limit.is_some() { self.budget_key(&own) } else { own };
        let budget = self.budgets.entry(key.clone()).or_default();
        budget.rate_limit = rate_limit;
        if delivery.last_outcome().is_some_and(|outcome| outcome.class == Class::Limited) {
            budget.blocked_until = budget.blocked_until.max(delivery.next_at);
        }
        let lane = self.lanes.entry(lane_of(&delivery)).or_default();
        lane.budget = key;
        lane.add(&delivery);
        self.n_new += usize::from(delivery.changes.is_none());
        self.entries.insert(
            delivery.id,
            Entry {
                delivery,
                revision,
                busy: false,
                severity,
                priority: Priority::Urgent,
                gathers: false,
                yielded_to: Vec::new(),
            },
        );
    }

    /// A delivery that was just put is urgent.
    pub(crate) fn set_priority(&mut self, id: DeliveryId, priority: Priority) {
        if let Some(entry) = self.entries.get_mut(&id) {
            entry.priority = priority;
        }
    }

    /// Holds a delivery back. When it is due, it takes along the others of its lane that are held back like this.
    pub(crate) fn gather(&mut self, id: DeliveryId, until: UnixMs) {
        let Some(entry) = self.entries.get_mut(&id).filter(|entry| !entry.busy) else { return };
        let Some(lane) = self.lanes.get_mut(&lane_of(&entry.delivery)) else { return };
        lane.take_out(&entry.delivery);
        (entry.gathers, entry.delivery.next_at) = (true, until.max(entry.delivery.next_at));
        lane.add(&entry.delivery);
    }

    /// The row is gone.
    pub(crate) fn remove(&mut self, id: DeliveryId) {
        if self.entries.get(&id).is_none_or(|entry| entry.busy) {
            return;
        }
        let Some(Entry { delivery, .. }) = self.entries.remove(&id) else { return };
        self.n_new -= usize::from(delivery.changes.is_none());
        if let Some(lane) = self.lanes.get_mut(&lane_of(&delivery)) {
            lane.take_out(&delivery);
            let is_idle = lane.due.is_empty() && lane.busy == 0 && !lane.failing;
            if is_idle && self.budgets.get(&lane.budget).is_none_or(|it| it.rate_limit.is_none()) {
                self.budgets.remove(&lane.budget);
                self.lanes.remove(&lane_of(&delivery));
            }
        }
    }

    /// The next task that is due, marked as being done.
    pub(crate) fn take(&mut self, now: UnixMs, tuning: &Tuning) -> Option<Task> {
        if self.busy >= tuning.in_flight {
            return None;
        }
        let waiting = self.lanes.iter().filter(|(_, lane)| !lane.due.is_empty());
        let mut lanes: Vec<_> = waiting
            .map(|(key, lane)| (self.priority(lane, now), lane.served, key.clone()))
            .collect();
        lanes.sort_unstable();
        lanes.iter().find_map(|(.., lane)| self.take_from(lane, now, tuning))
    }

    /// Whether a new delivery would go at once, with `ahead` others before it in its lane. Never for a rate-limited
    /// service, where that is known only when it is next in line.
    pub(crate) fn is_free_for(&self, new: &Delivery, ahead: usize, tuning: &Tuning) -> bool {
        let is_free = |lane: &Lane| {
            let is_open = !lane.failing && self.closed_until(lane) <= new.next_at;
            is_open && lane.due.is_empty() && lane.busy + ahead < tuning.per_channel
        };
        channel::rate_limit(&new.kind).is_none()
            && self.lanes.get(&lane_of(new)).map_or(ahead < tuning.per_channel, is_free)
    }

    /// How many more may be sent at the same time.
    pub(crate) const fn room(&self, tuning: &Tuning) -> usize {
        tuning.in_flight.saturating_sub(self.busy)
    }

    fn start(&mut self, id: DeliveryId) -> Option<(Delivery, Revision)> {
        let entry = self.entries.get_mut(&id)?;
        let lane = self.lanes.get_mut(&lane_of(&entry.delivery))?;
        entry.busy = true;
        lane.take_out(&entry.delivery);
        for item in &entry.delivery.items {
            *lane.held.entry(item.fingerprint).or_default() += 1;
        }
        lane.busy += 1;
        self.busy += 1;
        Some((entry.delivery.clone(), entry.revision))
    }

    /// Marks the task on `id` as finished; `ended` is the outcome of its attempt, if there was one. The caller must
    /// put the current row into the queue again.
    pub(crate) fn release(&mut self, id: DeliveryId, ended: Option<Class>) {
        let Some(entry) = self.entries.get_mut(&id).filter(|entry| entry.busy) else { return };
        entry.busy = false;
        self.busy -= 1;
        self.urgent_merges.remove(&id);
        let key = lane_of(&entry.delivery);
        let items = entry.delivery.items.clone();
        if let Some(lane) = self.lanes.get_mut(&key) {
            lane.busy -= 1;
            for item in &items {
                let others = lane.held.remove(&item.fingerprint).filter(|n| *n > 1);
                lane.held.extend(others.map(|n| (item.fingerprint, n - 1)));
            }
            if let Some(class) = ended {
                let was_failing = lane.failing;
                lane.failing = !class.is_success() && class != Class::Rejected;
                if was_failing && class.is_success() {
                    make_due(lane, &mut self.entries);
                }
            }
        }
        self.remove(id);
    }

    /// Whether a picture may follow the message of `delivery` as a separate message, and counts it if so. A new
    /// leader cannot learn of pictures from the attempts. So they must fit in the margin between our rate limit and
    /// the service's, and a node without quorum sends none.
    pub(crate) fn has_room_for_picture(&mut self, delivery: &Delivery, now: UnixMs) -> bool {
        let quota = self.quota;
        let key = self.budget_key(&lane_of(delivery));
        let Some(budget) = self.budgets.get_mut(&key) else { return false };
        let Some(rate_limit) = budget.rate_limit.map(|whole| quota.of(whole)) else { return true };
        let has_room = quota.side == Side::Together
            && rate_limit.per_minute - budget.sent.left(rate_limit, now) < PICTURE_THRESHOLD;
        if has_room {
            budget.sent.add(now);
        }
        has_room
    }

    /// The waiting deliveries of the same lane, each with its episodes that come before one of `items`.
    pub(crate) fn before(
        &self,
        of: &Delivery,
        items: impl Iterator<Item = Item>,
    ) -> BTreeMap<DeliveryId, Vec<Item>> {
        let mut found = BTreeMap::<_, Vec<_>>::new();
        if let Some(lane) = self.lanes.get(&lane_of(of)) {
            items
                .flat_map(|it| lane.before(it))
                .for_each(|(item, id)| found.entry(id).or_default().push(item));
        }
        found
    }

    /// When something may become due; `None` = nothing waits.
    pub(crate) fn next_at(&self, tuning: &Tuning) -> Option<UnixMs> {
        if self.busy >= tuning.in_flight {
            return None;
        }
        let lanes = self
            .lanes
            .values()
            .filter(|lane| lane.busy < tuning.per_channel && !(lane.failing && lane.busy > 0));
        lanes.filter_map(|lane| Some(lane.due.first()?.0.max(self.closed_until(lane)))).min()
    }

    /// The number of unfinished deliveries, and the oldest that is not delayed by quiet hours. Edits of sent messages
    /// do not count.
    pub(crate) fn depth(&self) -> (usize, Option<DeliveryId>) {
        let is_late = |it: &&Delivery| it.changes.is_none() && !it.is_delayed();
        let late = self.entries.values().map(|entry| &entry.delivery).find(is_late);
        (self.n_new, late.map(|delivery| delivery.id))
    }
}

/// Makes a lane's retries due at once, because its channel works again.
fn make_due(lane: &mut Lane, entries: &mut BTreeMap<DeliveryId, Entry>) {
    for (at, id) in std::mem::take(&mut lane.due) {
        let was_tried = |it: &&mut Entry| it.delivery.n_attempts > 0 && !it.delivery.is_uncertain();
        let tried = entries.get_mut(&id).filter(was_tried);
        let at = tried.map_or(at, |entry| {
            entry.delivery.next_at = at.min(entry.delivery.created);
            entry.delivery.next_at
        });
        lane.due.insert((at, id));
    }
}

#[cfg(test)]
mod tests;
