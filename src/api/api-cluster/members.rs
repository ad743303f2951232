//! `/api/v1/members`: lists the members with their progress, and removes one.

use super::status::divergence;
use crate::status::NodeRole;
use axum::http::StatusCode;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use watchkeep_access::{Identity, Policy};
use watchkeep_base::clock::now;
use watchkeep_membership::rows;
use watchkeep_model::{
    NodeId,
    audit::Verb,
    cluster::{DeclaredState, Member},
    spec::RoleName,
    standing::Standing,
};
use watchkeep_store::{RaftStatus, WriteError};
use watchkeep_web::{
    deps::{Deps, ObservedNode},
    error::Problem,
    extract::{Path, ScopedDeps},
    open::Open,
    router::GuardedRouter,
    routes,
};

/// A node that has not reported for this long does not count as responding.
const SILENT_AGE_MS: u64 = 10_000;

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router
        .add(Policy::Within(RoleName::Viewer), routes!(members))
        .add(Policy::Role(RoleName::Admin), routes!(remove))
}

/// One member of the cluster.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct MemberLine {
    pub id: String,
    /// The display name.
    pub name: String,
    /// The address at which the other nodes reach it; empty for confined clients.
    pub address: String,
    /// The URL of its portal; empty for confined clients.
    pub url: String,
    /// `leader`, `voter` or `learner`.
    #[schema(value_type = String)]
    pub role: Open<NodeRole>,
    /// It votes.
    pub voter: bool,
    /// Left out of placement.
    pub gone: bool,
    /// `settled`, `joining` or `leaving`.
    pub state: String,
    /// What it waits for while it joins or leaves: `learner, 1200 entries behind`.
    pub text: Option<String>,
    /// Milliseconds since the responding node last heard from it; none = not since that node's start.
    pub last_contact_ms: Option<u64>,
    /// Its applied log index, at its last report.
    pub index: Option<u64>,
    /// How many entries it was behind the responding node, at its last report.
    pub lag: Option<u64>,
    /// The hash of its replicated state, at its last report. It is the same on all nodes at the same index.
    pub state_hash: Option<String>,
    /// Log index that `state_hash` is of.
    pub state_hash_index: Option<u64>,
    /// `WK-3025` and its explanation, if its state differs from another node's.
    pub fault: Option<String>,
}

/// All members.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct Members {
    /// By name.
    pub items: Vec<MemberLine>,
    /// Number and hash of the newest audit record on the responding node, as `NUMBER:HASH`. If it is kept elsewhere, it
    /// can prove later that an export was not truncated. Empty without any record.
    pub audit_head: String,
}

/// The members of the cluster, with their Raft roles and the URLs of their portals.
#[utoipa::path(get, path = "/api/v1/members", tag = "cluster",
    responses((status = 200, description = "All members", body = Members)))]
async fn members(ScopedDeps(deps): ScopedDeps) -> Result<axum::Json<Members>, Problem> {
    let raft = deps.store.raft().borrow().clone();
    let reports = deps.cluster.nodes();
    let standings = rows::standings(&deps.store)?;
    let line = |member: &Member| {
        let report = reports.iter().find(|node| node.status.id == member.id);
        let line = line(deps.node, member, &raft, report, standings.get(&member.id));
        match report {
            Some(report) => with_state(line, report, &reports),
            None => line,
        }
    };
    let mut items: Vec<MemberLine> = deps.state().members.values().map(line).collect();
    if !deps.visible.is_all() {
        // As in the status, confined clients get no addresses.
        items.iter_mut().for_each(|line| {
            (line.address, line.url) = (String::new(), String::new());
        });
    }
    items.sort_by(|a, b| a.name.cmp(&b.name));
    Ok(axum::Json(Members { items, audit_head: deps.audit_head() }))
}

