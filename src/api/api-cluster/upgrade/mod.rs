//! `/api/v1/upgrade`: upgrades the binary or the programs of all nodes, shows the progress, and goes back.

pub(crate) mod view;

use axum::{body::Body, http::StatusCode};
use serde::{Deserialize, Serialize};
use view::{Upgrade, UpgradeBuild, current_upgrade};
use watchkeep_access::{Identity, Policy};
use watchkeep_base::clock::now;
use watchkeep_base::{disk, error_chain::ErrorChain, random};
use watchkeep_model::{
    audit::{Note, Verb},
    spec::RoleName,
};
use watchkeep_peer::blob;
use watchkeep_store::{
    WriteError,
    command::{Change, Precondition},
};
use watchkeep_upgrade::{
    Plan,
    files::StoredBinary,
    intake::{IntakeError, IntakeOptions},
    rows::{self, PlanOutcome},
};
use watchkeep_web::{
    deps::Deps,
    error::Problem,
    extract::{Json, Query, ScopedDeps, flag},
    listener::body::TooSlow,
    router::GuardedRouter,
    routes,
};

/// A binary with a bundle in it; no bundle reaches 4 GiB.
const MAX_BYTES: u64 = 5 << 30;

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router
        .add(Policy::Within(RoleName::Viewer), routes!(show_upgrade))
        .add(Policy::Role(RoleName::Admin), routes!(begin_upgrade, stop_upgrade))
        .add(Policy::Role(RoleName::Admin), routes!(take_upgrade_file))
}

/// A request to start an upgrade.
#[derive(Debug, Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct UpgradeWish {
    /// The SHA-256 of a binary that was uploaded to this node.
    #[serde(default)]
    sha256: Option<String>,
    /// Go back to the previous binary instead.
    #[serde(default)]
    back: bool,
    /// Replace nothing: every node only fetches the binary and tests that it runs there.
    #[serde(default)]
    rehearsal: bool,
}

#[derive(Debug, Default, Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct TakeQuery {
    /// `true`: programs of a bundle are only checked.
    rehearsal: Option<String>,
    /// `true`: also accepts versions older than the running ones.
    allow_older: Option<String>,
}

/// The contents of an uploaded file.
#[derive(Debug, Serialize, Deserialize, utoipa::ToSchema)]
pub struct UpgradeFile {
    /// A binary for this kind of machine. It is kept for a day, and does nothing by itself.
    pub binary: Option<UpgradeBuild>,
    /// Id of the key that has signed the bundle.
    pub signer: Option<String>,
    /// Programs of a bundle, as `NAME VERSION ARCH`.
    pub programs: Option<UpgradePrograms>,
}

/// What a bundle changes about the programs.
#[derive(Debug, Serialize, Deserialize, utoipa::ToSchema)]
pub struct UpgradePrograms {
    /// New: all nodes fetch them, and exchange one replica at a time.
    pub added: Vec<String>,
    /// Known already.
    pub present: Vec<String>,
    /// Programs that are older than the known versions, and are left out.
    pub older: Vec<String>,
}

/// The newest upgrade, and how far each node is.
#[utoipa::path(get, path = "/api/v1/upgrade", tag = "cluster",
    responses((status = 200, description = "The newest upgrade", body = Upgrade)))]
async fn show_upgrade(ScopedDeps(deps): ScopedDeps) -> Result<axum::Json<Upgrade>, Problem> {
    current_upgrade(&deps)
}

/// Upload a binary of Watchkeep, or a bundle of programs, which may include one. Programs are rolled out at once; a
/// binary waits for `POST /api/v1/upgrade`.
#[utoipa::path(post, path = "/api/v1/upgrade/file", tag = "cluster", params(TakeQuery),
    request_body(content((String = "application/octet-stream"))),
    responses((status = 200, description = "It is good", body = UpgradeFile)))]
async fn take_upgrade_file(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Query(query): Query<TakeQuery>,
    body: Body,
) -> Result<axum::Json<UpgradeFile>, Problem> {
    let options = IntakeOptions {
        rehearsal: flag("rehearsal", query.rehearsal.as_deref())?,
        allow_older: flag("allow_older", query.allow_older.as_deref())?,
    };
    let file = deps.upgrades.incoming().map_err(|error| refused(error.into()))?;
    let received = blob::receive(body, file.path(), MAX_BYTES).await.map_err(|error| {
        if TooSlow::is_in(&error) {
            let detail = "the file did not come in time";
            return Problem::new(StatusCode::REQUEST_TIMEOUT, "WK-2013", detail);
        }
        // An error without an OS code means that the body broke off.
        match error.raw_os_error() {
            None => Problem::malformed(error.to_string()),
            Some(_) => refused(error.into()),
        }
    })?;
    if received.1 > MAX_BYTES {
        let detail = "the file is larger than any binary or bundle";
        return Err(Problem::new(StatusCode::PAYLOAD_TOO_LARGE, "WK-2004", detail));
    }
    let taken = deps.upgrades.accept(file, received, options).await.map_err(refused)?;
    tracing::info!(actor = identity.actor, ?taken, "a file for an upgrade");
    let signer = taken.programs.as_ref().and_then(|programs| programs.signer.clone());
    Ok(axum::Json(UpgradeFile {
        binary: taken.binary.as_ref().map(|known| UpgradeBuild::from(&known.build)),
        signer,
        programs: taken.programs.map(|report| UpgradePrograms {
            added: report.added,
            present: report.present,
            older: report.older,
        }),
    }))
}

