//! Resolves a receiver's channels, people and rotation to destinations, at a given time.

use super::{
    admins::{self, ADMINS},
    destination::{Destination, OnCallChoice},
    on_call, people, subscribers,
};
use crate::record::{
    episode::Episode,
    person::{InPerson, is_subscription},
};
use std::collections::BTreeSet;
use watchkeep_model::{Kind, UnixMs, cluster::DeclaredState, spec};
use watchkeep_scope::Owner;

/// Why a receiver has no destination.
pub(crate) fn why_nobody(state: &DeclaredState, receiver: &str) -> String {
    let declared = state.get(Kind::Receiver, receiver);
    let named = declared.and_then(|receiver| receiver.spec.get("rotation")?.as_str());
    match on_call::addressed(receiver).or(named) {
        Some(rotation) => {
            format!("nobody of rotation `{rotation}` is on call with a channel that works")
        }
        None if !people::ladders(state, receiver, UnixMs(0)).is_empty() => {
            format!("none of the people of receiver `{receiver}` can be reached")
        }
        None => format!("there is no receiver `{receiver}` with a channel"),
    }
}

/// The receiver's channels that exist and that it may use, the person on call at `at`, and its people.
pub(crate) fn destinations(state: &DeclaredState, receiver: &str, at: UnixMs) -> Vec<Destination> {
    if receiver == ADMINS {
        return admins::destinations(state, at, &|_| true);
    }
    if is_subscription(receiver) {
        return subscribers::destination(state, receiver, at).into_iter().collect();
    }
    if let Some(rotation) = on_call::addressed(receiver) {
        return on_call::destination(state, rotation, at).into_iter().collect();
    }
    let Some(declared) = state.spec::<spec::Receiver>(receiver) else { return Vec::new() };
    let owner = Owner::of_declared(state, Kind::Receiver, receiver).unwrap_or(Owner::Shared);
    let names: BTreeSet<&String> = declared.channels.iter().collect();
    let usable = names.iter().filter(|name| owner.may_use(state, Kind::Channel, name));
    let mut destinations: Vec<Destination> =
        usable.flat_map(|channel| channel_destinations(state, channel, at)).collect();
    let rotation =
        declared.rotation.as_ref().filter(|name| owner.may_use(state, Kind::Rotation, name));
    let on_call = rotation.and_then(|name| on_call::destination(state, name, at));
    limit_for_fallback(state, receiver, &mut destinations);
    let named =
        people::ladders(state, receiver, at).into_iter().filter_map(|it| it.into_iter().next());
    for person in on_call.into_iter().chain(named) {
        if !destinations.iter().any(|it| it.is_same(&person, state)) {
            destinations.push(person);
        }
    }
    // If nobody else is reached, the attempt fails, and so the admins get the alert.
    if !destinations.iter().all(|it| lacks_recipient(state, it)) {
        destinations.retain(|it| !lacks_recipient(state, it));
    }
    destinations
}

/// Whether it stands for a channel that is declared without recipients, only to reach people in person.
pub(crate) fn lacks_recipient(state: &DeclaredState, destination: &Destination) -> bool {
    let channel = state.spec::<spec::Channel>(&destination.channel);
    destination.to.is_empty()
        && channel.and_then(spec::Channel::people).is_some_and(|it| it.is_empty())
}

/// The people and channels that got the start of one of `episodes`, and are not among the receiver's `current` ones.
pub(crate) fn former(
    state: &DeclaredState,
    receiver: &str,
    episodes: &[&Episode],
    current: &[Destination],
    at: UnixMs,
) -> Vec<Destination> {
    if is_subscription(receiver) {
        return Vec::new();
    }
    let mut channels: BTreeSet<_> =
        episodes.iter().filter_map(|it| it.channels.get(receiver)).flatten().collect();
    channels
        .retain(|name| !current.iter().any(|it| it.channel == **name && it.contact().is_none()));
    if let Some(owner) = Owner::of_declared(state, Kind::Receiver, receiver) {
        channels.retain(|name| owner.may_use(state, Kind::Channel, name));
    }
    let channels = channels.into_iter().flat_map(|name| channel_destinations(state, name, at));
    let mut former = on_call::former(state, receiver, episodes.iter().copied(), current, at);
    former.extend(channels.map(|it| Destination { chosen: OnCallChoice::FormerChannel, ..it }));
    former
}

