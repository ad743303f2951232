//! `PUT /api/v1/hosts?source=…`, and the same for targets, rule groups and dashboards: what another system, or
//! the centre of this cluster, keeps, said anew as a whole from time to time. The same list changes nothing; what people changed stays; a list that would take
//! too much away takes nothing.

use axum::{
    extract::{FromRequest as _, State},
    http::StatusCode,
};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use std::collections::BTreeMap;
use watchkeep_access::{
    Identity, Policy,
    policy::{self, Belonging},
};
use watchkeep_admission::{
    Put,
    authorize::plain_jobs as brought_jobs,
    kept_fault::{self, KeptFault},
    sync::{Changes, SourceObject, SyncRecord, changes, may_remove},
};
use watchkeep_base::clock::now;
use watchkeep_discovery::rows::{self, HELD};
use watchkeep_model::{
    Kind, Name,
    cluster::DeclaredState,
    label::Labels,
    spec::{RoleName, Source},
};
use watchkeep_protocol::problem::ProblemItem;
use watchkeep_scope::Projects;
use watchkeep_store::command::Change;
use watchkeep_web::{
    AppState,
    apply::{self, Applied, BATCH_LIMIT_BYTES},
    change::{self, Author},
    deps::{Deps, WRITE_DEADLINE, off_runtime},
    error::Problem,
    extract::{Large, Query, ScopedDeps, flag},
    router::GuardedRouter,
    routes,
};

/// Before what is kept of lists that speak of some projects alone: a list of everything may be called like one of
/// them. Begins no name.
const OF_PROJECTS: &str = "projects:";
/// What is kept of a list is written in parts, each of which is in time.
const AT_ONCE: usize = 5_000;

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    // Whoever says what all there is sees all there is.
    let policy = Policy::Role(RoleName::Operator);
    router
        .add_large(policy, BATCH_LIMIT_BYTES, routes!(sync_hosts))
        .add_large(Policy::Write(Kind::Target), BATCH_LIMIT_BYTES, routes!(sync_targets))
        .add_large(policy, BATCH_LIMIT_BYTES, routes!(sync_rule_groups))
        .add_large(policy, BATCH_LIMIT_BYTES, routes!(sync_dashboards))
}

#[derive(Debug, Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub(crate) struct SyncQuery {
    /// Who says it: a name like `cmdb`. Each source has its own list.
    source: String,
    /// `true`: what the source said before and does not say now goes.
    #[serde(default)]
    prune: Option<String>,
    /// Percent of its objects that may go at once, 20 unless said otherwise. More than that, and nothing at
    /// all is written.
    #[serde(default)]
    max_removed: Option<u8>,
    /// `true`: says what would happen, writes nothing.
    #[serde(default)]
    dry_run: Option<String>,
}

/// All that a source keeps of a kind.
#[derive(Debug, Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct SaidList {
    /// In any order.
    items: Vec<SaidObject>,
}

/// An object as a source says it. What it leaves out it says nothing of.
#[derive(Debug, Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct SaidObject {
    /// Unique in its kind.
    name: String,
    /// Labels.
    #[serde(default)]
    labels: Labels,
    /// Fields of its spec.
    #[serde(default)]
    #[schema(value_type = Object)]
    spec: Map<String, Value>,
}

/// What became of a list.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
pub(crate) struct Synced {
    /// What changed. Nothing where the list is what is declared.
    #[serde(flatten)]
    applied: Applied,
    /// Fields that people have changed and that stay so: `host/db-1/labels/environment`; and rule groups and
    /// dashboards that are not the source's: `rule-group/disks`.
    stays: Vec<String>,
    /// Hosts whose agents have not enrolled: what is said of them counts once they have and it is said again.
    missing: Vec<String>,
}

/// Takes over the labels and titles of hosts from another system. Their agents make them; what is left out
/// loses what the system said of it, and stays a host.
#[utoipa::path(put, path = "/api/v1/hosts", tag = "sources", params(SyncQuery),
    request_body = SaidList,
    responses((status = 200, description = "Done, or what would be done", body = Synced)))]
async fn sync_hosts(
    state: State<AppState>,
    opened: ScopedDeps,
    identity: Identity,
    query: Query<SyncQuery>,
    request: axum::extract::Request,
) -> Result<axum::Json<Synced>, Problem> {
    sync(Kind::Host, state, opened, identity, query, request).await
}

/// Takes over targets from another system. Scrape jobs that are missing are made. Whoever is confined to some
/// projects says what those have.
#[utoipa::path(put, path = "/api/v1/targets", tag = "sources", params(SyncQuery),
    request_body = SaidList,
    responses((status = 200, description = "Done, or what would be done", body = Synced)))]
