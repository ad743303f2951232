//! Subscriptions to alerts, as steps. One step serves all subscribers with the same delay, and chooses them when it is due.

use super::{Next, Row, notify};
use crate::{
    audience::{destination::Destination, recipients, subscribers},
    record::episode::{Episode, episodes_per_write},
};
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_channel::message::Item;
use watchkeep_model::{
    UnixMs,
    cluster::DeclaredState,
    person::{SUBSCRIBERS, subscription_delays},
    spec::AlertSubscription,
};
use watchkeep_render::routing::{Matching, notifies_at};
use watchkeep_store::command::Change;

/// The rows of the steps for critical alerts that have just begun.
pub(crate) fn begin(state: &DeclaredState, begun: &[Item], now: UnixMs) -> Vec<Change> {
    if begun.is_empty() {
        return Vec::new();
    }
    let put = |after_ms: u64, items: &[Item]| {
        let steps = vec![Next { after_ms, receiver: SUBSCRIBERS.to_owned() }];
        let row = Row { v: 1, items: items.to_vec(), steps, active: Vec::new(), mute: Vec::new() };
        row.put(UnixMs(now.0.saturating_add(after_ms)))
    };
    let delays: BTreeSet<u64> = subscription_delays(state).collect();
    let mut changes = Vec::new();
    for items in begun.chunks(episodes_per_write(subscription_delays(state).count())) {
        changes.extend(delays.iter().map(|after_ms| put(*after_ms, items)));
    }
    changes
}

/// The mails to the subscribers with this delay, each with the alerts that they may see and do not get anyway.
pub(super) fn notify_all(
    state: &DeclaredState,
    matching: Option<&Matching<'_>>,
    after_ms: u64,
    episodes: &mut [&mut Episode],
    now: UnixMs,
) -> Vec<Change> {
    let mut routed: BTreeMap<String, BTreeSet<Item>> = BTreeMap::new();
    for episode in episodes.iter() {
        for receiver in routed_within(state, matching, episode, after_ms, now) {
            routed.entry(receiver).or_default().insert(episode.item());
        }
    }
    let routed: Vec<(Vec<Destination>, BTreeSet<Item>)> = routed
        .into_iter()
        .map(|(name, items)| (recipients::destinations(state, &name, now), items))
        .collect();
    let due = subscribers::all(state, now)
        .filter(|it| it.subscriptions.alerts.map(AlertSubscription::delay_ms) == Some(after_ms));
    let mut changes = Vec::new();
    for subscriber in due {
        let Some(mailbox) = subscribers::destination(state, &subscriber.receiver, now) else {
            continue;
        };
        let reaching =
            routed.iter().filter(|(all, _)| all.iter().any(|it| it.is_same(&mailbox, state)));
        let known: BTreeSet<&Item> = reaching.flat_map(|(_, items)| items).collect();
        let mut own: Vec<&mut Episode> = episodes.iter_mut().map(|it| &mut **it).collect();
        own.retain(|it| {
            subscriber.projects.holds_labels(&it.alert.labels) && !known.contains(&it.item())
        });
        changes.extend(notify(
            state,
            &Next { after_ms, receiver: subscriber.receiver },
            &mut own,
            now,
        ));
    }
    changes
}

/// The receivers that routes and their steps notify of an alert within `ms`. The episode cannot say so, since their
/// webhooks may arrive later.
fn routed_within(
    state: &DeclaredState,
    matching: Option<&Matching<'_>>,
    episode: &Episode,
    ms: u64,
    now: UnixMs,
) -> Vec<String> {
    let paths = matching.map(|it| it.paths(&episode.alert.labels)).unwrap_or_default();
    let mut receivers = Vec::new();
    for line in paths.iter().filter_map(|path| path.last()) {
        let Row { steps, active, mute, .. } = Row::of(line);
        if notifies_at(state, &active, &mute, now) {
            let in_time = steps.into_iter().scan(ms, |left, step| {
                *left = left.checked_sub(step.after_ms)?;
                Some(step.receiver)
            });
            receivers.extend(in_time.chain(line.receiver.clone()));
        }
    }
    receivers
}
