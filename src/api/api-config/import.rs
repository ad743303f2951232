//! `POST /api/v1/import`: turns existing files (host lists, rules, configurations, dashboards) into declared objects.
//!
//! A file with problems changes nothing, unless `partial` is set. Existing objects are changed only if the client
//! confirms the plan of a dry run, by sending its id.

mod comparison;
mod limits;
mod plan;
mod secret_values;

use axum::{
    extract::State,
    response::{IntoResponse as _, Response},
};
use base64::Engine as _;
use comparison::ImportComparison;
use plan::ImportPlan;
use secret_values::NewValue;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::{collections::BTreeSet, sync::Arc};
use watchkeep_access::{Identity, Policy};
use watchkeep_admission::{Action, Put};
use watchkeep_dashboard::{self as dashboard, PanelReport};
use watchkeep_import::{self as import, FileKind, ImportOptions, Source};
use watchkeep_model::{
    Kind, Resource, cluster::DeclaredState, label::Labels, resource::Key, spec::RoleName,
};
use watchkeep_protocol::import_limits::MAX_OBJECTS;
use watchkeep_web::{
    context::INDEX,
    deps::Deps,
    error::Problem,
    extract::{Query, ScopedDeps, flag},
    open::Open,
    router::GuardedRouter,
    routes,
};
use watchkeep_web_alerts::apply::{self, ChangeRequest};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add_large(Policy::WriteSome, limits::BODY_BYTES, routes!(import))
}

#[derive(Debug, Default, Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct ImportQuery {
    /// Project of targets, rules and dashboards that name none.
    project: Option<String>,
    /// Scrape job of targets that name none; `node` without it.
    job: Option<String>,
    /// Port for addresses without one, instead of the port of the job's other targets.
    port: Option<u16>,
    /// Encoding of the texts, instead of the detected one: `gb18030`, `latin1`.
    encoding: Option<String>,
    /// `true`: scrapes names where a list has both names and addresses.
    by_name: Option<String>,
    /// Host name or IP address of the machine that `localhost` means in a `prometheus.yml`.
    old_host: Option<String>,
    /// Major version of the Prometheus that the files are from: 2, the default, or 3.
    old_version: Option<u8>,
    /// `true`: deletes what an earlier import of a `prometheus.yml` or `alertmanager.yml` for this project has created,
    /// and the files no longer have.
    prune: Option<String>,
    /// Name of the file, if the body is a single file.
    file: Option<String>,
    /// `true`: reports what would happen, and writes nothing.
    dry_run: Option<String>,
    /// `true`: only parses the files, without validating them: for a preview while the user types.
    only_read: Option<String>,
    /// `true`: also imports the valid objects of files that have problems.
    partial: Option<String>,
    /// Id of the plan from a dry run; required if existing objects are changed.
    plan: Option<String>,
}

/// Several files in one body.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct UploadBatch {
    files: Vec<UploadedFile>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct UploadedFile {
    file: String,
    /// Base64.
    content: String,
}

/// The result of an import.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct Imported {
    /// It was a dry run: nothing was written.
    pub dry_run: bool,
    /// Id of this plan; send it as `plan` to confirm.
    pub plan: String,
    /// Log index of the write; none when nothing was written.
    pub index: Option<String>,
    /// In the order in which they were sent.
    pub files: Vec<ImportedFile>,
    /// What could not be checked.
    pub warnings: Vec<String>,
    /// Of a `prometheus.yml` or `alertmanager.yml`: before and after. Each difference is a problem of its file.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub comparison: Option<ImportComparison>,
}

/// The result for one file.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct ImportedFile {
    pub file: String,
    /// `targets`, `rules`, `prometheus`, `alertmanager`, `dashboard`, `resources` or `other`.
    pub kind: String,
    /// Its encoding: `UTF-8`, `GB18030`, …
    pub encoding: String,
    /// It has problems and changes nothing.
    pub left_out: bool,
    /// The objects made from it.
    pub objects: Vec<ImportedObject>,
    /// Errors, and what cannot be represented.
    pub problems: Vec<ImportFinding>,
    /// Choices that the import made for the user.
    pub notes: Vec<ImportFinding>,
}

/// The result for one object.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct ImportedObject {
    pub kind: String,
    pub name: String,
    /// The line at which it begins, if known.
    pub line: Option<u32>,
    /// Its labels, if it has any.
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub labels: Labels,
    /// Its spec after the import.
    #[schema(value_type = Object)]
    pub spec: Value,
    /// `create`, `update`, `unchanged`, or `delete` for what an earlier import has created.
    #[schema(value_type = String)]
    pub action: Open<Action>,
    /// Unified diff of its YAML; none where nothing was planned.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub diff: String,
    /// For a dashboard: its panels, without the rows.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub panels: Vec<ImportedPanel>,
}

/// Whether a panel of a dashboard can be drawn.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct ImportedPanel {
    /// Its number in the dashboard.
    pub id: Option<u64>,
    /// May be empty.
    pub title: String,
    /// `timeseries`, …
    #[serde(rename = "type")]
    pub kind: String,
    /// It is drawn; else its queries are shown as a table.
    pub drawn: bool,
    /// Why it is not drawn.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub reason: String,
}

