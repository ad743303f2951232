//! The leader's worker for webhooks. It takes all waiting submissions, plans them against the episodes, and stores the
//! result in one write. If an episode has changed in between, the write fails and the batch is planned again.

use super::{
    draft::Draft,
    firings::{Firings, has_own_link},
    held::HeldAlerts,
    plan::Authority,
    submission::Submission,
};
use crate::{
    cluster::Cluster,
    metrics::Metrics,
    sending::leading_sender::{self, LeadingSender},
};
use futures_util::future::join_all;
use std::{
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::Duration,
};
use tokio::sync::{mpsc, oneshot};
use watchkeep_base::clock::now;
use watchkeep_channel::alert::{Alert, Fingerprint, Status};
use watchkeep_model::UnixMs;
use watchkeep_store::WriteError;
use watchkeep_task::{RoundResult, Task, async_trait};

/// With more submissions in the queue, senders have to retry.
const QUEUE: usize = 1024;
/// Alerts in one write.
const BATCH_ALERTS: usize = 2_000;
/// Submissions in one write.
const BATCH: usize = 256;
/// How often a batch is decided before it is given up.
const TRIES: usize = 8;
/// The reason of the write, in the store's history.
const WHY: &str = "alerts received";

/// Why alerts were not accepted.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(crate) enum SubmitError {
    #[error("too many alerts are waiting to be stored")]
    Overloaded,
    /// They may have been written all the same.
    #[error("alerts are not stored: {0}")]
    Unavailable(String),
}

pub(crate) struct Job {
    submission: Arc<Submission>,
    /// Its alerts were held.
    is_retry: bool,
    done: oneshot::Sender<Result<(), SubmitError>>,
}

/// Hands submissions to the worker of this node. Cheap to clone.
#[derive(Clone)]
pub(crate) struct Submitter {
    jobs: mpsc::Sender<Job>,
    held: Arc<Mutex<HeldAlerts>>,
}

fn lock(held: &Mutex<HeldAlerts>) -> MutexGuard<'_, HeldAlerts> {
    held.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Submitter {
    /// Returns once it is committed. Cancel safe: all of it is written, or nothing.
    pub(crate) async fn submit(&self, submission: Submission) -> Result<(), SubmitError> {
        self.send(submission, false).await
    }

    /// Decides again about the alerts that were held before a round began. What fails stays held.
    pub(super) async fn retry_held(&self, round: UnixMs) {
        let due = lock(&self.held).due(round, now());
        join_all(due.into_iter().map(|submission| self.send(submission, true))).await;
    }

    pub(super) fn forget_held(&self) {
        *lock(&self.held) = HeldAlerts::default();
    }

    async fn send(&self, submission: Submission, is_retry: bool) -> Result<(), SubmitError> {
        let (done, response) = oneshot::channel();
        let job = Job { submission: Arc::new(submission), is_retry, done };
        self.jobs.try_send(job).map_err(|error| match error {
            mpsc::error::TrySendError::Full(_) => SubmitError::Overloaded,
            mpsc::error::TrySendError::Closed(_) => stopped(),
        })?;
        response.await.unwrap_or_else(|_| Err(stopped()))
    }
}

fn stopped() -> SubmitError {
    SubmitError::Unavailable("this node is stopping".to_owned())
}

fn unavailable(error: impl ToString) -> SubmitError {
    SubmitError::Unavailable(error.to_string())
}

pub(crate) struct Worker {
    pub(crate) cluster: Arc<dyn Cluster>,
    pub(crate) firings: Firings,
    pub(crate) metrics: Arc<Metrics>,
    pub(crate) leading: Arc<LeadingSender>,
    /// The deadline of one write.
    pub(crate) deadline: Duration,
}

/// For each job, the alerts that have to wait for a round.
type HeldByJob = Vec<Vec<Fingerprint>>;

pub(crate) struct QueuedWorker {
    worker: Worker,
    jobs: mpsc::Receiver<Job>,
    held: Arc<Mutex<HeldAlerts>>,
}

#[async_trait]
impl Task for QueuedWorker {
    type State = Vec<Job>;

    async fn wait(&mut self, batch: &mut Vec<Job>) {
        if self.jobs.recv_many(batch, 1).await == 0 {
            std::future::pending::<()>().await;
        }
        let alerts = |job: &Job| job.submission.webhook.alerts.len();
        let mut n_alerts: usize = batch.iter().map(alerts).sum();
        while n_alerts < BATCH_ALERTS
            && batch.len() < BATCH
            && let Ok(job) = self.jobs.try_recv()
        {
            n_alerts += alerts(&job);
            batch.push(job);
        }
    }

