//! `GET /api/v1/export`: everything that is declared, as files.

use axum::{
    http::header,
    response::{IntoResponse as _, Response},
};
use serde::Deserialize;
use watchkeep_access::{Identity, Policy};
use watchkeep_admission::document;
use watchkeep_model::{Kind, spec::RoleName};
use watchkeep_web::{
    context::INDEX,
    error::Problem,
    extract::{Query, ScopedDeps},
    list::Selector,
    router::GuardedRouter,
    routes,
};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Within(RoleName::Viewer), routes!(export))
}

#[derive(Debug, Default, Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct ExportQuery {
    /// Comma-separated kinds; none = all.
    kind: Option<String>,
    /// Only objects with these labels.
    label: Option<String>,
}

/// Declared objects as YAML that `apply` takes again; without API tokens, whose secrets nobody
/// knows.
#[utoipa::path(get, path = "/api/v1/export", tag = "config", params(ExportQuery),
    responses((status = 200, description = "YAML documents", body = String, content_type = "application/yaml")))]
async fn export(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Query(query): Query<ExportQuery>,
) -> Result<Response, Problem> {
    let selector = Selector::parse(query.label.as_deref())?;
    let kinds = match query.kind.as_deref() {
        None => Kind::ALL.to_vec(),
        Some(text) => text
            .split(',')
            .map(|kind| kind.trim().parse::<Kind>())
            .collect::<Result<_, _>>()
            .map_err(|error| Problem::bad_query(error.to_string()))?,
    };
    let (state, sight) = (deps.unconfined_state(), deps.visibility(&identity));
    let readable = |kind: &&Kind| **kind != Kind::Token && sight.sees_some(**kind);
    // The role for a kind may be held elsewhere than the role to read at all.
    let parts = kinds.iter().filter(readable).map(|kind| (*kind, sight.part(*kind)));
    let parts: Vec<_> = parts.collect();
    let objects = parts.iter().flat_map(|(kind, part)| part.of(*kind));
    let chosen = objects.filter(|object| selector.holds(&object.labels));
    let text = document::to_yaml(chosen).map_err(Problem::internal)?;
    let headers = [(header::CONTENT_TYPE, "application/yaml; charset=utf-8".to_owned())];
    Ok((headers, [(INDEX, state.index.to_string())], text).into_response())
}
