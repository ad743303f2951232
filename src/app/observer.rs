//! Starts what watches Prometheus: which metrics there are, and what its alerts do.

use std::sync::Arc;
use tokio::task::JoinSet;
use watchkeep_base::shutdown::Shutdown;
use watchkeep_health::{Replicas, failing_rules};
use watchkeep_model::NodeId;
use watchkeep_observe::{
    metadata::Metadata,
    prometheus::Prometheus,
    rules::{Watcher, round::Rounds},
};
use watchkeep_peer::cluster::Cluster;
use watchkeep_store::Store;

/// They run until the end.
pub(super) fn start(
    cluster: Arc<dyn Cluster>,
    node: NodeId,
    store: Store,
    rounds: Rounds,
    tasks: &mut JoinSet<()>,
    shutdown: &Shutdown,
) -> Metadata {
    let prometheus: Arc<dyn Prometheus> = Arc::new(Replicas { cluster, me: node });
    let metadata = Metadata::default();
    tasks.spawn(metadata.clone().follow(prometheus.clone(), shutdown.clone()));
    let failing = failing_rules::Watcher { store: store.clone(), prometheus: prometheus.clone() };
    tasks.spawn(failing.run(shutdown.clone()));
    tasks.spawn(Watcher { node, store, prometheus, rounds }.run(shutdown.clone()));
    metadata
}
