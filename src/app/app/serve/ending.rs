//! Why and how a node stops. Invariants: leadership is handed over before any port closes; a removed
//! node records that first, so that its id never comes back; programs stop only on request or when the
//! node is removed.

use super::{Node, reconciling::Reconciling};
use crate::{machine, metrics::DISK_FULL, removed};
use std::time::Duration;
use watchkeep_api_cluster::status::STORAGE_FAILED;
use watchkeep_base::{clock::now, disk::MAKE_ROOM, error_chain::ErrorChain};
use watchkeep_membership::status::board;
use watchkeep_model::observed::Fault;
use watchkeep_peer::{client::Expulsion, identity::NodeDir};
use watchkeep_reconcile::secret_files;
use watchkeep_store::verified::DAMAGE_MARKER;
use watchkeep_supervise::inherited_sockets::PersistentListeners;

/// For handing leadership over before the end.
const HAND_OVER_TIMEOUT: Duration = Duration::from_secs(2);

/// Why a node ends.
pub(super) enum EndReason {
    Requested,
    /// The cluster has removed this node, or refused it as a copy.
    Removed(Expulsion),
    /// The storage has failed.
    Failed(String),
}

impl Node {
    /// Waits until this node has to stop, and returns why.
    pub(super) async fn end(&self) -> EndReason {
        let mut failed = self.store.failed();
        let mut removed = self.client.removed();
        tokio::select! {
            () = self.signals.stop_signal.shutdown.cancelled() => EndReason::Requested,
            () = self.shutdown.cancelled() => EndReason::Requested,
            reason = failed.wait_for(Option::is_some) => {
                EndReason::Failed(reason.ok().and_then(|reason| reason.clone()).unwrap_or_default())
            }
            by = removed.wait_for(Option::is_some) => match by.ok().and_then(|by| by.clone()) {
                Some(by) => EndReason::Removed(by),
                None => EndReason::Requested,
            },
        }
    }

    /// Stops in order, whatever the reason.
    pub(super) async fn stop(self, end: EndReason, reconciling: Reconciling) -> anyhow::Result<()> {
        self.leave(&end).await?;
        self.reconciler_runner.stopped().await;
        self.notify.stopped().await;
        self.end_work(end).await?;
        reconciling.unpacked.await?
    }

    /// As [`Self::stop`], for a node that was never admitted.
    pub(super) async fn end_early(self, end: EndReason) -> anyhow::Result<()> {
        self.leave(&end).await?;
        self.end_work(end).await
    }

    async fn end_work(self, end: EndReason) -> anyhow::Result<()> {
        self.stop_or_release_programs(&end).await;
        self.store.close().await?;
        let listeners = &self.public_side.runner;
        if let Some(reason) = NodeDir::open(&self.data.path)?.removed()? {
            removed::wait_for_stop(&reason, &self.startup_status, &self.signals, listeners).await?;
        }
        listeners.stopped().await;
        self.runner.stopped().await;
        Ok(())
    }

    /// Stops the programs, or leaves them for the next start to adopt: neither a restart nor a failure
    /// of the node is a reason to stop monitoring.
    async fn stop_or_release_programs(&self, end: &EndReason) {
        if !matches!(end, EndReason::Removed(_)) && !self.signals.stop_signal.stops_programs() {
            tracing::info!("the programs go on; the next start adopts them");
            return self.supervisor.release().await;
        }
        if let Err(error) = self.supervisor.stop_all().await {
            tracing::warn!(error = %ErrorChain(&error), "programs were not stopped in order");
        }
        self.end_exporters().await;
        secret_files::remove(&machine::secrets_dir(&self.data.path));
    }

    /// The first step of every stop. Leadership is handed over before any port closes, so that
    /// there is a new leader when this node stops responding.
    pub(super) async fn leave(&self, end: &EndReason) -> anyhow::Result<()> {
        match end {
            EndReason::Requested => {
                tracing::info!("stopping");
                let was_leader = self.store.raft().borrow().is_leader;
                match self.store.hand_over(HAND_OVER_TIMEOUT).await {
                    Ok(()) if was_leader => tracing::info!("leadership handed over"),
                    Ok(()) => {}
                    Err(error) => tracing::info!(%error, "leadership was not handed over"),
                }
                self.shutdown.cancel();
                self.signals.public.cancel();
            }
            EndReason::Removed(expulsion) => {
                // Written first: whatever happens now, this node does not come back.
                let reason = removed::record(&NodeDir::open(&self.data.path)?, expulsion)?;
                self.state.close(&reason);
                self.shutdown.cancel();
            }
            EndReason::Failed(reason) => {
                // What was acknowledged is on disk; going on could only acknowledge what is not.
                // The programs are left running, the next start adopts them.
                let dir = self.data.path.display();
                let object = format!("node/{}", self.me.name);
                let message = match reason.contains(MAKE_ROOM) || reason.contains("No space left") {
                    true => format!(
                        "has stopped, since {DISK_FULL} ({dir}): make room there, and it starts again"
                    ),
                    false => format!("has stopped, since its storage in {dir} failed: {reason}"),
                };
                // Also as a note: the regular status may go out once more.
                self.notes.set(&object, Some((STORAGE_FAILED, message.clone())));
                let fault = Fault { code: STORAGE_FAILED.into(), object, message, since: now() };
                board::send_last(&self.board, &self.store, &*self.transport, self.me.id, fault)
                    .await;
                let can_rejoin =
                    self.data.join(DAMAGE_MARKER).exists() && self.options.embedded.is_none();
                anyhow::ensure!(
                    can_rejoin,
                    "storage in {dir} failed, the node must be started again: {reason}"
                );
                // It rejoins at its next start, and there may be no service manager to start it.
                self.signals
                    .stop_signal
                    .exec_into(std::env::current_exe()?, PersistentListeners::default());
                self.shutdown.cancel();
                self.signals.public.cancel();
            }
        }
        Ok(())
    }
}
