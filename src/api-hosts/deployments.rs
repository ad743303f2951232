//! `/api/v1/exporters/{name}/deployment`: more hosts for an exporter, checked one by one and then wave by
//! wave. The leader goes on with it: see `agent::service`.

use super::deployment_check::{DeploymentHost, checked};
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
    router::GuardedRouter,
    routes,
};

/// More than there ever are.
const ROWS: usize = 10_000;

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router
        .add(Policy::Write(Kind::Exporter), routes!(deploy))
        .add(Policy::Write(Kind::Exporter), routes!(steer))
}

/// More hosts for an exporter.
#[derive(Debug, Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct DeploymentWish {
    /// By name.
    #[serde(default)]
    hosts: Vec<String>,
    /// By label, those that are there now: `role="db"`. All hold together.
    #[serde(default)]
    matchers: Vec<String>,
    /// Percent of the hosts that get it first; one host at least.
    #[serde(default = "canary")]
    #[schema(minimum = 0, maximum = 100)]
    canary: u8,
    /// Percent of the hosts that get it in each further wave.
    #[serde(default = "wave")]
    #[schema(minimum = 0, maximum = 100)]
    wave: u8,
    /// It stops once it does not run on more hosts than these.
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
#[derive(Debug, Clone, PartialEq, Eq, Serialize, utoipa::ToSchema)]
pub(crate) struct DeploymentPlan {
    /// Those that do not have it yet, by name.
    hosts: Vec<DeploymentHost>,
}

/// Put an exporter on more hosts: first on a few, then wave by wave, and no further once too many fail.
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
    let Json(wish) = Json::<DeploymentWish>::from_request(request, &state).await?;
    let (exporter, spec) = exporter(&deps, &name)?;
    let chosen = chosen(&deps, &spec, &wish)?;
    let mut hosts = checked(&deps, (&name, &spec), &chosen).await?;
    let fits = chosen.iter().zip(&hosts).filter(|(_, it)| it.obstacles.is_empty());
    let fits: Vec<Name> = fits.map(|(host, _)| host.name.clone()).collect();
    let (first, wave) = (share(fits.len(), wish.canary), share(fits.len(), wish.wave));
    let ready = hosts.iter_mut().filter(|it| it.obstacles.is_empty());
    for (position, host) in ready.enumerate() {
        host.wave = Some(position.checked_sub(first).map_or(1, |after| 2 + after / wave));
    }
    // All of it is judged now, in the author's name: nobody is asked again later.
    let all = change::dry_run(&deps, &author, on(&author, &exporter, &fits)).await?;
    if !all.plan.errors.is_empty() {
        return Err(change::refused(&all.plan.errors));
    }
    if dry_run {
        return Ok(axum::Json(DeploymentPlan { hosts }));
    }
    refuse_obstacles(&hosts, &wish)?;
    if row(&deps, &name)?.is_some_and(|(_, it)| it.phase == Phase::Going) {
        let detail = format!("exporter/{name} is being deployed already: stop that first");
        return Err(Problem::new(StatusCode::CONFLICT, "WK-2008", detail));
    }
    let mut request = on(&author, &exporter, fits.get(..first).unwrap_or_default());
    let deployment = Deployment {
        hosts: fits,
        reached: first,
        wave,
        tolerated: wish.tolerated,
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
    let spec = exporter.spec_as().map_err(|error| Problem::internal(error.to_string()))?;
    Ok((exporter, spec))
}

/// The hosts that are wanted and do not have it.
fn chosen(deps: &Deps, spec: &Exporter, wish: &DeploymentWish) -> Result<Vec<Resource>, Problem> {
    let state = deps.unconfined_state();
    let unknown = wish.hosts.iter().enumerate();
    let unknown = unknown.filter(|(_, name)| state.get(Kind::Host, name).is_none());
    let mut wrong: Vec<ProblemItem> = unknown
        .map(|(at, name)| {
            let shown: String = name.chars().take(80).collect();
            ProblemItem::new(
                format!("hosts/{at}"),
                "WK-1010",
                format!("there is no host `{shown}`"),
            )
        })
        .collect();
    wrong.extend(wish.matchers.iter().enumerate().filter_map(|(at, text)| {
        let error = Matcher::parse(text).err()?;
        Some(ProblemItem::new(format!("matchers/{at}"), "WK-1021", error.to_string()))
    }));
    if !wrong.is_empty() {
        return Err(Problem::invalid(wrong));
    }
    let wanted =
        Exporter { hosts: wish.hosts.clone(), matchers: wish.matchers.clone(), ..spec.clone() };
    let (wanted, there) = (Choice::of(&wanted), Choice::of(spec));
    let hosts = state.of(Kind::Host).filter(|host| wanted.takes(host) && !there.takes(host));
    Ok(hosts.cloned().collect())
}