    async fn round(&mut self, batch: &mut Vec<Job>) -> RoundResult {
        if batch.is_empty() {
            return Ok(());
        }
        let Self { worker, held, .. } = self;
        let result = worker.write(batch).await.map(|by_job| worker.hold(held, batch, &by_job));
        // An error goes to the submitters, who retry. A back-off here would delay other alerts.
        for job in batch.drain(..) {
            let _ = job.done.send(result.clone());
        }
        Ok(())
    }
}

impl Worker {
    /// The queue, and the task that works it off.
    pub(crate) fn with_queue(self) -> (Submitter, QueuedWorker) {
        let (sender, jobs) = mpsc::channel::<Job>(QUEUE);
        let submitter = Submitter { jobs: sender, held: Arc::default() };
        let held = submitter.held.clone();
        (submitter, QueuedWorker { worker: self, jobs, held })
    }

    fn hold(&self, held: &Mutex<HeldAlerts>, batch: &[Job], by_job: &HeldByJob) {
        let table = self.firings.table();
        let state = self.cluster.state();
        let is_new = |alert: &Alert| match alert.status {
            // A short firing would be gone before the next regular round, and the reason of its end unknown.
            Status::Firing => table.status(alert).is_none() && has_own_link(alert, &state),
            // With thousands of alerts, the next regular round may be twenty seconds away.
            Status::Resolved => table.confirmed_since(alert).is_some(),
        };
        for (job, alerts) in batch.iter().zip(by_job) {
            lock(held).replace(&job.submission, alerts, now());
            let needs_round =
                !alerts.is_empty() || job.submission.webhook.alerts.iter().any(is_new);
            if needs_round && !job.is_retry {
                self.firings.rounds.request();
            }
        }
    }

    async fn write(&self, batch: &[Job]) -> Result<HeldByJob, SubmitError> {
        if let Some(held) = self.write_at_once(batch).await? {
            return Ok(held);
        }
        let mut conflict = None;
        for _ in 0..TRIES {
            // A leader that was deposed must not find that there is nothing to do.
            self.cluster.barrier(self.deadline).await.map_err(unavailable)?;
            let draft = self.draft(batch)?;
            let (conditions, changes) = draft.changes(false);
            if changes.is_empty() {
                return Ok(draft.held);
            }
            match self.cluster.write(WHY, conditions, changes, self.deadline).await {
                Ok(_) => {
                    self.metrics.enqueued(draft.deliveries.len());
                    return Ok(draft.held);
                }
                Err(WriteError::Precondition(failed)) => conflict = Some(failed),
                Err(error) => return Err(unavailable(error)),
            }
        }
        Err(unavailable(format!("they change too fast: {conflict:?}")))
    }

    /// The fast path while this node is the sender. It needs no barrier, since the write fails if the fence or any
    /// episode has changed, and it also begins the first attempts. `None` if it failed, or there is nothing to write.
    async fn write_at_once(&self, batch: &[Job]) -> Result<Option<HeldByJob>, SubmitError> {
        let Some(sending) = self.leading.sending() else { return Ok(None) };
        let mut draft = self.draft(batch)?;
        let begun = leading_sender::begin(&sending, &mut draft.deliveries);
        let (mut conditions, changes) = draft.changes(false);
        if changes.is_empty() {
            return Ok(None);
        }
        conditions.extend(draft.episodes.unchanged());
        conditions.push(sending.fence.clone());
        let written = self.cluster.write(WHY, conditions, changes, self.deadline).await;
        if written.is_err() {
            sending.forget(&begun);
        }
        match written {
            Ok(revision) => {
                self.metrics.enqueued(draft.deliveries.len());
                if let Err(error) = sending.enqueue_written(draft.deliveries, revision) {
                    tracing::debug!(%error, "new deliveries are read from the store");
                }
                Ok(Some(draft.held))
            }
            Err(WriteError::Precondition(_)) => Ok(None),
            Err(error) => Err(unavailable(error)),
        }
    }

    fn draft(&self, batch: &[Job]) -> Result<Draft, SubmitError> {
        let table = &self.firings.table();
        let submissions = batch
            .iter()
            .map(|job| (&*job.submission, Authority::Table { table, is_retry: job.is_retry }));
        Draft::new(&*self.cluster, &self.cluster.state(), submissions).map_err(|error| {
            tracing::error!(%error, "alerts cannot be stored");
            unavailable(error)
        })
    }
}
