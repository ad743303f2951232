//! Chooses a lane's next task: one message, or a digest of several.

use super::{Entry, Lane, LaneKey, Priority, Queue, Task};
use crate::{
    audience::admins::ADMINS,
    record::{
        delivery::{Delivery, DeliveryId},
        person::is_subscription,
    },
    sending::schedule::{Tuning, has_fallback},
};
use watchkeep_channel::{
    alert::Status,
    message::MAX_ITEMS,
    rate_limit::RateLimit,
    {self as channel},
};
use watchkeep_model::UnixMs;

/// Most deliveries merged at once.
const MERGED_AT_ONCE: usize = 100;
/// How many due deliveries of a lane are scanned for one that may go.
const MAX_SCANNED: usize = 32;
/// The last messages of a minute's rate limit are reserved for digests.
pub(super) const DIGESTS: usize = 4;

impl Queue {
    /// The next task of one lane that is due, marked as being done.
    pub(super) fn take_from(
        &mut self,
        key: &LaneKey,
        now: UnixMs,
        tuning: &Tuning,
    ) -> Option<Task> {
        if let Some(id) = self.refused(key).or_else(|| self.overdue(key, now)) {
            let (delivery, revision) = self.start(id)?;
            return Some(Task::GiveUp(Box::new(delivery), revision));
        }
        let quota = self.quota;
        let lane = self.lanes.get(key)?;
        let priority = self.priority(lane, now);
        // A digest is sent only after its merge is stored. Bulk must not use up the limit in between.
        if priority == Priority::Bulk && self.urgent_merges.values().any(|it| *it == lane.budget) {
            return None;
        }
        let budget = self.budgets.entry(lane.budget.clone()).or_default();
        // A failing channel is tried with one message at a time.
        let is_full = lane.busy >= tuning.per_channel || lane.failing && lane.busy > 0;
        if is_full || budget.closed_until() > now {
            return None;
        }
        let rate_limit = budget.rate_limit.map(|whole| quota.of(whole));
        let left = rate_limit.map(|rate_limit| (rate_limit, budget.sent.left(rate_limit, now)));
        let chosen = self.choose(lane, priority, left, now, tuning);
        if chosen.len() > 1 {
            if priority == Priority::Urgent {
                self.urgent_merges.insert(chosen[0], lane.budget.clone());
            }
            return Some(Task::Merge(chosen.into_iter().filter_map(|id| self.start(id)).collect()));
        }
        let next = self.in_order(key, *chosen.first()?)?;
        let (delivery, revision) = self.start(next)?;
        let lane = self.lanes.get_mut(key)?;
        self.n_served += 1;
        lane.served = self.n_served;
        if let (Some(budget), Some(rate_limit)) = (self.budgets.get_mut(&lane.budget), rate_limit) {
            budget.count(rate_limit, now, tuning);
        }
        Some(Task::Send(Box::new(delivery), revision))
    }

    /// A lane is urgent while an urgent delivery is due in it.
    pub(super) fn priority(&self, lane: &Lane, now: UnixMs) -> Priority {
        if self.due(lane, Priority::Urgent, now).next().is_some() {
            Priority::Urgent
        } else {
            Priority::Bulk
        }
    }

    fn due(
        &self,
        lane: &Lane,
        priority: Priority,
        now: UnixMs,
    ) -> impl Iterator<Item = DeliveryId> {
        let due = lane.due.iter().take_while(move |(at, _)| *at <= now).map(|(_, id)| *id);
        due.filter(move |id| self.entries.get(id).is_some_and(|it| it.priority == priority))
    }

    /// `id`, or first a delivery with an earlier episode of one of its alerts, due or not. That gets one attempt, so a
    /// message that the service refuses holds up no new outage. `None` while it has to wait for a message in flight.
    fn in_order(&mut self, key: &LaneKey, id: DeliveryId) -> Option<DeliveryId> {
        let lane = self.lanes.get(key)?;
        let entry = self.entries.get(&id)?;
        let earlier = entry.delivery.items.iter().flat_map(|it| lane.before(*it));
        let untried = earlier.filter(|(_, it)| *it != id && !entry.yielded_to.contains(it));
        let Some((_, first)) = untried.min() else { return Some(id) };
        lane.is_free_for(&self.entries.get(&first)?.delivery).then_some(())?;
        self.entries.get_mut(&id)?.yielded_to.push(first);
        Some(first)
    }

