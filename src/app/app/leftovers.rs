//! The programs of this data directory, including those left running by an earlier start. Invariant: a
//! node that is stopped with its programs during startup stops those as well.

use super::machine::DataDir;
use watchkeep_base::error_chain::ErrorChain;
use watchkeep_model::NodeId;
use watchkeep_supervise::{Config, SuperviseError, Supervisor};
use watchkeep_task::TaskHealth;

/// Adopts the running programs, without starting or stopping any.
///
/// # Errors
/// As [`Supervisor::open`].
pub(super) async fn adopt(
    data: &DataDir,
    node: NodeId,
    tasks: TaskHealth,
) -> Result<Supervisor, SuperviseError> {
    Supervisor::open(Config { tasks, ..Config::new(format!("node-{node}"), &data.path) }).await
}

/// Stops the programs that an earlier start left running.
pub(super) async fn end(data: &DataDir, node: NodeId) {
    let ended = match adopt(data, node, TaskHealth::default()).await {
        Ok(supervisor) => supervisor.stop_all().await,
        Err(error) => Err(error),
    };
    if let Err(error) = ended {
        tracing::error!(error = %ErrorChain(&error), "programs of an earlier start may still run");
    }
}
