//! Checks that services report themselves: they pass for as long as their time to live lasts.
//!
//! Checks that a Consul would run (HTTP, TCP) are not run here: Prometheus scrapes the service.

use super::services::is_in_service;
use bytes::Bytes;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use watchkeep_model::{Kind, UnixMs, cluster::DeclaredState};
use watchkeep_store::command::{Change, Space};
use watchkeep_web::{deps::Deps, error::Problem};

/// Where their rows begin.
const ROWS: &str = "check/";
/// More than there ever are.
const MOST: usize = 100_000;
/// Most targets have one.
const STRIDE: usize = 4;

/// How a service does, best first.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, utoipa::ToSchema,
)]
#[serde(rename_all = "lowercase")]
#[schema(as = CheckStatus)]
pub(super) enum Status {
    /// It does what it should. Level 4.
    Passing,
    /// Somebody should look. Level 4.
    Warning,
    /// It does not, or has said nothing for too long. Level 4.
    Critical,
}

/// A check as it was reported last.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Check {
    /// For people. Level 4.
    pub(super) name: String,
    /// For how long a report counts, in milliseconds. Level 4.
    pub(super) ttl_ms: u64,
    /// What was reported. Level 4.
    pub(super) status: Status,
    /// The same in words. Level 4.
    pub(super) output: String,
    /// When. Level 4.
    pub(super) at: UnixMs,
}

impl Check {
    /// How it is once its time may have run out.
    pub(super) fn status_at(&self, now: UnixMs) -> Status {
        let is_old = now.0.saturating_sub(self.at.0) > self.ttl_ms;
        if is_old { Status::Critical } else { self.status }
    }

    /// When its time will have run out; `None` = it has.
    pub(super) fn ends(&self, now: UnixMs) -> Option<UnixMs> {
        let end = UnixMs(self.at.0.saturating_add(self.ttl_ms).saturating_add(1));
        (end > now).then_some(end)
    }

    /// Whether a report says what is known already, well before the time runs out: not worth a write.
    pub(super) fn says_the_same(&self, status: Status, output: &str, now: UnixMs) -> bool {
        let is_fresh = now.0.saturating_sub(self.at.0) < self.ttl_ms / 3;
        is_fresh && self.status == status && self.output == output
    }
}

/// Those of one target, by their own ids.
pub(super) type Checks = BTreeMap<String, Check>;

/// All checks by the name of their target.
pub(super) fn all(deps: &Deps) -> Result<BTreeMap<String, Checks>, Problem> {
    let mut all: BTreeMap<String, Checks> = BTreeMap::new();
    for (key, _, row) in deps.store.rows(Space::Discovery, ROWS.as_bytes(), MOST)? {
        if let (Some((target, id)), Ok(check)) = (parts(&key), serde_json::from_slice(&row)) {
            all.entry(target.to_owned()).or_default().insert(id.to_owned(), check);
        }
    }
    Ok(all)
}

/// Those of one service by the name of their target, and the index of their last change: no others are read.
pub(super) fn of_service(
    deps: &Deps,
    service: &str,
    state: &DeclaredState,
) -> Result<(BTreeMap<String, Checks>, u64), Problem> {
    let (mut all, mut index) = (BTreeMap::new(), 0);
    for target in state.of(Kind::Target).filter(|target| is_in_service(target, service)) {
        let (checks, last) = of_target(deps, target.name.as_str())?;
        index = index.max(last);
        if !checks.is_empty() {
            all.insert(target.name.to_string(), checks);
        }
    }
    Ok((all, index))
}

/// Those of one target, and the index of their last change.
pub(super) fn of_target(deps: &Deps, target: &str) -> Result<(Checks, u64), Problem> {
    let (mut checks, mut index) = (Checks::new(), 0);
    let mut start = key(target, "").to_vec();
    loop {
        let rows = deps.store.rows(Space::Discovery, &start, STRIDE)?;
        let n_rows = rows.len();
        let own = rows
            .into_iter()
            .take_while(|(key, ..)| parts(key).is_some_and(|(other, _)| other == target));
        let mut n_own = 0;
        for (key, revision, row) in own {
            n_own += 1;
            index = index.max(revision.0);
            if let (Some((_, id)), Ok(check)) = (parts(&key), serde_json::from_slice(&row)) {
                checks.insert(id.to_owned(), check);
            }
            start = [&key[..], &[0]].concat();
        }
        if n_own < n_rows || n_rows < STRIDE {
            return Ok((checks, index));
        }
    }
}

/// Whether a row is a check of a target of `service`.
pub(super) fn is_of_service(key: &[u8], service: &str, state: &DeclaredState) -> bool {
    let target = parts(key).and_then(|(target, _)| state.get(Kind::Target, target));
    target.is_some_and(|target| is_in_service(target, service))
}

/// The target and the id of a check, of its row's key.
fn parts(key: &[u8]) -> Option<(&str, &str)> {
    str::from_utf8(key).ok()?.strip_prefix(ROWS)?.split_once('/')
}

/// One of a target.
pub(super) fn one(deps: &Deps, target: &str, id: &str) -> Result<Option<Check>, Problem> {
    let row = deps.store.row(Space::Discovery, &key(target, id))?;
    Ok(row.and_then(|(_, row)| serde_json::from_slice(&row).ok()))
}

/// The change that keeps one.
pub(super) fn put(target: &str, id: &str, check: &Check) -> Result<Change, Problem> {
    let row = serde_json::to_vec(check).map_err(|error| Problem::internal(error.to_string()))?;
    Ok(Change::PutRow(Space::Discovery, key(target, id), row.into()))
}

/// The changes by which a target has the checks `wanted` in place of `known`.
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

/// The changes that tidy up after targets that went without being deregistered. Blocking: reads all checks.
pub(super) fn left_behind(deps: &Deps) -> Result<Vec<Change>, Problem> {
    // In this order: a target comes no later than its checks.
    let (all, state) = (all(deps)?, deps.unconfined_state());
    let gone = all.iter().filter(|(target, _)| state.get(Kind::Target, target).is_none());
    let rows = gone.flat_map(|(target, checks)| checks.keys().map(move |id| key(target, id)));
    Ok(rows.map(|key| Change::DeleteRow(Space::Discovery, key)).collect())
}

fn key(target: &str, id: &str) -> Bytes {
    format!("{ROWS}{target}/{id}").into()
}
