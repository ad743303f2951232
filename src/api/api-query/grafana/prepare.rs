//! Prepares Grafana before a user opens a page, with the objects that it cannot be given in files.
//!
//! - An admin: while its organisation has none, Grafana refuses every user whose role has changed. The first request of
//!   Watchkeep's own account creates one, also in the new database of a node that has taken over.
//! - A folder for each project in which the user may save: files only make those that already have a dashboard.

use super::{call::Call, service};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use watchkeep_access::policy::{self, Ownership};
use watchkeep_dashboard::uid;
use watchkeep_model::Kind;
use watchkeep_render::grafana::{folder_title, project_of_folder};
use watchkeep_web::{AppState, error::Problem, extract};

const FOLDERS: &str = "/api/folders";
/// For one page, so that it does not wait for a thousand projects; the next page creates more.
const MAX_NEW_FOLDERS: usize = 50;

/// A failure keeps no page from opening, and the next page tries again.
pub(super) async fn for_page(state: &AppState, call: &Call) {
    if let Err(problem) = create_folders(state, call).await {
        let cause = problem.log.as_ref().unwrap_or(&problem.detail);
        tracing::warn!(%cause, "cannot create the folders of projects in Grafana");
    }
}

async fn create_folders(state: &AppState, call: &Call) -> Result<(), Problem> {
    let deps = state.deps()?;
    let response = service::get(deps, &format!("{FOLDERS}?limit=5000")).await?;
    if !response.status().is_success() {
        return Err(Problem::internal(format!("its list has the status {}", response.status())));
    }
    let folders: Value = extract::json(response.body())?;
    let declared = deps.unconfined_state();
    let titles = folders.as_array().into_iter().flatten().map(|folder| &folder["title"]);
    // Grafana may be creating these from their files right now.
    let with_files =
        declared.of(Kind::Dashboard).filter_map(|dashboard| dashboard.spec.get("project"));
    let present: BTreeSet<&str> =
        titles.chain(with_files).filter_map(Value::as_str).map(project_of_folder).collect();
    let writable =
        policy::writable(&call.visitor.identity.access, Kind::Dashboard, Ownership::Projects);
    let projects = declared.of(Kind::Project).map(|project| project.name.as_str());
    let missing = projects.filter(|name| writable.holds(name) && !present.contains(name));
    for project in missing.take(MAX_NEW_FOLDERS).collect::<Vec<_>>() {
        // With a fixed uid, two pages at the same moment create one folder.
        let uid = uid::of_name(&format!("project/{project}"));
        let body = json!({"uid": uid, "title": folder_title(project)});
        service::post(deps, FOLDERS, &body).await?;
    }
    Ok(())
}
