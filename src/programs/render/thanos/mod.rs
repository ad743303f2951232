//! Thanos. A sidecar beside each Prometheus lets the other nodes read its series. Query, on every node, merges them, so
//! that a graph has no gap where a replica was down, and one endpoint sees all shards.
//!
//! ```text
//! 8420 /prometheus/ ─► Query of this node ─┬─ gRPC, mTLS ─► sidecar ─► Prometheus a
//!                                          └─ gRPC, mTLS ─► sidecar ─► Prometheus b
//! ```
//! With an object store in the settings, the sidecars upload Prometheus' blocks. Store serves them to Query, and Compact
//! merges and expires them:
//!
//! ```text
//! Query of this node ─► Store of this node ─┐
//!             sidecars of all Prometheus ─┬─┴─► object store ◄── Compact, on one node at a time
//!                                         └ blocks of two hours
//! ```
//! It runs only if it is installed. Without it, another Prometheus reads all shards, and only the labels of several
//! shards in this module affect rendering.

mod bucket;
pub(super) mod compact;
mod labels;
pub(super) mod query;
pub(super) mod regions;
pub(super) mod rule;
pub(super) mod sidecar;
pub(super) mod store;

pub use bucket::list_of_uploaded;
pub use labels::{ORIGIN, REPLICA_LABELS};
pub(super) use labels::{
    alert_relabeling, drop_from_alerts, empty_labels, external_labels, has_own_labels,
    sent_relabeling, with_cluster,
};

use super::{Context, Placement, cross_target, known::ControlRequest};
use std::net::SocketAddr;
use watchkeep_model::{
    cluster::{DeclaredState, Member},
    shard::Shard,
};
use watchkeep_scope::paths::{self, Path};

/// The build that all of them are made of.
pub const BUILD: &str = "thanos";
/// On every node. For the names of the sidecars, see [`watchkeep_model::shard::Shard::sidecar`].
pub const QUERY: &str = "thanos_query";
/// On every node of a centre.
pub const REGIONS: &str = "thanos_regions";
/// On every node, if a storage is declared.
pub const STORE: &str = "thanos_store";
/// On one node at a time.
pub const COMPACT: &str = "thanos_compact";
/// Runs beside both replicas of the first shard, if there are rules across targets.
pub const RULE: &str = watchkeep_model::shard::RULE;

/// Store leaves newer data to Prometheus, which has it however short its retention is.
pub const STORE_LAG_HOURS: u64 = 6;

/// Nodes read their metrics, to report the state of the object store.
const METRICS_ONLY: &[ControlRequest] =
    &[ControlRequest { method: "GET", path: "/metrics", nodes_only: true }];

/// The description of a path of Prometheus' API, if Query serves it.
#[must_use]
pub fn query_path(path: &str) -> Option<&'static Path> {
    paths::find(query::THANOS_QUERY.api, path)
}

/// One replica that Query reads series from.
#[derive(Debug, Clone, Copy)]
pub struct Source<'a> {
    /// The Prometheus behind a sidecar, or [`RULE`]. Both replicas of a pair have the same name.
    pub component: &'static str,
    /// gRPC, for all nodes.
    pub address: SocketAddr,
    pub member: &'a Member,
}

/// The sidecars of all shards, and both replicas of Rule where it evaluates anything.
#[must_use]
pub fn sources(state: &DeclaredState) -> Vec<Source<'_>> {
    sources_with(state, cross_target::has_evaluator(state))
}

fn sources_with(state: &DeclaredState, has_rule: bool) -> Vec<Source<'_>> {
    let mut sources = Vec::new();
    for ((shard, _), node) in Placement::of(state).prometheus {
        let Some(member) = state.members.get(&node) else { continue };
        let source = |component, port| Source {
            component,
            address: SocketAddr::new(member.address, port),
            member,
        };
        sources.push(source(shard.prometheus(), shard.ports(&member.ports).grpc));
        if shard == Shard::FIRST && has_rule {
            sources.push(source(RULE, member.ports.thanos_rule_grpc));
        }
    }
    sources
}

/// Where a node's Store listens for that node's Query.
#[must_use]
pub fn store_of(member: &Member) -> SocketAddr {
    SocketAddr::new(member.loopback, member.ports.thanos_store_grpc)
}

/// Whether an object store is declared.
#[must_use]
pub fn has_storage(state: &DeclaredState) -> bool {
    state.settings().storage.is_some()
}

