//! `/api/v1/rules/import` and `/export`: imports and exports Prometheus rule files.

use super::resources::missing;
use axum::{
    extract::State,
    http::header,
    response::{IntoResponse as _, Response},
};
use serde::Deserialize;
use watchkeep_access::{Identity, Policy};
use watchkeep_admission::{Request, document::Parsed, project_hint, rules};
use watchkeep_model::{
    Kind,
    spec::{RoleName, RuleTest},
};
use watchkeep_web::{
    context::INDEX,
    error::Problem,
    extract::{Query, ScopedDeps, flag, unsupported},
    router::GuardedRouter,
    routes,
};
use watchkeep_web_alerts::apply::{self, Applied, ChangeRequest};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router
        .add_large(Policy::Write(Kind::RuleGroup), apply::BATCH_LIMIT_BYTES, routes!(import_rules))
        .add(Policy::Within(RoleName::Viewer), routes!(export_rules))
}

#[derive(Debug, Default, Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct ImportQuery {
    /// Name of the project that will own the groups. When an admin imports, general groups belong to no project.
    project: String,
    /// `true`: reports what would happen, and writes nothing.
    dry_run: Option<String>,
    /// `true`: keeps the valid groups and reports the rest.
    partial: Option<String>,
}

/// Import a Prometheus rule file, with one `rule-group` for each group. What `promtool check rules` refuses is refused
/// with line and column. Importing the same file again changes nothing.
#[utoipa::path(post, path = "/api/v1/rules/import", tag = "rules", params(ImportQuery),
    request_body(content((String = "application/yaml"))),
    responses((status = 200, description = "Done, or what would be done", body = Applied)))]
async fn import_rules(
    State(state): State<watchkeep_web::AppState>,
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Query(query): Query<ImportQuery>,
    request: axum::extract::Request,
) -> Result<Response, Problem> {
    let dry_run = flag("dry_run", query.dry_run.as_deref())?;
    let partial = flag("partial", query.partial.as_deref())?;
    let is_admin = identity.access.is_everywhere(RoleName::Admin);
    let ChangeRequest { author, mime, body } = apply::receive(&state, identity, request).await?;
    if !apply::YAML.contains(&mime.as_str()) && mime != "text/plain" {
        return Err(unsupported(&mime, "application/yaml"));
    }
    let declared = deps.state();
    if declared.get(Kind::Project, &query.project).is_none() {
        let detail = format!(
            "`project` must name the owner of the groups; there is no project `{}`; {}",
            query.project,
            project_hint(&query.project, &declared, &deps.visible)
        );
        return Err(Problem::bad_query(detail));
    }
    let text = apply::text(&body)?;
    let project = query.project.clone();
    let read = if is_admin { rules::import_general } else { rules::import };
    let parsed = tokio::task::spawn_blocking(move || read(&text, &project, &declared));
    let Parsed { puts, errors, .. } =
        parsed.await.map_err(|error| Problem::internal(error.to_string()))?;
    let base = author.request(&format!("imported rules for {}", query.project));
    let batch = Request { puts, partial, ..base };
    apply::apply_batch(&deps, &author, batch, errors, dry_run).await
}

#[derive(Debug, Default, Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct ExportQuery {
    /// Only groups of this project.
    project: Option<String>,
    /// Only this `rule-group`.
    group: Option<String>,
    /// This `rule-test` as promtool's test file instead.
    test: Option<String>,
}

/// Rule groups as one Prometheus rule file, without the labels that projects put on them; or a
/// test of rules as promtool's test file.
#[utoipa::path(get, path = "/api/v1/rules/export", tag = "rules", params(ExportQuery),
    responses((status = 200, description = "A rule file", body = String, content_type = "application/yaml")))]
async fn export_rules(
    ScopedDeps(deps): ScopedDeps,
    Query(query): Query<ExportQuery>,
) -> Result<Response, Problem> {
    let state = deps.state();
    let check_exists = |kind: Kind, name: &Option<String>| match name {
        Some(name) if state.get(kind, name).is_none() => Err(missing(&deps, kind, name)),
        _ => Ok(()),
    };
    check_exists(Kind::Project, &query.project)?;
    check_exists(Kind::RuleGroup, &query.group)?;
    check_exists(Kind::RuleTest, &query.test)?;
    let text = match query.test.as_deref().and_then(|name| state.get(Kind::RuleTest, name)) {
        None => rules::export::rule_file(&state, query.project.as_deref(), query.group.as_deref()),
        Some(stored) => stored
            .try_spec::<RuleTest>()
            .map_err(rules::export::ExportError::from)
            .and_then(rules::export::test_file),
    };
    let text = text.map_err(|error| Problem::internal(error.to_string()))?;
    let headers = [(header::CONTENT_TYPE, "application/yaml; charset=utf-8".to_owned())];
    Ok((headers, [(INDEX, state.index.to_string())], text).into_response())
}
