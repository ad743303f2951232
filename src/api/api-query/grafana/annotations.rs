//! Grafana's annotations. Except for admins, each must belong to one dashboard, whose project decides who may read and
//! write it.

use super::{call::Call, visibility::Visibility};
use axum::{
    extract::{Path, State},
    response::Response,
};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::num::NonZeroU64;
use watchkeep_access::policy::{self, Ownership};
use watchkeep_dashboard::uid::uids;
use watchkeep_model::Kind;
use watchkeep_scope::params;
use watchkeep_web::{AppState, error::Problem, extract};

pub(super) async fn list(State(state): State<AppState>, call: Call) -> Result<Response, Problem> {
    let visible = Visibility::by(&call.visitor.identity, state.deps()?);
    if !matches!(visible, Visibility::All) {
        let query = call.parts.uri.query().unwrap_or_default();
        let params = params::read("the address", query.as_bytes())
            .map_err(|refused| Problem::bad_query(refused.to_string()))?;
        let mut dashboards = params.iter().filter(|(name, _)| name == "dashboardUID");
        let first = dashboards.next();
        let second = dashboards.next();
        if second.is_some() || !first.is_some_and(|(_, uid)| visible.has(uid)) {
            let detail = "annotations are shown with the dashboard that they belong to";
            return Err(Problem::forbidden(detail));
        }
    }
    call.pass(&state).await
}

#[derive(Default, Deserialize, Serialize)]
#[serde(default, rename_all = "camelCase")]
struct Annotation {
    #[serde(rename = "dashboardUID")]
    dashboard: String,
    panel_id: Option<i64>,
    time: Option<i64>,
    time_end: Option<i64>,
    tags: Option<Vec<String>>,
    text: String,
}

pub(super) async fn create(
    State(state): State<AppState>,
    mut call: Call,
) -> Result<Response, Problem> {
    if call.visitor.is_admin() {
        return call.pass(&state).await;
    }
    let annotation: Annotation = extract::json(&call.body)?;
    check_writable(&state, &call, &annotation.dashboard)?;
    // Serialised again: Grafana would also read `dashboardId` or `DashboardUid`, which were not checked.
    let body =
        serde_json::to_vec(&annotation).map_err(|error| Problem::internal(error.to_string()))?;
    call.body = body.into();
    call.pass(&state).await
}

/// Edits or deletes one. The stored annotation decides, since Grafana takes neither id nor dashboard from the body.
pub(super) async fn change(
    State(state): State<AppState>,
    Path(id): Path<String>,
    call: Call,
) -> Result<Response, Problem> {
    if !call.visitor.is_admin() {
        let id: NonZeroU64 = id.parse().map_err(|_| not_writable())?;
        let response = call.new_request().read(&state, &format!("/api/annotations/{id}")).await?;
        let stored: Value = serde_json::from_slice(response.body()).unwrap_or_default();
        if stored["id"] != id.get() {
            return Err(not_writable());
        }
        check_writable(&state, &call, stored["dashboardUID"].as_str().unwrap_or_default())?;
    }
    call.pass(&state).await
}

fn check_writable(state: &AppState, call: &Call, dashboard_uid: &str) -> Result<(), Problem> {
    let declared = state.deps()?.unconfined_state();
    let name = uids(declared.of(Kind::Dashboard)).remove(dashboard_uid);
    let dashboard = name.and_then(|name| declared.get(Kind::Dashboard, name.as_str()));
    let writable =
        |belonging| policy::writable(&call.visitor.identity.access, Kind::Dashboard, belonging);
    let may_write = match dashboard.and_then(|it| it.spec.get("project")?.as_str()) {
        Some(project) => writable(Ownership::Projects).holds(project),
        None => writable(Ownership::Shared).is_all(),
    };
    if may_write { Ok(()) } else { Err(not_writable()) }
}

fn not_writable() -> Problem {
    Problem::forbidden("you can annotate the dashboards that you may change")
}
