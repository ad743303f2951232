//! A node that the cluster has removed stops everything except its public port, which explains why.

use crate::node::Signals;
use tokio::sync::watch;
use watchkeep_task::Runner;

/// The explanation for users. `by` is the node that reported the removal.
#[must_use]
pub(crate) fn text(by: &str) -> String {
    format!(
        "this node was removed from the cluster (reported by node {by}). Its Raft is shut down and \
         its programs are stopped. To use this machine again, stop this process, move its data \
         directory away and start it with a new node token: it then joins as a new node"
    )
}

/// Keeps the public port open with the reason until somebody stops the node.
///
/// # Errors
/// Never; the type matches that of its callers.
pub(crate) async fn wait_for_stop(
    reason: &str,
    startup_status: &watch::Sender<String>,
    signals: &Signals,
    listeners: &Runner,
) -> anyhow::Result<()> {
    tracing::error!(reason, "not a member");
    startup_status.send_replace(reason.to_owned());
    signals.stop_signal.shutdown.cancelled().await;
    signals.work.cancel();
    signals.public.cancel();
    listeners.stopped().await;
    Ok(())
}