    /// The lane's next deliveries: several for a digest, or one. None if each shares an alert with a message in
    /// flight. `left` is the service's rate limit and the messages that remain this minute.
    fn choose(
        &self,
        lane: &Lane,
        priority: Priority,
        left: Option<(RateLimit, usize)>,
        now: UnixMs,
        tuning: &Tuning,
    ) -> Vec<DeliveryId> {
        let due = || self.due(lane, priority, now);
        let room = left.map_or(MAX_ITEMS, |(rate_limit, _)| rate_limit.alerts_at_once);
        // This scans all due deliveries, so do it only if some were delayed.
        if lane.n_delayed > 1 {
            let waited = |id: &DeliveryId| {
                self.entries.get(id).is_some_and(|entry| entry.delivery.is_delayed())
            };
            let morning = self.fitting(due().filter(waited), room);
            if morning.len() > 1 {
                return morning;
            }
        }
        let gathered = due().next().map(|first| self.gathered(lane, first)).unwrap_or_default();
        let gathered = self.fitting(gathered.into_iter(), room);
        if gathered.len() > 1 {
            return gathered;
        }
        let backlog = if lane.failing { tuning.merge_failing } else { tuning.merge_any };
        let mut first: Vec<DeliveryId> = due().take(MAX_SCANNED).collect();
        let digest = match left {
            Some((rate_limit, left))
                if lane.failing || self.is_crowded(lane, rate_limit, left, now) =>
            {
                first = self.worst_first(due());
                self.fitting(first.iter().copied(), rate_limit.alerts_at_once)
            }
            None if due().nth(backlog.saturating_sub(1)).is_some() => {
                self.fitting(due(), MAX_ITEMS)
            }
            _ => Vec::new(),
        };
        if digest.len() > 1 {
            return digest;
        }
        let is_free =
            |id: &DeliveryId| self.entries.get(id).is_some_and(|it| lane.is_free_for(&it.delivery));
        first.into_iter().take(MAX_SCANNED).find(is_free).into_iter().collect()
    }

    /// `first` and the deliveries that it waited for, due or not; empty unless it [gathers](Queue::gather).
    fn gathered(&self, lane: &Lane, first: DeliveryId) -> Vec<DeliveryId> {
        let kind = |id: DeliveryId| {
            let delivery = &self.entries.get(&id).filter(|entry| entry.gathers)?.delivery;
            Some((&delivery.receiver, delivery.status()))
        };
        let Some(wanted) = kind(first) else { return Vec::new() };
        lane.due.iter().map(|(_, id)| *id).filter(|id| kind(*id) == Some(wanted)).collect()
    }

    /// Whether more is due at the lane's account than can go singly among the messages that are `left` this minute.
    fn is_crowded(&self, lane: &Lane, rate_limit: RateLimit, left: usize, now: UnixMs) -> bool {
        let singles = left.saturating_sub(DIGESTS);
        // With a gap between messages, the last of many would wait too long.
        let singles = if rate_limit.gap_ms > 0 { singles.min(DIGESTS) } else { singles };
        let sharing = self.lanes.values().filter(|other| other.budget == lane.budget);
        let mut due = sharing.flat_map(|other| other.due.iter().take_while(|(at, _)| *at <= now));
        due.nth(singles).is_some()
    }

    fn n_alerts(&self, id: DeliveryId) -> usize {
        self.entries.get(&id).map_or(0, |entry| entry.delivery.items.len())
    }

    /// One that was refused after it had been taken: it comes before all others.
    fn refused(&self, key: &LaneKey) -> Option<DeliveryId> {
        let (_, id) = self.lanes.get(key)?.due.first()?;
        self.entries.get(id)?.delivery.refusal().map(|_| *id)
    }

    /// A delivery whose fallback is due while the service has asked us to wait.
    fn overdue(&self, key: &LaneKey, now: UnixMs) -> Option<DeliveryId> {
        let lane = self.lanes.get(key)?;
        self.budgets.get(&lane.budget).filter(|budget| budget.blocked_until > now)?;
        let is_overdue = |it: &Delivery| it.expires_at <= now && has_fallback(it);
        let mut waiting = lane.due.iter().map(|(_, id)| *id);
        waiting.find(|id| self.entries.get(id).is_some_and(|entry| is_overdue(&entry.delivery)))
    }

    /// Orders by: new messages before edits, firing before resolved, severity, arrival.
    pub(super) fn worst_first(&self, due: impl Iterator<Item = DeliveryId>) -> Vec<DeliveryId> {
        let mut ids: Vec<DeliveryId> = due.collect();
        ids.sort_by_key(|id| {
            let entry = self.entries.get(id);
            entry.map(|entry| {
                let Entry { delivery, severity, .. } = entry;
                (delivery.changes.is_some(), delivery.status() == Status::Resolved, *severity)
            })
        });
        ids
    }

    /// The first of them that one message has `room` for. Only deliveries are merged whose failure has the same
    /// consequence, and one that was refused takes no new one down with it. A change of a message is never merged.
    fn fitting(&self, due: impl Iterator<Item = DeliveryId>, mut room: usize) -> Vec<DeliveryId> {
        let fits = |id: DeliveryId| {
            room = room.checked_sub(self.n_alerts(id))?;
            Some(id)
        };
        let mut first = None;
        let belongs = |id: &DeliveryId| {
            let new = self.entries.get(id).map(|entry| &entry.delivery);
            new.filter(|it| it.changes.is_none()).is_some_and(|it| {
                let is_separate = has_fallback(it) || is_subscription(&it.receiver);
                let followed = is_separate.then_some(it.receiver.as_str());
                // A paid message has few attempts, and is dropped when its alerts end: no other shares that.
                let is_paid_retry = channel::is_paid(&it.kind) && it.n_attempts > 0;
                let paid_retry = is_paid_retry.then(|| it.status());
                let group = (followed, it.was_soft_refused(), it.receiver == ADMINS, paid_retry);
                *first.get_or_insert(group) == group
            })
        };
        due.filter(belongs).take(MERGED_AT_ONCE).map_while(fits).collect()
    }
}
