//! Wall links: tokens that let a wall screen read one page and nothing else.
//!
//! All other authentication refuses such a token (`access::token`). This module allows a fixed list of paths, compared
//! before any decoding. A dashboard may query Prometheus for the metrics that it names. `access::wall` decides which
//! projects the screen sees.

use super::Credential;
use crate::{AppState, error::Problem};
use axum::http::{Method, request::Parts};
use serde_json::Value;
use watchkeep_access::{
    AccessError, Identity, Via,
    token::{self, VerifiedToken},
    token_use,
    wall::visible_projects,
};
use watchkeep_dashboard::{Metrics, built_in};
use watchkeep_model::{Kind, cluster::DeclaredState, language::Language, spec::WallPage};
use watchkeep_scope::{Access, params};

/// The route that tells a link's holder which page it shows.
pub(crate) const VIEW: &str = "/api/v1/wall";
/// The routes that the overview page reads.
const OVERVIEW: [&str; 2] = ["/api/v1/overview", "/api/v1/alerts"];

/// Identifies a wall screen. `None` if the request does not use a wall link.
///
/// # Errors
/// 401 once the link has ended, 403 for anything but its page.
pub(crate) fn identify(state: &AppState, parts: &Parts) -> Result<Option<Identity>, Problem> {
    let Some(Credential::Token(secret)) = Credential::of(state, parts)? else { return Ok(None) };
    let deps = state.deps()?;
    let declared = deps.unconfined_state();
    let declared_token =
        token::split(secret.expose()).and_then(|(_, id, _)| declared.get(Kind::Token, id));
    if declared_token.is_none_or(|token| token.spec.get("wall").is_none()) {
        return Ok(None);
    }
    let VerifiedToken { id, spec, .. } = token::verify(&deps.store, &declared, secret.expose())?;
    let Some(wall) = &spec.wall else { return Ok(None) };
    let Some(projects) = visible_projects(&deps.store, &declared, &id, &spec, wall)? else {
        let detail = format!("whoever made the link {id} may not show this any more");
        return Err(Problem::sign_in(detail));
    };
    if !allows(&declared, &wall.page, parts) {
        return Err(AccessError::ScreenOnly.into());
    }
    let actor = format!("token/{id}");
    token_use::record(&deps.store, &actor, &crate::origin::of(parts));
    Ok(Some(Identity::new(actor, Access::reading(projects), Via::Token)))
}

/// Whether the page needs this request.
fn allows(state: &DeclaredState, page: &WallPage, parts: &Parts) -> bool {
    let path = parts.uri.path();
    if parts.method != Method::GET {
        return false;
    }
    if path == VIEW {
        return true;
    }
    match page {
        WallPage::Overview => OVERVIEW.contains(&path) && !chooses_region(parts),
        WallPage::Dashboard(name) => {
            let model = state.get(Kind::Dashboard, name.as_str()).map(|it| &*it.spec);
            path.strip_prefix("/api/v1/dashboards/") == Some(name.as_str())
                || model.is_some_and(|model| is_dashboard_query(model, parts))
        }
        WallPage::BuiltIn(name) => {
            let model = built_in::all().iter().find(|it| it.name == name.as_str());
            path.strip_prefix("/api/v1/dashboards/built-in/") == Some(name.as_str())
                || model.is_some_and(|it| is_dashboard_query(&it.model(Language::default()), parts))
        }
    }
}

/// A link shows only the cluster that it was made in.
fn chooses_region(parts: &Parts) -> bool {
    let sent = params::read("the address", parts.uri.query().unwrap_or_default().as_bytes());
    !sent.is_ok_and(|sent| sent.iter().all(|(name, _)| name != "region"))
}

/// Whether this is a Prometheus query for metrics that the dashboard names.
fn is_dashboard_query(model: &Value, parts: &Parts) -> bool {
    let path = parts.uri.path().strip_prefix("/prometheus/api/v1/").unwrap_or_default();
    let label = path.strip_prefix("label/").and_then(|rest| rest.strip_suffix("/values"));
    if label.is_none() && !["query", "query_range", "series", "labels"].contains(&path) {
        return false;
    }
    let query = parts.uri.query().unwrap_or_default();
    let Ok(sent) = params::read("the address", query.as_bytes()) else { return false };
    let metrics = Metrics::of(model);
    let mut selectors =
        sent.iter().filter(|(name, _)| name == "query" || name == "match[]").peekable();
    // Without a selector the response covers all series. That is allowed only for the values of a dashboard variable.
    let is_allowed = selectors.peek().is_some() || metrics.names(label.unwrap_or("label_names"));
    is_allowed && selectors.all(|(_, text)| metrics.cover(text))
}

#[cfg(test)]
mod tests {
    use super::*;
    use axum::http::Request;
    use watchkeep_scope::testing::state;

    fn get(path: &str) -> Parts {
        Request::get(path).body(()).unwrap().into_parts().0
    }

    #[test]
    fn a_link_allows_only_the_requests_that_its_page_needs() {
        let dashboard = r#"{"title": "Shop", "panels": [{"targets": [{"expr": "hits_total"}]}],
            "templating": {"list": [{"query": "label_values(job)"}]}}"#;
        let state = state(&[("dashboard/shop", dashboard), ("dashboard/bank", "{}")]);
        let pages = [
            WallPage::Overview,
            WallPage::Dashboard("shop".parse().unwrap()),
            WallPage::BuiltIn("machines".parse().unwrap()),
        ];
        for (path, allowed) in [
            ("/api/v1/wall", [true, true, true]),
            ("/api/v1/overview?limit=1", [true, false, false]),
            ("/api/v1/alerts", [true, false, false]),
            ("/api/v1/alerts/00000000000000f1", [false, false, false]),
            ("/api/v1/dashboards/shop", [false, true, false]),
            ("/api/v1/dashboards/bank", [false, false, false]),
            ("/api/v1/dashboards/%73hop", [false, false, false]),
            ("/api/v1/dashboards", [false, false, false]),
            ("/api/v1/dashboards/built-in/machines", [false, false, true]),
            ("/api/v1/dashboards/built-in/watchkeep", [false, false, false]),
            ("/prometheus/api/v1/query?query=hits_total", [false, true, false]),
            ("/prometheus/api/v1/query?query=hits_total&query=secrets", [false, false, false]),
            ("/prometheus/api/v1/query?query=secrets", [false, false, false]),
            ("/prometheus/api/v1/query", [false, false, false]),
            ("/prometheus/api/v1/query_range?query=node_uname_info", [false, false, true]),
            ("/prometheus/api/v1/label/job/values", [false, true, false]),
            ("/prometheus/api/v1/label/job/values?match[]=secrets", [false, false, false]),
            ("/prometheus/api/v1/label/password/values", [false, false, false]),
            ("/prometheus/api/v1/labels", [false, false, false]),
            ("/prometheus/api/v1/alerts", [false, false, false]),
            ("/prometheus/api/v1/targets", [false, false, false]),
            ("/prometheus/federate?match[]=hits_total", [false, false, false]),
            ("/alertmanager/api/v2/alerts", [false, false, false]),
        ] {
            let found = pages.each_ref().map(|page| allows(&state, page, &get(path)));
            assert_eq!(found, allowed, "{path}");
        }
        let mut post = get("/api/v1/overview");
        post.method = Method::POST;
        assert!(!allows(&state, &WallPage::Overview, &post));
    }
}
