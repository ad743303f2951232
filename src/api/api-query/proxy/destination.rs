//! Where a proxied request goes: to this cluster, or below `/prometheus/regions/` to one region or all.

use axum::http::{Request, Response, StatusCode};
use bytes::Bytes;
use serde_json::json;
use watchkeep_model::{Kind, NodeId};
use watchkeep_region::{MissingRegion, union};
use watchkeep_render::{PROMETHEUS, known, thanos};
use watchkeep_replica::{self as replica, all_regions, sample_limit};
use watchkeep_scope::paths::Path;
use watchkeep_web::{
    deps::{Deps, off_runtime},
    error::Problem,
};

/// The paths of Prometheus' API that take a region.
pub const REGION_PATHS: [&str; 8] = [
    "/api/v1/query",
    "/api/v1/query_range",
    "/api/v1/query_exemplars",
    "/api/v1/series",
    "/api/v1/labels",
    "/api/v1/label/{name}/values",
    "/api/v1/metadata",
    "/api/v1/status/buildinfo",
];

#[derive(Clone, Copy)]
pub(super) enum Destination<'a> {
    /// A component of this cluster.
    Own(&'static str),
    Region(&'a str),
    AllRegions,
}

impl<'a> Destination<'a> {
    /// The destination that a path below a component's prefix names, and the rest of the path.
    pub(super) fn split(component: &'static str, path: &'a str) -> (Self, &'a str) {
        let rest = path.strip_prefix("/regions/").filter(|_| component == PROMETHEUS.name());
        match rest.and_then(|rest| Some(rest.split_at(rest.find('/')?))) {
            Some((choice, path)) => (Self::of_choice(choice), path),
            None => (Self::Own(component), path),
        }
    }

    pub(super) fn of_choice(choice: &'a str) -> Self {
        if choice == union::ALL { Self::AllRegions } else { Self::Region(choice) }
    }

    pub(super) fn serves(self, entry: &Path) -> bool {
        matches!(self, Self::Own(_)) || REGION_PATHS.contains(&entry.path)
    }

    pub(super) async fn send(
        self,
        deps: &Deps,
        request: &Request<Bytes>,
    ) -> Result<(NodeId, Response<Bytes>), Problem> {
        let component = match self {
            Self::Own(component) => component,
            Self::Region(name) => return Ok((deps.node, to_region(deps, name, request).await?)),
            Self::AllRegions
                if known::is_open(thanos::REGIONS, request.method(), request.uri().path()) =>
            {
                return to_all(deps, request).await;
            }
            // Editors also request metadata and the version, which the Store API does not have.
            Self::AllRegions => PROMETHEUS.name(),
        };
        let replicas = deps.replicas();
        let state = deps.unconfined_state();
        if let Some(refusal) = sample_limit::refusal(&replicas, &state, request).await {
            return Ok((deps.node, refusal));
        }
        Ok(replica::send(&replicas, &state, component, request).await?)
    }
}

async fn to_region(
    deps: &Deps,
    name: &str,
    request: &Request<Bytes>,
) -> Result<Response<Bytes>, Problem> {
    if deps.unconfined_state().get(Kind::Region, name).is_none() {
        return Err(Problem::missing(format!("region {name}")));
    }
    deps.regions.query(name, request).await.map_err(|obstacle| {
        let detail = format!("region {name} cannot be queried: {}", obstacle.text());
        Problem::new(StatusCode::SERVICE_UNAVAILABLE, MissingRegion::CODE, detail)
    })
}

async fn to_all(
    deps: &Deps,
    request: &Request<Bytes>,
) -> Result<(NodeId, Response<Bytes>), Problem> {
    let replicas = deps.replicas();
    let state = deps.unconfined_state();
    if let Some((node, mut response)) = all_regions::send(&replicas, &state, request).await {
        if request.uri().path() == "/api/v1/series" {
            response = off_runtime(move || response.map(union::restore_warnings)).await?;
        }
        return Ok((node, response.map(with_missing_regions)));
    }
    let detail = if state.of(Kind::Region).next().is_none() {
        "this cluster has no regions"
    } else if crate::regions::has_thanos(deps) {
        "Thanos is not ready for queries over all regions, or the result is too large"
    } else {
        "a query over all regions needs Thanos in this cluster; choose one region"
    };
    Err(Problem::new(StatusCode::SERVICE_UNAVAILABLE, "WK-3091", detail))
}

/// Repeats the warnings about regions as data, which the portal can translate.
fn with_missing_regions(body: Bytes) -> Bytes {
    let warnings = all_regions::warnings(&body);
    let mut missing: Vec<_> =
        warnings.iter().map(String::as_str).filter_map(MissingRegion::of_warning).collect();
    missing.sort_by(|a, b| a.name.cmp(&b.name));
    missing.dedup_by(|a, b| a.name == b.name);
    let end = body.iter().rposition(|byte| *byte == b'}').filter(|_| !missing.is_empty());
    let Some(end) = end else { return body };
    let field = format!(r#","missing_regions":{}}}"#, json!(missing));
    [&body[..end], field.as_bytes()].concat().into()
}
