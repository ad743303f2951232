//! Serves this node's program to agents, once an upgrade has installed it on all nodes.

use super::{
    files::OWN,
    host_waves::Audience,
    probe::ProbeReport,
    rows::{self, Build, Plan},
};
use axum::{
    Extension, Json, Router,
    body::Body,
    extract::State,
    http::{StatusCode, header},
    response::{IntoResponse as _, Response},
    routing::get,
};
use bytes::Bytes;
use futures_util::{Stream, StreamExt as _, stream};
use std::{fs::File, io, sync::Arc, time::Duration};
use tokio::{
    io::{AsyncRead, AsyncReadExt as _},
    sync::{Mutex, OnceCell, OwnedSemaphorePermit, Semaphore, mpsc},
    task::spawn_blocking,
    time::{Instant, timeout},
};
use tokio_util::io::ReaderStream;
use watchkeep_base::{clock::now_unix_ms, error_chain::ErrorChain};
use watchkeep_bundle::{embed, sum};
use watchkeep_model::{HostId, Revision, UnixMs, host::StoredHost};
use watchkeep_store::{Store, StoreError, command::Space};

/// `GET`: the [`Build`] that the host should run; no content if it should keep its current one.
pub(super) const PROGRAM: &str = "/host/v1/program";
/// `GET`: that program.
pub(super) const FILE: &str = "/host/v1/program/file";
/// Concurrent downloads; other hosts retry later.
const MAX_DOWNLOADS: usize = 4;
const CHUNK_BYTES: usize = 64 << 10;
/// A host that accepts no chunk for this long counts as gone.
const STALL_TIMEOUT: Duration = Duration::from_mins(1);
/// How long the audience is cached, since every host polls.
const CACHE_TTL: Duration = Duration::from_secs(10);
/// Effectively unlimited.
const MAX_HOSTS: usize = 100_000;

struct ForHosts {
    store: Store,
    /// Computed once: the running program does not change.
    own: OnceCell<Own>,
    permits: Arc<Semaphore>,
    /// Locked during a refresh, so that concurrent requests share it.
    cache: Mutex<Option<CachedAudience>>,
}

/// The hosts that may have a plan's program, as recently computed.
struct CachedAudience {
    plan: String,
    audience: Audience,
    at: Instant,
}

impl CachedAudience {
    fn is_valid_for(&self, plan: &Plan) -> bool {
        self.plan == plan.id && (self.audience == Audience::All || self.at.elapsed() < CACHE_TTL)
    }
}

struct Own {
    /// Checksum of the whole file, including any embedded bundle.
    whole: String,
    /// The program without the bundle.
    build: Build,
}

/// Routes for enrolled hosts.
pub fn routes(store: Store) -> Router {
    let permits = Arc::new(Semaphore::new(MAX_DOWNLOADS));
    let state =
        Arc::new(ForHosts { store, own: OnceCell::new(), permits, cache: Mutex::default() });
    Router::new().route(PROGRAM, get(program)).route(FILE, get(file)).with_state(state)
}

async fn program(
    State(state): State<Arc<ForHosts>>,
    Extension(host): Extension<HostId>,
) -> Response {
    match state.build_for(host).await {
        Ok(Some(build)) => Json(build).into_response(),
        Ok(None) => StatusCode::NO_CONTENT.into_response(),
        Err(error) => {
            tracing::warn!(error = format!("{error:#}"), "hosts are not told which program to run");
            StatusCode::INTERNAL_SERVER_ERROR.into_response()
        }
    }
}

async fn file(State(state): State<Arc<ForHosts>>) -> Response {
    let Ok(permit) = Arc::clone(&state.permits).try_acquire_owned() else {
        return StatusCode::SERVICE_UNAVAILABLE.into_response();
    };
    let Ok(Some(build)) = state.build().await else {
        return StatusCode::NOT_FOUND.into_response();
    };
    let own = match tokio::fs::File::open(OWN).await {
        Ok(own) => own,
        Err(error) => {
            tracing::warn!(error = %ErrorChain(&error), "hosts do not get the program");
            return StatusCode::INTERNAL_SERVER_ERROR.into_response();
        }
    };
    let chunks = chunks(own.take(build.size), permit);
    ([(header::CONTENT_LENGTH, build.size)], Body::from_stream(chunks)).into_response()
}

