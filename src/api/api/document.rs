//! The OpenAPI document and the schemas of the kinds.
//!
//! The committed documents are served; tests compare them with the code.

use axum::{http::header, response::IntoResponse};
use flate2::read::GzDecoder;
use serde_json::Value;
use std::io::Read as _;
use watchkeep_access::Policy;
use watchkeep_model::Kind;
use watchkeep_web::{
    error::Problem,
    extract::{Path, ScopedDeps},
    router::GuardedRouter,
    routes,
};

/// `assets/api/openapi.json`, packed by `build.rs`.
static DOCUMENT: &[u8] = include_bytes!(concat!(env!("OUT_DIR"), "/openapi.json.gz"));
/// `assets/api/schemas.json`, likewise: by the kind's name.
static SCHEMAS: &[u8] = include_bytes!(concat!(env!("OUT_DIR"), "/schemas.json.gz"));

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::SignedIn, routes!(openapi)).add(Policy::SignedIn, routes!(schema))
}

/// This document.
#[utoipa::path(get, path = "/api/v1/openapi.json", tag = "document",
    responses((status = 200, description = "OpenAPI 3.1", body = Value)))]
async fn openapi() -> Result<impl IntoResponse, Problem> {
    Ok(([(header::CONTENT_TYPE, "application/json")], unpacked(DOCUMENT)?))
}

fn unpacked(packed: &[u8]) -> Result<Vec<u8>, Problem> {
    let mut text = Vec::new();
    GzDecoder::new(packed)
        .read_to_end(&mut text)
        .map_err(|error| Problem::internal(error.to_string()))?;
    Ok(text)
}

/// JSON Schema of a kind's objects.
#[utoipa::path(get, path = "/api/v1/schemas/{kind}", tag = "document",
    params(("kind" = String, Path, description = "`rule-group`, …")),
    responses((status = 200, description = "JSON Schema", body = Value)))]
async fn schema(_: ScopedDeps, Path(kind): Path<String>) -> Result<axum::Json<Value>, Problem> {
    let kind: Kind = kind.parse().map_err(|error: watchkeep_model::kind::UnknownKind| {
        Problem::missing(format!("kind: {error}"))
    })?;
    let mut schemas: Value = serde_json::from_slice(&unpacked(SCHEMAS)?)
        .map_err(|error| Problem::internal(error.to_string()))?;
    Ok(axum::Json(schemas[kind.singular()].take()))
}
