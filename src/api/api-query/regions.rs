//! The regions that a query can choose, and the route by which a centre reads this cluster's series.

use axum::{
    Json,
    body::Body,
    http::StatusCode,
    response::{IntoResponse as _, Response},
};
use serde::Serialize;
use std::sync::Arc;
use watchkeep_access::Policy;
use watchkeep_dashboard::regions::source_uid;
use watchkeep_model::{
    Kind,
    spec::{Region, RoleName},
};
use watchkeep_region::{
    RegionObstacle,
    union::{self, Call, Union},
};
use watchkeep_render::thanos;
use watchkeep_replica::{all_regions, candidates};
use watchkeep_web::{
    deps::Deps,
    error::Problem,
    extract::{Path, Raw, ScopedDeps},
    router::GuardedRouter,
    routes,
};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router
        .add(Policy::Within(RoleName::Viewer), routes!(query_regions))
        .add(Policy::Program(RoleName::Viewer), routes!(store_api))
}

/// What a query can choose besides this cluster.
#[derive(Debug, Serialize, utoipa::ToSchema)]
pub(crate) struct QueryRegions {
    /// The label `region` of this cluster's series in a query over all regions.
    own: String,
    union: UnionState,
    /// By name.
    regions: Vec<QueryRegion>,
}

/// Whether all regions can be queried at once.
#[derive(Debug, Serialize, utoipa::ToSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum UnionState {
    Ready,
    Starting,
    Failing,
    NoThanos,
}

/// A region that can be queried below `/prometheus/regions/NAME`.
#[derive(Debug, Serialize, utoipa::ToSchema)]
pub(crate) struct QueryRegion {
    name: String,
    /// The display name; may be empty.
    title: String,
    /// The uid of its data source in Grafana.
    grafana_uid: String,
    /// Why it is missing from queries over all regions.
    obstacle: Option<RegionObstacle>,
}

pub(crate) fn has_thanos(deps: &Deps) -> bool {
    !candidates(&deps.replicas(), thanos::QUERY).is_empty()
}

/// The regions that queries can choose.
#[utoipa::path(get, path = "/api/v1/query-regions", tag = "observed",
    responses((status = 200, description = "As this node sees them", body = QueryRegions)))]
async fn query_regions(ScopedDeps(deps): ScopedDeps) -> Json<QueryRegions> {
    let state = deps.unconfined_state();
    let regions = state.of(Kind::Region).filter_map(|region| {
        let name = region.name.as_str();
        Some(QueryRegion {
            name: name.to_owned(),
            title: state.spec::<Region>(name)?.title.clone(),
            grafana_uid: source_uid(name),
            obstacle: deps.regions.obstacle(name),
        })
    });
    let regions = regions.collect();
    let union = match (all_regions::is_ready(&deps.replicas()), has_thanos(&deps)) {
        (true, _) => UnionState::Ready,
        (false, _) if all_regions::has_failed(&deps.replicas()) => UnionState::Failing,
        (false, true) => UnionState::Starting,
        (false, false) => UnionState::NoThanos,
    };
    Json(QueryRegions { own: union::own_name(&state), union, regions })
}

/// Thanos' Store API over plain HTTP, for the centre of this cluster. The token must see all projects.
#[utoipa::path(post, path = "/api/v1/store-api/{method}", tag = "proxy",
    params(("method" = String, Path, description = "`Info`, `Series`, `LabelNames` or `LabelValues`")),
    request_body(content = String, content_type = "application/x-protobuf", description = "The method's request"),
    responses((status = 200, description = "Messages, framed as in gRPC", content_type = "application/octet-stream")))]
async fn store_api(
    ScopedDeps(deps): ScopedDeps,
    Path(method): Path<String>,
    Raw(request): Raw,
) -> Result<Response, Problem> {
    if !has_thanos(&deps) {
        return Err(Problem::new(StatusCode::CONFLICT, "WK-3091", "this cluster runs no Thanos"));
    }
    let body = if method == union::INFO {
        Body::empty()
    } else {
        let call = Call::decode(&method, &request)
            .ok_or_else(|| Problem::malformed("this is not a request of the Store API"))?;
        let regions = Arc::clone(&deps.regions);
        let cluster = Arc::clone(&deps.cluster);
        Union { regions, cluster, me: deps.node }.respond_to_centre(call)
    };
    // Otherwise nginx holds the stream back.
    let headers = [("content-type", "application/octet-stream"), ("x-accel-buffering", "no")];
    Ok((headers, body).into_response())
}
