//! The cluster as the store knows it: members, addresses, ports.

use super::{
    Kind, Name, NodeId, Resource, Revision, UnixMs,
    derived::{StateCache, note_read},
    label::Labels,
    resource::{Declared, Key},
};
use imbl::OrdMap;
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, net::IpAddr, sync::Arc};

/// The ports of one node. A 0 in the conf file has been replaced by the port that was bound.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Ports {
    /// Portal and API.
    pub public: u16,
    /// Cluster port, mTLS.
    pub peer: u16,
    /// Scrape port, mTLS.
    pub scrape: u16,
    /// Loopback port.
    pub local: u16,
    /// Prometheus, loopback.
    pub prometheus: u16,
    /// Alertmanager, loopback.
    pub alertmanager: u16,
    /// Alertmanager gossip, mTLS.
    pub gossip: u16,
    /// `node_exporter` of the node itself, loopback.
    pub node_exporter: u16,
    /// `blackbox_exporter` of the node, loopback.
    pub blackbox_exporter: u16,
    /// Thanos' sidecar for the other nodes: gRPC, mTLS.
    pub thanos_grpc: u16,
    /// Thanos' sidecar, loopback.
    pub thanos_sidecar: u16,
    /// Thanos Query, loopback.
    pub thanos_query: u16,
    /// Thanos Query over all regions, loopback. Level 7.
    pub thanos_regions: u16,
    /// Thanos Store for the Query of its node: gRPC, loopback.
    pub thanos_store_grpc: u16,
    /// Thanos Store, loopback.
    pub thanos_store: u16,
    /// Thanos Compact, loopback.
    pub thanos_compact: u16,
    /// The Prometheus that reads all shards where there is no Thanos, loopback. Level 4.
    pub prometheus_query: u16,
    /// Thanos Rule, loopback. Level 5.
    pub thanos_rule: u16,
    /// Thanos Rule for the other nodes: gRPC, mTLS. Level 5.
    pub thanos_rule_grpc: u16,
    /// The first of the consecutive ports for the programs of further [shards](super::shard).
    pub shards: u16,
    /// Grafana for people, behind our sign-in.
    pub grafana: u16,
    /// Grafana itself, loopback.
    pub grafana_local: u16,
    /// Garage for the programs of its node (S3), loopback. Level 4.
    pub garage_s3: u16,
    /// Garage for the other nodes: its own protocol, encrypted. Level 4.
    pub garage_rpc: u16,
    /// Garage's administration, loopback. Level 4.
    pub garage_admin: u16,
}

impl Default for Ports {
    fn default() -> Self {
        Self {
            public: 8420,
            peer: 8421,
            scrape: 8422,
            local: 8423,
            prometheus: 9090,
            alertmanager: 9093,
            gossip: 9094,
            node_exporter: 9100,
            blackbox_exporter: 9115,
            thanos_grpc: 10901,
            thanos_sidecar: 10902,
            thanos_query: 10904,
            thanos_regions: 10903,
            thanos_store_grpc: 10905,
            thanos_store: 10906,
            thanos_compact: 10907,
            prometheus_query: 10908,
            thanos_rule: 10909,
            thanos_rule_grpc: 10910,
            shards: 10911,
            grafana: 8430,
            grafana_local: 3000,
            garage_s3: 3900,
            garage_rpc: 3901,
            garage_admin: 3903,
        }
    }
}

/// A member of the cluster.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Member {
    pub id: NodeId,
    /// Display name: the entry of `--cluster`, or the host name.
    pub name: String,
    /// Address under which the others reach it.
    pub address: IpAddr,
    /// Address of its own loopback services: `address` itself where that is a loopback address.
    pub loopback: IpAddr,
    #[serde(flatten, with = "ports_beside")]
    pub ports: Ports,
    /// `https://address:8420` or what `[public]` says.
    pub url: String,
    /// Counts as gone for placement (15 minutes of silence, or removed).
    #[serde(default)]
    pub gone: bool,
    /// Higher than that of every member that was there when it joined. None for founders, and for members that
    /// joined below [`JOIN_ORDER_LEVEL`]. Level 5.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub join_order: Option<u32>,
    /// The ids that this node had before repairs of its store, oldest first. Level 8.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub former_ids: Vec<NodeId>,
}

/// Feature level from which [`Member::join_order`] is written: older releases would place programs without it.
pub const JOIN_ORDER_LEVEL: u32 = 5;

/// Serialises a member's ports. The first release skips a member whose `ports` has an unknown name, so ports that came
/// later are written to a separate field, `later_ports`.
mod ports_beside {
    use super::Ports;
    use serde::{
        Deserialize, Deserializer, Serialize as _, Serializer, de::Error as _, ser::Error as _,
    };
    use serde_json::{Map, Value};

    const FIRST: [&str; 9] = [
        "public",
        "peer",
        "scrape",
        "local",
        "prometheus",
        "alertmanager",
        "gossip",
        "node_exporter",
        "blackbox_exporter",
    ];

    #[derive(serde::Serialize, Deserialize)]
    struct Beside {
        ports: Map<String, Value>,
        #[serde(default, skip_serializing_if = "Map::is_empty")]
        later_ports: Map<String, Value>,
    }

