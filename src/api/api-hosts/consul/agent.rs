//! `/v1/agent`: the agent's own data and services, and the reports of TTL checks.

use super::{
    catalog::AgentService,
    checks::{self, Check, Status},
    query::ConsulQuery,
    register::decode,
    services::{instances, is_of, registered},
};
use axum::{
    extract::{RawQuery, State},
    http::StatusCode,
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use watchkeep_access::{
    Identity, Policy,
    policy::{self, Ownership},
};
use watchkeep_base::clock::now;
use watchkeep_model::{Kind, cluster::DeclaredState, spec::RoleName};
use watchkeep_scope::Projects;
use watchkeep_web::{
    AppState,
    deps::{Deps, WRITE_DEADLINE},
    error::Problem,
    extract::{Path, Raw, ScopedDeps},
    router::GuardedRouter,
    routes,
};

/// The prefix of a check's default id.
const SERVICE: &str = "service:";
/// Characters of a report's output that are stored.
const OUTPUT_MAX: usize = 500;

pub(super) fn routes(router: GuardedRouter) -> GuardedRouter {
    let viewer = Policy::Within(RoleName::Viewer);
    let writer = Policy::Write(Kind::Target);
    router
        .add(viewer, routes!(agent_self))
        .add(viewer, routes!(agent_services))
        .add(viewer, routes!(agent_service))
        .add(writer, routes!(agent_check_pass))
        .add(writer, routes!(agent_check_warn))
        .add(writer, routes!(agent_check_fail))
        .add(writer, routes!(agent_check_update))
}

/// The responding node.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
#[serde(rename_all = "PascalCase")]
struct AgentSelf {
    config: AgentConfig,
}

/// Part of `AgentSelf`.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
#[serde(rename_all = "PascalCase")]
struct AgentConfig {
    /// Name of the cluster.
    datacenter: String,
    /// Name of the node.
    node_name: String,
    /// Always true: each node responds for the whole cluster.
    server: bool,
    /// Version of Watchkeep.
    version: String,
}

/// The responding node, as a Consul agent.
#[utoipa::path(get, path = "/v1/agent/self", tag = "consul",
    responses((status = 200, description = "Who it is", body = AgentSelf)))]
async fn agent_self(ScopedDeps(deps): ScopedDeps) -> axum::Json<AgentSelf> {
    let state = deps.unconfined_state();
    let node = state.members.get(&deps.node).map(|member| member.name.clone());
    axum::Json(AgentSelf {
        config: AgentConfig {
            datacenter: state.meta.name.clone(),
            node_name: node.unwrap_or_default(),
            server: true,
            version: env!("CARGO_PKG_VERSION").to_owned(),
        },
    })
}

/// All instances of all services, except those that were registered through the catalogue.
#[utoipa::path(get, path = "/v1/agent/services", tag = "consul",
    responses((status = 200, description = "By id", body = BTreeMap<String, AgentService>)))]
async fn agent_services(
    ScopedDeps(deps): ScopedDeps,
    _: ConsulQuery,
) -> axum::Json<BTreeMap<String, AgentService>> {
    let all = instances(&deps.state(), None, &BTreeMap::new());
    axum::Json(
        all.iter().filter(|it| it.node.is_none()).map(|it| (it.id.clone(), it.into())).collect(),
    )
}

/// One instance.
#[utoipa::path(get, path = "/v1/agent/service/{*id}", tag = "consul",
    params(("id" = String, Path, description = "Id of the instance")),
    responses((status = 200, description = "The instance", body = AgentService)))]
async fn agent_service(
    ScopedDeps(deps): ScopedDeps,
    Path(id): Path<String>,
    _: ConsulQuery,
) -> Result<axum::Json<AgentService>, Problem> {
    let find = || {
        instances(&deps.state(), None, &BTreeMap::new())
            .into_iter()
            .find(|it| it.id == id && it.node.is_none())
    };
    let mut found = find();
    // It may have been registered at another node a moment ago.
    if found.is_none() && deps.store.barrier(WRITE_DEADLINE).await.is_ok() {
        found = find();
    }
    let unknown =
        || Problem::new(StatusCode::NOT_FOUND, "WK-2005", format!("unknown service ID: {id}"));
    found.map(|it| axum::Json(AgentService::from(&it))).ok_or_else(unknown)
}

/// Report that a check passes. The report is valid for the check's TTL.
#[utoipa::path(put, path = "/v1/agent/check/pass/{*id}", tag = "consul",
    params(("id" = String, Path, description = "Id of the check: `service:ID` where it was given none"),
        ("note" = Option<String>, Query, description = "For people")),
    responses((status = 200, description = "It counts")))]
async fn agent_check_pass(
    state: State<AppState>,
    deps: ScopedDeps,
    identity: Identity,
    Path(id): Path<String>,
    RawQuery(query): RawQuery,
) -> Result<StatusCode, Problem> {
    report(&state, deps, &identity, &id, Status::Passing, &note(query.as_deref())).await
}

/// Report a warning for a check.
#[utoipa::path(put, path = "/v1/agent/check/warn/{*id}", tag = "consul",
    params(("id" = String, Path, description = "Id of the check"),
        ("note" = Option<String>, Query, description = "For people")),
    responses((status = 200, description = "It counts")))]
