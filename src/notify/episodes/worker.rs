//! The leader's worker for incoming alerts: takes what has gathered, decides it against the
//! episodes as they are, and writes all of it at once. Anybody else's change in between makes
//! the write fail, and it is decided again. What depends on what the replicas of Prometheus fire
//! is handed back until they were asked, so that one that is slow holds up nobody else.

use super::{
    draft::{Draft, DraftInput},
    replica_alerts::{ReplicaAlerts, ReplicaSource},
    waiting::StoredDoubt,
};
use crate::{
    cluster::Cluster,
    intake::submission::Submission,
    metrics::Metrics,
    sending::leading_sender::{self, LeadingSender},
};
use std::{sync::Arc, time::Duration};
use tokio::sync::{mpsc, oneshot};
use watchkeep_base::shutdown::Shutdown;
use watchkeep_store::{StoreError, WriteError};

/// Submissions that wait; beyond that callers are told to come back.
const WAITING: usize = 1024;
/// Alerts decided at once.
const BATCH_ALERTS: usize = 2_000;
/// Submissions decided at once.
const BATCH: usize = 256;
/// Decided anew this often before giving up.
const TRIES: usize = 8;

/// Why alerts were not taken.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(crate) enum SubmitError {
    /// More comes in than is written.
    #[error("too many alerts are waiting to be stored")]
    Overloaded,
    /// Not written, as far as known.
    #[error("alerts are not stored: {0}")]
    Unavailable(String),
}

struct Job {
    submission: Arc<Submission>,
    sight: Option<Arc<ReplicaAlerts>>,
    kept: Option<StoredDoubt>,
    done: oneshot::Sender<Result<SubmitResponse, SubmitError>>,
}

/// What became of a job.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum SubmitResponse {
    /// It is committed.
    Stored,
    /// Nothing: it needs a look at the replicas first.
    Look,
}

/// Hands submissions to the worker of this node.
#[derive(Clone)]
pub(crate) struct Submitter {
    jobs: mpsc::Sender<Job>,
    cluster: Arc<dyn Cluster>,
    looker: Arc<ReplicaSource>,
}

impl Submitter {
    /// Returns once it is committed. Cancel safe: what was handed in is written all the same, or
    /// nothing of it.
    pub(crate) async fn submit(&self, submission: Submission) -> Result<(), SubmitError> {
        let submission = Arc::new(submission);
        if self.hand_in(submission.clone(), None, None).await? == SubmitResponse::Stored {
            return Ok(());
        }
        let sight =
            self.looker.look(&self.cluster.state(), &crate::heartbeat::known(&*self.cluster)).await;
        self.hand_in(submission, Some(sight), None).await.map(drop)
    }

    /// As [`Self::submit`], where nobody is to wait for the replicas: false = they have to be asked, and nothing
    /// was written.
    pub(crate) async fn submit_at_once(&self, submission: Submission) -> Result<bool, SubmitError> {
        Ok(self.hand_in(Arc::new(submission), None, None).await? == SubmitResponse::Stored)
    }

    /// Decides again what has waited in a row.
    pub(crate) async fn decide(
        &self,
        submission: Submission,
        sight: Arc<ReplicaAlerts>,
        kept: StoredDoubt,
    ) -> Result<(), SubmitError> {
        self.hand_in(Arc::new(submission), Some(sight), Some(kept)).await.map(drop)
    }

    async fn hand_in(
        &self,
        submission: Arc<Submission>,
        sight: Option<Arc<ReplicaAlerts>>,
        kept: Option<StoredDoubt>,
    ) -> Result<SubmitResponse, SubmitError> {
        let (done, answer) = oneshot::channel();
        let job = Job { submission, sight, kept, done };
        self.jobs.try_send(job).map_err(|error| match error {
            mpsc::error::TrySendError::Full(_) => SubmitError::Overloaded,
            mpsc::error::TrySendError::Closed(_) => stopped(),
        })?;
        answer.await.unwrap_or_else(|_| Err(stopped()))
    }
}

fn stopped() -> SubmitError {
    SubmitError::Unavailable("this node is stopping".to_owned())
}

/// What writing takes beside the cluster.
pub(crate) struct Writer {
    pub(crate) metrics: Arc<Metrics>,
    pub(crate) leading: Arc<LeadingSender>,
    /// Longest time for one write.
    pub(crate) deadline: Duration,
}

