//! As much of the API as the tests ask for. Who asks is in the headers that `[auth.proxy]` names.

use crate::{
    files::{dashboards, folder_uid, folders},
    ini::Settings,
    provisioned::{Provisioned, Source},
};
use axum::{
    Json, Router,
    extract::{Path, RawQuery, Request, State},
    http::{HeaderMap, StatusCode, header},
    middleware::{self, Next},
    response::{Html, IntoResponse as _, Response},
    routing::{get, post},
};
use serde_json::{Map, Value, json};
use std::{
    collections::{BTreeMap, BTreeSet},
    path::PathBuf,
    sync::{Arc, Mutex},
};
use tokio::net::TcpListener;

type Answer = Result<Json<Value>, (StatusCode, String)>;

struct Grafana {
    provisioned: Provisioned,
    /// Header that says who somebody is.
    header: String,
    /// And the one with their role.
    role: String,
    http: reqwest::Client,
    /// While a test keeps this file, the Prometheus plugin is missing.
    no_plugin: PathBuf,
    /// What people have of their own, by login.
    own: Mutex<BTreeMap<String, Own>>,
    /// By login, as of each user's last request.
    roles: Mutex<BTreeMap<String, String>>,
    /// Those that were created through the API.
    created_folders: Mutex<Vec<Value>>,
}

#[derive(Default)]
struct Own {
    stars: BTreeSet<String>,
    preferences: Map<String, Value>,
}

pub async fn run(settings: Settings, provisioned: Provisioned) -> Result<(), String> {
    let header = settings.get("auth.proxy", "header_name")?;
    let more = settings.get("auth.proxy", "headers")?;
    let role = more.split_whitespace().find_map(|pair| pair.strip_prefix("Role:"));
    let role = role.ok_or("[auth.proxy] headers has no Role")?.to_owned();
    let address = format!(
        "{}:{}",
        settings.get("server", "http_addr")?,
        settings.get("server", "http_port")?
    );
    let http = reqwest::Client::builder().no_proxy().build().map_err(|error| error.to_string())?;
    let grafana = Arc::new(Grafana {
        provisioned,
        header,
        role,
        http,
        no_plugin: PathBuf::from(settings.get("paths", "data")?).join("no-plugin"),
        own: Mutex::default(),
        roles: Mutex::default(),
        created_folders: Mutex::default(),
    });
    let known = Router::new()
        .route("/api/user", get(user))
        .route("/api/user/preferences", get(preferences).put(prefer))
        .route("/api/user/stars/dashboard/uid/{uid}", post(star).delete(unstar))
        .route("/d/{uid}", get(async || Html("<!doctype html><title>Grafana</title>")))
        .route("/api/search", get(search))
        .route("/api/folders", get(list_folders).post(create_folder))
        .route("/api/folders/{uid}", get(folder))
        .route("/api/dashboards/uid/{uid}", get(dashboard))
        .route("/api/dashboards/db", post(save))
        .route("/api/datasources", get(list_sources))
        .route("/api/ds/query", post(query))
        .route("/api/datasources/proxy/uid/{uid}/{*rest}", get(proxied))
        .layer(middleware::from_fn_with_state(Arc::clone(&grafana), signed_in))
        .with_state(grafana);
    let open = Router::new()
        .route("/api/health", get(async || Json(json!({"database": "ok", "version": "13.3.1"}))));
    let listener = TcpListener::bind(&address).await;
    let listener = listener.map_err(|error| format!("{address}: {error}"))?;
    axum::serve(listener, open.merge(known)).await.map_err(|error| error.to_string())
}

async fn signed_in(State(grafana): State<Arc<Grafana>>, request: Request, next: Next) -> Response {
    if request.headers().contains_key(&grafana.header) && grafana.syncs_role(request.headers()) {
        return next.run(request).await;
    }
    (StatusCode::UNAUTHORIZED, Json(json!({"message": "Unauthorized"}))).into_response()
}

fn text<'h>(headers: &'h HeaderMap, name: &str) -> &'h str {
    headers.get(name).and_then(|value| value.to_str().ok()).unwrap_or_default()
}

async fn user(State(grafana): State<Arc<Grafana>>, headers: HeaderMap) -> Json<Value> {
    let login = text(&headers, &grafana.header);
    let role = text(&headers, &grafana.role);
    Json(json!({"login": login, "orgRole": role}))
}

async fn preferences(State(grafana): State<Arc<Grafana>>, headers: HeaderMap) -> Json<Value> {
    Json(grafana.own(&headers, |own| own.preferences.clone().into()))
}

