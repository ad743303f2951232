//! Fallback channels. What a receiver's channel has refused, or not accepted for a while, goes over the next
//! fallback, in the same write that ends the first delivery. So do resolutions. An alert that failed on several
//! channels goes over the fallback once, and one sent to several people only if none of them got it. This is
//! decided per alert, because messages are split and merged differently on each channel.

use super::related_deliveries::Others;
use crate::{
    audience::{
        destination::{Destination, in_parts},
        recipients::{FALLBACK_AFTER_MS, channel_destinations, fallbacks},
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
    if let Some(position) = rest.iter().position(|name| *name == failed.channel) {
        rest.drain(..=position);
    }
    rest
}

/// Whether another channel takes over from the one of `failed`.
pub(crate) fn is_followed(state: &DeclaredState, failed: &Delivery) -> bool {
    !following(state, failed).is_empty()
}

/// The same message over the next channel, without the alerts that `others` cover. Empty if there is no next channel
/// or it takes no resolutions. Failed deliveries with the same content get the same id.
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
    let covered = others.covered(failed, next, now);
    // Updates about who handles an alert are not worth a call or a text message.
    let updates: HashSet<Item> =
        episodes.iter().filter(|it| it.is_update()).map(Episode::item).collect();
    let is_open = |it: &&Item| !covered.contains(*it) && !updates.contains(*it);
    let items: Vec<Item> = failed.items.iter().filter(is_open).copied().collect();
    if items.is_empty() {
        return Vec::new();
    }
    let lasts_ms = (rest.len() > 1).then_some(FALLBACK_AFTER_MS);
    let is_wanted = |destination: &Destination| {
        failed.about != NotificationKind::Resolved || destination.send_resolved
    };
    let destinations = channel_destinations(state, next, now).into_iter().filter(is_wanted);
    let destinations = destinations.map(|destination| Destination { lasts_ms, ..destination });
    let over = |destination: Destination| {
        let whole =
            Delivery { items: items.clone(), ..destination.in_place_of(failed, expires_at, now) };
        in_parts(&destination, &whole, worst)
    };
    let named = |next: Delivery| {
        let content = (&next.receiver, &next.channel, &next.to, next.about, &next.items);
        Delivery { id: DeliveryId::of(failed.created, &encode(&content)), ..next }
    };
    destinations.flat_map(over).map(named).collect()
}

#[cfg(test)]
mod tests;
