//! Who is notified when a channel does not deliver: the affected receiver and the admins, never everyone.

use super::{
    destination::{Destination, OnCallChoice},
    on_call, recipients,
};
use std::collections::BTreeSet;
use watchkeep_channel as channel;
use watchkeep_model::{
    Kind, UnixMs,
    cluster::DeclaredState,
    person::contact_of,
    spec::{RoleName, User},
};

/// In place of a receiver's name, in messages to the admins and notices about channels. When one of these
/// fails, only the same person's next channel follows, so failures cannot feed each other.
pub(crate) const ADMINS: &str = "role/admin";

/// For each admin, the first `usable` channel of their contact. Also the default receiver's `usable`
/// destinations.
pub(crate) fn destinations(
    state: &DeclaredState,
    now: UnixMs,
    usable: &dyn Fn(&Destination) -> bool,
) -> Vec<Destination> {
    let is_admin = |user: &User| {
        user.role.built_in() == Some(RoleName::Admin) && user.scope.is_empty() && !user.disabled
    };
    let admins = state.of(Kind::User).filter(|user| user.spec().is_some_and(is_admin));
    let own = admins.filter_map(|user| {
        let contact = contact_of(state, user.name.as_str())?;
        on_call::own_destinations(state, contact.name.as_str(), now).into_iter().find(usable)
    });
    let default =
        state.settings().alertmanager.default_receiver.iter().filter(|name| *name != ADMINS);
    let default = default.flat_map(|name| recipients::destinations(state, name, now));
    distinct(own.chain(default.filter(usable)))
}

/// Where to send a notice that the `broken` destinations of `receivers` do not deliver. Never a call or a paid message.
pub(crate) fn notice_destinations(
    state: &DeclaredState,
    receivers: &[&str],
    now: UnixMs,
    broken: &dyn Fn(&Destination) -> bool,
) -> Vec<Destination> {
    let usable =
        |destination: &Destination| !broken(destination) && !channel::pages(&destination.kind);
    let of_receiver = |receiver: &&str| {
        let fallback = recipients::fallbacks(state, receiver).into_iter();
        let fallback =
            fallback.flat_map(|name| recipients::channel_destinations(state, &name, now));
        let or_next = |destination: Destination| match destination.contact() {
            Some(contact) => {
                on_call::own_destinations(state, contact, now).into_iter().find(usable)
            }
            None => Some(destination),
        };
        recipients::destinations(state, receiver, now)
            .into_iter()
            .filter_map(or_next)
            .chain(fallback)
    };
    // A failed notice is not passed on to the next person on call.
    let without_escalation = |mut destination: Destination| {
        destination.person.iter_mut().for_each(|person| person.rotation.clear());
        Destination { chosen: OnCallChoice::Always, ..destination }
    };
    let all = receivers
        .iter()
        .flat_map(of_receiver)
        .filter(usable)
        .chain(destinations(state, now, &usable));
    distinct(all.map(without_escalation))
}

/// Removes duplicates, and the short expiry that is meant for a fallback, which [`ADMINS`] does not have.
fn distinct(destinations: impl Iterator<Item = Destination>) -> Vec<Destination> {
    let mut seen = BTreeSet::new();
    let destinations = destinations
        .filter(|destination| seen.insert((destination.channel.clone(), destination.to.clone())));
    destinations
        .map(|destination| Destination {
            lasts_ms: destination.lasts_ms.filter(|_| destination.chosen == OnCallChoice::OnCall),
            ..destination
        })
        .collect()
}
