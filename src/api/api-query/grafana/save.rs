//! Saving a dashboard in Grafana. It is declared in the store first, and only then forwarded to Grafana. If two users
//! save the same one at once, both get a revision, as in the portal.

use super::{
    call::{Call, to_client},
    folders, library, sources,
};
use axum::{
    extract::{Path, State},
    http::{Method, StatusCode},
    response::Response,
};
use data_encoding::HEXLOWER;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use watchkeep_access::{Policy, policy};
use watchkeep_admission::{self as admission, Put};
use watchkeep_base::unguessable;
use watchkeep_dashboard::{self as dashboard, Fields, uid};
use watchkeep_import as import;
use watchkeep_model::{Kind, resource::Declared};
use watchkeep_render::grafana;
use watchkeep_scope::params;
use watchkeep_web::{
    AppState,
    change::{self, Author, reason},
    deps::WRITE_DEADLINE,
    error::Problem,
    extract,
};

/// The annotations of a resource that hold its folder and the reason of the change.
const FOLDER: &str = "grafana.app/folder";
const MESSAGE: &str = "grafana.app/message";

/// A dashboard that a user saves.
struct SaveRequest {
    /// In any of Grafana's formats.
    dashboard: Value,
    /// Its uid in Grafana; empty = it is new.
    uid: String,
    /// The folder's uid. Empty = the root folder; `None` = not given, so it stays where it is.
    folder: Option<String>,
    why: String,
}

/// The body of `/api/dashboards/db`.
#[derive(Deserialize, Serialize)]
#[serde(rename_all = "camelCase")]
struct Form {
    dashboard: Fields,
    folder_uid: Option<String>,
    message: Option<String>,
    #[serde(default)]
    overwrite: bool,
}

pub(super) async fn form(
    State(state): State<AppState>,
    mut call: Call,
) -> Result<Response, Problem> {
    let mut form: Form = extract::json(&call.body)?;
    let uid = text(&form.dashboard, "uid");
    if uid.is_empty() && form.dashboard.get("id").is_some_and(|id| !id.is_null()) {
        return Err(Problem::malformed("name the dashboard by its uid: ids differ between nodes"));
    }
    let saved = SaveRequest {
        dashboard: form.dashboard.clone().into(),
        uid,
        folder: form.folder_uid.clone(),
        why: form.message.clone().unwrap_or_default(),
    };
    let uid = declare(&state, &call, saved).await?;
    form.dashboard.remove("id");
    form.dashboard.insert("uid".to_owned(), uid.into());
    form.overwrite = true;
    call.body = json_body(&form)?;
    call.pass(&state).await
}

/// The parameters in a resource's path.
#[derive(Deserialize)]
pub(super) struct ResourcePath {
    version: String,
    #[serde(default)]
    uid: String,
}

/// A dashboard as a resource of Grafana's newer API.
#[derive(Deserialize, Serialize)]
#[serde(rename_all = "camelCase")]
struct Resource {
    #[serde(skip_serializing_if = "Option::is_none")]
    kind: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    api_version: Option<String>,
    metadata: Fields,
    spec: Value,
}

pub(super) async fn resource(
    State(state): State<AppState>,
    Path(path): Path<ResourcePath>,
    call: Call,
) -> Result<Response, Problem> {
    let mut resource: Resource = extract::json(&call.body)?;
    let annotations = resource.metadata.get("annotations").and_then(Value::as_object);
    let annotations =
        |name: &str| annotations.map(|annotations| text(annotations, name)).unwrap_or_default();
    let folder = annotations(FOLDER);
    let why = annotations(MESSAGE);
    let uid = if path.uid.is_empty() { text(&resource.metadata, "name") } else { path.uid };
    let dashboard = json!({
        "kind": "Dashboard",
        "apiVersion": format!("dashboard.grafana.app/{}", path.version),
        "spec": resource.spec,
    });
    let uid =
        declare(&state, &call, SaveRequest { dashboard, uid, folder: Some(folder), why }).await?;
    // The dashboard is already declared, so Grafana must not refuse it for a version conflict.
    resource
        .metadata
        .retain(|field, _| !["generateName", "resourceVersion"].contains(&field.as_str()));
    resource.metadata.insert("name".to_owned(), uid.as_str().into());
    let body = json_body(&resource)?;
    let method = &call.parts.method;
    let response = call.send(&state, method, call.target(), body.clone()).await?;
    if *method == Method::POST && response.status() == StatusCode::CONFLICT {
        // Grafana has already provisioned it from the rendered file.
        let target = format!("{}/{uid}", call.path());
        return Ok(to_client(call.send(&state, &Method::PUT, &target, body).await?));
    }
    Ok(to_client(response))
}

