//! `/api/v1/exporters/{name}/deployment`: deploys an exporter to more hosts. Each host is checked first, and then the
//! exporter is rolled out in waves. The leader starts the later waves: see `agent::service`.

use super::deployment_check::{DeploymentHost, check_hosts};
use axum::{
    extract::{FromRequest as _, State},
    http::StatusCode,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use watchkeep_access::{Identity, Policy};
use watchkeep_admission::{Delete, Expect, Put, Request};
use watchkeep_base::clock::now;
use watchkeep_model::{
    Kind, Name, Resource, Revision,
    audit::Verb,
    deployment::{CANARY, Deployment, Phase, WAVE, share, with_hosts, without_hosts},
    host::Choice,
    matcher::Matcher,
    resource::Declared,
    spec::Exporter,
};
use watchkeep_protocol::problem::ProblemItem;
use watchkeep_store::{
    StoreError,
    command::{Change, Precondition, Space},
};
use watchkeep_web::{
    AppState,
    change::{self, Author},
    deps::{Deps, WRITE_DEADLINE},
    error::Problem,
    extract::{Json, Path, Query, ScopedDeps, flag},
    open::Open,
    router::GuardedRouter,
    routes,
};

/// An upper bound that is never reached.
const MAX_ROWS: usize = 10_000;

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router
        .add(Policy::Write(Kind::Exporter), routes!(deploy))
        .add(Policy::Write(Kind::Exporter), routes!(steer))
}

/// A request to deploy an exporter to more hosts.
#[derive(Debug, Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct DeploymentWish {
    /// By name.
    #[serde(default)]
    hosts: Vec<String>,
    /// By label, among the hosts that exist now: `role="db"`. All must match.
    #[serde(default)]
    matchers: Vec<String>,
    /// Percent of the hosts in the first wave; at least one host.
    #[serde(default = "canary")]
    #[schema(minimum = 0, maximum = 100)]
    canary: u8,
    /// Percent of the hosts in each further wave.
    #[serde(default = "wave")]
    #[schema(minimum = 0, maximum = 100)]
    wave: u8,
    /// The deployment stops if the exporter fails on more hosts than this.
    #[serde(default)]
    tolerated: usize,
    /// Leave out the hosts that cannot run it, instead of refusing all.
    #[serde(default)]
    leave_out: bool,
}

const fn canary() -> u8 {
    CANARY
}

const fn wave() -> u8 {
    WAVE
}

#[derive(Debug, Default, Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct DeploymentQuery {
    /// `true`: checks every host, changes nothing.
    dry_run: Option<String>,
}

/// What a deployment does, or would do.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct DeploymentPlan {
    /// The hosts that do not run the exporter yet, by name.
    pub hosts: Vec<DeploymentHost>,
}

/// Deploy an exporter to more hosts: first to a few, then wave by wave. It stops if too many fail.
#[utoipa::path(post, path = "/api/v1/exporters/{name}/deployment", tag = "hosts",
    params(("name" = String, Path, description = "Name of the exporter"), DeploymentQuery),
    request_body = DeploymentWish,
    responses((status = 200, description = "What is done, host by host", body = DeploymentPlan)))]
async fn deploy(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Path(name): Path<String>,
    Query(query): Query<DeploymentQuery>,
    request: axum::extract::Request,
) -> Result<axum::Json<DeploymentPlan>, Problem> {
    let dry_run = flag("dry_run", query.dry_run.as_deref())?;
    let (parts, body) = request.into_parts();
    let author = Author::of(identity, &parts)?;
    let request = axum::extract::Request::from_parts(parts, body);
    let Json(form) = Json::<DeploymentWish>::from_request(request, &state).await?;
    let (exporter, spec) = exporter(&deps, &name)?;
    let selected = select_hosts(&deps, &spec, &form)?;
    let mut hosts = check_hosts(&deps, (&name, &spec), &selected).await?;
    let eligible = selected.iter().zip(&hosts).filter(|(_, it)| it.obstacles.is_empty());
    let eligible: Vec<Name> = eligible.map(|(host, _)| host.name.clone()).collect();
    let first = share(eligible.len(), form.canary);
    let wave = share(eligible.len(), form.wave);
    let ready = hosts.iter_mut().filter(|it| it.obstacles.is_empty());
    for (position, host) in ready.enumerate() {
        host.wave = Some(position.checked_sub(first).map_or(1, |after| 2 + after / wave));
    }
    // Authorise and validate the whole deployment now: later waves run without the author.
    let all = change::dry_run(&deps, &author, add_hosts(&author, &exporter, &eligible)).await?;
    if !all.plan.errors.is_empty() {
        return Err(change::refused(&all.plan.errors));
    }
    if dry_run {
        return Ok(axum::Json(DeploymentPlan { hosts }));
    }
    refuse_obstacles(&hosts, &form)?;
    if row(&deps, &name)?.is_some_and(|(_, it)| it.phase == Phase::Going) {
        let detail = format!("exporter/{name} is being deployed already: stop that first");
        return Err(Problem::new(StatusCode::CONFLICT, "WK-2008", detail));
    }
    let mut request = add_hosts(&author, &exporter, eligible.get(..first).unwrap_or_default());
    let deployment = Deployment {
        hosts: eligible,
        reached: first,
        wave,
        tolerated: form.tolerated,
        phase: Phase::Going,
        since: now(),
        by: author.identity.actor.clone(),
    };
    request.rows.push(put(&name, &deployment)?);
    change::submit(&deps, &author, request).await?;
    Ok(axum::Json(DeploymentPlan { hosts }))
}

