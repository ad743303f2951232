//! `/api/v1/keys`: replacing the cluster's CA and data key.

use axum::http::StatusCode;
use serde::{Deserialize, Serialize};
use watchkeep_access::{Identity, Policy};
use watchkeep_membership::keys;
use watchkeep_model::{audit::Verb, spec::RoleName};
use watchkeep_peer::replacement::{Keys, Stage};
use watchkeep_web::{
    deps::Deps, error::Problem, extract::ScopedDeps, open::Open, router::GuardedRouter, routes,
};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Role(RoleName::Admin), routes!(show_keys, replace_keys))
}

/// The CA and the data key of the cluster.
#[derive(Debug, Serialize, Deserialize, utoipa::ToSchema)]
pub struct KeysStatus {
    /// Hash of the CA, as new tokens carry it.
    pub ca_hash: String,
    /// Of a replacement: `requested`, `trust`, `switch` or `retire`; `done` when none is under way.
    #[schema(value_type = String)]
    pub stage: Open<KeysStage>,
    /// When that stage began, RFC 3339; none = the keys were never replaced.
    pub since: Option<String>,
    /// The nodes and programs that have not reached this stage yet.
    pub waiting_for: Vec<String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum KeysStage {
    Requested,
    Trust,
    Switch,
    Retire,
    Done,
}

/// The hash of the CA, and how far a replacement is.
#[utoipa::path(get, path = "/api/v1/keys", tag = "cluster",
    responses((status = 200, description = "The state of the keys", body = KeysStatus)))]
async fn show_keys(ScopedDeps(deps): ScopedDeps) -> Result<axum::Json<KeysStatus>, Problem> {
    status(&deps).map(axum::Json)
}

/// Replace the CA and the data key while the cluster runs. Every node has to take part.
#[utoipa::path(post, path = "/api/v1/keys", tag = "cluster",
    responses((status = 202, description = "It has begun", body = KeysStatus)))]
async fn replace_keys(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
) -> Result<(StatusCode, axum::Json<KeysStatus>), Problem> {
    let conflict = |detail: &str| Problem::new(StatusCode::CONFLICT, "WK-2012", detail);
    if deps.state().meta.feature_level < keys::LEVEL {
        return Err(conflict("all nodes must be upgraded first: see `watchkeep members level`"));
    }
    if !stored(&deps)?.can_begin() {
        return Err(conflict("the keys are being replaced already: see `watchkeep keys`"));
    }
    let note = identity.note(Verb::KeysReplace).about("keys");
    let changes = vec![keys::request(), (&note).into()];
    deps.write(&identity.actor, "replace the keys", Vec::new(), changes).await?;
    Ok((StatusCode::ACCEPTED, axum::Json(status(&deps)?)))
}

fn stored(deps: &Deps) -> Result<Keys, Problem> {
    let stored = keys::stored(&deps.store).map_err(|error| Problem::internal(format!("{error:#}")));
    Ok(stored?.1)
}

fn status(deps: &Deps) -> Result<KeysStatus, Problem> {
    // In this order: the write that begins a replacement removes the request.
    let is_requested = keys::is_requested(&deps.store)?;
    let replacement = stored(deps)?.replacement;
    let stage = match replacement.stage {
        Stage::Done | Stage::Trust if is_requested => KeysStage::Requested,
        Stage::Trust => KeysStage::Trust,
        Stage::Switch => KeysStage::Switch,
        Stage::Retire => KeysStage::Retire,
        Stage::Done => KeysStage::Done,
    };
    let statuses: Vec<_> = deps.cluster.nodes().into_iter().map(|it| it.status).collect();
    let waiting_for = match replacement.stage {
        Stage::Done => Vec::new(),
        _ => keys::awaited(&deps.store, &replacement, &statuses)?,
    };
    let since = (replacement.step > 0).then(|| replacement.since.to_string());
    Ok(KeysStatus { ca_hash: (deps.ca_hash)(), stage: stage.into(), since, waiting_for })
}
