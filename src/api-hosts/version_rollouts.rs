//! `/api/v1/exporters/{name}/renewal`: a newer version of an exporter's program on its way to the hosts that run it.
//! The leader goes on with it: see `agent::service`.

use super::{hosts::Reports, versions::no_way};
use axum::http::StatusCode;
use schemars::JsonSchema;
use serde::Serialize;
use std::collections::BTreeMap;
use watchkeep_access::{Identity, Policy};
use watchkeep_admission::versions::{self, Goal};
use watchkeep_base::clock::now;
use watchkeep_model::{
    Kind,
    audit::{Note, Verb},
    cluster::DeclaredState,
    deployment::{Deployment, Outcome, Phase},
    host::ExporterReport,
    spec::{Exporter, RoleName},
    version_rollout::{Failed, Next, VersionRollout, outcome_of},
};
use watchkeep_store::{
    StoreError,
    command::{Change, Precondition, Space},
};
use watchkeep_web::{
    deps::{Deps, WRITE_DEADLINE},
    error::Problem,
    extract::{Path, ScopedDeps},
    router::GuardedRouter,
    routes,
};

/// More than there ever are.
const ROWS: usize = 10_000;

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Role(RoleName::Operator), routes!(steer_renewal))
}

/// A newer version of an exporter's program, for all hosts that run the program.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
pub struct ObservedRenewal {
    /// The newer one.
    version: String,
    /// What hosts run until it has reached them.
    before: String,
    /// How far it is.
    phase: RenewalPhase,
    /// When the last wave began, or it was stopped, resumed or taken back; RFC 3339.
    since: String,
    /// Where it is; none once it was taken back.
    waves: Option<Waves>,
    /// Hosts on which it does not work, with what they say: for operators.
    failed: BTreeMap<String, String>,
}

/// How far a newer version is.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
enum RenewalPhase {
    /// It goes on by itself.
    Going,
    /// Somebody has stopped it.
    Stopped,
    /// It did not work: all hosts run the version before again.
    TakenBack,
}

/// Where a newer version is on its way.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, JsonSchema)]
struct Waves {
    /// The one that it is in, from 1 on.
    wave: usize,
    /// How many there are.
    waves: usize,
    /// So many hosts run it.
    running: usize,
    /// So many have been told to.
    reached: usize,
    /// All that are to run it.
    total: usize,
}

/// All that there are, by program.
pub(super) fn all(
    deps: &Deps,
    reports: &Reports,
    reads_logs: bool,
) -> Result<BTreeMap<String, ObservedRenewal>, StoreError> {
    let state = deps.unconfined_state();
    let mut found = BTreeMap::new();
    for (key, _, row) in deps.store.rows(Space::Renewal, b"", ROWS)? {
        let Ok(program) = str::from_utf8(&key) else { continue };
        let Ok(renewal) = serde_json::from_slice::<VersionRollout>(&row) else { continue };
        let Some(mut seen) = observed(&state, reports, program, renewal) else { continue };
        if !reads_logs {
            seen.failed.clear();
        }
        found.insert(program.to_owned(), seen);
    }
    Ok(found)
}

fn observed(
    state: &DeclaredState,
    reports: &Reports,
    program: &str,
    renewal: VersionRollout,
) -> Option<ObservedRenewal> {
    let before = renewal.steady;
    let Some(next) = renewal.next else {
        let Failed { version, at, hosts: failed } = renewal.failed?;
        let (phase, since) = (RenewalPhase::TakenBack, at.to_string());
        return Some(ObservedRenewal { version, before, phase, since, waves: None, failed });
    };
    let (wave, waves) = next.wave();
    let Next { version, way: Deployment { hosts, reached, phase, since, .. } } = next;
    let made = state.of(Kind::Exporter).filter(|it| it.spec["program"] == program);
    let made: Vec<&str> = made.map(|it| it.name.as_str()).collect();
    let (mut running, mut failed) = (0, BTreeMap::new());
    for name in hosts.iter().take(reached) {
        let kept = state.get(Kind::Host, name.as_str()).and_then(|host| reports.of(host));
        let said = |exporter: &&str| kept?.report.exporters.get(*exporter);
        let said: Vec<&ExporterReport> = made.iter().filter_map(said).collect();
        match outcome_of(&said, &version) {
            Outcome::Runs => running += 1,
            Outcome::Comes => {}
            Outcome::Fails => {
                let words = said.iter().find_map(|one| one.error.clone());
                failed.insert(name.to_string(), words.unwrap_or_default());
            }
        }
    }
    let phase = match phase {
        Phase::Stopped => RenewalPhase::Stopped,
        Phase::Going | Phase::Done => RenewalPhase::Going,
    };
    let waves = Some(Waves { wave, waves, running, reached, total: hosts.len() });
    Some(ObservedRenewal { version, before, phase, since: since.to_string(), waves, failed })
}

/// Stop a newer version on its way to hosts, go on with it, or take it back from all of them.
#[utoipa::path(post, path = "/api/v1/exporters/{name}/renewal/{action}", tag = "hosts",
    params(("name" = String, Path, description = "Name of an exporter that is made of the program"),
        ("action" = String, Path,
            description = "`stop`, `resume`, or `undo`: all hosts run the version before again")),
    responses((status = 204, description = "Done")))]
async fn steer_renewal(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Path((name, action)): Path<(String, String)>,
) -> Result<StatusCode, Problem> {
    // It may have gone on with another node.
    deps.store.barrier(WRITE_DEADLINE).await?;
    let shown: String = name.chars().take(80).collect();
    let state = deps.unconfined_state();
    let exporter = state.get(Kind::Exporter, &name);
    let exporter = exporter.ok_or_else(|| Problem::missing(format!("exporter/{shown}")))?;
    let spec: Exporter =
        exporter.spec_as().map_err(|error| Problem::internal(error.to_string()))?;
    let program = spec.program;
    let missing = || Problem::missing(format!("newer version of {program} on its way to hosts"));
    let (revision, row) =
        deps.store.row(Space::Renewal, program.as_bytes())?.ok_or_else(missing)?;
    let renewal: VersionRollout = serde_json::from_slice(&row).map_err(|_| missing())?;
    let mut next = renewal.next.clone().ok_or_else(missing)?;
    let (after, mut changes, why, verb) = match action.as_str() {
        "stop" | "resume" => {
            next.way.phase = if action == "stop" { Phase::Stopped } else { Phase::Going };
            next.way.since = now();
            let why = format!("{program} {}: {action}", next.version);
            (VersionRollout { next: Some(next), ..renewal }, Vec::new(), why, Verb::Change)
        }
        "undo" => {
            let goal = Goal::Version(renewal.steady.clone());
            let (_, left) = versions::plan_change(&deps.store, &program, &goal).map_err(no_way)?;
            let why = format!("{program} {} instead of {}", renewal.steady, next.version);
            (VersionRollout::settled(renewal.steady), left, why, Verb::BundleBack)
        }
        _ => return Err(Problem::missing("such action; there are stop, resume and undo")),
    };
    let row = serde_json::to_vec(&after).map_err(|error| Problem::internal(error.to_string()))?;
    changes.push(Change::PutRow(Space::Renewal, program.clone().into(), row.into()));
    let note = identity.note(verb).about(format!("component/{program}"));
    changes.push((&Note { why: why.clone(), ..note }).into());
    let same = Precondition::Row(Space::Renewal, program.clone().into(), Some(revision));
    deps.write(&identity.actor, &why, vec![same], changes).await?;
    Ok(StatusCode::NO_CONTENT)
}
