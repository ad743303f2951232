//! The routes for those who publish: the list of pages, and notes.

use axum::{
    extract::State,
    http::{StatusCode, request::Parts},
};
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
use watchkeep_access::{Identity, Policy};
use watchkeep_admission::{Expect, Put, Request, is_future_note};
use watchkeep_base::clock::now;
use watchkeep_model::{
    Kind, UnixMs, monitor,
    resource::Declared,
    spec::{NoteStatus, RoleName, StatusNote, StatusPage},
};
use watchkeep_web::{
    AppState,
    change::{self, Author},
    deps::off_runtime,
    error::Problem,
    extract::{Json, Path, ScopedDeps, parse_name},
    router::GuardedRouter,
    routes,
};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router
        .add(Policy::Within(RoleName::Viewer), routes!(observed_status_pages))
        .add(Policy::Write(Kind::StatusPage), routes!(add_status_note))
}

#[derive(Serialize, Deserialize, utoipa::ToSchema)]
pub struct StatusPageList {
    /// Whether the setting `public_status_pages` is on.
    pub allowed: bool,
    pub items: Vec<StatusPageItem>,
}

#[derive(Serialize, Deserialize, utoipa::ToSchema)]
pub struct StatusPageItem {
    pub name: String,
    pub title: String,
    #[schema(required = true)]
    pub project: Option<String>,
    /// Relative to the portal.
    pub path: String,
    /// Below the setting `public_url`, or else at this node.
    pub url: String,
    /// The ids of the monitors that it shows.
    pub monitors: Vec<String>,
}

/// The status pages, with their addresses.
#[utoipa::path(get, path = "/api/v1/observed/status-pages", tag = "status-pages",
    responses((status = 200, description = "By name", body = StatusPageList)))]
async fn observed_status_pages(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
) -> Result<axum::Json<StatusPageList>, Problem> {
    let list = off_runtime(move || {
        let whole = deps.unconfined_state();
        let visible = deps.state();
        let settings = whole.settings();
        let all = monitor::all(&whole);
        let own = whole.members.get(&deps.node).map(|it| it.url.as_str());
        let base = settings.public_url.as_deref().or(own).unwrap_or(&state.settings().base_path);
        let items = visible.of(Kind::StatusPage).filter_map(|object| {
            let page = object.spec::<StatusPage>()?;
            let path = format!("public/{}/", object.name);
            let monitors = page.services().filter_map(|it| page.monitor(it, &all));
            Some(StatusPageItem {
                name: object.name.to_string(),
                title: page.title.clone(),
                project: page.project.clone(),
                url: format!("{}/{path}", base.trim_end_matches('/')),
                path,
                monitors: monitors.map(|it| it.id.clone()).collect(),
            })
        });
        StatusPageList { allowed: settings.public_status_pages, items: items.collect() }
    });
    Ok(axum::Json(list.await?))
}

#[derive(Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
struct NewStatusNote {
    /// Plain text of at most 2000 characters.
    text: String,
    /// `investigating`, `identified`, `monitoring`, `resolved`, or by default `info`.
    #[schema(value_type = Option<String>)]
    status: Option<NoteStatus>,
}

/// Publish a note. A page keeps its latest 50.
#[utoipa::path(post, path = "/api/v1/status-pages/{name}/notes", tag = "status-pages",
    params(("name" = String, Path, description = "Name of the page")),
    request_body = NewStatusNote,
    responses((status = 204, description = "The note is stored")))]
async fn add_status_note(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Path(name): Path<String>,
    parts: Parts,
    Json(note): Json<NewStatusNote>,
) -> Result<StatusCode, Problem> {
    let author = Author::of(identity, &parts)?;
    let name = parse_name(Kind::StatusPage, &name)?;
    let state = deps.state();
    let found =
        state.get(Kind::StatusPage, name.as_str()).zip(state.spec::<StatusPage>(name.as_str()));
    let (object, page) = found.ok_or_else(|| Problem::missing(format!("status-page {name}")))?;
    let mut notes = page.notes.clone();
    notes.sort_by_key(|it| Reverse(it.at));
    let status = note.status.unwrap_or_default();
    let text = note.text.trim().to_owned();
    // It must supersede a note from a clock that is a little ahead, too.
    let written = now();
    let latest = notes.iter().find(|it| !is_future_note(it, written));
    let at = latest.map_or(written, |it| written.max(UnixMs(it.at.0 + 1)));
    notes.insert(0, StatusNote { at, status, text });
    notes.truncate(StatusPage::MAX_NOTES);
    let mut spec = serde_json::Value::clone(&object.spec);
    spec["notes"] = serde_json::json!(notes);
    let declared = Declared { kind: Kind::StatusPage, name, labels: object.labels.clone(), spec };
    let put = Put { expect: Expect::Revision(object.revision), ..Put::new(declared) };
    let request = Request { puts: vec![put], ..author.request("note added") };
    change::submit(&deps, &author, request).await?;
    Ok(StatusCode::NO_CONTENT)
}