impl From<PanelReport> for ImportedPanel {
    fn from(panel: PanelReport) -> Self {
        let PanelReport { id, title, kind, unsupported } = panel;
        let drawn = unsupported.is_none();
        let reason = unsupported.map(|why| why.to_string()).unwrap_or_default();
        Self { id, title, kind, drawn, reason }
    }
}

/// A problem or note about a file.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct ImportFinding {
    /// Line in the file, from 1, where it is about one.
    pub line: Option<u32>,
    /// Stable code, `WK-1234`.
    pub code: String,
    /// What it is, and what to do about it.
    pub message: String,
}

/// Import existing files: lists of hosts in any form, rule files, `prometheus.yml`,
/// `alertmanager.yml`, dashboards of Grafana. The body is one file as it is, or JSON with several:
/// `{"files": [{"file": "hosts.csv", "content": "BASE64"}]}`. One import takes at most 16 MiB, 1000
/// files and 20000 objects or hosts.
#[utoipa::path(post, path = "/api/v1/import", tag = "config", params(ImportQuery),
    request_body(content((String = "application/octet-stream"), (Value = "application/json"))),
    responses((status = 200, description = "Done, or what would be done", body = Imported)))]
async fn import(
    State(state): State<watchkeep_web::AppState>,
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Query(query): Query<ImportQuery>,
    request: axum::extract::Request,
) -> Result<Response, Problem> {
    let only_read = flag("only_read", query.only_read.as_deref())?;
    let dry_run = only_read || flag("dry_run", query.dry_run.as_deref())?;
    let partial = flag("partial", query.partial.as_deref())?;
    let may_share = identity.access.is_everywhere(RoleName::Operator);
    let options = ImportOptions {
        with_websites: true,
        project: query.project.filter(|text| !text.is_empty()),
        job: query.job.filter(|text| !text.is_empty()),
        port: query.port,
        encoding: query.encoding,
        by_name: flag("by_name", query.by_name.as_deref())?,
        old_host: query
            .old_host
            .as_deref()
            .filter(|text| !text.is_empty())
            .map(old_host)
            .transpose()?,
        is_prometheus_3: is_prometheus_3(query.old_version)?,
        prune: flag("prune", query.prune.as_deref())?,
        max_hosts: Some(MAX_OBJECTS),
        may_share,
        hidden: Arc::new(hidden(&deps)),
        ..ImportOptions::default()
    };
    limits::check_length(request.headers(), query.file.as_deref())?;
    let ChangeRequest { author, mime, body } = apply::receive(&state, identity, request).await?;
    let sources = sources(&mime, query.file, body.to_vec())?;
    limits::check_sizes(&sources)?;
    let declared = deps.state();
    let read = tokio::task::spawn_blocking(move || import::read(&sources, &options, &declared));
    let read = read.await.map_err(|error| Problem::internal(error.to_string()))?;
    limits::check_objects(&read)?;
    let mut plan = ImportPlan::new(read, partial);
    plan.plan_values(&deps, &author.identity)?;
    if !only_read {
        Box::pin(plan.validate_and_compare(&deps, &author)).await?;
    }
    let id = plan.id(&deps.unconfined_state());
    let mut index = None;
    if !dry_run {
        index = plan.write(&deps, &author, &id, query.plan.as_deref()).await?;
        plan.set_values(&deps, &author.identity).await;
    }
    let response = plan.response(&deps, dry_run, id, index.clone());
    Ok(match index {
        Some(index) => ([(INDEX, index)], axum::Json(response)).into_response(),
        None => axum::Json(response).into_response(),
    })
}

fn old_host(text: &str) -> Result<String, Problem> {
    import::parse_old_host(text).ok_or_else(|| {
        Problem::malformed(format!(
            "old_host: `{text}` is not a host name or IP address without a port"
        ))
    })
}

fn is_prometheus_3(version: Option<u8>) -> Result<bool, Problem> {
    match version {
        None | Some(2 | 3) => Ok(version == Some(3)),
        Some(other) => Err(Problem::malformed(format!("old_version: {other} is neither 2 nor 3"))),
    }
}

/// The targets, rule groups and dashboards that exist but are hidden from a confined client.
fn hidden(deps: &Deps) -> BTreeSet<Key> {
    if deps.visible.is_all() {
        return BTreeSet::new();
    }
    let all = deps.unconfined_state();
    let visible = deps.state();
    let kinds = [Kind::Target, Kind::RuleGroup, Kind::Dashboard];
    let objects = kinds.iter().flat_map(|kind| all.of(*kind));
    let unseen = objects.filter(|it| visible.get(it.kind, it.name.as_str()).is_none());
    unseen.map(Resource::key).collect()
}

