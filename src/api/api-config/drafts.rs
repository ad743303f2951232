//! `/api/v1/drafts/KIND`: unsaved input of a form, so that a user can go on in another browser. Each account has
//! one draft of each kind.

use axum::{
    http::StatusCode,
    response::{IntoResponse as _, Response},
};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use watchkeep_access::{Identity, Policy, account_data::Owner};
use watchkeep_model::{Kind, kind::UnknownKind};
use watchkeep_web::{
    error::Problem,
    extract::{Json, Path, ScopedDeps},
    router::GuardedRouter,
    routes,
};

/// A draft is at most this large.
const LIMIT_BYTES: usize = 64 * 1024;
/// Drafts expire after 30 days.
const KEEP_MS: u64 = 30 * 24 * 3_600_000;

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router
        .add(Policy::SignedIn, routes!(draft))
        .add_large(Policy::SignedIn, LIMIT_BYTES, routes!(put_draft))
        .add(Policy::SignedIn, routes!(delete_draft))
}

/// A draft to store.
#[derive(Debug, Clone, Serialize, Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct DraftContent {
    /// The object being edited; empty for a new one.
    #[serde(default)]
    name: String,
    /// The form's state; opaque to the server.
    content: Value,
}

/// A stored draft.
#[derive(Debug, Clone, Serialize, utoipa::ToSchema)]
pub(crate) struct Draft {
    /// `rule-group`, …
    kind: String,
    /// The object being edited; empty for a new one.
    name: String,
    /// RFC 3339: when it was stored.
    at: String,
    /// The form's state; opaque to the server.
    content: Value,
}

fn data_key(kind: &str) -> Result<String, Problem> {
    let kind: Kind =
        kind.parse().map_err(|error: UnknownKind| Problem::missing(format!("kind: {error}")))?;
    Ok(format!("draft/{kind}"))
}

/// One's own draft of an object of this kind.
#[utoipa::path(get, path = "/api/v1/drafts/{kind}", tag = "drafts",
    params(("kind" = String, Path, description = "`rule-group`, …")),
    responses((status = 200, description = "What was typed", body = Draft),
              (status = 204, description = "There is none")))]
async fn draft(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Path(kind): Path<String>,
) -> Result<Response, Problem> {
    let owner = Owner::require(&deps.unconfined_state(), &identity)?;
    let Some(stored) = owner.read::<DraftContent>(&deps.store, &data_key(&kind)?)? else {
        return Ok(StatusCode::NO_CONTENT.into_response());
    };
    let DraftContent { name, content } = stored.value;
    Ok(axum::Json(Draft { kind, name, at: stored.at.to_string(), content }).into_response())
}

/// Store a draft for 30 days, replacing the previous one. At most 64 KiB.
#[utoipa::path(put, path = "/api/v1/drafts/{kind}", tag = "drafts",
    params(("kind" = String, Path, description = "`rule-group`, …")),
    request_body = DraftContent, responses((status = 204, description = "Kept")))]
async fn put_draft(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Path(kind): Path<String>,
    Json(draft): Json<DraftContent>,
) -> Result<StatusCode, Problem> {
    let owner = Owner::require(&deps.unconfined_state(), &identity)?;
    let put = owner.put(&data_key(&kind)?, draft, Some(KEEP_MS));
    deps.write(&identity.actor, "draft kept", Vec::new(), vec![put]).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Delete a draft. Succeeds if there is none.
#[utoipa::path(delete, path = "/api/v1/drafts/{kind}", tag = "drafts",
    params(("kind" = String, Path, description = "`rule-group`, …")),
    responses((status = 204, description = "There is none any more")))]
async fn delete_draft(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Path(kind): Path<String>,
) -> Result<StatusCode, Problem> {
    let owner = Owner::require(&deps.unconfined_state(), &identity)?;
    let key = data_key(&kind)?;
    if owner.read::<DraftContent>(&deps.store, &key)?.is_some() {
        let delete = owner.delete(&key);
        deps.write(&identity.actor, "draft forgotten", Vec::new(), vec![delete]).await?;
    }
    Ok(StatusCode::NO_CONTENT)
}
