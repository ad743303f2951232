//! `/api/v1/exporters/{name}/renewal`: the rollout of a newer version of an exporter's program to the hosts that run
//! it. The leader starts the waves: see `agent::service`.

use super::{hosts::Reports, versions::version_problem};
use axum::http::StatusCode;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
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
    open::Open,
    router::GuardedRouter,
    routes,
};

/// An upper bound that is never reached.
const MAX_ROWS: usize = 10_000;

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Role(RoleName::Operator), routes!(steer_renewal))
}

/// The rollout of a newer version of an exporter's program.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ObservedRenewal {
    /// The new version.
    pub version: String,
    /// The version that hosts run until the rollout reaches them.
    pub before: String,
    #[schemars(with = "RenewalPhase")]
    pub phase: Open<RenewalPhase>,
    /// When the last wave began, or the rollout was stopped, resumed or rolled back; RFC 3339.
    pub since: String,
    /// Its progress; none after a rollback.
    pub waves: Option<Waves>,
    /// The hosts on which it fails, with their errors. Only for operators.
    pub failed: BTreeMap<String, String>,
}

/// The phase of a rollout.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum RenewalPhase {
    /// It is in progress.
    Going,
    /// Somebody has stopped it.
    Stopped,
    /// It failed, and all hosts run the previous version again.
    TakenBack,
}

/// The progress of a rollout.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Waves {
    /// The current wave, from 1.
    pub wave: usize,
    /// The number of waves.
    pub waves: usize,
    /// The number of hosts that run the new version.
    pub running: usize,
    /// The number of hosts that the waves have reached.
    pub reached: usize,
    /// The number of all its hosts.
    pub total: usize,
}

/// All rollouts, by program.
pub(super) fn all(
    deps: &Deps,
    reports: &Reports,
    reads_logs: bool,
) -> Result<BTreeMap<String, ObservedRenewal>, StoreError> {
    let state = deps.unconfined_state();
    let mut found = BTreeMap::new();
    for (key, _, row) in deps.store.rows(Space::Renewal, b"", MAX_ROWS)? {
        let Ok(program) = str::from_utf8(&key) else { continue };
        let Ok(renewal) = serde_json::from_slice::<VersionRollout>(&row) else { continue };
        let Some(mut rollout) = observed(&state, reports, program, renewal) else { continue };
        if !reads_logs {
            rollout.failed.clear();
        }
        found.insert(program.to_owned(), rollout);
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
        let phase = RenewalPhase::TakenBack.into();
        let since = at.to_string();
        return Some(ObservedRenewal { version, before, phase, since, waves: None, failed });
    };
    let (wave, waves) = next.wave();
    let Next { version, way: Deployment { hosts, reached, phase, since, .. } } = next;
    let exporters = state.of(Kind::Exporter).filter(|it| it.spec["program"] == program);
    let exporters: Vec<&str> = exporters.map(|it| it.name.as_str()).collect();
    let mut running = 0;
    let mut failed = BTreeMap::new();
    for name in hosts.iter().take(reached) {
        let stored = state.get(Kind::Host, name.as_str()).and_then(|host| reports.of(host));
        let report_of = |exporter: &&str| stored?.report.exporters.get(*exporter);
        let exporter_reports: Vec<&ExporterReport> =
            exporters.iter().filter_map(report_of).collect();
        match outcome_of(&exporter_reports, &version) {
            Outcome::Running => running += 1,
            Outcome::Pending => {}
            Outcome::Failing => {
                let error = exporter_reports.iter().find_map(|one| one.error.clone());
                failed.insert(name.to_string(), error.unwrap_or_default());
            }
        }
    }
    let phase = match phase {
        Phase::Stopped => RenewalPhase::Stopped,
        Phase::Going | Phase::Done => RenewalPhase::Going,
    };
    let waves = Some(Waves { wave, waves, running, reached, total: hosts.len() });
    Some(ObservedRenewal {
        version,
        before,
        phase: phase.into(),
        since: since.to_string(),
        waves,
        failed,
    })
}

/// Stop, resume or undo the rollout of a newer version.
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
    // Catch up: the leader may have started another wave.
    deps.store.barrier(WRITE_DEADLINE).await?;
    let shown: String = name.chars().take(80).collect();
    let state = deps.unconfined_state();
    let exporter = state.get(Kind::Exporter, &name);
    let exporter = exporter.ok_or_else(|| Problem::missing(format!("exporter/{shown}")))?;
    let spec: &Exporter =
        exporter.try_spec().map_err(|error| Problem::internal(error.to_string()))?;
    let program = spec.program.clone();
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
            let (_, left) =
                versions::plan_change(&deps.store, &program, &goal).map_err(version_problem)?;
            let why = format!("{program} {} instead of {}", renewal.steady, next.version);
            (VersionRollout::settled(renewal.steady), left, why, Verb::BundleBack)
        }
        _ => return Err(Problem::missing("such action; there are stop, resume and undo")),
    };
    let row = serde_json::to_vec(&after).map_err(|error| Problem::internal(error.to_string()))?;
    changes.push(Change::PutRow(Space::Renewal, program.clone().into(), row.into()));
    let note = identity.note(verb).about(format!("component/{program}"));
    changes.push((&Note { why: why.clone(), ..note }).into());
    let unchanged = Precondition::Row(Space::Renewal, program.clone().into(), Some(revision));
    deps.write(&identity.actor, &why, vec![unchanged], changes).await?;
    Ok(StatusCode::NO_CONTENT)
}
