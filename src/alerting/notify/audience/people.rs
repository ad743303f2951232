//! Reaches the contacts and team members of a receiver, each over their own channels.

use super::{
    destination::{Destination, OnCallChoice},
    on_call,
    recipients::{FALLBACK_AFTER_MS, fallbacks},
};
use crate::record::person::InPerson;
use watchkeep_model::{UnixMs, cluster::DeclaredState, person, spec::Receiver};

/// For each person of the receiver, their destinations in the order in which they are tried.
#[must_use]
pub fn ladders(state: &DeclaredState, receiver: &str, at: UnixMs) -> Vec<Vec<Destination>> {
    let contacts = state.spec::<Receiver>(receiver).map(|it| person::of_receiver(state, it));
    contacts.into_iter().flatten().map(|contact| ladder(state, receiver, contact, at)).collect()
}

pub(super) fn ladder(
    state: &DeclaredState,
    receiver: &str,
    contact: &str,
    at: UnixMs,
) -> Vec<Destination> {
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
