//! The ways between the portal and Grafana, which is on the same host at another port.
//!
//! `/grafana/PATH` of the portal leads to `/PATH` of Grafana once somebody is signed in,
//! `/grafana/by-name/NAME` to a dashboard by the name that it has here, and `/grafana/built-in/NAME` to one that
//! comes with the product. Who is not, gets the portal's page, signs in there and goes on. Grafana's
//! `/watchkeep/PATH` leads back to `/PATH` of the portal.

use axum::{
    http::{Uri, request::Parts},
    response::{IntoResponse as _, Redirect, Response},
};
use watchkeep_dashboard::uid::{of_built_in, uids};
use watchkeep_model::{Kind, Name, cluster::Ports, spec};
use watchkeep_render::grafana::{NAME, PORTAL};
use watchkeep_web::{AppState, auth, deps::Deps, own_url::own_url, proxies::Scheme};

const PREFIX: &str = "/grafana";

/// Whether Grafana runs somewhere, or is about to.
pub fn is_there(deps: &Deps) -> bool {
    let nodes = deps.cluster.nodes();
    nodes.iter().flat_map(|node| &node.status.components).any(|component| component.name == NAME)
}

/// Where a page of the portal leads that stands for one of Grafana; `None` = it is no such page, or nobody is
/// signed in.
pub fn onward(state: &AppState, parts: &Parts) -> Option<Response> {
    let path = parts.uri.path().strip_prefix(PREFIX)?;
    if !(path.is_empty() || path.starts_with('/')) {
        return None;
    }
    let deps = state.deps().ok().filter(|deps| is_there(deps))?;
    let identity = auth::identify(state, parts).ok().flatten()?;
    let named = |prefix| path.strip_prefix(prefix);
    let path = match (named("/by-name/"), named("/built-in/")) {
        (Some(name), _) => {
            let seen = deps.visibility(&identity).part(Kind::Dashboard);
            let is_it =
                |known: &Name| known.as_str() == name && seen.get(Kind::Dashboard, name).is_some();
            let uid = uids(deps.unconfined_state().of(Kind::Dashboard))
                .into_iter()
                .find(|(_, it)| is_it(it));
            uid.map_or_else(|| "/dashboards".to_owned(), |(uid, _)| format!("/d/{uid}"))
        }
        (_, Some(name)) => format!("/d/{}", of_built_in(name)),
        _ => path.to_owned(),
    };
    let query = parts.uri.query().map(|query| format!("?{query}")).unwrap_or_default();
    let there = beside(state, parts, |ports| ports.grafana)?;
    Some(Redirect::to(&format!("{there}{path}{query}")).into_response())
}

/// The page of the portal where somebody signs in who wants to see a page of Grafana.
pub(super) fn sign_in(state: &AppState, parts: &Parts) -> Option<String> {
    let target = parts.uri.path_and_query().map_or("/", |target| target.as_str());
    Some(format!("{}{PREFIX}{target}", portal(state, parts)?))
}

/// The page of the portal that a link in a dashboard means.
pub(super) fn back(state: &AppState, parts: &Parts) -> Option<String> {
    let target = parts.uri.path_and_query()?.as_str().strip_prefix(PORTAL)?;
    Some(format!("{}{target}", portal(state, parts)?))
}

/// Where the portal is for whoever asks, without a slash at the end.
fn portal(state: &AppState, parts: &Parts) -> Option<String> {
    let declared = state.deps().ok()?.unconfined_state();
    let settings = declared.get(Kind::Settings, "default");
    let settings = settings.and_then(|settings| settings.spec_as::<spec::Settings>().ok());
    match settings.and_then(|settings| settings.public_url) {
        Some(url) => Some(url.trim_end_matches('/').to_owned()),
        None => {
            let base_path = state.settings().base_path.trim_end_matches('/');
            Some(format!("{}{base_path}", beside(state, parts, |ports| ports.public)?))
        }
    }
}

/// This host as whoever asks names it, at another port of this node: `https://mon1:8430`.
fn beside(state: &AppState, parts: &Parts, port: impl Fn(&Ports) -> u16) -> Option<String> {
    let deps = state.deps().ok()?;
    let port = port(&deps.unconfined_state().members.get(&deps.node)?.ports);
    let scheme = parts.extensions.get::<Scheme>().copied();
    let own: Uri = own_url(state, scheme, &parts.uri, &parts.headers)?.parse().ok()?;
    Some(format!("{}://{}:{port}", own.scheme_str()?, own.host()?))
}
