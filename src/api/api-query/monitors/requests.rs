//! The requests of an application: totals, routes, the queries of its graphs, and mistakes in how it counts them.

use super::{find, observe, visible};
use axum::{Json, extract::State};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use watchkeep_access::Policy;
use watchkeep_base::clock::now;
use watchkeep_health::{
    monitor::Status,
    traffic::{Route, Traffic, has_ids},
};
use watchkeep_model::{Kind, monitor::Monitor, spec::RoleName};
use watchkeep_pack::{Packs, requests::Conventions};
use watchkeep_render::{
    exemptions::Exemptions,
    requests::{ALL_REQUESTS, ERRORS},
    thresholds::{Override, Thresholds},
};
use watchkeep_web::{
    AppState,
    error::Problem,
    extract::{Path, Query, ScopedDeps},
    list::Scope,
    router::GuardedRouter,
    routes,
};

const MINUTES: u32 = 10;
const MAX_ROUTES: usize = 20;
const WINDOW: &str = "$__rate_interval";
/// The jobs into which the portal, the command line and a pack put all applications.
const COMMON_JOBS: [&str; 3] = ["app", "endpoint", "java"];

pub(super) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Within(RoleName::Viewer), routes!(monitor_requests))
}

#[derive(Debug, Default, Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(default, deny_unknown_fields)]
struct RequestsQuery {
    /// Counts all replicas together.
    replicas: bool,
}

/// The last ten minutes of an application, without health checks. Counts are Prometheus' estimates.
#[derive(Debug, Default, Serialize, utoipa::ToSchema)]
struct MonitorRequests {
    /// The counter that is read; none if none is recognised.
    metric: Option<String>,
    /// All that are recognised.
    metrics: Vec<String>,
    /// Some of them are not read.
    ignoring: Option<RequestsThreshold>,
    /// Switches `RequestsStopped` on or off; without one it is off.
    stopping: Option<RequestsThreshold>,
    /// The monitors of its service, with itself: those of its target, or of its project in a job with a name of its own.
    n_replicas: usize,
    requests: f64,
    failed: f64,
    /// At most 20: those that fail most, then the busiest.
    routes: Vec<MonitorRoute>,
    graphs: Option<RequestGraphs>,
    /// Many routes differ only in an id.
    has_ids_in_routes: bool,
    /// The counter keeps falling, as when workers with separate counters share a port.
    has_separate_workers: bool,
    /// The alerts of the pack `requests` are not set up for this monitor.
    lacks_alerts: bool,
    /// `PromQL` for a preview of `RequestsFail`, without the comparison. It reaches back to before the alert existed.
    past_errors: Option<String>,
}

/// A threshold that applies to the monitor.
#[derive(Debug, Serialize, utoipa::ToSchema)]
struct RequestsThreshold {
    /// None unless it is for this monitor alone, and of its project.
    name: Option<String>,
    never: bool,
}

impl RequestsThreshold {
    fn of(threshold: &Override, monitor: &Monitor) -> Self {
        let spec = &threshold.spec;
        let is_own = spec.monitors.len() == 1
            && spec.project.as_deref().unwrap_or_default() == monitor.project();
        Self { name: is_own.then(|| threshold.name.clone()), never: spec.never }
    }
}

#[derive(Debug, Serialize, utoipa::ToSchema)]
struct MonitorRoute {
    route: String,
    requests: f64,
    failed: f64,
    mean_seconds: Option<f64>,
}

/// PromQL, in which `$__rate_interval` stands for a range of at least two minutes.
#[derive(Debug, Serialize, utoipa::ToSchema)]
struct RequestGraphs {
    per_second: String,
    failed_ratio: String,
    mean_seconds: Option<String>,
    /// The percentiles have no result without buckets.
    p50_seconds: Option<String>,
    p95_seconds: Option<String>,
}

/// The requests of an application.
#[utoipa::path(get, path = "/api/v1/monitors/{id}/requests", tag = "observed",
    params(("id" = String, Path, description = "Its `id` in the list"), RequestsQuery),
    responses((status = 200, description = "Its requests", body = MonitorRequests)))]