async fn sync_targets(
    state: State<AppState>,
    opened: ScopedDeps,
    identity: Identity,
    query: Query<SyncQuery>,
    request: axum::extract::Request,
) -> Result<axum::Json<Synced>, Problem> {
    sync(Kind::Target, state, opened, identity, query, request).await
}

/// Takes over rule groups from another system, or from the centre of this cluster. Those that somebody has
/// declared here stay as they are.
#[utoipa::path(put, path = "/api/v1/rule-groups", tag = "sources", params(SyncQuery),
    request_body = SaidList,
    responses((status = 200, description = "Done, or what would be done", body = Synced)))]
async fn sync_rule_groups(
    state: State<AppState>,
    opened: ScopedDeps,
    identity: Identity,
    query: Query<SyncQuery>,
    request: axum::extract::Request,
) -> Result<axum::Json<Synced>, Problem> {
    sync(Kind::RuleGroup, state, opened, identity, query, request).await
}

/// Takes over dashboards from another system, or from the centre of this cluster. Those that somebody has
/// declared here stay as they are.
#[utoipa::path(put, path = "/api/v1/dashboards", tag = "sources", params(SyncQuery),
    request_body = SaidList,
    responses((status = 200, description = "Done, or what would be done", body = Synced)))]
async fn sync_dashboards(
    state: State<AppState>,
    opened: ScopedDeps,
    identity: Identity,
    query: Query<SyncQuery>,
    request: axum::extract::Request,
) -> Result<axum::Json<Synced>, Problem> {
    sync(Kind::Dashboard, state, opened, identity, query, request).await
}

async fn sync(
    kind: Kind,
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Query(query): Query<SyncQuery>,
    request: axum::extract::Request,
) -> Result<axum::Json<Synced>, Problem> {
    let (dry_run, prune) =
        (flag("dry_run", query.dry_run.as_deref())?, flag("prune", query.prune.as_deref())?);
    let source: Name = query.source.parse().map_err(|_| {
        Problem::bad_query("`source` must be a name like cmdb: a-z, 0-9, '.', '_' and '-'")
    })?;
    let (parts, body) = request.into_parts();
    let author = Author::of(identity, &parts)?;
    let request = axum::extract::Request::from_parts(parts, body);
    let Large(list) = Large::<SaidList>::from_request(request, &state).await?;
    // Its last list may have gone to another node.
    deps.store.barrier(WRITE_DEADLINE).await?;
    let own = policy::writable(&author.identity.access, kind, Belonging::Projects);
    let compare = {
        let (deps, source) = (deps.clone(), source.clone());
        move || Compared::new(&deps, (&source, kind), &own, list, prune)
    };
    let Compared { whose, all, changes, mut rows, jobs } = off_runtime(compare).await??;
    let about = format!("{} of {source}{whose}", kind.plural());
    let most = query.max_removed.unwrap_or(Source::MAX_REMOVED);
    if !may_remove(changes.left_out, all, most) {
        return Err(held(&deps, &author, &about, (changes.left_out, all), dry_run).await?);
    }
    let is_held = |fault: &KeptFault| fault.code == HELD && fault.object == about;
    if kept_fault::all(&deps.store)?.0.iter().any(is_held) {
        rows.push(kept_fault::remove(HELD, &about));
    }
    let mut request = author.request(&format!("as {source} says"));
    request.puts = jobs;
    request.puts.extend(changes.puts);
    request.deletes = changes.deletes;
    request.rows.extend(rows.iter().cloned());
    let outcome = match dry_run {
        true => change::dry_run(&deps, &author, request).await?,
        false => change::submit(&deps, &author, request).await?,
    };
    if !dry_run && outcome.written.is_none() && !rows.is_empty() {
        let why = format!("as {source} says");
        for some in rows.chunks(AT_ONCE) {
            deps.write(&author.identity.actor, &why, Vec::new(), some.to_vec()).await?;
        }
    }
    let index = outcome.written.as_ref().map(|written| written.index.to_string());
    Ok(axum::Json(Synced {
        applied: apply::applied(&deps, dry_run, index, outcome).await?,
        stays: changes.stays,
        missing: changes.missing.iter().map(Name::to_string).collect(),
    }))
}

/// A list beside what is known and declared. Takes seconds where it has a hundred thousand objects.
struct Compared {
    /// Tells the list from those of others.
    whose: String,
    /// Objects of the source until now.
    all: usize,
    changes: Changes,
    /// What is to be known from now on.
    rows: Vec<Change>,
    /// Scrape jobs that its targets need.
    jobs: Vec<Put>,
}

