//! `/prometheus/graph`: the page of Prometheus that every alert links to (`generatorURL`). The
//! portal has it, and takes what such a link asks for; whoever is not signed in signs in there.

use axum::{
    extract::{OriginalUri, State},
    response::Redirect,
};
use watchkeep_access::Policy;
use watchkeep_web::{AppState, router::GuardedRouter, routes};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Open, routes!(graph_link))
}

/// What an alert's link to its expression leads to.
#[utoipa::path(get, path = "/prometheus/graph", tag = "portal",
    params(("g0.expr" = Option<String>, Query, description = "The expression; more parameters are those of Prometheus' own page")),
    responses((status = 303, description = "To the graph in the portal")))]
async fn graph_link(State(state): State<AppState>, OriginalUri(uri): OriginalUri) -> Redirect {
    let query = uri.query().map(|query| format!("?{query}")).unwrap_or_default();
    Redirect::to(&format!("{}graph{query}", state.settings().base_path))
}
