//! `PUT /api/v1/hosts?source=…`, and the same for targets, rule groups and dashboards: another system, or the centre of
//! this cluster, sends its whole list from time to time. Sending the same list again changes nothing, changes by users
//! are kept, and a list that would remove too many objects is held and changes nothing.

use axum::{
    extract::{FromRequest as _, State},
    http::StatusCode,
};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use std::collections::BTreeMap;
use watchkeep_access::{
    Identity, Policy,
    policy::{self, Ownership},
};
use watchkeep_admission::{
    Put,
    authorize::plain_jobs,
    kept_fault::{self, KeptFault},
    sync::{CONFINED_PREFIX, Changes, SourceObject, SyncRecord, changes, may_remove},
    sync_export::{self, SourceRecord},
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
    change::{self, Author},
    deps::{Deps, WRITE_DEADLINE, off_runtime},
    error::Problem,
    extract::{Large, Query, ScopedDeps, flag},
    router::GuardedRouter,
    routes,
};
use watchkeep_web_alerts::apply::{self, Applied, BATCH_LIMIT_BYTES};

/// The records of a list are written in chunks of this size, so that each write meets its deadline.
const ROWS_PER_WRITE: usize = 5_000;

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    // Sending the complete list of a kind needs the right to see all of its objects.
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
    /// The sender's name, such as `cmdb`. Each source has its own list.
    source: String,
    /// `true`: removes the objects that the source listed before and no longer lists.
    #[serde(default)]
    prune: Option<String>,
    /// `true`: the source takes over the listed objects that exist but are not its own, and overwrites the listed fields.
    #[serde(default)]
    adopt: Option<String>,
    /// The percentage of its objects that one list may remove; default 20. If it removes more, nothing is written.
    #[serde(default)]
    max_removed: Option<u8>,
    /// `true`: reports what would happen, and writes nothing.
    #[serde(default)]
    dry_run: Option<String>,
}

/// A source's complete list of one kind.
#[derive(Debug, Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct SaidList {
    /// In any order.
    items: Vec<SaidObject>,
}

/// An object in a source's list. Fields that it omits are left alone.
#[derive(Debug, Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct SaidObject {
    /// Unique in its kind.
    name: String,
    #[serde(default)]
    labels: Labels,
    /// Fields of its spec.
    #[serde(default)]
    #[schema(value_type = Object)]
    spec: Map<String, Value>,
}

/// The result of a list.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
pub(crate) struct Synced {
    /// The changes; none if the list matches what is declared.
    #[serde(flatten)]
    applied: Applied,
    /// Fields that users have changed and that are kept (`host/db-1/labels/environment`), and rule groups and dashboards
    /// that do not belong to the source (`rule-group/disks`).
    stays: Vec<String>,
    /// Listed hosts that have not enrolled. Their entries apply when the list is sent again after that.
    missing: Vec<String>,
    /// Listed objects that the source did not create, and so never deletes. `adopt=true` takes them over.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    not_owned: Vec<String>,
}

/// Takes over the labels and titles of hosts from another system. Hosts are created only by their agents. A host that
/// is no longer listed loses the source's values, and is not deleted.
#[utoipa::path(put, path = "/api/v1/hosts", tag = "sources", params(SyncQuery),
    request_body = SaidList,
    responses((status = 200, description = "Done, or what would be done", body = Synced)))]
async fn sync_hosts(
    state: State<AppState>,
    deps: ScopedDeps,
    identity: Identity,
    query: Query<SyncQuery>,
    request: axum::extract::Request,
) -> Result<axum::Json<Synced>, Problem> {
    sync(Kind::Host, state, deps, identity, query, request).await
}

/// Takes over targets from another system, and creates missing scrape jobs. The list of a confined client covers only
/// its projects.
#[utoipa::path(put, path = "/api/v1/targets", tag = "sources", params(SyncQuery),
    request_body = SaidList,
    responses((status = 200, description = "Done, or what would be done", body = Synced)))]
async fn sync_targets(
    state: State<AppState>,
    deps: ScopedDeps,
    identity: Identity,
    query: Query<SyncQuery>,
    request: axum::extract::Request,
) -> Result<axum::Json<Synced>, Problem> {
    sync(Kind::Target, state, deps, identity, query, request).await
}

/// Takes over rule groups from another system, or from the centre of this cluster. Those that a user has declared
/// here stay as they are.
#[utoipa::path(put, path = "/api/v1/rule-groups", tag = "sources", params(SyncQuery),
    request_body = SaidList,
    responses((status = 200, description = "Done, or what would be done", body = Synced)))]
