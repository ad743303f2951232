//! `/query` on the loopback port: the Prometheus API behind Grafana's data source. Grafana forwards a cookie from the
//! gate that identifies the user, so nobody sees more in Grafana than in the portal.

use super::{check, service};
use crate::proxy::{self, ProxyRequest};
use axum::{
    Json, Router,
    extract::{DefaultBodyLimit, FromRequest as _, Request, State},
    response::{IntoResponse as _, Response},
};
use serde_json::json;
use watchkeep_access::{Policy, policy};
use watchkeep_model::spec::RoleName;
use watchkeep_render::{PROMETHEUS, grafana::PERSON_COOKIE};
use watchkeep_web::{
    AppState,
    auth::{self, delegation},
    error::Problem,
    extract::Raw,
};

const BODY_LIMIT_BYTES: usize = 1024 * 1024;

/// The routes below `/query`.
pub fn router(state: &AppState) -> Router {
    Router::new()
        .fallback(query)
        .layer(DefaultBodyLimit::max(BODY_LIMIT_BYTES))
        .with_state(state.clone())
}

async fn query(State(state): State<AppState>, request: Request) -> Response {
    run(&state, request).await.unwrap_or_else(|problem| prometheus_error(&problem))
}

async fn run(state: &AppState, request: Request) -> Result<Response, Problem> {
    let cookie = auth::cookie(request.headers(), PERSON_COOKIE)
        .ok_or_else(|| Problem::sign_in("this source answers people who come through port 8430"))?;
    if service::owns_cookie(state.deps()?, cookie) {
        return Ok(Json(check::query_response()).into_response());
    }
    let identity = delegation::open(state, cookie)?;
    identity.must_be_somewhere(RoleName::Viewer, "a query")?;
    let seen = policy::visible_projects(Policy::Within(RoleName::Viewer), &identity.access);
    let deps = state.deps()?.clone().confined(seen);
    let uri = request.uri().clone();
    let method = request.method().clone();
    let headers = request.headers().clone();
    let Raw(body) = Raw::from_request(request, state).await?;
    let proxied = ProxyRequest { path: uri.path(), query: uri.query(), method, headers, body };
    proxy::forward(&PROMETHEUS, &deps, proxied).await
}

/// Grafana shows `error` beside the panel.
fn prometheus_error(problem: &Problem) -> Response {
    if let Some(cause) = &problem.log {
        tracing::error!(code = problem.code, %cause, "a query of Grafana failed");
    }
    let error = format!("{} ({})", problem.detail, problem.code);
    let body = json!({"status": "error", "errorType": "bad_data", "error": error});
    (problem.status, Json(body)).into_response()
}
