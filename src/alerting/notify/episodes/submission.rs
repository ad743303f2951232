//! A submission, which the intake sends to the leader: one part of a webhook, and the notifications that a node without
//! quorum has already sent for it.

use crate::{audience::destination::Destination, receipt::Receipt};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use watchkeep_channel::{
    alert::{Alert, Fingerprint, Status},
    message::MAX_ITEMS,
};
use watchkeep_model::{NodeId, UnixMs, label::Labels};

/// One webhook, normalised.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Webhook {
    /// Receiver named in the body, freed of Alertmanager's escapes.
    pub receiver: String,
    /// Alertmanager's key of the group, at most 4 KiB.
    pub group_key: String,
    /// Labels that make the group.
    pub group_labels: Labels,
    /// Alerts that Alertmanager left out.
    pub truncated_alerts: u64,
    /// Why Alertmanager notifies; empty before its version 0.32.
    pub reason: String,
    /// In Alertmanager's order.
    pub alerts: Vec<Alert>,
}

/// Alertmanager's reason for a notification without a change.
pub const REPEAT: &str = "repeat interval elapsed";

impl Webhook {
    /// Whether the group has not changed since its last notification.
    #[must_use]
    pub fn is_repeat(&self) -> bool {
        self.reason == REPEAT
    }
}

/// A message that a node without quorum has sent.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct NotifiedLocally {
    pub channel: String,
    /// One of the channel's recipients.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub to: String,
    pub status: Status,
}

/// Marks a submission from a node that was cut off.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Doubt {
    node: NodeId,
    /// How long a leader of 0.3.0 or earlier waits for the node's Prometheus.
    for_ms: u64,
}

impl Doubt {
    pub(crate) const fn of(node: NodeId) -> Self {
        Self { node, for_ms: 45_000 }
    }
}

/// One part of a webhook.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Submission {
    /// The receiver that Alertmanager names in the last part of the path.
    pub receiver: String,
    /// At most [`MAX_ITEMS`] alerts and about half a MiB.
    pub webhook: Webhook,
    /// When it was received.
    pub received: UnixMs,
    /// The notifications that a node without quorum has already sent for it.
    #[serde(default, rename = "told")]
    pub notified: BTreeSet<NotifiedLocally>,
    /// Receipts of that.
    #[serde(default)]
    pub receipts: Vec<Receipt>,
    /// It comes from a node that was without quorum.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub doubt: Option<Doubt>,
    /// Its resolved alerts that fire again later in the spool. Older nodes ignore it. Level 7.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub relapsed: BTreeSet<Fingerprint>,
}

impl Submission {
    /// Whether a node without quorum has sent a message with this status.
    pub(super) fn was_sent(&self, status: Status) -> bool {
        self.notified.iter().any(|it| it.status == status)
    }

    /// The number of the episode under which a node without quorum has sent that the alert fires.
    pub(super) fn sent_episode(&self, alert: Fingerprint) -> Option<u32> {
        let named =
            self.receipts.iter().flat_map(|it| &it.alerts).find(|it| it.fingerprint == alert);
        named.map(|it| it.episode).filter(|_| self.was_sent(Status::Firing))
    }

    pub(super) fn was_sent_to(&self, destination: &Destination, status: Status) -> bool {
        let is_same =
            |it: &NotifiedLocally| it.channel == destination.channel && it.to == destination.to;
        self.notified.iter().any(|it| it.status == status && is_same(it))
    }
}

/// Largest part, about, in bytes.
const PART_BYTES: usize = 512 << 10;

/// A webhook in parts that fit a delivery; at least one, which may hold no alert.
#[must_use]
pub fn split(receiver: &str, mut webhook: Webhook, received: UnixMs) -> Vec<Submission> {
    let all = std::mem::take(&mut webhook.alerts);
    let part = |alerts| Submission {
        receiver: receiver.to_owned(),
        webhook: Webhook { alerts, ..webhook.clone() },
        received,
        notified: BTreeSet::new(),
        receipts: Vec::new(),
        doubt: None,
        relapsed: BTreeSet::new(),
    };
    let mut parts = Vec::new();
    let mut alerts = Vec::new();
    let mut bytes = 0;
    for alert in all {
        let size = size(&alert);
        if !alerts.is_empty() && (alerts.len() >= MAX_ITEMS || bytes + size > PART_BYTES) {
            parts.push(part(std::mem::take(&mut alerts)));
            bytes = 0;
        }
        bytes += size;
        alerts.push(alert);
    }
    parts.push(part(alerts));
    parts
}

fn size(alert: &Alert) -> usize {
    let texts = alert.labels.iter().chain(&alert.annotations);
    texts.map(|(name, value)| name.len() + value.len() + 8).sum::<usize>() + 200
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{intake::payload::parse, testing::body};

    #[test]
    fn large_webhook_is_split_and_loses_nothing() {
        let names: Vec<String> = (0..1_201).map(|n| format!("A{n}")).collect();
        let alerts: Vec<_> = names.iter().map(|name| (name.as_str(), "firing", 5)).collect();
        let webhook = parse(&body(&alerts, "x"), UnixMs(u64::MAX >> 1)).unwrap();
        let parts = split("ops", webhook.clone(), UnixMs(7));
        assert!(parts.len() >= 3);
        assert!(parts.iter().all(|part| part.webhook.alerts.len() <= MAX_ITEMS));
        assert!(parts.iter().all(|part| part.webhook.group_key == webhook.group_key));
        let all: Vec<_> = parts.into_iter().flat_map(|part| part.webhook.alerts).collect();
        assert_eq!(all, webhook.alerts);
    }

    #[test]
    fn webhook_without_alerts_is_one_empty_part() {
        let webhook = parse(&body(&[], ""), UnixMs(7)).unwrap();
        assert_eq!(split("ops", webhook, UnixMs(7)).len(), 1);
    }
}
