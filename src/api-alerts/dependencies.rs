//! Dependencies, with the monitors that their names stand for.

use super::maintenance::{NamedMonitor, visible_monitors};
use serde::{Deserialize, Serialize};
use watchkeep_access::Policy;
use watchkeep_model::{
    Kind, Resource, dependency,
    monitor::Monitors,
    spec::{Dependency, RoleName},
};
use watchkeep_web::{
    error::Problem,
    extract::{Query, ScopedDeps},
    router::GuardedRouter,
    routes,
};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Within(RoleName::Viewer), routes!(observed_dependencies))
}

#[derive(Debug, Default, Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct DependencyQuery {
    /// Only those in which the monitor with this id is the parent, or directly behind it.
    monitor: Option<String>,
}

/// Dependencies and their monitors.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
pub(crate) struct DependencyStates {
    /// By name.
    items: Vec<DependencyState>,
}

/// One dependency.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
pub(crate) struct DependencyState {
    /// Name of the object.
    name: String,
    /// Empty = all projects.
    project: String,
    /// None = no monitor has its name, so the dependency does nothing.
    parent: Option<NamedMonitor>,
    /// The monitors that it names as behind the parent.
    monitors: Vec<NamedMonitor>,
    /// Names that match no monitor.
    unmatched: Vec<String>,
}

/// Which monitors are behind which.
#[utoipa::path(get, path = "/api/v1/observed/dependencies", tag = "silences", params(DependencyQuery),
    responses((status = 200, description = "Declared dependencies", body = DependencyStates)))]
async fn observed_dependencies(
    ScopedDeps(deps): ScopedDeps,
    Query(query): Query<DependencyQuery>,
) -> Result<axum::Json<DependencyStates>, Problem> {
    let list = move || {
        let (state, all) = (deps.state(), visible_monitors(&deps));
        let items = state.of(Kind::Dependency);
        items
            .filter_map(|object| describe(object, &all, query.monitor.as_deref()))
            .collect::<Vec<_>>()
    };
    let items = tokio::task::spawn_blocking(list).await;
    let items = items.map_err(|error| Problem::internal(error.to_string()))?;
    Ok(axum::Json(DependencyStates { items }))
}

/// `None` unless it concerns the monitor `wanted`.
fn describe(object: &Resource, all: &Monitors, wanted: Option<&str>) -> Option<DependencyState> {
    let spec: Dependency = object.spec_as().ok()?;
    let (project, parent) = (spec.project.as_deref(), dependency::parent(all, &spec));
    let concerns = |id: &str| {
        all.covered(project, &spec.monitors).into_iter().chain(parent).any(|it| it.id == id)
    };
    if !wanted.is_none_or(concerns) {
        return None;
    }
    let mut unmatched = all.unmatched(project, &spec.monitors);
    unmatched.extend(parent.is_none().then_some(spec.parent.as_str()));
    Some(DependencyState {
        name: object.name.to_string(),
        project: project.unwrap_or_default().to_owned(),
        parent: parent.map(Into::into),
        monitors: all.select(project, &spec.monitors).into_iter().map(Into::into).collect(),
        unmatched: unmatched.into_iter().map(Into::into).collect(),
    })
}
