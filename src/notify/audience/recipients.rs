//! Whom a receiver reaches: the ways to those behind its channels and its rotation, as declared at an instant.

use super::{
    admins::{self, ADMINS},
    destination::{Destination, OnCallChoice},
    on_call,
};
use crate::record::person::InPerson;
use std::collections::BTreeSet;
use watchkeep_model::{Kind, UnixMs, cluster::DeclaredState, spec};
use watchkeep_scope::Owner;

/// Why a receiver without any way reaches nobody.
pub(crate) fn why_nobody(state: &DeclaredState, receiver: &str) -> String {
    let declared = state.get(Kind::Receiver, receiver);
    let named = declared.and_then(|receiver| receiver.spec.get("rotation")?.as_str());
    match on_call::addressed(receiver).or(named) {
        Some(rotation) => {
            format!("nobody of rotation `{rotation}` is on call with a channel that works")
        }
        None => format!("there is no receiver `{receiver}` with a channel"),
    }
}

/// The channels of a receiver that exist and that it may use, and the way to whoever is on call at `at`.
pub(crate) fn ways(state: &DeclaredState, receiver: &str, at: UnixMs) -> Vec<Destination> {
    if receiver == ADMINS {
        return admins::ways(state, at, &|_| true);
    }
    if let Some(rotation) = on_call::addressed(receiver) {
        return on_call::way(state, rotation, at).into_iter().collect();
    }
    let declared: spec::Receiver = state
        .get(Kind::Receiver, receiver)
        .and_then(|resource| resource.spec_as().ok())
        .unwrap_or_default();
    let owner = Owner::of_declared(state, Kind::Receiver, receiver).unwrap_or(Owner::Shared);
    let names: BTreeSet<String> = declared.channels.into_iter().collect();
    let usable = names.iter().filter(|name| owner.may_use(state, Kind::Channel, name));
    let mut ways: Vec<Destination> =
        usable.flat_map(|channel| channel_ways(state, channel, at)).collect();
    let rotation = declared.rotation.filter(|name| owner.may_use(state, Kind::Rotation, name));
    let on_call = rotation.and_then(|name| on_call::way(state, &name, at));
    // Once, where a channel of the receiver reaches them anyway.
    let is_known =
        |it: &Destination| ways.iter().any(|way| (&way.channel, &way.to) == (&it.channel, &it.to));
    let on_call = on_call.filter(|way| !is_known(way));
    shorten(state, receiver, &mut ways);
    ways.extend(on_call);
    ways
}

/// One way for each recipient; none when there is no such channel.
pub(crate) fn channel_ways(state: &DeclaredState, channel: &str, at: UnixMs) -> Vec<Destination> {
    let Some(resource) = state.get(Kind::Channel, channel) else { return Vec::new() };
    let way = |kind: &str, to: String, send_resolved| Destination {
        channel: channel.to_owned(),
        kind: kind.to_owned(),
        to,
        send_resolved,
        ..Destination::default()
    };
    match resource.spec_as::<spec::Channel>() {
        Ok(declared) => {
            let (kind, send_resolved) = (declared.kind().as_str(), declared.common().send_resolved);
            let asleep = declared.people().map(|people| on_call::asleep(state, &people, at));
            let asleep = asleep.unwrap_or_default();
            let in_peace = |way: Destination| match asleep.get(&way.to) {
                Some((contact, quiet)) => {
                    let person = InPerson { contact: contact.clone(), ..InPerson::default() };
                    Destination { person: Some(Box::new(person)), quiet: Some(*quiet), ..way }
                }
                None => way,
            };
            let recipients = recipients(state, &declared).into_iter();
            recipients.map(|to| in_peace(way(kind, to, send_resolved))).collect()
        }
        // Sending will say what is wrong with it.
        Err(_) => vec![way("", String::new(), true)],
    }
}

/// Those who have a delivery each; the empty one where a channel has no recipients of its own.
fn recipients(state: &DeclaredState, channel: &spec::Channel) -> BTreeSet<String> {
    let people = channel.people();
    let mut recipients = people.map(|people| addresses(state, &people)).unwrap_or_default();
    if recipients.is_empty() {
        // Where there should be some, sending will say that there is nobody.
        recipients.insert(String::new());
    }
    recipients
}

/// Addresses as declared and those of contacts, each once.
fn addresses(state: &DeclaredState, people: &spec::channel::People<'_>) -> BTreeSet<String> {
    let of_contact = |name: &String| {
        let contact: spec::Contact = state.get(Kind::Contact, name)?.spec_as().ok()?;
        people.address_of(contact)
    };
    people.to.iter().cloned().chain(people.contacts.iter().filter_map(of_contact)).collect()
}

/// A way is given up after so long where another one follows.
pub(crate) const NEXT_AFTER_MS: u64 = 5 * 60_000;

/// The fallback channels of a receiver that exist and that it may use, in order.
pub(crate) fn fallbacks(state: &DeclaredState, receiver: &str) -> Vec<String> {
    let declared =
        state.get(Kind::Receiver, receiver).and_then(|it| it.spec_as::<spec::Receiver>().ok());
    let owner = Owner::of_declared(state, Kind::Receiver, receiver).unwrap_or(Owner::Shared);
    let is_usable = |name: &String| {
        state.get(Kind::Channel, name).is_some() && owner.may_use(state, Kind::Channel, name)
    };
    declared.map(|it| it.fallback).unwrap_or_default().into_iter().filter(is_usable).collect()
}

/// Has the ways that a receiver always uses given up in time, if others follow.
fn shorten(state: &DeclaredState, receiver: &str, ways: &mut [Destination]) {
    if fallbacks(state, receiver).is_empty() {
        return;
    }
    for way in ways.iter_mut().filter(|way| way.chosen == OnCallChoice::Always) {
        way.lasts_ms = Some(NEXT_AFTER_MS);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_receiver_reaches_nobody_through_what_another_project_owns() {
        let mut declared = watchkeep_model::fixture::Declared::new();
        let hook = |project: &str| serde_json::json!({"type": "webhook", "url": "http://x/y", "project": project});
        declared.put(Kind::Channel, "shop", hook("shop"));
        declared.put(Kind::Channel, "bank", hook("bank"));
        let receiver = serde_json::json!({"project": "shop", "channels": ["shop", "bank"]});
        declared.put(Kind::Receiver, "shop", receiver);
        let ways = ways(&declared.state(), "shop", UnixMs(0));
        assert_eq!(ways.iter().map(|way| way.channel.as_str()).collect::<Vec<_>>(), ["shop"]);
    }
}