/// One destination per recipient; none if there is no such channel.
pub(crate) fn channel_destinations(
    state: &DeclaredState,
    channel: &str,
    at: UnixMs,
) -> Vec<Destination> {
    let Some(resource) = state.get(Kind::Channel, channel) else { return Vec::new() };
    let destination = |kind: &str, to: String, send_resolved| Destination {
        channel: channel.to_owned(),
        kind: kind.to_owned(),
        to,
        send_resolved,
        ..Destination::default()
    };
    match resource.try_spec::<spec::Channel>() {
        Ok(declared) => {
            let kind = declared.kind().as_str();
            let send_resolved = declared.common().send_resolved;
            let in_quiet_hours =
                declared.people().map(|people| on_call::in_quiet_hours(state, &people, at));
            let in_quiet_hours = in_quiet_hours.unwrap_or_default();
            let with_quiet_hours =
                |destination: Destination| match in_quiet_hours.get(&destination.to) {
                    Some((contact, quiet)) => {
                        let person = InPerson { contact: contact.clone(), ..InPerson::default() };
                        Destination {
                            person: Some(Box::new(person)),
                            quiet: Some(*quiet),
                            ..destination
                        }
                    }
                    None => destination,
                };
            let recipients = recipients(state, declared).into_iter();
            recipients.map(|to| with_quiet_hours(destination(kind, to, send_resolved))).collect()
        }
        // The attempt to send will report the error.
        Err(_) => vec![destination("", String::new(), true)],
    }
}

/// The recipients, who each get a delivery. A single empty one if the channel has none.
fn recipients(state: &DeclaredState, channel: &spec::Channel) -> BTreeSet<String> {
    let people = channel.people();
    let mut recipients = people.map(|people| addresses(state, &people)).unwrap_or_default();
    if recipients.is_empty() {
        // If the channel needs recipients, the attempt to send will report that.
        recipients.insert(String::new());
    }
    recipients
}

/// Addresses as declared and those of contacts, each once.
fn addresses(state: &DeclaredState, people: &spec::channel::People<'_>) -> BTreeSet<String> {
    let of_contact = |name: &String| people.address_of(state.spec(name)?);
    people.to.iter().cloned().chain(people.contacts.iter().filter_map(of_contact)).collect()
}

/// How long a destination is tried if it has a fallback.
pub(crate) const FALLBACK_AFTER_MS: u64 = 5 * 60_000;

/// The fallback channels of a receiver that exist and that it may use, in order.
pub(crate) fn fallbacks(state: &DeclaredState, receiver: &str) -> Vec<String> {
    let declared = state.spec::<spec::Receiver>(receiver);
    let owner = Owner::of_declared(state, Kind::Receiver, receiver).unwrap_or(Owner::Shared);
    let is_usable = |name: &String| {
        state.get(Kind::Channel, name).is_some() && owner.may_use(state, Kind::Channel, name)
    };
    declared.into_iter().flat_map(|it| it.fallback.clone()).filter(is_usable).collect()
}

/// If the receiver has fallback channels, limits how long its regular destinations are tried.
fn limit_for_fallback(state: &DeclaredState, receiver: &str, destinations: &mut [Destination]) {
    if fallbacks(state, receiver).is_empty() {
        return;
    }
    for destination in
        destinations.iter_mut().filter(|destination| destination.chosen == OnCallChoice::Always)
    {
        destination.lasts_ms = Some(FALLBACK_AFTER_MS);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_receiver_cannot_use_objects_of_another_project() {
        let mut declared = watchkeep_model::fixture::Declared::new();
        let hook = |project: &str| serde_json::json!({"type": "webhook", "url": "http://x/y", "project": project});
        declared.put(Kind::Channel, "shop", hook("shop"));
        declared.put(Kind::Channel, "bank", hook("bank"));
        let receiver = serde_json::json!({"project": "shop", "channels": ["shop", "bank"]});
        declared.put(Kind::Receiver, "shop", receiver);
        let destinations = destinations(&declared.state(), "shop", UnixMs(0));
        assert_eq!(
            destinations.iter().map(|destination| destination.channel.as_str()).collect::<Vec<_>>(),
            ["shop"]
        );
    }

    #[test]
    fn a_channel_replaces_personal_mail_only_on_the_same_server() {
        use serde_json::json;
        for (host, expected) in [("a", 1), ("b", 2)] {
            let mut declared = watchkeep_model::fixture::Declared::new();
            let mail =
                |host: &str| json!({"type": "mail", "host": host, "from": "w@h", "to": ["Ann@h"]});
            declared.put(Kind::Channel, "own", mail("a"));
            declared.put(Kind::Channel, "list", mail(host));
            declared.put(Kind::Contact, "ann", json!({"mail": "ann@h", "channels": ["own"]}));
            declared.put(Kind::Receiver, "ops", json!({"channels": ["list"], "contacts": ["ann"]}));
            assert_eq!(destinations(&declared.state(), "ops", UnixMs(0)).len(), expected);
        }
    }
}
