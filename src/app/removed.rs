//! What a node does that the cluster has taken out: everything but saying so has ended.

use crate::node::Signals;
use tokio::sync::watch;
use watchkeep_task::Runner;

/// What people are told.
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
/// None so far; for its callers' sake.
pub(crate) async fn stay(
    reason: &str,
    say: &watch::Sender<String>,
    signals: &Signals,
    listeners: &Runner,
) -> anyhow::Result<()> {
    tracing::error!(reason, "not a member");
    say.send_replace(reason.to_owned());
    signals.asked.to_end.cancelled().await;
    signals.work.cancel();
    signals.public.cancel();
    listeners.stopped().await;
    Ok(())
}
