//! `/v1/status/leader`, by which clients find out whether Consul works. Many of them send no token there.

use axum::{
    Extension,
    extract::State,
    http::{HeaderMap, Uri, header, uri::Authority},
};
use std::net::SocketAddr;
use watchkeep_access::{Identity, Policy};
use watchkeep_model::spec::RoleName;
use watchkeep_web::{AppState, router::GuardedRouter, routes};

pub(super) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Open, routes!(status_leader))
}

/// Address and port of the leader. Clients without a role for all projects get the address that they used instead.
#[utoipa::path(get, path = "/v1/status/leader", tag = "consul",
    responses((status = 200, description = "Empty while there is no leader", body = String,
        content_type = "application/json")))]
async fn status_leader(
    State(state): State<AppState>,
    identity: Option<Extension<Identity>>,
    uri: Uri,
    headers: HeaderMap,
) -> axum::Json<String> {
    let Ok(deps) = state.deps() else { return axum::Json(String::new()) };
    let Some(leader) = deps.store.raft().borrow().leader else { return axum::Json(String::new()) };
    let sees_members = identity.is_some_and(|it| it.access.is_everywhere(RoleName::Viewer));
    axum::Json(match deps.unconfined_state().members.get(&leader).filter(|_| sees_members) {
        Some(leader) => SocketAddr::new(leader.address, leader.ports.public).to_string(),
        None => {
            let host = headers.get(header::HOST).and_then(|host| host.to_str().ok());
            host.or(uri.authority().map(Authority::as_str)).unwrap_or("localhost").to_owned()
        }
    })
}
