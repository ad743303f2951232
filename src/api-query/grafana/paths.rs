//! What of Grafana somebody may ask for, path by path. Its pages and scripts are everybody's; of its API, what
//! is not named here is for admins. Nobody writes dashboards and folders past us.

use super::{
    annotations,
    call::{Call, outward},
    gate, link, prepare, save, user_state,
    visibility::{self, Visibility},
};
use axum::{
    Json, Router,
    extract::{DefaultBodyLimit, Path, State},
    http::Method,
    response::{IntoResponse as _, Redirect, Response},
    routing::{any, get, post, put},
};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use watchkeep_render::grafana::{PORTAL, SOURCE};
use watchkeep_scope::params;
use watchkeep_web::{AppState, error::Problem, extract};

/// A dashboard has a megabyte, and its resource says some of it twice.
const BODY_LIMIT_BYTES: usize = 4 * 1024 * 1024;

/// What is somebody's own there, as far as Grafana itself lets them.
const OWN: &[&str] = &[
    "/api/frontend-metrics",
    "/api/login/ping",
    "/api/query-history",
    "/api/query-history/{*rest}",
    "/api/short-urls",
    "/api/user",
    "/api/user/{*rest}",
    "/apis/collections.grafana.app/{*rest}",
    "/apis/features.grafana.app/{*rest}",
    "/apis/preferences.grafana.app/{*rest}",
    "/apis/shorturl.grafana.app/{*rest}",
    "/apis/userstorage.grafana.app/{*rest}",
    "/log-grafana-javascript-agent",
    "/ofrep/{*rest}",
];

/// What is the same for everybody.
const COMMON: &[&str] = &[
    "/api/access-control/user/{*rest}",
    "/api/dashboards/home",
    "/api/datasources/correlations",
    "/api/frontend/{*rest}",
    "/api/org",
    "/api/org/preferences",
    "/api/plugins",
    "/api/plugins/{plugin}/markdown/{*rest}",
    "/api/plugins/{plugin}/settings",
    "/api/search/sorting",
    "/apis",
    "/apis/{group}",
    "/apis/{group}/{version}",
    "/apis/dashboard.grafana.app/{version}/namespaces/{ns}/search/sortable",
    "/apis/folder.grafana.app/{version}/namespaces/{ns}/folders/{uid}/access",
    "/apis/plugins.grafana.app/{*rest}",
];

/// Our source of data, which answers as whoever asks may see.
const DATA: &[&str] = &[
    // By its number, as older versions ask: it is provisioned before anybody can add another.
    "/api/datasources/proxy/1/{*rest}",
    "/api/datasources/proxy/uid/prometheus/{*rest}",
    "/api/datasources/uid/prometheus/health",
    "/api/datasources/uid/prometheus/resources/{*rest}",
    "/apis/prometheus.datasource.grafana.app/{version}/namespaces/{ns}/datasources/prometheus/{*rest}",
];

/// Lists of dashboards and folders.
const LISTS: &[&str] = &[
    "/api/folders",
    "/api/search",
    "/apis/dashboard.grafana.app/{version}/namespaces/{ns}/search",
    "/apis/folder.grafana.app/{version}/namespaces/{ns}/folders",
    "/apis/folder.grafana.app/{version}/namespaces/{ns}/folders/{uid}/parents",
];

/// Asked by the list of dashboards for its filter.
const TAGS: &[&str] = &["/api/dashboards/tags"];

const FOLDERS: &[&str] =
    &["/api/folders/{uid}", "/apis/folder.grafana.app/{version}/namespaces/{ns}/folders/{uid}"];

const DASHBOARDS: &[&str] = &[
    "/api/dashboards/uid/{uid}",
    "/api/dashboards/uid/{uid}/{*rest}",
    "/apis/dashboard.grafana.app/{version}/namespaces/{ns}/dashboards/{uid}/{*rest}",
];

/// What tells of all dashboards and people.
const OF_ALL: &[&str] = &[
    "/api/folders/{uid}/counts",
    "/api/library-elements",
    "/apis/dashboard.grafana.app/{version}/namespaces/{ns}/dashboards",
    "/apis/folder.grafana.app/{version}/namespaces/{ns}/folders/{uid}/counts",
    "/apis/iam.grafana.app/{version}/namespaces/{ns}/display",
];

