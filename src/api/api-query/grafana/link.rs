//! Redirects between the portal and Grafana, which is on another port of the same host.
//!
//! The portal's `/grafana/PATH` redirects to Grafana's `/PATH`, `/grafana/by-name/NAME` to a declared dashboard, and
//! `/grafana/built-in/NAME` to a built-in one. A user who is not signed in gets the portal's page first, and signs in
//! there. Grafana's `/watchkeep/PATH` redirects back to the portal's `/PATH`.

use axum::{
    http::{Uri, request::Parts},
    response::{IntoResponse as _, Redirect, Response},
};
use watchkeep_dashboard::uid::{of_built_in, uids};
use watchkeep_model::{Kind, Name, cluster::Ports};
use watchkeep_render::grafana::{NAME, PORTAL};
use watchkeep_web::{AppState, auth, deps::Deps, own_url::own_url, proxies::Scheme};

const PREFIX: &str = "/grafana";

/// Whether Grafana runs somewhere, or is about to.
pub fn is_available(deps: &Deps) -> bool {
    let nodes = deps.cluster.nodes();
    nodes.iter().flat_map(|node| &node.status.components).any(|component| component.name == NAME)
}

/// The redirect for a portal path below `/grafana`; `None` for other paths, and if the user is not signed in.
pub fn redirect(state: &AppState, parts: &Parts) -> Option<Response> {
    let path = parts.uri.path().strip_prefix(PREFIX)?;
    if !(path.is_empty() || path.starts_with('/')) {
        return None;
    }
    let deps = state.deps().ok().filter(|deps| is_available(deps))?;
    let identity = auth::identify(state, parts).ok().flatten()?;
    let named = |prefix| path.strip_prefix(prefix);
    let path = match (named("/by-name/"), named("/built-in/")) {
        (Some(name), _) => {
            let visible = deps.visibility(&identity).state_for(Kind::Dashboard);
            let is_wanted = |known: &Name| {
                known.as_str() == name && visible.get(Kind::Dashboard, name).is_some()
            };
            let uid = uids(deps.unconfined_state().of(Kind::Dashboard))
                .into_iter()
                .find(|(_, it)| is_wanted(it));
            uid.map_or_else(|| "/dashboards".to_owned(), |(uid, _)| format!("/d/{uid}"))
        }
        (_, Some(name)) => format!("/d/{}", of_built_in(name)),
        _ => path.to_owned(),
    };
    let query = parts.uri.query().map(|query| format!("?{query}")).unwrap_or_default();
    let origin = origin_with_port(state, parts, |ports| ports.grafana)?;
    Some(Redirect::to(&format!("{origin}{path}{query}")).into_response())
}

/// The portal's URL at which a user signs in and then returns to this page of Grafana.
pub(super) fn sign_in(state: &AppState, parts: &Parts) -> Option<String> {
    let target = parts.uri.path_and_query().map_or("/", |target| target.as_str());
    Some(format!("{}{PREFIX}{target}", portal(state, parts)?))
}

/// The portal's URL for a link in a dashboard.
pub(super) fn back(state: &AppState, parts: &Parts) -> Option<String> {
    let target = parts.uri.path_and_query()?.as_str().strip_prefix(PORTAL)?;
    Some(format!("{}{target}", portal(state, parts)?))
}

/// The portal's URL for this client, without a trailing slash.
fn portal(state: &AppState, parts: &Parts) -> Option<String> {
    let declared = state.deps().ok()?.unconfined_state();
    match &declared.settings().public_url {
        Some(url) => Some(url.trim_end_matches('/').to_owned()),
        None => {
            let base_path = state.settings().base_path.trim_end_matches('/');
            Some(format!("{}{base_path}", origin_with_port(state, parts, |ports| ports.public)?))
        }
    }
}

/// This node's origin with the host name that the client used, and another port: `https://mon1:8430`.
fn origin_with_port(
    state: &AppState,
    parts: &Parts,
    port: impl Fn(&Ports) -> u16,
) -> Option<String> {
    let deps = state.deps().ok()?;
    let port = port(&deps.unconfined_state().members.get(&deps.node)?.ports);
    let scheme = parts.extensions.get::<Scheme>().copied();
    let own: Uri = own_url(state, scheme, &parts.uri, &parts.headers)?.parse().ok()?;
    Some(format!("{}://{}:{port}", own.scheme_str()?, own.host()?))
}