async fn monitor_requests(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    Path(id): Path<String>,
    Query(query): Query<RequestsQuery>,
) -> Result<Json<MonitorRequests>, Problem> {
    let observation = observe(&state, &deps).await?;
    let status = find(&deps, observation.select(std::slice::from_ref(&id), None, now()), &id)?;
    let monitor = &*status.entry.monitor;
    let mut replicas = visible(&deps, &Scope::default(), observation.statuses(None, now()));
    replicas.retain(|it| is_replica(monitor, it));
    let instances = replicas.iter().filter_map(|it| it.labels().get("instance"));
    let instances: Vec<&str> = instances.filter(|_| query.replicas).map(String::as_str).collect();
    let declared = deps.unconfined_state();
    let packs = Packs::of(&declared);
    let traffic = Traffic {
        replicas: &deps.replicas(),
        state: &declared,
        conventions: &Conventions::of(&packs),
        labels: status.labels(),
        other_instances: &instances,
        at: now(),
        minutes: MINUTES,
    };
    let mut response = Box::pin(read(&traffic)).await?;
    let thresholds = Thresholds::cached(&declared);
    let ignoring =
        response.metrics.iter().find_map(|it| thresholds.ignoring_counter(status.labels(), it));
    response.ignoring = ignoring.map(|it| RequestsThreshold::of(it, monitor));
    response.stopping =
        thresholds.about_stopping(status.labels()).map(|it| RequestsThreshold::of(it, monitor));
    response.n_replicas = replicas.len() + 1;
    Ok(Json(response))
}

fn is_replica(monitor: &Monitor, other: &Status<'_>) -> bool {
    let other = &*other.entry.monitor;
    let job = monitor.label("job");
    let has_own_job = monitor.source.kind == Kind::Target && !COMMON_JOBS.contains(&job);
    let is_same_service =
        other.source == monitor.source || has_own_job && other.label("job") == job;
    is_same_service && other.project() == monitor.project() && other.id != monitor.id
}

async fn read(traffic: &Traffic<'_>) -> Result<MonitorRequests, Problem> {
    let counters = traffic.counters().await?;
    let mut metrics: Vec<String> = counters.iter().map(|it| it.name.clone()).collect();
    metrics.sort();
    let Some((counter, routes)) = traffic.choose(counters).await? else {
        return Ok(MonitorRequests { metrics, ..MonitorRequests::default() });
    };
    let (durations, has_separate_workers) =
        tokio::try_join!(traffic.durations(&counter), traffic.jumps_back(&counter))?;
    let durations = durations.as_ref();
    let means = match durations {
        Some(durations) => traffic.mean_seconds(durations).await?,
        None => BTreeMap::new(),
    };
    let lacks_alerts = !Exemptions::of(traffic.state).has_request_alert(traffic.labels);
    let past_errors = if lacks_alerts { Some(traffic.past_errors(&counter).await?) } else { None };
    let by = traffic.common_labels();
    let rate =
        |metric| format!("sum by ({by}) (rate({}[{WINDOW}]))", traffic.recorded(metric, &counter));
    let graphs = RequestGraphs {
        per_second: rate(ALL_REQUESTS),
        failed_ratio: format!("{} / ({} > 0)", rate(ERRORS), rate(ALL_REQUESTS)),
        mean_seconds: durations.map(|it| it.mean(&by, WINDOW)),
        p50_seconds: durations.map(|it| it.quantile(0.5, &by, WINDOW)),
        p95_seconds: durations.map(|it| it.quantile(0.95, &by, WINDOW)),
    };
    let route = |Route { name, requests, failed }| MonitorRoute {
        mean_seconds: means.get(&name).copied(),
        route: name,
        requests,
        failed,
    };
    Ok(MonitorRequests {
        requests: counter.requests,
        failed: counter.failed,
        past_errors,
        metric: Some(counter.name),
        metrics,
        has_ids_in_routes: has_ids(&routes),
        routes: routes.into_iter().take(MAX_ROUTES).map(route).collect(),
        graphs: Some(graphs),
        has_separate_workers,
        lacks_alerts,
        ..MonitorRequests::default()
    })
}
