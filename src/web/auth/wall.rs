//! Links of screens on a wall: tokens that open one page, for reading, and nothing else.
//!
//! Every other way in refuses such a token (`access::token`); this one knows its paths one by one, as
//! they are written, before any decoding. A dashboard may ask Prometheus for the metrics that it names.
//! What the screen sees of it says `access::wall`.

use super::Proof;
use crate::{AppState, error::Problem};
use axum::http::{Method, request::Parts};
use serde_json::Value;
use watchkeep_access::{
    AccessError, Identity, Via,
    token::{self, VerifiedToken},
    token_use,
    wall::shown,
};
use watchkeep_dashboard::{Metrics, built_in};
use watchkeep_model::{Kind, cluster::DeclaredState, language::Language, spec::WallPage};
use watchkeep_scope::{Access, params};

/// Says what a link shows, to whoever has it.
pub(crate) const VIEW: &str = "/api/v1/wall";
/// What the overview is made of.
const OVERVIEW: [&str; 2] = ["/api/v1/overview", "/api/v1/alerts"];

/// The screen that asks, where its link leads there; `None` = no link is shown.
///
/// # Errors
/// 401 once the link has ended, 403 for anything but its page.
pub(crate) fn visitor(front: &AppState, parts: &Parts) -> Result<Option<Identity>, Problem> {
    let Some(Proof::Token(secret)) = Proof::of(front, parts)? else { return Ok(None) };
    let deps = front.deps()?;
    let state = deps.whole();
    let named = token::split(secret.expose()).and_then(|(_, id, _)| state.get(Kind::Token, id));
    if named.is_none_or(|token| token.spec.get("wall").is_none()) {
        return Ok(None);
    }
    let VerifiedToken { id, spec, .. } = token::proven(&deps.store, &state, secret.expose())?;
    let Some(wall) = &spec.wall else { return Ok(None) };
    let Some(projects) = shown(&deps.store, &state, &id, &spec, wall)? else {
        let detail = format!("whoever made the link {id} may not show this any more");
        return Err(Problem::sign_in(detail));
    };
    if !opens(&state, &wall.page, parts) {
        return Err(AccessError::ScreenOnly.into());
    }
    let actor = format!("token/{id}");
    token_use::seen(&deps.store, &actor, &crate::origin::of(parts));
    Ok(Some(Identity::new(actor, Access::reading(projects), Via::Token)))
}

/// Whether a page needs what is asked for.
fn opens(state: &DeclaredState, page: &WallPage, parts: &Parts) -> bool {
    let path = parts.uri.path();
    if parts.method != Method::GET {
        return false;
    }
    if path == VIEW {
        return true;
    }
    match page {
        WallPage::Overview => OVERVIEW.contains(&path),
        WallPage::Dashboard(name) => {
            let model = state.get(Kind::Dashboard, name.as_str()).map(|it| &*it.spec);
            path.strip_prefix("/api/v1/dashboards/") == Some(name.as_str())
                || model.is_some_and(|model| asks(model, parts))
        }
        WallPage::BuiltIn(name) => {
            let model = built_in::all().iter().find(|it| it.name == name.as_str());
            path.strip_prefix("/api/v1/dashboards/built-in/") == Some(name.as_str())
                || model.is_some_and(|it| asks(&it.model(Language::default()), parts))
        }
    }
}

/// Whether Prometheus is asked for what a dashboard shows.
fn asks(model: &Value, parts: &Parts) -> bool {
    let path = parts.uri.path().strip_prefix("/prometheus/api/v1/").unwrap_or_default();
    let label = path.strip_prefix("label/").and_then(|rest| rest.strip_suffix("/values"));
    if label.is_none() && !["query", "query_range", "series", "labels"].contains(&path) {
        return false;
    }
    let query = parts.uri.query().unwrap_or_default();
    let Ok(sent) = params::read("the address", query.as_bytes()) else { return false };
    let metrics = Metrics::of(model);
    let mut asked = sent.iter().filter(|(name, _)| name == "query" || name == "match[]").peekable();
    // Without a selector the answer is about all series: for what a variable offers alone.
    let is_meant = asked.peek().is_some() || metrics.names(label.unwrap_or("label_names"));
    is_meant && asked.all(|(_, text)| metrics.cover(text))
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
    fn a_page_opens_what_it_is_made_of_and_nothing_else() {
        let dashboard = r#"{"title": "Shop", "panels": [{"targets": [{"expr": "hits_total"}]}],
            "templating": {"list": [{"query": "label_values(job)"}]}}"#;
        let state = state(&[("dashboard/shop", dashboard), ("dashboard/bank", "{}")]);
        let pages = [
            WallPage::Overview,
            WallPage::Dashboard("shop".parse().unwrap()),
            WallPage::BuiltIn("machines".parse().unwrap()),
        ];
        for (path, opened) in [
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
            let found = pages.each_ref().map(|page| opens(&state, page, &get(path)));
            assert_eq!(found, opened, "{path}");
        }
        let mut post = get("/api/v1/overview");
        post.method = Method::POST;
        assert!(!opens(&state, &WallPage::Overview, &post));
    }
}
