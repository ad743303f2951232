//! Merges the backlog of a channel into one message that counts the alerts, so that nothing is dropped and nobody is
//! flooded when the channel recovers.

use super::{ending::merged_into, schedule::has_fallback, term::SendingTerm};
use crate::{
    cluster::encode,
    receipt::episodes,
    record::delivery::{Delivery, DeliveryId},
};
use std::collections::BTreeSet;
use watchkeep_channel::message::{Item, MAX_ITEMS, NotificationKind};
use watchkeep_model::Revision;
use watchkeep_store::command::{Change, Precondition, Space};

/// Merges all into the first, in one write. What cannot be written stays as it is.
pub(crate) async fn run(sending: &SendingTerm, mut all: Vec<(Delivery, Revision)>) {
    // Remove first attempts that were recorded in advance but never made.
    let withdrawn = all.iter_mut().filter_map(|(it, _)| sending.withdraw(it).map(|_| it.id));
    let withdrawn: Vec<DeliveryId> = withdrawn.collect();
    if !merge(sending, &all).await {
        sending.note_begun(&withdrawn);
    }
}

async fn merge(sending: &SendingTerm, all: &[(Delivery, Revision)]) -> bool {
    let mut conditions = vec![sending.fence.clone()];
    let mut changes = Vec::new();
    let mut deliveries = all.iter();
    let Some((first, revision)) = deliveries.next() else { return true };
    let mut into = first.clone();
    conditions.push(Precondition::Row(Space::Delivery, into.id.key(), Some(*revision)));
    for (delivery, revision) in deliveries {
        let key = delivery.id.key();
        let Ok(episodes) = episodes(&*sending.cluster, delivery) else { return false };
        conditions.push(Precondition::Row(Space::Delivery, key.clone(), Some(*revision)));
        changes.push(Change::DeleteRow(Space::Delivery, key));
        changes.push(merged_into(delivery, &episodes, into.id));
        add(&mut into, delivery);
    }
    changes.push(Change::PutRow(Space::Delivery, into.id.key(), encode(&into)));
    let deadline = sending.tuning.write_deadline;
    let written = sending.cluster.write("merge deliveries", conditions, changes, deadline).await;
    written.inspect_err(|error| tracing::debug!(%error, "deliveries not merged")).is_ok()
}

/// Adds the alerts of `other`; those beyond [`MAX_ITEMS`] are only counted.
fn add(into: &mut Delivery, other: &Delivery) {
    let mut items: BTreeSet<Item> = into.items.iter().copied().collect();
    let mut left_out = 0;
    for item in &other.items {
        if items.contains(item) {
            continue;
        }
        if items.len() < MAX_ITEMS {
            items.insert(*item);
        } else {
            left_out += 1;
        }
    }
    into.items = items.into_iter().collect();
    into.about = match (into.about, other.about) {
        (NotificationKind::Firing, _) | (_, NotificationKind::Firing) => NotificationKind::Firing,
        (NotificationKind::Repeat, _) | (_, NotificationKind::Repeat) => NotificationKind::Repeat,
        (NotificationKind::Resolved, NotificationKind::Resolved) => NotificationKind::Resolved,
    };
    into.merged = into.merged.saturating_add(other.merged).saturating_add(1);
    into.omitted = into.omitted.saturating_add(other.omitted).saturating_add(left_out);
    into.truncated_alerts = into.truncated_alerts.saturating_add(other.truncated_alerts);
    let contact = |it: &Delivery| it.person.as_ref().map(|person| person.contact.clone());
    if contact(into) != contact(other) {
        // They read the same chat.
        into.person = None;
    }
    into.expires_at = match has_fallback(into) && has_fallback(other) {
        // Otherwise new alerts would keep postponing the fallback.
        true => into.expires_at.min(other.expires_at),
        false => into.expires_at.max(other.expires_at),
    };
    if into.group_labels != other.group_labels {
        into.group_labels.clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::audience::destination::Destination;
    use watchkeep_model::UnixMs;

    #[test]
    fn merging_a_later_delivery_does_not_postpone_the_fallback() {
        let delivery = |minute: u64, lasts: u64| {
            let new = Destination::default().delivery("ops", Vec::new(), UnixMs(minute * 60_000));
            Delivery { expires_at: UnixMs((minute + lasts) * 60_000), ..new }
        };
        let merged = |lasts: u64| {
            let mut into = delivery(0, lasts);
            (1..30).for_each(|minute| add(&mut into, &delivery(minute, lasts)));
            into.expires_at.0 / 60_000
        };
        assert_eq!((merged(5), merged(60)), (5, 89));
    }
}