fn line(
    me: NodeId,
    member: &Member,
    raft: &RaftStatus,
    report: Option<&ObservedNode>,
    standing: Option<&Standing>,
) -> MemberLine {
    let voter = raft.voters.contains(&member.id);
    let role = Open::from(role(member.id, raft));
    let (last_contact_ms, index) = match report {
        _ if member.id == me => (Some(0), Some(raft.applied)),
        Some(report) => (Some(report.age_ms), Some(report.status.applied_index)),
        None => (None, None),
    };
    let lag = index.map(|index| raft.applied.saturating_sub(index));
    let (state, text) = match standing {
        Some(Standing::Joining { replaces, .. }) => {
            let behind = lag.map_or("not heard of yet".into(), |n| format!("{n} entries behind"));
            let instead = replaces.map(|old| format!(", takes the place of node {old}"));
            ("joining", Some(format!("{role}, {behind}{}", instead.unwrap_or_default())))
        }
        Some(Standing::Leaving { by, .. }) => ("leaving", Some(format!("being removed by {by}"))),
        Some(Standing::Removed { .. }) | None => ("settled", None),
    };
    MemberLine {
        id: member.id.to_string(),
        name: member.name.clone(),
        address: member.address.to_string(),
        url: member.url.clone(),
        role,
        voter,
        gone: member.gone,
        state: state.into(),
        text,
        last_contact_ms,
        index,
        lag,
        state_hash: None,
        state_hash_index: None,
        fault: None,
    }
}

/// Adds the state hash from the member's report, and any divergence from other nodes.
fn with_state(line: MemberLine, report: &ObservedNode, reports: &[ObservedNode]) -> MemberLine {
    let hash = report.status.state_hashes.last();
    let diverged = reports.iter().find_map(|other| divergence(report, other));
    MemberLine {
        state_hash: hash.map(|hash| hash.hash.clone()),
        state_hash_index: hash.map(|hash| hash.index),
        fault: diverged.map(|message| format!("WK-3025: {message}")),
        ..line
    }
}

/// A member's Raft role: `leader`, `voter` or `learner`.
pub(super) fn role(node: NodeId, raft: &RaftStatus) -> NodeRole {
    match (raft.leader == Some(node), raft.voters.contains(&node)) {
        (true, _) => NodeRole::Leader,
        (false, true) => NodeRole::Voter,
        (false, false) => NodeRole::Learner,
    }
}

/// A removal that has begun.
#[derive(Serialize, Deserialize, utoipa::ToSchema)]
pub struct Removal {
    /// The id of the node.
    pub id: String,
    pub name: String,
    /// `leaving`
    pub state: String,
}

/// Remove a node from the cluster permanently. This starts at once; `GET /api/v1/members` shows when it is done. The
/// machine can come back only as a new node.
#[utoipa::path(delete, path = "/api/v1/members/{node}", tag = "cluster",
    params(("node" = String, Path, description = "Id or name of the node")),
    responses((status = 202, description = "Begun", body = Removal)))]
async fn remove(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Path(node): Path<String>,
) -> Result<(StatusCode, axum::Json<Removal>), Problem> {
    let state = deps.state();
    let member = find(&state, &node)?.clone();
    let unchanged = rows::standing_unchanged(&deps.store, member.id)?;
    let leaving = matches!(
        rows::standing(&deps.store, member.id)?,
        Some(Standing::Leaving { .. } | Standing::Removed { .. })
    );
    let removal = Removal {
        id: member.id.to_string(),
        name: member.name.clone(),
        state: "leaving".to_owned(),
    };
    if leaving {
        return Ok((StatusCode::ACCEPTED, axum::Json(removal)));
    }
    check_remaining_quorum(&deps, &member)?;
    let standing = Standing::Leaving { since: now(), by: identity.actor.clone() };
    let change = rows::put_standing(member.id, Some(&standing))
        .map_err(|error| Problem::internal(error.to_string()))?;
    let why = format!("node {} removed", member.name);
    let note = identity.note(Verb::MemberRemove);
    let note = note.about(format!("node/{} ({})", member.id, member.name));
    let changes = vec![change, (&note).into()];
    match deps.write(&identity.actor, &why, vec![unchanged], changes).await {
        Ok(_) => {}
        Err(WriteError::Precondition(_)) => {
            let detail = format!("node {} is just joining or leaving", member.name);
            return Err(Problem::new(StatusCode::CONFLICT, "WK-2036", detail));
        }
        Err(error) => return Err(error.into()),
    }
    tracing::warn!(actor = identity.actor, node = %member.id, name = member.name, "node removed");
    Ok((StatusCode::ACCEPTED, axum::Json(removal)))
}

