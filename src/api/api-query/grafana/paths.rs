//! The access rules for Grafana, path by path. Its pages and scripts are open to all users. API paths that are not
//! listed here are for admins. Nobody can write dashboards or folders without going through the store.

use super::{
    annotations,
    call::{Call, QUERY_PATH, to_client},
    empty, folders, gate, library, link, prepare, save, short_links, user_state,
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
use watchkeep_render::grafana::{PORTAL, is_own_source};
use watchkeep_scope::params;
use watchkeep_web::{AppState, error::Problem, extract};

/// A dashboard may have a megabyte, and its resource repeats parts of it.
const BODY_LIMIT_BYTES: usize = 4 * 1024 * 1024;

/// The user's own data; Grafana checks the access itself.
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

/// Responses that are the same for every user.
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
    "/apis/plugins.grafana.app/{*rest}",
];

/// Data sources. Ours confine each query to the user's scope.
const DATA: &[&str] = &[
    // Older versions use the numeric id of this cluster's, which is 1, since it is provisioned before any other can be added.
    "/api/datasources/proxy/1/{*rest}",
    "/api/datasources/proxy/uid/{source}/{*rest}",
    "/api/datasources/uid/{source}/health",
    "/api/datasources/uid/{source}/resources/{*rest}",
    "/apis/prometheus.datasource.grafana.app/{version}/namespaces/{ns}/datasources/{source}/{*rest}",
];

/// Lists of dashboards and folders.
const LISTS: &[&str] = &[
    "/api/folders",
    "/api/search",
    "/apis/dashboard.grafana.app/{version}/namespaces/{ns}/search",
    "/apis/folder.grafana.app/{version}/namespaces/{ns}/folders",
];

/// The tag filter of older versions; newer ones request a facet of the search.
const TAGS: &[&str] = &["/api/dashboards/tags"];

const FOLDERS: &[&str] = &[
    "/api/folders/{uid}",
    "/api/folders/{uid}/counts",
    "/apis/folder.grafana.app/{version}/namespaces/{ns}/folders/{uid}",
    "/apis/folder.grafana.app/{version}/namespaces/{ns}/folders/{uid}/access",
    "/apis/folder.grafana.app/{version}/namespaces/{ns}/folders/{uid}/counts",
    "/apis/folder.grafana.app/{version}/namespaces/{ns}/folders/{uid}/parents",
];

const DASHBOARDS: &[&str] = &[
    "/api/dashboards/uid/{uid}",
    "/api/dashboards/uid/{uid}/{*rest}",
    "/apis/dashboard.grafana.app/{version}/namespaces/{ns}/dashboards/{uid}/{*rest}",
];

/// Paths that reveal all dashboards.
const UNCONFINED: &[&str] = &["/apis/dashboard.grafana.app/{version}/namespaces/{ns}/dashboards"];

const USER_NAMES: &[&str] = &["/apis/iam.grafana.app/{version}/namespaces/{ns}/display"];
const REPOSITORIES: &[&str] =
    &["/apis/provisioning.grafana.app/{version}/namespaces/{ns}/settings"];
const ANNOTATION_TAGS: &[&str] = &["/api/annotations/tags"];
const LIBRARY: &[&str] = &["/api/library-elements"];

/// Declared objects, which must not be changed in Grafana directly.
const DECLARED: &[&str] = &[
    "/api/dashboards/",
    "/api/folders",
    "/apis/dashboard.grafana.app/",
    "/apis/folder.grafana.app/",
];

/// Every path with a rule for confined users, and whether its response is forwarded unfiltered (the user's own data, or
/// the same for everybody).
#[cfg(feature = "test-util")]
pub fn paths_with_rules() -> impl Iterator<Item = (&'static str, bool)> {
    let forwarded = [OWN, COMMON, DATA];
    let filtered = [
        LISTS,
        TAGS,
        FOLDERS,
        DASHBOARDS,
        UNCONFINED,
        USER_NAMES,
        REPOSITORIES,
        ANNOTATION_TAGS,
        LIBRARY,
    ];
    let forwarded = forwarded.concat().into_iter().map(|path| (path, true));
    forwarded.chain(filtered.concat().into_iter().map(|path| (path, false)))
}

/// The routes behind the gate.
pub(super) fn router(state: &AppState) -> Router {
    let resources = "/apis/dashboard.grafana.app/{version}/namespaces/{ns}/dashboards";
    let mut router = Router::new()
        .route(&format!("{PORTAL}/{{*page}}"), get(portal))
        .route("/goto/{uid}", get(short_links::follow))
        .route(QUERY_PATH, post(queries))
        .route("/api/annotations", get(annotations::list).post(annotations::create))
        .route(
            "/api/annotations/{id}",
            put(annotations::change).patch(annotations::change).delete(annotations::change),
        )
        .route("/api/dashboards/db", post(save::form))
        .route(resources, post(save::resource))
        .route(&format!("{resources}/{{uid}}"), put(save::resource).get(dashboard));
    for (paths, handler) in [
        (OWN, any(pass_own)),
        (COMMON, get(pass)),
        (DATA, get(data_source).post(data_source)),
        (LISTS, get(list)),
        (TAGS, get(tags)),
        (FOLDERS, get(folders::get)),
        (DASHBOARDS, get(dashboard)),
        (UNCONFINED, get(unconfined_only)),
        (USER_NAMES, get(empty::user_names)),
        (REPOSITORIES, get(empty::repositories)),
        (ANNOTATION_TAGS, get(empty::annotation_tags)),
        (LIBRARY, get(empty::library_panels)),
    ] {
        for path in paths {
            router = router.route(path, handler.clone());
        }
    }
    router
        .fallback(fallback)
        .method_not_allowed_fallback(fallback)
        .layer(DefaultBodyLimit::max(BODY_LIMIT_BYTES))
        .with_state(state.clone())
}

