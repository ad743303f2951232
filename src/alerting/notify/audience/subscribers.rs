//! People who have subscribed to mail about the projects that their account may see.

use super::{destination::Destination, on_call, people};
use crate::record::person::{SUBSCRIBER, is_subscription};
use watchkeep_model::{
    Kind, UnixMs,
    cluster::DeclaredState,
    label::Labels,
    language::Language,
    person,
    spec::{Contact, RoleName, Subscriptions},
};
use watchkeep_scope::{Access, Projects, people::rights};

/// A contact with subscriptions, whose account is enabled and may see something.
pub struct Subscriber {
    /// In place of a receiver's name: `subscriber/CONTACT`.
    pub receiver: String,
    pub subscriptions: Subscriptions,
    /// What their account may see now; never empty.
    pub projects: Projects,
    /// When the subscriptions of an external account pause, unless it signs in again.
    pub expires: Option<UnixMs>,
    access: Access,
}

/// The subscribers who get new mail at `now`, by the name of their contact.
pub fn all(state: &DeclaredState, now: UnixMs) -> impl Iterator<Item = Subscriber> {
    let all = state.of(Kind::Contact).filter_map(move |it| of_contact(state, it.name.as_str()));
    all.filter(move |it| it.expires.is_none_or(|expires| now < expires))
}

fn of_contact(state: &DeclaredState, name: &str) -> Option<Subscriber> {
    let contact: &Contact = state.spec(name)?;
    let subscriptions = contact.subscriptions.filter(|it| !it.is_empty())?;
    let expires = contact.external.as_ref().map(|it| it.expires);
    let access = rights(state).0.get(name)?.clone();
    let receiver = format!("{SUBSCRIBER}{name}");
    let projects = access.visible();
    let sees_something = projects.names().is_none_or(|names| !names.is_empty());
    sees_something.then_some(Subscriber { receiver, subscriptions, projects, expires, access })
}

fn of_receiver(state: &DeclaredState, receiver: &str) -> Option<Subscriber> {
    of_contact(state, receiver.strip_prefix(SUBSCRIBER)?)
}

/// A subscriber's mailbox.
pub(crate) fn destination(
    state: &DeclaredState,
    receiver: &str,
    at: UnixMs,
) -> Option<Destination> {
    let name = receiver.strip_prefix(SUBSCRIBER)?;
    let contact = of_contact(state, name).and(state.spec::<Contact>(name))?;
    let channel = person::mail_channel_of(state, contact)?;
    Some(people::named(name, on_call::over_channel(state, contact, channel, at)?))
}

/// False for a subscriber who may no longer see the alert. Other receivers get whatever is routed to them.
pub(crate) fn may_see(state: &DeclaredState, receiver: &str, labels: &Labels) -> bool {
    !is_subscription(receiver)
        || of_receiver(state, receiver).is_some_and(|it| it.projects.holds_labels(labels))
}

/// Whether a message may have the link that acknowledges and silences. A viewer must not gain that by subscribing.
pub(crate) fn may_acknowledge(state: &DeclaredState, receiver: &str, labels: &Labels) -> bool {
    let role =
        if labels.contains_key("project") { RoleName::Developer } else { RoleName::Operator };
    !is_subscription(receiver)
        || of_receiver(state, receiver)
            .is_some_and(|it| it.access.changing(Kind::Silence, role).holds_labels(labels))
}

/// `None` if the receiver is no subscriber.
pub(super) fn language(state: &DeclaredState, receiver: &str) -> Option<Language> {
    Some(of_receiver(state, receiver)?.subscriptions.language)
}
