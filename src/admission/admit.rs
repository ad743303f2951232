//! The way into the store: a request is judged, then written, and judged anew where others were
//! faster.

use super::{
    affected::{Affected, on_all_nodes},
    checker::Checker,
    plan::{Conflict, Plan},
    request::{Delete, Expect, Put, Request},
    rules::confinement::Narrowing,
};
use std::{sync::Arc, time::Duration};
use watchkeep_model::{
    NodeId,
    cluster::DeclaredState,
    metric::{MetricFacts, NoFacts},
    process::RunAs,
};
use watchkeep_render::{
    NodeFacts, RenderError,
    routing::{self, Shift},
};
use watchkeep_store::{
    Store, StoreError, WriteError,
    command::{Precondition, PreconditionFailed, Written},
};

/// How often a write is planned anew because the state moved under it.
const ATTEMPTS: u128 = 4;
/// What a write may take longer for each object: the list of a large site has a hundred thousand.
const EACH: Duration = Duration::from_micros(300);
/// How long a lost race waits for the state that won it.
const RETRY_WAIT: Duration = Duration::from_millis(500);

/// The ids under which the attempts of one request are written, first to last: the store
/// remembers a failed precondition under an id, too.
pub fn attempt_ids(request: u128) -> impl Iterator<Item = u128> {
    (0..ATTEMPTS).map(move |attempt| request.wrapping_add(attempt))
}

/// The one way by which declared objects get into the store. Cheap to clone.
#[derive(Clone)]
pub struct Admission {
    pub(super) store: Store,
    checker: Arc<dyn Checker>,
    pub(super) facts: Arc<dyn MetricFacts>,
}

/// What became of a request.
#[derive(Debug, Clone)]
pub struct Outcome {
    /// What it does, and what is wrong with it.
    pub plan: Plan,
    /// Programs that notice. After a dry run on all nodes and with differences; after a write of
    /// one node and by path alone.
    pub affected: Vec<Affected>,
    /// Alerts of which others are notified than before; of a dry run alone.
    pub shifts: Vec<Shift>,
    /// What could not be checked.
    pub warnings: Vec<String>,
    /// Stored rule groups that read less from now on.
    pub narrowings: Vec<Narrowing>,
    /// What was written; `None` for a dry run, when refused, and when nothing changes.
    pub written: Option<Written>,
    /// The state that the request was judged by.
    pub judged: Arc<DeclaredState>,
}

