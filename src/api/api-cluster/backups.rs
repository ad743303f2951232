//! `/api/v1/backups`: lists the scheduled backups, and makes one on request.

use axum::http::StatusCode;
use serde::{Deserialize, Serialize};
use watchkeep_access::{Identity, Policy};
use watchkeep_backup::{
    job,
    schedule::{Backup, Schedule},
};
use watchkeep_base::clock::now;
use watchkeep_model::{audit::Verb, observed::Fault, spec::RoleName};
use watchkeep_web::{
    deps::Deps, error::Problem, extract::ScopedDeps, router::GuardedRouter, routes,
};

const FAILED: &str = "WK-3070";

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router
        .add(Policy::Role(RoleName::Viewer), routes!(list_backups))
        .add(Policy::Role(RoleName::Admin), routes!(back_up_now))
}

/// The backups on a schedule.
#[derive(Debug, Default, Serialize, Deserialize, utoipa::ToSchema)]
pub struct Backups {
    /// `nodes`, the path of a folder on each node, or `s3://ENDPOINT/BUCKET/PREFIX`; none = there is no schedule.
    pub place: Option<String>,
    /// When the next one is made, RFC 3339.
    pub next: Option<String>,
    /// Why the last attempt failed or was incomplete.
    pub failure: Option<String>,
    /// The retained backups, the newest first.
    pub items: Vec<BackupLine>,
}

/// A backup that was stored and read back.
#[derive(Debug, Serialize, Deserialize, utoipa::ToSchema)]
pub struct BackupLine {
    /// The name of its file.
    pub name: String,
    /// When it was made, RFC 3339.
    pub at: String,
    pub bytes: u64,
    /// Names of the nodes that have a copy; empty for a bucket.
    pub nodes: Vec<String>,
}

impl From<Schedule> for Backups {
    fn from(schedule: Schedule) -> Self {
        let line = |Backup { name, at, bytes, nodes }| BackupLine {
            name,
            at: at.to_string(),
            bytes,
            nodes,
        };
        Self {
            place: Some(schedule.place()),
            next: Some(schedule.next_attempt(now()).to_string()),
            failure: schedule.record.failure.map(|failure| failure.reason),
            items: schedule.record.backups.into_iter().map(line).collect(),
        }
    }
}

/// The backups that are kept, and when the next one is made.
#[utoipa::path(get, path = "/api/v1/backups", tag = "cluster",
    responses((status = 200, description = "As recorded", body = Backups)))]
async fn list_backups(ScopedDeps(deps): ScopedDeps) -> Result<axum::Json<Backups>, Problem> {
    Ok(axum::Json(Schedule::read(&deps.store)?.map(Backups::from).unwrap_or_default()))
}

/// Make a backup now, as the schedule would. It is stored and read back before the response.
#[utoipa::path(post, path = "/api/v1/backups", tag = "cluster",
    responses((status = 200, description = "It is the first of the items", body = Backups)))]
async fn back_up_now(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
) -> Result<axum::Json<Backups>, Problem> {
    let note = identity.note(Verb::SnapshotSave);
    // A task of its own: a client that leaves must not end it between the copies and their record.
    let outcome = tokio::spawn(async move { job::back_up(&deps.for_backups(), note).await }).await;
    let outcome = outcome.map_err(|error| Problem::internal(error.to_string()))?;
    let schedule =
        outcome.map_err(|error| Problem::new(StatusCode::CONFLICT, FAILED, error.to_string()))?;
    Ok(axum::Json(schedule.into()))
}

/// For the status, while the last attempt has failed.
pub(crate) fn fault(deps: &Deps) -> Option<Fault> {
    let failure = Schedule::read(&deps.store).ok()??.record.failure?;
    let code = FAILED.to_owned();
    let object = "backups".to_owned();
    Some(Fault { code, object, message: failure.reason, since: failure.since })
}
