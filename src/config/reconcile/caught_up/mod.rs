//! Whether a program has its state back after a start. This is the only definition of "caught up": restarts, upgrades
//! and the table of firings all wait for it.
//!
//! | program | has caught up when |
//! | --- | --- |
//! | Prometheus | it has scraped every target, then evaluated every rule, and has restored its alerts |
//! | Alertmanager | it has found its peers, and every alert has reached it once more |
//!
//! It is measured for each process. A node that is cut off sees its targets as down, so its Prometheus is measured again
//! once the node has quorum. A node whose clock is wrong counts as cut off, and a jump of the clock begins a new measurement.
//! So does a Prometheus that has stopped storing samples.

mod alertmanager;
pub mod head;
mod prometheus;
mod storage;

pub(super) use alertmanager::{Alerts, restore_alerts, save_alerts};
pub use storage::StorageDeps;

use super::component::{ComponentDeps, DesiredComponent};
use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex, PoisonError},
    time::Duration,
};
use tokio::{
    sync::watch,
    time::{Instant, sleep, timeout},
};
use watchkeep_base::clock::now;
use watchkeep_model::{
    Kind, UnixMs,
    firing::CatchUp,
    host,
    observed::{ProcessState, ProcessStatus},
    shard::{self, Shard},
};
use watchkeep_observe::{http::LocalHttp, prometheus::CUT_OFF};
use watchkeep_render::ProgramState;
use watchkeep_store::Store;
use watchkeep_task::{RoundResult, Task, async_trait};

/// Between two queries.
const POLL: Duration = Duration::from_secs(1);
/// A program counts as caught up after this at the latest, or one stuck target would hold up every restart.
const MAX_WAIT: Duration = Duration::from_mins(5);
const CLOCK_JUMP_MS: u64 = 60_000;

/// A process that has caught up.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Measurement {
    pid: u32,
    /// False from when the node is cut off until the process has caught up again.
    is_current: bool,
}

/// The processes of this node that have caught up, by name. Cheap to clone.
#[derive(Debug, Clone)]
pub struct CaughtUp {
    processes: watch::Sender<BTreeMap<String, Measurement>>,
    /// The pid of each process whose predecessor's alerts were restored to it.
    restored: Arc<Mutex<BTreeMap<String, u32>>>,
    /// Scrapes count from this instant on; `None` while the node is cut off.
    connected: watch::Sender<Option<UnixMs>>,
}

impl Default for CaughtUp {
    fn default() -> Self {
        let connected = watch::Sender::new(Some(UnixMs(0)));
        Self { processes: watch::Sender::default(), restored: Arc::default(), connected }
    }
}

impl CaughtUp {
    /// Whether this very process has caught up since its start.
    #[must_use]
    pub fn has(&self, process: &str, pid: Option<u32>) -> bool {
        self.processes.borrow().get(process).is_some_and(|it| Some(it.pid) == pid)
    }

    /// The process that the other nodes may rely on, or 0.
    pub(super) fn current(&self, process: &str) -> u32 {
        self.processes.borrow().get(process).filter(|it| it.is_current).map_or(0, |it| it.pid)
    }

    /// The combined state of the running Prometheus and Thanos Rule processes among `programs`.
    #[must_use]
    pub fn of_replicas(&self, programs: &BTreeMap<String, ProcessStatus>) -> CatchUp {
        let is_running =
            |it: &&ProcessStatus| matches!(it.state, ProcessState::Starting | ProcessState::Ready);
        let replicas = || programs.values().filter(|it| is_replica(&it.name)).filter(is_running);
        // A Prometheus that outlived this node has seen the outbound hosts as down, and may not be adopted yet.
        if *self.connected.borrow() > Some(now()) {
            CatchUp::AfterCut
        } else if replicas().any(|it| !self.has(&it.name, it.pid)) {
            CatchUp::AfterStart
        } else if replicas().any(|it| self.current(&it.name) == 0) {
            CatchUp::AfterCut
        } else {
            CatchUp::Done
        }
    }

