//! Receives the pushes that arrive at one node, and reports them as runs of their job.

use crate::{
    GroupRequest, PushError, Sender, gateway, queue::Queues, remote_write, room,
    series::ActiveSeries,
};
use bytes::Bytes;
use std::{
    collections::HashMap,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::Duration,
};
use watchkeep_base::clock::now;
use watchkeep_job::Event;
use watchkeep_model::{Name, NodeId, UnixMs};
use watchkeep_peer::cluster::Cluster;
use watchkeep_store::{Store, command::Command};

/// A sender writes many times a second; the store needs to know only that it is alive.
const REPORT_EVERY_MS: u64 = 10_000;
/// Growth by this many series is reported at once, since it takes room from the other senders.
const REPORT_EVERY_SERIES: usize = 2_000;
const REPORT_DEADLINE: Duration = Duration::from_secs(25);
const FORGET_AFTER_MS: u64 = 30 * 60_000;

/// The Prometheus that take remote write.
pub struct Replicas {
    pub cluster: Arc<dyn Cluster>,
    pub nodes: Vec<NodeId>,
}

#[derive(Default)]
pub struct Receiver {
    senders: Mutex<HashMap<Name, Activity>>,
    queues: Queues,
}

#[derive(Default)]
struct Activity {
    /// The lock also limits each sender to one CPU core.
    series: Arc<tokio::sync::Mutex<ActiveSeries>>,
    last_request: UnixMs,
    last_report: UnixMs,
    reported_series: usize,
    last_refusal: UnixMs,
}

impl Receiver {
    /// Takes a request of remote write. `format` is its `Content-Type` and `Content-Encoding`.
    ///
    /// # Errors
    /// Also if only some of its series were refused.
    pub async fn write(
        &self,
        (store, replicas): (&Store, &Replicas),
        sender: &Sender,
        format: (&str, &str),
        body: Bytes,
    ) -> Result<(), PushError> {
        remote_write::check_format(format.0, format.1)?;
        let stored = async {
            let series = self.with(sender, |activity| activity.series.clone());
            let mut series = series.lock_owned().await;
            let owned = sender.clone();
            let room = room::of(store, sender)?;
            let rewrite = tokio::task::spawn_blocking(move || {
                series.advance(now(), room);
                let oldest_ms = now().0.saturating_sub(remote_write::MAX_AGE_MS);
                (remote_write::rewrite(&body, &owned, &mut series, oldest_ms), series.len())
            });
            let (rewritten, count) =
                rewrite.await.map_err(|error| PushError::Unavailable(error.to_string()))?;
            let rewritten = rewritten?;
            if let Some(body) = rewritten.body {
                self.queues.write(replicas, body.into()).await?;
                self.report(store, sender, Event::Push(Some(count)), "");
            }
            rewritten.refusal.map_or(Ok(()), |reason| Err(PushError::Invalid(reason)))
        };
        stored.await.inspect_err(|error| self.note_refusal(store, sender, error))
    }

    /// Takes a request of Pushgateway's API.
    ///
    /// # Errors
    /// Nothing was changed, unless the store has not responded in time.
    pub async fn push(
        &self,
        store: &Store,
        sender: &Sender,
        request: &GroupRequest<'_>,
    ) -> Result<(), PushError> {
        let stored = gateway::apply(store, sender, request).await;
        stored.inspect_err(|error| self.note_refusal(store, sender, error))
    }

    /// Shows a refusal on the sender's page, and raises its alert: few people read a sender's log.
    pub fn note_refusal(&self, store: &Store, sender: &Sender, error: &PushError) {
        if !matches!(error, PushError::Unavailable(_)) {
            self.report(store, sender, Event::Log, &error.to_string());
        }
    }

    fn with<T>(&self, sender: &Sender, work: impl FnOnce(&mut Activity) -> T) -> T {
        let mut senders = self.lock();
        let now = now();
        if !senders.contains_key(&sender.name) {
            senders.retain(|_, it| now.since(it.last_request) < FORGET_AFTER_MS);
        }
        let activity = senders.entry(sender.name.clone()).or_default();
        activity.last_request = now;
        work(activity)
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<Name, Activity>> {
        self.senders.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// In the background: samples are stored without a quorum, too.
    fn report(&self, store: &Store, sender: &Sender, event: Event, text: &str) {
        let at = now();
        let is_due = self.with(sender, |it| {
            let last = if event == Event::Log { &mut it.last_refusal } else { &mut it.last_report };
            let series =
                if let Event::Push(Some(series)) = event { series } else { it.reported_series };
            let is_due = at.0.abs_diff(last.0) >= REPORT_EVERY_MS.min(sender.grace_ms / 2)
                || series >= it.reported_series + REPORT_EVERY_SERIES;
            if is_due {
                *last = at;
                it.reported_series = series;
            }
            is_due
        });
        let command = || {
            let changes = watchkeep_job::changes(sender.name.as_str(), event, at, text).ok()?;
            Command::new(format!("job/{}", sender.name), "a push", Vec::new(), changes).ok()
        };
        if let Some(command) = is_due.then(command).flatten() {
            let store = store.clone();
            tokio::spawn(async move {
                if let Err(error) = store.write(command, REPORT_DEADLINE).await {
                    tracing::debug!(%error, "a push was not reported");
                }
            });
        }
    }
}
