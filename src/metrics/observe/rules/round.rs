//! The table after one round, as the notifier of the leader reads it.

use super::{
    observed::State,
    snapshot::{Coverage, Snapshot},
    track::Active,
};
use std::{
    collections::{BTreeSet, HashMap},
    sync::Arc,
};
use tokio::sync::{Notify, watch};
use watchkeep_model::{UnixMs, dependency::PARENT_LABEL, fingerprint::Fingerprint};

/// What a round knows of an alert in the table.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Status {
    Pending,
    /// It fires, and a replica that has caught up has it.
    Confirmed,
    /// It fires until it is known whether it has ended.
    Unconfirmed,
    /// Its target has no data.
    NoData {
        /// Another alert about that target has begun since.
        is_reported: bool,
    },
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Round {
    /// When the replicas were queried.
    pub at: UnixMs,
    pub coverage: Coverage,
    /// The table: each alert with the time of its last transition.
    pub alerts: HashMap<Fingerprint, (Status, UnixMs)>,
    /// As in [`Snapshot`].
    pub doubtful: BTreeSet<Fingerprint>,
    /// Alerts of parents that are up again, and go on firing only for the monitors behind them.
    pub recovering: BTreeSet<Fingerprint>,
}

impl Round {
    #[must_use]
    pub fn new(table: &Active, snapshot: Snapshot) -> Self {
        let mut latest: HashMap<&String, UnixMs> = HashMap::new();
        if table.values().any(|alert| alert.no_data) {
            for alert in table.values().filter(|alert| !alert.no_data) {
                let Some(instance) = alert.labels.get("instance") else { continue };
                let since = latest.entry(instance).or_default();
                *since = alert.since.max(*since);
            }
        }
        let alerts = table.iter().map(|(fingerprint, alert)| {
            let status = if alert.state != State::Firing {
                Status::Pending
            } else if alert.no_data {
                let other = alert.labels.get("instance").and_then(|it| latest.get(it));
                Status::NoData { is_reported: other.is_some_and(|since| *since > alert.since) }
            } else if snapshot.alerts.contains_key(fingerprint) {
                Status::Confirmed
            } else {
                Status::Unconfirmed
            };
            (*fingerprint, (status, alert.since))
        });
        let alerts = alerts.collect();
        let kept = snapshot
            .alerts
            .iter()
            .filter(|(_, it)| it.is_kept && it.labels.contains_key(PARENT_LABEL));
        let recovering = kept.map(|(fingerprint, _)| *fingerprint).collect();
        let Snapshot { at, coverage, doubtful, .. } = snapshot;
        Self { at, coverage, alerts, doubtful, recovering }
    }

    #[must_use]
    pub fn status(&self, alert: Fingerprint) -> Option<Status> {
        self.alerts.get(&alert).map(|(status, _)| *status)
    }
}

/// Connects the watcher with the notifier. Cheap to clone.
#[derive(Debug, Clone, Default)]
pub struct Rounds {
    latest: watch::Sender<Option<Arc<Round>>>,
    request: Arc<Notify>,
}

impl Rounds {
    /// `None` unless this node leads and has finished a round.
    #[must_use]
    pub fn latest(&self) -> Option<Arc<Round>> {
        self.latest.borrow().clone()
    }

    #[must_use]
    pub fn subscribe(&self) -> watch::Receiver<Option<Arc<Round>>> {
        self.latest.subscribe()
    }

    /// Starts the next round at once.
    pub fn request(&self) {
        self.request.notify_one();
    }

    pub(super) async fn requested(&self) {
        self.request.notified().await;
    }

    /// For the watcher, once the round is stored.
    pub fn publish(&self, round: Option<Round>) {
        self.latest.send_replace(round.map(Arc::new));
    }
}