/// Streams a file in chunks. The permit is released after the last chunk, on disconnect, or when the host stalls: TCP
/// alone takes 15 minutes to give up on a host that has vanished.
fn chunks(
    file: impl AsyncRead + Send + Unpin + 'static,
    permit: OwnedSemaphorePermit,
) -> impl Stream<Item = io::Result<Bytes>> + Send + 'static {
    let (sender, receiver) = mpsc::channel(1);
    tokio::spawn(async move {
        let _permit = permit;
        let mut chunks = ReaderStream::with_capacity(file, CHUNK_BYTES);
        while let Some(chunk) = chunks.next().await {
            if !matches!(timeout(STALL_TIMEOUT, sender.send(chunk)).await, Ok(Ok(()))) {
                return;
            }
        }
    });
    stream::unfold(receiver, |mut receiver| async move { Some((receiver.recv().await?, receiver)) })
}

impl ForHosts {
    /// Also `None` while the host's wave has not come yet.
    async fn build_for(&self, host: HostId) -> anyhow::Result<Option<Build>> {
        let Some(build) = self.build().await? else { return Ok(None) };
        let Some(plan) = rows::plan(&self.store)?.1 else { return Ok(None) };
        let mut cache = self.cache.lock().await;
        if let Some(cache) = cache.as_ref().filter(|cache| cache.is_valid_for(&plan)) {
            return Ok(cache.audience.has(host).then_some(build));
        }
        let store = self.store.clone();
        let id = plan.id.clone();
        let audience =
            spawn_blocking(move || audience(&store, &plan, UnixMs(now_unix_ms()))).await??;
        let is_included = audience.has(host);
        *cache = Some(CachedAudience { plan: id, audience, at: Instant::now() });
        Ok(is_included.then_some(build))
    }

    /// `None` during an upgrade, and if the nodes were updated by hand: their programs may then differ, and hosts would
    /// switch back and forth.
    async fn build(&self) -> anyhow::Result<Option<Build>> {
        let Some(plan) = rows::plan(&self.store)?.1.filter(is_installed_everywhere) else {
            return Ok(None);
        };
        let read = || async { anyhow::Ok(spawn_blocking(Own::read).await??) };
        let own = self.own.get_or_try_init(read).await?;
        Ok((own.whole == plan.to.sha256).then(|| own.build.clone()))
    }
}

/// The hosts that may have the program of `plan` at `now`. Blocking.
fn audience(store: &Store, plan: &Plan, now: UnixMs) -> Result<Audience, StoreError> {
    // Hosts report only their version, so two builds of the same version cannot be told apart.
    if plan.back.as_ref().is_some_and(|back| back.version == plan.to.version) {
        return Ok(Audience::All);
    }
    let host = |(key, _, row): (Bytes, Revision, Bytes)| {
        let host: HostId = str::from_utf8(&key).ok()?.parse().ok()?;
        let stored: StoredHost = serde_json::from_slice(&row).ok()?;
        stored.may_be_on(now).then(|| (host, stored.report.version == plan.to.version))
    };
    let hosts = store.rows(Space::Host, b"", MAX_HOSTS)?.into_iter().filter_map(host).collect();
    let age = plan.end.as_ref().map_or(0, |end| now.since(end.at));
    Ok(Audience::of(&hosts, Duration::from_millis(age)))
}

fn is_installed_everywhere(plan: &Plan) -> bool {
    !plan.rehearsal && plan.end.as_ref().is_some_and(|end| end.done)
}