/// Declares the dashboard in the user's name, and returns its uid.
async fn declare(state: &AppState, call: &Call, saved: SaveRequest) -> Result<String, Problem> {
    refuse_dry_run(call)?;
    let uid = match saved.uid.as_str() {
        "" => HEXLOWER.encode(&unguessable::bytes::<7>()),
        uid if uid::is_valid(uid) => saved.uid,
        _ => return Err(Problem::malformed("this is not the uid of a dashboard")),
    };
    let wanted = match &saved.folder {
        Some(folder) => Some(project(state, call, folder).await?),
        None => None,
    };
    let classic = dashboard::convert(saved.dashboard);
    let classic = classic.map_err(|refused| Problem::malformed(refused.to_string()))?;
    sources::check_replaced(state.deps()?, &classic.replaced_sources).await?;
    let mut model = classic.model;
    model.retain(|field, _| !["project", "version"].contains(&field.as_str()));
    grafana::take_link(&mut model);
    dashboard::regions::take_variable(&mut model);
    model.insert("uid".to_owned(), uid.as_str().into());
    let deps = state.deps()?;
    // Catch up, so that a dashboard just created on another node is not taken for a new one.
    deps.store.barrier(WRITE_DEADLINE).await?;
    let whole = deps.unconfined_state();
    let known = uid::uids(whole.of(Kind::Dashboard)).remove(&uid);
    let name = known.unwrap_or_else(|| import::dashboard_name(&model, &whole));
    let existing = whole.get(Kind::Dashboard, name.as_str());
    let labels = existing.map(|it| it.labels.clone());
    let project = match wanted {
        Some(project) => project.map(Value::from),
        None => existing.and_then(|it| it.spec.get("project").cloned()),
    };
    model.extend(project.map(|project| ("project".to_owned(), project)));
    let declared = Declared {
        kind: Kind::Dashboard,
        name,
        labels: labels.unwrap_or_default(),
        spec: model.into(),
    };
    library::check_dashboard(&declared.spec)?;
    let identity = &call.visitor.identity;
    let author = Author::of(identity.clone(), &call.parts)?;
    let why = Some(reason(&saved.why)).filter(|why| !why.is_empty());
    let why = why.unwrap_or_else(|| "saved in Grafana".to_owned());
    let request = admission::Request { puts: vec![Put::new(declared)], ..author.request(&why) };
    let seen = policy::visible_projects(Policy::Write(Kind::Dashboard), &identity.access);
    change::submit(&deps.clone().confined(seen), &author, request).await?;
    Ok(uid)
}

/// It is not forwarded either: a Grafana that ignored the parameter would keep a dashboard that is not declared.
fn refuse_dry_run(call: &Call) -> Result<(), Problem> {
    let query = call.parts.uri.query().unwrap_or_default();
    let params = params::read("the address", query.as_bytes())
        .map_err(|refused| Problem::bad_query(refused.to_string()))?;
    if params.iter().any(|(name, _)| name == "dryRun") {
        return Err(Problem::malformed("`dryRun` is not supported here; nothing was saved"));
    }
    Ok(())
}

/// The project of a folder.
async fn project(state: &AppState, call: &Call, folder: &str) -> Result<Option<String>, Problem> {
    if ["", "general"].contains(&folder) {
        return Ok(None);
    }
    let title = folders::title(state, call, folder).await?;
    let project = grafana::project_of_folder(&title);
    match state.deps()?.unconfined_state().get(Kind::Project, project) {
        Some(_) => Ok(Some(project.to_owned())),
        None => {
            Err(Problem::missing(format!("project `{title}`: save it in the folder of a project")))
        }
    }
}

fn text(fields: &Fields, name: &str) -> String {
    fields.get(name).and_then(Value::as_str).unwrap_or_default().to_owned()
}

fn json_body(body: &impl Serialize) -> Result<bytes::Bytes, Problem> {
    let bytes = serde_json::to_vec(body).map_err(|error| Problem::internal(error.to_string()))?;
    Ok(bytes.into())
}
