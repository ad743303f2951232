//! One component of this node: a task that brings it to the wanted version and keeps it there.

mod carry_out;
mod files;
mod refusal;
mod restart;
mod specs;
mod start;
mod start_delay;

pub use specs::Specs;

use super::{
    caught_up::{self, CaughtUp},
    checker::Checkers,
    lease::Leases,
    ledger::{FailedProcess, Ledger},
    other_replicas::OtherReplicas,
    plan::{CurrentState, Version},
    secret_files::{self, SecretFiles},
    status::{ComponentReport, Reports},
    tree,
};
use carry_out::Progress;
use files::process_hash;
use refusal::Refusal;
use restart::{Restart, RestartEvent};
use std::{sync::Arc, time::Duration};
use tokio::{sync::watch, time::Instant};
use tokio_util::task::AbortOnDropHandle;
use watchkeep_base::{clock::now_unix_ms, shutdown::Shutdown};
use watchkeep_model::{
    observed::{ConfigStatus, FailedBuild, Fault},
    process::ProcessSpec,
};
use watchkeep_observe::http::LocalHttp;
use watchkeep_render::Component;
use watchkeep_supervise::Supervisor;

/// How often a task runs without being woken, for repairs and retries.
const RECHECK_INTERVAL: Duration = Duration::from_secs(15);

/// A component as it was rendered.
#[derive(Debug, Clone)]
pub struct DesiredComponent {
    /// Store index that was rendered.
    pub index: u64,
    /// The component.
    pub component: Arc<Component>,
    /// Objects that were quarantined, each with the reason.
    pub quarantined: Vec<Fault>,
}

/// The dependencies that all component tasks share.
#[derive(Clone)]
pub struct ComponentDeps {
    /// Runs the processes.
    pub supervisor: Arc<Supervisor>,
    /// Runs the checkers.
    pub checkers: Checkers,
    /// Talks to the programs.
    pub http: LocalHttp,
    /// Where results are published.
    pub reports: Reports,
    /// All process specs of the node: the supervisor takes the whole set.
    pub specs: Specs,
    /// The last good version of each component.
    pub ledger: Ledger,
    /// Lets one replica restart at a time.
    pub leases: Leases,
    /// The replicas that cover for this one during a restart.
    pub others: OtherReplicas,
    /// Tracks which programs have caught up after a start.
    pub caught_up: CaughtUp,
    /// For the check whether a Prometheus stores samples.
    pub storage: caught_up::StorageDeps,
    /// Values of secrets for those that need them.
    pub secret_files: SecretFiles,
}

/// The task's own state.
pub struct ComponentTask {
    deps: ComponentDeps,
    wanted: watch::Receiver<DesiredComponent>,
    current: CurrentState,
    /// Spec of `current.live`, for a rollback.
    live_spec: Option<ProcessSpec>,
    live_index: u64,
    refusal: Option<Refusal>,
    /// A process that failed to start or kept crashing. Its files are still reloaded in the old process.
    failed: Option<FailedProcess>,
    /// Hash of files that the running build refused; they wait for the new build.
    deferred_files: Option<String>,
    /// The last reload had no clear outcome, so the program may run other files than `current.live`.
    is_unverified: bool,
    /// For how long the reload of this pass was held back.
    hold: Option<Duration>,
    restart: Restart,
    /// A fault for each secret that it needs and cannot get.
    missing_secrets: Vec<Fault>,
    /// Index of the first of the current run of refusals.
    refused_since: Option<u64>,
    /// The rendering with which the live files were last compared, and when that was.
    prepared: Option<(Arc<Component>, Version, Instant)>,
}

