//! What a node has for the agents of hosts: its own program, once an upgrade has brought that to all nodes.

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

/// `GET`: the program that hosts are to run, as a [`Build`]; nothing where they go on as they are.
pub(super) const PROGRAM: &str = "/host/v1/program";
/// `GET`: that program.
pub(super) const FILE: &str = "/host/v1/program/file";
/// So many hosts fetch it at a time; the others come again.
const AT_ONCE: usize = 4;
/// Bytes that are sent at once.
const PART: usize = 64 << 10;
/// A host that has not taken the next of them for so long has vanished.
const STALLED: Duration = Duration::from_mins(1);
/// Between two looks at who runs the program: every host asks again and again.
const LOOK: Duration = Duration::from_secs(10);
/// More hosts than there ever are.
const ROWS: usize = 100_000;

struct ForHosts {
    store: Store,
    /// What runs here does not change.
    own: OnceCell<Own>,
    turns: Arc<Semaphore>,
    /// Held during a look, so that all hosts that ask meanwhile wait for that one.
    look: Mutex<Option<CachedAudience>>,
}

/// Who may have the program of a plan, as it was a moment ago.
struct CachedAudience {
    plan: String,
    told: Audience,
    at: Instant,
}

impl CachedAudience {
    fn holds_for(&self, plan: &Plan) -> bool {
        self.plan == plan.id && (self.told == Audience::All || self.at.elapsed() < LOOK)
    }
}

struct Own {
    /// Sum of the file, with the bundle that may be in it.
    whole: String,
    /// The program without that.
    build: Build,
}

/// For hosts that have enrolled.
pub fn routes(store: Store) -> Router {
    let turns = Arc::new(Semaphore::new(AT_ONCE));
    let state = Arc::new(ForHosts { store, own: OnceCell::new(), turns, look: Mutex::default() });
    Router::new().route(PROGRAM, get(program)).route(FILE, get(file)).with_state(state)
}

async fn program(
    State(ours): State<Arc<ForHosts>>,
    Extension(host): Extension<HostId>,
) -> Response {
    match ours.build_for(host).await {
        Ok(Some(build)) => Json(build).into_response(),
        Ok(None) => StatusCode::NO_CONTENT.into_response(),
        Err(error) => {
            tracing::warn!(error = format!("{error:#}"), "hosts are not told which program to run");
            StatusCode::INTERNAL_SERVER_ERROR.into_response()
        }
    }
}

async fn file(State(ours): State<Arc<ForHosts>>) -> Response {
    let Ok(turn) = Arc::clone(&ours.turns).try_acquire_owned() else {
        return StatusCode::SERVICE_UNAVAILABLE.into_response();
    };
    let Ok(Some(build)) = ours.build().await else {
        return StatusCode::NOT_FOUND.into_response();
    };
    let own = match tokio::fs::File::open(OWN).await {
        Ok(own) => own,
        Err(error) => {
            tracing::warn!(error = %ErrorChain(&error), "hosts do not get the program");
            return StatusCode::INTERNAL_SERVER_ERROR.into_response();
        }
    };
    let parts = parts(own.take(build.size), turn);
    ([(header::CONTENT_LENGTH, build.size)], Body::from_stream(parts)).into_response()
}

/// A file in parts, for a host whose turn ends with the last of them, with the connection, or once it takes nothing
/// for a while: TCP alone needs a quarter of an hour to give up on a host that has vanished.
fn parts(
    file: impl AsyncRead + Send + Unpin + 'static,
    turn: OwnedSemaphorePermit,
) -> impl Stream<Item = io::Result<Bytes>> + Send + 'static {
    let (sender, receiver) = mpsc::channel(1);
    tokio::spawn(async move {
        let _turn = turn;
        let mut parts = ReaderStream::with_capacity(file, PART);
        while let Some(part) = parts.next().await {
            if !matches!(timeout(STALLED, sender.send(part)).await, Ok(Ok(()))) {
                return;
            }
        }
    });
    stream::unfold(receiver, |mut receiver| async move { Some((receiver.recv().await?, receiver)) })
}

impl ForHosts {
    /// `None` also while others try it.
    async fn build_for(&self, host: HostId) -> anyhow::Result<Option<Build>> {
        let Some(build) = self.build().await? else { return Ok(None) };
        let Some(plan) = rows::plan(&self.store)?.1 else { return Ok(None) };
        let mut look = self.look.lock().await;
        if let Some(look) = look.as_ref().filter(|look| look.holds_for(&plan)) {
            return Ok(look.told.has(host).then_some(build));
        }
        let (store, id) = (self.store.clone(), plan.id.clone());
        let told = spawn_blocking(move || told(&store, &plan, UnixMs(now_unix_ms()))).await??;
        let is_told = told.has(host);
        *look = Some(CachedAudience { plan: id, told, at: Instant::now() });
        Ok(is_told.then_some(build))
    }

    /// `None` also while an upgrade is under way, and where the nodes got their program by hand: then they may
    /// differ, and hosts would go to and fro between them.
    async fn build(&self) -> anyhow::Result<Option<Build>> {
        let Some(plan) = rows::plan(&self.store)?.1.filter(is_everywhere) else { return Ok(None) };
        let look = || async { anyhow::Ok(spawn_blocking(Own::look).await??) };
        let own = self.own.get_or_try_init(look).await?;
        Ok((own.whole == plan.to.sha256).then(|| own.build.clone()))
    }
}