fn exporter(deps: &Deps, name: &str) -> Result<(Resource, Exporter), Problem> {
    let missing =
        || Problem::missing(format!("exporter/{}", name.chars().take(80).collect::<String>()));
    let exporter =
        deps.unconfined_state().get(Kind::Exporter, name).cloned().ok_or_else(missing)?;
    let spec =
        exporter.try_spec().cloned().map_err(|error| Problem::internal(error.to_string()))?;
    Ok((exporter, spec))
}

/// The selected hosts that do not run the exporter yet.
fn select_hosts(
    deps: &Deps,
    spec: &Exporter,
    form: &DeploymentWish,
) -> Result<Vec<Resource>, Problem> {
    let state = deps.unconfined_state();
    let unknown = form.hosts.iter().enumerate();
    let unknown = unknown.filter(|(_, name)| state.get(Kind::Host, name).is_none());
    let mut errors: Vec<ProblemItem> = unknown
        .map(|(at, name)| {
            let shown: String = name.chars().take(80).collect();
            ProblemItem::new(
                format!("hosts/{at}"),
                "WK-1010",
                format!("there is no host `{shown}`"),
            )
        })
        .collect();
    errors.extend(form.matchers.iter().enumerate().filter_map(|(at, text)| {
        let error = Matcher::parse(text).err()?;
        Some(ProblemItem::new(format!("matchers/{at}"), "WK-1021", error.to_string()))
    }));
    if !errors.is_empty() {
        return Err(Problem::invalid(errors));
    }
    let wanted =
        Exporter { hosts: form.hosts.clone(), matchers: form.matchers.clone(), ..spec.clone() };
    let wanted = Choice::of(&wanted);
    let current = Choice::of(spec);
    let hosts = state.of(Kind::Host).filter(|host| wanted.takes(host) && !current.takes(host));
    Ok(hosts.cloned().collect())
}

fn refuse_obstacles(hosts: &[DeploymentHost], form: &DeploymentWish) -> Result<(), Problem> {
    if !hosts.iter().any(|host| host.wave.is_some()) {
        let message = "no host is left that could run it and does not yet";
        return Err(Problem::invalid(vec![ProblemItem::new("hosts", "WK-1005", message)]));
    }
    let item = |host: &DeploymentHost| {
        let obstacle = host.obstacles.first()?;
        Some(ProblemItem::new(format!("hosts/{}", host.host), "WK-1005", &obstacle.message))
    };
    let errors: Vec<ProblemItem> = hosts.iter().filter_map(item).collect();
    if errors.is_empty() || form.leave_out { Ok(()) } else { Err(Problem::invalid(errors)) }
}

/// The request that adds these hosts to the exporter, provided that it is not changed meanwhile.
fn add_hosts(author: &Author, exporter: &Resource, hosts: &[Name]) -> Request {
    let Resource { kind, name, labels, spec, revision, .. } = exporter.clone();
    let declared = Declared { kind, name, labels, spec: with_hosts(&spec, hosts) };
    let put = Put { expect: Expect::Revision(revision), ..Put::new(declared) };
    let why = format!("deployed to {} hosts", hosts.len());
    Request { puts: vec![put], ..author.request(&why) }
}

