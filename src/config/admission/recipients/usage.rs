//! Which people, rotations, teams and channels get alerts, and which could not.

use super::{Routes, Stored, Subject, read, stored::members};
use std::{collections::BTreeSet, sync::Arc};
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    person,
    spec::{Channel, ChannelKind, Contact, PolicyStep, Receiver, Rotation, Team},
};
use watchkeep_render::routing::{self, Branch, Matching};

/// The objects that a route or a subscription leads to.
#[derive(Default)]
pub struct InUse(BTreeSet<(Kind, String)>);

#[must_use]
pub fn in_use(state: &DeclaredState) -> Arc<InUse> {
    state.cached(Kind::ALL, |_| {
        let mut used = InUse::default();
        let tree = routing::tree(state).unwrap_or_default();
        let Ok(matching) = Matching::of(&tree) else { return used };
        let tops =
            tree.children.iter().filter(|it| is_overridden(state, &matching, it) != Some(true));
        for branch in tops.flat_map(|top| top.children.iter().chain([top])).chain([&tree]) {
            let first = branch.receiver.as_deref().map(|name| (Kind::Receiver, name));
            for (kind, name) in branch.steps.iter().map(PolicyStep::names).chain(first) {
                used.add(state, kind, name);
            }
        }
        used.add_addressees(state);
        used
    })
}

/// Whether earlier branches take all alerts of a choice; `None` if the branch is no choice.
fn is_overridden(state: &DeclaredState, matching: &Matching<'_>, branch: &Branch) -> Option<bool> {
    let (kind, name) = branch.source.object()?;
    let subject = Subject::of_policy(state.get(kind, name.as_str())?)
        .filter(|it| read(state, it) != Stored::Custom)?;
    let labels = subject.scope(state)?.labels;
    let routes = Routes::new(state, matching, subject.key.kind, Some(&subject), &labels);
    Some(!routes.current().iter().any(|it| routes.is_own(it.top)))
}

impl InUse {
    #[must_use]
    pub fn has(&self, kind: Kind, name: &str) -> bool {
        self.0.contains(&(kind, name.to_owned()))
    }

    fn add(&mut self, state: &DeclaredState, kind: Kind, name: &str) {
        if !self.0.insert((kind, name.to_owned())) {
            return;
        }
        for (kind, name) in parts(state, kind, name).unwrap_or_default() {
            self.add(state, kind, name);
        }
    }

    /// Adds subscribers, and the people to whom the receivers' channels are addressed.
    fn add_addressees(&mut self, state: &DeclaredState) {
        let receivers = self.0.iter().filter(|(kind, _)| *kind == Kind::Receiver);
        let channels = receivers
            .filter_map(|(_, name)| state.spec::<Receiver>(name))
            .flat_map(|it| &it.channels);
        let people = channels.filter_map(|name| state.spec::<Channel>(name)?.people());
        let addressees: BTreeSet<&String> =
            people.flat_map(|it| it.to.iter().chain(it.contacts)).collect();
        for object in state.of(Kind::Contact) {
            let Some(contact) = object.spec::<Contact>() else { continue };
            let name = object.name.to_string();
            let subscribes = contact.subscriptions.is_some_and(|it| it.alerts.is_some());
            if subscribes {
                self.0.extend(
                    person::mail_channel_of(state, contact)
                        .map(|it| (Kind::Channel, it.to_owned())),
                );
            }
            let is_addressed = contact
                .mail
                .iter()
                .chain(&contact.phone)
                .chain([&name])
                .any(|it| addressees.contains(it));
            if subscribes || is_addressed {
                self.0.insert((Kind::Contact, name));
            }
        }
    }
}

/// The objects to which one passes its notifications.
fn parts<'a>(state: &'a DeclaredState, kind: Kind, name: &str) -> Option<Vec<(Kind, &'a str)>> {
    let contact = |name: &'a String| (Kind::Contact, name.as_str());
    Some(match kind {
        Kind::Receiver => {
            let receiver: &Receiver = state.spec(name)?;
            receiver
                .fallback
                .iter()
                .map(|it| (Kind::Channel, it.as_str()))
                .chain(members(receiver))
                .collect()
        }
        Kind::Rotation => {
            let rotation: &Rotation = state.spec(name)?;
            rotation
                .swaps
                .iter()
                .map(|it| &it.contact)
                .chain(&rotation.contacts)
                .map(contact)
                .collect()
        }
        Kind::Team => state.spec::<Team>(name)?.members.iter().map(contact).collect(),
        Kind::Contact => person::channels(state, state.spec(name)?)
            .into_iter()
            .map(|it| (Kind::Channel, it))
            .collect(),
        _ => return None,
    })
}

/// Whether a notification has an address to go to: for a receiver, each of its recipients; for a group, any member.
#[must_use]
pub fn is_reachable(state: &DeclaredState, kind: Kind, name: &str) -> bool {
    let mut parts = parts(state, kind, name).into_iter().flatten();
    match kind {
        Kind::Channel => state.spec::<Channel>(name).is_some_and(|channel| {
            // These may exist only to carry the messages to people.
            let needs_addresses = matches!(channel.kind(), ChannelKind::Mail | ChannelKind::Wechat);
            !needs_addresses || channel.people().is_some_and(|it| !it.is_empty())
        }),
        Kind::Contact => parts.next().is_some(),
        Kind::Receiver => parts.all(|(kind, name)| is_reachable(state, kind, name)),
        _ => parts.any(|(kind, name)| is_reachable(state, kind, name)),
    }
}

/// Whether a receiver has recipients, and none of them has an address.
#[must_use]
pub fn lacks_addresses(state: &DeclaredState, receiver: &str) -> bool {
    let parts = parts(state, Kind::Receiver, receiver).unwrap_or_default();
    !parts.is_empty() && !parts.into_iter().any(|(kind, name)| is_reachable(state, kind, name))
}
