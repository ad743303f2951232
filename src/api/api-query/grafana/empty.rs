//! Empty lists in place of those that a user may not see. A refusal would break the pages that request them.

use super::{call::Call, visibility::Visibility};
use axum::{
    Json,
    extract::State,
    response::{IntoResponse as _, Response},
};
use serde_json::json;
use watchkeep_web::{AppState, error::Problem};

/// The folder page and the folder picker show no folder until they have this response about its creator.
pub(super) async fn user_names(
    State(state): State<AppState>,
    call: Call,
) -> Result<Response, Problem> {
    if matches!(Visibility::by(&call.visitor.identity, state.deps()?), Visibility::All) {
        return call.pass(&state).await;
    }
    Ok(Json(json!({"keys": [], "display": []})).into_response())
}

/// The repositories of Git Sync, which both also request.
pub(super) async fn repositories(
    State(state): State<AppState>,
    call: Call,
) -> Result<Response, Problem> {
    if call.visitor.is_admin() {
        return call.pass(&state).await;
    }
    Ok(Json(json!({"items": []})).into_response())
}

/// For the tab "Panels" of a folder.
pub(super) async fn library_panels(
    State(state): State<AppState>,
    call: Call,
) -> Result<Response, Problem> {
    if call.visitor.is_admin() {
        return call.pass(&state).await;
    }
    let result = json!({"elements": [], "totalCount": 0, "page": 1, "perPage": 100});
    Ok(Json(json!({ "result": result })).into_response())
}

/// The suggestions in the editor of an annotation, which come from all projects.
pub(super) async fn annotation_tags(
    State(state): State<AppState>,
    call: Call,
) -> Result<Response, Problem> {
    if matches!(Visibility::by(&call.visitor.identity, state.deps()?), Visibility::All) {
        return call.pass(&state).await;
    }
    Ok(Json(json!({"result": {"tags": []}})).into_response())
}
