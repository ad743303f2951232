//! The topologies from one machine to many: which one a cluster has, what each of the others needs, and which settings
//! switch to it. Pure.
//!
//! The topology is not a setting. It is derived from the settings, the nodes and the programs, so it cannot differ from
//! them.

use serde::Serialize;
use serde_json::{Value, json};
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    shard::{MOST, Shard},
};
use watchkeep_render as render;

/// The fewest nodes that keep a quorum when one fails.
const HA_NODES: usize = 3;

/// A stage in the growth of a cluster. Each includes the earlier ones.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Topology {
    /// One Prometheus.
    Single,
    /// Alerts reach people.
    Alerting,
    /// Two Prometheus with the same targets, on different nodes.
    Ha,
    /// Targets are spread over several such pairs.
    Sharded,
    /// Other clusters are monitored from this one.
    Federated,
    /// Series are kept for years in an object store.
    Distributed,
}

/// A prerequisite of a topology.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Needs {
    /// A receiver for alerts.
    Receiver,
    /// Further machines.
    Nodes,
    /// A bundle with Thanos.
    Thanos,
    /// Another cluster.
    Region,
    /// An object store or directory for long-term storage.
    Place,
    /// The removal of nodes.
    FewerNodes,
}

/// What it takes to get from the current topology to this one.
#[derive(Debug, Clone, PartialEq)]
pub struct Stage {
    pub topology: Topology,
    /// The prerequisites that are missing.
    pub needs: Vec<Needs>,
    /// The settings that switch to it. `None` if a prerequisite is missing or no setting has to change.
    pub settings: Option<Value>,
}

impl Topology {
    /// All of them, in order.
    pub const ALL: [Self; 6] =
        [Self::Single, Self::Alerting, Self::Ha, Self::Sharded, Self::Federated, Self::Distributed];

    /// The highest topology of which the cluster uses a feature.
    #[must_use]
    pub fn of(state: &DeclaredState) -> Self {
        if render::thanos::has_storage(state) {
            Self::Distributed
        } else if has_regions(state) {
            Self::Federated
        } else if Shard::wanted(state) > 1 {
            Self::Sharded
        } else if state.members.len() > 1 {
            Self::Ha
        } else if has_routing(state) {
            Self::Alerting
        } else {
            Self::Single
        }
    }

    /// What it brings, in a sentence.
    #[must_use]
    pub const fn brings(self) -> &'static str {
        match self {
            Self::Single => "Graphs and rules on one machine.",
            Self::Alerting => "Alerts reach people, with a receipt for each message.",
            Self::Ha => {
                "Any one machine can fail: nothing is missing in graphs, and no alert is lost."
            }
            Self::Sharded => "More targets than one Prometheus can hold.",
            Self::Federated => {
                "Several sites in one portal; each keeps working on its own when it is cut off."
            }
            Self::Distributed => "Metrics are kept for years.",
        }
    }

    /// What it costs, in a sentence.
    #[must_use]
    pub const fn costs(self) -> &'static str {
        match self {
            Self::Single => "One machine.",
            Self::Alerting => "A receiver with a channel.",
            Self::Ha => "Three machines; every target is scraped twice.",
            Self::Sharded => {
                "Memory for two Prometheus instances per shard. Rules across targets need Thanos."
            }
            Self::Federated => "Another cluster at each site.",
            Self::Distributed => "Thanos in the bundle, and an S3 bucket or a shared directory.",
        }
    }
}

/// A stage for every topology. `has_thanos`: an installed bundle contains Thanos.
#[must_use]
pub fn stages(state: &DeclaredState, has_thanos: bool) -> Vec<Stage> {
    let stage = |topology| {
        let needs = needs(topology, state, has_thanos);
        let settings = needs.is_empty().then(|| settings(topology, state)).flatten();
        Stage { topology, needs, settings }
    };
    Topology::ALL.into_iter().map(stage).collect()
}

fn needs(topology: Topology, state: &DeclaredState, has_thanos: bool) -> Vec<Needs> {
    let n_nodes = state.members.len();
    let checks: &[(bool, Needs)] = match topology {
        Topology::Single => &[(n_nodes > 1, Needs::FewerNodes)],
        Topology::Alerting => {
            &[(!has_routing(state), Needs::Receiver), (n_nodes > 1, Needs::FewerNodes)]
        }
        Topology::Ha | Topology::Sharded => &[(n_nodes < HA_NODES, Needs::Nodes)],
        Topology::Federated => &[(!has_regions(state), Needs::Region)],
        Topology::Distributed => {
            &[(!has_thanos, Needs::Thanos), (!render::thanos::has_storage(state), Needs::Place)]
        }
    };
    checks.iter().filter(|(applies, _)| *applies).map(|(_, needs)| *needs).collect()
}

