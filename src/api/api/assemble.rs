//! Combines the routes of all `api-*` crates.

use crate::assets;
use axum::{
    extract::Request,
    http::{Method, StatusCode, Uri},
    response::{IntoResponse as _, Response},
};
use watchkeep_api_query::grafana;
use watchkeep_web::{
    AppState, consul_compat,
    router::{ApiRouter, GuardedRouter, is_own, no_such_path},
};

/// Builds the server.
#[must_use]
pub fn build(state: &AppState) -> ApiRouter {
    let route_groups = [
        watchkeep_api_accounts::routes,
        watchkeep_api_alerts::routes,
        watchkeep_api_cluster::routes,
        watchkeep_api_config::routes,
        watchkeep_api_hosts::routes,
        watchkeep_api_query::routes,
        watchkeep_api_status::routes,
        watchkeep_web_alerts::apply::routes,
        watchkeep_web::brand::routes,
        watchkeep_web::preferences::routes,
        crate::document::routes,
        crate::help::routes,
        assets::routes,
    ];
    GuardedRouter::new(state).add_all(&route_groups).finish(fallback)
}

async fn fallback(
    axum::extract::State(state): axum::extract::State<AppState>,
    method: Method,
    uri: Uri,
    request: Request,
) -> Response {
    let path = uri.path();
    // No path of the portal looks like an attempt to bypass a check.
    let is_suspicious = !path.starts_with('/') || path.contains("//") || path.contains([';', '\\']);
    if !is_own(path) && !is_suspicious && matches!(method, Method::GET | Method::HEAD) {
        let (parts, body) = request.into_parts();
        return match grafana::redirect(&state, &parts) {
            Some(redirect) => redirect,
            None => assets::page_or_file(&state, Request::from_parts(parts, body)).await,
        };
    }
    let mut problem = no_such_path(path);
    // Consul clients read 404 as an empty result. That is only correct for the key-value store, which is empty here.
    if path.starts_with(consul_compat::PREFIX) && !path.starts_with("/v1/kv/") {
        problem.status = StatusCode::NOT_IMPLEMENTED;
    }
    problem.into_response()
}
