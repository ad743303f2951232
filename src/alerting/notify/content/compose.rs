//! Makes the message of a delivery from its episodes, as they are at the attempt.

use crate::{
    audience::admins::ADMINS,
    cluster::encode,
    record::{
        delivery::{Delivery, DeliveryId},
        episode::Episode,
    },
};
use std::collections::{BTreeSet, HashMap};
use watchkeep_channel::{
    alert::{Alert, Status},
    message::{AlertExtras, AlertView, Escalation, Message, Notification},
};
use watchkeep_model::{Kind, UnixMs, cluster::DeclaredState, firing::EndReason};

/// Alerts beyond this are counted, not shown.
const MAX_BODY_BYTES: usize = 1 << 20;

/// Builds the message of `delivery` from the current state of its alerts. `None` if none of its episodes is left.
#[must_use]
pub fn compose(delivery: &Delivery, episodes: &[Episode], cluster: &str) -> Option<Message> {
    let mut alerts: Vec<AlertView> = episodes.iter().map(alert_view).collect();
    // An alert's episodes stay together and in order, in the place of its last one.
    alerts.sort_by_key(|alert| alert.episode);
    let places = alerts
        .iter()
        .enumerate()
        .map(|(n, it)| (it.fingerprint.clone(), (it.status, it.starts_at, n)));
    let places: HashMap<_, _> = places.collect();
    alerts.sort_by_key(|alert| places[&alert.fingerprint]);
    let status = alerts.iter().map(|alert| alert.status).min()?;
    let all = alerts.len();
    let mut bytes = 0;
    alerts.retain(|alert| {
        bytes += size(alert);
        bytes <= MAX_BODY_BYTES
    });
    let omitted = delivery.omitted + (all - alerts.len()) as u64;
    let kind = match status {
        _ if alerts.iter().all(|alert| alert.extras.is_message) => "message",
        Status::Firing => "alert.firing",
        Status::Resolved => "alert.resolved",
    };
    let data = Notification {
        id: message_id(delivery, episodes),
        cluster: cluster.to_owned(),
        receiver: delivery.receiver.clone(),
        channel: delivery.channel.clone(),
        status,
        about: delivery.about,
        group_labels: delivery.group_labels.clone(),
        local: delivery.local,
        merged: delivery.merged,
        omitted,
        truncated_alerts: delivery.truncated_alerts,
        alerts,
        test: false,
        tries: delivery.n_attempts,
        to: delivery.to.clone(),
        changes: delivery.changes.clone(),
        escalation: escalation(delivery, episodes),
    };
    Some(Message { kind, timestamp: delivery.created, data })
}

/// Services drop a message whose id they have seen, so an id must always mean the same alerts in the same states. It is
/// the delivery's id, with a digest of the content once that is no longer what was planned.
fn message_id(delivery: &Delivery, episodes: &[Episode]) -> String {
    let is_planned = |episode: &Episode| status(episode) == delivery.status();
    if delivery.merged == 0 && episodes.iter().all(is_planned) {
        return format!("msg_{}", delivery.id);
    }
    let content: Vec<_> = episodes.iter().map(|it| (it.item(), status(it))).collect();
    // 48 bits: Feishu allows 50 characters.
    let digest = DeliveryId::of(UnixMs(0), &encode(&content)).0 >> 32;
    format!("msg_{}_{digest:012x}", delivery.id)
}

/// Who was notified of the open alerts before, if `delivery` is a later step of a policy.
fn escalation(delivery: &Delivery, episodes: &[Episode]) -> Option<Escalation> {
    let is_step = |episode: &&Episode| {
        let by_step = episode.notified.get(&delivery.receiver).is_some_and(|it| it.by_step);
        by_step && status(episode) == Status::Firing && delivery.receiver != ADMINS
    };
    let mut first = delivery.created;
    let mut notified = BTreeSet::new();
    for episode in episodes.iter().filter(is_step) {
        for (receiver, earlier) in episode.receivers() {
            if *receiver == delivery.receiver
                || receiver == ADMINS
                || earlier.firing >= delivery.created
            {
                continue;
            }
            first = first.min(earlier.firing);
            match episode.people.get(receiver) {
                Some(contacts) => notified.extend(contacts.iter().cloned()),
                None => notified.extend([receiver.clone()]),
            }
        }
    }
    let waited_ms = delivery.created.since(first);
    (!notified.is_empty())
        .then(|| Escalation { notified: notified.into_iter().collect(), waited_ms })
}

/// Names the people and receivers that have not acknowledged by their titles, since the names of many are generated.
pub(crate) fn title_escalation(message: &mut Message, state: &DeclaredState) {
    for name in message.data.escalation.iter_mut().flat_map(|it| &mut it.notified) {
        let object = state.get(Kind::Receiver, name).or_else(|| state.get(Kind::Contact, name));
        let title = object.and_then(|it| it.spec["title"].as_str());
        if let Some(title) = title.filter(|it| !it.is_empty()) {
            title.clone_into(name);
        }
    }
}

const fn status(episode: &Episode) -> Status {
    if episode.span.ends_at.is_some() { Status::Resolved } else { Status::Firing }
}

fn alert_view(episode: &Episode) -> AlertView {
    let Alert { labels, annotations, generator_url, truncated, flags, .. } = episode.alert.clone();
    AlertView {
        fingerprint: episode.alert.fingerprint.to_string(),
        episode: episode.span.number,
        status: status(episode),
        labels,
        annotations,
        starts_at: episode.span.starts_at,
        ends_at: episode.span.ends_at,
        generator_url,
        truncated,
        flags,
        extras: AlertExtras {
            end_reason: episode
                .span
                .ends_at
                .map(|_| episode.end_reason.unwrap_or(EndReason::Recovered)),
            failing_since: episode.failing_since,
            no_data: episode.no_data,
            is_message: episode.is_message(),
            ..AlertExtras::default()
        },
    }
}

fn size(alert: &AlertView) -> usize {
    let texts = alert.labels.iter().chain(&alert.annotations);
    texts.map(|(name, value)| name.len() + value.len() + 8).sum::<usize>() + 300
}