/// The shorter retention of a Prometheus whose blocks are all uploaded. `None` = the usual retention applies.
pub(super) fn local_retention<'c>(context: &'c Context<'_>, shard: Shard) -> Option<&'c str> {
    let storage =
        bucket::of(context).filter(|_| context.facts.uploaded.contains(shard.prometheus()))?;
    storage.local_retention.as_deref()
}

/// Whether what Prometheus records is uploaded to an object store.
pub(super) fn uploads(context: &Context<'_>) -> bool {
    bucket::of(context).is_some()
}

/// Whether Thanos is installed on this node.
pub(super) fn runs(context: &Context<'_>) -> bool {
    context.facts.builds.contains_key(BUILD)
}

/// Certificate, key and CA of a gRPC server that lets only programs and nodes of the cluster in.
fn server_tls(context: &Context<'_>) -> [String; 3] {
    let tls = &context.facts.component_tls;
    [
        format!("--grpc-server-tls-cert={}", tls.cert.display()),
        format!("--grpc-server-tls-key={}", tls.key.display()),
        format!("--grpc-server-tls-client-ca={}", tls.ca.display()),
    ]
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        fixture::{cluster, facts, two_shards, with_thanos},
        render,
    };
    use serde_json::json;
    use std::collections::BTreeSet;
    use watchkeep_model::NodeId;

    #[test]
    fn with_thanos_every_node_queries_both_replicas() {
        let state = cluster(3);
        for node in state.members.keys() {
            let rendered = render(&state, *node, &with_thanos()).unwrap().components;
            let endpoints = &rendered[QUERY].live_files["endpoints.yml"].bytes;
            let endpoints = str::from_utf8(endpoints).unwrap();
            assert_eq!(endpoints.matches(":10901").count(), 2, "{endpoints}");
            assert_eq!(
                rendered.contains_key(Shard::FIRST.sidecar()),
                rendered.contains_key("prometheus")
            );
            if let Some(prometheus) = rendered.get("prometheus") {
                let config = str::from_utf8(&prometheus.files["prometheus.yml"].bytes).unwrap();
                let labels = config.split_once("external_labels:").unwrap().1;
                assert!(labels.trim_start().starts_with("watchkeep_replica: "), "{config}");
                assert!(!labels.contains("\n    cluster: "), "{config}");
            }
        }
        let without = render(&state, NodeId(1), &facts()).unwrap().components;
        assert!(without.keys().all(|name| !name.starts_with("thanos")));
    }

    #[test]
    fn every_prometheus_of_several_shards_has_its_own_labels_and_endpoint() {
        let state = two_shards();
        let mut labels = BTreeSet::new();
        let mut addresses = BTreeSet::new();
        for (node, member) in &state.members {
            let rendered = render(&state, *node, &with_thanos()).unwrap().components;
            for (shard, replica) in Placement::of(&state).on(*node) {
                let config = &rendered[shard.prometheus()].files["prometheus.yml"].bytes;
                let config: serde_json::Value = serde_saphyr::from_slice(config).unwrap();
                let own = json!({"watchkeep_replica": replica.label(),
                    "watchkeep_shard": shard.number().to_string()});
                assert_eq!(config["global"]["external_labels"], own);
                assert!(labels.insert(own.to_string()), "{own}");
                let arguments = &rendered[shard.sidecar()].process.args;
                let port = shard.ports(&member.ports).grpc;
                assert!(arguments.contains(&format!("--grpc-address=0.0.0.0:{port}")));
                addresses.insert(format!("{}:{port}", member.address));
            }
        }
        assert_eq!((labels.len(), addresses.len()), (4, 4));
        let rendered = render(&state, NodeId(1), &with_thanos()).unwrap().components;
        let endpoints = str::from_utf8(&rendered[QUERY].live_files["endpoints.yml"].bytes).unwrap();
        assert!(addresses.iter().all(|address| endpoints.contains(address)), "{endpoints}");
        let of_replicas = "--query.replica-label=watchkeep_shard".to_owned();
        assert!(rendered[QUERY].process.args.contains(&of_replicas));
    }

    #[test]
    fn query_serves_only_queries_and_label_values() {
        for path in ["/api/v1/query_range", "/api/v1/label/job/values"] {
            assert!(query_path(path).is_some(), "{path}");
        }
        for path in ["/api/v1/rules", "/api/v1/series", "/federate", "/api/v1/stores", "/-/ready"] {
            assert!(query_path(path).is_none(), "{path}");
        }
        let of_prometheus = crate::PROMETHEUS.api;
        assert!(query::THANOS_QUERY.api.iter().all(|path| of_prometheus.contains(path)));
    }
}
