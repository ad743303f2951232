//! Switches a node to the new binary: it execs that binary, which must become healthy before it is installed.

use super::{
    files::{self, OWN, Staged},
    probation::{Probation, Runs},
    probe,
    rows::{self, Plan, State},
    staging::{DEADLINE, NodeUpgrade},
};
use anyhow::Context as _;
use std::{collections::BTreeMap, env, ffi::OsString, path::Path, time::Duration};
use tokio::{task::spawn_blocking, time::sleep};
use watchkeep_base::error_chain::ErrorChain;
use watchkeep_model::observed::{ComponentStatus, ProcessState};
use watchkeep_supervise::successor::{self, Watch};

/// The new binary must be healthy this long after the old one began to shut down; shortly afterwards the old one is
/// started again.
const HEALTH_TIMEOUT: Duration = Duration::from_secs(20);
/// Interval of the new binary's health checks.
const POLL_INTERVAL: Duration = Duration::from_millis(200);

/// Records an attempt and starts the watchdog, before this process execs the new binary.
pub(super) async fn begin(mut probation: Probation, data_dir: &Path) -> anyhow::Result<()> {
    probation.write(data_dir)?;
    let watch = Watch {
        mark: probation.mark.clone(),
        lock: data_dir.join("lock"),
        before: probation.installed.clone(),
        timeout: HEALTH_TIMEOUT,
    };
    // Collected because the iterator is not `Send`.
    let args: Vec<OsString> = env::args_os().skip(1).collect();
    let started = watch.start(Path::new(OWN), args).await;
    probation.watch = Some(started.context("nobody would watch over the new binary")?);
    Ok(probation.write(data_dir)?)
}

/// The attempt in progress, and which binary this process is.
pub(super) async fn in_progress(data_dir: &Path) -> anyhow::Result<Option<(Probation, Runs)>> {
    let Some(probation) = Probation::read(data_dir) else { return Ok(None) };
    let copy = probation.clone();
    let runs = spawn_blocking(move || copy.runs()).await??;
    Ok(Some((probation, runs)))
}

/// Cleans up after an attempt.
pub(super) async fn end(probation: &Probation, data_dir: &Path) -> anyhow::Result<()> {
    probation.end(data_dir)?;
    if let Some(watch) = probation.watch {
        successor::reap(watch).await;
    }
    Ok(())
}

impl NodeUpgrade {
    /// Restarts this node as the new binary, unless that has used up its attempts.
    pub(super) async fn switch(&self, plan: &Plan) -> anyhow::Result<()> {
        // Confirms that the plan was not stopped, and that the new binary will find a quorum.
        self.store.barrier(DEADLINE).await?;
        if rows::plan(&self.store)?.1.as_ref() != Some(plan) {
            return Ok(());
        }
        let before = Probation::read(&self.data_dir).filter(|probation| probation.plan == plan.id);
        if let Some(before) = &before {
            if let Some(why) = before.failed() {
                self.report(plan, State::Returned, why).await?;
                self.files.unstage(Staged::Next);
                return self.discard_switch();
            }
            successor::cancel(&before.mark)?;
        }
        let staged = match self.stage(&plan.to).await? {
            Ok(staged) => staged,
            Err(why) => return self.report(plan, State::Returned, why).await,
        };
        // Probe again: the conf file may have changed since the plan began.
        let probe_report = match probe::run_probe(&staged, &probe::own_command_line()).await {
            Ok(probe_report) => probe_report,
            Err(error) => {
                let why = ErrorChain(&error).to_string();
                return self.report(plan, State::Returned, why).await;
            }
        };
        let files = self.files.clone();
        // For this node's own rollback.
        spawn_blocking(move || files.store_running_program())
            .await?
            .context("cannot keep the old binary")?;
        let tries = before.map_or(0, |before| before.tries) + 1;
        let probation = Probation {
            plan: plan.id.clone(),
            tries,
            sha256: plan.to.sha256.clone(),
            staged: staged.clone(),
            installed: files::installed()?,
            mark: Probation::mark(&self.data_dir, &plan.id, tries),
            watch: None,
            programs: self.programs(),
        };
        begin(probation, &self.data_dir).await?;
        tracing::warn!(version = plan.to.version, tries, "this node goes on as a new binary");
        (self.exec_into)(staged, &probe_report);
        std::future::pending().await
    }

    /// A new binary must do this first, because its report depends on it.
    pub(super) async fn finish_switch(&self) -> anyhow::Result<()> {
        let Some((probation, runs)) = in_progress(&self.data_dir).await? else { return Ok(()) };
        match runs {
            Runs::Old => return Ok(()),
            Runs::New => {
                self.wait_until_healthy(&probation).await;
                probation.install()?;
                tracing::info!(program = %probation.installed.display(), "the new binary stays");
            }
            Runs::Installed => {}
        }
        end(&probation, &self.data_dir).await
    }

    /// Returns once the previously ready components are back and this node reaches a quorum. If that never happens,
    /// the watchdog kills this process.
    async fn wait_until_healthy(&self, probation: &Probation) {
        let mut missing = probation.programs.clone();
        loop {
            let components = self.components();
            missing.retain(|name, pid| !components.iter().any(|it| is_back(it, name, *pid)));
            if missing.is_empty() && self.store.barrier(DEADLINE).await.is_ok() {
                return;
            }
            sleep(POLL_INTERVAL).await;
        }
    }

    fn components(&self) -> Vec<ComponentStatus> {
        let own = self.cluster.nodes().into_iter().find(|node| node.status.id == self.me);
        own.map(|node| node.status.components).unwrap_or_default()
    }

    fn programs(&self) -> BTreeMap<String, u32> {
        let ready = self.components().into_iter().filter(|it| it.state == ProcessState::Ready);
        ready.filter_map(|component| Some((component.name, component.pid?))).collect()
    }

    /// Discards any attempt in progress.
    pub(super) fn discard_switch(&self) -> anyhow::Result<()> {
        Ok(Probation::read(&self.data_dir)
            .map_or(Ok(()), |probation| probation.end(&self.data_dir))?)
    }
}

/// Ready, or still the same process as before, since bundles may still be unpacking.
fn is_back(component: &ComponentStatus, name: &str, pid: u32) -> bool {
    let is_same = component.pid == Some(pid);
    component.name == name && (component.state == ProcessState::Ready || is_same)
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_model::{NodeId, UnixMs};

    fn prometheus(state: ProcessState, pid: Option<u32>) -> ComponentStatus {
        ComponentStatus {
            node: NodeId(1),
            name: "prometheus".into(),
            version: "3".into(),
            state,
            pid,
            restarts: 0,
            since: UnixMs(0),
            error: None,
        }
    }

    #[test]
    fn a_program_is_back_when_it_is_ready_or_was_never_away() {
        use ProcessState::{BackOff, Ready, Starting};
        let is_back = |state, pid| is_back(&prometheus(state, pid), "prometheus", 7);
        assert!(is_back(Ready, Some(8)) && is_back(Starting, Some(7)));
        assert!(!is_back(Starting, Some(8)) && !is_back(BackOff, None));
        assert!(!super::is_back(&prometheus(Ready, Some(7)), "alertmanager", 7));
    }
}