/// What is declared, and so is changed here alone.
const DECLARED: &[&str] = &[
    "/api/dashboards/",
    "/api/folders",
    "/apis/dashboard.grafana.app/",
    "/apis/folder.grafana.app/",
];

/// Every path with a rule of its own for those who do not see all, and whether Grafana answers it by itself: as
/// that person, or with what is the same for everybody.
#[cfg(feature = "test-util")]
pub fn ruled() -> impl Iterator<Item = (&'static str, bool)> {
    let (own, ours) = ([OWN, COMMON, DATA], [LISTS, TAGS, FOLDERS, DASHBOARDS, OF_ALL]);
    let own = own.concat().into_iter().map(|path| (path, true));
    own.chain(ours.concat().into_iter().map(|path| (path, false)))
}

/// For somebody who came in.
pub(super) fn router(state: &AppState) -> Router {
    let resources = "/apis/dashboard.grafana.app/{version}/namespaces/{ns}/dashboards";
    let mut router = Router::new()
        .route(&format!("{PORTAL}/{{*page}}"), get(portal))
        .route("/api/ds/query", post(queries))
        .route("/api/annotations", get(annotations::list).post(annotations::create))
        .route("/api/dashboards/db", post(save::form))
        .route(resources, post(save::resource))
        .route(&format!("{resources}/{{uid}}"), put(save::resource).get(dashboard));
    for (paths, handler) in [
        (OWN, any(pass_own)),
        (COMMON, get(pass)),
        (DATA, get(pass).post(pass)),
        (LISTS, get(list)),
        (TAGS, get(tags)),
        (FOLDERS, get(folder)),
        (DASHBOARDS, get(dashboard)),
        (OF_ALL, get(of_all)),
    ] {
        for path in paths {
            router = router.route(path, handler.clone());
        }
    }
    router
        .fallback(others)
        .method_not_allowed_fallback(others)
        .layer(DefaultBodyLimit::max(BODY_LIMIT_BYTES))
        .with_state(state.clone())
}

async fn portal(State(state): State<AppState>, call: Call) -> Result<Redirect, Problem> {
    let there = link::back(&state, &call.parts);
    there.map(|there| Redirect::to(&there)).ok_or_else(|| Problem::missing("page of the portal"))
}

async fn pass(State(state): State<AppState>, call: Call) -> Result<Response, Problem> {
    call.pass(&state).await
}

/// What is kept of it here is kept before it is answered.
async fn pass_own(State(state): State<AppState>, call: Call) -> Result<Response, Problem> {
    let answer = call.pass(&state).await?;
    if answer.status().is_success() {
        user_state::copy(&state, &call).await?;
    }
    Ok(answer)
}

/// Everything that has no route.
async fn others(State(state): State<AppState>, call: Call) -> Result<Response, Problem> {
    let path = call.path();
    let is_api = ["/api", "/apis"].iter().any(|api| {
        path.strip_prefix(api).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
    });
    let is_reading = matches!(call.parts.method, Method::GET | Method::HEAD);
    if !is_reading && DECLARED.iter().any(|declared| path.starts_with(declared)) {
        return Err(Problem::forbidden(
            "Grafana saves dashboards; folders are projects, and everything else about both is done in \
             the portal",
        ));
    }
    // Asked of grafana.com by Grafana itself.
    if path.starts_with("/api/gnet") {
        return Err(Problem::forbidden("nothing is asked of grafana.com from here"));
    }
    let is_page = is_reading && !is_api && !path.starts_with("/render");
    if is_page && gate::is_page(&call.parts) {
        prepare::for_page(&state, &call).await;
        user_state::give_back(&state, &call).await;
    }
    if is_page || call.visitor.is_admin() {
        return call.pass(&state).await;
    }
    Err(Problem::forbidden(format!("{} {path} of Grafana is for admins", call.parts.method)))
}

/// What is asked of sources of data.
#[derive(Deserialize, Serialize)]
struct Queries {
    queries: Vec<Value>,
    #[serde(default, skip_serializing_if = "Value::is_null")]
    from: Value,
    #[serde(default, skip_serializing_if = "Value::is_null")]
    to: Value,
}