/// A key that is left out gets its default value.
async fn prefer(
    State(grafana): State<Arc<Grafana>>,
    headers: HeaderMap,
    Json(preferences): Json<Map<String, Value>>,
) -> Json<Value> {
    grafana.own(&headers, |own| own.preferences = preferences);
    Json(json!({"message": "Preferences updated"}))
}

async fn star(
    State(grafana): State<Arc<Grafana>>,
    Path(uid): Path<String>,
    headers: HeaderMap,
) -> Answer {
    if !dashboards(&grafana.provisioned.providers).iter().any(|it| it.uid() == uid) {
        return Err((StatusCode::NOT_FOUND, "Dashboard not found".into()));
    }
    grafana.own(&headers, |own| own.stars.insert(uid));
    Ok(Json(json!({"message": "Dashboard starred!"})))
}

async fn unstar(
    State(grafana): State<Arc<Grafana>>,
    Path(uid): Path<String>,
    headers: HeaderMap,
) -> Json<Value> {
    grafana.own(&headers, |own| own.stars.remove(&uid));
    Json(json!({"message": "Dashboard unstarred"}))
}

async fn search(
    State(grafana): State<Arc<Grafana>>,
    RawQuery(query): RawQuery,
    headers: HeaderMap,
) -> Json<Value> {
    let all = dashboards(&grafana.provisioned.providers);
    let mut found = grafana.folders();
    found.iter_mut().for_each(|folder| folder["type"] = "dash-folder".into());
    found.extend(all.iter().map(|it| {
        json!({"type": "dash-db", "uid": it.uid(), "title": it.model["title"], "folderTitle": it.folder})
    }));
    let query = query.unwrap_or_default();
    if query.contains("type=dash-db") {
        found.retain(|it| it["type"] == "dash-db");
    }
    if query.contains("starred=true") {
        let stars = grafana.own(&headers, |own| own.stars.clone());
        found.retain(|it| it["uid"].as_str().is_some_and(|uid| stars.contains(uid)));
    }
    Json(found.into())
}

async fn list_folders(State(grafana): State<Arc<Grafana>>) -> Json<Value> {
    Json(grafana.folders().into())
}

async fn create_folder(
    State(grafana): State<Arc<Grafana>>,
    Json(folder): Json<Value>,
) -> Json<Value> {
    grafana.created_folders.lock().unwrap().push(folder.clone());
    Json(folder)
}

async fn folder(State(grafana): State<Arc<Grafana>>, Path(uid): Path<String>) -> Answer {
    let found = grafana.folders().into_iter().find(|folder| folder["uid"] == uid.as_str());
    found.map(Json).ok_or((StatusCode::NOT_FOUND, "folder not found".into()))
}

async fn dashboard(State(grafana): State<Arc<Grafana>>, Path(uid): Path<String>) -> Answer {
    let all = dashboards(&grafana.provisioned.providers);
    let found = all.into_iter().find(|it| it.uid() == uid);
    let found = found.map(|it| {
        let meta = json!({"provisioned": true, "folderUid": folder_uid(&it.folder)});
        Json(json!({"dashboard": it.model, "meta": meta}))
    });
    found.ok_or((StatusCode::NOT_FOUND, "Dashboard not found".into()))
}

/// Keeps nothing: what is saved comes back as a file, or it was not kept.
async fn save(
    State(grafana): State<Arc<Grafana>>,
    headers: HeaderMap,
    Json(body): Json<Value>,
) -> Answer {
    if !["Editor", "Admin"].contains(&text(&headers, &grafana.role)) {
        return Err((StatusCode::FORBIDDEN, "access denied".into()));
    }
    if !grafana.provisioned.providers.iter().all(|provider| provider.allow_ui_updates) {
        return Err((StatusCode::BAD_REQUEST, "Cannot save provisioned dashboard".into()));
    }
    Ok(Json(json!({"status": "success", "uid": body["dashboard"]["uid"], "version": 1})))
}

async fn list_sources(State(grafana): State<Arc<Grafana>>, headers: HeaderMap) -> Answer {
    if text(&headers, &grafana.role) != "Admin" {
        return Err((StatusCode::FORBIDDEN, "access denied".into()));
    }
    let item = |it: &Source| json!({"uid": it.uid, "name": it.name, "type": it.kind, "readOnly": !it.editable});
    Ok(Json(grafana.provisioned.sources.iter().map(item).collect()))
}

