//! `/api/v1/topology`: the cluster's stage of growth, from one machine to many, and what the other stages need.

use serde::{Deserialize, Serialize};
use serde_json::Value;
use watchkeep_access::Policy;
use watchkeep_health::topology::{Needs, Topology, stages};
use watchkeep_model::{Kind, cluster::DeclaredState, label::Labels, spec::RoleName};
use watchkeep_render::{ALERTMANAGER, PROMETHEUS, entry, grafana, thanos};
use watchkeep_web::{
    deps::{Deps, ObservedNode},
    extract::ScopedDeps,
    lenient,
    open::Open,
    router::GuardedRouter,
    routes,
};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Role(RoleName::Viewer), routes!(topology))
}

/// The topology of a cluster.
#[derive(Serialize, Deserialize, utoipa::ToSchema)]
pub struct TopologyState {
    /// Where the cluster is: `single`, `alerting`, `ha`, `sharded`, `federated` or `distributed`.
    #[schema(value_type = String)]
    pub here: Open<Topology>,
    /// All stages, in order.
    pub stages: Vec<TopologyStage>,
    /// The current flows of data between programs.
    #[serde(deserialize_with = "lenient::unread")]
    flows: Vec<TopologyFlow>,
}

/// A stage of growth.
#[derive(Serialize, Deserialize, utoipa::ToSchema)]
pub struct TopologyStage {
    /// Its name, as in `here`.
    #[schema(value_type = String)]
    pub topology: Open<Topology>,
    /// What it brings, in a sentence.
    pub brings: String,
    /// What it costs, in a sentence.
    pub costs: String,
    /// What is missing for it: `receiver`, `nodes`, `thanos`, `region`, `place` or `fewer_nodes`.
    #[schema(value_type = Vec<String>)]
    pub needs: Vec<Open<Needs>>,
    /// The settings that switch to it, for `POST /api/v1/apply`. None if something else is missing first, if no setting
    /// leads there, or if it is the current stage.
    pub change: Option<TopologyChange>,
}

/// The settings of the cluster as they would be.
#[derive(Serialize, Deserialize, utoipa::ToSchema)]
pub struct TopologyChange {
    /// `settings`
    #[schema(value_type = String)]
    pub kind: Kind,
    /// `default`
    pub name: String,
    /// The current labels.
    pub labels: Labels,
    /// The current revision, so that a concurrent change is not overwritten.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub if_match: Option<String>,
    #[schema(value_type = Object)]
    pub spec: Value,
}

/// A flow of data between two kinds of program.
#[derive(Debug, PartialEq, Eq, Serialize, utoipa::ToSchema)]
pub(crate) struct TopologyFlow {
    /// `scrape`, `alerts`, `queries` or `blocks`.
    what: &'static str,
    /// A program as in the status, or `targets`.
    from: &'static str,
    /// A program as in the status, or `people`, `portal`, `storage`.
    to: &'static str,
}

/// The cluster's stage of growth; what each stage brings, costs and needs; and the settings that switch to it.
#[utoipa::path(get, path = "/api/v1/topology", tag = "cluster",
    responses((status = 200, description = "As it is now", body = TopologyState)))]
async fn topology(ScopedDeps(deps): ScopedDeps) -> axum::Json<TopologyState> {
    axum::Json(describe(&deps))
}

fn describe(deps: &Deps) -> TopologyState {
    let state = deps.unconfined_state();
    let nodes = deps.cluster.nodes();
    let settings = state.get(Kind::Settings, "default");
    let stages = stages(&state, runs(&nodes, thanos::QUERY)).into_iter().map(|stage| {
        let change = |spec| TopologyChange {
            kind: Kind::Settings,
            name: "default".into(),
            labels: settings.map(|it| it.labels.clone()).unwrap_or_default(),
            if_match: settings.map(|it| it.revision.to_string()),
            spec,
        };
        TopologyStage {
            topology: stage.topology.into(),
            brings: stage.topology.brings().into(),
            costs: stage.topology.costs().into(),
            needs: stage.needs.into_iter().map(Open::from).collect(),
            change: stage.settings.map(change),
        }
    });
    TopologyState {
        here: Topology::of(&state).into(),
        stages: stages.collect(),
        flows: flows(&state, |name| runs(&nodes, name)),
    }
}

fn runs(nodes: &[ObservedNode], component: &str) -> bool {
    nodes.iter().any(|node| node.status.components.iter().any(|it| it.name == component))
}

fn flows(state: &DeclaredState, runs: impl Fn(&str) -> bool) -> Vec<TopologyFlow> {
    let prometheus = PROMETHEUS.name();
    let alertmanager = ALERTMANAGER.name();
    let entries = [thanos::QUERY, entry::NAME];
    let entry = entries.into_iter().find(|name| runs(name)).unwrap_or(prometheus);
    let has_storage = thanos::has_storage(state);
    let all = [
        (runs(prometheus), "scrape", "targets", prometheus),
        (runs(prometheus) && runs(alertmanager), "alerts", prometheus, alertmanager),
        (runs(alertmanager), "alerts", alertmanager, "people"),
        (entry != prometheus, "queries", prometheus, entry),
        (runs(entry), "queries", entry, "portal"),
        (runs(entry) && runs(grafana::NAME), "queries", entry, grafana::NAME),
        (has_storage && runs(prometheus), "blocks", prometheus, "storage"),
        (has_storage && runs(thanos::STORE), "blocks", "storage", thanos::STORE),
        (has_storage && runs(thanos::STORE), "queries", thanos::STORE, entry),
    ];
    let active = all.into_iter().filter(|(is_active, ..)| *is_active);
    active.map(|(_, what, from, to)| TopologyFlow { what, from, to }).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_model::fixture::cluster;

    #[test]
    fn flows_are_between_running_programs() {
        let state = cluster(3);
        let flows_of = |running: &[&str]| {
            let flows = flows(&state, |name| running.contains(&name));
            let line = |it: &TopologyFlow| format!("{} {} {}", it.what, it.from, it.to);
            flows.iter().map(line).collect::<Vec<_>>()
        };
        assert_eq!(
            flows_of(&["prometheus"]),
            ["scrape targets prometheus", "queries prometheus portal"]
        );
        let all = flows_of(&["prometheus", "alertmanager", "thanos_query"]);
        assert!(all.contains(&"queries prometheus thanos_query".to_owned()), "{all:?}");
        assert!(all.contains(&"alerts alertmanager people".to_owned()), "{all:?}");
        let sharded = flows_of(&["prometheus", "prometheus_query"]);
        assert!(sharded.contains(&"queries prometheus_query portal".to_owned()), "{sharded:?}");
    }
}
