//! `GET /api/v1/export`: everything that is declared, as files.

use axum::{
    http::header,
    response::{IntoResponse as _, Response},
};
use serde::Deserialize;
use watchkeep_access::{Identity, Policy};
use watchkeep_admission::{document, sync_export};
use watchkeep_model::{Kind, spec::RoleName};
use watchkeep_web::{
    context::INDEX,
    deps::off_runtime,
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

/// Declared objects as YAML that `apply` accepts. API tokens are left out, since their secrets cannot be recovered.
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
    let store = deps.store.clone();
    let visible = deps.visible.clone();
    let read = move || sync_export::stored(&store, |it| visible.is_all() || it.is_within(&visible));
    let records = off_runtime(read).await??;
    let state = deps.unconfined_state();
    let visibility = deps.visibility(&identity);
    let readable = |kind: &&Kind| **kind != Kind::Token && visibility.sees_some(**kind);
    // The client may be allowed to read each kind in different projects.
    let parts = kinds.iter().filter(readable).map(|kind| (*kind, visibility.state_for(*kind)));
    let parts: Vec<_> = parts.collect();
    let objects = parts.iter().flat_map(|(kind, part)| part.of(*kind));
    // Applying an object that is shown only in part would erase the rest.
    let whole = objects.filter(|it| {
        state.get(it.kind, it.name.as_str()).is_none_or(|stored| *stored.spec == *it.spec)
    });
    let selected = whole.filter(|object| selector.holds(&object.labels));
    let documents = selected.flat_map(|object| {
        let synced = records.get(&object.key()).map(|it| sync_export::to_yaml(object, it));
        [document::to_yaml([object])].into_iter().chain(synced)
    });
    let text = documents
        .collect::<Result<String, _>>()
        .map_err(|error| Problem::internal(error.to_string()))?;
    let headers = [(header::CONTENT_TYPE, "application/yaml; charset=utf-8".to_owned())];
    Ok((headers, [(INDEX, state.index.to_string())], text).into_response())
}
