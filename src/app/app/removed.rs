//! A node that the cluster has removed, or refused as a copy, stops everything except its public port, which explains why.

use crate::node::Signals;
use tokio::sync::watch;
use watchkeep_peer::{client::Expulsion, identity::NodeDir};
use watchkeep_task::Runner;
use watchkeep_telemetry::names;

/// Records the expulsion in the data directory, and returns its explanation for users.
pub(crate) fn record(dir: &NodeDir, expulsion: &Expulsion) -> anyhow::Result<String> {
    let reason = match expulsion {
        Expulsion::Removed(_) => "this node was removed from the cluster, and its programs are stopped. \
             `watchkeep uninstall --purge` removes its service and its data. With an empty data directory and a \
             new node token, the machine can join as a new node"
            .to_owned(),
        Expulsion::Copy(original) => format!(
            "this machine is a copy of a node that is alive: {}. It takes no part in the cluster. To add it \
             as a new node, move its data directory away. If it is to replace the original, switch that off, delete \
             {} and start it again",
            names::with_names(original),
            dir.copy_marker().display()
        ),
    };
    match expulsion {
        Expulsion::Removed(_) => dir.mark_removed(&reason)?,
        Expulsion::Copy(_) => dir.mark_copy(&reason)?,
    }
    Ok(reason)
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
