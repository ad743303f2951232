//! Saving a dashboard in Grafana: it is a declared object before Grafana has it and anybody is told so. Of two
//! people who save the same one at once both have their revision, as in the portal.

use super::call::{Call, outward};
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
use watchkeep_web::{
    AppState,
    change::{self, Author, reason},
    deps::WRITE_DEADLINE,
    error::Problem,
    extract,
};

/// Where a resource says which folder it is in, and why it was changed.
const FOLDER: &str = "grafana.app/folder";
const MESSAGE: &str = "grafana.app/message";

/// What somebody saves.
struct SaveRequest {
    /// In whatever form.
    dashboard: Value,
    /// As Grafana knows it; empty = it is new.
    uid: String,
    /// As Grafana knows it; empty = it stands above all folders, `None` = nobody says, so it stays where it is.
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
    call.body = written(&form)?;
    call.pass(&state).await
}

/// What a path says of a resource.
#[derive(Deserialize)]
pub(super) struct Place {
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
    Path(place): Path<Place>,
    call: Call,
) -> Result<Response, Problem> {
    let mut resource: Resource = extract::json(&call.body)?;
    let noted = resource.metadata.get("annotations").and_then(Value::as_object);
    let noted = |name: &str| noted.map(|noted| text(noted, name)).unwrap_or_default();
    let (folder, why) = (noted(FOLDER), noted(MESSAGE));
    let uid = if place.uid.is_empty() { text(&resource.metadata, "name") } else { place.uid };
    let dashboard = json!({
        "kind": "Dashboard",
        "apiVersion": format!("dashboard.grafana.app/{}", place.version),
        "spec": resource.spec,
    });
    let uid =
        declare(&state, &call, SaveRequest { dashboard, uid, folder: Some(folder), why }).await?;
    // Nothing is refused any more because somebody else was quicker.
    resource
        .metadata
        .retain(|field, _| !["generateName", "resourceVersion"].contains(&field.as_str()));
    resource.metadata.insert("name".to_owned(), uid.as_str().into());
    let (body, method) = (written(&resource)?, &call.parts.method);
    let answer = call.ask(&state, method, call.target(), body.clone()).await?;
    if *method == Method::POST && answer.status() == StatusCode::CONFLICT {
        // It has read the file already.
        let target = format!("{}/{uid}", call.path());
        return Ok(outward(call.ask(&state, &Method::PUT, &target, body).await?));
    }
    Ok(outward(answer))
}

/// Declares it in the name of whoever saves. Gives the uid that it has from then on.
async fn declare(state: &AppState, call: &Call, saved: SaveRequest) -> Result<String, Problem> {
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
    let mut model = classic.map_err(|refused| Problem::malformed(refused.to_string()))?.model;
    model.retain(|field, _| !["project", "version"].contains(&field.as_str()));
    grafana::take_link(&mut model);
    model.insert("uid".to_owned(), uid.as_str().into());
    let deps = state.deps()?;
    // One that was just made on another node is no new one.
    deps.store.barrier(WRITE_DEADLINE).await?;
    let whole = deps.unconfined_state();
    let known = uid::uids(whole.of(Kind::Dashboard)).remove(&uid);
    let name = known.unwrap_or_else(|| import::dashboard_name(&model, &whole));
    let there = whole.get(Kind::Dashboard, name.as_str());
    let labels = there.map(|it| it.labels.clone());
    let project = match wanted {
        Some(project) => project.map(Value::from),
        None => there.and_then(|it| it.spec.get("project").cloned()),
    };
    model.extend(project.map(|project| ("project".to_owned(), project)));
    let declared = Declared {
        kind: Kind::Dashboard,
        name,
        labels: labels.unwrap_or_default(),
        spec: model.into(),
    };
    let identity = &call.visitor.identity;
    let author = Author::of(identity.clone(), &call.parts)?;
    let why = Some(reason(&saved.why)).filter(|why| !why.is_empty());
    let why = why.unwrap_or_else(|| "saved in Grafana".to_owned());
    let request = admission::Request { puts: vec![Put::new(declared)], ..author.request(&why) };
    let seen = policy::seen(Policy::Write(Kind::Dashboard), &identity.access);
    change::submit(&deps.clone().confined(seen), &author, request).await?;
    Ok(uid)
}

/// The project that a folder is for: they are called alike.
async fn project(state: &AppState, call: &Call, folder: &str) -> Result<Option<String>, Problem> {
    if ["", "general"].contains(&folder) {
        return Ok(None);
    }
    if !uid::is_valid(folder) {
        return Err(Problem::malformed("this is not the uid of a folder"));
    }
    let answer = call.read(state, &format!("/api/folders/{folder}")).await?;
    if !answer.status().is_success() {
        return Err(Problem::missing("such folder"));
    }
    let title = text(&extract::json(answer.body())?, "title");
    match state.deps()?.unconfined_state().get(Kind::Project, &title) {
        Some(_) => Ok(Some(title)),
        None => {
            Err(Problem::missing(format!("project `{title}`: save it in the folder of a project")))
        }
    }
}

fn text(fields: &Fields, name: &str) -> String {
    fields.get(name).and_then(Value::as_str).unwrap_or_default().to_owned()
}

fn written(body: &impl Serialize) -> Result<bytes::Bytes, Problem> {
    let bytes = serde_json::to_vec(body).map_err(|error| Problem::internal(error.to_string()))?;
    Ok(bytes.into())
}
