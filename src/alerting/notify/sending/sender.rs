//! Sends the queued deliveries. It runs only on the Raft leader, fenced by a row that each new leader takes over. A
//! deposed leader cannot begin an attempt, even if it has not noticed, since that is a write conditional on the row.
//!
//! Delivery is at least once: an attempt is recorded before it is made and its outcome afterwards. After a crash between
//! the two, the message is sent again with the same id.

use super::{
    attempt, housekeeping, leading_sender::LeadingSender, merge, queue::Task, recent_sends,
    schedule::Tuning, term::SendingTerm,
};
use crate::content::describe::Describer;
use crate::{
    cluster::{Cluster, Leadership, RowChange, encode},
    content::{graph::Graphs, link::Signer},
    metrics::Metrics,
    record::delivery::DeliveryId,
};
use bytes::Bytes;
use serde::{Deserialize, Serialize};
use std::{sync::Arc, time::Duration};
use tokio::{sync::watch, task::JoinSet, time::Instant};
use watchkeep_base::{backoff::Backoff, clock::now_unix_ms, shutdown::Shutdown};
use watchkeep_channel::{Channels, outcome::Class};
use watchkeep_model::{NodeId, UnixMs};
use watchkeep_store::{
    StoreError, WriteError,
    command::{Change, Precondition, Space},
};

/// Key of the fencing row in [`Space::Lease`].
pub(crate) const LEASE: &[u8] = b"notify/sender";
/// How long a stopping sender waits for attempts in progress.
const DRAIN: Duration = Duration::from_secs(5);
/// Between two rounds of [`housekeeping`].
const HOUSEKEEPING: Duration = Duration::from_secs(3600);

/// The sender of one node; sends while that node leads.
#[derive(Clone)]
pub(crate) struct Sender {
    pub(crate) cluster: Arc<dyn Cluster>,
    pub(crate) channels: Arc<Channels>,
    pub(crate) metrics: Arc<Metrics>,
    pub(crate) tuning: Tuning,
    pub(crate) signer: Signer,
    pub(crate) graphs: Arc<Graphs>,
    pub(crate) describer: Describer,
    pub(crate) leading: Arc<LeadingSender>,
}