/// Starts the worker; it ends with `shutdown`.
pub(crate) fn start(
    cluster: Arc<dyn Cluster>,
    looker: Arc<ReplicaSource>,
    writer: Writer,
    shutdown: Shutdown,
) -> (Submitter, tokio::task::JoinHandle<()>) {
    let (sender, mut jobs) = mpsc::channel::<Job>(WAITING);
    let submitter = Submitter { jobs: sender, cluster: cluster.clone(), looker };
    let task = tokio::spawn(async move {
        loop {
            let first = tokio::select! {
                () = shutdown.cancelled() => return,
                job = jobs.recv() => match job { Some(job) => job, None => return },
            };
            let mut alerts = first.submission.webhook.alerts.len();
            let mut batch = vec![first];
            while alerts < BATCH_ALERTS
                && batch.len() < BATCH
                && let Ok(job) = jobs.try_recv()
            {
                alerts += job.submission.webhook.alerts.len();
                batch.push(job);
            }
            let result = writer.write(&*cluster, &batch).await;
            for (place, job) in batch.into_iter().enumerate() {
                // Nobody may wait any more.
                let _ = job.done.send(result.clone().map(|answers| answers[place]));
            }
        }
    });
    (submitter, task)
}

impl Writer {
    /// One answer for each job.
    async fn write(
        &self,
        cluster: &dyn Cluster,
        batch: &[Job],
    ) -> Result<Vec<SubmitResponse>, SubmitError> {
        if let Some(written) = self.write_at_once(cluster, batch).await? {
            return Ok(written);
        }
        let mut conflict = None;
        for _ in 0..TRIES {
            // A leader that was deposed must not find that there is nothing to do.
            cluster.barrier(self.deadline).await.map_err(unavailable)?;
            let (draft, answers) = draft_of(cluster, batch)?;
            let (conditions, changes) = draft.changes(false);
            if changes.is_empty() {
                return Ok(answers);
            }
            match cluster.write(WHY, conditions, changes, self.deadline).await {
                Ok(_) => {
                    self.metrics.enqueued(draft.plan.deliveries.len());
                    return Ok(answers);
                }
                Err(WriteError::Precondition(failed)) => conflict = Some(failed),
                Err(error) => return Err(unavailable(error)),
            }
        }
        Err(SubmitError::Unavailable(format!("they change too fast: {conflict:?}")))
    }

    /// The short way while this node sends: nobody is asked whether it still leads, since the write itself fails
    /// if anything was read that is not so any more, and what can be sent at once is begun with it. `None` =
    /// nothing was written, for one of these reasons or because there is nothing to write.
    async fn write_at_once(
        &self,
        cluster: &dyn Cluster,
        batch: &[Job],
    ) -> Result<Option<Vec<SubmitResponse>>, SubmitError> {
        let Some(sending) = self.leading.sending() else { return Ok(None) };
        let (mut draft, answers) = draft_of(cluster, batch)?;
        let begun = leading_sender::begin(&sending, &mut draft.plan.deliveries);
        let (mut conditions, changes) = draft.changes(false);
        if changes.is_empty() {
            return Ok(None);
        }
        conditions.extend(draft.book.unchanged());
        conditions.push(sending.fence.clone());
        let written = cluster.write(WHY, conditions, changes, self.deadline).await;
        if written.is_err() {
            sending.forget(&begun);
        }
        match written {
            Ok(revision) => {
                self.metrics.enqueued(draft.plan.deliveries.len());
                if let Err(error) = sending.take_in(draft.plan.deliveries, revision) {
                    tracing::debug!(%error, "new deliveries are read from the store");
                }
                Ok(Some(answers))
            }
            Err(WriteError::Precondition(_)) => Ok(None),
            Err(error) => Err(unavailable(error)),
        }
    }
}

/// In the history.
const WHY: &str = "alerts received";

fn draft_of(
    cluster: &dyn Cluster,
    batch: &[Job],
) -> Result<(Draft, Vec<SubmitResponse>), SubmitError> {
    draft(cluster, batch).map_err(|error| {
        tracing::error!(%error, "alerts cannot be stored");
        SubmitError::Unavailable(error.to_string())
    })
}

fn draft(cluster: &dyn Cluster, batch: &[Job]) -> Result<(Draft, Vec<SubmitResponse>), StoreError> {
    let state = cluster.state();
    let asked = batch.iter().map(|Job { submission, sight, kept, .. }| DraftInput {
        submission,
        sight: sight.as_deref(),
        kept: kept.as_ref(),
    });
    let mut draft = Draft::default();
    let planned = draft.add(cluster, &state, asked)?;
    let answer =
        |is_planned| if is_planned { SubmitResponse::Stored } else { SubmitResponse::Look };
    Ok((draft, planned.into_iter().map(answer).collect()))
}

fn unavailable(error: WriteError) -> SubmitError {
    SubmitError::Unavailable(error.to_string())
}