/// The progress of a deployment.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ObservedDeployment {
    #[schemars(with = "Phase")]
    pub phase: Open<Phase>,
    /// The number of hosts that the waves have reached.
    pub reached: usize,
    /// The number of all its hosts.
    pub total: usize,
    /// When the last wave began, or it was stopped or resumed; RFC 3339.
    pub since: String,
    /// Who started it.
    pub by: String,
}

/// All deployments, by exporter.
pub(super) fn all(deps: &Deps) -> Result<BTreeMap<String, ObservedDeployment>, StoreError> {
    let rows = deps.store.rows(Space::Deployment, b"", MAX_ROWS)?.into_iter();
    let deployment = |key: &[u8], row: &[u8]| {
        let it: Deployment = serde_json::from_slice(row).ok()?;
        let total = it.hosts.len();
        let since = it.since.to_string();
        let Deployment { phase, reached, by, .. } = it;
        Some((
            str::from_utf8(key).ok()?.to_owned(),
            ObservedDeployment { phase: phase.into(), reached, total, since, by },
        ))
    };
    Ok(rows.filter_map(|(key, _, row)| deployment(&key, &row)).collect())
}

/// The deployment of an exporter, with the revision of its row.
fn row(deps: &Deps, exporter: &str) -> Result<Option<(Revision, Deployment)>, Problem> {
    let row = deps.store.row(Space::Deployment, exporter.as_bytes())?;
    Ok(row.and_then(|(revision, row)| Some((revision, serde_json::from_slice(&row).ok()?))))
}

fn put(exporter: &str, deployment: &Deployment) -> Result<Change, Problem> {
    let row =
        serde_json::to_vec(deployment).map_err(|error| Problem::internal(error.to_string()))?;
    Ok(Change::PutRow(Space::Deployment, exporter.to_owned().into(), row.into()))
}

/// Stop, resume or undo a deployment.
#[utoipa::path(post, path = "/api/v1/exporters/{name}/deployment/{action}", tag = "hosts",
    params(("name" = String, Path, description = "Name of the exporter"),
        ("action" = String, Path, description = "`stop`, `resume`, or `undo`: takes it from the hosts again")),
    responses((status = 204, description = "Done")))]
async fn steer(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Path((name, action)): Path<(String, String)>,
    request: axum::extract::Request,
) -> Result<StatusCode, Problem> {
    let (parts, _) = request.into_parts();
    let author = Author::of(identity, &parts)?;
    // Catch up: the leader may have started another wave.
    deps.store.barrier(WRITE_DEADLINE).await?;
    let (exporter, _) = exporter(&deps, &name)?;
    let missing = || Problem::missing(format!("deployment of exporter/{name}"));
    let (revision, deployment) = row(&deps, &name)?.ok_or_else(missing)?;
    let phase = match action.as_str() {
        "stop" => Phase::Stopped,
        "resume" => Phase::Going,
        "undo" => {
            change::submit(&deps, &author, undo_request(&author, &exporter, &deployment)).await?;
            return Ok(StatusCode::NO_CONTENT);
        }
        _ => return Err(Problem::missing("such action; there are stop, resume and undo")),
    };
    if deployment.phase == Phase::Done {
        let detail = format!("exporter/{name} is on all of its hosts already");
        return Err(Problem::new(StatusCode::CONFLICT, "WK-2008", detail));
    }
    let next = Deployment { phase, since: now(), ..deployment };
    let unchanged = Precondition::Row(Space::Deployment, name.clone().into(), Some(revision));
    let note = author.identity.note(Verb::Change).about(exporter.key().to_string());
    let changes = vec![put(&name, &next)?, (&note).into()];
    let why = format!("deployment: {action}");
    deps.write(&author.identity.actor, &why, vec![unchanged], changes).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Removes the exporter from all hosts of the deployment, including those not reached yet, since a wave may start
/// meanwhile.
fn undo_request(author: &Author, exporter: &Resource, deployment: &Deployment) -> Request {
    let mut request = author.request("deployment undone");
    let Resource { kind, name, labels, spec, revision, .. } = exporter.clone();
    let key = exporter.key();
    let expect = Expect::Revision(revision);
    request.rows.push(Change::DeleteRow(Space::Deployment, name.to_string().into()));
    match without_hosts(&spec, &deployment.hosts) {
        Some(spec) => {
            let declared = Declared { kind, name, labels, spec };
            request.puts.push(Put { expect, ..Put::new(declared) });
        }
        None => request.deletes.push(Delete { key, expect }),
    }
    request
}
