//! The instances of the programs as seen from one node. Implements `observe`'s access to the Prometheus
//! replicas, through the cluster's forwarder.

use crate::candidates;
use bytes::Bytes;
use futures_util::future::BoxFuture;
use std::sync::Arc;
use watchkeep_base::http_client::RequestError;
use watchkeep_model::{
    NodeId,
    observed::{NodeStatus, ProcessState},
    shard::Shard,
};
use watchkeep_observe::prometheus::{Prometheus, QueryRequest, Replica};
use watchkeep_peer::cluster::Cluster;
use watchkeep_render::{entry, thanos};

/// A node whose status is older may have lost its Prometheus since.
pub(crate) const RECENT_MS: u64 = 10_000;

/// A node's access to the replicas.
#[derive(Clone)]
pub struct Replicas {
    pub cluster: Arc<dyn Cluster>,
    /// This node, whose own replica is tried first.
    pub me: NodeId,
}

impl Replicas {
    /// The nodes that have reported lately.
    #[must_use]
    pub fn live_nodes(&self) -> Vec<NodeId> {
        let nodes = self.cluster.nodes();
        nodes.iter().filter(|it| it.age_ms < RECENT_MS).map(|it| it.status.id).collect()
    }

    /// The instances of one component.
    pub(crate) fn of_one(&self, component: &'static str) -> Vec<Replica> {
        let nodes = self.cluster.nodes();
        let replica = |node: NodeId| {
            let observed = nodes.iter().find(|it| it.status.id == node && it.age_ms < RECENT_MS);
            let ready =
                observed.and_then(|it| it.status.components.iter().find(|it| it.name == component));
            let ready = ready.filter(|it| it.state == ProcessState::Ready);
            let has_caught_up =
                ready.is_some() && observed.is_some_and(|it| has_caught_up(&it.status, component));
            Replica { node, component, ready_since: ready.map(|it| it.since), has_caught_up }
        };
        candidates(self, component).into_iter().map(replica).collect()
    }
}

/// Whether the node has measured that the running process has caught up. The oldest releases do not measure, and count as
/// caught up.
pub(crate) fn has_caught_up(node: &NodeStatus, component: &str) -> bool {
    let process = node.components.iter().find(|it| it.name == component);
    let config = node.configs.iter().find(|it| it.component == component);
    config
        .zip(process)
        .is_some_and(|(config, it)| config.caught_up.is_none_or(|pid| it.pid == Some(pid)))
}

impl Prometheus for Replicas {
    fn replicas(&self) -> Vec<Replica> {
        let nodes = self.cluster.nodes();
        let all = || nodes.iter().flat_map(|node| &node.status.components);
        let runs = |name: &&str| all().any(|component| component.name == *name);
        let names = Shard::any().map(Shard::prometheus).chain([thanos::RULE]);
        names.filter(runs).flat_map(|name| self.of_one(name)).collect()
    }

    fn entries(&self) -> Vec<Replica> {
        let replicas = self.replicas();
        let is_sharded = replicas.iter().any(|it| it.component != replicas[0].component);
        if !is_sharded {
            return replicas;
        }
        [thanos::QUERY, entry::NAME].into_iter().flat_map(|name| self.of_one(name)).collect()
    }

    fn send(
        &self,
        replica: Replica,
        query: &QueryRequest,
    ) -> BoxFuture<'_, Result<(u16, Bytes), RequestError>> {
        let request = query.to_http();
        Box::pin(async move {
            let response = self.cluster.forward(replica.node, replica.component, request).await;
            let response = response.map_err(RequestError::new)?;
            Ok((response.status().as_u16(), response.into_body()))
        })
    }
}
