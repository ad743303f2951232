//! Reaches the person on call, over their preferred channels.
//!
//! ```text
//! bo: Bark ─ fails ─► bo: text message ─ fails ─► cho: mail ─ …
//! ```
//!
//! The leader that plans a notification chooses its recipient once and stores it in the delivery's row, where
//! later attempts and later leaders find it. The next destination is chosen only when one has failed for good,
//! in the same write.

use super::{
    destination::{Destination, OnCallChoice},
    recipients::FALLBACK_AFTER_MS,
};
use crate::record::{
    episode::Episode,
    person::{InPerson, NotNotified, Quiet, WhyNot},
};
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_channel::alert::Severity;
use watchkeep_model::{
    Kind, UnixMs,
    cluster::DeclaredState,
    person, quiet_hours,
    rotation::{self, Candidate},
    spec::{Channel, Contact, QuietSeverity, Rotation, channel::People},
};

/// How many other members of a rotation a receipt lists.
const MAX_LISTED: usize = 20;

/// The rotation that a step addresses directly, in the format of [`watchkeep_model::spec::PolicyStep::addressee`].
pub(crate) fn addressed(receiver: &str) -> Option<&str> {
    receiver.strip_prefix(Kind::Rotation.singular())?.strip_prefix('/')
}

/// The destination of the person on call in `rotation` at `at`; `None` if no member can be reached.
#[must_use]
pub fn destination(state: &DeclaredState, rotation: &str, at: UnixMs) -> Option<Destination> {
    ladder(state, rotation, at).into_iter().next()
}

/// The person on call at `at`, if they have no usable channel.
#[must_use]
pub fn unreachable(state: &DeclaredState, rotation: &str, at: UnixMs) -> Option<String> {
    let read = read(state, rotation)?;
    let contact = read.order(at).first()?.contact.to_owned();
    contact_destinations(state, &contact, at).is_empty().then_some(contact)
}

/// A rotation as declared; `None` = there is none that can be read.
#[must_use]
pub fn read(state: &DeclaredState, name: &str) -> Option<rotation::Rotation> {
    rotation::read(state.spec::<Rotation>(name)?).ok()
}

/// All destinations in the order in which they are tried: the channels of the person on call, then those of the
/// next in line.
pub(crate) fn ladder(state: &DeclaredState, rotation: &str, at: UnixMs) -> Vec<Destination> {
    let Some(read) = read(state, rotation) else { return Vec::new() };
    let order = read.order(at);
    let mut ladder = Vec::new();
    for (position, candidate) in order.iter().enumerate() {
        let person = InPerson {
            contact: candidate.contact.to_owned(),
            rotation: rotation.to_owned(),
            not_told: others_not_notified(&order, position),
            ..InPerson::default()
        };
        ladder.extend(contact_destinations(state, candidate.contact, at).into_iter().map(
            |destination| Destination {
                chosen: OnCallChoice::OnCall,
                person: Some(Box::new(person.clone())),
                lasts_ms: Some(FALLBACK_AFTER_MS),
                ..destination
            },
        ));
    }
    // The last one has no fallback.
    if let Some(last) = ladder.last_mut() {
        last.lasts_ms = None;
    }
    ladder
}

/// Every member except the one at `position`, with the reason why they are not notified.
fn others_not_notified(order: &[Candidate<'_>], position: usize) -> Vec<NotNotified> {
    let others = order.iter().enumerate().filter(|(other, _)| *other != position);
    let why = |(other, candidate): (usize, &Candidate<'_>)| {
        let why = match candidate.is_away {
            _ if other < position => WhyNot::Unreachable,
            true => WhyNot::Away,
            false => WhyNot::NotOnCall,
        };
        NotNotified { contact: candidate.contact.to_owned(), why }
    };
    others.take(MAX_LISTED).map(why).collect()
}

/// A contact's own channels that exist and reach them, the preferred one first.
fn contact_destinations(state: &DeclaredState, name: &str, at: UnixMs) -> Vec<Destination> {
    let Some(contact) = state.spec::<Contact>(name) else { return Vec::new() };
    let channels = person::channels(state, contact).into_iter();
    channels.filter_map(|channel| over_channel(state, contact, channel, at)).collect()
}

/// The destination at which `channel` reaches just this contact.
pub(super) fn over_channel(
    state: &DeclaredState,
    contact: &Contact,
    channel: &str,
    at: UnixMs,
) -> Option<Destination> {
    let declared: &Channel = state.spec(channel)?;
    Some(Destination {
        channel: channel.to_owned(),
        kind: declared.kind().as_str().to_owned(),
        to: declared.in_person(contact).ok()?,
        send_resolved: declared.common().send_resolved,
        quiet: quiet(contact, at),
        ..Destination::default()
    })
}

/// A contact's own destinations, regardless of any rotation, with the preferred one first.
pub(crate) fn own_destinations(
    state: &DeclaredState,
    contact: &str,
    at: UnixMs,
) -> Vec<Destination> {
    let person = InPerson { contact: contact.to_owned(), ..InPerson::default() };
    let in_person = |destination: Destination| Destination {
        person: Some(Box::new(person.clone())),
        ..destination
    };
    contact_destinations(state, contact, at).into_iter().map(in_person).collect()
}

fn quiet(contact: &Contact, at: UnixMs) -> Option<Quiet> {
    let hours = contact.quiet_hours.as_ref()?;
    let up_to = match hours.up_to {
        QuietSeverity::Info => Severity::Info,
        QuietSeverity::Warning => Severity::Warning,
        QuietSeverity::Critical => Severity::Critical,
    };
    Some(Quiet { until: quiet_hours::end(hours, at)?, up_to })
}

/// A channel's contacts who are in their quiet hours at `at`, by their address on that channel.
pub(crate) fn in_quiet_hours(
    state: &DeclaredState,
    people: &People<'_>,
    at: UnixMs,
) -> BTreeMap<String, (String, Quiet)> {
    let in_quiet_hours = people.contacts.iter().filter_map(|name| {
        let contact: &Contact = state.spec(name)?;
        let quiet = quiet(contact, at)?;
        Some((people.address_of(contact)?, (name.clone(), quiet)))
    });
    in_quiet_hours.collect()
}

/// The destinations of people who were notified of `episodes` and are no longer on call. They get the resolutions.
pub(crate) fn former<'a>(
    state: &DeclaredState,
    receiver: &str,
    episodes: impl Iterator<Item = &'a Episode>,
    destinations: &[Destination],
    at: UnixMs,
) -> Vec<Destination> {
    let on_call: BTreeSet<&str> = destinations.iter().filter_map(Destination::contact).collect();
    let notified_contacts = episodes.filter_map(|episode| episode.people.get(receiver)).flatten();
    let former: BTreeSet<&String> =
        notified_contacts.filter(|contact| !on_call.contains(contact.as_str())).collect();
    let destination = |contact: &String| {
        let destination = own_destinations(state, contact, at).into_iter().next()?;
        Some(Destination { chosen: OnCallChoice::WasOnCall, ..destination })
    };
    former.into_iter().filter_map(destination).collect()
}

#[cfg(test)]
mod tests;
