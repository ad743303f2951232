//! Channels that take over where one of a receiver's has failed: what it has refused, or not taken for a while,
//! goes over the next of them, in the same write that ends the first try. Ends do so, too. What went over several
//! channels goes over the next one once, however many of them failed, and what went to several people only if none
//! of them got it. That is asked of each alert: messages are split and merged differently on their ways.

use super::related_deliveries::Others;
use crate::{
    audience::{
        destination::{Destination, in_parts},
        recipients::{NEXT_AFTER_MS, channel_ways, fallbacks},
    },
    cluster::encode,
    record::{
        delivery::{Delivery, DeliveryId},
        episode::{Episode, expiry},
    },
};
use std::collections::HashSet;
use watchkeep_channel::{
    alert::Severity,
    message::{Item, NotificationKind},
};
use watchkeep_model::{UnixMs, cluster::DeclaredState};

/// The channels after the one of `failed`, in order.
fn following(state: &DeclaredState, failed: &Delivery) -> Vec<String> {
    let mut rest = fallbacks(state, &failed.receiver);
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
        episodes.iter().filter(|it| it.is_update()).map(Episode::item).collect();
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
