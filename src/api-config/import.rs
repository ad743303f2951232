//! `POST /api/v1/import`: whatever people have becomes declared objects, with a plan before.
//!
//! A file with problems changes nothing, unless `partial` is asked for. What exists is changed only
//! for the one who has seen that: by the id of the plan.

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
    apply::{self, ChangeRequest},
    change::action_text,
    context::INDEX,
    deps::Deps,
    error::Problem,
    extract::{Query, ScopedDeps, flag},
    router::GuardedRouter,
    routes,
};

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
    /// Port of addresses that have none, instead of the one that the job's others have.
    port: Option<u16>,
    /// Encoding of the texts, instead of the recognised one: `gb18030`, `latin1`.
    encoding: Option<String>,
    /// `true`: scrapes names where a list has both names and addresses.
    by_name: Option<String>,
    /// Host name or IP address of the machine that `localhost` means in a `prometheus.yml`.
    old_host: Option<String>,
    /// Name of the file, where the body is one.
    file: Option<String>,
    /// `true`: says what would happen, writes nothing.
    dry_run: Option<String>,
    /// `true`: says what the files are and hold, and checks nothing of it: for while somebody types.
    only_read: Option<String>,
    /// `true`: takes the good objects of files that have problems, too.
    partial: Option<String>,
    /// Id of the plan that was shown: needed where objects that exist are changed.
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

/// What becomes of files.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
pub(crate) struct Imported {
    /// It was a dry run: nothing was written.
    dry_run: bool,
    /// Id of this plan, which agrees to it.
    plan: String,
    /// Log index of the write; none when nothing was written.
    index: Option<String>,
    /// In the order in which they were sent.
    files: Vec<ImportedFile>,
    /// What could not be checked.
    warnings: Vec<String>,
    /// Of a `prometheus.yml` or `alertmanager.yml`: before and after. Each difference is a problem of its file.
    #[serde(skip_serializing_if = "Option::is_none")]
    comparison: Option<ImportComparison>,
}

/// What becomes of one file.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
pub(crate) struct ImportedFile {
    file: String,
    /// `targets`, `rules`, `prometheus`, `alertmanager`, `dashboard`, `resources` or `other`.
    kind: String,
    /// How its text is written: `UTF-8`, `GB18030`, …
    encoding: String,
    /// It has problems and changes nothing.
    left_out: bool,
    /// What it becomes.
    objects: Vec<ImportedObject>,
    /// What is wrong with it or cannot be held.
    problems: Vec<ImportFinding>,
    /// What was decided for whoever sent it.
    notes: Vec<ImportFinding>,
}

/// What becomes of one object.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
pub(crate) struct ImportedObject {
    kind: String,
    name: String,
    /// Line that it begins in, where it has one.
    line: Option<u32>,
    /// Its labels, if it has any.
    #[serde(skip_serializing_if = "Labels::is_empty")]
    labels: Labels,
    /// What it shall be.
    #[schema(value_type = Object)]
    spec: Value,
    /// `create`, `update` or `unchanged`.
    action: String,
    /// Unified diff of its YAML; none where nothing was planned.
    #[serde(skip_serializing_if = "String::is_empty")]
    diff: String,
    /// Of a dashboard: what becomes of each panel but rows.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    panels: Vec<ImportedPanel>,
}

/// What becomes of one panel of a dashboard.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
pub(crate) struct ImportedPanel {
    /// Its number in the dashboard.
    id: Option<u64>,
    /// May be empty.
    title: String,
    /// `timeseries`, …
    #[serde(rename = "type")]
    kind: String,
    /// It is drawn; else its queries are shown as a table.
    drawn: bool,
    /// Why it is not drawn.
    #[serde(skip_serializing_if = "String::is_empty")]
    reason: String,
}

impl From<PanelReport> for ImportedPanel {
    fn from(panel: PanelReport) -> Self {
        let PanelReport { id, title, kind, unsupported } = panel;
        let drawn = unsupported.is_none();
        let reason = unsupported.map(|why| why.to_string()).unwrap_or_default();
        Self { id, title, kind, drawn, reason }
    }
}

/// One thing to know about a file.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
pub(crate) struct ImportFinding {
    /// Line in the file, from 1, where it is about one.
    line: Option<u32>,
    /// Stable code, `WK-1234`.
    code: String,
    /// What it is, and what to do about it.
    message: String,
}

