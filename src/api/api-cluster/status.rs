//! `/api/v1/status`: the cluster as this node sees it.

mod alerting;
mod causes;
mod faults;
mod lines;
mod reach;
mod replicas;
mod secrets;
mod starting;

pub(super) use faults::divergence;

use axum::extract::State;
use serde::{Deserialize, Serialize};
use watchkeep_access::Policy;
use watchkeep_model::{
    cluster::{DeclaredState, Member},
    observed::ProcessState,
    spec::RoleName,
};
use watchkeep_scope::Owner;
use watchkeep_store::RaftStatus;
use watchkeep_web::{
    AppState, deps::Deps, extract::ScopedDeps, open::Open, router::GuardedRouter, routes,
};

/// The code of the fault that a node reports before it stops, since it cannot write.
pub const STORAGE_FAILED: &str = "WK-3004";
/// The quorum counts as lost after this time without contact.
const QUORUM_AGE_MS: u64 = 5_000;
/// A node counts as silent after this time without a report.
const SILENT_AGE_MS: u64 = 10_000;

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Within(RoleName::Viewer), routes!(status))
}

/// The cluster at a glance. Ids are strings: they do not fit into a JavaScript number.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct Status {
    pub cluster: ClusterLine,
    /// Its members, by name.
    pub nodes: Vec<NodeLine>,
    /// All supervised programs.
    pub components: Vec<ComponentLine>,
    /// What needs attention.
    pub faults: Vec<FaultLine>,
    /// Which configuration is live where.
    pub configs: Vec<ConfigLine>,
    /// Programs that are being downloaded from upstream; absent while there are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub downloads: Vec<DownloadLine>,
    /// Optional programs that the nodes could download: `bundles.download` in the settings decides.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub offered: Vec<String>,
}

/// A program that is being downloaded from upstream.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct DownloadLine {
    /// Id of the node that downloads it.
    pub node: String,
    /// `prometheus`, `redis_exporter`, …
    pub name: String,
    pub version: String,
    /// `amd64` or `arm64`
    pub arch: String,
    /// Downloaded so far.
    pub bytes: u64,
    /// None while it is not known.
    pub total_bytes: Option<u64>,
}

/// The Raft group.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct ClusterLine {
    /// Minted at formation.
    pub id: String,
    /// The `cluster` label of all series.
    pub name: String,
    /// Raft term.
    pub term: u64,
    /// Id of the leader, while one is known.
    pub leader: Option<String>,
    /// Whether writes are possible.
    pub quorum: bool,
    /// The responding node started less than ten seconds ago, and has not heard from all others: `quorum` and their
    /// states mean nothing yet. Absent otherwise.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub starting: bool,
    /// Log index applied on the responding node.
    pub index: u64,
    /// Milliseconds since the last contact with a quorum.
    pub age_ms: u64,
    /// Number and hash of the newest audit record on the responding node, as `NUMBER:HASH`. If it is kept elsewhere, it
    /// proves later that nothing before it was changed.
    #[serde(default)]
    pub audit_head: String,
}

/// One member.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct NodeLine {
    pub id: String,
    /// The display name.
    pub name: String,
    /// Address under which the others reach it.
    pub address: String,
    /// `leader`, `voter` or `learner`.
    #[schema(value_type = String)]
    pub role: Open<NodeRole>,
    /// Version of its binary; empty until it has reported.
    pub version: String,
    /// Commit of its binary, 7 hex digits; absent before 0.3.0 and for builds outside a checkout.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub commit: Option<String>,
    /// `ready`, `degraded` (it has faults), `silent` (it does not report), `gone` (left out of placement).
    #[schema(value_type = String)]
    pub state: Open<NodeState>,
    /// RFC 3339; none until it has reported.
    pub last_seen: Option<String>,
    /// Log index that `state_hash` is of.
    pub index: Option<u64>,
    /// Hash of its replicated state: the same on all nodes at the same index.
    pub state_hash: Option<String>,
}