async fn agent_check_warn(
    state: State<AppState>,
    deps: ScopedDeps,
    identity: Identity,
    Path(id): Path<String>,
    RawQuery(query): RawQuery,
) -> Result<StatusCode, Problem> {
    report(&state, deps, &identity, &id, Status::Warning, &note(query.as_deref())).await
}

/// Report that a check fails.
#[utoipa::path(put, path = "/v1/agent/check/fail/{*id}", tag = "consul",
    params(("id" = String, Path, description = "Id of the check"),
        ("note" = Option<String>, Query, description = "For people")),
    responses((status = 200, description = "It counts")))]
async fn agent_check_fail(
    state: State<AppState>,
    deps: ScopedDeps,
    identity: Identity,
    Path(id): Path<String>,
    RawQuery(query): RawQuery,
) -> Result<StatusCode, Problem> {
    report(&state, deps, &identity, &id, Status::Critical, &note(query.as_deref())).await
}

/// A report of a check. Field names are read in any case.
#[derive(Debug, Deserialize, utoipa::ToSchema)]
struct CheckUpdate {
    #[schema(rename = "Status")]
    status: Status,
    /// A description of the status.
    #[schema(rename = "Output")]
    output: Option<String>,
}

/// Report the status of a check.
#[utoipa::path(put, path = "/v1/agent/check/update/{*id}", tag = "consul",
    params(("id" = String, Path, description = "Id of the check")),
    request_body = CheckUpdate,
    responses((status = 200, description = "It counts")))]
async fn agent_check_update(
    state: State<AppState>,
    deps: ScopedDeps,
    identity: Identity,
    Path(id): Path<String>,
    Raw(body): Raw,
) -> Result<StatusCode, Problem> {
    let CheckUpdate { status, output } = decode(&body)?;
    report(&state, deps, &identity, &id, status, &output.unwrap_or_default()).await
}

async fn report(
    state: &AppState,
    ScopedDeps(deps): ScopedDeps,
    identity: &Identity,
    id: &str,
    status: Status,
    output: &str,
) -> Result<StatusCode, Problem> {
    let unknown = || {
        let detail = format!(
            "Unknown check ID {id:?}. Ensure that the check ID is passed, not the check name."
        );
        Problem::new(StatusCode::NOT_FOUND, "WK-2005", detail)
    };
    let mut found = find(state, &deps, identity, id)?;
    if found.is_none() {
        // It may have been registered at another node a moment ago.
        deps.store.barrier(WRITE_DEADLINE).await?;
        found = find(state, &deps, identity, id)?;
    }
    let (target, mut check) = found.ok_or_else(unknown)?;
    let output: String = output.chars().filter(|c| !c.is_control()).take(OUTPUT_MAX).collect();
    let now = now();
    if check.is_redundant(status, &output, now) {
        return Ok(StatusCode::OK);
    }
    (check.status, check.output, check.at) = (status, output, now);
    let change = checks::put(&target, id, &check)?;
    deps.write(&identity.actor, "a service reported a check", Vec::new(), vec![change]).await?;
    Ok(StatusCode::OK)
}

/// Finds a check in the client's projects, and returns it with the name of its target.
fn find(
    state: &AppState,
    deps: &Deps,
    identity: &Identity,
    id: &str,
) -> Result<Option<(String, Check)>, Problem> {
    let own = policy::writable(&identity.access, Kind::Target, Ownership::Projects);
    let declared = deps.unconfined_state();
    let hints = &state.cache::<crate::consul::hints::Hints>();
    let is_own = |name: &str| declared.get(Kind::Target, name).is_some_and(|it| is_of(it, &own));
    if let Some(target) = hints.get(&identity.actor, id).filter(|target| is_own(target))
        && let Some(check) = checks::one(deps, &target, id)?
    {
        return Ok(Some((target, check)));
    }
    let found = search(deps, &declared, &own, id)?;
    if let Some((target, _)) = &found {
        hints.set(&identity.actor, id, target);
    }
    Ok(found)
}

fn search(
    deps: &Deps,
    state: &DeclaredState,
    own: &Projects,
    id: &str,
) -> Result<Option<(String, Check)>, Problem> {
    // Most checks are named after their service, which avoids reading all of them.
    let service = id.strip_prefix(SERVICE).unwrap_or(id);
    for target in registered(state, service, own) {
        if let Some(check) = checks::one(deps, target.name.as_str(), id)? {
            return Ok(Some((target.name.to_string(), check)));
        }
    }
    let is_own = |name: &str| state.get(Kind::Target, name).is_some_and(|it| is_of(it, own));
    Ok(checks::all(deps)?.into_iter().find_map(|(target, mut checks)| {
        let check = checks.remove(id).filter(|_| is_own(&target))?;
        Some((target, check))
    }))
}

/// `?note=…`
fn note(query: Option<&str>) -> String {
    let note = query.unwrap_or_default().split('&').find_map(|pair| pair.strip_prefix("note="));
    let note = note.unwrap_or_default().replace('+', " ");
    percent_encoding::percent_decode_str(&note).decode_utf8_lossy().into_owned()
}