/// Import what is there already: lists of hosts in any form, rule files, `prometheus.yml`,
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
    plan.settle_values(&deps, &author.identity)?;
    if !only_read {
        Box::pin(plan.settle_and_compare(&deps, &author)).await?;
    }
    let id = plan.id(&deps.unconfined_state());
    let mut index = None;
    if !dry_run {
        index = plan.write(&deps, &author, &id, query.plan.as_deref()).await?;
        plan.set_values(&deps, &author.identity).await;
    }
    let answer = plan.answer(&deps, dry_run, id, index.clone());
    Ok(match index {
        Some(index) => ([(INDEX, index)], axum::Json(answer)).into_response(),
        None => axum::Json(answer).into_response(),
    })
}

fn old_host(text: &str) -> Result<String, Problem> {
    import::parse_old_host(text).ok_or_else(|| {
        Problem::malformed(format!(
            "old_host: `{text}` is not a host name or IP address without a port"
        ))
    })
}

/// What is there and cannot be seen by somebody with a scope.
fn hidden(deps: &Deps) -> BTreeSet<Key> {
    if deps.visible.is_all() {
        return BTreeSet::new();
    }
    let (all, seen) = (deps.unconfined_state(), deps.state());
    let kinds = [Kind::Target, Kind::RuleGroup, Kind::Dashboard];
    let objects = kinds.iter().flat_map(|kind| all.of(*kind));
    let unseen = objects.filter(|it| seen.get(it.kind, it.name.as_str()).is_none());
    unseen.map(Resource::key).collect()
}

/// The files of a body. JSON may be a file itself: a list of targets, say.
fn sources(mime: &str, name: Option<String>, body: Vec<u8>) -> Result<Vec<Source>, Problem> {
    let several = Some(&body).filter(|_| mime == "application/json" && name.is_none());
    let Some(UploadBatch { files }) = several.and_then(|body| serde_json::from_slice(body).ok())
    else {
        return Ok(vec![Source { name: name.unwrap_or_else(|| "-".to_owned()), bytes: body }]);
    };
    let decode = |sent: UploadedFile| {
        let bytes = base64::engine::general_purpose::STANDARD.decode(&sent.content);
        let bytes = bytes.map_err(|_| {
            Problem::malformed(format!("the content of {} is not base64", sent.file))
        })?;
        Ok(Source { name: sent.file, bytes })
    };
    files.into_iter().map(decode).collect()
}

/// How what became of files is told.
impl ImportPlan {
    fn answer(&self, deps: &Deps, dry_run: bool, plan: String, index: Option<String>) -> Imported {
        let state = deps.state();
        let files = (0..self.files.len()).map(|at| self.file(at, &state)).collect();
        // They speak of metrics and objects of everybody.
        let warnings = self.warnings.iter().filter(|_| deps.visible.is_all()).cloned().collect();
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
        let good = file.puts.iter().filter(|put| !self.bad.contains(&put.key()));
        let is_alone = |(key, value): &(&Key, &NewValue)| {
            value.file == at && !file.puts.iter().any(|put| put.key() == **key)
        };
        let alone = self.values.iter().filter(is_alone);
        let alone = alone.map(|(key, value)| value_alone(key, value, state));
        ImportedFile {
            file: file.file.clone(),
            kind: kind_text(file.kind).into(),
            encoding: file.encoding.clone(),
            left_out: self.is_left_out(at),
            objects: good.map(|put| self.object(put, state)).chain(alone).collect(),
            problems: file.problems.iter().map(finding).chain(refused).collect(),
            notes: file.notes.iter().map(finding).collect(),
        }
    }

    fn object(&self, put: &Put, state: &DeclaredState) -> ImportedObject {
        let (kind, name) = (put.declared.kind, put.declared.name.to_string());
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
            action: action_text(action).into(),
            diff,
        }
    }
}

/// A secret that gets another value and stays as it is declared.
fn value_alone(key: &Key, value: &NewValue, state: &DeclaredState) -> ImportedObject {
    let declared = state.get(key.kind, key.name.as_str());
    ImportedObject {
        kind: key.kind.to_string(),
        name: key.name.to_string(),
        line: value.line,
        labels: declared.map(|it| it.labels.clone()).unwrap_or_default(),
        spec: declared.map(|it| (*it.spec).clone()).unwrap_or_default(),
        action: action_text(Action::Update).into(),
        diff: value.diff(key),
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
