//! `/api/v1/bundles/back`: which version of a component runs, where it is not to be the newest. A
//! row for each version that was left; the nodes follow it, one replica at a time.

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

/// Which component is to run in another version.
#[derive(Debug, Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct GoBack {
    /// `prometheus`, `alertmanager`, …
    component: String,
    /// The version to run; none = the one before the one that is wanted now.
    #[serde(default)]
    version: Option<String>,
    /// Run the newest version again instead, whatever was left.
    #[serde(default)]
    undo: bool,
}

/// Components that can go back to an older version.
#[derive(Debug, Serialize, utoipa::ToSchema)]
pub(crate) struct WaysBack {
    /// By name.
    items: Vec<WentBack>,
}

/// The way from one version of a component to another.
#[derive(Debug, Serialize, utoipa::ToSchema)]
pub(crate) struct WentBack {
    /// The component.
    component: String,
    /// The version that it leaves.
    from: String,
    /// The version that it goes to.
    to: String,
}

/// The version that each component would go back to, where there is one.
#[utoipa::path(get, path = "/api/v1/bundles/back", tag = "cluster",
    responses((status = 200, description = "Components with an older version", body = WaysBack)))]
async fn ways_back(ScopedDeps(deps): ScopedDeps) -> Result<axum::Json<WaysBack>, Problem> {
    let ways = versions::rollback_plans(&deps.store)?.into_iter();
    let items = ways.map(|(component, way)| WentBack { component, from: way.from, to: way.to });
    Ok(axum::Json(WaysBack { items: items.collect() }))
}

/// Run an older version of a component on all nodes, one replica at a time. What newer bundles
/// bring later is taken as before.
#[utoipa::path(post, path = "/api/v1/bundles/back", tag = "cluster", request_body = GoBack,
    responses((status = 200, description = "It is wanted now; `GET /api/v1/status` shows what runs",
        body = WentBack)))]
async fn back(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Json(wish): Json<GoBack>,
) -> Result<axum::Json<WentBack>, Problem> {
    let goal = match (wish.undo, wish.version) {
        (true, _) => Goal::Newest,
        (false, Some(version)) => Goal::Version(version),
        (false, None) => Goal::Before,
    };
    let (way, mut changes) =
        versions::plan_change(&deps.store, &wish.component, &goal).map_err(no_way)?;
    let went = WentBack { component: wish.component, from: way.from, to: way.to };
    if !changes.is_empty() {
        let why = format!("{} {} instead of {}", went.component, went.to, went.from);
        let note = identity.note(Verb::BundleBack).about(format!("component/{}", went.component));
        changes.push((&Note { why: why.clone(), ..note }).into());
        deps.write(&identity.actor, &why, Vec::new(), changes).await?;
    }
    Ok(axum::Json(went))
}

/// Why a component cannot run another version.
pub(super) fn no_way(error: VersionError) -> Problem {
    match error {
        VersionError::Store(error) => error.into(),
        VersionError::Back(error) => Problem::missing(error),
        VersionError::Catalog(error) => Problem::internal(error.to_string()),
        error => Problem::new(StatusCode::CONFLICT, "WK-2042", error.to_string()),
    }
}