fn refuse_obstacles(hosts: &[DeploymentHost], wish: &DeploymentWish) -> Result<(), Problem> {
    if !hosts.iter().any(|host| host.wave.is_some()) {
        let message = "no host is left that could run it and does not yet";
        return Err(Problem::invalid(vec![ProblemItem::new("hosts", "WK-1005", message)]));
    }
    let item = |host: &DeploymentHost| {
        let obstacle = host.obstacles.first()?;
        Some(ProblemItem::new(format!("hosts/{}", host.host), "WK-1005", &obstacle.message))
    };
    let wrong: Vec<ProblemItem> = hosts.iter().filter_map(item).collect();
    if wrong.is_empty() || wish.leave_out { Ok(()) } else { Err(Problem::invalid(wrong)) }
}

/// The exporter on these hosts, too, if nobody changes it meanwhile.
fn on(author: &Author, exporter: &Resource, hosts: &[Name]) -> Request {
    let Resource { kind, name, labels, spec, revision, .. } = exporter.clone();
    let declared = Declared { kind, name, labels, spec: with_hosts(&spec, hosts) };
    let put = Put { expect: Expect::Revision(revision), ..Put::new(declared) };
    let why = format!("deployed to {} hosts", hosts.len());
    Request { puts: vec![put], ..author.request(&why) }
}

/// How an exporter comes to more hosts.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
pub struct ObservedDeployment {
    /// How far it is.
    phase: Phase,
    /// So many hosts have been told to run it.
    reached: usize,
    /// All that are to run it.
    total: usize,
    /// When the last wave began, or it was stopped or resumed; RFC 3339.
    since: String,
    /// Who wanted it.
    by: String,
}

/// All that there are, by exporter.
pub(super) fn all(deps: &Deps) -> Result<BTreeMap<String, ObservedDeployment>, StoreError> {
    let rows = deps.store.rows(Space::Deployment, b"", ROWS)?.into_iter();
    let deployment = |key: &[u8], row: &[u8]| {
        let it: Deployment = serde_json::from_slice(row).ok()?;
        let (total, since) = (it.hosts.len(), it.since.to_string());
        let Deployment { phase, reached, by, .. } = it;
        Some((
            str::from_utf8(key).ok()?.to_owned(),
            ObservedDeployment { phase, reached, total, since, by },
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

/// Stop a deployment, go on with it, or undo it.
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
    // It may have gone on with another node.
    deps.store.barrier(WRITE_DEADLINE).await?;
    let (exporter, _) = exporter(&deps, &name)?;
    let missing = || Problem::missing(format!("deployment of exporter/{name}"));
    let (revision, deployment) = row(&deps, &name)?.ok_or_else(missing)?;
    let phase = match action.as_str() {
        "stop" => Phase::Stopped,
        "resume" => Phase::Going,
        "undo" => {
            change::submit(&deps, &author, undone(&author, &exporter, &deployment)).await?;
            return Ok(StatusCode::NO_CONTENT);
        }
        _ => return Err(Problem::missing("such action; there are stop, resume and undo")),
    };
    if deployment.phase == Phase::Done {
        let detail = format!("exporter/{name} is on all of its hosts already");
        return Err(Problem::new(StatusCode::CONFLICT, "WK-2008", detail));
    }
    let next = Deployment { phase, since: now(), ..deployment };
    let same = Precondition::Row(Space::Deployment, name.clone().into(), Some(revision));
    let note = author.identity.note(Verb::Change).about(exporter.key().to_string());
    let changes = vec![put(&name, &next)?, (&note).into()];
    let why = format!("deployment: {action}");
    deps.write(&author.identity.actor, &why, vec![same], changes).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Takes an exporter from all hosts that it was deployed to, also from those that it has yet to reach: a wave
/// may have come in between.
fn undone(author: &Author, exporter: &Resource, deployment: &Deployment) -> Request {
    let mut request = author.request("deployment undone");
    let Resource { kind, name, labels, spec, revision, .. } = exporter.clone();
    let (key, expect) = (exporter.key(), Expect::Revision(revision));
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
