//! The programs of this data directory, including those left running by an earlier start. Invariant: a
//! node that is stopped with its programs during startup stops those as well.

use super::machine::{self, DataDir};
use std::path::Path;
use watchkeep_agent::service::{self, trial};
use watchkeep_base::error_chain::ErrorChain;
use watchkeep_model::NodeId;
use watchkeep_peer::identity::NodeDir;
use watchkeep_reconcile::secret_files;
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

/// Stops all that a killed node has left running, also its exporters, and removes their secrets from memory.
pub(super) async fn end_all(data_dir: &Path) -> anyhow::Result<()> {
    if !data_dir.join("node.json").exists() {
        return Ok(());
    }
    end_all_of(&DataDir::take(data_dir)?, NodeDir::open(data_dir)?.node_id()).await
}

pub(super) async fn end_all_of(data: &DataDir, node: NodeId) -> anyhow::Result<()> {
    adopt(data, node, TaskHealth::default()).await?.stop_all().await?;
    for folder in [data.path.clone(), data.join(trial::FOLDER)] {
        secret_files::remove(&machine::secrets_dir(&folder));
    }
    service::end_central(node, &data.path, &machine::secrets_dir(&data.join("central"))).await
}
