//! Dependencies, with the monitors that their names stand for.

use super::maintenance::{NamedMonitor, visible};
use serde::{Deserialize, Serialize};
use watchkeep_access::Policy;
use watchkeep_model::{
    Kind, Resource, dependency,
    monitor::{self, Monitors},
    spec::{Dependency, RoleName},
};
use watchkeep_web::{
    deps::Deps,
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
    /// None = no monitor has its name, so the dependency does nothing; or it is outside of your scope.
    parent: Option<NamedMonitor>,
    /// The monitors that it names as behind the parent.
    monitors: Vec<NamedMonitor>,
    /// Names that match no monitor.
    unmatched: Vec<String>,
    /// It is outside of your scope, but concerns monitors in it. Then only those are named, and its name is empty.
    outside_scope: bool,
}

/// Which monitors are behind which.
#[utoipa::path(get, path = "/api/v1/observed/dependencies", tag = "silences", params(DependencyQuery),
    responses((status = 200, description = "Declared dependencies", body = DependencyStates)))]
async fn observed_dependencies(
    ScopedDeps(deps): ScopedDeps,
    Query(query): Query<DependencyQuery>,
) -> Result<axum::Json<DependencyStates>, Problem> {
    let list = move || {
        let whole = deps.unconfined_state();
        let confined = deps.state();
        let all = monitor::all(&whole);
        let wanted = query.monitor.as_deref();
        let item = |object: &Resource| match confined.get(Kind::Dependency, object.name.as_str()) {
            Some(_) => describe(object, &all, wanted),
            None => redacted(object, &all, wanted, &deps),
        };
        whole.of(Kind::Dependency).filter_map(item).collect::<Vec<_>>()
    };
    let items = tokio::task::spawn_blocking(list).await;
    let items = items.map_err(|error| Problem::internal(error.to_string()))?;
    Ok(axum::Json(DependencyStates { items }))
}

/// `None` unless it concerns the monitor `wanted`.
fn describe(object: &Resource, all: &Monitors, wanted: Option<&str>) -> Option<DependencyState> {
    let spec: &Dependency = object.spec()?;
    let project = spec.project.as_deref();
    let parent = dependency::parent(all, spec);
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
        outside_scope: false,
    })
}

/// The same for a dependency that the caller may not see. `None` if it has no effect on the caller's monitors.
fn redacted(
    object: &Resource,
    all: &Monitors,
    wanted: Option<&str>,
    deps: &Deps,
) -> Option<DependencyState> {
    let spec: &Dependency = object.spec()?;
    let parent = visible(deps, vec![dependency::parent(all, spec)?]).pop();
    let monitors = visible(deps, all.covered(spec.project.as_deref(), &spec.monitors));
    let concerns = monitors.iter().chain(&parent).any(|it| wanted.is_none_or(|id| it.id == id));
    concerns.then(|| DependencyState {
        name: String::new(),
        project: String::new(),
        parent: parent.map(Into::into),
        monitors: monitors.into_iter().map(Into::into).collect(),
        unmatched: Vec::new(),
        outside_scope: true,
    })
}