    pub(super) fn serialize<S: Serializer>(ports: &Ports, to: S) -> Result<S::Ok, S::Error> {
        let (ports, later_ports) = fields(ports)
            .map_err(S::Error::custom)?
            .into_iter()
            .partition(|(name, _)| FIRST.contains(&name.as_str()));
        Beside { ports, later_ports }.serialize(to)
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<Ports, D::Error> {
        let Beside { mut ports, later_ports } = Beside::deserialize(from)?;
        ports.extend(later_ports);
        // Ignore the ports of a later release.
        let known = fields(&Ports::default()).map_err(D::Error::custom)?;
        ports.retain(|name, _| known.contains_key(name));
        serde_json::from_value(Value::Object(ports)).map_err(D::Error::custom)
    }

    fn fields(ports: &Ports) -> serde_json::Result<Map<String, Value>> {
        serde_json::from_value(serde_json::to_value(ports)?)
    }
}

pub use super::level::{AUDIT_LEVEL, FEATURE_LEVEL};

/// Facts about the cluster that are not resources.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClusterMeta {
    /// Lower-case hex, minted at formation.
    pub cluster_id: String,
    /// The `cluster` external label.
    pub name: String,
    /// When it was formed.
    pub formed: UnixMs,
    /// Lowest feature level that every member can apply.
    pub feature_level: u32,
    /// How far the cluster has followed a change in the number of shards; `None` until the leader has first recorded it.
    /// Level 4.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub settled: Option<super::shard::Settled>,
    /// The inputs of the limits; `None` until the leader has first recorded them. Level 8.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub usage: Option<Arc<super::limits::Usage>>,
}

/// Everything rendering reads, as of one log index. Cheap to clone: resources share their specs.
#[derive(Debug, Clone, PartialEq)]
pub struct DeclaredState {
    /// Log index of this view.
    pub index: u64,
    /// Identity of the cluster.
    pub meta: ClusterMeta,
    /// All members, sorted by id.
    pub members: BTreeMap<NodeId, Member>,
    /// All resources, by kind and name. Persistent maps: a changed copy shares all but the path to
    /// what changed, so a write costs the same however many objects there are.
    pub resources: BTreeMap<Kind, OrdMap<Name, Arc<Resource>>>,
    /// Caches of views over `resources`.
    pub derived: StateCache,
}

impl DeclaredState {
    /// The resources of one kind, sorted by name.
    pub fn of(&self, kind: Kind) -> impl Iterator<Item = &Resource> {
        note_read(&[kind]);
        self.resources.get(&kind).into_iter().flat_map(|of_kind| of_kind.values().map(|r| &**r))
    }

    /// One resource.
    #[must_use]
    pub fn get(&self, kind: Kind, name: &str) -> Option<&Resource> {
        note_read(&[kind]);
        self.resources.get(&kind)?.get(name).map(|resource| &**resource)
    }

    /// Inserts an object without author and revision, to evaluate a change before it is written.
    pub fn suppose(&mut self, declared: &Declared) {
        let resource = Resource {
            kind: declared.kind,
            name: declared.name.clone(),
            labels: declared.labels.clone(),
            spec: declared.spec.clone().into(),
            revision: Revision::default(),
            created: UnixMs(0),
            updated: UnixMs(0),
            by: String::new(),
        };
        let of_kind = self.resources.entry(declared.kind).or_default();
        of_kind.insert(declared.name.clone(), Arc::new(resource));
    }

    /// The state as if these objects did not exist.
    #[must_use]
    pub fn without<'a>(&self, keys: impl IntoIterator<Item = &'a Key>) -> Self {
        let mut state = self.clone();
        for key in keys {
            if let Some(of_kind) = state.resources.get_mut(&key.kind) {
                of_kind.remove(&key.name);
            }
        }
        state
    }

    /// The dimension labels of a project's series: its own name, department, owner, system,
    /// module, environment where set. Empty for an unknown project.
    #[must_use]
    pub fn project_labels(&self, project: &str) -> Labels {
        let project = self.get(Kind::Project, project);
        project.map_or_else(Labels::new, |it| dimension_labels(it.name.as_str(), &it.spec))
    }
}

/// The dimension labels for a project's spec: see [`DeclaredState::project_labels`].
#[must_use]
pub fn dimension_labels(project: &str, spec: &serde_json::Value) -> Labels {
    let mut labels = Labels::from([("project".to_owned(), project.to_owned())]);
    for dimension in ["department", "owner", "system", "module", "environment"] {
        if let Some(value) = spec.get(dimension).and_then(|value| value.as_str()) {
            labels.insert(dimension.to_owned(), value.to_owned());
        }
    }
    labels
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn ports_that_a_release_does_not_know_hide_no_member_from_it() {
        let text = json!({"id": "7", "name": "a", "address": "10.0.0.1", "loopback": "127.0.0.1",
            "ports": {"public": 1, "of_tomorrow": 2}, "later_ports": {"later": 3}, "url": ""});
        let member: Member = serde_json::from_value(text).unwrap();
        assert_eq!(member.ports, Ports { public: 1, ..Ports::default() });
        let written = serde_json::to_value(&member).unwrap();
        let ports = written["ports"].as_object().unwrap();
        assert_eq!(ports.len(), 9, "what the first release refuses an addition to: {written}");
        assert_eq!(serde_json::from_value::<Member>(written).unwrap(), member);
    }
}
