//! The addresses that jobs call, with Healthchecks' paths.

use super::{find, rate_limit::RateLimit};
use axum::{
    body::Body,
    extract::{RawQuery, State},
};
use futures_util::StreamExt as _;
use std::time::Duration;
use watchkeep_access::Policy;
use watchkeep_base::clock::now;
use watchkeep_job::{Event, MAX_OUTPUT_BYTES, RunId};
use watchkeep_model::job::is_sender;
use watchkeep_store::command::Command;
use watchkeep_web::{
    AppState,
    error::Problem,
    extract::{Path, ScopedDeps},
    router::GuardedRouter,
    routes,
};

/// Longer than a gap that the jobs' clock does not count as an outage.
const WRITE_DEADLINE: Duration = Duration::from_secs(25);
/// For one job on one node.
const REPORTS_A_MINUTE: u32 = 120;

pub(super) fn routes(router: GuardedRouter) -> GuardedRouter {
    router
        .add(Policy::Link, routes!(ping, post_ping))
        .add(Policy::Link, routes!(ping_event, post_ping_event))
}

/// Reports that a job has succeeded.
#[utoipa::path(get, path = "/ping/{key}", tag = "observed",
    params(("key" = String, Path, description = "From the job's `address`"),
        ("rid" = Option<String>, Query, description = "Id of the run, such as a UUID: the same in its start and its end")),
    responses((status = 200, description = "`OK`, once it is stored", body = String, content_type = "text/plain")))]
async fn ping(
    state: State<AppState>,
    deps: ScopedDeps,
    key: Path<String>,
    query: RawQuery,
) -> Result<&'static str, Problem> {
    post_ping(state, deps, key, query, Body::empty()).await
}

/// Reports that a job has succeeded, with its output.
#[utoipa::path(post, path = "/ping/{key}", tag = "observed",
    params(("key" = String, Path, description = "From the job's `address`"),
        ("rid" = Option<String>, Query, description = "Id of the run, such as a UUID: the same in its start and its end")),
    request_body(content = String, content_type = "text/plain", description = "The first 10,000 bytes are kept"),
    responses((status = 200, description = "`OK`, once it is stored", body = String, content_type = "text/plain")))]
async fn post_ping(
    state: State<AppState>,
    deps: ScopedDeps,
    Path(key): Path<String>,
    query: RawQuery,
    body: Body,
) -> Result<&'static str, Problem> {
    post_ping_event(state, deps, Path((key, "0".to_owned())), query, body).await
}

/// Reports a start, a failure, an exit code or a note.
#[utoipa::path(get, path = "/ping/{key}/{event}", tag = "observed",
    params(("key" = String, Path, description = "From the job's `address`"),
        ("rid" = Option<String>, Query, description = "Id of the run, such as a UUID: the same in its start and its end"),
        ("event" = String, Path, description = "`start`, `fail`, `log`, or an exit code from 0 to 255")),
    responses((status = 200, description = "`OK`, once it is stored", body = String, content_type = "text/plain")))]
async fn ping_event(
    state: State<AppState>,
    deps: ScopedDeps,
    path: Path<(String, String)>,
    query: RawQuery,
) -> Result<&'static str, Problem> {
    post_ping_event(state, deps, path, query, Body::empty()).await
}

/// Reports a start, a failure, an exit code or a note, with the job's output.
#[utoipa::path(post, path = "/ping/{key}/{event}", tag = "observed",
    params(("key" = String, Path, description = "From the job's `address`"),
        ("rid" = Option<String>, Query, description = "Id of the run, such as a UUID: the same in its start and its end"),
        ("event" = String, Path, description = "`start`, `fail`, `log`, or an exit code from 0 to 255")),
    request_body(content = String, content_type = "text/plain", description = "The first 10,000 bytes are kept"),
    responses((status = 200, description = "`OK`, once it is stored", body = String, content_type = "text/plain")))]
async fn post_ping_event(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    Path((key, event)): Path<(String, String)>,
    RawQuery(query): RawQuery,
    body: Body,
) -> Result<&'static str, Problem> {
    let at = now();
    let declared = deps.unconfined_state();
    let job = find(&deps, &declared, &key).filter(|job| !is_sender(&job.spec));
    let job = job.ok_or_else(|| Problem::missing("job with this address"))?;
    let event = Event::parse(&event).ok_or_else(|| {
        Problem::malformed(
            "the address may end in /start, /fail, /log, or an exit code from 0 to 255",
        )
    })?;
    state.cache::<RateLimit>().count(&job.name, REPORTS_A_MINUTE, at)?;
    // A malformed query string is no reason to refuse a report.
    let mut pairs = query.as_deref().unwrap_or_default().split('&');
    let run = pairs.find_map(|pair| RunId::parse(pair.strip_prefix("rid=")?));
    let output = output(body).await;
    let changes = watchkeep_job::run_changes(&deps.store, job, (event, run), at, output);
    let changes = changes.map_err(|error| Problem::internal(error.to_string()))?;
    let command = Command::new(format!("job/{}", job.name), "a job reports", Vec::new(), changes);
    let command = command.map_err(|error| Problem::internal(error.to_string()))?;
    // A task of its own, so that the write goes on if the client gives up during an election.
    let written =
        tokio::spawn(async move { deps.store.write(command, WRITE_DEADLINE).await }).await;
    written.map_err(|error| Problem::internal(error.to_string()))??;
    Ok("OK")
}

/// The report counts even if its body is too long or breaks off.
async fn output(body: Body) -> String {
    let mut chunks = body.into_data_stream();
    let mut kept = Vec::new();
    while let Some(Ok(chunk)) = chunks.next().await {
        kept.extend(chunk.iter().take(MAX_OUTPUT_BYTES - kept.len()));
    }
    String::from_utf8_lossy(&kept).into_owned()
}
