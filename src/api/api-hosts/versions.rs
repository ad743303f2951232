//! `/api/v1/bundles/back`: runs an older version of a component. A row marks each version that was abandoned; the nodes
//! follow it, one replica at a time.

use axum::http::StatusCode;
use serde::{Deserialize, Serialize};
use watchkeep_access::{Identity, Policy};
use watchkeep_admission::versions::{self, Goal, VersionError};
use watchkeep_model::{
    audit::{Note, Verb},
    spec::RoleName,
};
use watchkeep_web::{
    error::Problem,
    extract::{Json, ScopedDeps},
    router::GuardedRouter,
    routes,
};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router
        .add(Policy::Role(RoleName::Viewer), routes!(ways_back))
        .add(Policy::Role(RoleName::Operator), routes!(back))
}

/// A request to run another version of a component.
#[derive(Debug, Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct GoBack {
    /// `prometheus`, `alertmanager`, …
    component: String,
    /// The version to run; defaults to the one before the current one.
    #[serde(default)]
    version: Option<String>,
    /// Run the newest version again instead.
    #[serde(default)]
    undo: bool,
}

/// Components that can go back to an older version.
#[derive(Debug, Serialize, Deserialize, utoipa::ToSchema)]
pub struct WaysBack {
    /// By name.
    pub items: Vec<WentBack>,
}

/// A change of a component's version.
#[derive(Debug, Serialize, Deserialize, utoipa::ToSchema)]
pub struct WentBack {
    /// The component.
    pub component: String,
    /// The current version.
    pub from: String,
    /// The target version.
    pub to: String,
}

/// The version that each component would go back to, where there is one.
#[utoipa::path(get, path = "/api/v1/bundles/back", tag = "cluster",
    responses((status = 200, description = "Components with an older version", body = WaysBack)))]
async fn ways_back(ScopedDeps(deps): ScopedDeps) -> Result<axum::Json<WaysBack>, Problem> {
    let plans = versions::rollback_plans(&deps.store)?.into_iter();
    let items = plans.map(|(component, plan)| WentBack { component, from: plan.from, to: plan.to });
    Ok(axum::Json(WaysBack { items: items.collect() }))
}

/// Run an older version of a component on all nodes, one replica at a time. Versions that later bundles bring are
/// adopted as usual.
#[utoipa::path(post, path = "/api/v1/bundles/back", tag = "cluster", request_body = GoBack,
    responses((status = 200, description = "It is wanted now; `GET /api/v1/status` shows what runs",
        body = WentBack)))]
async fn back(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Json(request): Json<GoBack>,
) -> Result<axum::Json<WentBack>, Problem> {
    let goal = match (request.undo, request.version) {
        (true, _) => Goal::Newest,
        (false, Some(version)) => Goal::Version(version),
        (false, None) => Goal::Before,
    };
    let (plan, mut changes) =
        versions::plan_change(&deps.store, &request.component, &goal).map_err(version_problem)?;
    let switch = WentBack { component: request.component, from: plan.from, to: plan.to };
    if !changes.is_empty() {
        let why = format!("{} {} instead of {}", switch.component, switch.to, switch.from);
        let note = identity.note(Verb::BundleBack).about(format!("component/{}", switch.component));
        changes.push((&Note { why: why.clone(), ..note }).into());
        deps.write(&identity.actor, &why, Vec::new(), changes).await?;
    }
    Ok(axum::Json(switch))
}

pub(super) fn version_problem(error: VersionError) -> Problem {
    match error {
        VersionError::Store(error) => error.into(),
        VersionError::Back(error) => Problem::missing(error),
        VersionError::Catalog(error) => Problem::internal(error.to_string()),
        error => Problem::new(StatusCode::CONFLICT, "WK-2042", error.to_string()),
    }
}
