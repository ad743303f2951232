//! Thanos: everything that is special about it. A sidecar beside each Prometheus lets the other
//! nodes read its series; Query on every node answers from all of them as if they were one, so that a
//! graph has no hole where a replica was down, and one entry sees all shards.
//!
//! ```text
//! 8420 /prometheus/ ─► Query of this node ─┬─ gRPC, mTLS ─► sidecar ─► Prometheus a
//!                                          └─ gRPC, mTLS ─► sidecar ─► Prometheus b
//! ```
//! With an object store in the settings the sidecars upload what Prometheus records. Store answers Query
//! from there, and Compact keeps order there:
//!
//! ```text
//! Query of this node ─► Store of this node ─┐
//!             sidecars of all Prometheus ─┬─┴─► object store ◄── Compact, on one node at a time
//!                                         └ blocks of two hours
//! ```
//! It runs where a bundle brought it. Without it another Prometheus sees all shards, and nothing here but the
//! labels of several shards changes what is rendered.

mod bucket;
pub(super) mod compact;
mod labels;
pub(super) mod query;
pub(super) mod rule;
pub(super) mod sidecar;
pub(super) mod store;

pub use bucket::list_of_uploaded;
pub use labels::ORIGIN;
pub(super) use labels::{
    alert_relabeling, are_told_apart, external_labels, of_all, sent_relabeling, with_cluster,
};

use super::{Context, Placement, cross_target, known::ControlRequest, settings};
use std::net::SocketAddr;
use watchkeep_model::{
    cluster::{DeclaredState, Member},
    shard::Shard,
};
use watchkeep_scope::paths::{self, Path};

/// The build that all of them are made of.
pub const BUILD: &str = "thanos";
/// On every node. Sidecars are beside each Prometheus, and called
/// [so](watchkeep_model::shard::Shard::sidecar).
pub const QUERY: &str = "thanos_query";
/// On every node that has something to keep.
pub const STORE: &str = "thanos_store";
/// On one node at a time.
pub const COMPACT: &str = "thanos_compact";
/// Beside both replicas of the first shard, where rules look across targets.
pub const RULE: &str = watchkeep_model::shard::RULE;

/// Their metrics are for nodes, which say how far the object store is.
const SHOWN: &[ControlRequest] =
    &[ControlRequest { method: "GET", path: "/metrics", by_nodes_alone: true }];

/// The question that a path of Prometheus is, where Query answers it.
#[must_use]
pub fn question(path: &str) -> Option<&'static Path> {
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

/// Where the Store of a node answers the Query there.
#[must_use]
pub fn store_of(member: &Member) -> SocketAddr {
    SocketAddr::new(member.loopback, member.ports.thanos_store_grpc)
}

/// Whether an object store is declared.
#[must_use]
pub fn has_storage(state: &DeclaredState) -> bool {
    settings(state).is_ok_and(|settings| settings.storage.is_some())
}

/// For how long a Prometheus keeps what is in the object store, too; `None` = as if there were none.
pub(super) fn local_retention<'c>(context: &'c Context<'_>, shard: Shard) -> Option<&'c str> {
    let storage =
        bucket::of(context).filter(|_| context.facts.uploaded.contains(shard.prometheus()))?;
    storage.local_retention.as_deref()
}

/// Whether what Prometheus records is uploaded to an object store.
pub(super) fn uploads(context: &Context<'_>) -> bool {
    bucket::of(context).is_some()
}

/// Whether this node has what it takes.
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
    fn every_node_asks_both_replicas_where_a_bundle_brought_thanos() {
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
    fn every_prometheus_of_several_shards_is_asked_under_labels_of_its_own() {
        let state = two_shards();
        let (mut labels, mut asked) = (BTreeSet::new(), BTreeSet::new());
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
                asked.insert(format!("{}:{port}", member.address));
            }
        }
        assert_eq!((labels.len(), asked.len()), (4, 4));
        let rendered = render(&state, NodeId(1), &with_thanos()).unwrap().components;
        let endpoints = str::from_utf8(&rendered[QUERY].live_files["endpoints.yml"].bytes).unwrap();
        assert!(asked.iter().all(|address| endpoints.contains(address)), "{endpoints}");
        let of_replicas = "--query.replica-label=watchkeep_shard".to_owned();
        assert!(rendered[QUERY].process.args.contains(&of_replicas));
    }

    #[test]
    fn query_is_asked_about_series_and_nothing_else() {
        for path in ["/api/v1/query_range", "/api/v1/label/job/values"] {
            assert!(question(path).is_some(), "{path}");
        }
        for path in ["/api/v1/rules", "/api/v1/series", "/federate", "/api/v1/stores", "/-/ready"] {
            assert!(question(path).is_none(), "{path}");
        }
        let of_prometheus = crate::PROMETHEUS.api;
        assert!(query::THANOS_QUERY.api.iter().all(|path| of_prometheus.contains(path)));
    }
}
