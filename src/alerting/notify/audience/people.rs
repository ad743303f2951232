//! Reaches the contacts and team members of a receiver, each over their own channels.

use super::{
    destination::{Destination, OnCallChoice},
    on_call,
    recipients::{FALLBACK_AFTER_MS, fallbacks},
};
use crate::record::{delivery::Delivery, episode::Episode, person::InPerson};
use watchkeep_channel::{self as channel, message::NotificationKind};
use watchkeep_model::{UnixMs, cluster::DeclaredState, person, spec::Receiver};

/// For each person of the receiver, their destinations in the order in which they are tried.
#[must_use]
pub fn ladders(state: &DeclaredState, receiver: &str, at: UnixMs) -> Vec<Vec<Destination>> {
    let contacts = state.spec::<Receiver>(receiver).map(|it| person::of_receiver(state, it));
    contacts.into_iter().flatten().map(|contact| ladder(state, receiver, contact, at)).collect()
}

fn ladder(state: &DeclaredState, receiver: &str, contact: &str, at: UnixMs) -> Vec<Destination> {
    let own = on_call::own_destinations(state, contact, at).into_iter();
    let mut ladder: Vec<_> = own
        .map(|it| Destination { lasts_ms: Some(FALLBACK_AFTER_MS), ..named(contact, it) })
        .collect();
    if let Some(last) = ladder.last_mut().filter(|_| fallbacks(state, receiver).is_empty()) {
        last.lasts_ms = None;
    }
    ladder
}

pub(super) fn named(contact: &str, destination: Destination) -> Destination {
    let person = InPerson { contact: contact.to_owned(), named: true, ..InPerson::default() };
    Destination { chosen: OnCallChoice::Named, person: Some(Box::new(person)), ..destination }
}

/// Passes a failed message for one of the receiver's people on to their next channel.
pub(crate) fn pass_on(
    state: &DeclaredState,
    failed: &Delivery,
    episodes: &[Episode],
    now: UnixMs,
) -> Option<Delivery> {
    let person = failed.person.as_deref().filter(|it| it.named)?;
    next_channel(ladder(state, &failed.receiver, &person.contact, now), failed, episodes, now)
}

/// The delivery that replaces `failed`, over the next suitable one of a person's `own` destinations.
pub(super) fn next_channel(
    own: Vec<Destination>,
    failed: &Delivery,
    episodes: &[Episode],
    now: UnixMs,
) -> Option<Delivery> {
    let mut later = own
        .into_iter()
        .skip_while(|destination| failed.lane() != (&destination.channel, &destination.to))
        .skip(1);
    let is_notice = episodes.iter().all(Episode::is_update);
    let is_end = failed.about == NotificationKind::Resolved;
    let destination = later.find(|destination| {
        !(is_notice && channel::pages(&destination.kind)) && (destination.send_resolved || !is_end)
    })?;
    destination.following(failed, episodes, now)
}