async fn sync_rule_groups(
    state: State<AppState>,
    deps: ScopedDeps,
    identity: Identity,
    query: Query<SyncQuery>,
    request: axum::extract::Request,
) -> Result<axum::Json<Synced>, Problem> {
    sync(Kind::RuleGroup, state, deps, identity, query, request).await
}

/// Takes over dashboards from another system, or from the centre of this cluster. Those that a user has declared
/// here stay as they are.
#[utoipa::path(put, path = "/api/v1/dashboards", tag = "sources", params(SyncQuery),
    request_body = SaidList,
    responses((status = 200, description = "Done, or what would be done", body = Synced)))]
async fn sync_dashboards(
    state: State<AppState>,
    deps: ScopedDeps,
    identity: Identity,
    query: Query<SyncQuery>,
    request: axum::extract::Request,
) -> Result<axum::Json<Synced>, Problem> {
    sync(Kind::Dashboard, state, deps, identity, query, request).await
}

async fn sync(
    kind: Kind,
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Query(query): Query<SyncQuery>,
    request: axum::extract::Request,
) -> Result<axum::Json<Synced>, Problem> {
    let dry_run = flag("dry_run", query.dry_run.as_deref())?;
    let prune = flag("prune", query.prune.as_deref())?;
    let adopt = flag("adopt", query.adopt.as_deref())?;
    let source: Name = query.source.parse().map_err(|_| {
        Problem::bad_query("`source` must be a name like cmdb: a-z, 0-9, '.', '_' and '-'")
    })?;
    let (parts, body) = request.into_parts();
    let author = Author::of(identity, &parts)?;
    let request = axum::extract::Request::from_parts(parts, body);
    let Large(list) = Large::<SaidList>::from_request(request, &state).await?;
    // The source's last list may have been sent to another node.
    deps.store.barrier(WRITE_DEADLINE).await?;
    let writable = policy::writable(&author.identity.access, kind, Ownership::Projects);
    let compare = {
        let deps = deps.clone();
        let source = source.clone();
        move || Comparison::new(&deps, (&source, kind), &writable, list, prune, adopt)
    };
    let Comparison { scope_suffix, total, changes, mut rows, jobs, not_owned } =
        off_runtime(compare).await??;
    let about = format!("{} of {source}{scope_suffix}", kind.plural());
    let max_removed = query.max_removed.unwrap_or(Source::MAX_REMOVED);
    if !may_remove(changes.left_out, total, max_removed) {
        return Err(hold_list(&deps, &author, &about, (changes.left_out, total), dry_run).await?);
    }
    let is_held = |fault: &KeptFault| fault.code == HELD && fault.object == about;
    if kept_fault::all(&deps.store)?.0.iter().any(is_held) {
        rows.push(kept_fault::remove(HELD, &about));
    }
    let mut request = author.request(&format!("as {source} says"));
    request.is_discovery = true;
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
        for chunk in rows.chunks(ROWS_PER_WRITE) {
            deps.write(&author.identity.actor, &why, Vec::new(), chunk.to_vec()).await?;
        }
    }
    let index = outcome.written.as_ref().map(|written| written.index.to_string());
    Ok(axum::Json(Synced {
        applied: apply::applied(&deps, dry_run, index, outcome).await?,
        stays: changes.stays,
        missing: changes.missing.iter().map(Name::to_string).collect(),
        not_owned,
    }))
}

/// A list compared with the source's previous one and the declared state. Takes seconds for a hundred thousand objects.
struct Comparison {
    /// The client's projects, which tell the list from others of the same name; empty for an unconfined client.
    scope_suffix: String,
    /// The number of objects that the source had until now.
    total: usize,
    changes: Changes,
    /// The changes to the source's records, and to those of the sources that it adopts from.
    rows: Vec<Change>,
    /// Scrape jobs that its targets need.
    jobs: Vec<Put>,
    not_owned: Vec<String>,
}

