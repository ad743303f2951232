//! Who is reached in person: whoever is on call, over the channels that they prefer.
//!
//! ```text
//! bo: Bark ─ fails ─► bo: text message ─ fails ─► cho: mail ─ …
//! ```
//!
//! Whom a notification goes to is decided once, by the leader that plans it, and stands in the row of its
//! delivery: later attempts, other leaders and restarts find it there. Only where a way has failed for good is
//! the next one chosen, in the same write.

use super::{
    destination::{Destination, OnCallChoice},
    recipients::NEXT_AFTER_MS,
};
use crate::record::{
    delivery::Delivery,
    episode::Episode,
    person::{InPerson, NotNotified, Quiet, WhyNot},
};
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_channel::{
    alert::Severity,
    message::NotificationKind,
    {self as channel},
};
use watchkeep_model::{
    Kind, UnixMs,
    cluster::DeclaredState,
    quiet_hours,
    rotation::{self, Candidate},
    spec::{Channel, Contact, QuietSeverity, Rotation, channel::People},
};
use watchkeep_scope::Owner;

/// Others of a rotation that a receipt names.
const NAMED: usize = 20;

/// The rotation that a step addresses directly, as [`watchkeep_model::spec::PolicyStep::addressee`] says it.
pub(crate) fn addressed(receiver: &str) -> Option<&str> {
    receiver.strip_prefix(Kind::Rotation.singular())?.strip_prefix('/')
}

/// The way to whoever `rotation` has on call at `at`; `None` = nobody of it can be reached.
#[must_use]
pub fn way(state: &DeclaredState, rotation: &str, at: UnixMs) -> Option<Destination> {
    ladder(state, rotation, at).into_iter().next()
}

/// Whoever should be told and cannot: the first in turn at `at`, if they have no way to be reached.
#[must_use]
pub fn unreachable(state: &DeclaredState, rotation: &str, at: UnixMs) -> Option<String> {
    let read = read(state, rotation)?;
    let contact = read.order(at).first()?.contact.to_owned();
    ways_to(state, &contact, at).is_empty().then_some(contact)
}

/// A rotation as declared; `None` = there is none that can be read.
#[must_use]
pub fn read(state: &DeclaredState, name: &str) -> Option<rotation::Rotation> {
    let declared: Rotation = state.get(Kind::Rotation, name)?.spec_as().ok()?;
    rotation::read(&declared).ok()
}

/// All ways in the order in which they are tried: over the channels of whoever is on call, then over those
/// of the next in turn.
pub(crate) fn ladder(state: &DeclaredState, rotation: &str, at: UnixMs) -> Vec<Destination> {
    let Some(read) = read(state, rotation) else { return Vec::new() };
    let order = read.order(at);
    let mut ladder = Vec::new();
    for (place, candidate) in order.iter().enumerate() {
        let person = InPerson {
            contact: candidate.contact.to_owned(),
            rotation: rotation.to_owned(),
            not_told: not_told(&order, place),
            quiet_until: None,
        };
        ladder.extend(ways_to(state, candidate.contact, at).into_iter().map(|way| Destination {
            chosen: OnCallChoice::OnCall,
            person: Some(Box::new(person.clone())),
            lasts_ms: Some(NEXT_AFTER_MS),
            ..way
        }));
    }
    // Nobody comes after the last.
    if let Some(last) = ladder.last_mut() {
        last.lasts_ms = None;
    }
    ladder
}

