//! The requests of an application: totals, routes, the queries of its graphs, and mistakes in how it counts them.

use super::{find, observe};
use axum::{Json, extract::State};
use serde::Serialize;
use std::collections::BTreeMap;
use watchkeep_access::Policy;
use watchkeep_base::clock::now;
use watchkeep_health::traffic::{Route, Traffic, has_ids};
use watchkeep_model::spec::RoleName;
use watchkeep_pack::{Packs, requests::Conventions};
use watchkeep_render::{
    exemptions::Exemptions,
    requests::{ALL_REQUESTS, ERRORS},
};
use watchkeep_web::{
    AppState,
    error::Problem,
    extract::{Path, ScopedDeps},
    router::GuardedRouter,
    routes,
};

const MINUTES: u32 = 10;
const MAX_ROUTES: usize = 20;
const WINDOW: &str = "$__rate_interval";

pub(super) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Within(RoleName::Viewer), routes!(monitor_requests))
}

/// The last ten minutes of an application, without health checks. Counts are Prometheus' estimates.
#[derive(Debug, Default, Serialize, utoipa::ToSchema)]
struct MonitorRequests {
    /// The counter that is read; none if none is recognised.
    metric: Option<String>,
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
    params(("id" = String, Path, description = "Its `id` in the list")),
    responses((status = 200, description = "Its requests", body = MonitorRequests)))]
async fn monitor_requests(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    Path(id): Path<String>,
) -> Result<Json<MonitorRequests>, Problem> {
    let observation = observe(&state, &deps).await?;
    let status = find(&deps, observation.statuses(None, now()), &id)?;
    let declared = deps.unconfined_state();
    let packs = Packs::of(&declared);
    let traffic = Traffic {
        replicas: &deps.replicas(),
        state: &declared,
        conventions: &Conventions::of(&packs),
        labels: status.labels(),
        at: now(),
        minutes: MINUTES,
    };
    Box::pin(read(&traffic)).await.map(Json)
}

async fn read(traffic: &Traffic<'_>) -> Result<MonitorRequests, Problem> {
    let Some((counter, routes)) = traffic.counter().await? else {
        return Ok(MonitorRequests::default());
    };
    let (durations, has_separate_workers) =
        tokio::try_join!(traffic.durations(&counter), traffic.jumps_back(&counter))?;
    let durations = durations.as_ref();
    let means = match durations {
        Some(durations) => traffic.mean_seconds(durations).await?,
        None => BTreeMap::new(),
    };
    let rate = |metric| format!("sum(rate({}[{WINDOW}]))", traffic.recorded(metric, &counter));
    let graphs = RequestGraphs {
        per_second: rate(ALL_REQUESTS),
        failed_ratio: format!("{} / ({} > 0)", rate(ERRORS), rate(ALL_REQUESTS)),
        mean_seconds: durations.map(|it| it.mean("", WINDOW)),
        p50_seconds: durations.map(|it| it.quantile(0.5, WINDOW)),
        p95_seconds: durations.map(|it| it.quantile(0.95, WINDOW)),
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
        metric: Some(counter.name),
        has_ids_in_routes: has_ids(&routes),
        routes: routes.into_iter().take(MAX_ROUTES).map(route).collect(),
        graphs: Some(graphs),
        has_separate_workers,
        lacks_alerts: !Exemptions::of(traffic.state).has_request_alert(traffic.labels),
    })
}