    /// Changes with every measurement.
    #[must_use]
    pub fn watch(&self) -> watch::Receiver<BTreeMap<String, Measurement>> {
        self.processes.subscribe()
    }

    /// The task that follows whether this node is cut off. Call it before the programs are adopted.
    #[must_use]
    pub fn quorum_watch(
        &self,
        store: Store,
        is_clock_wrong: impl Fn() -> bool + Send + Sync + 'static,
    ) -> QuorumWatch {
        self.connected.send_replace(Some(hosts_reconnected_at(&store).unwrap_or_default()));
        QuorumWatch {
            store,
            connected: self.connected.clone(),
            started: Instant::now(),
            started_at: now(),
            is_clock_wrong: Box::new(is_clock_wrong),
        }
    }

    fn record(&self, process: &str, measurement: Measurement) {
        tracing::info!(process, pid = measurement.pid, "process has caught up");
        self.set(process, measurement);
    }

    fn set(&self, process: &str, measurement: Measurement) {
        self.processes.send_modify(|all| {
            all.insert(process.to_owned(), measurement);
        });
    }

    fn mark_outdated(&self, process: &str) {
        self.processes.send_if_modified(|all| {
            all.get_mut(process).is_some_and(|it| std::mem::take(&mut it.is_current))
        });
    }

    pub(super) fn mark_restored(&self, process: &str, pid: u32) {
        let mut restored = self.restored.lock().unwrap_or_else(PoisonError::into_inner);
        restored.insert(process.to_owned(), pid);
    }

    fn is_restored(&self, process: &str, pid: u32) -> bool {
        let restored = self.restored.lock().unwrap_or_else(PoisonError::into_inner);
        restored.get(process) == Some(&pid)
    }
}

fn is_replica(process: &str) -> bool {
    let name = process.replace('-', "_");
    name == shard::RULE || Shard::of_prometheus(&name).is_some()
}

/// Measures the processes of one component, one after the other, until it is dropped.
pub(super) async fn measure_processes(
    deps: ComponentDeps,
    wanted: watch::Receiver<DesiredComponent>,
    turn: Arc<tokio::sync::Mutex<()>>,
) {
    let mut statuses = deps.supervisor.statuses();
    let mut connection = deps.caught_up.connected.subscribe();
    let mut measured = None;
    let mut storage = storage::StorageCheck::new(
        deps.clone(),
        wanted.borrow().component.process.name.clone(),
        turn,
    );
    loop {
        let (name, state) = {
            let component = &wanted.borrow().component;
            (component.process.name.clone(), component.state.clone())
        };
        let connected =
            if is_replica(&name) { *connection.borrow_and_update() } else { Some(UnixMs(0)) };
        let ready = ready(statuses.borrow_and_update().get(&name));
        let Some(pid) = ready.filter(|pid| measured != Some((*pid, connected))) else {
            let blind = async {
                match &state {
                    Some(ProgramState::Prometheus { url, .. }) if ready.is_some() => {
                        storage.until_blind(url).await
                    }
                    _ => std::future::pending().await,
                }
            };
            tokio::select! {
                () = blind => measured = None,
                changed = statuses.changed() => if changed.is_err() { return },
                _ = connection.changed() => {}
            }
            continue;
        };
        if is_replica(&name) {
            deps.caught_up.mark_outdated(&name);
        }
        let replaced = |all: &BTreeMap<String, ProcessStatus>| {
            all.get(&name).is_none_or(|status| status.pid != Some(pid))
        };
        let restored = || deps.caught_up.is_restored(&name, pid);
        let measuring = async {
            if let Some(ProgramState::Prometheus { url, data_dir, .. }) = &state {
                storage.until_sound(pid, url, data_dir, connected.is_some()).await;
            }
            catch_up(&deps.http, state.as_ref(), connected.unwrap_or_default(), restored).await;
        };
        tokio::select! {
            () = measuring => {
                deps.caught_up.record(&name, Measurement { pid, is_current: connected.is_some() });
                measured = Some((pid, connected));
            }
            ended = async { statuses.wait_for(replaced).await.is_err() } => if ended { return },
            _ = connection.changed(), if is_replica(&name) => {}
        }
    }
}

