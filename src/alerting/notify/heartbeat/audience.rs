//! Chooses the recipients of a warning. Everybody is warned of a stopped stage; of a channel that does not deliver,
//! only its receivers and the admins. Pure.

use super::{failure::Failure, probe};
use crate::audience::{admins, destination::Destination, on_call, people, recipients};
use std::collections::BTreeSet;
use watchkeep_model::{
    Kind, UnixMs,
    cluster::DeclaredState,
    spec::{Policy, Receiver},
};
use watchkeep_scope::Owner;

/// Destinations that are tried in order until one accepts the warning.
pub(super) type Chain = Vec<Destination>;

pub(super) fn of(state: &DeclaredState, failure: &Failure, now: UnixMs) -> Vec<Chain> {
    match failure {
        Failure::Late { channel, .. } => affected_by_channel(state, &|name| name == channel, now),
        Failure::Channel { channels, .. } => {
            affected_by_channel(state, &|name| channels.contains(&probe::title(state, name)), now)
        }
        _ => everybody(state, now),
    }
}

/// All recipients of the receivers' channels that no project owns, everyone on call, and the people of shared receivers.
fn everybody(state: &DeclaredState, now: UnixMs) -> Vec<Chain> {
    let is_shared =
        |name: &String| Owner::of_declared(state, Kind::Channel, name) == Some(Owner::Shared);
    let shared = receivers_channels(state).into_iter().filter(is_shared);
    let shared = shared.flat_map(|name| recipients::channel_destinations(state, &name, now));
    let ladders = rotations(state).into_iter().map(|name| on_call::ladder(state, &name, now));
    let shared = shared.filter(|it| !recipients::lacks_recipient(state, it));
    let receivers = state.of(Kind::Receiver).filter(|it| it.spec["project"].is_null());
    let ladders =
        ladders.chain(receivers.flat_map(|it| people::ladders(state, it.name.as_str(), now)));
    let mut seen = BTreeSet::new();
    let is_new = |chain: &Chain| {
        chain.first().is_some_and(|destination| {
            seen.insert((destination.channel.clone(), destination.to.clone()))
        })
    };
    shared.map(|destination| vec![destination]).chain(ladders).filter(is_new).collect()
}

fn affected_by_channel(
    state: &DeclaredState,
    is_broken: &dyn Fn(&str) -> bool,
    now: UnixMs,
) -> Vec<Chain> {
    let broken = |destination: &Destination| is_broken(&destination.channel);
    let receivers = state.of(Kind::Receiver).filter(|receiver| {
        let fallback = receiver.spec::<Receiver>().map_or(&[][..], |it| &it.fallback);
        fallback.iter().any(|name| is_broken(name))
            || recipients::destinations(state, receiver.name.as_str(), now).iter().any(broken)
    });
    let receivers: Vec<&str> = receivers.map(|receiver| receiver.name.as_str()).collect();
    let destinations = admins::notice_destinations(state, &receivers, now, &broken).into_iter();
    // Warnings bypass the queue, so they cannot wait for the end of quiet hours.
    let destinations = destinations.filter(|destination| destination.quiet.is_none());
    // The warning names all broken channels, and a project must not learn of another's.
    let may_know = |destination: &Destination| {
        let owner =
            Owner::of_declared(state, Kind::Channel, &destination.channel).unwrap_or(Owner::Shared);
        let mut named =
            state.of(Kind::Channel).map(|it| it.name.as_str()).filter(|it| is_broken(it));
        owner == Owner::Shared || named.all(|name| owner.may_use(state, Kind::Channel, name))
    };
    destinations.filter(may_know).map(|destination| vec![destination]).collect()
}