/// Queries of our source, and what is calculated from them.
async fn queries(State(state): State<AppState>, mut call: Call) -> Result<Response, Problem> {
    if call.visitor.is_admin() {
        return call.pass(&state).await;
    }
    let asked: Queries = extract::json(&call.body)?;
    let is_ours = |query: &Value| {
        query["datasource"]["uid"].as_str().is_some_and(|uid| [SOURCE, "__expr__"].contains(&uid))
    };
    if !asked.queries.iter().all(is_ours) {
        let detail = "only admins query other sources of data than Watchkeep's";
        return Err(Problem::forbidden(detail));
    }
    // Written anew: Grafana would also take `Queries`, beside what was looked at.
    let body = serde_json::to_vec(&asked).map_err(|error| Problem::internal(error.to_string()))?;
    call.body = body.into();
    call.pass(&state).await
}

fn seen_by(state: &AppState, call: &Call) -> Result<Visibility, Problem> {
    Ok(Visibility::by(&call.visitor.identity, state.deps()?))
}

async fn dashboard(
    State(state): State<AppState>,
    Path(path): Path<PathParams>,
    call: Call,
) -> Result<Response, Problem> {
    if !seen_by(&state, &call)?.has(&path.uid) {
        return Err(Problem::missing(format!("dashboard {}", path.uid)));
    }
    call.pass(&state).await
}

/// What of a path names something.
#[derive(Deserialize)]
struct PathParams {
    uid: String,
}

async fn list(State(state): State<AppState>, call: Call) -> Result<Response, Problem> {
    let seen = seen_by(&state, &call)?;
    if matches!(seen, Visibility::All) {
        return call.pass(&state).await;
    }
    let (query, page) = visibility::whole(call.parts.uri.query())?;
    let target = format!("{}?{query}", call.path());
    let answer = call.read(&state, &target).await?;
    if !answer.status().is_success() {
        return Ok(outward(answer));
    }
    Ok(Json(seen.part(extract::json(answer.body())?, page)).into_response())
}

/// Counted here for those who do not see all: Grafana would count those of every project.
async fn tags(State(state): State<AppState>, call: Call) -> Result<Response, Problem> {
    let seen = seen_by(&state, &call)?;
    if matches!(seen, Visibility::All) {
        return call.pass(&state).await;
    }
    let (query, _) = visibility::whole(Some("type=dash-db"))?;
    let answer = call.read(&state, &format!("/api/search?{query}")).await?;
    if !answer.status().is_success() {
        return Ok(outward(answer));
    }
    Ok(Json(seen.tags(&extract::json(answer.body())?)).into_response())
}

async fn folder(
    State(state): State<AppState>,
    Path(path): Path<PathParams>,
    call: Call,
) -> Result<Response, Problem> {
    let seen = seen_by(&state, &call)?;
    // What stands above all folders.
    if matches!(seen, Visibility::All) || path.uid == "general" {
        return call.pass(&state).await;
    }
    let answer = call.read(&state, call.target()).await?;
    let is_theirs =
        answer.status().is_success() && seen.shows(&extract::json::<Value>(answer.body())?);
    if is_theirs { Ok(outward(answer)) } else { Err(Problem::missing("such folder")) }
}

async fn of_all(State(state): State<AppState>, call: Call) -> Result<Response, Problem> {
    let seen = seen_by(&state, &call)?;
    if matches!(seen, Visibility::All) || history_of(&call).is_some_and(|uid| seen.has(&uid)) {
        return call.pass(&state).await;
    }
    Err(Problem::forbidden(format!("{} shows more than your projects", call.path())))
}

/// The dashboard whose versions are requested: the newer API has them as a selection from the list of all.
fn history_of(call: &Call) -> Option<String> {
    let query = call.parts.uri.query().filter(|_| call.path().ends_with("/dashboards"))?;
    let mut params = params::read("the address", query.as_bytes()).ok()?;
    params.retain(|(name, _)| !["limit", "continue"].contains(&name.as_str()));
    params.sort();
    let [(by_field, field), (by_label, label)] = &params[..] else { return None };
    let is_history = [by_field, by_label, label]
        == ["fieldSelector", "labelSelector", "grafana.app/get-history=true"];
    field.strip_prefix("metadata.name=").filter(|_| is_history).map(str::to_owned)
}
