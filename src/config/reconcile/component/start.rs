//! Starts a program, and rolls back to the previous one if it fails to start or keeps crashing.

use super::{
    ComponentTask,
    files::swap,
    refusal::Refusal,
    restart::{Before, Probation, Restart},
};
use crate::{
    caught_up::{self, Alerts},
    ledger::FailedProcess,
    plan::Version,
};
use tokio::time::{Instant, timeout_at};
use watchkeep_base::{clock::now_unix_ms, error_chain::ErrorChain};
use watchkeep_model::{
    UnixMs,
    observed::{ProcessState, ProcessStatus},
    process::ProcessSpec,
};
use watchkeep_render::Component;

impl ComponentTask {
    pub(super) async fn start(
        &mut self,
        component: &Component,
        version: &Version,
        before: Option<&Version>,
    ) -> Result<(), Refusal> {
        let name = &component.process.name;
        let pid_before = self.pid(name);
        let alerts = caught_up::save_alerts(&self.deps.http, component.state.as_ref()).await;
        let same = self.live_spec.as_ref() == Some(&component.process);
        let waits = self.is_backing_off(name) || pid_before.is_some() && component.reload.is_none();
        let restarts = same && (waits || self.lacks_required_args(component));
        self.put(&component.process, restarts);
        // Otherwise the old process's state would be mistaken for that of the new one.
        self.deps.supervisor.settled().await;
        if restarts && pid_before.is_some() {
            let mut statuses = self.deps.supervisor.statuses();
            let _ =
                statuses.wait_for(|all| all.get(name).and_then(|it| it.pid) != pid_before).await;
        }
        let came_up = self.wait_ready(component).await;
        match (came_up, before, self.live_spec.clone()) {
            (Ok(pid), ..) if pid_before == Some(pid) => {
                // The process was adopted or kept running, so it still has to load the swapped files.
                self.reload(component, before).await
            }
            (Ok(pid), ..) => {
                self.hand_over_alerts(component, pid, alerts).await;
                Ok(())
            }
            (Err(message), Some(before), Some(spec)) => {
                // The change is to blame only if the program ran well until now and the build is the
                // same.
                let by_change =
                    self.current.running && spec.generation == component.process.generation;
                let failed = failed(component, version, by_change, message);
                self.roll_back(component, before, &spec, alerts).await?;
                let refusal = Refusal::of_failed(&failed);
                self.failed = Some(failed);
                Err(refusal)
            }
            // Nothing to go back to: the supervisor keeps trying and its status says why.
            (Err(message), ..) => {
                tracing::warn!(component = component.name, reason = message, "does not come up");
                Ok(())
            }
        }
    }

    /// The spec cannot tell, since its `start_args` change while the process runs.
    pub(super) fn lacks_required_args(&self, component: &Component) -> bool {
        let lacks = |required: &&str| {
            let args = self.deps.supervisor.arguments(&component.process.name);
            args.is_some_and(|args| !args.iter().any(|it| it == required))
        };
        self.current.running && component.required_start_args.iter().any(lacks)
    }

    /// Rolls back a process that started but keeps crashing.
    pub(super) async fn fall_back(
        &mut self,
        component: &Component,
        probation: Probation,
        message: String,
    ) {
        let Probation { lease, before, .. } = probation;
        let (Some(before), Some(tried), Some(process)) =
            (before, self.current.live.clone(), self.live_spec.clone())
        else {
            // This already is the previous version, so there is nothing to roll back to.
            return lease.give_back().await;
        };
        let Before { version, spec, live_index } = before;
        let by_change = spec.generation == process.generation;
        if by_change {
            // The search for the change to blame starts at the last good index.
            let since = std::mem::replace(&mut self.live_index, live_index);
            self.note_refused(&component.name, Some(since)).await;
        }
        let tried_component = Component { process, ..component.clone() };
        let failed = failed(&tried_component, &tried, by_change, message);
        tracing::warn!(component = component.name, reason = failed.reason, "did not stay up");
        if let Err(error) = self.roll_back(&tried_component, &version, &spec, None).await {
            tracing::error!(component = component.name, reason = error.message, "not put back");
        }
        self.failed = Some(failed);
        let back = Component { process: spec, ..component.clone() };
        self.note_live(&back, &version, self.live_index).await;
        let restarts = self.restarts(&component.process.name);
        self.restart = Restart::OnProbation(Box::new(Probation { lease, restarts, before: None }));
    }