fn find<'a>(state: &'a DeclaredState, text: &str) -> Result<&'a Member, Problem> {
    if let Some(member) = text.parse().ok().and_then(|id: NodeId| state.members.get(&id)) {
        return Ok(member);
    }
    let mut named = state.members.values().filter(|member| member.name == text);
    match (named.next(), named.next()) {
        (Some(member), None) => Ok(member),
        (Some(_), Some(_)) => {
            let detail = format!("several nodes are named {text}: use the ID");
            Err(Problem::new(StatusCode::CONFLICT, "WK-2036", detail))
        }
        (None, _) => Err(Problem::missing(format!("node {text}"))),
    }
}

/// Checks that a majority of the remaining voters is responding now.
fn check_remaining_quorum(deps: &Deps, member: &Member) -> Result<(), Problem> {
    let voters = deps.store.raft().borrow().voters.clone();
    let ages: BTreeMap<NodeId, u64> =
        deps.cluster.nodes().iter().map(|node| (node.status.id, node.age_ms)).collect();
    let staying: Vec<NodeId> = voters.into_iter().filter(|voter| *voter != member.id).collect();
    let is_responding = |voter: &&NodeId| {
        **voter == deps.node || ages.get(voter).is_some_and(|age| *age < SILENT_AGE_MS)
    };
    let responding = staying.iter().filter(is_responding).count();
    if responding > staying.len() / 2 {
        return Ok(());
    }
    let detail = match staying.len() {
        0 => format!("{} is the last voter: a cluster needs at least one", member.name),
        all => format!(
            "without {} the cluster would have no quorum: only {responding} of the {all} remaining \
             voters are responding",
            member.name
        ),
    };
    Err(Problem::new(StatusCode::CONFLICT, "WK-2036", detail))
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_model::{
        UnixMs, fixture,
        observed::{NodeStatus, StateHash},
    };

    fn report(id: NodeId, hash: &str) -> ObservedNode {
        let hash = StateHash { index: 7, since: 0, hash: hash.to_owned() };
        let status = NodeStatus {
            id,
            version: "0".into(),
            commit: None,
            level: 1,
            pid: 1,
            started: UnixMs(0),
            at: UnixMs(0),
            applied_index: 7,
            state_hashes: vec![hash],
            components: Vec::new(),
            configs: Vec::new(),
            faults: Vec::new(),
            unreached: Vec::new(),
            downloads: Default::default(),
        };
        ObservedNode { status, age_ms: 0 }
    }

    #[test]
    fn a_member_shows_its_state_hash_and_a_divergence() {
        let state = fixture::cluster(3);
        let member = state.members.values().next().unwrap();
        let id = member.id;
        let other = NodeId(member.id.0 + 1);
        let raft = RaftStatus::default();
        let of = |hash: &str| {
            let reports = [report(id, "aa"), report(other, hash)];
            with_state(line(other, member, &raft, Some(&reports[0]), None), &reports[0], &reports)
        };
        let same = of("aa");
        assert_eq!((same.state_hash.as_deref(), same.state_hash_index), (Some("aa"), Some(7)));
        assert_eq!(same.fault, None);
        let fault = of("bb").fault.unwrap();
        assert!(fault.starts_with("WK-3025") && fault.contains(&other.to_string()), "{fault}");
    }

    #[test]
    fn a_joining_member_shows_what_it_waits_for() {
        let state = fixture::cluster(3);
        let member = state.members.values().last().unwrap();
        let raft = RaftStatus { applied: 1200, ..RaftStatus::default() };
        let joining = Standing::Joining { since: UnixMs(1), token: "t".into(), replaces: None };
        let line =
            |report: Option<&ObservedNode>| line(NodeId(0), member, &raft, report, Some(&joining));
        assert_eq!(line(None).text.as_deref(), Some("learner, not heard of yet"));
        assert_eq!((line(None).state.as_str(), line(None).lag), ("joining", None));
    }
}
