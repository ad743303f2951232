//! A destination: a channel, plus one recipient if the channel has several.

use crate::record::{
    delivery::{Delivery, DeliveryId},
    episode::{Episode, expiry},
    person::{InPerson, Quiet},
};
use watchkeep_channel::{
    alert::Severity,
    message::{Item, NotificationKind},
};
use watchkeep_model::{UnixMs, cluster::DeclaredState, label::Labels, spec::Channel};

/// A channel of the receiver.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Destination {
    /// Name of the channel.
    pub channel: String,
    /// The channel's `spec.type`.
    pub kind: String,
    /// One of its recipients; empty for channels that have none.
    pub to: String,
    /// Whether it is notified of resolved alerts.
    pub send_resolved: bool,
    /// Why it is a destination of the receiver.
    pub chosen: OnCallChoice,
    /// The person it reaches, if known.
    pub person: Option<Box<InPerson>>,
    /// Set during that person's quiet hours.
    pub quiet: Option<Quiet>,
    /// If a fallback follows, how long this destination is tried.
    pub lasts_ms: Option<u64>,
}

/// Why a receiver has a destination.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum OnCallChoice {
    /// It is declared so.
    #[default]
    Always,
    /// It reaches the person on call.
    OnCall,
    /// It reaches one of its contacts, or a member of one of its teams.
    Named,
    /// It reaches a person who was on call or named, and who gets the resolutions of the alerts they were notified of.
    WasOnCall,
    /// Likewise a channel that the receiver no longer has, or a fallback.
    FormerChannel,
}

impl Destination {
    /// The contact whose own channel it is.
    #[must_use]
    pub fn contact(&self) -> Option<&str> {
        let is_chosen = matches!(
            self.chosen,
            OnCallChoice::OnCall | OnCallChoice::Named | OnCallChoice::WasOnCall
        );
        let person = self.person.as_deref().filter(|_| is_chosen)?;
        Some(&person.contact)
    }

    /// Whether it gets what fires, and not only ends.
    pub(crate) const fn is_current(&self) -> bool {
        matches!(self.chosen, OnCallChoice::Always | OnCallChoice::OnCall | OnCallChoice::Named)
    }

    /// Whether both lead to the same chat, phone or mailbox. Another mail server is no substitute, since it may fail alone.
    pub(crate) fn is_same(&self, other: &Self, state: &DeclaredState) -> bool {
        if self.kind == "mail" && other.kind == "mail" {
            let server = |it: &Self| state.spec::<Channel>(&it.channel).map(Channel::endpoint);
            return self.to.eq_ignore_ascii_case(&other.to) && server(self) == server(other);
        }
        (&self.channel, &self.to) == (&other.channel, &other.to)
    }

    /// Whether it is a channel or person that the receiver has gained since it was notified of `episode`.
    pub(crate) fn is_added(&self, receiver: &str, episode: &Episode) -> bool {
        match (self.chosen, self.contact()) {
            (OnCallChoice::Always, _) => {
                episode.has_channel(receiver, &self.channel) == Some(false)
            }
            (OnCallChoice::Named, Some(contact)) => !episode.has_contact(receiver, contact),
            _ => false,
        }
    }

    /// Selects the `items` to notify it of. It gets only the ends of alerts whose start it got.
    pub(crate) fn select<'e>(
        &self,
        kind: NotificationKind,
        receiver: &str,
        items: &[Item],
        episode: impl Fn(Item) -> Option<&'e Episode>,
    ) -> Vec<Item> {
        let is_notified = |item: &Item| match (kind, self.contact()) {
            (NotificationKind::Resolved, None) => episode(*item)
                .and_then(|it| it.has_channel(receiver, &self.channel))
                .unwrap_or(self.is_current()),
            (NotificationKind::Resolved, Some(contact)) => {
                episode(*item).is_some_and(|it| it.has_contact(receiver, contact))
            }
            _ => self.is_current(),
        };
        items.iter().copied().filter(is_notified).collect()
    }

    /// Addresses `delivery` to this destination's person. During their quiet hours it is delayed, unless `worst` is
    /// severe enough.
    pub(crate) fn in_person(&self, mut delivery: Delivery, worst: Severity) -> Delivery {
        delivery.person.clone_from(&self.person);
        // A resolution is not passed on to others on call, because they never saw the alert.
        let is_passed_on = delivery.about != NotificationKind::Resolved
            || matches!(self.chosen, OnCallChoice::Always | OnCallChoice::Named);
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

    /// A copy of `failed` for this destination, with no attempts yet.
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

    /// The delivery that replaces `failed` over this destination, for the same person or rotation. A delivery is passed
    /// on at its first soft refusal and again when it fails; both get the same id, so only one message is sent.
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

    /// A firing notification for `items` that is tried once. The caller sets a longer schedule.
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

/// Records who is notified that `episode` fires, so that the same people and channels get its end.
pub(crate) fn record_start<'a>(
    episode: &mut Episode,
    receiver: &str,
    destinations: impl IntoIterator<Item = &'a Destination>,
) {
    let mut channels = Vec::new();
    for destination in destinations.into_iter().filter(|it| it.is_current()) {
        match destination.contact() {
            Some(contact) => episode.add_contact(receiver, contact),
            None => channels.push(destination.channel.clone()),
        }
    }
    episode.channels.entry(receiver.to_owned()).or_default().extend(channels);
}

/// One delivery to `destination`, or several where its messages cannot name so many alerts.
pub(crate) fn in_parts(
    destination: &Destination,
    whole: &Delivery,
    worst: Severity,
) -> Vec<Delivery> {
    let limit = watchkeep_channel::rate_limit(&destination.kind);
    let max_items = limit.map_or(whole.items.len(), |limit| limit.alerts_at_once).max(1);
    let part = |(n, items): (usize, &[Item])| {
        let id = DeliveryId::mint(whole.created);
        let mut items = items.to_vec();
        items.sort_unstable();
        let truncated_alerts = if n == 0 { whole.truncated_alerts } else { 0 };
        destination.in_person(Delivery { id, items, truncated_alerts, ..whole.clone() }, worst)
    };
    whole.items.chunks(max_items).enumerate().map(part).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_resolution_falls_back_as_soon_as_a_firing_does() {
        let given_up = |chosen| {
            let destination =
                Destination { chosen, lasts_ms: Some(60_000), ..Destination::default() };
            let new = destination.delivery("ops", Vec::new(), UnixMs(0));
            let end =
                Delivery { about: NotificationKind::Resolved, expires_at: UnixMs(900_000), ..new };
            destination.in_person(end, Severity::Warning).expires_at
        };
        assert_eq!(given_up(OnCallChoice::Always), UnixMs(60_000));
        assert_eq!(given_up(OnCallChoice::OnCall), UnixMs(900_000), "nobody else knows what began");
    }
}