/// The files of a body. A JSON body may also be a single file, such as a list of targets.
fn sources(mime: &str, name: Option<String>, body: Vec<u8>) -> Result<Vec<Source>, Problem> {
    let batch_body = Some(&body).filter(|_| mime == "application/json" && name.is_none());
    let Some(UploadBatch { files }) = batch_body.and_then(|body| serde_json::from_slice(body).ok())
    else {
        return Ok(vec![Source { name: name.unwrap_or_else(|| "-".to_owned()), bytes: body }]);
    };
    let decode = |upload: UploadedFile| {
        let bytes = base64::engine::general_purpose::STANDARD.decode(&upload.content);
        let bytes = bytes.map_err(|_| {
            Problem::malformed(format!("the content of {} is not base64", upload.file))
        })?;
        Ok(Source { name: upload.file, bytes })
    };
    files.into_iter().map(decode).collect()
}

impl ImportPlan {
    fn response(
        &self,
        deps: &Deps,
        dry_run: bool,
        plan: String,
        index: Option<String>,
    ) -> Imported {
        let state = deps.state();
        let files = (0..self.files.len()).map(|at| self.file(at, &state)).collect();
        // Warnings name metrics and objects of all projects.
        let warnings = self
            .warnings
            .iter()
            .filter(|it| deps.visible.is_all() || watchkeep_admission::Code::is_for_any_author(it))
            .cloned()
            .collect();
        Imported { dry_run, plan, index, files, warnings, comparison: self.comparison.clone() }
    }

    fn file(&self, at: usize, state: &DeclaredState) -> ImportedFile {
        let file = &self.files[at];
        let finding = |it: &import::Finding| ImportFinding {
            line: it.line,
            code: it.code.as_str().into(),
            message: it.message.clone(),
        };
        let refused = self.refused[at].iter().map(|error| ImportFinding {
            line: error.line,
            code: error.code.clone(),
            message: format!("{}: {}", error.path, error.message),
        });
        let valid = file.puts.iter().filter(|put| !self.invalid.contains(&put.key()));
        let is_value_only = |(key, value): &(&Key, &NewValue)| {
            value.file == at && !file.puts.iter().any(|put| put.key() == **key)
        };
        let value_only = self.values.iter().filter(is_value_only);
        let value_only = value_only.map(|(key, value)| value_only_change(key, value, state));
        let deletes = file.deletes.iter().filter(|key| self.outcome.contains_key(key));
        let deletes = deletes.map(|key| stored_object(key, Action::Delete, state));
        ImportedFile {
            file: file.file.clone(),
            kind: kind_text(file.kind).into(),
            encoding: file.encoding.clone(),
            left_out: self.is_left_out(at),
            objects: valid
                .map(|put| self.object(put, state))
                .chain(value_only)
                .chain(deletes)
                .collect(),
            problems: file.problems.iter().map(finding).chain(refused).collect(),
            notes: file.notes.iter().map(finding).collect(),
        }
    }

    fn object(&self, put: &Put, state: &DeclaredState) -> ImportedObject {
        let kind = put.declared.kind;
        let name = put.declared.name.to_string();
        let line = put.places.at("").map(|place| place.0);
        let (mut action, spec, mut diff) =
            self.outcome.get(&put.key()).cloned().unwrap_or_else(|| {
                let action = match state.get(kind, &name) {
                    None => Action::Create,
                    Some(old) if *old.spec == put.declared.spec => Action::Unchanged,
                    Some(_) => Action::Update,
                };
                (action, put.declared.spec.clone(), String::new())
            });
        if let Some(value) = self.values.get(&put.key()) {
            action = Action::Update;
            diff.push_str(&value.diff(&put.key()));
        }
        let panels = match kind {
            Kind::Dashboard => dashboard::report(&spec),
            _ => Vec::new(),
        };
        ImportedObject {
            panels: panels.into_iter().map(Into::into).collect(),
            kind: kind.to_string(),
            name,
            line,
            labels: put.declared.labels.clone(),
            spec,
            action: action.into(),
            diff,
        }
    }
}

/// A secret whose value changes while its declaration stays the same.
fn value_only_change(key: &Key, value: &NewValue, state: &DeclaredState) -> ImportedObject {
    ImportedObject {
        line: value.line,
        diff: value.diff(key),
        ..stored_object(key, Action::Update, state)
    }
}

fn stored_object(key: &Key, action: Action, state: &DeclaredState) -> ImportedObject {
    let declared = state.get(key.kind, key.name.as_str());
    ImportedObject {
        kind: key.kind.to_string(),
        name: key.name.to_string(),
        line: None,
        labels: declared.map(|it| it.labels.clone()).unwrap_or_default(),
        spec: declared.map(|it| (*it.spec).clone()).unwrap_or_default(),
        action: action.into(),
        diff: String::new(),
        panels: Vec::new(),
    }
}

const fn kind_text(kind: FileKind) -> &'static str {
    match kind {
        FileKind::Targets => "targets",
        FileKind::Rules => "rules",
        FileKind::Prometheus => "prometheus",
        FileKind::Alertmanager => "alertmanager",
        FileKind::Dashboard => "dashboard",
        FileKind::Resources => "resources",
        FileKind::Other => "other",
    }
}
