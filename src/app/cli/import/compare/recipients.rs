//! Compares who is notified at the ends of an alert's routes on both sides. Pure.

use super::targets::is_local;
use reqwest::Url;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use watchkeep_import::{RunningChannel, RunningRouting};
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    spec::{Receiver, TimeInterval},
    time_interval::{self, Interval},
};
use watchkeep_render::routing::Branch;

/// Fields of a channel that say how a message travels, and not to whom. A move often has to change them.
const TRANSPORT: [&str; 8] =
    ["host", "port", "tls", "from", "username", "url", "format", "timeout_seconds"];

/// When a route is muted, and when it is active.
type Hours = [Vec<Interval>; 2];

/// A channel, contact, team or rotation that the cluster notifies.
pub(super) struct Recipient<'a> {
    pub(super) kind: Kind,
    pub(super) name: &'a str,
    pub(super) receiver: &'a str,
    /// The import keeps a receiver's old name as its title.
    receiver_title: &'a str,
    spec: &'a Value,
    hours: Hours,
}

/// `None` if the route is always muted, which is how the import writes a receiver without channels.
fn hours(route: &Branch, state: &DeclaredState) -> Option<Hours> {
    let all = [&route.mute_time_intervals, &route.active_time_intervals].map(|names| {
        names.iter().filter_map(|it| state.spec::<TimeInterval>(it)).collect::<Vec<_>>()
    });
    let is_always = all[0].iter().flat_map(|it| &it.time_intervals).any(serde_json::Map::is_empty);
    (!is_always).then(|| {
        all.map(|specs| specs.into_iter().flat_map(time_interval::read).flatten().collect())
    })
}

pub(super) fn reached<'a>(routes: &[&'a Branch], state: &'a DeclaredState) -> Vec<Recipient<'a>> {
    let mut found = Vec::new();
    for &route in routes {
        let receiver = route.receiver.as_deref().unwrap_or_default();
        let Some((spec, hours)) = state.spec::<Receiver>(receiver).zip(hours(route, state)) else {
            continue;
        };
        let receiver_title = if spec.title.is_empty() { receiver } else { spec.title.as_str() };
        for (kind, names) in [
            (Kind::Channel, spec.channels.as_slice()),
            (Kind::Contact, spec.contacts.as_slice()),
            (Kind::Team, spec.teams.as_slice()),
            (Kind::Rotation, spec.rotation.as_slice()),
        ] {
            for object in names.iter().filter_map(|it| state.get(kind, it)) {
                let name = object.name.as_str();
                let spec = &*object.spec;
                let hours = hours.clone();
                found.push(Recipient { kind, name, receiver, receiver_title, spec, hours });
            }
        }
    }
    found
}

/// What changes for an alert that took these old routes, and whether that withholds the verdict.
pub(super) fn change(
    old: &RunningRouting,
    routes: &[&Branch],
    now: &[Recipient<'_>],
) -> Option<(String, bool)> {
    let mut lost = BTreeSet::new();
    let mut shifted = BTreeSet::new();
    let mut kept = BTreeSet::new();
    let mut settings = BTreeSet::<&str>::new();
    for route in routes {
        let receiver = route.receiver.as_deref().unwrap_or_default();
        let Some(hours) = hours(route, &old.objects) else { continue };
        // No recipient stands for two channels of one receiver.
        let mut used = BTreeSet::new();
        for channel in old.receivers.get(receiver).into_iter().flatten() {
            let same = now
                .iter()
                .filter(|it| !used.contains(it.name) && is_same(old, receiver, channel, it));
            match same.min_by_key(|it| it.hours != hours) {
                Some(new) => {
                    used.insert(new.name);
                    shifted.extend((new.hours != hours).then_some(channel.title.as_str()));
                }
                None => {
                    lost.insert(channel.title.as_str());
                    let alike = now.iter().filter(|it| {
                        !used.contains(it.name) && it.spec["type"] == channel.spec["type"]
                    });
                    let fields =
                        alike.map(|it| differing(&channel.spec, it.spec)).min_by_key(Vec::len);
                    settings.extend(fields.into_iter().flatten());
                }
            }
        }
        kept.append(&mut used);
    }
    let added: BTreeSet<&str> =
        now.iter().map(|it| it.name).filter(|it| !kept.contains(it)).collect();
    let [lost, shifted, added] = [lost, shifted, added].map(|it| Vec::from_iter(it).join(", "));
    let what = match (lost.is_empty(), added.is_empty()) {
        (false, _) if now.is_empty() => format!("notifies nobody, and notified {lost}"),
        (false, true) => format!("no longer notifies {lost}"),
        (false, false) if settings.is_empty() => {
            format!("no longer notifies {lost}, but {added}, whose name, type or address differs")
        }
        (false, false) => {
            let settings = Vec::from_iter(settings).join("`, `");
            format!("no longer notifies {lost}, but {added}, which differs in `{settings}`")
        }
        _ if !shifted.is_empty() => format!("notifies {shifted} at other hours"),
        (true, true) => return None,
        _ if kept.is_empty() => format!("notifies {added}, and notified nobody"),
        _ => return Some((format!("also notifies {added}"), false)),
    };
    Some((what, true))
}

/// The settings of an old channel that decide who gets what, and have changed.
fn differing<'a>(old: &'a Value, new: &Value) -> Vec<&'a str> {
    let fields = old.as_object().into_iter().flatten().map(|(name, it)| (name.as_str(), it));
    let changed = fields.filter(|&(name, value)| {
        let defaults = [json!([]), Value::Bool(name == "send_resolved")];
        let is_unset = new[name].is_null() && defaults.contains(value);
        !TRANSPORT.contains(&name) && !name.contains("secret") && !is_unset && new[name] != *value
    });
    changed.map(|it| it.0).collect()
}

