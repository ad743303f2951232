//! `POST /api/v1/apply`: a batch of declared objects, all or nothing.

mod batch;
mod response;

pub use batch::{Item, YAML, read, read_json, text};
pub use response::{Applied, applied};

use crate::silenced;
use axum::{
    body::Bytes,
    extract::{FromRequest as _, State},
    response::{IntoResponse as _, Response},
};
use serde::Deserialize;
use std::collections::BTreeSet;
use watchkeep_access::{
    Identity, Policy,
    policy::{self, Ownership},
};
use watchkeep_admission::{Expect, FieldError, Put, Request, sync_export::SourceRecord};
use watchkeep_model::{Kind, resource::Key, spec::RoleName};
use watchkeep_web::{
    change::{self, Author},
    context::INDEX,
    deps::{Deps, off_runtime},
    error::Problem,
    extract::{Query, Raw, ScopedDeps, flag, media_type},
    router::GuardedRouter,
    routes,
};

/// A batch is at most this large.
pub const BATCH_LIMIT_BYTES: usize = 16 * 1024 * 1024;

pub fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add_large(Policy::WriteSome, BATCH_LIMIT_BYTES, routes!(apply))
}

#[derive(Debug, Default, Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct ApplyQuery {
    /// `true`: reports what would happen, and writes nothing.
    dry_run: Option<String>,
    /// `true`: keeps the good objects and reports the rest.
    partial: Option<String>,
    /// Label selector: objects that match it and are not in the batch are deleted.
    prune: Option<String>,
}

/// Apply a batch: all or nothing, or with `partial` all valid objects. JSON (an object or a list;
/// `"delete": true` removes, `"if_match": "REVISION"` is refused when the object is not at that
/// revision any more) or YAML (any number of documents).
///
/// A JSON list may also choose who gets the alerts of a subject of `/api/v1/recipients`, which writes receivers and a
/// policy: `{"subject": "project/shop", "recipients": {"first": ["rotation/night"], "minutes": 10, "next": ["contact/ann"]}}`.
#[utoipa::path(post, path = "/api/v1/apply", tag = "config", params(ApplyQuery),
    request_body(content((serde_json::Value = "application/json"), (String = "application/yaml"))),
    responses((status = 200, description = "Done, or what would be done", body = Applied)))]
async fn apply(
    State(state): State<watchkeep_web::AppState>,
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Query(query): Query<ApplyQuery>,
    request: axum::extract::Request,
) -> Result<Response, Problem> {
    let dry_run = flag("dry_run", query.dry_run.as_deref())?;
    let partial = flag("partial", query.partial.as_deref())?;
    let ChangeRequest { author, mime, body } = receive(&state, identity, request).await?;
    let (mut batch, parse_errors, records) =
        off_runtime(move || batch::parse(&mime, &body)).await??;
    batch.partial = partial;
    if let Some(selector) = query.prune.as_deref() {
        let pruned = batch::prune(&deps.state(), selector, &batch)?;
        batch.deletes.extend(pruned);
    }
    let batch = Request {
        merged_pages: pages_without_revision(&batch.puts),
        puts: batch.puts,
        deletes: batch.deletes,
        choices: batch.choices,
        partial,
        source_records: permitted(&author.identity, records),
        ..author.request("applied")
    };
    apply_batch(&deps, &author, batch, parse_errors, dry_run).await
}

fn pages_without_revision(puts: &[Put]) -> BTreeSet<Key> {
    let pages = puts.iter().filter(|put| put.declared.kind == Kind::StatusPage);
    pages.filter(|put| put.expect == Expect::Any).map(Put::key).collect()
}

/// The records of lists that the client could have sent itself.
fn permitted(identity: &Identity, records: Vec<SourceRecord>) -> Vec<SourceRecord> {
    let is_operator = identity.access.is_everywhere(RoleName::Operator);
    let own = policy::writable(&identity.access, Kind::Target, Ownership::Projects);
    records.into_iter().filter(|it| is_operator || it.is_within(&own)).collect()
}

/// A request that changes something, with its body.
pub struct ChangeRequest {
    pub author: Author,
    /// Media type of the body.
    pub mime: String,
    pub body: Bytes,
}

/// Reads the author and the body. Invalid headers are refused before the body is read.
pub async fn receive(
    state: &watchkeep_web::AppState,
    identity: Identity,
    request: axum::extract::Request,
) -> Result<ChangeRequest, Problem> {
    let (parts, body) = request.into_parts();
    let author = Author::of(identity, &parts)?;
    let mime = media_type(&parts.headers);
    let request = axum::extract::Request::from_parts(parts, body);
    let Raw(body) = Raw::from_request(request, state).await?;
    Ok(ChangeRequest { author, mime, body })
}

/// Writes a batch, or reports what it would do. `errors` are those of documents that could not be parsed.
pub async fn apply_batch(
    deps: &Deps,
    author: &Author,
    batch: Request,
    errors: Vec<FieldError>,
    dry_run: bool,
) -> Result<Response, Problem> {
    if !errors.is_empty() && !dry_run && (!batch.partial || batch.puts.is_empty()) {
        return Err(change::refused(&errors));
    }
    let mut outcome = if dry_run {
        change::dry_run(deps, author, batch).await?
    } else {
        let outcome = change::submit(deps, author, batch).await?;
        Box::pin(silenced::comment_on_alerts(deps, author, &outcome)).await;
        outcome
    };
    outcome.plan.errors.splice(0..0, errors);
    let index = outcome.written.as_ref().map(|written| written.index.to_string());
    let response = axum::Json(applied(deps, dry_run, index.clone(), outcome).await?);
    Ok(match index {
        Some(index) => ([(INDEX, index)], response).into_response(),
        None => response.into_response(),
    })
}
