//! `/-/healthy`, `/-/ready` and `/metrics`, with the same paths as in Prometheus.

use axum::{
    extract::State,
    http::{StatusCode, header},
    response::IntoResponse,
};
use watchkeep_access::Policy;
use watchkeep_model::spec::RoleName;
use watchkeep_web::{AppState, error::Problem, extract::ScopedDeps, router::GuardedRouter, routes};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router
        .add(Policy::Open, routes!(healthy))
        .add(Policy::Open, routes!(ready))
        .add(Policy::Role(RoleName::Viewer), routes!(metrics))
}

/// The process is alive.
#[utoipa::path(get, path = "/-/healthy", tag = "health",
    responses((status = 200, description = "Alive", body = String, content_type = "text/plain")))]
async fn healthy() -> &'static str {
    "Watchkeep is healthy.\n"
}

/// The node can do its work: formed, and a leader is known.
#[utoipa::path(get, path = "/-/ready", tag = "health",
    responses((status = 200, description = "Ready", body = String, content_type = "text/plain"),
              (status = 503, description = "Not yet; the text says what is waited for", body = String, content_type = "text/plain")))]
async fn ready(State(state): State<AppState>) -> (StatusCode, String) {
    let Ok(deps) = state.deps() else {
        return (StatusCode::SERVICE_UNAVAILABLE, format!("not formed: {}\n", state.formation()));
    };
    if deps.store.raft().borrow().leader.is_none() {
        return (StatusCode::SERVICE_UNAVAILABLE, "no leader is known\n".into());
    }
    if let Some(task) = deps.tasks.vital_task_down() {
        return (StatusCode::SERVICE_UNAVAILABLE, format!("the task {task} is down\n"));
    }
    (StatusCode::OK, "Watchkeep is ready.\n".into())
}

/// Metrics of this node's Watchkeep, in Prometheus' text format.
#[utoipa::path(get, path = "/metrics", tag = "health",
    responses((status = 200, description = "Exposition", body = String, content_type = "text/plain")))]
async fn metrics(ScopedDeps(deps): ScopedDeps) -> Result<impl IntoResponse, Problem> {
    let text = (deps.metrics)();
    Ok(([(header::CONTENT_TYPE, "text/plain; version=0.0.4; charset=utf-8")], text))
}
