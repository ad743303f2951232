//! Builds this node's status.

use std::{collections::BTreeMap, sync::Arc, time::Duration};
use tokio::sync::watch;
use watchkeep_api_cluster::status::has_quorum;
use watchkeep_base::clock::now_unix_ms;
use watchkeep_membership::status::{
    board::{Board, OwnStatus},
    notes::Notes,
};
use watchkeep_model::{
    NodeId, UnixMs,
    cluster::FEATURE_LEVEL,
    observed::{
        ComponentStatus, Failing, Fault, NodeStatus, ProcessState, ProcessStatus, UnreachableMember,
    },
};
use watchkeep_notify::{self as notify, metrics::LostInput};
use watchkeep_peer::{RefusedCopy, UnreachablePeer, client::PeerClient};
use watchkeep_reconcile::status::Reports;
use watchkeep_store::Store;
use watchkeep_supervise::Supervisor;
use watchkeep_task::TaskHealth;

/// How long lost input and refused copies are shown after the last time.
const LOST_SHOWN_MS: u64 = 60 * 60 * 1000;

/// The parts of the node that its status is collected from. Cheap to clone.
#[derive(Clone)]
pub struct StatusSource {
    pub(crate) node: NodeId,
    pub(crate) store: Store,
    pub(crate) supervisor: Arc<Supervisor>,
    pub(crate) reports: Reports,
    pub(crate) notify: Arc<notify::Metrics>,
    pub(crate) notes: Notes,
    pub(crate) client: PeerClient,
    pub(crate) tasks: TaskHealth,
    pub(crate) board: Board,
    /// When this process started.
    pub(crate) started: UnixMs,
}

/// The status, together with what may change it.
pub struct WatchedStatus {
    source: StatusSource,
    reports: watch::Receiver<u64>,
    notes: watch::Receiver<u64>,
    processes: watch::Receiver<BTreeMap<String, ProcessStatus>>,
}

impl OwnStatus for WatchedStatus {
    fn current(&mut self) -> NodeStatus {
        self.reports.mark_unchanged();
        self.notes.mark_unchanged();
        self.processes.mark_unchanged();
        self.source.now()
    }

    async fn changed(&mut self) {
        tokio::select! {
        Ok(()) = self.reports.changed() => {}
        Ok(()) = self.notes.changed() => {}
        Ok(()) = self.processes.changed() => {}
        else => std::future::pending().await,
        }
    }
}

impl StatusSource {
    /// As of now.
    #[must_use]
    pub fn now(&self) -> NodeStatus {
        let reports = self.reports.all();
        let processes = self.supervisor.statuses().borrow().clone();
        let components: Vec<ComponentStatus> = processes
            .values()
            .map(|process| {
                let name = component(process);
                let version = reports.get(&name).map(|r| r.version.clone()).unwrap_or_default();
                ComponentStatus {
                    node: self.node,
                    name,
                    version,
                    state: process.state,
                    pid: process.pid,
                    restarts: process.restarts,
                    since: process.since,
                    error: process.error.clone().filter(|_| process.state != ProcessState::Ready),
                }
            })
            .collect();
        let mut faults: Vec<Fault> = reports.values().flat_map(|r| r.faults.clone()).collect();
        faults.extend(processes.values().filter_map(process_fault));
        faults.extend(self.notes.all());
        faults.extend(self.tasks.faults(self.has_quorum()));
        faults.extend(self.client.refused_copies().iter().filter_map(copy_fault));
        let lost = self.notify.lost_inputs();
        faults.extend(lost.into_iter().filter_map(|lost| lost_input(lost, now_unix_ms())));
        NodeStatus {
            id: self.node,
            version: env!("CARGO_PKG_VERSION").into(),
            commit: watchkeep_base::commit::get().map(str::to_owned),
            level: FEATURE_LEVEL,
            pid: std::process::id(),
            started: self.started,
            at: UnixMs(now_unix_ms()),
            applied_index: self.store.raft().borrow().applied,
            state_hashes: self.store.state_hashes(),
            components,
            configs: reports.into_values().map(|report| report.config).collect(),
            faults,
            unreached: unreached(&self.client),
            downloads: self.notes.downloads(),
        }
    }

    /// What the metrics are made of.
    #[must_use]
    pub fn parts(&self) -> (Arc<Supervisor>, Reports) {
        (Arc::clone(&self.supervisor), self.reports.clone())
    }

    pub(crate) fn has_quorum(&self) -> bool {
        has_quorum(&self.store.raft().borrow())
    }

    pub(crate) fn watch(&self) -> WatchedStatus {
        WatchedStatus {
            source: self.clone(),
            reports: self.reports.watch(),
            notes: self.notes.watch(),
            processes: self.supervisor.statuses(),
        }
    }
}

