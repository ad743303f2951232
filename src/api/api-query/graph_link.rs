//! `/prometheus/graph`: the Prometheus page that every alert links to (`generatorURL`). It redirects to the portal's
//! graph, which accepts the same parameters and handles sign-in.

use axum::{
    extract::{OriginalUri, State},
    response::Redirect,
};
use watchkeep_access::Policy;
use watchkeep_web::{AppState, router::GuardedRouter, routes};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Open, routes!(graph_link))
}

/// Redirects an alert's link to the graph of its expression.
#[utoipa::path(get, path = "/prometheus/graph", tag = "portal",
    params(("g0.expr" = Option<String>, Query, description = "The expression; more parameters are those of Prometheus' own page")),
    responses((status = 303, description = "To the graph in the portal")))]
async fn graph_link(State(state): State<AppState>, OriginalUri(uri): OriginalUri) -> Redirect {
    let query = uri.query().map(|query| format!("?{query}")).unwrap_or_default();
    Redirect::to(&format!("{}graph{query}", state.settings().base_path))
}