impl ComponentTask {
    /// A task for the component in `wanted`.
    #[must_use]
    pub fn new(deps: ComponentDeps, wanted: watch::Receiver<DesiredComponent>) -> Self {
        let component = Arc::clone(&wanted.borrow().component);
        // A program that moved away while this node was down is still in the ledger, but nothing runs it.
        let known =
            deps.ledger.get(&component.name).filter(|it| deps.specs.contains(&it.spec.name));
        // After a crash between the swap and the ledger's update the two differ, and the files are applied again.
        let in_place = tree::live_hash(&component.config_dir);
        let live = known.as_ref().map(|entry| entry.version.clone()).filter(|version| {
            component.files.is_empty() || in_place.as_ref() == Some(&version.files)
        });
        Self {
            deps,
            wanted,
            current: CurrentState { live, ..CurrentState::default() },
            live_index: known.as_ref().map_or(0, |entry| entry.index),
            refused_since: known.as_ref().and_then(|entry| entry.refused_since),
            failed: known.as_ref().and_then(|entry| entry.failed.clone()),
            deferred_files: None,
            is_unverified: false,
            hold: None,
            restart: Restart::default(),
            missing_secrets: Vec::new(),
            live_spec: known.map(|entry| entry.spec),
            refusal: None,
            prepared: None,
        }
    }

    /// Runs until shutdown or until the component no longer belongs here (its sender is gone).
    /// The process itself is left running; [`Specs::remove`] stops it.
    pub async fn run(mut self, shutdown: Shutdown) {
        // A repair restarts the process. In the middle of a reload, that would look like a refused configuration.
        let turn = Arc::new(tokio::sync::Mutex::new(()));
        let watching =
            caught_up::measure_processes(self.deps.clone(), self.wanted.clone(), Arc::clone(&turn));
        let _watching = AbortOnDropHandle::new(tokio::spawn(watching));
        let mut caught_up = self.deps.caught_up.watch();
        loop {
            caught_up.mark_unchanged();
            let wanted = self.wanted.borrow_and_update().clone();
            let pass = async {
                let _turn = turn.lock().await;
                self.pass(&wanted).await;
            };
            tokio::select! {
                () = pass => {}
                () = shutdown.cancelled() => return,
            }
            let pause = self.hold.take().map_or(RECHECK_INTERVAL, |it| it.min(RECHECK_INTERVAL));
            let Self { wanted: newer, restart, deps, .. } = &mut self;
            let event = tokio::select! {
                changed = newer.changed() => if changed.is_err() { return } else { None },
                event = restart.next_event(deps, &wanted.component.process.name) => Some(event),
                // A new pass publishes it to the other nodes.
                _ = caught_up.changed() => None,
                () = tokio::time::sleep(pause) => None,
                () = shutdown.cancelled() => return,
            };
            tokio::select! {
                () = self.advance_restart(&wanted, event) => {}
                () = shutdown.cancelled() => return,
            }
        }
    }

    async fn advance_restart(&mut self, wanted: &DesiredComponent, event: Option<RestartEvent>) {
        match (event, std::mem::take(&mut self.restart)) {
            (Some(RestartEvent::CaughtUp), Restart::OnProbation(probation)) => {
                probation.lease.give_back().await
            }
            (Some(RestartEvent::Failed(message)), Restart::OnProbation(probation)) => {
                self.fall_back(&wanted.component, *probation, message).await;
            }
            (_, restart) => self.restart = restart,
        }
    }

