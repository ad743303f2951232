//! A person is a contact, perhaps with an account: which of them belong together, and which channels reach them.

use crate::{
    Kind, Name, Resource,
    cluster::DeclaredState,
    spec::{Channel, ChannelKind, Contact, Receiver, Team},
};
use std::collections::{BTreeMap, BTreeSet};

/// The receiver in Alertmanager that gets critical alerts for all subscribers. No declared one can have this name.
pub const SUBSCRIBERS: &str = "_subscribers";

/// The contacts that name an account, by that account.
struct Joined(BTreeMap<String, Name>);

/// The contact of an actor such as `ann` or `oidc/ann`: the one that names the account, else the one with its name.
#[must_use]
pub fn contact_of<'a>(state: &'a DeclaredState, actor: &str) -> Option<&'a Resource> {
    let account = |contact: &Resource| contact.spec::<Contact>()?.user.clone();
    let joined = state.cached::<Joined>(&[Kind::Contact], |_| {
        let contacts = state.of(Kind::Contact);
        Joined(contacts.filter_map(|it| Some((account(it)?, it.name.clone()))).collect())
    });
    match joined.0.get(actor) {
        Some(name) => state.get(Kind::Contact, name.as_str()),
        None => state.get(Kind::Contact, actor).filter(|it| account(it).is_none()),
    }
}

/// The inverse of [`contact_of`]. A local account must exist, and may be disabled.
#[must_use]
pub fn account_of<'a>(state: &'a DeclaredState, contact: &'a str) -> Option<&'a str> {
    let account = state.spec::<Contact>(contact)?.user.as_deref().unwrap_or(contact);
    let exists = account.contains('/') || state.get(Kind::User, account).is_some();
    (exists && contact_of(state, account)?.name.as_str() == contact).then_some(account)
}

/// Cached, since it is needed for each person, and found among the channels of all projects.
struct MailChannel(Option<String>);

/// The cluster's mail channel: that of the default receiver, else the first shared one by name.
#[must_use]
pub fn mail_channel(state: &DeclaredState) -> Option<&str> {
    let kinds = [Kind::Settings, Kind::Receiver, Kind::Channel];
    let found = state.cached(&kinds, |_| MailChannel(find_mail_channel(state).map(str::to_owned)));
    state.get(Kind::Channel, found.0.as_deref()?).map(|it| it.name.as_str())
}

fn find_mail_channel(state: &DeclaredState) -> Option<&str> {
    let default = state.settings().alertmanager.default_receiver.as_deref();
    let default = default.and_then(|name| state.spec::<Receiver>(name));
    let preferred = default.into_iter().flat_map(|it| &it.channels).map(String::as_str);
    let all = state.of(Kind::Channel).map(|it| it.name.as_str());
    preferred.chain(all).find(|name| is_shared_mail(state, name))
}

/// The channel for a contact's subscriptions: their own mail channel, else the cluster's.
#[must_use]
pub fn mail_channel_of<'a>(state: &'a DeclaredState, contact: &'a Contact) -> Option<&'a str> {
    let mut own = contact.channels.iter().map(String::as_str);
    own.find(|name| is_shared_mail(state, name)).or_else(|| mail_channel(state))
}

fn is_shared_mail(state: &DeclaredState, name: &str) -> bool {
    shared_channel(state, name).is_some_and(|it| it.kind() == ChannelKind::Mail)
}

/// Contacts belong to no project, so they may not use a project's channel.
fn shared_channel<'a>(state: &'a DeclaredState, name: &str) -> Option<&'a Channel> {
    state.spec::<Channel>(name).filter(|it| it.common().project.is_none_or(str::is_empty))
}

/// The names of the channels that reach a contact, the preferred one first.
#[must_use]
pub fn channels<'a>(state: &'a DeclaredState, contact: &'a Contact) -> Vec<&'a str> {
    let mut names: Vec<&str> = contact.channels.iter().map(String::as_str).collect();
    if names.is_empty() {
        names.extend(mail_channel(state));
    }
    names
        .retain(|name| shared_channel(state, name).is_some_and(|it| it.in_person(contact).is_ok()));
    names
}

/// A receiver's contacts, and the members of its teams.
#[must_use]
pub fn of_receiver<'a>(state: &'a DeclaredState, receiver: &'a Receiver) -> BTreeSet<&'a str> {
    let teams = receiver.teams.iter().filter_map(|name| state.spec::<Team>(name));
    teams.flat_map(|team| &team.members).chain(&receiver.contacts).map(String::as_str).collect()
}

/// The delays of all subscriptions to alerts, in milliseconds.
pub fn subscription_delays(state: &DeclaredState) -> impl Iterator<Item = u64> {
    state.specs::<Contact>().filter_map(|it| Some(it.subscriptions?.alerts?.delay_ms()))
}

/// Whether any contact subscribes to alerts.
#[must_use]
pub fn has_subscribers(state: &DeclaredState) -> bool {
    subscription_delays(state).next().is_some()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixture::{empty, put};
    use serde_json::json;

    #[test]
    fn a_named_account_takes_precedence_over_an_equal_name() {
        let mut state = empty();
        for (name, user) in
            [("ann", None), ("bo", Some("oidc/bo")), ("cho", None), ("c", Some("cho"))]
        {
            put(&mut state, Kind::User, name, json!({"role": "viewer"}));
            put(&mut state, Kind::Contact, name, json!({"user": user}));
        }
        let contacts = ["ann", "bo", "oidc/bo", "oidc/ann", "cho"]
            .map(|actor| contact_of(&state, actor).map(|it| it.name.as_str()));
        assert_eq!(contacts, [Some("ann"), None, Some("bo"), None, Some("c")]);
        let accounts = ["ann", "bo", "cho"].map(|name| account_of(&state, name));
        assert_eq!(accounts, [Some("ann"), Some("oidc/bo"), None]);
    }

    #[test]
    fn a_mail_address_is_reached_over_a_shared_channel() {
        let mut state = empty();
        for (name, project) in [("a", Some("shop")), ("b", None), ("c", None)] {
            let mail = json!({"type": "mail", "host": "h", "from": "w@h", "project": project});
            put(&mut state, Kind::Channel, name, mail);
        }
        let ann = Contact { mail: Some("ann@h".into()), ..Contact::default() };
        assert_eq!(channels(&state, &ann), ["b"]);
        assert!(channels(&state, &Contact::default()).is_empty());
        put(&mut state, Kind::Receiver, "ops", json!({"channels": ["c"]}));
        put(
            &mut state,
            Kind::Settings,
            "default",
            json!({"alertmanager": {"default_receiver": "ops"}}),
        );
        assert_eq!(channels(&state, &ann), ["c"]);
    }

    #[test]
    fn a_wechat_channel_prefers_the_id_of_the_contact() {
        let spec = json!({"type": "wechat", "app_id": "w", "app_secret": "s", "template": "t", "to": ["o-1"]});
        let channel: Channel = serde_json::from_value(spec).unwrap();
        let ann = Contact { wechat: Some("o-ann".into()), ..Contact::default() };
        assert_eq!(channel.in_person(&ann).unwrap(), "o-ann");
        assert_eq!(channel.in_person(&Contact::default()).unwrap(), "o-1");
    }
}
