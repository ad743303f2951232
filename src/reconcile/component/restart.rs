//! The way of a restart that takes a replica down.
//!
//! ```text
//! Idle ──► Waiting (for the others, then for the turn) ──► Due ──► Trial ──► Idle
//!                                                                    │ ends again
//!                                                                    └──► the version before
//! ```
//! Invariant: the turn is kept until the new process has caught up, so the next replica goes only
//! then. Changed files are taken up in each of these states: nobody's change waits for a restart.

use super::Parts;
use crate::{lease::Lease, plan::Version};
use std::future::pending;
use tokio_util::task::AbortOnDropHandle;
use watchkeep_model::{observed::ProcessState, process::ProcessSpec};
use watchkeep_render::Component;

/// See the module.
#[derive(Default)]
pub(super) enum Restart {
    #[default]
    Idle,
    Waiting(AbortOnDropHandle<Lease>),
    Due(Lease),
    Trial(Box<Probation>),
}

/// A process that has to prove itself.
pub(super) struct Probation {
    pub(super) turn: Lease,
    /// How often it had been started when the trial began.
    pub(super) restarts: u64,
    /// What ran before; `None` = it runs again.
    pub(super) before: Option<Before>,
}

/// What there is to go back to.
pub(super) struct Before {
    pub(super) version: Version,
    pub(super) spec: ProcessSpec,
    /// Newest store index that was live with it.
    pub(super) live_index: u64,
}

/// What moves a restart on.
pub(super) enum Moved {
    ItsTurn,
    CaughtUp,
    /// It ends again and again; why.
    Failed(String),
}

impl Restart {
    /// Waits in the background until the others can stand in for `component` and it is its turn.
    pub(super) fn wait(&mut self, parts: &Parts, component: &Component) {
        if !matches!(self, Self::Idle) {
            return;
        }
        let (others, leases) = (parts.others.clone(), parts.leases.clone());
        let has_state = component.state.is_some();
        let (component, version) = (component.name.clone(), component.version.clone());
        *self = Self::Waiting(AbortOnDropHandle::new(tokio::spawn(async move {
            others.stand_in(&component, &version, has_state).await;
            let turn = leases.take(&component).await;
            // Whoever had it before may have left a replica that is not back yet.
            others.stand_in(&component, &version, has_state).await;
            turn
        })));
    }

    /// The turn, if it is ours now; one that a trial keeps counts.
    pub(super) fn take_turn(&mut self) -> Option<Lease> {
        match std::mem::take(self) {
            Self::Due(turn) if turn.is_mine() => Some(turn),
            Self::Trial(trial) if trial.turn.is_mine() => Some(trial.turn),
            waiting @ Self::Waiting(_) => {
                *self = waiting;
                None
            }
            _ => None,
        }
    }

    /// Nothing is to be restarted any more.
    pub(super) fn call_off(&mut self) {
        match std::mem::take(self) {
            Self::Due(turn) => drop(tokio::spawn(turn.give_back())),
            trial @ Self::Trial(_) => *self = trial,
            Self::Idle | Self::Waiting(_) => {}
        }
    }

    /// Returns when there is something to do. Cancel safe.
    pub(super) async fn moved(&mut self, parts: &Parts, process: &str) -> Moved {
        match self {
            Self::Idle | Self::Due(_) => pending().await,
            Self::Waiting(turn) => match turn.await {
                Ok(turn) => {
                    *self = Self::Due(turn);
                    Moved::ItsTurn
                }
                // It panicked: the next look waits anew.
                Err(_) => {
                    *self = Self::Idle;
                    Moved::ItsTurn
                }
            },
            Self::Trial(trial) => trial.outcome(parts, process).await,
        }
    }
}

impl Probation {
    async fn outcome(&self, parts: &Parts, process: &str) -> Moved {
        let mut statuses = parts.supervisor.statuses();
        let mut caught_up = parts.caught_up.watch();
        loop {
            let status = statuses.borrow_and_update().get(process).cloned();
            caught_up.mark_unchanged();
            if let Some(status) = status {
                if parts.caught_up.has(process, status.pid) {
                    return Moved::CaughtUp;
                }
                // Anything may end once: by a person, for want of memory.
                if status.state == ProcessState::BackOff && status.restarts > self.restarts {
                    return Moved::Failed(status.error.unwrap_or_default());
                }
            }
            tokio::select! {
                changed = statuses.changed() => if changed.is_err() { pending().await },
                changed = caught_up.changed() => if changed.is_err() { pending().await },
            }
        }
    }
}
