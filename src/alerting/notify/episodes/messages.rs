//! Messages that are sent without a webhook: resolutions, and repeats of alerts without data. They are grouped as the
//! routes specify. Pure.

use super::{batch::EpisodeBatch, timing::routes_to};
use crate::{
    audience::{
        destination::{Destination, in_parts, record_start},
        recipients, subscribers,
    },
    record::{
        delivery::Delivery,
        episode::{Episode, expiry},
        person::is_subscription,
    },
};
use std::collections::{BTreeMap, HashMap};
use watchkeep_channel::{
    alert::{Fingerprint, Severity},
    message::{Item, MAX_ITEMS, NotificationKind},
};
use watchkeep_model::{Kind, UnixMs, cluster::DeclaredState, label::Labels};
use watchkeep_render::routing::{Matching, Timing, notifies_at};

/// An end waits for the muted hours of its route to pass, if they do within this many minutes.
const LONGEST_MUTE: u64 = 7 * 24 * 60;

/// Each receiver with an episode of which it is to be notified.
pub(super) type Recipients = Vec<(String, Item)>;

/// Marks the receivers that still lack the end of a closed episode as notified, and returns them.
pub(super) fn take_owed_ends(
    episodes: &mut EpisodeBatch,
    alert: Fingerprint,
    only_steps: bool,
    now: UnixMs,
) -> Recipients {
    let Some(episode) = episodes.latest(alert).filter(|it| it.span.ends_at.is_some()) else {
        return Vec::new();
    };
    let owed = episode.notified.iter().filter(|(name, it)| {
        it.resolved.is_none() && (it.by_step || is_subscription(name) || !only_steps)
    });
    let owed: Vec<_> = owed.map(|(receiver, _)| (receiver.clone(), episode.item())).collect();
    for (receiver, _) in &owed {
        episodes.update(alert, |episode| {
            episode.notified.entry(receiver.clone()).and_modify(|it| it.resolved = Some(now));
        });
    }
    owed
}

/// The deliveries of one kind about episodes, each to a receiver.
pub(super) fn deliveries(
    state: &DeclaredState,
    matching: Option<&Matching<'_>>,
    episodes: &mut EpisodeBatch,
    (kind, now): (NotificationKind, UnixMs),
    wanted: Recipients,
) -> Vec<Delivery> {
    let mut unmuted = HashMap::new();
    let mut groups: BTreeMap<(String, Labels, UnixMs), Vec<(Severity, Item)>> = BTreeMap::new();
    for (receiver, item) in wanted {
        let Some(episode) = episodes.get(item) else { continue };
        let labels = &episode.alert.labels;
        if !subscribers::may_see(state, &receiver, labels) {
            continue;
        }
        let routes = routes_to(matching, &receiver, labels);
        let group =
            routes.first().map(|(_, timing)| group_labels(timing, labels)).unwrap_or_default();
        let times = routes.iter().map(|(route, _)| {
            let active = &route.active_time_intervals;
            let mute = &route.mute_time_intervals;
            *unmuted
                .entry((active, mute))
                .or_insert_with(|| first_unmuted(state, active, mute, now))
        });
        let at = times.min().unwrap_or(now);
        groups
            .entry((receiver, group, at))
            .or_default()
            .push((Severity::of(labels), episode.item()));
    }

    let mut current: HashMap<String, Vec<Destination>> = HashMap::new();
    let mut deliveries = Vec::new();
    for ((receiver, group_labels, at), mut items) in groups {
        items.sort_unstable();
        let worst = items[0].0;
        let items: Vec<Item> = items.into_iter().map(|(_, item)| item).collect();
        let current = current
            .entry(receiver.clone())
            .or_insert_with(|| recipients::destinations(state, &receiver, now));
        // A deleted channel may have been renamed, so the present ones get its end.
        let is_deleted = |name: &String| state.get(Kind::Channel, name).is_none();
        for item in &items {
            episodes.update(item.fingerprint, |it| {
                if kind != NotificationKind::Resolved {
                    record_start(it, &receiver, &*current);
                } else if it.channels.get(&receiver).is_some_and(|all| all.iter().any(is_deleted)) {
                    record_start(it, &receiver, current.iter().filter(|it| it.contact().is_none()));
                }
            });
        }
        let own: Vec<&Episode> = items.iter().filter_map(|item| episodes.get(*item)).collect();
        let expires_at = own.iter().map(|it| expiry(&it.alert, at)).max().unwrap_or(at);
        let former = recipients::former(state, &receiver, &own, current, now);
        let destinations = current.iter().chain(&former);
        for destination in
            destinations.filter(|it| it.send_resolved || kind != NotificationKind::Resolved)
        {
            for part in
                destination.select(kind, &receiver, &items, |it| episodes.get(it)).chunks(MAX_ITEMS)
            {
                let group_labels = group_labels.clone();
                let new = destination.delivery(&receiver, part.to_vec(), now);
                let whole = Delivery { about: kind, group_labels, expires_at, next_at: at, ..new };
                deliveries.extend(in_parts(destination, &whole, worst));
            }
        }
    }
    deliveries
}

/// Those of an alert's labels by which a route groups.
pub(super) fn group_labels(timing: &Timing, labels: &Labels) -> Labels {
    let is_key =
        |name: &String| timing.group_by.iter().flatten().any(|it| it == name || it == "...");
    labels.clone().into_iter().filter(|(name, _)| is_key(name)).collect()
}

/// Time intervals begin and end on full minutes.
fn first_unmuted(state: &DeclaredState, active: &[String], mute: &[String], now: UnixMs) -> UnixMs {
    let minutes = (0..=LONGEST_MUTE).map(|n| now.max(UnixMs((now.0 / 60_000 + n) * 60_000)));
    minutes.into_iter().find(|at| notifies_at(state, active, mute, *at)).unwrap_or(now)
}