impl Compared {
    /// Blocking.
    fn new(
        deps: &Deps,
        (source, kind): (&Name, Kind),
        own: &Projects,
        list: SaidList,
        prune: bool,
    ) -> Result<Self, Problem> {
        let list = read(kind, list.items)?;
        let prefix = match own.is_all() {
            true => rows::prefix(source, kind),
            false => format!("{OF_PROJECTS}{}", rows::prefix(source, kind)),
        };
        let mut known = rows::known(&deps.store, &prefix)?;
        let state = deps.unconfined_state();
        let whose = keep_to(own, kind, &state, &mut known, &list)?;
        let changes = changes(kind, &state, &known, &list, prune);
        let rows = rows::learnt(&prefix, &changes.known);
        let rows = rows.map_err(|error| Problem::internal(error.to_string()))?;
        let jobs = brought_jobs::missing(&state, &changes.puts);
        Ok(Self { whose, all: known.len() - changes.gone, changes, rows, jobs })
    }
}

/// Leaves to others what is theirs: several projects may call their lists alike. Gives what tells the list from
/// theirs.
fn keep_to(
    own: &Projects,
    kind: Kind,
    state: &DeclaredState,
    known: &mut BTreeMap<Name, SyncRecord>,
    list: &BTreeMap<Name, SourceObject>,
) -> Result<String, Problem> {
    let Some(names) = own.names() else { return Ok(String::new()) };
    let is_own = |project: Option<&Value>| {
        project.and_then(Value::as_str).is_some_and(|project| own.holds(project))
    };
    known.retain(|_, it| is_own(it.said.spec.get("project")));
    let is_taken = |name: &&Name| {
        let there = state.get(kind, name.as_str());
        there.is_some_and(|there| !is_own(there.spec.get("project")))
    };
    let refused = list.keys().filter(is_taken).map(|name| {
        let message = format!("another project has a {kind} of this name: choose another one");
        ProblemItem::new(format!("{kind}/{name}"), "WK-1005", message)
    });
    let refused: Vec<ProblemItem> = refused.collect();
    if !refused.is_empty() {
        return Err(Problem::invalid(refused));
    }
    let names: Vec<&str> = names.iter().map(String::as_str).collect();
    Ok(format!(" ({})", names.join(", ")))
}

/// The list by name. What only agents say of hosts is refused: it would be taken for somebody's change.
fn read(kind: Kind, list: Vec<SaidObject>) -> Result<BTreeMap<Name, SourceObject>, Problem> {
    let (mut read, mut wrong) = (BTreeMap::new(), Vec::new());
    for (at, SaidObject { name, labels, spec }) in list.into_iter().enumerate() {
        let mut refuse = |field: &str, code: &str, message: String| {
            wrong.push(ProblemItem::new(format!("items/{at}/{field}"), code, message));
        };
        let name: Name = match name.parse() {
            Ok(name) => name,
            Err(error) => {
                refuse("name", "WK-1004", error.to_string());
                continue;
            }
        };
        let not_its = spec.keys().find(|field| kind == Kind::Host && *field != "title");
        if let Some(field) = not_its {
            let message = "is said by the host's agent; leave it out".to_owned();
            refuse(&format!("spec/{field}"), "WK-1005", message);
        }
        if read.contains_key(&name) {
            refuse("name", "WK-1005", format!("{kind}/{name} is in the list twice"));
        }
        read.insert(name, SourceObject { labels, spec });
    }
    if wrong.is_empty() { Ok(read) } else { Err(Problem::invalid(wrong)) }
}

/// Says so, also to those who look at the cluster: whoever sent the list may be a program.
async fn held(
    deps: &Deps,
    author: &Author,
    about: &str,
    (gone, all): (usize, usize),
    dry_run: bool,
) -> Result<Problem, Problem> {
    let message = format!(
        "the new list of {about} leaves out {gone} of {all}, so nothing was changed. If that is right, send it \
         again with `max_removed=100`"
    );
    if !dry_run {
        let fault = KeptFault {
            code: HELD.to_owned(),
            object: about.to_owned(),
            message: message.clone(),
            since: now(),
            gone: true,
        };
        let fault = fault.put().map_err(|error| Problem::internal(error.to_string()))?;
        deps.write(&author.identity.actor, "a list was held", Vec::new(), vec![fault]).await?;
    }
    Ok(Problem::new(StatusCode::CONFLICT, HELD, message))
}