impl Own {
    /// Blocking: reads the whole file.
    fn read() -> io::Result<Self> {
        let (whole, _) = sum::of_reader(&mut File::open(OWN)?)?;
        let (size, sha256) = embed::own_program()?;
        let ProbeReport { version, level, arch, .. } = ProbeReport::own();
        Ok(Self { whole, build: Build { sha256, size, version, level, arch } })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::rows::{
        PlanOutcome,
        tests::{a_plan, build},
    };
    use watchkeep_membership::command;
    use watchkeep_model::host::Report;
    use watchkeep_store::{command::Change, testing};

    #[tokio::test]
    async fn hosts_get_the_program_once_the_upgrade_to_it_is_done() {
        let dir = tempfile::tempdir().unwrap();
        let store = testing::single(dir.path()).await;
        // With an embedded bundle, the node's file differs from what hosts get.
        let whole = build("2");
        let without_bundle = Build { sha256: "alone".into(), ..build("2") };
        let own =
            OnceCell::from(Own { whole: whole.sha256.clone(), build: without_bundle.clone() });
        let permits = Arc::new(Semaphore::new(1));
        let state = ForHosts { store: store.clone(), own, permits, cache: Mutex::default() };
        assert_eq!(state.build().await.unwrap(), None, "no upgrade yet");
        let other = Build { sha256: "other".into(), ..whole.clone() };
        for (to, end, expected) in [
            (&whole, None, None),
            (&whole, Some(false), None),
            (&other, Some(true), None),
            (&whole, Some(true), Some(without_bundle)),
        ] {
            let end = end.map(|done| PlanOutcome { at: UnixMs(1), done, why: String::new() });
            let plan = Plan { to: to.clone(), end, ..a_plan("a") };
            let put = vec![rows::put_plan(&plan).unwrap()];
            let write = command("test".into(), String::new(), Vec::new(), put).unwrap();
            store.write(write, testing::PATIENCE).await.unwrap();
            assert_eq!(state.build().await.unwrap(), expected, "{plan:?}");
        }
        store.close().await.unwrap();
    }

    #[tokio::test(start_paused = true)]
    async fn a_stalled_download_releases_its_permit() {
        let permits = Arc::new(Semaphore::new(1));
        let permit = || Arc::clone(&permits).try_acquire_owned();
        let file = || tokio::io::repeat(7).take(8 * CHUNK_BYTES as u64);
        let mut download = Box::pin(chunks(file(), permit().unwrap()));
        for _ in 0..4 {
            // Slow, but still reading.
            tokio::time::sleep(STALL_TIMEOUT * 3 / 4).await;
            assert!(!download.next().await.unwrap().unwrap().is_empty());
            assert!(permit().is_err());
        }
        tokio::time::sleep(STALL_TIMEOUT * 2).await;
        let next = chunks(file(), permit().unwrap());
        let n_bytes = next.fold(0, |n, chunk| async move { n + chunk.unwrap().len() });
        assert_eq!(n_bytes.await, 8 * CHUNK_BYTES);
        assert!(download.count().await < 4, "it is not whole");
    }

    #[tokio::test]
    async fn upgraded_hosts_widen_the_audience() {
        let dir = tempfile::tempdir().unwrap();
        let store = testing::single(dir.path()).await;
        let report_version = async |hosts: std::ops::Range<u128>, version: &str| {
            let report = Report { version: version.to_owned(), ..Report::default() };
            let stored = StoredHost::after(None, report, [10, 0, 0, 1].into(), UnixMs(1));
            let row = Bytes::from(serde_json::to_vec(&stored.unwrap()).unwrap());
            let put = |n| Change::PutRow(Space::Host, HostId(n).to_string().into(), row.clone());
            let puts = hosts.map(put).collect();
            let write = command("test".into(), String::new(), Vec::new(), puts).unwrap();
            store.write(write, testing::PATIENCE).await.unwrap();
        };
        let reached = |plan: &Plan| {
            let audience = audience(&store, plan, UnixMs(2)).unwrap();
            (0..40).filter(|n| audience.has(HostId(*n))).count()
        };
        report_version(0..40, "1.0.0").await;
        assert_eq!(reached(&a_plan("a")), 2);
        report_version(0..1, "2.0.0").await;
        assert_eq!(reached(&a_plan("a")), 6);
        let same = Plan { back: Some(build("2.0.0")), ..a_plan("a") };
        assert_eq!(reached(&same), 40);
        store.close().await.unwrap();
    }
}
