//! TTL checks: a service reports its own status, and a report is valid until the TTL expires.
//!
//! Checks that a Consul would run (HTTP, TCP) are not run here: Prometheus scrapes the service.

use super::services::is_in_service;
use bytes::Bytes;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use watchkeep_model::{Kind, UnixMs, cluster::DeclaredState};
use watchkeep_store::command::{Change, Space};
use watchkeep_web::{deps::Deps, error::Problem};

/// The prefix of their row keys.
const KEY_PREFIX: &str = "check/";
/// An upper bound that is never reached.
const MAX_ROWS: usize = 100_000;
/// Rows per read for one target; most targets have one check.
const ROWS_PER_READ: usize = 4;

/// The status of a check, best first.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, utoipa::ToSchema,
)]
#[serde(rename_all = "lowercase")]
#[schema(as = CheckStatus)]
pub(super) enum Status {
    /// The service works. Level 4.
    Passing,
    /// The service needs attention. Level 4.
    Warning,
    /// The service fails, or its TTL has expired. Level 4.
    Critical,
}

/// A check with its latest report.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Check {
    /// The display name. Level 4.
    pub(super) name: String,
    /// How long a report is valid, in milliseconds. Level 4.
    pub(super) ttl_ms: u64,
    /// The reported status. Level 4.
    pub(super) status: Status,
    /// The reported text. Level 4.
    pub(super) output: String,
    /// The time of the report. Level 4.
    pub(super) at: UnixMs,
}

impl Check {
    /// The status at `now`: critical once the TTL has expired.
    pub(super) fn status_at(&self, now: UnixMs) -> Status {
        let is_old = now.0.saturating_sub(self.at.0) > self.ttl_ms;
        if is_old { Status::Critical } else { self.status }
    }

    /// When the TTL expires; `None` if it already has.
    pub(super) fn ends(&self, now: UnixMs) -> Option<UnixMs> {
        let end = UnixMs(self.at.0.saturating_add(self.ttl_ms).saturating_add(1));
        (end > now).then_some(end)
    }

    /// Whether a report repeats the stored one in the first third of its TTL, and so is not worth a write.
    pub(super) fn is_redundant(&self, status: Status, output: &str, now: UnixMs) -> bool {
        let is_fresh = now.0.saturating_sub(self.at.0) < self.ttl_ms / 3;
        is_fresh && self.status == status && self.output == output
    }
}

/// The checks of one target, by id.
pub(super) type Checks = BTreeMap<String, Check>;

/// All checks by the name of their target.
pub(super) fn all(deps: &Deps) -> Result<BTreeMap<String, Checks>, Problem> {
    let mut all: BTreeMap<String, Checks> = BTreeMap::new();
    for (key, _, row) in deps.store.rows(Space::Discovery, KEY_PREFIX.as_bytes(), MAX_ROWS)? {
        if let (Some((target, id)), Ok(check)) = (split_key(&key), serde_json::from_slice(&row)) {
            all.entry(target.to_owned()).or_default().insert(id.to_owned(), check);
        }
    }
    Ok(all)
}

/// The checks of one service by target name, and the index of their last change. Reads no other checks.
pub(super) fn of_service(
    deps: &Deps,
    service: &str,
    state: &DeclaredState,
) -> Result<(BTreeMap<String, Checks>, u64), Problem> {
    let mut all = BTreeMap::new();
    let mut index = 0;
    for target in state.of(Kind::Target).filter(|target| is_in_service(target, service)) {
        let (checks, last) = of_target(deps, target.name.as_str())?;
        index = index.max(last);
        if !checks.is_empty() {
            all.insert(target.name.to_string(), checks);
        }
    }
    Ok((all, index))
}

/// The checks of one target, and the index of their last change.
pub(super) fn of_target(deps: &Deps, target: &str) -> Result<(Checks, u64), Problem> {
    let mut checks = Checks::new();
    let mut index = 0;
    let mut start = key(target, "").to_vec();
    loop {
        let rows = deps.store.rows(Space::Discovery, &start, ROWS_PER_READ)?;
        let n_rows = rows.len();
        let own = rows
            .into_iter()
            .take_while(|(key, ..)| split_key(key).is_some_and(|(other, _)| other == target));
        let mut n_own = 0;
        for (key, revision, row) in own {
            n_own += 1;
            index = index.max(revision.0);
            if let (Some((_, id)), Ok(check)) = (split_key(&key), serde_json::from_slice(&row)) {
                checks.insert(id.to_owned(), check);
            }
            start = [&key[..], &[0]].concat();
        }
        if n_own < n_rows || n_rows < ROWS_PER_READ {
            return Ok((checks, index));
        }
    }
}

/// Whether a row is a check of a target of `service`.
pub(super) fn is_of_service(key: &[u8], service: &str, state: &DeclaredState) -> bool {
    let target = split_key(key).and_then(|(target, _)| state.get(Kind::Target, target));
    target.is_some_and(|target| is_in_service(target, service))
}

/// Splits a row's key into the target and the check's id.
fn split_key(key: &[u8]) -> Option<(&str, &str)> {
    str::from_utf8(key).ok()?.strip_prefix(KEY_PREFIX)?.split_once('/')
}

/// One check of a target.
pub(super) fn one(deps: &Deps, target: &str, id: &str) -> Result<Option<Check>, Problem> {
    let row = deps.store.row(Space::Discovery, &key(target, id))?;
    Ok(row.and_then(|(_, row)| serde_json::from_slice(&row).ok()))
}

/// The change that stores a check.
pub(super) fn put(target: &str, id: &str, check: &Check) -> Result<Change, Problem> {
    let row = serde_json::to_vec(check).map_err(|error| Problem::internal(error.to_string()))?;
    Ok(Change::PutRow(Space::Discovery, key(target, id), row.into()))
}

/// The changes that replace a target's checks `known` by `wanted`.
pub(super) fn changes(
    target: &str,
    known: &Checks,
    wanted: &Checks,
) -> Result<Vec<Change>, Problem> {
    let mut changes = Vec::new();
    for id in known.keys().filter(|id| !wanted.contains_key(*id)) {
        changes.push(Change::DeleteRow(Space::Discovery, key(target, id)));
    }
    for (id, check) in wanted.iter().filter(|(id, check)| known.get(*id) != Some(*check)) {
        changes.push(put(target, id, check)?);
    }
    Ok(changes)
}

/// Deletes the checks of targets that were removed without being deregistered. Blocking: reads all checks.
pub(super) fn delete_orphans(deps: &Deps) -> Result<Vec<Change>, Problem> {
    // Read the checks first: a target is never written later than its checks, so none is taken for an orphan.
    let all = all(deps)?;
    let state = deps.unconfined_state();
    let gone = all.iter().filter(|(target, _)| state.get(Kind::Target, target).is_none());
    let rows = gone.flat_map(|(target, checks)| checks.keys().map(move |id| key(target, id)));
    Ok(rows.map(|key| Change::DeleteRow(Space::Discovery, key)).collect())
}

fn key(target: &str, id: &str) -> Bytes {
    format!("{KEY_PREFIX}{target}/{id}").into()
}