/// By the address if the old Alertmanager shows it, and otherwise by the name that the import gave the channel.
fn is_same(
    routing: &RunningRouting,
    receiver: &str,
    old: &RunningChannel,
    new: &Recipient<'_>,
) -> bool {
    // What could not be imported has to be replaced by something else.
    if old.spec.is_null() {
        return new.receiver_title == receiver;
    }
    if !differing(&old.spec, new.spec).is_empty() {
        return false;
    }
    let [old_url, new_url] = [&old.spec, new.spec].map(|it| Url::parse(it["url"].as_str()?).ok());
    match (old.spec["type"].as_str(), old_url.zip(new_url)) {
        (Some("mail" | "telegram" | "wecom-app"), _) => true,
        (Some("webhook"), Some((old, new))) if old.as_str() != RunningRouting::MASKED_URL => {
            // Neither `localhost` nor a container's name leads there from the nodes.
            let has_moved = is_local(&old) || old.domain().is_some_and(|it| !it.contains('.'));
            old == new || has_moved && (old.path(), old.query()) == (new.path(), new.query())
        }
        _ => {
            let numbered = new.name.rsplit_once('-').filter(|it| it.1.parse::<u32>().is_ok());
            (new.name == old.name || numbered.is_some_and(|it| it.0 == old.name))
                && (new.receiver_title == receiver
                    || !routing.receivers.contains_key(new.receiver_title))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::check::empty_state;

    const STATUS: &str = r#"
route: {receiver: Ops}
receivers:
- name: Ops
  labels: {name: Ops}
  webhook_configs: [{url: <secret>, url_file: ""}, {url: "http://localhost:1/a"}]
  email_configs: [{to: a@example.org, from: b@example.org, smarthost: "localhost:25"}]
"#;

    #[test]
    fn a_channel_is_known_by_its_address_or_else_by_its_name() {
        let old = RunningRouting::read(STATUS, empty_state()).unwrap();
        let change = |masked: &str, url: &str, to: &str| {
            let channels = [
                (masked, json!({"type": "webhook", "url": "http://any/"})),
                ("hook", json!({"type": "webhook", "url": url})),
                (
                    "mail",
                    json!({"type": "mail", "host": "relay", "to": [to], "send_resolved": false}),
                ),
            ];
            let now = channels.each_ref().map(|(name, spec)| Recipient {
                kind: Kind::Channel,
                name,
                receiver: "renamed",
                receiver_title: "renamed",
                spec,
                hours: Hours::default(),
            });
            change(&old, &[&old.tree], &now).map(|it| it.0)
        };
        assert_eq!(change("ops-2", "http://old:1/a", "a@example.org"), None);
        assert!(change("chat", "http://old:1/a", "a@example.org").unwrap().contains("but chat"));
        assert!(change("ops", "http://old:1/b", "a@example.org").unwrap().contains("but hook"));
        let what = change("ops", "http://old:1/a", "c@example.org").unwrap();
        assert_eq!(what, "no longer notifies Ops (email), but mail, which differs in `to`");
        assert_eq!(differing(&json!({"send_resolved": false}), &json!({})), ["send_resolved"]);
    }
}
