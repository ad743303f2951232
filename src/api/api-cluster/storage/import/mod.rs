//! `/api/v1/storage/import`: takes the blocks of an old Prometheus. `src/metrics/tsdb/DESIGN.md` has the reasons.

mod destination;
mod sink;

use axum::{body::Body, http::StatusCode};
use serde::{Deserialize, Serialize};
use sink::{ReceivedFile, Sink};
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_access::{Identity, Policy};
use watchkeep_base::disk;
use watchkeep_health::monitor::record::history_imported;
use watchkeep_model::{Kind, audit::Verb, spec::RoleName};
use watchkeep_peer::blob;
use watchkeep_render::thanos;
use watchkeep_tsdb::{
    block::{self, Meta},
    plan::Destination,
};
use watchkeep_web::{
    error::Problem,
    extract::{Json, Path, Query, ScopedDeps},
    router::GuardedRouter,
    routes,
};

/// The largest object that S3 takes in one request. Prometheus cuts chunk files at 512 MiB.
const MAX_FILE_BYTES: u64 = 5 << 30;

pub(super) fn routes(router: GuardedRouter) -> GuardedRouter {
    router
        .add(Policy::Role(RoleName::Admin), routes!(plan_block_import))
        .add(Policy::Role(RoleName::Admin), routes!(put_block_file, commit_block))
}

fn not_imported(error: impl ToString) -> Problem {
    Problem::new(StatusCode::SERVICE_UNAVAILABLE, "WK-2043", error.to_string())
}

fn check_id(id: &str) -> Result<(), Problem> {
    block::is_id(id).then_some(()).ok_or_else(|| Problem::malformed("the id of a block is a ULID"))
}

/// The blocks that a client has.
#[derive(Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct BlockImportRequest {
    /// The id of each block, with the ids in `compaction.sources` of its `meta.json`.
    blocks: BTreeMap<String, Vec<String>>,
    /// The project of series that no target or rule accounts for.
    #[serde(default)]
    project: Option<String>,
}

/// What a client needs to know before it sends blocks.
#[derive(Serialize, Deserialize, utoipa::ToSchema)]
pub struct BlockImportPlan {
    /// Retention, free room, and the project labels for old series.
    #[schema(value_type = Object)]
    pub destination: Destination,
    /// The blocks that the cluster has already.
    pub present: BTreeSet<String>,
}

/// Prepare an import of an old Prometheus' blocks; nothing is changed. `watchkeep storage import` is the client.
#[utoipa::path(post, path = "/api/v1/storage/import", tag = "cluster", request_body = BlockImportRequest,
    responses((status = 200, description = "What the cluster takes", body = BlockImportPlan)))]
async fn plan_block_import(
    ScopedDeps(deps): ScopedDeps,
    Json(request): Json<BlockImportRequest>,
) -> Result<axum::Json<BlockImportPlan>, Problem> {
    request.blocks.keys().try_for_each(|id| check_id(id))?;
    let state = deps.unconfined_state();
    if let Some(project) =
        request.project.as_deref().filter(|it| state.get(Kind::Project, it).is_none())
    {
        return Err(Problem::missing(format!(
            "project {}",
            project.chars().take(80).collect::<String>()
        )));
    }
    let sink = Sink::of(&deps).map_err(not_imported)?;
    let mut destination = destination::read(&deps, &sink).await.map_err(not_imported)?;
    destination.owners.fallback = request.project.map(|project| state.project_labels(&project));
    let present = sink.present(&deps, &request.blocks).await.map_err(not_imported)?;
    Ok(axum::Json(BlockImportPlan { destination, present }))
}

#[derive(Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub(crate) struct BlockFileQuery {
    /// `index`, or `chunks/000001` and so on.
    file: String,
}

/// Send one file of a block, of at most 5 GiB. Nothing reads it before the block is committed.
#[utoipa::path(put, path = "/api/v1/storage/import/{block}", tag = "cluster",
    params(("block" = String, Path, description = "The id of the block"), BlockFileQuery),
    request_body(content((String = "application/octet-stream"))),
    responses((status = 204, description = "It is stored")))]
async fn put_block_file(
    ScopedDeps(deps): ScopedDeps,
    Path(id): Path<String>,
    Query(BlockFileQuery { file: path }): Query<BlockFileQuery>,
    body: Body,
) -> Result<StatusCode, Problem> {
    check_id(&id)?;
    if !block::is_data_file(&path) {
        return Err(Problem::bad_query("`file` must be `index` or `chunks/NUMBER`"));
    }
    let sink = Sink::of(&deps).map_err(not_imported)?;
    let failed = |error| not_imported(format!("{path} was not received: {}", disk::advised(error)));
    let mut file = ReceivedFile::new(deps.blocks.local.incoming().map_err(failed)?);
    (file.sha256, file.bytes) =
        blob::receive(body, &file.path, MAX_FILE_BYTES).await.map_err(failed)?;
    if file.bytes > MAX_FILE_BYTES {
        return Err(Problem::new(
            StatusCode::PAYLOAD_TOO_LARGE,
            "WK-2004",
            "the file is larger than 5 GiB",
        ));
    }
    sink.put(&deps, &id, &path, &file).await.map_err(not_imported)?;
    Ok(StatusCode::NO_CONTENT)
}

#[derive(Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub(crate) struct BlockCommitQuery {
    /// Names a set of blocks that do not overlap in time: at most 32 letters, digits and hyphens.
    group: String,
}

/// Commit a block whose files were sent.
#[utoipa::path(post, path = "/api/v1/storage/import/{block}", tag = "cluster",
    params(("block" = String, Path, description = "The id of the block"), BlockCommitQuery),
    request_body(content = serde_json::Value, description = "Its `meta.json`; `thanos.files` lists the files"),
    responses((status = 204, description = "The block is imported")))]
async fn commit_block(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Path(id): Path<String>,
    Query(BlockCommitQuery { group }): Query<BlockCommitQuery>,
    Json(mut meta): Json<Meta>,
) -> Result<StatusCode, Problem> {
    check_id(&id)?;
    meta.check(&id).map_err(Problem::malformed)?;
    if !(1..=32).contains(&group.len())
        || !group.bytes().all(|it| it.is_ascii_alphanumeric() || it == b'-')
    {
        return Err(Problem::bad_query("`group` must be 1 to 32 letters, digits and hyphens"));
    }
    let sink = Sink::of(&deps).map_err(not_imported)?;
    meta.thanos.labels.clear();
    if let Sink::Replicas(nodes) = &sink {
        // Checked again, since such a block would cost Prometheus samples of its own.
        let limits = destination::of_replicas(&deps, nodes).await.map_err(not_imported)?;
        if limits.accepted_until.is_some_and(|until| meta.max_time > until) {
            return Err(Problem::new(
                StatusCode::CONFLICT,
                "WK-2043",
                "the block ends too recently; send it again in three hours",
            ));
        }
    } else {
        let origin = format!("{}/import-{group}", deps.unconfined_state().meta.cluster_id);
        meta.thanos.labels.insert(thanos::ORIGIN.to_owned(), origin);
        "bucket.upload".clone_into(&mut meta.thanos.source);
    }
    let note = identity.note(Verb::Change).about(format!("import of block {id}"));
    let mut changes: Vec<_> = history_imported(&deps.unconfined_state()).into_iter().collect();
    changes.push((&note).into());
    deps.write(&identity.actor, "block imported", Vec::new(), changes).await?;
    sink.commit(&deps, meta).await.map_err(not_imported)?;
    Ok(StatusCode::NO_CONTENT)
}
