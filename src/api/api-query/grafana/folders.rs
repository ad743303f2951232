//! Single folders. One outside the user's projects gets the same response as one that does not exist, since its uid can
//! be computed from the project's name.

use super::{call::Call, visibility::Visibility};
use axum::{
    extract::{Path, State},
    response::Response,
};
use serde::Deserialize;
use serde_json::Value;
use watchkeep_dashboard::uid;
use watchkeep_web::{AppState, error::Problem, extract};

/// The root folder and "Shared with me", which belong to no project.
const VIRTUAL: [&str; 2] = ["general", "sharedwithme"];

#[derive(Deserialize)]
pub(super) struct FolderPath {
    uid: String,
}

/// Forwards a request for a folder, or for its parents, its counts or the user's rights in it.
pub(super) async fn get(
    State(state): State<AppState>,
    Path(FolderPath { uid }): Path<FolderPath>,
    call: Call,
) -> Result<Response, Problem> {
    let visible = Visibility::by(&call.visitor.identity, state.deps()?);
    // The counts of the root folder include all projects.
    let is_common = VIRTUAL.contains(&uid.as_str()) && !call.path().ends_with("/counts");
    if !is_common && !matches!(visible, Visibility::All) {
        title(&state, &call, &uid).await?;
    }
    call.pass(&state).await
}

/// The title of a folder that the user may see.
pub(super) async fn title(state: &AppState, call: &Call, uid: &str) -> Result<String, Problem> {
    let missing = || Problem::missing("such folder");
    if !uid::is_valid(uid) || VIRTUAL.contains(&uid) {
        return Err(missing());
    }
    let response = call.new_request().read(state, &format!("/api/folders/{uid}")).await?;
    if !response.status().is_success() {
        return Err(missing());
    }
    let folder: Value = extract::json(response.body())?;
    let is_visible = Visibility::by(&call.visitor.identity, state.deps()?).shows(&folder);
    folder["title"].as_str().filter(|_| is_visible).map(str::to_owned).ok_or_else(missing)
}