impl NodeLine {
    /// Whether it is a member that reports.
    #[must_use]
    pub fn is_up(&self) -> bool {
        self.state != NodeState::Silent && self.state != NodeState::Gone
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum NodeRole {
    Leader,
    Voter,
    Learner,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum NodeState {
    Ready,
    Degraded,
    Silent,
    Gone,
}

/// One supervised program.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct ComponentLine {
    /// Id of its node.
    pub node: String,
    /// `prometheus`, `alertmanager`, …
    pub name: String,
    /// Its version. If the wanted version keeps failing, this and `state` describe the wanted one.
    pub version: String,
    /// In that case, the version that runs instead.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub running: Option<String>,
    /// `starting`, `ready`, `unhealthy`, `back_off`, `stopping` or `stopped`; `unknown` while its node is silent.
    #[schema(value_type = String)]
    pub state: Open<ProcessState>,
    /// Process id while there is one.
    pub pid: Option<u32>,
    /// Starts after the first one.
    pub restarts: u64,
    /// When `state` last changed.
    pub since: String,
    /// The last error.
    pub error: Option<String>,
}

/// Something an operator should look at.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct FaultLine {
    /// Name of the node that reports it about itself; none if it is about the cluster.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub node: Option<String>,
    /// Stable code; its page is `/help/CODE`.
    pub code: String,
    /// What it is about.
    pub object: String,
    /// What is wrong and what to do.
    pub message: String,
    /// Since when.
    pub since: String,
}

/// One component's files on one node.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct ConfigLine {
    /// Id of the node.
    pub node: String,
    /// The component.
    pub component: String,
    /// Index that was rendered.
    pub rendered_index: u64,
    /// Index whose files are verified to be live.
    pub live_index: u64,
    /// SHA-256 over the live files.
    pub live_hash: String,
    /// Why the newest files are not live, if they are not.
    pub refused: Option<String>,
}

/// The cluster: nodes, components, faults.
#[utoipa::path(get, path = "/api/v1/status", tag = "cluster",
    responses((status = 200, description = "As this node sees it", body = Status)))]
async fn status(State(state): State<AppState>, ScopedDeps(deps): ScopedDeps) -> axum::Json<Status> {
    let of_alerting = alerting::faults(&state, &deps).await;
    let mut status = of(&deps);
    status.faults.extend(of_alerting.iter().map(faults::line));
    axum::Json(if deps.visible.is_all() { status } else { status.confined(&deps.state()) })
}

impl Status {
    /// The status for a confined client: whether everything works, but no addresses, and no messages of programs, which
    /// may name objects of other projects.
    fn confined(self, visible: &DeclaredState) -> Self {
        let named = |fault: &FaultLine| {
            let (kind, name) = fault.object.split_once('/')?;
            visible.get(kind.parse().ok()?, name)
        };
        let nodes = self.nodes.into_iter().map(|node| NodeLine { address: String::new(), ..node });
        let components = self.components.into_iter();
        let components = components.map(|it| ComponentLine { pid: None, error: None, ..it });
        let faults = self.faults.into_iter().filter_map(|fault| {
            let object = named(&fault)?;
            // The message about a shared object may name other projects.
            let is_shared = Owner::of(object.kind, object.name.as_str(), &object.spec, visible)
                == Owner::Shared;
            let message = match is_shared {
                true => format!("{} has a fault; operators can see the details", fault.object),
                false => fault.message,
            };
            Some(FaultLine { message, ..fault })
        });
        Self {
            nodes: nodes.collect(),
            components: components.collect(),
            faults: faults.collect(),
            configs: Vec::new(),
            downloads: Vec::new(),
            offered: Vec::new(),
            ..self
        }
    }
}

/// The status document.
#[must_use]
pub fn of(deps: &Deps) -> Status {
    let state = deps.state();
    let raft = deps.store.raft().borrow().clone();
    let reports = deps.cluster.nodes();
    let line = |member: &Member| {
        lines::node(member, &raft, reports.iter().find(|node| node.status.id == member.id))
    };
    // A node that rejoins is a member under both its ids for a moment.
    let is_current =
        |it: &&Member| !state.members.values().any(|other| other.former_ids.contains(&it.id));
    let mut nodes: Vec<NodeLine> = state.members.values().filter(is_current).map(line).collect();
    nodes.sort_by(|a, b| a.name.cmp(&b.name));
    let mut faults = faults::of(deps, &state, &reports, &mut nodes);
    let responding = || reports.iter().filter(|node| node.age_ms < SILENT_AGE_MS);
    let downloads: Vec<DownloadLine> = responding().flat_map(lines::downloads).collect();
    faults::remove_downloaded(&mut faults, &downloads);
    let offered = responding().map(|node| &node.status.downloads.offered).max_by_key(|it| it.len());
    let status = Status {
        cluster: ClusterLine {
            id: state.meta.cluster_id.clone(),
            name: state.meta.name.clone(),
            term: raft.term,
            leader: raft.leader.map(|leader| leader.to_string()),
            quorum: has_quorum(&raft),
            starting: false,
            index: raft.applied,
            age_ms: raft.quorum_age_ms.unwrap_or(0),
            audit_head: deps.audit_head(),
        },
        nodes,
        components: reports.iter().flat_map(lines::components).collect(),
        faults,
        configs: reports.iter().flat_map(lines::configs).collect(),
        downloads,
        offered: offered.cloned().unwrap_or_default(),
    };
    starting::mark(status, reports.iter().find(|node| node.status.id == deps.node))
}

/// Whether a quorum is there as far as this node can tell.
#[must_use]
pub fn has_quorum(raft: &RaftStatus) -> bool {
    raft.leader.is_some() && raft.quorum_age_ms.is_some_and(|age| age < QUORUM_AGE_MS)
}
