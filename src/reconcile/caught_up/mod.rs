//! Whether a program that was started has its state again: what it knows in its memory alone goes
//! with each restart and comes back with time.
//!
//! | program | has caught up when |
//! | --- | --- |
//! | Prometheus | it has scraped every target, then evaluated every rule, and fires what it fired |
//! | Alertmanager | it has found its peers, and every alert has reached it once more |
//!
//! Invariant: this is said of a process, so whatever replaces it has to catch up anew.

mod alertmanager;
mod prometheus;

pub(super) use alertmanager::{Alerts, give_back, keep};

use super::component::{DesiredComponent, Parts};
use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex, PoisonError},
    time::Duration,
};
use tokio::{
    sync::watch,
    time::{sleep, timeout},
};
use watchkeep_model::observed::{ProcessState, ProcessStatus};
use watchkeep_observe::http::LocalHttp;
use watchkeep_render::ProgramState;

/// Between two questions.
const LOOK: Duration = Duration::from_secs(1);
/// It counts as caught up after this at the latest: one target or rule with a long interval must
/// not hold up every restart.
const LIMIT: Duration = Duration::from_mins(5);

/// Pids of the processes that have caught up, by name. Cheap to clone.
#[derive(Debug, Clone)]
pub struct CaughtUp {
    pids: watch::Sender<BTreeMap<String, u32>>,
    /// Those that were given what the process before them knew.
    given: Arc<Mutex<BTreeMap<String, u32>>>,
}

impl Default for CaughtUp {
    fn default() -> Self {
        Self { pids: watch::Sender::new(BTreeMap::new()), given: Arc::default() }
    }
}

impl CaughtUp {
    /// Whether this very process has.
    #[must_use]
    pub fn has(&self, process: &str, pid: Option<u32>) -> bool {
        pid.is_some() && self.pids.borrow().get(process).copied() == pid
    }

    /// The last process that has; 0 before the first.
    pub(super) fn last(&self, process: &str) -> u32 {
        self.pids.borrow().get(process).copied().unwrap_or(0)
    }

    /// Moves when another one has.
    #[must_use]
    pub fn watch(&self) -> watch::Receiver<BTreeMap<String, u32>> {
        self.pids.subscribe()
    }

    fn note(&self, process: &str, pid: u32) {
        tracing::info!(process, pid, "process has caught up");
        self.pids.send_modify(|pids| {
            pids.insert(process.to_owned(), pid);
        });
    }

    pub(super) fn was_given(&self, process: &str, pid: u32) {
        let mut given = self.given.lock().unwrap_or_else(PoisonError::into_inner);
        given.insert(process.to_owned(), pid);
    }

    fn is_given(&self, process: &str, pid: u32) -> bool {
        let given = self.given.lock().unwrap_or_else(PoisonError::into_inner);
        given.get(process) == Some(&pid)
    }
}

/// Watches the processes of one component, one after the other, until it is dropped.
pub(super) async fn watch_over(parts: Parts, wanted: watch::Receiver<DesiredComponent>) {
    let mut statuses = parts.supervisor.statuses();
    loop {
        let (name, state) = {
            let component = &wanted.borrow().component;
            (component.process.name.clone(), component.state.clone())
        };
        let ready = ready(statuses.borrow_and_update().get(&name));
        let Some(pid) = ready.filter(|pid| !parts.caught_up.has(&name, Some(*pid))) else {
            if statuses.changed().await.is_err() {
                return;
            }
            continue;
        };
        let replaced = |all: &BTreeMap<String, ProcessStatus>| {
            all.get(&name).is_none_or(|status| status.pid != Some(pid))
        };
        let given = || parts.caught_up.is_given(&name, pid);
        tokio::select! {
            () = catch_up(&parts.http, state.as_ref(), given) => parts.caught_up.note(&name, pid),
            ended = async { statuses.wait_for(replaced).await.is_err() } => if ended { return },
        }
    }
}

fn ready(status: Option<&ProcessStatus>) -> Option<u32> {
    status.filter(|status| status.state == ProcessState::Ready)?.pid
}

async fn catch_up(http: &LocalHttp, state: Option<&ProgramState>, given: impl Fn() -> bool) {
    let catching_up = async {
        match state {
            None => {}
            Some(ProgramState::Prometheus { url, min_uptime }) => {
                tokio::join!(sleep(*min_uptime), prometheus::catch_up(http, url));
            }
            Some(ProgramState::Rules { url }) => prometheus::evaluate(http, url).await,
            Some(ProgramState::Alertmanager { url }) => {
                alertmanager::catch_up(http, url, given).await;
            }
        }
    };
    if timeout(LIMIT, catching_up).await.is_err() {
        tracing::info!(?state, "has not caught up entirely; it is not waited for any longer");
    }
}

/// What a program says; nothing, which proves nothing, when it does not answer.
async fn answer(http: &LocalHttp, url: &str) -> String {
    http.get(url).await.unwrap_or_default()
}

async fn a_moment() {
    sleep(LOOK).await;
}