fn ready(status: Option<&ProcessStatus>) -> Option<u32> {
    status.filter(|status| status.state == ProcessState::Ready)?.pid
}

async fn catch_up(
    http: &LocalHttp,
    state: Option<&ProgramState>,
    since: UnixMs,
    restored: impl Fn() -> bool,
) {
    let catching_up = async {
        match state {
            None => {}
            Some(ProgramState::Prometheus { url, min_uptime, .. }) => {
                tokio::join!(sleep(*min_uptime), prometheus::catch_up(http, url, since));
            }
            Some(ProgramState::Rules { url }) => prometheus::evaluate(http, url).await,
            Some(ProgramState::Alertmanager { url }) => {
                alertmanager::catch_up(http, url, restored).await;
            }
        }
    };
    if timeout(MAX_WAIT, catching_up).await.is_err() {
        tracing::info!(?state, "has not caught up entirely; it is not waited for any longer");
    }
}

/// The response body, or an empty string after an error. No check passes on an empty string.
async fn get_or_empty(http: &LocalHttp, url: &str) -> String {
    http.get(url).await.unwrap_or_default()
}

async fn poll_pause() {
    sleep(POLL).await;
}

/// Outbound hosts are scraped through connections to this node, which they have to open again.
fn hosts_reconnected_at(store: &Store) -> Option<UnixMs> {
    let has_outbound = store.state().of(Kind::Host).any(host::is_outbound);
    has_outbound.then(|| UnixMs(now().0 + host::RECONNECT.as_secs() * 1_000))
}

pub struct QuorumWatch {
    store: Store,
    connected: watch::Sender<Option<UnixMs>>,
    started: Instant,
    /// `started` by the wall clock, as that runs now.
    started_at: UnixMs,
    is_clock_wrong: Box<dyn Fn() -> bool + Send + Sync>,
}

#[async_trait]
impl Task for QuorumWatch {
    type State = ();

    async fn wait(&mut self, _: &mut ()) {
        tokio::time::sleep(POLL).await;
    }

    async fn round(&mut self, _: &mut ()) -> RoundResult {
        let age_ms = self.store.raft().borrow().quorum_age_ms;
        let is_cut_off = age_ms.map_or_else(|| self.started.elapsed(), Duration::from_millis)
            >= CUT_OFF
            || (self.is_clock_wrong)();
        let uptime_ms = u64::try_from(self.started.elapsed().as_millis()).unwrap_or(u64::MAX);
        let before =
            std::mem::replace(&mut self.started_at, UnixMs(now().0.saturating_sub(uptime_ms)));
        let has_jumped = before.0.abs_diff(self.started_at.0) > CLOCK_JUMP_MS;
        if has_jumped || is_cut_off == self.connected.borrow().is_some() {
            let since =
                (!is_cut_off).then(|| hosts_reconnected_at(&self.store).unwrap_or_else(now));
            self.connected.send_replace(since);
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_counts_as_cut_off_until_its_outbound_hosts_can_have_reconnected() {
        let caught_up = CaughtUp::default();
        let before_adoption = BTreeMap::new();
        caught_up.connected.send_replace(Some(UnixMs(now().0 + 3_600_000)));
        assert_eq!(caught_up.of_replicas(&before_adoption), CatchUp::AfterCut);
        caught_up.connected.send_replace(Some(now()));
        assert_eq!(caught_up.of_replicas(&before_adoption), CatchUp::Done);
    }
}
