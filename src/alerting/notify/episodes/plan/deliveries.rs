//! Turns the notifications that a webhook causes into deliveries for the receiver's destinations.

use super::{Audience, Entry, Plan, PlanInput, Planner};
use crate::{
    audience::destination::{Destination, OnCallChoice, in_parts, record_start},
    record::{delivery::Delivery, episode::expiry},
};
use watchkeep_channel::{
    alert::{Severity, Status},
    message::{Item, NotificationKind},
};

impl Planner<'_, '_> {
    pub(super) fn finish(mut self) -> Plan {
        use NotificationKind::{Firing, Repeat, Resolved};
        let receiver = &self.input.submission.receiver;
        let entries = std::mem::take(&mut self.entries);
        for audience in [Audience::All, Audience::Misled, Audience::Overtaken, Audience::Added] {
            let of_audience = entries.iter().filter(|it| it.audience == audience);
            let (ended, firing): (Vec<_>, Vec<_>) = of_audience.partition(|it| it.kind == Resolved);
            let begun = firing.iter().filter(|it| it.kind == Firing).map(|it| it.item);
            let begun: Vec<Item> = begun.collect();
            self.queue(if begun.is_empty() { Repeat } else { Firing }, audience, &firing);
            let is_added = audience == Audience::Added;
            let reached = self
                .input
                .destinations
                .iter()
                .filter(|it| !is_added || it.chosen != OnCallChoice::OnCall);
            for entry in &firing {
                self.episodes.update(entry.item.fingerprint, |it| {
                    record_start(it, receiver, reached.clone())
                });
            }
            self.queue(Resolved, audience, &ended);
            self.plan.begun.extend(begun.into_iter().filter(|_| !is_added));
        }
        self.plan
    }

    /// One delivery for each destination, or several where its messages cannot name so many alerts: the worst first.
    fn queue(&mut self, kind: NotificationKind, audience: Audience, entries: &[&Entry<'_>]) {
        let PlanInput { submission, destinations, .. } = self.input;
        let now = self.now();
        let mut items: Vec<_> =
            entries.iter().map(|it| (Severity::of(&it.alert.labels), it.item)).collect();
        items.sort_unstable();
        items.dedup();
        let Some(&(worst, _)) = items.first() else { return };
        let items: Vec<Item> = items.into_iter().map(|(_, item)| item).collect();
        let expires_at = entries.iter().map(|it| expiry(it.alert, now)).max().unwrap_or(now);
        let delivery = |destination: &Destination, items| Delivery {
            about: kind,
            group_labels: submission.webhook.group_labels.clone(),
            truncated_alerts: submission.webhook.truncated_alerts,
            expires_at,
            ..destination.delivery(&submission.receiver, items, now)
        };
        let is_end = kind == NotificationKind::Resolved;
        if destinations.iter().all(|it| !is_end && !it.is_current()) {
            return self.plan.unreachable.push(delivery(&Destination::default(), items));
        }
        for destination in destinations.iter().filter(|it| !is_end || it.send_resolved) {
            let was_sent = |status| submission.was_sent_to(destination, status);
            let selected = match (audience, is_end) {
                (Audience::All | Audience::Added, _)
                    if was_sent(if is_end { Status::Resolved } else { Status::Firing }) =>
                {
                    continue;
                }
                (Audience::Added, _) => {
                    let is_added = |item: &Item| {
                        self.episodes
                            .get(*item)
                            .is_some_and(|it| destination.is_added(&submission.receiver, it))
                    };
                    items.iter().copied().filter(is_added).collect()
                }
                (Audience::All | Audience::Overtaken, _) => {
                    destination
                        .select(kind, &submission.receiver, &items, |it| self.episodes.get(it))
                }
                (Audience::Misled, true)
                    if was_sent(Status::Firing) && !was_sent(Status::Resolved) =>
                {
                    items.clone()
                }
                (Audience::Misled, false) if was_sent(Status::Resolved) => items.clone(),
                (Audience::Misled, _) => continue,
            };
            self.plan.deliveries.extend(in_parts(
                destination,
                &delivery(destination, selected),
                worst,
            ));
        }
    }
}