/// Everybody but the one at `place`.
fn not_told(order: &[Candidate<'_>], place: usize) -> Vec<NotNotified> {
    let others = order.iter().enumerate().filter(|(other, _)| *other != place);
    let why = |(other, candidate): (usize, &Candidate<'_>)| {
        let why = match candidate.is_away {
            _ if other < place => WhyNot::Unreachable,
            true => WhyNot::Away,
            false => WhyNot::NotOnCall,
        };
        NotNotified { contact: candidate.contact.to_owned(), why }
    };
    others.take(NAMED).map(why).collect()
}

/// A contact's own channels that exist and reach them, the preferred one first.
fn ways_to(state: &DeclaredState, name: &str, at: UnixMs) -> Vec<Destination> {
    let contact = state.get(Kind::Contact, name).and_then(|it| it.spec_as::<Contact>().ok());
    let Some(contact) = contact else { return Vec::new() };
    let quiet = quiet(&contact, at);
    let way = |channel: &String| {
        let declared: Channel = state.get(Kind::Channel, channel)?.spec_as().ok()?;
        let to = declared.in_person(&contact).ok()?;
        // People are no project's: what is one's is not for them.
        Owner::Shared.may_use(state, Kind::Channel, channel).then(|| Destination {
            channel: channel.clone(),
            kind: declared.kind().as_str().to_owned(),
            to,
            send_resolved: declared.common().send_resolved,
            quiet,
            ..Destination::default()
        })
    };
    contact.channels.iter().filter_map(way).collect()
}

/// Ways to a contact who is told as themselves, whatever turns they take; the preferred one first.
pub(crate) fn own_ways(state: &DeclaredState, contact: &str, at: UnixMs) -> Vec<Destination> {
    let person = InPerson { contact: contact.to_owned(), ..InPerson::default() };
    let in_person =
        |way: Destination| Destination { person: Some(Box::new(person.clone())), ..way };
    ways_to(state, contact, at).into_iter().map(in_person).collect()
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

/// Contacts of a channel who are left in peace at `at`, by their address there.
pub(crate) fn asleep(
    state: &DeclaredState,
    people: &People<'_>,
    at: UnixMs,
) -> BTreeMap<String, (String, Quiet)> {
    let asleep = people.contacts.iter().filter_map(|name| {
        let contact: Contact = state.get(Kind::Contact, name)?.spec_as().ok()?;
        let quiet = quiet(&contact, at)?;
        Some((people.address_of(contact)?, (name.clone(), quiet)))
    });
    asleep.collect()
}

/// Ways to those who were told of `episodes` in person and are not on call any more: they hear of the ends.
pub(crate) fn former<'a>(
    state: &DeclaredState,
    receiver: &str,
    episodes: impl Iterator<Item = &'a Episode>,
    ways: &[Destination],
    at: UnixMs,
) -> Vec<Destination> {
    let on_call: BTreeSet<&str> = ways.iter().filter_map(Destination::on_call).collect();
    let heard = episodes.filter_map(|episode| episode.people.get(receiver)).flatten();
    let former: BTreeSet<&String> =
        heard.filter(|contact| !on_call.contains(contact.as_str())).collect();
    let way = |contact: &String| {
        let way = own_ways(state, contact, at).into_iter().next()?;
        Some(Destination { chosen: OnCallChoice::WasOnCall, ..way })
    };
    former.into_iter().filter_map(way).collect()
}

/// The same message over the next way, where one that a rotation has chosen has failed for good. Ends are not
/// passed on: nobody else knows what began.
pub(crate) fn pass_on(
    state: &DeclaredState,
    failed: &Delivery,
    episodes: &[Episode],
    now: UnixMs,
) -> Option<Delivery> {
    let person = failed.person.as_deref().filter(|_| failed.about != NotificationKind::Resolved)?;
    let ladder = ladder(state, &person.rotation, failed.created);
    let is_failed = |way: &Destination| {
        way.on_call() == Some(person.contact.as_str())
            && (&way.channel, &way.to) == (&failed.channel, &failed.to)
    };
    // Without it somebody has changed their channels meanwhile: it begins anew.
    let next = ladder.iter().position(is_failed).map_or(0, |place| place + 1);
    let way = ladder.into_iter().nth(next)?;
    // Nobody is woken for what is over.
    let is_over = episodes.iter().all(|episode| episode.span.ends_at.is_some());
    way.following(failed, episodes, now).filter(|_| !(is_over && channel::pages(&way.kind)))
}

#[cfg(test)]
mod tests;