async fn portal(State(state): State<AppState>, call: Call) -> Result<Redirect, Problem> {
    let url = link::back(&state, &call.parts);
    url.map(|url| Redirect::to(&url)).ok_or_else(|| Problem::missing("page of the portal"))
}

async fn pass(State(state): State<AppState>, call: Call) -> Result<Response, Problem> {
    call.pass(&state).await
}

#[derive(Deserialize)]
struct SourceParams {
    source: Option<String>,
}

async fn data_source(
    State(state): State<AppState>,
    Path(path): Path<SourceParams>,
    call: Call,
) -> Result<Response, Problem> {
    let declared = state.deps()?.unconfined_state();
    if call.visitor.is_admin() || path.source.is_none_or(|uid| is_own_source(&declared, &uid)) {
        return call.pass(&state).await;
    }
    Err(foreign_source())
}

fn foreign_source() -> Problem {
    Problem::forbidden("only admins query other sources of data than Watchkeep's")
}

/// Copies changed stars, preferences and links to the store before it responds.
async fn pass_own(State(state): State<AppState>, call: Call) -> Result<Response, Problem> {
    let response = call.send(&state, &call.parts.method, call.target(), call.body.clone()).await?;
    if response.status().is_success() {
        user_state::copy(&state, &call).await?;
        short_links::copy(&state, &call, response.body()).await?;
    }
    Ok(to_client(response))
}

/// The fallback for all paths without a rule.
async fn fallback(State(state): State<AppState>, call: Call) -> Result<Response, Problem> {
    library::check_request(&call)?;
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
    // Grafana would forward these to grafana.com.
    if path.starts_with("/api/gnet") {
        return Err(Problem::forbidden("nothing is asked of grafana.com from here"));
    }
    let is_page = is_reading && !is_api && !path.starts_with("/render");
    if is_page && gate::is_page(&call.parts) {
        prepare::for_page(&state, &call).await;
        user_state::restore(&state, &call).await;
    }
    if is_page || call.visitor.is_admin() {
        return call.pass(&state).await;
    }
    Err(Problem::forbidden(format!("{} {path} of Grafana is for admins", call.parts.method)))
}

/// The body of `/api/ds/query`.
#[derive(Deserialize, Serialize)]
struct Queries {
    queries: Vec<Value>,
    #[serde(default, skip_serializing_if = "Value::is_null")]
    from: Value,
    #[serde(default, skip_serializing_if = "Value::is_null")]
    to: Value,
}

/// Allows only queries of our data sources, and expressions over their results.
async fn queries(State(state): State<AppState>, mut call: Call) -> Result<Response, Problem> {
    if call.visitor.is_admin() {
        return call.pass(&state).await;
    }
    let request: Queries = extract::json(&call.body)?;
    let declared = state.deps()?.unconfined_state();
    let is_ours = |query: &Value| {
        query["datasource"]["uid"]
            .as_str()
            .is_some_and(|uid| uid == "__expr__" || is_own_source(&declared, uid))
    };
    if !request.queries.iter().all(is_ours) {
        return Err(foreign_source());
    }
    // Serialised again: Grafana would also read a field `Queries`, which was not checked.
    let body =
        serde_json::to_vec(&request).map_err(|error| Problem::internal(error.to_string()))?;
    call.body = body.into();
    call.pass(&state).await
}

fn visibility_of(state: &AppState, call: &Call) -> Result<Visibility, Problem> {
    Ok(Visibility::by(&call.visitor.identity, state.deps()?))
}

async fn dashboard(
    State(state): State<AppState>,
    Path(path): Path<PathParams>,
    call: Call,
) -> Result<Response, Problem> {
    if !visibility_of(&state, &call)?.has(&path.uid) {
        return Err(Problem::missing(format!("dashboard {}", path.uid)));
    }
    call.pass(&state).await
}

#[derive(Deserialize)]
struct PathParams {
    uid: String,
}

async fn list(State(state): State<AppState>, call: Call) -> Result<Response, Problem> {
    let visible = visibility_of(&state, &call)?;
    if matches!(visible, Visibility::All) {
        return call.pass(&state).await;
    }
    let (query, page) = visibility::unpaged(call.parts.uri.query())?;
    let target = format!("{}?{query}", call.path());
    let response = call.read(&state, &target).await?;
    if !response.status().is_success() {
        return Ok(to_client(response));
    }
    Ok(Json(visible.filter_list(extract::json(response.body())?, page)).into_response())
}

/// Counted here for confined users, since Grafana would count the tags of all projects.
async fn tags(State(state): State<AppState>, call: Call) -> Result<Response, Problem> {
    let visible = visibility_of(&state, &call)?;
    if matches!(visible, Visibility::All) {
        return call.pass(&state).await;
    }
    let (query, _) = visibility::unpaged(Some("type=dash-db"))?;
    let response = call.read(&state, &format!("/api/search?{query}")).await?;
    if !response.status().is_success() {
        return Ok(to_client(response));
    }
    let mut found: Vec<Value> = extract::json(response.body())?;
    found.retain(|item| visible.shows(item));
    Ok(Json(visibility::count_tags(&found)).into_response())
}

async fn unconfined_only(State(state): State<AppState>, call: Call) -> Result<Response, Problem> {
    let visible = visibility_of(&state, &call)?;
    if matches!(visible, Visibility::All) || history_of(&call).is_some_and(|uid| visible.has(&uid))
    {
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
