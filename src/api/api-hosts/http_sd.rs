//! `GET /api/v1/sd/JOB`: the targets of a scrape job for another Prometheus, as its HTTP service discovery
//! reads them.

use serde::Serialize;
use watchkeep_access::Policy;
use watchkeep_model::{
    Kind,
    label::Labels,
    spec::{RoleName, Target},
};
use watchkeep_web::{
    error::Problem,
    extract::{Path, ScopedDeps},
    router::GuardedRouter,
    routes,
};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Within(RoleName::Viewer), routes!(http_sd))
}

/// Targets with the same labels.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
pub(crate) struct TargetGroup {
    /// `host:port`
    targets: Vec<String>,
    /// Labels of their series, those of the project included.
    labels: Labels,
}

/// The targets of a scrape job, as far as the token's projects have any, in the form of Prometheus'
/// `http_sd_configs`.
#[utoipa::path(get, path = "/api/v1/sd/{job}", tag = "sources",
    params(("job" = String, Path, description = "Name of the scrape job")),
    responses((status = 200, description = "All of them", body = Vec<TargetGroup>)))]
async fn http_sd(
    ScopedDeps(deps): ScopedDeps,
    Path(job): Path<String>,
) -> Result<axum::Json<Vec<TargetGroup>>, Problem> {
    let state = deps.state();
    // For a confined client, a job that is missing looks like one without targets in its scope.
    if deps.visible.is_all() && state.get(Kind::ScrapeJob, &job).is_none() {
        return Err(Problem::missing(format!("{}/{job}", Kind::ScrapeJob)));
    }
    let of_job = state.of(Kind::Target).filter(|it| it.spec["job"].as_str() == Some(&job));
    let group = |target: Target| {
        let mut labels = target.labels;
        labels.extend(state.project_labels(&target.project));
        TargetGroup { targets: target.targets, labels }
    };
    Ok(axum::Json(of_job.filter_map(|it| it.parse_spec().ok()).map(group).collect()))
}
