//! An upgrade as the API shows it.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use watchkeep_model::NodeId;
use watchkeep_upgrade::{
    Build, Plan, Report, State, coordinator,
    decide::{Step, Wait, WaitsOn},
    rows,
};
use watchkeep_web::{deps::Deps, error::Problem, open::Open};

/// The newest upgrade of the binary, and what the cluster can go back to.
#[derive(Debug, Serialize, Deserialize, utoipa::ToSchema)]
pub struct Upgrade {
    /// The newest upgrade; none if there was none, or it was deleted.
    pub plan: Option<UpgradePlan>,
    /// The previous binary, if all nodes can go back to it.
    pub back: Option<UpgradeBuild>,
}

/// A binary of Watchkeep.
#[derive(Debug, Serialize, Deserialize, utoipa::ToSchema)]
pub struct UpgradeBuild {
    pub version: String,
    /// The SHA-256 of the file.
    pub sha256: String,
    /// Highest feature level that it can apply.
    pub level: u32,
}

/// One upgrade of all nodes.
#[derive(Debug, Serialize, Deserialize, utoipa::ToSchema)]
pub struct UpgradePlan {
    /// The new binary.
    pub to: UpgradeBuild,
    /// Id of the key that has signed it; none = it is unsigned.
    pub signer: Option<String>,
    /// Nothing is replaced: the nodes only test the binary.
    pub rehearsal: bool,
    /// Who started it; empty for confined clients.
    pub by: String,
    /// When it was started.
    pub since: String,
    /// `running`, `done` or `stopped`.
    #[schema(value_type = String)]
    pub state: Open<UpgradeState>,
    /// Why it was stopped; empty for confined clients.
    pub why: String,
    /// What it waits for now.
    pub waits: Option<UpgradeWait>,
    /// All nodes, by name.
    pub nodes: Vec<UpgradeNode>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum UpgradeState {
    Running,
    Done,
    Stopped,
}

/// What an upgrade waits for.
#[derive(Debug, Serialize, Deserialize, utoipa::ToSchema)]
pub struct UpgradeWait {
    /// Name of the node.
    pub node: String,
    /// What the node has to do: `answer` (respond), `quorum` (respond, since too few others would be left), `file`
    /// (fetch and test the binary), `exchange` (replace its binary) or `program` (have it ready, with its state).
    #[schema(value_type = String)]
    pub on: Open<UpgradeObstacle>,
    /// Which program.
    pub program: Option<String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum UpgradeObstacle {
    Answer,
    Quorum,
    File,
    Exchange,
    Program,
}

/// The progress of a node.
#[derive(Debug, Serialize, Deserialize, utoipa::ToSchema)]
pub struct UpgradeNode {
    pub id: String,
    pub name: String,
    /// `preparing`, `ready`, `exchanging`, `done`, `refused` (it cannot run the binary) or `returned` (it
    /// has tried, and runs the one before).
    #[schema(value_type = String)]
    pub state: Open<UpgradeNodeState>,
    /// What holds it up; empty for confined clients.
    pub why: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum UpgradeNodeState {
    Preparing,
    Exchanging,
    Ready,
    Refused,
    Done,
    Returned,
}

/// The newest upgrade, confined to what the client may see.
pub(super) fn current_upgrade(deps: &Deps) -> Result<axum::Json<Upgrade>, Problem> {
    let Some(plan) = rows::plan(&deps.store)?.1 else {
        return Ok(axum::Json(Upgrade { plan: None, back: None }));
    };
    let level = deps.state().meta.feature_level;
    let can_go_back = |back: &&Build| {
        let runs_already = !plan.rehearsal && back.sha256 == plan.to.sha256;
        plan.end.is_some() && back.level >= level && !runs_already
    };
    let back = plan.back.as_ref().filter(can_go_back).map(UpgradeBuild::from);
    Ok(axum::Json(Upgrade { back, plan: Some(describe(deps, plan)?) }))
}

impl From<&Build> for UpgradeBuild {
    fn from(build: &Build) -> Self {
        let Build { version, sha256, level, .. } = build;
        Self { version: version.clone(), sha256: sha256.clone(), level: *level }
    }
}

fn describe(deps: &Deps, plan: Plan) -> Result<UpgradePlan, Problem> {
    let state = deps.state();
    let reports = rows::reports(&deps.store, &plan.id)?;
    let name = |node: NodeId| {
        let member = state.members.get(&node);
        member.map_or_else(|| node.to_string(), |member| member.name.clone())
    };
    let step = match &plan.end {
        Some(_) => None,
        None => Some(coordinator::next(&deps.store, &*deps.cluster, &plan)?),
    };
    let waits = match step {
        Some(Step::Wait(Wait { node, on })) => Some(waits(name(node), on)),
        _ => None,
    };
    // Account names and the nodes' messages are not for confined clients.
    let confine = |text: String| if deps.visible.is_all() { text } else { String::new() };
    let nodes = state.members.keys().map(|node| UpgradeNode {
        id: node.to_string(),
        name: name(*node),
        state: node_state(*node, &plan, &reports).into(),
        why: confine(reports.get(node).map(|report| report.why.clone()).unwrap_or_default()),
    });
    let mut nodes: Vec<UpgradeNode> = nodes.collect();
    nodes.sort_by(|a, b| a.name.cmp(&b.name));
    let (state, why) = match &plan.end {
        None => (UpgradeState::Running, String::new()),
        Some(end) if end.done => (UpgradeState::Done, String::new()),
        Some(end) => (UpgradeState::Stopped, end.why.clone()),
    };
    Ok(UpgradePlan {
        to: UpgradeBuild::from(&plan.to),
        signer: plan.signer,
        rehearsal: plan.rehearsal,
        by: confine(plan.by),
        since: plan.at.to_string(),
        state: state.into(),
        why: confine(why),
        waits,
        nodes,
    })
}

fn waits(node: String, on: WaitsOn) -> UpgradeWait {
    let (on, program) = match on {
        WaitsOn::Response => (UpgradeObstacle::Answer, None),
        WaitsOn::Quorum => (UpgradeObstacle::Quorum, None),
        WaitsOn::File => (UpgradeObstacle::File, None),
        WaitsOn::Switch => (UpgradeObstacle::Exchange, None),
        WaitsOn::Program(program) => (UpgradeObstacle::Program, Some(program)),
    };
    UpgradeWait { node, on: on.into(), program }
}

fn node_state(node: NodeId, plan: &Plan, reports: &BTreeMap<NodeId, Report>) -> UpgradeNodeState {
    match reports.get(&node).map(|report| report.state) {
        None => UpgradeNodeState::Preparing,
        Some(State::Ready) if plan.turn == Some(node) && plan.end.is_none() => {
            UpgradeNodeState::Exchanging
        }
        Some(State::Ready) => UpgradeNodeState::Ready,
        Some(State::Refused) => UpgradeNodeState::Refused,
        Some(State::Done) => UpgradeNodeState::Done,
        Some(State::Returned) => UpgradeNodeState::Returned,
    }
}