/// Replace the binary on all nodes, one after the other, or go back to the previous one.
#[utoipa::path(post, path = "/api/v1/upgrade", tag = "cluster", request_body = UpgradeWish,
    responses((status = 202, description = "It has begun", body = Upgrade)))]
async fn begin_upgrade(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Json(request): Json<UpgradeWish>,
) -> Result<(StatusCode, axum::Json<Upgrade>), Problem> {
    let (unchanged, last) = rows::plan(&deps.store)?;
    let StoredBinary { build: to, signer } = wanted(&deps, &request, last.as_ref())?;
    if let Some(plan) = last.as_ref().filter(|plan| plan.end.is_none()) {
        if plan.to == to && plan.rehearsal == request.rehearsal {
            return Ok((StatusCode::ACCEPTED, current_upgrade(&deps)?));
        }
        let detail = format!("the upgrade to {} is not finished: stop it first", plan.to.version);
        return Err(conflict(detail));
    }
    let level = deps.state().meta.feature_level;
    if to.level < level {
        return Err(conflict(format!(
            "{} knows feature level {} at most, and the cluster is at {level}: no node can run it",
            to.version, to.level
        )));
    }
    let own = deps.upgrades.own().await.map_err(|error| refused(error.into()))?;
    // On a retry this node already runs the new binary, so keep the earlier binary to go back to.
    let keeps_fallback = request.rehearsal || own.sha256 == to.sha256;
    let back = if keeps_fallback { last.and_then(|last| last.back) } else { Some(own) };
    let provenance = signer.as_ref().map_or_else(
        || format!("sha256 {}, not signed", to.sha256),
        |signer| format!("sha256 {}, signed by {signer}", to.sha256),
    );
    let plan = Plan {
        id: format!("{:016x}", random::next_u64()),
        to,
        back,
        signer,
        rehearsal: request.rehearsal,
        by: identity.actor.clone(),
        at: now(),
        turn: None,
        end: None,
    };
    let version = &plan.to.version;
    let what = if request.rehearsal { "rehearsal" } else { "upgrade" };
    let note =
        Note { why: provenance, ..identity.note(Verb::Upgrade) }.about(format!("to {version}"));
    let mut changes = rows::forget_reports(&deps.store)?;
    changes.push(rows::put_plan(&plan).map_err(|error| Problem::internal(error.to_string()))?);
    changes.push((&note).into());
    write(&deps, &identity, &format!("{what} to {version}"), vec![unchanged], changes).await?;
    tracing::warn!(actor = identity.actor, version, sha256 = plan.to.sha256, what, "has begun");
    Ok((StatusCode::ACCEPTED, current_upgrade(&deps)?))
}

/// Stop the upgrade: nodes that run the new binary keep it, and no further node is upgraded. An upgrade that is
/// already stopped is deleted.
#[utoipa::path(delete, path = "/api/v1/upgrade", tag = "cluster",
    responses((status = 200, description = "Stopped", body = Upgrade)))]
async fn stop_upgrade(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
) -> Result<axum::Json<Upgrade>, Problem> {
    let (unchanged, last) = rows::plan(&deps.store)?;
    let Some(mut plan) = last else { return current_upgrade(&deps) };
    let version = plan.to.version.clone();
    let mut changes = match plan.end.as_ref().map(|end| end.done) {
        Some(true) => return current_upgrade(&deps),
        Some(false) => rows::forget(&deps.store)?,
        None => {
            let why = format!("by {}", identity.actor);
            plan.end = Some(PlanOutcome { at: now(), done: false, why });
            vec![rows::put_plan(&plan).map_err(|error| Problem::internal(error.to_string()))?]
        }
    };
    let note = Note { why: "stopped".into(), ..identity.note(Verb::Upgrade) };
    changes.push((&note.about(format!("to {version}"))).into());
    write(&deps, &identity, &format!("upgrade to {version} stopped"), vec![unchanged], changes)
        .await?;
    current_upgrade(&deps)
}

/// The requested binary.
fn wanted(
    deps: &Deps,
    request: &UpgradeWish,
    last: Option<&Plan>,
) -> Result<StoredBinary, Problem> {
    match (&request.sha256, request.back) {
        (Some(sha256), false) => deps
            .upgrades
            .known(sha256)
            .ok_or_else(|| Problem::missing("such binary on this node: send it the file first")),
        (None, true) => {
            let back = last.and_then(|last| last.back.clone());
            let back =
                back.ok_or_else(|| conflict("nothing is known that ran before".to_owned()))?;
            Ok(StoredBinary { build: back, signer: None })
        }
        _ => Err(Problem::malformed("say either `sha256` or `back`")),
    }
}

async fn write(
    deps: &Deps,
    identity: &Identity,
    why: &str,
    conditions: Vec<Precondition>,
    changes: Vec<Change>,
) -> Result<(), Problem> {
    match deps.write(&identity.actor, why, conditions, changes).await {
        Ok(_) => Ok(()),
        Err(WriteError::Precondition(_)) => {
            Err(conflict("somebody else has just begun or stopped an upgrade".to_owned()))
        }
        Err(error) => Err(error.into()),
    }
}

fn conflict(detail: String) -> Problem {
    Problem::new(StatusCode::CONFLICT, "WK-2042", detail)
}

/// The problem for a refused file.
fn refused(error: IntakeError) -> Problem {
    let status = match &error {
        IntakeError::Io(cause) if !disk::is_full(cause) => {
            return Problem::internal(ErrorChain(&error).to_string());
        }
        IntakeError::Io(_) => StatusCode::SERVICE_UNAVAILABLE,
        _ => StatusCode::UNPROCESSABLE_ENTITY,
    };
    Problem::new(status, "WK-2041", ErrorChain(&error).to_string())
}
