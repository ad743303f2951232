//! What intake hands to the leader: one part of a webhook, with what was told of it already.

use super::payload::Webhook;
use crate::{
    episodes::{plan::NotifiedLocally, verdict::Doubt},
    receipt::Receipt,
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use watchkeep_channel::{alert::Alert, message::MAX_ITEMS};
use watchkeep_model::UnixMs;

/// One part of a webhook.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Submission {
    /// Whom Alertmanager addresses (last part of the path).
    pub receiver: String,
    /// At most [`MAX_ITEMS`] alerts and about half a MiB.
    pub webhook: Webhook,
    /// When it was received.
    pub received: UnixMs,
    /// Told by a node without quorum.
    #[serde(default)]
    pub told: BTreeSet<NotifiedLocally>,
    /// Receipts of that.
    #[serde(default)]
    pub receipts: Vec<Receipt>,
    /// It comes from a node that was without quorum.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub doubt: Option<Doubt>,
}

/// Largest part, about, in bytes.
const PART_BYTES: usize = 512 << 10;

/// A webhook in parts that fit a delivery; at least one, which may hold no alert.
#[must_use]
pub fn split(receiver: &str, webhook: Webhook, received: UnixMs) -> Vec<Submission> {
    let whole = Submission {
        receiver: receiver.to_owned(),
        webhook,
        received,
        told: BTreeSet::new(),
        receipts: Vec::new(),
        doubt: None,
    };
    in_parts(whole, PART_BYTES)
}

/// `whole` in parts of about `max_bytes`; each has everything but alerts.
pub(crate) fn in_parts(mut whole: Submission, max_bytes: usize) -> Vec<Submission> {
    let all = std::mem::take(&mut whole.webhook.alerts);
    let part = |alerts| {
        let webhook = Webhook { alerts, ..whole.webhook.clone() };
        Submission { webhook, ..whole.clone() }
    };
    let mut parts = Vec::new();
    let (mut alerts, mut bytes) = (Vec::new(), 0);
    for alert in all {
        let size = size(&alert);
        if !alerts.is_empty() && (alerts.len() >= MAX_ITEMS || bytes + size > max_bytes) {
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