/// Why a request has no outcome.
#[derive(Debug, thiserror::Error)]
pub enum SubmitError {
    /// It was good, but could not be written.
    #[error("the change was checked but not written")]
    Write(#[source] WriteError),
    /// The state it would lead to cannot be rendered.
    #[error("the change cannot be rendered")]
    Render(#[source] RenderError),
    /// Planning panicked: a bug.
    #[error("planning the change failed")]
    Planning(#[source] tokio::task::JoinError),
    /// What it is judged by cannot be read.
    #[error("the change cannot be judged")]
    Read(#[source] StoreError),
}

impl Admission {
    /// Writes to `store` what `checker` finds good.
    pub fn new(store: Store, checker: Arc<dyn Checker>) -> Self {
        Self { store, checker, facts: Arc::new(NoFacts) }
    }

    /// Warns by what `facts` say of metrics.
    #[must_use]
    pub fn with_facts(self, facts: Arc<dyn MetricFacts>) -> Self {
        Self { facts, ..self }
    }

    /// What is known of metrics.
    #[must_use]
    pub fn facts(&self) -> &dyn MetricFacts {
        &*self.facts
    }

    /// The user that programs of this node run as; `None` = ours.
    #[must_use]
    pub fn programs_run_as(&self) -> Option<RunAs> {
        self.checker.ground().and_then(|(_, machine)| machine.run_as)
    }

    /// Runs the programs' own tools on this node.
    #[must_use]
    pub fn checker(&self) -> &dyn Checker {
        &*self.checker
    }

    /// What [`Self::submit`] would do; writes nothing.
    ///
    /// # Errors
    /// [`SubmitError`], without `Write`.
    pub async fn dry_run(&self, request: Request) -> Result<Outcome, SubmitError> {
        let mut outcome = self.consider(request).await?;
        if outcome.plan.command.is_none() {
            return Ok(outcome);
        }
        let (before, after) = (self.store.state(), outcome.plan.candidate.clone());
        let ground = self.checker.ground();
        let foreseen = move || {
            let on_all =
                |(node, facts): (NodeId, NodeFacts)| on_all_nodes(&before, &after, node, &facts);
            let shifts = routing::shifts(&before, &after)?;
            Ok::<_, RenderError>((shifts, ground.map(on_all).transpose()?))
        };
        let foreseen =
            tokio::task::spawn_blocking(foreseen).await.map_err(SubmitError::Planning)?;
        let (shifts, affected) = foreseen.map_err(SubmitError::Render)?;
        outcome.shifts = shifts;
        if let Some(affected) = affected {
            outcome.affected = affected;
        }
        Ok(outcome)
    }

    /// Checks and writes a request; waits for the write until `deadline`. A request that is
    /// refused is an `Ok` outcome that says why. Cancelling leaves open whether it was written.
    ///
    /// This node may be behind: that a request conflicts, or changes nothing, is only said of a
    /// state that has everything acknowledged before the call.
    ///
    /// # Errors
    /// [`SubmitError`]; after `Write` with no quorum the same request may be sent again.
    pub async fn submit(
        &self,
        request: Request,
        deadline: Duration,
    ) -> Result<Outcome, SubmitError> {
        let n_changes = request.puts.len() + request.deletes.len();
        let deadline = deadline + EACH * u32::try_from(n_changes).unwrap_or(u32::MAX);
        let mut ids = attempt_ids(request.request);
        let (mut id, mut fresh) = (ids.next().unwrap_or(request.request), false);
        loop {
            let mut outcome = self.consider(request.clone()).await?;
            let Some(mut command) = outcome.plan.command.clone() else {
                if fresh || !self.is_behind(&outcome, deadline).await? {
                    return Ok(outcome);
                }
                fresh = true;
                continue;
            };
            command.request = id;
            match self.store.write(command.clone(), deadline).await {
                Ok(written) => {
                    outcome.written = Some(written);
                    return Ok(outcome);
                }
                Err(WriteError::Precondition(failed)) => {
                    if let Some(conflict) = conflict(&request, &command.preconditions, &failed) {
                        outcome.plan.command = None;
                        outcome.plan.conflicts.push(conflict);
                        return Ok(outcome);
                    }
                    let Some(next) = ids.next() else {
                        return Err(SubmitError::Write(WriteError::Precondition(failed)));
                    };
                    id = next;
                    self.store.wait_applied(self.store.state().index + 1, RETRY_WAIT).await;
                }
                Err(error) => return Err(SubmitError::Write(error)),
            }
        }
    }

    /// Whether `outcome` was judged by a state that others have moved on from. Without a quorum
    /// nobody knows: mistakes are told all the same, conflicts and "nothing to do" are not.
    async fn is_behind(&self, outcome: &Outcome, deadline: Duration) -> Result<bool, SubmitError> {
        match self.store.barrier(deadline).await {
            Ok(_) => Ok(self.store.state().index > outcome.judged.index),
            Err(_) if !outcome.plan.errors.is_empty() && outcome.plan.conflicts.is_empty() => {
                Ok(false)
            }
            Err(error) => Err(SubmitError::Write(error)),
        }
    }
}

/// An expectation of the request that failed; `None` for a guard of ours, which is a lost race.
fn conflict(
    request: &Request,
    preconditions: &[Precondition],
    failed: &PreconditionFailed,
) -> Option<Conflict> {
    let (key, expected) = match preconditions.get(failed.position)? {
        Precondition::Revision(key, revision) => (key, Expect::Revision(*revision)),
        Precondition::Absent(key) => (key, Expect::Absent),
        Precondition::Exists(_) | Precondition::Row(..) => return None,
    };
    let put = |put: &Put| put.key() == *key && put.expect == expected;
    let delete = |delete: &Delete| delete.key == *key && delete.expect == expected;
    if !request.puts.iter().any(put) && !request.deletes.iter().any(delete) {
        return None;
    }
    Some(Conflict { key: key.clone(), expected, found: failed.found })
}
