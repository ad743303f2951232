//! The table after one round, as the notifier of the leader reads it.

use super::{
    observed::State,
    origins::Origins,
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
    /// Its source has no data.
    NoData,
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
    /// For each alert without data, the firings about its instance that have begun since. They may report the cause.
    pub later_firings: HashMap<Fingerprint, Vec<Fingerprint>>,
    pub origins: Origins,
}

impl Round {
    #[must_use]
    pub fn new(table: &Active, snapshot: Snapshot) -> Self {
        let alerts = table.iter().map(|(fingerprint, alert)| {
            let status = if alert.state != State::Firing {
                Status::Pending
            } else if alert.no_data {
                Status::NoData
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
        Self {
            at,
            coverage,
            alerts,
            doubtful,
            recovering,
            later_firings: later_firings(table),
            origins: Origins::default(),
        }
    }

    #[must_use]
    pub fn status(&self, alert: Fingerprint) -> Option<Status> {
        self.alerts.get(&alert).map(|(status, _)| *status)
    }
}

fn later_firings(table: &Active) -> HashMap<Fingerprint, Vec<Fingerprint>> {
    let mut without_data: HashMap<_, Vec<_>> = HashMap::new();
    for (fingerprint, alert) in table.iter().filter(|(_, it)| it.no_data) {
        without_data
            .entry(alert.labels.get("instance"))
            .or_default()
            .push((*fingerprint, alert.since));
    }
    without_data.remove(&None);
    let mut later: HashMap<_, Vec<_>> = HashMap::new();
    for (fingerprint, alert) in
        table.iter().filter(|(_, it)| it.state == State::Firing && !it.no_data)
    {
        let earlier = without_data.get(&alert.labels.get("instance")).into_iter().flatten();
        for (other, _) in earlier.filter(|(_, since)| *since < alert.since) {
            later.entry(*other).or_default().push(*fingerprint);
        }
    }
    later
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