impl Comparison {
    /// Blocking.
    fn new(
        deps: &Deps,
        (source, kind): (&Name, Kind),
        writable: &Projects,
        list: SaidList,
        prune: bool,
        adopt: bool,
    ) -> Result<Self, Problem> {
        let list = read(kind, list.items)?;
        let prefix = match writable.is_all() {
            true => rows::prefix(source, kind),
            false => format!("{CONFINED_PREFIX}{}", rows::prefix(source, kind)),
        };
        let mut records = rows::known(&deps.store, &prefix)?;
        let state = deps.unconfined_state();
        let scope_suffix = confine(writable, kind, &state, &mut records, &list)?;
        let mut adoptable = adoptable(kind, &state, &records, &list);
        let adopted = if adopt { std::mem::take(&mut adoptable) } else { BTreeMap::new() };
        let not_owned =
            adoptable.keys().filter(|_| kind != Kind::Host).map(Name::to_string).collect();
        let former_owners = sync_export::owners(&deps.store, kind, &adopted)?;
        records.extend(adopted.clone());
        let changes = changes(kind, &state, &records, &list, prune).with_adopted(adopted);
        let rows = rows::record_changes(&prefix, &changes.known);
        let rows = rows.map_err(|error| Problem::internal(error.to_string()))?;
        let rows = former_owners.into_iter().map(SourceRecord::delete).chain(rows).collect();
        let jobs = plain_jobs::missing(&state, &changes.puts);
        Ok(Self {
            scope_suffix,
            total: records.len() - changes.gone,
            changes,
            rows,
            jobs,
            not_owned,
        })
    }
}

/// The records with which the source would take over the listed objects that it did not create.
fn adoptable(
    kind: Kind,
    state: &DeclaredState,
    records: &BTreeMap<Name, SyncRecord>,
    list: &BTreeMap<Name, SourceObject>,
) -> BTreeMap<Name, SyncRecord> {
    let foreign = list.iter().filter(|(name, _)| records.get(*name).is_none_or(|it| !it.made));
    let adopted = foreign.filter_map(|(name, listed)| {
        let record = SyncRecord::adopting(
            state.get(kind, name.as_str())?,
            |label| listed.labels.contains_key(label),
            |field| listed.spec.contains_key(field),
        );
        Some((name.clone(), record))
    });
    adopted.collect()
}

/// Confines the comparison to the client's projects, since several projects may give their lists the same name.
/// Returns the suffix that tells this list from theirs.
fn confine(
    writable: &Projects,
    kind: Kind,
    state: &DeclaredState,
    records: &mut BTreeMap<Name, SyncRecord>,
    list: &BTreeMap<Name, SourceObject>,
) -> Result<String, Problem> {
    let Some(names) = writable.names() else { return Ok(String::new()) };
    let is_own = |project: Option<&Value>| {
        project.and_then(Value::as_str).is_some_and(|project| writable.holds(project))
    };
    records.retain(|_, it| is_own(it.said.spec.get("project")));
    let is_taken = |name: &&Name| {
        let existing = state.get(kind, name.as_str());
        existing.is_some_and(|existing| !is_own(existing.spec.get("project")))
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

/// Indexes the list by name. Host fields that only agents set are refused: they would look like a user's change.
fn read(kind: Kind, list: Vec<SaidObject>) -> Result<BTreeMap<Name, SourceObject>, Problem> {
    let mut read = BTreeMap::new();
    let mut errors = Vec::new();
    for (at, SaidObject { name, labels, spec }) in list.into_iter().enumerate() {
        let mut refuse = |field: &str, code: &str, message: String| {
            errors.push(ProblemItem::new(format!("items/{at}/{field}"), code, message));
        };
        let name: Name = match name.parse() {
            Ok(name) => name,
            Err(error) => {
                refuse("name", "WK-1004", error.to_string());
                continue;
            }
        };
        let agent_field = spec.keys().find(|field| kind == Kind::Host && *field != "title");
        if let Some(field) = agent_field {
            let message = "is said by the host's agent; leave it out".to_owned();
            refuse(&format!("spec/{field}"), "WK-1005", message);
        }
        if read.contains_key(&name) {
            refuse("name", "WK-1005", format!("{kind}/{name} is in the list twice"));
        }
        read.insert(name, SourceObject { labels, spec });
    }
    if errors.is_empty() { Ok(read) } else { Err(Problem::invalid(errors)) }
}

/// The problem for a held list. It is also stored as a fault of the cluster, since the sender may be a program.
async fn hold_list(
    deps: &Deps,
    author: &Author,
    about: &str,
    (gone, total): (usize, usize),
    dry_run: bool,
) -> Result<Problem, Problem> {
    let message = format!(
        "the new list of {about} leaves out {gone} of {total}, so nothing was changed. If that is right, send it \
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
