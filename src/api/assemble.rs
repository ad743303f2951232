//! Puts the routes of all subjects together.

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
    let subjects = [
        watchkeep_api_accounts::routes,
        watchkeep_api_alerts::routes,
        watchkeep_api_cluster::routes,
        watchkeep_api_config::routes,
        watchkeep_api_hosts::routes,
        watchkeep_api_query::routes,
        watchkeep_web::apply::routes,
        watchkeep_web::brand::routes,
        watchkeep_web::preferences::routes,
        crate::document::routes,
        crate::help::routes,
        assets::routes,
    ];
    GuardedRouter::new(state).add_all(&subjects).finish(fallback)
}

async fn fallback(
    axum::extract::State(state): axum::extract::State<AppState>,
    method: Method,
    uri: Uri,
    request: Request,
) -> Response {
    let path = uri.path();
    // None of the portal's own addresses looks like a way around something.
    let odd = !path.starts_with('/') || path.contains("//") || path.contains([';', '\\']);
    if !is_own(path) && !odd && matches!(method, Method::GET | Method::HEAD) {
        let (parts, body) = request.into_parts();
        return match grafana::redirect(&state, &parts) {
            Some(redirect) => redirect,
            None => assets::page_or_file(&state, Request::from_parts(parts, body)).await,
        };
    }
    let mut problem = no_such_path(path);
    // Consul's clients take 404 for an empty result. That is true of keys alone: there are none.
    if path.starts_with(consul_compat::PREFIX) && !path.starts_with("/v1/kv/") {
        problem.status = StatusCode::NOT_IMPLEMENTED;
    }
    problem.into_response()
}
