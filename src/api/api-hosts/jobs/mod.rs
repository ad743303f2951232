//! Jobs that report: `/ping/KEY`, `/push/…`, and `GET /api/v1/jobs/{name}/status`.

mod command;
mod ping;
mod push;
mod rate_limit;

use axum::Json;
use serde::{Deserialize, Serialize};
use std::{collections::HashMap, fmt::Write as _};
use watchkeep_access::{Identity, Policy};
use watchkeep_admission::authorize::may_touch;
use watchkeep_job::{JobState, Report};
use watchkeep_model::{
    Kind, Name, Resource, cluster::DeclaredState, job::is_sender, monitor::Paused,
};
use watchkeep_notify::content::link::portal;
use watchkeep_web::{
    deps::Deps,
    error::Problem,
    extract::{Path, ScopedDeps},
    router::GuardedRouter,
    routes,
};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Read(Kind::Job), routes!(job_status)).add_all(&[ping::routes, push::routes])
}

/// What a job has reported. Times are RFC 3339.
#[derive(Debug, Serialize, Deserialize, utoipa::ToSchema)]
pub struct JobStatus {
    /// The URL that the job calls; only for clients that may change the job. Every node accepts it.
    pub address: Option<String>,
    /// A shell command that reports a success; only with `address`, and not for a sender.
    pub command: Option<String>,
    /// It pushes metrics: below `address`, to `/write` or `/metrics/job/NAME`.
    pub sender: bool,
    /// A sender's token; only for clients that may change it.
    pub token: Option<String>,
    /// When the next run is due, without the grace time.
    pub due: String,
    /// When it becomes late: the end of the grace time, extended by outages of the cluster.
    pub deadline: String,
    /// A report is overdue.
    pub late: bool,
    /// Its monitor is paused, so runs that fall due are skipped.
    pub paused: bool,
    /// It has neither failed nor is it late, but an outage of the cluster may have lost its report.
    pub report_may_be_lost: bool,
    /// The start of the oldest run that has not ended.
    pub running_since: Option<String>,
    /// The last run that ended.
    pub last: Option<JobReport>,
    /// How long that took, if it reported its start.
    pub duration_ms: Option<u64>,
    pub last_success: Option<String>,
    /// The last run that failed, without its output.
    pub last_failure: Option<JobReport>,
    /// The last note, sent to `/log`. Of a sender: why its last refused push was refused.
    pub log: Option<JobReport>,
}

#[derive(Debug, Serialize, Deserialize, utoipa::ToSchema)]
pub struct JobReport {
    pub at: String,
    pub exit_code: u8,
    /// The body of the report.
    pub output: String,
}

impl From<Report> for JobReport {
    fn from(Report { at, exit_code, output, .. }: Report) -> Self {
        Self { at: at.to_string(), exit_code, output }
    }
}

/// The last run of a job, when the next is due, and its address.
#[utoipa::path(get, path = "/api/v1/jobs/{name}/status", tag = "observed",
    params(("name" = String, Path, description = "Name of the job")),
    responses((status = 200, description = "Its state", body = JobStatus)))]
async fn job_status(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Path(name): Path<String>,
) -> Result<Json<JobStatus>, Problem> {
    let visible = deps.state();
    let whole = deps.unconfined_state();
    let job = visible.get(Kind::Job, &name).ok_or_else(|| Problem::missing("job of this name"))?;
    let state = JobState::read(&deps.store, job)?;
    let state = state
        .ok_or_else(|| Problem::internal(format!("the schedule of {} is invalid", job.key())))?;
    let portal = portal(&whole, deps.node).unwrap_or_default();
    let sender = is_sender(&job.spec);
    let key = may_touch(&whole, &job.key(), &identity).is_ok().then(|| key(&deps, job));
    let address = |key: &String| {
        if sender { format!("{portal}/push") } else { format!("{portal}/ping/{key}") }
    };
    let certificate = deps.installer.cluster_certificate();
    let own = whole.members.get(&deps.node).zip(certificate.as_ref());
    Ok(Json(JobStatus {
        address: key.as_ref().map(address),
        command: key.as_ref().filter(|_| !sender).map(|key| command::line(&portal, own, key)),
        sender,
        token: key.filter(|_| sender),
        due: state.timing.due.to_string(),
        deadline: state.timing.deadline.to_string(),
        late: state.timing.is_late,
        paused: Paused::of(&whole).contains(&format!("job:{}", job.name)),
        report_may_be_lost: state.is_unknown(),
        running_since: state.running_since.map(|at| at.to_string()),
        last: state.last.map(JobReport::from),
        duration_ms: state.duration_ms,
        last_success: state.last_success.map(|at| at.to_string()),
        last_failure: state.last_failure.map(JobReport::from),
        log: state.log.map(JobReport::from),
    }))
}

struct JobsByKey(HashMap<String, Name>);

fn find<'s>(deps: &Deps, state: &'s DeclaredState, wanted: &str) -> Option<&'s Resource> {
    let index = |_: Option<&JobsByKey>| {
        JobsByKey(state.of(Kind::Job).map(|job| (key(deps, job), job.name.clone())).collect())
    };
    state.get(
        Kind::Job,
        state.cached(&[Kind::Job], index).0.get(&wanted.to_ascii_lowercase())?.as_str(),
    )
}

/// A job's secret key, in the form of a UUID, which Healthchecks' clients expect. It is derived, so it is in no export
/// or history, and survives a restore. It depends on the project, so a job that moves to another one gets a new key.
fn key(deps: &Deps, job: &Resource) -> String {
    let project = &job.spec["project"];
    let generation = job.spec["generation"].as_u64().unwrap_or(0);
    let bytes = deps.data_key.derive(&format!("job/{project}/{}/{generation}", job.name));
    let mut text = String::new();
    for (at, byte) in bytes.expose().iter().take(16).enumerate() {
        let _ = write!(text, "{}{byte:02x}", if matches!(at, 4 | 6 | 8 | 10) { "-" } else { "" });
    }
    text
}
