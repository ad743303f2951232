//! One way to somebody: a channel, and a recipient where it has several.

use crate::record::{
    delivery::{Delivery, DeliveryId},
    episode::{Episode, expiry},
    person::{InPerson, Quiet},
};
use watchkeep_channel::{
    alert::Severity,
    message::{Item, NotificationKind},
};
use watchkeep_model::{UnixMs, label::Labels};

/// A channel of the receiver.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Destination {
    /// Name of the channel.
    pub channel: String,
    /// `spec.type` of it.
    pub kind: String,
    /// One of its recipients; empty for channels that have none.
    pub to: String,
    /// Whether it is told of resolved alerts.
    pub send_resolved: bool,
    /// Why it is a way of the receiver.
    pub chosen: OnCallChoice,
    /// Who is reached by it, where that is known.
    pub person: Option<Box<InPerson>>,
    /// They are left in peace.
    pub quiet: Option<Quiet>,
    /// Given up after so long, since another way follows.
    pub lasts_ms: Option<u64>,
}

/// Why something is a way of a receiver.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum OnCallChoice {
    /// It is declared so.
    #[default]
    Always,
    /// It leads to whoever is on call.
    OnCall,
    /// It leads to somebody who was, and hears of the end of what they were told.
    WasOnCall,
}

impl Destination {
    /// The contact to whom it leads because they are, or were, on call.
    #[must_use]
    pub fn on_call(&self) -> Option<&str> {
        let person = self.person.as_deref().filter(|_| self.chosen != OnCallChoice::Always)?;
        Some(&person.contact)
    }

    /// Those of `items` that it is notified of. A person who is or was on call gets only the ends of what they got.
    pub(crate) fn select<'e>(
        &self,
        kind: NotificationKind,
        receiver: &str,
        items: &[Item],
        episode: impl Fn(Item) -> Option<&'e Episode>,
    ) -> Vec<Item> {
        let is_notified = |item: &Item| match (kind, self.on_call()) {
            (_, None) => true,
            (NotificationKind::Resolved, Some(contact)) => {
                episode(*item).is_some_and(|it| it.has_contact(receiver, contact))
            }
            (_, Some(_)) => self.chosen == OnCallChoice::OnCall,
        };
        items.iter().copied().filter(is_notified).collect()
    }

    /// A message over it, about alerts that are at worst so severe: it waits while whoever gets it is left
    /// in peace.
    pub(crate) fn in_person(&self, mut delivery: Delivery, worst: Severity) -> Delivery {
        delivery.person.clone_from(&self.person);
        // Of an end nobody else on call has to hear: they do not know what began.
        let is_passed_on =
            delivery.about != NotificationKind::Resolved || self.chosen == OnCallChoice::Always;
        if let Some(lasts_ms) = self.lasts_ms.filter(|_| is_passed_on) {
            let last = delivery.next_at.0.saturating_add(lasts_ms);
            delivery.expires_at = delivery.expires_at.min(UnixMs(last));
        }
        let until =
            self.quiet.and_then(|quiet| quiet.holds(worst)).filter(|it| *it > delivery.next_at);
        if let (Some(until), Some(person)) = (until, delivery.person.as_mut()) {
            let waits_ms = until.since(delivery.next_at);
            delivery.expires_at = UnixMs(delivery.expires_at.0.saturating_add(waits_ms));
            delivery.next_at = until;
            person.quiet_until = Some(until);
        }
        delivery
    }

    /// What `failed` says, over this way and from the first attempt on.
    pub(crate) fn in_place_of(
        &self,
        failed: &Delivery,
        expires_at: UnixMs,
        now: UnixMs,
    ) -> Delivery {
        Delivery {
            id: DeliveryId::mint(now),
            created: now,
            channel: self.channel.clone(),
            kind: self.kind.clone(),
            to: self.to.clone(),
            expires_at,
            next_at: now,
            n_attempts: 0,
            attempts: Vec::new(),
            ..failed.clone()
        }
    }

    /// `failed` over this way, as the next for the same person or rotation. A delivery is passed on at its first soft
    /// refusal and again at its end: the same id makes that one message.
    pub(crate) fn following(
        &self,
        failed: &Delivery,
        episodes: &[Episode],
        now: UnixMs,
    ) -> Option<Delivery> {
        let worst = episodes.iter().map(|episode| Severity::of(&episode.alert.labels)).min()?;
        let expires_at = episodes.iter().map(|episode| expiry(&episode.alert, now)).max()?;
        let id = failed.id.successor();
        Some(self.in_person(Delivery { id, ..self.in_place_of(failed, expires_at, now) }, worst))
    }

    /// A message that these fire, tried once; the schedule is for whoever queues it.
    pub(crate) fn delivery(&self, receiver: &str, items: Vec<Item>, now: UnixMs) -> Delivery {
        Delivery {
            id: DeliveryId::mint(now),
            created: now,
            receiver: receiver.to_owned(),
            channel: self.channel.clone(),
            kind: self.kind.clone(),
            to: self.to.clone(),
            about: NotificationKind::Firing,
            group_labels: Labels::new(),
            items,
            truncated_alerts: 0,
            merged: 0,
            omitted: 0,
            expires_at: now,
            next_at: now,
            n_attempts: 0,
            attempts: Vec::new(),
            local: false,
            person: None,
            changes: None,
        }
    }
}

/// One delivery to `destination`, or several where its messages cannot name so many alerts.
pub(crate) fn in_parts(
    destination: &Destination,
    whole: &Delivery,
    worst: Severity,
) -> Vec<Delivery> {
    let limit = watchkeep_channel::rate_limit(&destination.kind);
    let most = limit.map_or(whole.items.len(), |limit| limit.alerts_at_once).max(1);
    let part = |(n, items): (usize, &[Item])| {
        let (id, mut items) = (DeliveryId::mint(whole.created), items.to_vec());
        items.sort_unstable();
        let truncated_alerts = if n == 0 { whole.truncated_alerts } else { 0 };
        destination.in_person(Delivery { id, items, truncated_alerts, ..whole.clone() }, worst)
    };
    whole.items.chunks(most).enumerate().map(part).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_end_goes_over_the_next_channel_as_soon_as_a_beginning_does() {
        let given_up = |chosen| {
            let way = Destination { chosen, lasts_ms: Some(60_000), ..Destination::default() };
            let new = way.delivery("ops", Vec::new(), UnixMs(0));
            let end =
                Delivery { about: NotificationKind::Resolved, expires_at: UnixMs(900_000), ..new };
            way.in_person(end, Severity::Warning).expires_at
        };
        assert_eq!(given_up(OnCallChoice::Always), UnixMs(60_000));
        assert_eq!(given_up(OnCallChoice::OnCall), UnixMs(900_000), "nobody else knows what began");
    }
}
