//! `/api/v1/faults`: dismisses the faults that stay until a user acts on them.

use axum::http::StatusCode;
use serde::Deserialize;
use watchkeep_access::{Identity, Policy, audit};
use watchkeep_admission::kept_fault;
use watchkeep_model::{audit::Verb, spec::RoleName};
use watchkeep_web::{
    error::Problem,
    extract::{Json, Path, ScopedDeps},
    router::GuardedRouter,
    routes,
};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Role(RoleName::Operator), routes!(dismiss_fault))
}

/// The request body: which object's fault to dismiss.
#[derive(Debug, Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct Dismissed {
    /// What the fault is about: `scrape-job/web`.
    object: String,
}

/// Dismiss a fault that stays until a user acts on it (WK-3018). Other faults end when their cause does.
#[utoipa::path(post, path = "/api/v1/faults/{code}/dismiss", tag = "cluster",
    params(("code" = String, Path, description = "Its code")), request_body = Dismissed,
    responses((status = 204, description = "Dismissed")))]
async fn dismiss_fault(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Path(code): Path<String>,
    Json(body): Json<Dismissed>,
) -> Result<StatusCode, Problem> {
    let (active, resolved) = kept_fault::all(&deps.store)?;
    let is_requested =
        |fault: &kept_fault::KeptFault| fault.code == code && fault.object == body.object;
    if !active.iter().chain(&resolved).any(is_requested) {
        return Err(Problem::missing(format!("fault {code} on {} to dismiss", body.object)));
    }
    let change = kept_fault::remove(&code, &body.object);
    let note = identity.note(Verb::FaultDismiss);
    let note =
        note.about(format!("{} on {}", audit::sanitize(&code), audit::sanitize(&body.object)));
    let changes = vec![change, (&note).into()];
    deps.write(&identity.actor, "fault dismissed", Vec::new(), changes).await?;
    tracing::info!(code, object = body.object, by = identity.actor, "fault dismissed");
    Ok(StatusCode::NO_CONTENT)
}
