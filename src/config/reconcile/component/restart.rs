//! The states of a restart that takes a replica down.
//!
//! ```text
//! Idle ──► Waiting (for the others, then for the lease) ──► Due ──► Trial ──► Idle
//!                                                                     │ keeps crashing
//!                                                                     └──► the previous version
//! ```
//! Invariant: the lease is held until the new process has caught up, so the next replica restarts only
//! then. Changed files are reloaded in each of these states, so no change waits for a restart.

use super::ComponentDeps;
use crate::{lease::Lease, plan::Version};
use std::{future::pending, time::Duration};
use tokio_util::task::AbortOnDropHandle;
use watchkeep_model::{observed::ProcessState, process::ProcessSpec};
use watchkeep_render::{Component, ProgramState};

#[derive(Default)]
pub(super) enum Restart {
    #[default]
    Idle,
    Waiting(AbortOnDropHandle<Lease>),
    Due(Lease),
    OnProbation(Box<Probation>),
}

/// A new process that has not caught up yet.
pub(super) struct Probation {
    pub(super) lease: Lease,
    /// Its count of restarts when the probation began.
    pub(super) restarts: u64,
    /// What to roll back to; `None` if the rollback has happened.
    pub(super) before: Option<Before>,
}

/// The version that ran before the restart.
pub(super) struct Before {
    pub(super) version: Version,
    pub(super) spec: ProcessSpec,
    /// Newest store index that was live with it.
    pub(super) live_index: u64,
}

/// An event that advances a restart.
pub(super) enum RestartEvent {
    LeaseAcquired,
    CaughtUp,
    /// The process keeps crashing, for this reason.
    Failed(String),
}

impl Restart {
    /// Waits in the background until other replicas can cover for `component` and the lease is acquired.
    pub(super) fn wait(&mut self, deps: &ComponentDeps, component: &Component) {
        if !matches!(self, Self::Idle) {
            return;
        }
        let others = deps.others.clone();
        let leases = deps.leases.clone();
        let has_state = component.state.is_some();
        let min_uptime = match &component.state {
            Some(ProgramState::Prometheus { min_uptime, .. }) => *min_uptime,
            _ => Duration::ZERO,
        };
        let version = component.version.clone();
        let component = component.name.clone();
        *self = Self::Waiting(AbortOnDropHandle::new(tokio::spawn(async move {
            // The files are reloaded meanwhile, and new scrape pools leave a gap, as a start does.
            tokio::time::sleep(min_uptime).await;
            others.wait_until_covered(&component, &version, has_state).await;
            let lease = leases.take(&component).await;
            // The previous holder may have left a replica that is not back yet.
            others.wait_until_covered(&component, &version, has_state).await;
            lease
        })));
    }

    /// The lease, if this node holds it, including one that a trial holds.
    pub(super) fn take_lease(&mut self) -> Option<Lease> {
        match std::mem::take(self) {
            Self::Due(lease) if lease.is_mine() => Some(lease),
            Self::OnProbation(probation) if probation.lease.is_mine() => Some(probation.lease),
            waiting @ Self::Waiting(_) => {
                *self = waiting;
                None
            }
            _ => None,
        }
    }

    /// Cancels a restart that has not begun.
    pub(super) fn cancel(&mut self) {
        match std::mem::take(self) {
            Self::Due(lease) => drop(tokio::spawn(lease.give_back())),
            probation @ Self::OnProbation(_) => *self = probation,
            Self::Idle | Self::Waiting(_) => {}
        }
    }

    /// Returns when there is something to do. Cancel safe.
    pub(super) async fn next_event(&mut self, deps: &ComponentDeps, process: &str) -> RestartEvent {
        match self {
            Self::Idle | Self::Due(_) => pending().await,
            Self::Waiting(lease) => match lease.await {
                Ok(lease) => {
                    *self = Self::Due(lease);
                    RestartEvent::LeaseAcquired
                }
                // The task panicked; the next pass starts it again.
                Err(_) => {
                    *self = Self::Idle;
                    RestartEvent::LeaseAcquired
                }
            },
            Self::OnProbation(probation) => probation.outcome(deps, process).await,
        }
    }
}

impl Probation {
    async fn outcome(&self, deps: &ComponentDeps, process: &str) -> RestartEvent {
        let mut statuses = deps.supervisor.statuses();
        let mut caught_up = deps.caught_up.watch();
        loop {
            let status = statuses.borrow_and_update().get(process).cloned();
            caught_up.mark_unchanged();
            if let Some(status) = status {
                if deps.caught_up.has(process, status.pid) {
                    return RestartEvent::CaughtUp;
                }
                // A single exit may be an operator's kill or the OOM killer.
                if status.state == ProcessState::BackOff && status.restarts > self.restarts {
                    return RestartEvent::Failed(status.error.unwrap_or_default());
                }
            }
            tokio::select! {
                changed = statuses.changed() => if changed.is_err() { pending().await },
                changed = caught_up.changed() => if changed.is_err() { pending().await },
            }
        }
    }
}