/// Members that have been unreachable for longer than a restart takes.
fn unreached(client: &PeerClient) -> Vec<UnreachableMember> {
    const MIN_DURATION: Duration = Duration::from_secs(10);
    let lasting = client.unreached().into_iter().filter(|it| it.since.elapsed() >= MIN_DURATION);
    let to_member = |it: UnreachablePeer| UnreachableMember {
        node: it.node,
        address: it.address.to_string(),
        since: UnixMs(now_unix_ms().saturating_sub(millis(it.since.elapsed()))),
        reason: it.reason,
    };
    lasting.map(to_member).collect()
}

/// A copy stops calling once it is refused, so it is not known whether it still exists.
fn copy_fault(copy: &RefusedCopy) -> Option<Fault> {
    let age_ms = millis(copy.at.elapsed());
    (age_ms < LOST_SHOWN_MS).then(|| Fault {
        code: "WK-3005".into(),
        object: format!("node/{}", copy.node),
        message: format!(
            "a copy of it was started at {}, and was refused. That machine has the cluster's keys: wipe it when it is no longer needed",
            copy.address.ip()
        ),
        // Rounded, or every status would differ from the one before.
        since: UnixMs(now_unix_ms().saturating_sub(age_ms) / 10_000 * 10_000),
    })
}

fn millis(time: Duration) -> u64 {
    u64::try_from(time.as_millis()).unwrap_or(u64::MAX)
}

/// The name of the component that this process belongs to.
fn component(process: &ProcessStatus) -> String {
    process.name.replace('-', "_")
}

/// The fault of a component that keeps crashing or does not respond. It may look healthy between two
/// crashes, so the fault stays until it has been healthy for a while.
fn process_fault(process: &ProcessStatus) -> Option<Fault> {
    let name = component(process);
    let reason = process.error.as_deref().unwrap_or("its log says more");
    let message = match (process.state, &process.failing) {
        (ProcessState::BackOff, _) => {
            format!("{name} ended by itself and is started again after a pause: {reason}")
        }
        (ProcessState::Unhealthy, _) => format!("{name} does not answer: {reason}"),
        (ProcessState::Starting, Some(failing)) => {
            format!("{name} is being started again: {}", failure_text(failing))
        }
        // It was not ready in time, or it is being stopped.
        (ProcessState::Stopping, Some(failing)) => {
            format!("{name} is being stopped: {}", failure_text(failing))
        }
        // A single crash is not a fault once the process runs again.
        (ProcessState::Ready, Some(failing)) if failing.times > 1 => {
            format!("{name} runs again, but not for long yet: {}", failure_text(failing))
        }
        _ => return None,
    };
    Some(Fault {
        code: "WK-3016".into(),
        object: format!("component/{name}"),
        message,
        since: process.failing.as_ref().map_or(process.since, |failing| failing.since),
    })
}

fn failure_text(Failing { times, why, .. }: &Failing) -> String {
    match times {
        1 => why.clone(),
        n => format!("failed {n} times in a row, the last time: {why}"),
    }
}

/// Alerts that were refused for good, which only this node knows of.
fn lost_input(lost: LostInput, now_ms: u64) -> Option<Fault> {
    let LostInput { receiver, sender, at } = lost;
    let message = format!(
        "a webhook of more than 64 MiB for receiver {receiver} from {sender} was refused, the \
         alerts in it are lost: make the groups of its route smaller with `group_by`"
    );
    let shown = now_ms.saturating_sub(at.0) < LOST_SHOWN_MS;
    shown.then(|| Fault {
        code: "WK-3019".into(),
        object: format!("receiver/{receiver}"),
        message,
        since: at,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn fault(state: ProcessState, times: u32) -> Option<Fault> {
        let why = "exited with code 1".to_owned();
        let failing = (times > 0).then(|| Failing { times, since: UnixMs(5), why: why.clone() });
        process_fault(&ProcessStatus {
            name: "thanos-store".into(),
            state,
            pid: None,
            restarts: times.into(),
            since: UnixMs(9),
            adopted: false,
            error: (times > 0).then_some(why),
            failing,
        })
    }

    #[test]
    fn a_crashing_component_stays_a_fault_while_it_is_restarted() {
        use ProcessState::{BackOff, Ready, Starting, Stopped, Stopping, Unhealthy};
        for (state, expected) in [
            (BackOff, "after a pause"),
            (Starting, "is being started"),
            (Stopping, "is being stopped"),
            (Ready, "runs again"),
        ] {
            let fault = fault(state, 3).unwrap();
            assert_eq!((&*fault.object, fault.since), ("component/thanos_store", UnixMs(5)));
            assert!(fault.message.contains(expected), "{}", fault.message);
            assert!(fault.message.contains("exited with code 1"), "{}", fault.message);
        }
        assert!(fault(Starting, 1).is_some(), "it does not run yet");
        assert_eq!(fault(Unhealthy, 0).unwrap().since, UnixMs(9));
        for (state, times) in [(Starting, 0), (Ready, 0), (Ready, 1), (Stopped, 3)] {
            assert_eq!(fault(state, times), None, "{state:?} after {times}");
        }
    }
}