async fn query(
    State(grafana): State<Arc<Grafana>>,
    headers: HeaderMap,
    Json(body): Json<Value>,
) -> Answer {
    if grafana.no_plugin.exists() {
        let error = json!({"statusCode": 404, "messageId": "plugin.notRegistered", "message": "Plugin not registered"});
        return Err((StatusCode::NOT_FOUND, error.to_string()));
    }
    let mut results = Map::new();
    for query in body["queries"].as_array().into_iter().flatten() {
        let source = grafana.source(query["datasource"]["uid"].as_str().unwrap_or_default())?;
        let form = [("query", query["expr"].as_str().unwrap_or_default())];
        let request = grafana.http.post(format!("{}/api/v1/query", source.url)).form(&form);
        let answer = said(source, request, &headers).await?;
        results.insert(query["refId"].as_str().unwrap_or("A").to_owned(), query_result(&answer));
    }
    let has_failed = results.values().any(|result| result["error"].is_string());
    let body = json!({ "results": results });
    if has_failed { Err((StatusCode::BAD_REQUEST, body.to_string())) } else { Ok(Json(body)) }
}

/// Converts Prometheus' response to an instant query into data frames, one for each series.
fn query_result(response: &Value) -> Value {
    if response["status"] != "success" {
        return json!({"status": 400, "error": response["error"]});
    }
    let frame = |labels: &Value, sample: &Value| {
        let time_ms = sample[0].as_f64().unwrap() * 1000.0;
        let value: f64 = sample[1].as_str().unwrap().parse().unwrap();
        let fields = json!([{"name": "Time", "type": "time"}, {"name": "Value", "type": "number", "labels": labels}]);
        json!({"schema": {"fields": fields}, "data": {"values": [[time_ms], [value]]}})
    };
    let result = &response["data"]["result"];
    let frames = if response["data"]["resultType"] == "scalar" {
        vec![frame(&json!({}), result)]
    } else {
        result.as_array().unwrap().iter().map(|it| frame(&it["metric"], &it["value"])).collect()
    };
    json!({"status": 200, "frames": frames})
}

/// A question to a source of data, handed on as it is.
async fn proxied(
    State(grafana): State<Arc<Grafana>>,
    Path((uid, rest)): Path<(String, String)>,
    RawQuery(query): RawQuery,
    headers: HeaderMap,
) -> Answer {
    let source = grafana.source(&uid)?;
    let url = format!("{}/{rest}?{}", source.url, query.unwrap_or_default());
    said(source, grafana.http.get(url), &headers).await.map(Json)
}

impl Grafana {
    /// As in Grafana, a role changes only if the organisation has an admin afterwards.
    fn syncs_role(&self, headers: &HeaderMap) -> bool {
        let login = text(headers, &self.header);
        let role = text(headers, &self.role);
        let mut roles = self.roles.lock().unwrap();
        let has_admin =
            role == "Admin" || roles.iter().any(|(other, role)| other != login && role == "Admin");
        let is_accepted = has_admin || roles.get(login).is_none_or(|before| before == role);
        if is_accepted {
            roles.insert(login.to_owned(), role.to_owned());
        }
        is_accepted
    }

    /// Files use a folder that has their title already.
    fn folders(&self) -> Vec<Value> {
        let created = self.created_folders.lock().unwrap().clone();
        let mut of_files = folders(&dashboards(&self.provisioned.providers));
        of_files.retain(|folder| created.iter().all(|it| it["title"] != folder["title"]));
        [created, of_files].concat()
    }

    /// What whoever asks has of their own.
    fn own<T>(&self, headers: &HeaderMap, of: impl FnOnce(&mut Own) -> T) -> T {
        let login = text(headers, &self.header).to_owned();
        of(self.own.lock().unwrap().entry(login).or_default())
    }

    fn source(&self, uid: &str) -> Result<&Source, (StatusCode, String)> {
        let source = self.provisioned.sources.iter().find(|source| source.uid == uid);
        source.ok_or((StatusCode::NOT_FOUND, "data source not found".to_owned()))
    }
}

/// What a source says to somebody.
async fn said(
    source: &Source,
    request: reqwest::RequestBuilder,
    headers: &HeaderMap,
) -> Result<Value, (StatusCode, String)> {
    let failed = |error: reqwest::Error| (StatusCode::BAD_GATEWAY, error.to_string());
    let asked = request.header(header::COOKIE.as_str(), kept(source, headers)).send().await;
    asked.map_err(failed)?.json::<Value>().await.map_err(failed)
}

/// The cookies that a source is given.
fn kept(source: &Source, headers: &HeaderMap) -> String {
    let names = source.json_data.get("keepCookies").and_then(Value::as_array);
    let is_kept = |cookie: &&str| {
        let name = cookie.split('=').next().unwrap_or_default();
        names.is_some_and(|names| names.iter().any(|kept| kept == name))
    };
    let all = text(headers, "cookie").split(';').map(str::trim);
    all.filter(is_kept).collect::<Vec<_>>().join("; ")
}
