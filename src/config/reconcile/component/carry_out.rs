//! Executes the steps of a plan, and rolls back if the program refuses its new configuration.

use super::{
    ComponentTask,
    files::{logged_errors, make_data_dir, swap},
    refusal::Refusal,
    restart::{Before, Probation, Restart},
};
use crate::{
    lease::Lease,
    ledger::Entry,
    plan::{Step, Version, plan},
    reload::{self, ReloadFailure},
    tree::{self, TreeError},
};
use std::sync::Arc;
use watchkeep_render::Component;

/// How much of the wanted version is live.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Progress {
    All,
    /// The files are live, but in the old process.
    Files,
    /// It was refused before, or has to wait.
    Nothing,
}

impl ComponentTask {
    /// Makes `version` live as far as is possible now. A restart of a running program needs the lease that lets one
    /// replica restart at a time; until this node has it, only the files are reloaded.
    pub(super) async fn carry_out(
        &mut self,
        component: &Component,
        version: &Version,
        index: u64,
    ) -> Result<Progress, Refusal> {
        self.current.running = self.is_ready(&component.process.name);
        let may_start =
            self.current.refused.as_ref() != Some(version) && self.failing(version).is_none();
        let is_outdated = may_start && self.lacks_required_args(component);
        let mut current = self.current.clone();
        if let Some(live) = current.live.as_mut().filter(|_| self.is_unverified) {
            live.files.clear();
        }
        let steps = match is_outdated {
            true => vec![Step::Check, Step::Swap, Step::Start],
            false => plan(version, &current, component.reload.is_some()),
        };
        if steps.is_empty() && current.live.as_ref() != Some(version) {
            return Ok(Progress::Nothing);
        }
        if steps.is_empty() {
            self.restart.cancel();
            if self.live_spec.as_ref() != Some(&component.process) {
                // Only parts of the spec that the next start reads have changed.
                self.deps.specs.put(&self.deps.supervisor, component.process.clone());
                self.note_live(component, version, index).await;
            }
            return Ok(Progress::All);
        }
        tracing::debug!(component = component.name, ?steps, "reconciling");
        if self.failing(version).is_some() && self.current.live.is_some() {
            self.restart.cancel();
            return self.reload_files_only(component, version, index).await;
        }
        if !is_outdated && !self.interrupts(component, &steps) {
            self.run_steps(&steps, component, version, None).await?;
            if !steps.contains(&Step::Start) {
                self.prepare_next_start(component);
            }
            self.note_live(component, version, index).await;
            return Ok(Progress::All);
        }
        let Some(lease) = self.restart.take_lease() else {
            self.restart.wait(&self.deps, component);
            if is_outdated {
                return Ok(Progress::Nothing);
            }
            return self.reload_files_only(component, version, index).await;
        };
        let live = self.current.live.clone().zip(self.live_spec.clone());
        let live_index = self.live_index;
        let outcome = self.run_steps(&steps, component, version, Some(&lease)).await;
        // The lease is kept after a rollback too: the restored process also has to catch up.
        let restarts = self.restarts(&component.process.name);
        let live = live.filter(|_| outcome.is_ok());
        let before = live.map(|(version, spec)| Before { version, spec, live_index });
        self.restart = Restart::OnProbation(Box::new(Probation { lease, restarts, before }));
        outcome?;
        self.note_live(component, version, index).await;
        Ok(Progress::All)
    }

    /// Hands over `start_args` that have changed together with the files. A restart after a crash needs them.
    fn prepare_next_start(&self, component: &Component) {
        let wanted = &component.process;
        if self.live_spec.as_ref().is_some_and(|it| it.start_args != wanted.start_args) {
            self.deps.specs.put(&self.deps.supervisor, wanted.clone());
        }
    }

    /// Reloads changed files in the old process, while its restart is waiting or has failed.
    async fn reload_files_only(
        &mut self,
        component: &Component,
        version: &Version,
        index: u64,
    ) -> Result<Progress, Refusal> {
        let (Some(live), Some(spec)) = (self.current.live.clone(), self.live_spec.clone()) else {
            return Ok(Progress::Nothing);
        };
        if live.files == version.files && !self.is_unverified {
            return Ok(Progress::Files);
        }
        let is_deferred = self.deferred_files.as_ref() == Some(&version.files);
        if is_deferred || !self.current.running || component.reload.is_none() {
            return Ok(Progress::Nothing);
        }
        let steps = [Step::Check, Step::Swap, Step::Reload];
        let other_build = self.is_other_build(component);
        match self.run_steps(&steps, component, version, None).await {
            Ok(()) => {
                let version = Version { files: version.files.clone(), process: live.process };
                let running = Component { process: spec, ..component.clone() };
                let index = if other_build { index } else { self.live_index };
                self.note_live(&running, &version, index).await;
                Ok(Progress::Files)
            }
            Err(refusal) if other_build && refusal.by_program() => {
                self.deferred_files = Some(version.files.clone());
                Ok(Progress::Nothing)
            }
            Err(refusal) => Err(refusal),
        }
    }

