//! A node's turn: it ends for the new binary, which has to prove itself before it stays.

use super::{
    files::{self, OWN, Staged},
    probation::{Probation, Runs},
    probe,
    rows::{self, Plan, State},
    staging::{DEADLINE, Taker},
};
use anyhow::Context as _;
use std::{collections::BTreeMap, env, ffi::OsString, path::Path, time::Duration};
use tokio::{task::spawn_blocking, time::sleep};
use watchkeep_base::error_chain::ErrorChain;
use watchkeep_model::observed::{ComponentStatus, ProcessState};
use watchkeep_supervise::successor::{self, Watch};

/// A new binary must be healthy so long after the old one has begun to end; a bit more and the old one
/// runs again.
const PATIENCE: Duration = Duration::from_secs(20);
/// Between two looks of a new binary whether it is healthy.
const LOOK: Duration = Duration::from_millis(200);

/// Notes a try, and has somebody watch over this process before it goes on as the new binary.
pub(super) async fn begin(mut trial: Probation, data_dir: &Path) -> anyhow::Result<()> {
    trial.write(data_dir)?;
    let watch = Watch {
        mark: trial.mark.clone(),
        lock: data_dir.join("lock"),
        before: trial.installed.clone(),
        timeout: PATIENCE,
    };
    // As a list: the iterator must stay on its thread.
    let args: Vec<OsString> = env::args_os().skip(1).collect();
    let began = watch.start(Path::new(OWN), args).await;
    trial.watch = Some(began.context("nobody would watch over the new binary")?);
    Ok(trial.write(data_dir)?)
}

/// The try that is under way here, and which binary this process is.
pub(super) async fn under_way(data_dir: &Path) -> anyhow::Result<Option<(Probation, Runs)>> {
    let Some(trial) = Probation::read(data_dir) else { return Ok(None) };
    let looked = trial.clone();
    let runs = spawn_blocking(move || looked.runs()).await??;
    Ok(Some((trial, runs)))
}

/// Nothing of it is left to do.
pub(super) async fn end(trial: &Probation, data_dir: &Path) -> anyhow::Result<()> {
    trial.end(data_dir)?;
    if let Some(watch) = trial.watch {
        successor::reap(watch).await;
    }
    Ok(())
}

impl Taker {
    /// Ends this node for the new binary, unless that has had its chances.
    pub(super) async fn exchange(&self, plan: &Plan) -> anyhow::Result<()> {
        // Nobody has stopped it meanwhile, and there is a quorum for the new binary to find.
        self.store.barrier(DEADLINE).await?;
        if rows::plan(&self.store)?.1.as_ref() != Some(plan) {
            return Ok(());
        }
        let before = Probation::read(&self.data_dir).filter(|trial| trial.plan == plan.id);
        if let Some(before) = &before {
            if let Some(why) = before.failed() {
                self.report(plan, State::Returned, why).await?;
                self.files.unstage(Staged::Next);
                return self.forget_exchange();
            }
            successor::call_off(&before.mark)?;
        }
        let staged = match self.stage(&plan.to).await? {
            Ok(staged) => staged,
            Err(why) => return self.report(plan, State::Returned, why).await,
        };
        // Once more: the conf file may be another than when the plan began.
        let said = match probe::ask(&staged, &probe::own_line()).await {
            Ok(said) => said,
            Err(error) => {
                let why = ErrorChain(&error).to_string();
                return self.report(plan, State::Returned, why).await;
            }
        };
        let files = self.files.clone();
        // The way back of this very node.
        spawn_blocking(move || files.keep_own()).await?.context("cannot keep the old binary")?;
        let tries = before.map_or(0, |before| before.tries) + 1;
        let trial = Probation {
            plan: plan.id.clone(),
            tries,
            sha256: plan.to.sha256.clone(),
            staged: staged.clone(),
            installed: files::installed()?,
            mark: Probation::mark(&self.data_dir, &plan.id, tries),
            watch: None,
            programs: self.programs(),
        };
        begin(trial, &self.data_dir).await?;
        tracing::warn!(version = plan.to.version, tries, "this node goes on as a new binary");
        (self.go_on_as)(staged, &said);
        std::future::pending().await
    }

    /// The first thing of a new binary: what is said of it depends on it.
    pub(super) async fn finish_exchange(&self) -> anyhow::Result<()> {
        let Some((trial, runs)) = under_way(&self.data_dir).await? else { return Ok(()) };
        match runs {
            Runs::Old => return Ok(()),
            Runs::New => {
                self.get_healthy(&trial).await;
                trial.install()?;
                tracing::info!(program = %trial.installed.display(), "the new binary stays");
            }
            Runs::Installed => {}
        }
        end(&trial, &self.data_dir).await
    }

    /// Returns once the programs of before are there and the cluster takes writes of this node. If
    /// that never happens, the watch ends this process.
    async fn get_healthy(&self, trial: &Probation) {
        let mut missing = trial.programs.clone();
        loop {
            let there = self.components();
            missing.retain(|name, pid| !there.iter().any(|it| is_back(it, name, *pid)));
            if missing.is_empty() && self.store.barrier(DEADLINE).await.is_ok() {
                return;
            }
            sleep(LOOK).await;
        }
    }

    fn components(&self) -> Vec<ComponentStatus> {
        let own = self.cluster.nodes().into_iter().find(|seen| seen.status.id == self.me);
        own.map(|seen| seen.status.components).unwrap_or_default()
    }

    fn programs(&self) -> BTreeMap<String, u32> {
        let ready = self.components().into_iter().filter(|it| it.state == ProcessState::Ready);
        ready.filter_map(|component| Some((component.name, component.pid?))).collect()
    }

    /// Nothing is under way here any more.
    pub(super) fn forget_exchange(&self) -> anyhow::Result<()> {
        Ok(Probation::read(&self.data_dir).map_or(Ok(()), |trial| trial.end(&self.data_dir))?)
    }
}

/// Ready, or the very process that ran before: bundles may still be unpacked.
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