/// Why a term of sending ended early.
#[derive(Debug, thiserror::Error)]
enum TermError {
    #[error(transparent)]
    Read(#[from] StoreError),
    #[error(transparent)]
    Write(#[from] WriteError),
}

/// Content of the fencing row.
#[derive(Debug, Serialize, Deserialize)]
struct Lease {
    node: NodeId,
    term: u64,
}

/// The deliveries of a finished task, each with the class of its outcome.
type Finished = Vec<(DeliveryId, Option<Class>)>;

impl Sender {
    /// Runs until `shutdown`, then waits up to [`DRAIN`] for attempts in progress.
    pub(crate) async fn run(self, shutdown: Shutdown) {
        let mut leadership = self.cluster.leadership();
        let mut backoff = Backoff::new(Duration::from_millis(200), Duration::from_secs(10));
        while !shutdown.is_cancelled() {
            let now = *leadership.borrow_and_update();
            if now.is_leader {
                self.metrics.begins_sending();
                match self.lead(now.term, &mut leadership, &shutdown).await {
                    Ok(()) => {
                        backoff.reset();
                        self.metrics.next_due(None);
                    }
                    Err(error) => {
                        tracing::warn!(%error, term = now.term, "sending interrupted");
                        tokio::select! {
                            () = shutdown.cancelled() => {}
                            () = tokio::time::sleep(backoff.next_wait()) => {}
                        }
                    }
                }
                self.metrics.queue(0, None);
                continue;
            }
            tokio::select! {
                () = shutdown.cancelled() => {}
                changed = leadership.changed() => if changed.is_err() { return },
            }
        }
    }

    /// Sends for one term.
    async fn lead(
        &self,
        term: u64,
        leadership: &mut watch::Receiver<Leadership>,
        shutdown: &Shutdown,
    ) -> Result<(), TermError> {
        // Before the first read, so that no change falls between.
        let mut changes = self.cluster.watch_rows(Space::Delivery);
        let sending = Arc::new(self.take_over(term).await?);
        let now = UnixMs(now_unix_ms());
        sending.queue().set_quota(sending.quota());
        let sent = recent_sends::sent(&*self.cluster, now)?;
        sent.keys().for_each(|(channel, _)| sending.note_account(channel));
        sending.queue().restore_sent(sent, now);
        sending.reload_all(self.tuning.grace)?;
        let active = self.leading.open(sending.clone());
        let mut tasks: JoinSet<Finished> = JoinSet::new();
        let mut next_sweep = Instant::now() + HOUSEKEEPING;
        let ended = loop {
            sending.queue().set_quota(sending.quota());
            start_due(&sending, &mut tasks);
            let (pending, oldest) = sending.queue().depth();
            self.metrics.queue(pending, oldest);
            self.metrics.next_due(sending.queue().next_at(&self.tuning));
            tokio::select! {
                () = shutdown.cancelled() => break Ok(()),
                changed = leadership.changed() => {
                    let now = *leadership.borrow_and_update();
                    if changed.is_err() || !now.is_leader || now.term != term {
                        break Ok(());
                    }
                }
                change = changes.recv() => match change {
                    Some(RowChange::Keys(keys)) => {
                        keys.iter().try_for_each(|key| sending.reload(key))?;
                    }
                    Some(RowChange::Resync) => sending.reload_all(Duration::ZERO)?,
                    None => changes = self.cluster.watch_rows(Space::Delivery),
                },
                () = sending.fresh.notified() => {}
                Some(finished) = tasks.join_next() => release(&sending, finished)?,
                () = sleep_until(sending.queue().next_at(&self.tuning)) => {}
                () = tokio::time::sleep_until(next_sweep) => {
                    next_sweep = Instant::now() + HOUSEKEEPING;
                    housekeeping::sweep(&sending).await;
                }
            }
        };
        drop(active);
        if shutdown.is_cancelled() {
            let drained = async { while tasks.join_next().await.is_some() {} };
            let _ = tokio::time::timeout(DRAIN, drained).await;
        } else {
            // The new leader waits a moment for our attempts in progress.
            tasks.detach_all();
        }
        ended
    }

    /// Makes every later claim of an earlier leader fail.
    async fn take_over(&self, term: u64) -> Result<SendingTerm, TermError> {
        self.cluster.barrier(self.tuning.write_deadline).await?;
        let found = self.cluster.row(Space::Lease, LEASE)?.map(|(revision, _)| revision);
        let key = Bytes::from_static(LEASE);
        let lease = encode(&Lease { node: self.cluster.node(), term });
        let revision = self
            .cluster
            .write(
                "lead the notifier",
                vec![Precondition::Row(Space::Lease, key.clone(), found)],
                vec![Change::PutRow(Space::Lease, key.clone(), lease)],
                self.tuning.write_deadline,
            )
            .await?;
        let fence = Precondition::Row(Space::Lease, key, Some(revision));
        Ok(SendingTerm::new(self, term, fence))
    }
}

fn start_due(sending: &Arc<SendingTerm>, tasks: &mut JoinSet<Finished>) {
    let now = UnixMs(now_unix_ms());
    loop {
        let task = sending.queue().take(now, &sending.tuning);
        let sending = sending.clone();
        match task {
            None => return,
            Some(Task::Send(delivery, revision)) => {
                tasks.spawn(async move {
                    let id = delivery.id;
                    vec![(id, attempt::run(&sending, *delivery, revision).await)]
                });
            }
            Some(Task::GiveUp(delivery, revision)) => {
                tasks.spawn(async move {
                    let id = delivery.id;
                    attempt::give_up(&sending, *delivery, revision).await;
                    vec![(id, None)]
                });
            }
            Some(Task::Merge(all)) => {
                tasks.spawn(async move {
                    let ids = all.iter().map(|(delivery, _)| (delivery.id, None)).collect();
                    merge::run(&sending, all).await;
                    ids
                });
            }
        }
    }
}

fn release(
    sending: &SendingTerm,
    finished: Result<Finished, tokio::task::JoinError>,
) -> Result<(), StoreError> {
    match finished {
        Ok(finished) => {
            for (id, class) in finished {
                sending.queue().release(id, class);
                sending.reload(&id.key())?;
            }
            Ok(())
        }
        // Its deliveries stay marked; the next term reads them again.
        Err(panicked) => {
            tracing::error!(%panicked, "an attempt panicked");
            Err(StoreError::Storage("an attempt panicked".to_owned()))
        }
    }
}

async fn sleep_until(at: Option<UnixMs>) {
    match at {
        None => std::future::pending().await,
        Some(at) => {
            // Read the wall clock again after a while: it may have been set.
            let wait = at.since(UnixMs(now_unix_ms())).clamp(1, 30_000);
            tokio::time::sleep(Duration::from_millis(wait)).await;
        }
    }
}