    /// Whether the steps restart a running program, so that other replicas have to cover for it.
    fn interrupts(&self, component: &Component, steps: &[Step]) -> bool {
        let running = self.live_spec.as_ref().map(|spec| spec.while_running());
        steps.contains(&Step::Start)
            && self.current.live.is_some()
            && (running != Some(component.process.while_running()) || component.reload.is_none())
            && !self.is_backing_off(&component.process.name)
    }

    async fn run_steps(
        &mut self,
        steps: &[Step],
        component: &Component,
        version: &Version,
        lease: Option<&Lease>,
    ) -> Result<(), Refusal> {
        let before = self.current.live.clone();
        for step in steps {
            match step {
                Step::Check => self.deps.checkers.check(component).await.map_err(Refusal::of)?,
                Step::Swap => swap(component, &version.files).await?,
                Step::Reload => self.reload(component, before.as_ref()).await?,
                Step::Start if lease.is_some_and(|lease| !lease.is_mine()) => {
                    return Err(Refusal::lease_lost());
                }
                Step::Start => self.start(component, version, before.as_ref()).await?,
            }
        }
        Ok(())
    }

    /// Records what is live now, in the ledger too.
    pub(super) async fn note_live(&mut self, component: &Component, version: &Version, index: u64) {
        self.current.live = Some(version.clone());
        self.is_unverified = false;
        self.live_spec = Some(component.process.clone());
        let failed = self.failed.clone().filter(|failed| failed.process != version.process);
        let version = version.clone();
        let spec = component.process.clone();
        let entry = Entry { version, spec, index, refused_since: self.refused_since, failed };
        let ledger = self.deps.ledger.clone();
        let name = component.name.clone();
        let noted = tokio::task::spawn_blocking(move || ledger.set(&name, Some(entry))).await;
        if let Ok(Err(error)) = noted {
            tracing::warn!(component = component.name, %error, "cannot note what is live");
        }
    }

    /// Creates folders and writes the files that need no reload. A program cannot refuse these.
    pub(super) async fn prepare(&self, component: &Arc<Component>) -> Result<(), TreeError> {
        let component = Arc::clone(component);
        let work = move || {
            let Component { data_dir, shared_dir, live_dir, live_files, process, .. } = &*component;
            make_data_dir(data_dir, process.run_as)?;
            shared_dir.iter().try_for_each(|dir| make_data_dir(dir, process.run_as))?;
            live_dir.iter().try_for_each(|dir| tree::write_live(dir, live_files).map(drop))
        };
        tokio::task::spawn_blocking(work).await.unwrap_or(Ok(()))
    }

    /// Writes the secret files. A missing secret becomes a fault, and does not block the configuration.
    pub(super) async fn fill_secrets(&mut self, component: &Arc<Component>) {
        if component.secrets.is_empty() {
            self.missing_secrets.clear();
            return;
        }
        let files = self.deps.secret_files.clone();
        let component = component.clone();
        let before = std::mem::take(&mut self.missing_secrets);
        let fill = move || files.fill(&component, &before);
        self.missing_secrets = tokio::task::spawn_blocking(fill).await.unwrap_or_default();
    }

    pub(super) async fn reload(
        &mut self,
        component: &Component,
        before: Option<&Version>,
    ) -> Result<(), Refusal> {
        let Some(endpoint) = &component.reload else { return Ok(()) };
        self.hold = self.reload_hold(component).await;
        let reloaded = match self.hold {
            Some(_) => Err(ReloadFailure::Inconclusive("it is in its start delay".to_owned())),
            None => reload::reload(&self.deps.http, endpoint).await,
        };
        let Err(failure) = reloaded else { return Ok(()) };
        let mut message = match failure {
            ReloadFailure::Refused(message) => message,
            ReloadFailure::Inconclusive(message) => {
                // The previous files may be why it is too busy, as with a harmful rule that was just deleted.
                self.is_unverified = true;
                if let Some(before) = before {
                    tree::keep(&component.config_dir, &before.files);
                }
                return Err(Refusal::unverified(&message));
            }
        };
        // Prometheus's response only says that the reload failed; the cause is in its log.
        let log = self.deps.supervisor.log_path(&component.process.name);
        for line in logged_errors(log).await {
            message.push('\n');
            message.push_str(&line);
        }
        if let Some(before) = before {
            swap(component, &before.files).await?;
            if let Err(failure) = reload::reload(&self.deps.http, endpoint).await {
                tracing::error!(
                    component = component.name,
                    ?failure,
                    "the previous config was not taken up again"
                );
            }
        }
        Err(Refusal::rolled_back(message))
    }
}