    /// Starts the previous version again, and waits until it is ready.
    async fn roll_back(
        &self,
        component: &Component,
        version: &Version,
        spec: &ProcessSpec,
        alerts: Option<Alerts>,
    ) -> Result<(), Refusal> {
        swap(component, &version.files).await?;
        self.put(spec, spec.while_running() == component.process.while_running());
        self.deps.supervisor.settled().await;
        if let Ok(pid) = self.wait_ready(component).await {
            self.hand_over_alerts(component, pid, alerts).await;
        }
        Ok(())
    }

    /// Hands a spec to the supervisor. `force_restart` is for a spec that it already has.
    fn put(&self, spec: &ProcessSpec, force_restart: bool) {
        self.deps.specs.put(&self.deps.supervisor, spec.clone());
        if force_restart && let Err(error) = self.deps.supervisor.restart(&spec.name) {
            tracing::error!(process = spec.name, error = %ErrorChain(&error), "cannot be restarted");
        }
    }

    /// Gives a new Alertmanager the alerts of its predecessor.
    async fn hand_over_alerts(&self, component: &Component, pid: u32, alerts: Option<Alerts>) {
        let Some(alerts) = alerts else { return };
        let state = component.state.as_ref();
        match caught_up::restore_alerts(&self.deps.http, state, &alerts).await {
            Ok(()) => self.deps.caught_up.mark_restored(&component.process.name, pid),
            Err(error) => {
                tracing::warn!(component = component.name, error = %ErrorChain(&error), "has to learn its alerts anew");
            }
        }
    }

    /// Waits until it is ready, and returns its pid, or the reason why it did not start.
    ///
    /// One exit is no verdict on the settings: an operator or the kernel may kill any process while it starts.
    async fn wait_ready(&self, component: &Component) -> Result<u32, String> {
        let name = &component.process.name;
        let deadline = Instant::now() + component.process.start_timeout;
        let mut statuses = self.deps.supervisor.statuses();
        let mut began = false;
        // The count of restarts at the first exit, and its reason.
        let mut first_exit: Option<(u64, String)> = None;
        loop {
            if let Some(status) = statuses.borrow_and_update().get(name) {
                match (status.state, status.pid) {
                    (ProcessState::Ready, Some(pid)) => return Ok(pid),
                    (ProcessState::BackOff, _) if began => {
                        let why = status.error.as_deref().unwrap_or("it ended at start").to_owned();
                        match first_exit {
                            Some((restarts, _)) if status.restarts > restarts => return Err(why),
                            Some(_) => {}
                            None => first_exit = Some((status.restarts, why)),
                        }
                    }
                    (ProcessState::Starting, _) => began = true,
                    _ => {}
                }
            }
            match timeout_at(deadline, statuses.changed()).await {
                Ok(Ok(())) => {}
                Ok(Err(_)) => return Err("the supervisor stopped".into()),
                Err(_) => {
                    let late = || format!("{name} was not ready in time");
                    return Err(first_exit.map_or_else(late, |(_, why)| why));
                }
            }
        }
    }

    fn of_process<T>(&self, name: &str, read: impl Fn(&ProcessStatus) -> T) -> Option<T> {
        self.deps.supervisor.statuses().borrow().get(name).map(read)
    }

    pub(super) fn is_ready(&self, name: &str) -> bool {
        self.of_process(name, |status| status.state == ProcessState::Ready).unwrap_or(false)
    }

    pub(super) fn is_backing_off(&self, name: &str) -> bool {
        self.of_process(name, |status| status.state == ProcessState::BackOff).unwrap_or(false)
    }

    pub(super) fn restarts(&self, name: &str) -> u64 {
        self.of_process(name, |status| status.restarts).unwrap_or(0)
    }

    fn pid(&self, name: &str) -> Option<u32> {
        self.of_process(name, |status| status.pid).flatten()
    }
}

fn failed(
    component: &Component,
    version: &Version,
    by_change: bool,
    reason: String,
) -> FailedProcess {
    FailedProcess {
        process: version.process.clone(),
        build: component.process.generation.clone(),
        reason,
        by_change,
        since: UnixMs(now_unix_ms()),
    }
}