/// Names of all channels over which an alert may go at `now`.
pub(super) fn channels_in_use(state: &DeclaredState, now: UnixMs) -> BTreeSet<String> {
    let ladders = rotations(state).into_iter().flat_map(|name| on_call::ladder(state, &name, now));
    let named =
        state.of(Kind::Receiver).flat_map(|it| people::ladders(state, it.name.as_str(), now));
    receivers_channels(state)
        .into_iter()
        .chain(ladders.chain(named.flatten()).map(|destination| destination.channel))
        .collect()
}

fn receivers_channels(state: &DeclaredState) -> BTreeSet<String> {
    let named =
        state.specs::<Receiver>().flat_map(|it| it.channels.iter().chain(&it.fallback)).cloned();
    named.filter(|name| state.get(Kind::Channel, name).is_some()).collect()
}

/// The rotations that a receiver or a step of a policy names.
fn rotations(state: &DeclaredState) -> BTreeSet<String> {
    let steps =
        state.specs::<Policy>().flat_map(|policy| &policy.lines).flat_map(|line| &line.steps);
    let of_receivers = state.specs::<Receiver>().map(|it| &it.rotation);
    of_receivers.chain(steps.map(|it| &it.rotation)).flatten().cloned().collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use watchkeep_model::fixture::Declared;

    fn site() -> std::sync::Arc<DeclaredState> {
        let mut declared = Declared::new();
        for name in ["slow", "chat", "unrelated", "default", "admin", "first", "second"] {
            declared.put(Kind::Channel, name, json!({"type": "webhook", "url": "http://x/"}));
        }
        let phone = json!({"type": "twilio-voice", "account": "AC1", "token_secret": "t",
            "from": "+15550100001", "to": ["+15550100002"]});
        declared.put(Kind::Channel, "phone", phone);
        declared.put(Kind::Receiver, "shop", json!({"channels": ["slow", "chat", "phone"]}));
        declared.put(
            Kind::Receiver,
            "bank",
            json!({"channels": ["unrelated"], "rotation": "nights"}),
        );
        declared.put(Kind::Receiver, "default", json!({"channels": ["default"]}));
        declared.put(
            Kind::Settings,
            "default",
            json!({"alertmanager": {"default_receiver": "default"}}),
        );
        declared.put(Kind::User, "root", json!({"role": "admin"}));
        declared.put(Kind::User, "on-call", json!({"role": "viewer"}));
        declared.put(Kind::Contact, "root", json!({"channels": ["admin"]}));
        declared.put(Kind::Contact, "on-call", json!({"channels": ["first", "second"]}));
        declared.put(
            Kind::Rotation,
            "nights",
            json!({"contacts": ["on-call"], "starts": "2026-01-15"}),
        );
        declared.state()
    }

    fn channels(failure: &Failure) -> Vec<String> {
        let name = |chain: Chain| {
            chain.into_iter().map(|destination| destination.channel).collect::<Vec<_>>().join(" > ")
        };
        of(&site(), failure, NOW).into_iter().map(name).collect()
    }

    const NOW: UnixMs = UnixMs(1_800_000_000_000);

    #[test]
    fn a_stopped_stage_reaches_the_person_on_call_whose_channels_are_probed() {
        let all = ["chat", "default", "phone", "slow", "unrelated", "first > second"];
        assert_eq!(channels(&Failure::Alertmanager), all);
        assert!(channels_in_use(&site(), NOW).contains("second"));
    }

    #[test]
    fn the_person_on_call_is_warned_over_their_next_channel() {
        let late = Failure::Late { channel: "first".into(), title: "first".into() };
        assert_eq!(channels(&late), ["unrelated", "second", "admin", "default"]);
    }

    #[test]
    fn a_late_channel_warns_its_receiver_and_the_admins_without_a_phone_call() {
        let late = Failure::Late { channel: "slow".into(), title: "slow".into() };
        let unreachable =
            Failure::Channel { endpoint: "x:80".into(), channels: vec!["slow".into()] };
        for failure in [late, unreachable] {
            assert_eq!(channels(&failure), ["chat", "admin", "default"]);
        }
    }
}
