//! Makes the message of a delivery from its episodes, as they are at the attempt.

use crate::{episodes::table::Episode, sending::delivery::Delivery};
use watchkeep_channel::{
    alert::{Alert, Status},
    message::{AlertExtras, AlertView, Item, Message, Notification},
};

/// Alerts beyond this are counted, not shown.
const MAX_BODY_BYTES: usize = 1 << 20;

/// Composes what `delivery` says now. `None` when none of its episodes is left.
#[must_use]
pub fn compose(delivery: &Delivery, episodes: &[Episode], cluster: &str) -> Option<Message> {
    let mut alerts: Vec<AlertView> = episodes.iter().map(shown).collect();
    alerts.sort_by_key(|alert| (alert.status, alert.starts_at));
    let status = alerts.first()?.status;
    let all = alerts.len();
    let mut bytes = 0;
    alerts.retain(|alert| {
        bytes += size(alert);
        bytes <= MAX_BODY_BYTES
    });
    let omitted = delivery.omitted + (all - alerts.len()) as u64;
    let kind = match status {
        _ if alerts.iter().all(|alert| alert.ours.is_message) => "message",
        Status::Firing => "alert.firing",
        Status::Resolved => "alert.resolved",
    };
    let data = Notification {
        id: message_id(delivery),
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
        escalation: None,
    };
    Some(Message { kind, timestamp: delivery.created, data })
}

/// Episodes that `message` says are over.
pub(crate) fn told_resolved(episodes: &[Episode]) -> impl Iterator<Item = Item> {
    episodes.iter().filter(|episode| episode.span.ends_at.is_some()).map(Episode::item)
}

fn message_id(delivery: &Delivery) -> String {
    format!("msg_{}", delivery.id)
}

fn shown(episode: &Episode) -> AlertView {
    let Alert { labels, annotations, generator_url, truncated, flags, .. } = episode.alert.clone();
    AlertView {
        fingerprint: episode.alert.fingerprint.to_string(),
        episode: episode.span.number,
        status: if episode.span.ends_at.is_some() { Status::Resolved } else { Status::Firing },
        labels,
        annotations,
        starts_at: episode.span.starts_at,
        ends_at: episode.span.ends_at,
        generator_url,
        truncated,
        flags,
        ours: AlertExtras { is_message: episode.is_message(), ..AlertExtras::default() },
    }
}

fn size(alert: &AlertView) -> usize {
    let texts = alert.labels.iter().chain(&alert.annotations);
    texts.map(|(name, value)| name.len() + value.len() + 8).sum::<usize>() + 300
}