/// Whether there is a default receiver, a route or a policy.
fn has_routing(state: &DeclaredState) -> bool {
    state.settings().alertmanager.default_receiver.is_some()
        || [Kind::Route, Kind::Policy].into_iter().any(|kind| state.of(kind).next().is_some())
}

fn has_regions(state: &DeclaredState) -> bool {
    state.of(Kind::Region).next().is_some()
}

/// The current settings with the number of shards that `topology` needs; `None` if that is unchanged.
fn settings(topology: Topology, state: &DeclaredState) -> Option<Value> {
    let n_shards = Shard::wanted(state);
    let shards = match topology {
        Topology::Single | Topology::Alerting | Topology::Ha => 1,
        Topology::Sharded => n_shards.clamp(2, MOST),
        // These do not depend on the number of shards.
        Topology::Federated | Topology::Distributed => n_shards,
    };
    if shards == n_shards {
        return None;
    }
    let mut settings =
        state.get(Kind::Settings, "default").map_or_else(|| json!({}), |it| (*it.spec).clone());
    let prometheus = settings.as_object_mut()?.entry("prometheus").or_insert_with(|| json!({}));
    prometheus["shards"] = shards.into();
    Some(settings)
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_model::fixture::{cluster, put};

    fn stage(state: &DeclaredState, topology: Topology) -> Stage {
        stages(state, true).into_iter().find(|stage| stage.topology == topology).unwrap()
    }

    #[test]
    fn the_topology_follows_from_the_declared_state() {
        let mut state = cluster(1);
        assert_eq!(Topology::of(&state), Topology::Single);
        assert_eq!(stage(&state, Topology::Alerting).needs, [Needs::Receiver]);
        let mut receiver = json!({"alertmanager": {"default_receiver": "ops"}});
        put(&mut state, Kind::Settings, "default", receiver.clone());
        assert_eq!(Topology::of(&state), Topology::Alerting);
        assert_eq!(stage(&state, Topology::Ha).needs, [Needs::Nodes]);
        state.members = cluster(3).members;
        assert_eq!(Topology::of(&state), Topology::Ha);
        receiver["prometheus"] = json!({"shards": 3});
        put(&mut state, Kind::Settings, "default", receiver.clone());
        assert_eq!(Topology::of(&state), Topology::Sharded);
        receiver["storage"] = json!({"place": {"type": "directory", "directory": "/srv"}});
        put(&mut state, Kind::Settings, "default", receiver);
        assert_eq!(Topology::of(&state), Topology::Distributed);
        assert!(stage(&state, Topology::Distributed).needs.is_empty());
    }

    #[test]
    fn proposed_settings_change_only_the_number_of_shards() {
        let mut state = cluster(3);
        put(&mut state, Kind::Settings, "default", json!({"site": "a"}));
        let sharded = stage(&state, Topology::Sharded).settings.unwrap();
        assert_eq!(sharded, json!({"site": "a", "prometheus": {"shards": 2}}));
        assert_eq!(stage(&state, Topology::Ha).settings, None, "it is so");
        put(&mut state, Kind::Settings, "default", sharded);
        let back = stage(&state, Topology::Ha).settings.unwrap();
        assert_eq!(back, json!({"site": "a", "prometheus": {"shards": 1}}));
        let without_thanos = stages(&state, false);
        assert!(without_thanos[3].needs.is_empty());
        assert_eq!(without_thanos[5].needs, [Needs::Thanos, Needs::Place]);
    }

    #[test]
    fn changing_the_shards_keeps_long_term_storage() {
        let mut state = cluster(3);
        let storage = json!({"place": {"type": "directory", "directory": "/srv"}});
        put(&mut state, Kind::Settings, "default", json!({ "storage": storage }));
        assert_eq!(stage(&state, Topology::Ha).settings, None);
        let sharded = stage(&state, Topology::Sharded).settings.unwrap();
        assert_eq!(sharded, json!({"storage": storage, "prometheus": {"shards": 2}}));
        put(&mut state, Kind::Settings, "default", sharded);
        assert_eq!(stage(&state, Topology::Sharded).settings, None);
        let back = stage(&state, Topology::Ha).settings.unwrap();
        assert_eq!(back, json!({"storage": storage, "prometheus": {"shards": 1}}));
    }

    #[test]
    fn no_settings_are_proposed_while_a_prerequisite_is_missing() {
        let sharded = stage(&cluster(1), Topology::Sharded);
        assert_eq!((sharded.needs, sharded.settings), (vec![Needs::Nodes], None));
        let mut state = cluster(3);
        put(&mut state, Kind::Settings, "default", json!({"prometheus": {"shards": 2}}));
        let single = stage(&state, Topology::Single);
        assert_eq!((single.needs, single.settings), (vec![Needs::FewerNodes], None));
        assert!(stage(&state, Topology::Ha).settings.is_some());
    }
}