    async fn pass(&mut self, wanted: &DesiredComponent) {
        let component = &*wanted.component;
        // Every declared change starts a pass, and few change what is rendered.
        let prepared = self.prepared.take().filter(|(of, _, at)| {
            Arc::ptr_eq(of, &wanted.component) && at.elapsed() < RECHECK_INTERVAL
        });
        let version = prepared.as_ref().map_or_else(
            || Version {
                files: tree::hash(&component.files),
                process: process_hash(&component.process),
            },
            |(_, version, _)| version.clone(),
        );
        if self.refusal.as_ref().and_then(|r| r.retry).is_some_and(|at| Instant::now() >= at) {
            self.current.refused = None;
        }
        self.failed = self.failed.take().filter(|failed| !failed.is_worth_a_try(now_unix_ms()));
        self.fill_secrets(&wanted.component).await;
        let prepared = match prepared {
            Some((.., at)) => Ok(at),
            None => self.prepare(&wanted.component).await.map(|()| Instant::now()),
        };
        let outcome = match prepared {
            Ok(at) => {
                self.prepared = Some((Arc::clone(&wanted.component), version.clone(), at));
                self.carry_out(component, &version, wanted.index).await
            }
            Err(error) => Err(Refusal::transient(&error)),
        };
        match outcome {
            Ok(Progress::All) => {
                self.current.refused = None;
                self.refusal = None;
                self.live_index = wanted.index;
                // Not earlier: the previous version may have needed other secrets.
                if let Some(dir) = &component.secrets_dir {
                    secret_files::sweep(dir, &component.secrets);
                }
                self.note_refused(&component.name, None).await;
                if self.failed.take().is_some() {
                    self.note_live(component, &version, wanted.index).await;
                }
            }
            Ok(Progress::Files) => {
                self.refusal = None;
                // A changed flag is not live until its process is, so `live_index` stays: the search for a
                // change to undo starts there. A new build is not caused by a change, so then it advances.
                if self.is_other_build(component) {
                    self.live_index = wanted.index;
                }
                if self.failing(&version).is_none() {
                    self.note_refused(&component.name, None).await;
                }
            }
            Ok(Progress::Nothing) => {}
            Err(_) if self.hold.is_some() => {}
            Err(refusal) => {
                tracing::warn!(
                    component = component.name,
                    reason = refusal.message,
                    "not taken over"
                );
                if refusal.is_explicit() {
                    let since = self.refused_since.unwrap_or(wanted.index);
                    self.note_refused(&component.name, Some(since)).await;
                }
                // A process that failed is remembered as such: its files may still be good.
                if self.failing(&version).is_none() {
                    self.current.refused = Some(version.clone());
                    self.refusal = Some(refusal);
                }
            }
        }
        self.publish(wanted, &version);
    }

    /// Persisted, so that after a restart an old refusal is not blamed on a newer change.
    async fn note_refused(&mut self, name: &str, since: Option<u64>) {
        if self.refused_since == since {
            return;
        }
        self.refused_since = since;
        let ledger = self.deps.ledger.clone();
        let component = name.to_owned();
        let noted = tokio::task::spawn_blocking(move || ledger.set_refused(&component, since));
        if let Ok(Err(error)) = noted.await {
            tracing::warn!(component = name, %error, "cannot note since when it is refused");
        }
    }

    fn publish(&self, wanted: &DesiredComponent, version: &Version) {
        let component = &*wanted.component;
        let failing = self.failing(version);
        let refusal = self.refusal.clone().or_else(|| failing.map(Refusal::of_failed));
        let refusal = refusal.as_ref();
        let live_hash = self.current.live.as_ref().unwrap_or(version).files.clone();
        let config = ConfigStatus {
            component: component.name.clone(),
            rendered_index: wanted.index,
            live_index: self.live_index,
            live_hash,
            refused: refusal.map(|refusal| refusal.message.clone()),
            refusal: refusal
                .and_then(|it| it.to_status(self.refused_since.unwrap_or(wanted.index))),
            caught_up: Some(self.deps.caught_up.current(&component.process.name)),
            failed_build: failing.filter(|_| self.is_other_build(component)).map(|failed| {
                FailedBuild {
                    version: failed.build.clone(),
                    reason: failed.reason.clone(),
                    since: failed.since,
                }
            }),
        };
        let own = refusal.map(|refusal| refusal.fault(component));
        let faults = own.into_iter().chain(self.missing_secrets.iter().cloned());
        let faults = faults.chain(wanted.quarantined.iter().cloned()).collect();
        let runs = self.live_spec.as_ref().map(|spec| spec.generation.clone());
        let version = runs.unwrap_or_else(|| component.version.clone());
        self.deps.reports.publish(&component.name, ComponentReport { config, faults, version });
    }

    /// The wanted process, if it failed to start or kept crashing.
    fn failing(&self, version: &Version) -> Option<&FailedProcess> {
        self.failed.as_ref().filter(|failed| failed.process == version.process)
    }

    /// Whether another build runs than the wanted one.
    fn is_other_build(&self, component: &Component) -> bool {
        let wanted = &component.process.generation;
        self.live_spec.as_ref().is_some_and(|spec| spec.generation != *wanted)
    }
}
