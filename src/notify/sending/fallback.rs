//! Channels that take over where one of a receiver's has failed: what it has refused, or not taken for a while,
//! goes over the next of them, in the same write that ends the first try. Ends do so, too. What went over several
//! channels goes over the next one once, however many of them failed, and what went to several people only if none
//! of them got it. That is asked of each alert: messages are split and merged differently on their ways.

use super::{
    delivery::{Delivery, DeliveryId},
    destination::{Destination, OnCallChoice},
    recipients::channel_ways,
    related_deliveries::Others,
};
use crate::{
    episodes::{
        plan::expiry,
        table::{Episode, encode},
    },
    people::{escalate::in_parts, updates},
};
use std::collections::HashSet;
use watchkeep_channel::{
    alert::Severity,
    message::{Item, NotificationKind},
};
use watchkeep_model::{Kind, UnixMs, cluster::DeclaredState, spec::Receiver};
use watchkeep_scope::Owner;

/// A way is given up after so long where another one follows.
pub(crate) const NEXT_AFTER_MS: u64 = 5 * 60_000;

/// Those of a receiver that exist and that it may use, in order.
pub(crate) fn channels(state: &DeclaredState, receiver: &str) -> Vec<String> {
    let declared = state.get(Kind::Receiver, receiver).and_then(|it| it.spec_as::<Receiver>().ok());
    let owner = Owner::of_declared(state, Kind::Receiver, receiver).unwrap_or(Owner::Shared);
    let is_usable = |name: &String| {
        state.get(Kind::Channel, name).is_some() && owner.may_use(state, Kind::Channel, name)
    };
    declared.map(|it| it.fallback).unwrap_or_default().into_iter().filter(is_usable).collect()
}

/// Has the ways that a receiver always uses given up in time, if others follow.
pub(crate) fn shorten(state: &DeclaredState, receiver: &str, ways: &mut [Destination]) {
    if channels(state, receiver).is_empty() {
        return;
    }
    for way in ways.iter_mut().filter(|way| way.chosen == OnCallChoice::Always) {
        way.lasts_ms = Some(NEXT_AFTER_MS);
    }
}

/// The channels after the one of `failed`, in order.
fn following(state: &DeclaredState, failed: &Delivery) -> Vec<String> {
    let mut rest = channels(state, &failed.receiver);
    if let Some(place) = rest.iter().position(|name| *name == failed.channel) {
        rest.drain(..=place);
    }
    rest
}

/// Whether another channel takes over from the one of `failed`.
pub(crate) fn is_followed(state: &DeclaredState, failed: &Delivery) -> bool {
    !following(state, failed).is_empty()
}

/// The same message over the next channel, without what `others` say; none where there is no other channel, or it
/// takes no ends. Its id is the same for all that fail to say the same.
pub(crate) fn pass_on(
    state: &DeclaredState,
    others: &Others,
    failed: &Delivery,
    episodes: &[Episode],
    now: UnixMs,
) -> Vec<Delivery> {
    let rest = following(state, failed);
    let severities = episodes.iter().map(|episode| Severity::of(&episode.alert.labels));
    let expires_at = episodes.iter().map(|episode| expiry(&episode.alert, now)).max();
    let (Some(next), Some(worst), Some(expires_at)) = (rest.first(), severities.min(), expires_at)
    else {
        return Vec::new();
    };
    let said = others.said(failed, next, now);
    // What people did about an alert is worth no call, nor a text message.
    let lines: HashSet<Item> =
        episodes.iter().filter(|it| updates::is_line(it)).map(Episode::item).collect();
    let is_open = |it: &&Item| !said.contains(*it) && !lines.contains(*it);
    let items: Vec<Item> = failed.items.iter().filter(is_open).copied().collect();
    if items.is_empty() {
        return Vec::new();
    }
    let lasts_ms = (rest.len() > 1).then_some(NEXT_AFTER_MS);
    let hears = |way: &Destination| failed.about != NotificationKind::Resolved || way.send_resolved;
    let ways = channel_ways(state, next, now).into_iter().filter(hears);
    let ways = ways.map(|way| Destination { lasts_ms, ..way });
    let over = |way: Destination| {
        let whole = Delivery { items: items.clone(), ..way.in_place_of(failed, expires_at, now) };
        in_parts(&way, &whole, worst)
    };
    let named = |next: Delivery| {
        let said = (&next.receiver, &next.channel, &next.to, next.about, &next.items);
        Delivery { id: DeliveryId::of(failed.created, &encode(&said)), ..next }
    };
    ways.flat_map(over).map(named).collect()
}

#[cfg(test)]
mod tests;
