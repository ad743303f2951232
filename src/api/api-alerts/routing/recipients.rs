//! Where a receiver's notifications go: its channels with masked addresses, and the contacts behind them.

use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use watchkeep_model::{
    Kind, UnixMs,
    cluster::DeclaredState,
    spec::{
        Channel, Contact, Receiver, Team,
        channel::{Endpoint, People},
    },
};
use watchkeep_notify::audience::{destination::Destination, on_call, people::ladders};

/// One channel of a receiver.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct ReachedChannel {
    pub name: String,
    /// `webhook`, `mail`, …
    #[serde(rename = "type")]
    pub type_: String,
    /// The display name; may be empty.
    pub title: String,
    /// Masked addresses: `l***@example.org`, `https://host/…`.
    pub to: Vec<String>,
}

/// A contact who is notified.
#[derive(
    Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, utoipa::ToSchema,
)]
pub struct Person {
    /// Name of the contact.
    pub name: String,
    /// The display name; may be empty.
    pub title: String,
}

/// The contact on call.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct OnCall {
    /// Name of the rotation.
    pub rotation: String,
    /// Name of the contact.
    pub name: String,
    /// The display name; may be empty.
    pub title: String,
    /// When the next one takes over, RFC 3339; none = not within a year, or they stand in for somebody who
    /// cannot be reached.
    pub until: Option<String>,
}

/// The channels and contacts of a receiver.
#[derive(Default)]
pub(super) struct Recipients {
    pub(super) title: String,
    pub(super) channels: Vec<ReachedChannel>,
    /// Its people who can be reached, the contacts of its channels, the members of the teams that use it, and the contact on call.
    pub(super) people: Vec<Person>,
    pub(super) on_call: Option<OnCall>,
}

impl Recipients {
    /// For a step of a policy: a receiver, or the contact on call at `at`.
    pub(super) fn of_step(state: &DeclaredState, (kind, name): (Kind, &str), at: UnixMs) -> Self {
        if kind != Kind::Rotation {
            return Self::of(state, name, at);
        }
        let declared = state.get(Kind::Rotation, name);
        let title = declared.and_then(|rotation| rotation.spec.get("title")?.as_str());
        let mut recipients =
            Self { title: title.unwrap_or_default().to_owned(), ..Self::default() };
        recipients.add_on_call(state, name, at);
        recipients
    }

    /// Adds the contact who would be notified for the rotation.
    fn add_on_call(&mut self, state: &DeclaredState, rotation: &str, at: UnixMs) {
        let Some(destination) = on_call::destination(state, rotation, at) else { return };
        let Some(person) = destination.contact().and_then(|name| person(state, name)) else {
            return;
        };
        let schedule = on_call::read(state, rotation);
        let shift = schedule.as_ref().map(|schedule| schedule.shift_at(at));
        let shift = shift.filter(|shift| shift.contact == person.name);
        self.on_call = Some(OnCall {
            rotation: rotation.to_owned(),
            name: person.name.clone(),
            title: person.title.clone(),
            until: shift.and_then(|shift| shift.until).map(|until| until.to_string()),
        });
        if !self.people.contains(&person) {
            self.people.push(person);
        }
        self.add_personal_channel(state, destination);
    }

    fn add_personal_channel(&mut self, state: &DeclaredState, destination: Destination) {
        let Some(mut channel) = contact_channel(state, destination) else { return };
        if let Some(known) = self.channels.iter_mut().find(|it| it.name == channel.name) {
            channel.to.retain(|to| !known.to.contains(to));
            known.to.extend(channel.to);
        } else {
            self.channels.push(channel);
        }
    }

    pub(super) fn of(state: &DeclaredState, receiver: &str, at: UnixMs) -> Self {
        let mut recipients = Self::default();
        let Some(Receiver { title, channels, rotation, .. }) = state.spec(receiver) else {
            return recipients;
        };
        recipients.title.clone_from(title);
        let mut people = BTreeSet::new();
        for name in channels {
            let Some(channel) = state.spec::<Channel>(name) else { continue };
            if let Some(addressed) = channel.people() {
                people.extend(addressed.contacts.iter().filter_map(|name| person(state, name)));
            }
            recipients.channels.push(masked_channel(state, name.clone(), channel));
        }
        for destination in
            ladders(state, receiver, at).into_iter().filter_map(|it| it.into_iter().next())
        {
            people.extend(destination.contact().and_then(|name| person(state, name)));
            recipients.add_personal_channel(state, destination);
        }
        for team in state.specs::<Team>() {
            if team.receiver.as_deref() == Some(receiver) {
                people.extend(team.members.iter().filter_map(|name| person(state, name)));
            }
        }
        recipients.people = people.into_iter().collect();
        if let Some(rotation) = rotation {
            recipients.add_on_call(state, rotation, at);
        }
        recipients
    }
}

fn person(state: &DeclaredState, name: &str) -> Option<Person> {
    Some(Person { name: name.to_owned(), title: state.spec::<Contact>(name)?.title.clone() })
}

/// The channel of one contact, with only that contact's address.
fn contact_channel(state: &DeclaredState, destination: Destination) -> Option<ReachedChannel> {
    let channel: &Channel = state.spec(&destination.channel)?;
    let to = if destination.to.is_empty() { Vec::new() } else { vec![masked(&destination.to)] };
    let shown = masked_channel(state, destination.channel, channel);
    Some(if to.is_empty() { shown } else { ReachedChannel { to, ..shown } })
}

fn masked_channel(state: &DeclaredState, name: String, channel: &Channel) -> ReachedChannel {
    let to = match (channel.people(), channel.endpoint()) {
        (Some(people), _) => masked_recipients(state, &people),
        (_, Endpoint::Url(url)) => vec![masked_url(url)],
        (_, Endpoint::Server(host, port) | Endpoint::Udp(host, port)) => {
            vec![format!("{host}:{port}")]
        }
        // An address that is a secret is not shown.
        _ => Vec::new(),
    };
    let type_ = channel.kind().as_str().to_owned();
    let title = channel.common().title.to_owned();
    ReachedChannel { name, type_, title, to }
}

fn masked_recipients(state: &DeclaredState, people: &People<'_>) -> Vec<String> {
    let of_contacts =
        people.contacts.iter().filter_map(|name| people.address_of(state.spec(name)?));
    people.to.iter().cloned().chain(of_contacts).map(|to| masked(&to)).collect()
}

/// Keeps only scheme and host, since the path often holds the secret of a chat bot.
fn masked_url(url: &str) -> String {
    let Some((scheme, rest)) = url.split_once("://") else { return "…".to_owned() };
    let host = rest.split(['/', '?', '#']).next().unwrap_or_default();
    let host = host.rsplit('@').next().unwrap_or_default();
    format!("{scheme}://{host}/…")
}

/// Keeps the domain of a mail address, and the first characters of a number or id.
fn masked(to: &str) -> String {
    let first = |text: &str, n| text.chars().take(n).collect::<String>();
    match to.rsplit_once('@') {
        Some((person, domain)) => format!("{}***@{domain}", first(person, 1)),
        None => format!("{}***", first(to, 3)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_are_masked() {
        assert_eq!(masked("li.na@shop.example"), "l***@shop.example");
        assert_eq!(masked("+8613800000000"), "+86***");
        assert_eq!(
            masked_url("https://chat.example:8443/hook/SECRET?k=1"),
            "https://chat.example:8443/…"
        );
        assert_eq!(masked_url("https://u:p@chat.example/x"), "https://chat.example/…");
    }
}
