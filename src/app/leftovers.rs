//! The programs of this data directory, those of an earlier life among them. Invariant: a node that
//! ends before it came to work ends them as well, when they are to end.

use super::machine::DataDir;
use watchkeep_base::error_chain::ErrorChain;
use watchkeep_model::NodeId;
use watchkeep_supervise::{Config, SuperviseError, Supervisor};

/// Takes hold of what runs; nothing is started or stopped by that.
///
/// # Errors
/// As [`Supervisor::open`].
pub(super) async fn hold(data: &DataDir, node: NodeId) -> Result<Supervisor, SuperviseError> {
    Supervisor::open(Config::new(format!("node-{node}"), &data.path)).await
}

/// Ends what an earlier life of the node left running.
pub(super) async fn end(data: &DataDir, node: NodeId) {
    let ended = match hold(data, node).await {
        Ok(supervisor) => supervisor.stop_all().await,
        Err(error) => Err(error),
    };
    if let Err(error) = ended {
        tracing::error!(error = %ErrorChain(&error), "programs of an earlier start may still run");
    }
}