/// Who may have the program of `plan` at `now`. Blocking.
fn told(store: &Store, plan: &Plan, now: UnixMs) -> Result<Audience, StoreError> {
    // Hosts say their version: of two builds of the same one nobody can see which runs.
    if plan.back.as_ref().is_some_and(|back| back.version == plan.to.version) {
        return Ok(Audience::All);
    }
    let host = |(key, _, row): (Bytes, Revision, Bytes)| {
        let host: HostId = str::from_utf8(&key).ok()?.parse().ok()?;
        let kept: StoredHost = serde_json::from_slice(&row).ok()?;
        kept.may_be_on(now).then(|| (host, kept.report.version == plan.to.version))
    };
    let hosts = store.rows(Space::Host, b"", ROWS)?.into_iter().filter_map(host).collect();
    let age = plan.end.as_ref().map_or(0, |end| now.since(end.at));
    Ok(Audience::of(&hosts, Duration::from_millis(age)))
}

fn is_everywhere(plan: &Plan) -> bool {
    !plan.rehearsal && plan.end.as_ref().is_some_and(|end| end.done)
}

impl Own {
    /// Blocking: reads all of it.
    fn look() -> io::Result<Self> {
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
    async fn hosts_are_told_once_the_upgrade_to_this_program_is_done() {
        let dir = tempfile::tempdir().unwrap();
        let store = testing::single(dir.path()).await;
        // With a bundle in it the file of a node is not what hosts get.
        let (whole, alone) = (build("2"), Build { sha256: "alone".into(), ..build("2") });
        let own = OnceCell::from(Own { whole: whole.sha256.clone(), build: alone.clone() });
        let turns = Arc::new(Semaphore::new(1));
        let ours = ForHosts { store: store.clone(), own, turns, look: Mutex::default() };
        assert_eq!(ours.build().await.unwrap(), None, "no upgrade yet");
        let other = Build { sha256: "other".into(), ..whole.clone() };
        for (to, end, wanted) in [
            (&whole, None, None),
            (&whole, Some(false), None),
            (&other, Some(true), None),
            (&whole, Some(true), Some(alone)),
        ] {
            let end = end.map(|done| PlanOutcome { at: UnixMs(1), done, why: String::new() });
            let plan = Plan { to: to.clone(), end, ..a_plan("a") };
            let put = vec![rows::put_plan(&plan).unwrap()];
            let write = command("test".into(), String::new(), Vec::new(), put).unwrap();
            store.write(write, testing::PATIENCE).await.unwrap();
            assert_eq!(ours.build().await.unwrap(), wanted, "{plan:?}");
        }
        store.close().await.unwrap();
    }

    #[tokio::test(start_paused = true)]
    async fn a_host_that_vanishes_in_the_middle_keeps_nobody_from_the_program() {
        let turns = Arc::new(Semaphore::new(1));
        let turn = || Arc::clone(&turns).try_acquire_owned();
        let file = || tokio::io::repeat(7).take(8 * PART as u64);
        let mut taken = Box::pin(parts(file(), turn().unwrap()));
        for _ in 0..4 {
            // Slow, but there.
            tokio::time::sleep(STALLED * 3 / 4).await;
            assert!(!taken.next().await.unwrap().unwrap().is_empty());
            assert!(turn().is_err());
        }
        tokio::time::sleep(STALLED * 2).await;
        let next = parts(file(), turn().unwrap());
        let n_bytes = next.fold(0, |n, part| async move { n + part.unwrap().len() });
        assert_eq!(n_bytes.await, 8 * PART);
        assert!(taken.count().await < 4, "it is not whole");
    }

    #[tokio::test]
    async fn hosts_that_run_it_bring_others_to_it() {
        let dir = tempfile::tempdir().unwrap();
        let store = testing::single(dir.path()).await;
        let says = async |hosts: std::ops::Range<u128>, version: &str| {
            let report = Report { version: version.to_owned(), ..Report::default() };
            let kept = StoredHost::after(None, report, [10, 0, 0, 1].into(), UnixMs(1));
            let row = Bytes::from(serde_json::to_vec(&kept.unwrap()).unwrap());
            let put = |n| Change::PutRow(Space::Host, HostId(n).to_string().into(), row.clone());
            let puts = hosts.map(put).collect();
            let write = command("test".into(), String::new(), Vec::new(), puts).unwrap();
            store.write(write, testing::PATIENCE).await.unwrap();
        };
        let reached = |plan: &Plan| {
            let told = told(&store, plan, UnixMs(2)).unwrap();
            (0..40).filter(|n| told.has(HostId(*n))).count()
        };
        says(0..40, "1.0.0").await;
        assert_eq!(reached(&a_plan("a")), 2);
        says(0..1, "2.0.0").await;
        assert_eq!(reached(&a_plan("a")), 6);
        let same = Plan { back: Some(build("2.0.0")), ..a_plan("a") };
        assert_eq!(reached(&same), 40);
        store.close().await.unwrap();
    }
}
