//! `/api/v1/audit`: lists who did or tried what and from where, verifies the hash chain, and exports it.
//!
//! Invariant: a confined client sees only the records of objects that it may see, and no other objects in them. Records
//! about accounts and the cluster are for admins and for their own actor.

mod export;
mod filter;
pub(crate) mod line;

use filter::Filter;
pub(crate) use line::AuditLine;
use serde::{Deserialize, Serialize};
use watchkeep_access::{Identity, Policy, Visibility};
use watchkeep_model::{
    audit::{self, ChainError, Record, Walk},
    spec::RoleName,
};
use watchkeep_store::Store;
use watchkeep_web::{
    deps::WRITE_DEADLINE,
    error::Problem,
    extract::{Query, ScopedDeps},
    list,
    router::GuardedRouter,
    routes,
};

/// The most records that are scanned for one page. A narrow filter therefore gives a short page with a cursor.
const MAX_SCANNED: usize = 20_000;
/// Records read at once.
const ROWS_PER_READ: usize = 500;

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router
        .add(Policy::Within(RoleName::Viewer), routes!(audit))
        .add(Policy::Role(RoleName::Admin), routes!(verify_audit))
        .add(Policy::Role(RoleName::Admin), routes!(export::export_audit))
}

/// A page of the audit, newest first.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct AuditPage {
    /// Newest first.
    pub items: Vec<AuditLine>,
    /// Pass it as `cursor` for the next page; absent at the end of the retained audit. A page may be shorter than
    /// requested, or empty, and still have a next one.
    pub next: Option<String>,
}

#[derive(Debug, Default, Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct AuditQuery {
    /// Text anywhere in a record.
    q: Option<String>,
    /// Only by this account, `token/NAME` or `local/UID`.
    actor: Option<String>,
    /// Only this verb: `change`, `sign-in`, `token-make`, …
    verb: Option<String>,
    /// Only what changed objects of this kind.
    kind: Option<String>,
    /// Only what changed objects of this name.
    name: Option<String>,
    /// `done` or `refused`.
    outcome: Option<String>,
    /// Not before this time, RFC 3339.
    since: Option<String>,
    /// Before this time, RFC 3339.
    until: Option<String>,
    /// `next` of the previous page.
    cursor: Option<String>,
    /// Items per page, 1 to 1000.
    limit: Option<String>,
}

/// Who did, or tried, what: newest first.
#[utoipa::path(get, path = "/api/v1/audit", tag = "audit", params(AuditQuery),
    responses((status = 200, description = "Newest first", body = AuditPage)))]
async fn audit(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Query(query): Query<AuditQuery>,
) -> Result<axum::Json<AuditPage>, Problem> {
    let (_, limit) = list::window(query.limit.as_deref(), None)?;
    let before = query.cursor.as_deref().map(str::parse::<u64>).transpose();
    let before = before.map_err(|_| Problem::bad_query("`cursor` must be the `next` of a page"))?;
    let visibility = deps.visibility(&identity);
    let filter = Filter::of(query)?;
    let page =
        move || page(&deps.store, &filter, &Reader::of(&identity, visibility), before, limit);
    let page = tokio::task::spawn_blocking(page)
        .await
        .map_err(|error| Problem::internal(error.to_string()))??;
    Ok(axum::Json(page))
}

/// The client, and what it may see.
struct Reader {
    actor: String,
    is_admin: bool,
    visibility: Visibility,
}

impl Reader {
    fn of(identity: &Identity, visibility: Visibility) -> Self {
        let is_admin = identity.access.is_everywhere(RoleName::Admin);
        Self { actor: identity.actor.clone(), is_admin, visibility }
    }
}

fn page(
    store: &Store,
    filter: &Filter,
    reader: &Reader,
    mut before: Option<u64>,
    limit: usize,
) -> Result<AuditPage, Problem> {
    let mut items = Vec::new();
    let mut n_scanned = 0;
    loop {
        let rows = store.audit_before(before, ROWS_PER_READ)?;
        let is_last = rows.len() < ROWS_PER_READ;
        for row in rows {
            before = Some(row.seq);
            n_scanned += 1;
            let record = serde_json::from_str::<Record>(&row.text).ok();
            // Before confining, which is slow. Whoever sees a record sees its time.
            let record = record.filter(|it| filter.is_in_time(it.note.at));
            let line = record.and_then(|record| line::line(store, reader, row.hash, record));
            // Filter after confining, so that a filter cannot reveal hidden fields.
            items.extend(line.filter(|line| filter.matches(line)));
            if items.len() >= limit || n_scanned >= MAX_SCANNED {
                let next = before.filter(|before| *before > 1).map(|before| before.to_string());
                return Ok(AuditPage { items, next });
            }
        }
        if is_last {
            return Ok(AuditPage { items, next: None });
        }
    }
}

/// The result of verifying the audit's hash chain.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct Verified {
    /// Whether every record's hash follows from the previous one.
    pub ok: bool,
    /// The number of records that were verified.
    pub n_records: u64,
    /// The number of the first retained record.
    pub first: u64,
    /// The number of the last valid record.
    pub last: u64,
    pub head: String,
    /// The number of the first invalid record.
    pub broken: Option<u64>,
    /// Why it is invalid.
    pub reason: Option<String>,
}

/// Verify the responding node's audit, from its first to its newest record.
#[utoipa::path(get, path = "/api/v1/audit/verify", tag = "audit",
    responses((status = 200, description = "What was found", body = Verified)))]
async fn verify_audit(ScopedDeps(deps): ScopedDeps) -> Result<axum::Json<Verified>, Problem> {
    deps.store.barrier(WRITE_DEADLINE).await?;
    let store = deps.store.clone();
    let walked = tokio::task::spawn_blocking(move || walk(&store))
        .await
        .map_err(|error| Problem::internal(error.to_string()))??;
    Ok(axum::Json(walked))
}

fn walk(store: &Store) -> Result<Verified, Problem> {
    let ends = store.audit_ends()?;
    let mut walk = Walk::from(ends.anchor);
    let mut broken: Option<ChainError> = None;
    while broken.is_none() && walk.end().seq < ends.head.seq {
        let rows = store.audit_after(walk.end().seq, ROWS_PER_READ)?;
        if rows.is_empty() {
            let seq = walk.end().seq + 1;
            broken = Some(ChainError { seq, reason: "is missing".to_owned() });
        }
        broken =
            broken.or_else(|| rows.iter().find_map(|row| walk.step(&row.hash, &row.text).err()));
    }
    Ok(Verified {
        ok: broken.is_none(),
        n_records: walk.n_records(),
        first: ends.anchor.seq + 1,
        last: walk.end().seq,
        head: audit::hex(&walk.end().hash),
        broken: broken.as_ref().map(|broken| broken.seq),
        reason: broken.map(|broken| broken.reason),
    })
}
