//! Library panels are refused. Grafana keeps them in its own database, so they would belong to no project, the portal
//! could not draw them, and they would be lost when Grafana moves.

use super::call::Call;
use axum::http::Method;
use serde_json::Value;
use watchkeep_web::error::Problem;

const WHY: &str = "library panels are not supported: only admins could see them, and they would be lost when \
                   Grafana moves to another node";

/// Admins may still read and delete those that exist, so that they can unlink them.
pub(super) fn check_request(call: &Call) -> Result<(), Problem> {
    let path = call.path();
    let is_library = path.starts_with("/api/library-elements")
        || path.starts_with("/apis/dashboard.grafana.app/")
            && path.split('/').nth(6) == Some("librarypanels");
    let is_cleanup = matches!(call.parts.method, Method::GET | Method::DELETE);
    if !is_library || is_cleanup && call.visitor.is_admin() {
        return Ok(());
    }
    Err(Problem::forbidden(format!("{WHY}. Copy an ordinary panel into each dashboard instead")))
}

/// Refuses a classic model that links to a library panel.
pub(super) fn check_dashboard(model: &Value) -> Result<(), Problem> {
    let panels = watchkeep_dashboard::panels(model);
    let Some(link) = panels.iter().map(|it| &it["libraryPanel"]).find(|it| it.is_object()) else {
        return Ok(());
    };
    let name = link["name"].as_str().or(link["uid"].as_str()).unwrap_or_default();
    Err(Problem::forbidden(format!(
        "{WHY}. Choose \"Unlink library panel\" in the menu of `{name}`, and save again"
    )))
}
