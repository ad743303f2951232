//! An upgrade as the API shows it.

use serde::Serialize;
use std::collections::BTreeMap;
use watchkeep_model::NodeId;
use watchkeep_upgrade::{
    Build, Plan, Report, State, coordinator,
    decide::{Step, Wait, WaitsOn},
    rows,
};
use watchkeep_web::{deps::Deps, error::Problem};

/// The newest upgrade of the binary, and what the cluster can go back to.
#[derive(Debug, Serialize, utoipa::ToSchema)]
pub(crate) struct Upgrade {
    /// The newest upgrade; none if there was none, or it was deleted.
    plan: Option<UpgradePlan>,
    /// The previous binary, if all nodes can go back to it.
    back: Option<UpgradeBuild>,
}

/// A binary of Watchkeep.
#[derive(Debug, Serialize, utoipa::ToSchema)]
pub(crate) struct UpgradeBuild {
    version: String,
    /// The SHA-256 of the file.
    sha256: String,
    /// Highest feature level that it can apply.
    level: u32,
}

/// One upgrade of all nodes.
#[derive(Debug, Serialize, utoipa::ToSchema)]
pub(crate) struct UpgradePlan {
    /// The new binary.
    to: UpgradeBuild,
    /// Id of the key that has signed it; none = it is unsigned.
    signer: Option<String>,
    /// Nothing is replaced: the nodes only test the binary.
    rehearsal: bool,
    /// Who started it; empty for confined clients.
    by: String,
    /// When it was started.
    since: String,
    /// `running`, `done` or `stopped`.
    state: String,
    /// Why it was stopped; empty for confined clients.
    why: String,
    /// What it waits for now.
    waits: Option<UpgradeWait>,
    /// All nodes, by name.
    nodes: Vec<UpgradeNode>,
}

/// What an upgrade waits for.
#[derive(Debug, Serialize, utoipa::ToSchema)]
pub(crate) struct UpgradeWait {
    /// Name of the node.
    node: String,
    /// What the node has to do: `answer` (respond), `quorum` (respond, since too few others would be left), `file`
    /// (fetch and test the binary), `exchange` (replace its binary) or `program` (have it ready, with its state).
    on: String,
    /// Which program.
    program: Option<String>,
}

/// The progress of a node.
#[derive(Debug, Serialize, utoipa::ToSchema)]
pub(crate) struct UpgradeNode {
    id: String,
    name: String,
    /// `preparing`, `ready`, `exchanging`, `done`, `refused` (it cannot run the binary) or `returned` (it
    /// has tried, and runs the one before).
    state: String,
    /// What holds it up; empty for confined clients.
    why: String,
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
    let (state, reports) = (deps.state(), rows::reports(&deps.store, &plan.id)?);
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
        state: node_state(*node, &plan, &reports).to_owned(),
        why: confine(reports.get(node).map(|report| report.why.clone()).unwrap_or_default()),
    });
    let mut nodes: Vec<UpgradeNode> = nodes.collect();
    nodes.sort_by(|a, b| a.name.cmp(&b.name));
    let (state, why) = match &plan.end {
        None => ("running", String::new()),
        Some(end) if end.done => ("done", String::new()),
        Some(end) => ("stopped", end.why.clone()),
    };
    Ok(UpgradePlan {
        to: UpgradeBuild::from(&plan.to),
        signer: plan.signer,
        rehearsal: plan.rehearsal,
        by: confine(plan.by),
        since: plan.at.to_string(),
        state: state.to_owned(),
        why: confine(why),
        waits,
        nodes,
    })
}

fn waits(node: String, on: WaitsOn) -> UpgradeWait {
    let (on, program) = match on {
        WaitsOn::Response => ("answer", None),
        WaitsOn::Quorum => ("quorum", None),
        WaitsOn::File => ("file", None),
        WaitsOn::Switch => ("exchange", None),
        WaitsOn::Program(program) => ("program", Some(program)),
    };
    UpgradeWait { node, on: on.to_owned(), program }
}

fn node_state(node: NodeId, plan: &Plan, reports: &BTreeMap<NodeId, Report>) -> &'static str {
    match reports.get(&node).map(|report| report.state) {
        None => "preparing",
        Some(State::Ready) if plan.turn == Some(node) && plan.end.is_none() => "exchanging",
        Some(State::Ready) => "ready",
        Some(State::Refused) => "refused",
        Some(State::Done) => "done",
        Some(State::Returned) => "returned",
    }
}
