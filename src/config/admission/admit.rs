//! The entry to the store: a request is checked, then written, and checked again if the state changed
//! in between.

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

/// How often a write is planned before it gives up on a state that keeps changing.
const ATTEMPTS: u128 = 4;
/// Extra time for a write, per object: the list of a large site has a hundred thousand.
const TIME_PER_CHANGE: Duration = Duration::from_micros(300);
/// After losing a race, how long to wait until the winning write is applied here.
const RETRY_WAIT: Duration = Duration::from_millis(500);

/// The request ids of the attempts of one request. Each attempt needs its own, because the store also
/// remembers a failed precondition under its id.
pub fn attempt_ids(request: u128) -> impl Iterator<Item = u128> {
    (0..ATTEMPTS).map(move |attempt| request.wrapping_add(attempt))
}

/// The only way for declared objects to get into the store. Cheap to clone.
#[derive(Clone)]
pub struct Admission {
    pub(super) store: Store,
    checker: Arc<dyn Checker>,
    pub(super) facts: Arc<dyn MetricFacts>,
}

/// The result of a request.
#[derive(Debug, Clone)]
pub struct Outcome {
    /// Its changes and errors.
    pub plan: Plan,
    /// The programs that the change affects. A dry run lists them for all nodes, with diffs; a write only
    /// for one node, and only with paths.
    pub affected: Vec<Affected>,
    /// Alerts whose recipients change. Only for a dry run.
    pub shifts: Vec<Shift>,
    /// For example, checks that could not be run.
    pub warnings: Vec<String>,
    /// Stored rule groups that read less from now on.
    pub narrowings: Vec<Narrowing>,
    /// What was written; `None` for a dry run, when refused, and when nothing changes.
    pub written: Option<Written>,
    /// The state that the request was checked against.
    pub base_state: Arc<DeclaredState>,
}

/// Why a request has no outcome.
#[derive(Debug, thiserror::Error)]
pub enum SubmitError {
    /// It was valid, but could not be written.
    #[error("the change was checked but not written")]
    Write(#[source] WriteError),
    /// The state it would lead to cannot be rendered.
    #[error("the change cannot be rendered")]
    Render(#[source] RenderError),
    /// Planning panicked: a bug.
    #[error("planning the change failed")]
    Planning(#[source] tokio::task::JoinError),
    /// The data needed to check it cannot be read.
    #[error("the change cannot be judged")]
    Read(#[source] StoreError),
}

impl Admission {
    /// Writes to `store` the changes that `checker` accepts.
    pub fn new(store: Store, checker: Arc<dyn Checker>) -> Self {
        Self { store, checker, facts: Arc::new(NoFacts) }
    }

    /// Uses the metric types in `facts` for warnings.
    #[must_use]
    pub fn with_facts(self, facts: Arc<dyn MetricFacts>) -> Self {
        Self { facts, ..self }
    }

    /// The types of the known metrics.
    #[must_use]
    pub fn facts(&self) -> &dyn MetricFacts {
        &*self.facts
    }

    /// The user that programs of this node run as; `None` = that of Watchkeep.
    #[must_use]
    pub fn programs_run_as(&self) -> Option<RunAs> {
        self.checker.node_facts().and_then(|(_, machine)| machine.run_as)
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
        let mut outcome = self.evaluate(request).await?;
        if outcome.plan.command.is_none() {
            return Ok(outcome);
        }
        let before = self.store.state();
        let after = outcome.plan.candidate.clone();
        let node_facts = self.checker.node_facts();
        let preview = move || {
            let on_all =
                |(node, facts): (NodeId, NodeFacts)| on_all_nodes(&before, &after, node, &facts);
            let shifts = routing::shifts(&before, &after)?;
            Ok::<_, RenderError>((shifts, node_facts.map(on_all).transpose()?))
        };
        let preview = tokio::task::spawn_blocking(preview).await.map_err(SubmitError::Planning)?;
        let (shifts, affected) = preview.map_err(SubmitError::Render)?;
        outcome.shifts = shifts;
        if let Some(affected) = affected {
            outcome.affected = affected;
        }
        Ok(outcome)
    }

    /// Checks and writes a request, waiting for the write until `deadline`. A refused request is an `Ok` outcome with
    /// the reasons. If the future is cancelled, the request may or may not have been written.
    ///
    /// This node may lag, so a conflict or "no change" is only reported from a state that has everything
    /// acknowledged before the call.
    ///
    /// # Errors
    /// [`SubmitError`]; after `Write` with no quorum the same request may be sent again.
    pub async fn submit(
        &self,
        request: Request,
        deadline: Duration,
    ) -> Result<Outcome, SubmitError> {
        let n_changes = request.puts.len() + request.deletes.len();
        let deadline = deadline + TIME_PER_CHANGE * u32::try_from(n_changes).unwrap_or(u32::MAX);
        let mut ids = attempt_ids(request.request);
        let mut id = ids.next().unwrap_or(request.request);
        let mut fresh = false;
        loop {
            let mut outcome = self.evaluate(request.clone()).await?;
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

    /// Whether `outcome` was checked against an outdated state. Without a quorum that is unknown:
    /// validation errors are then still reported, but conflicts and "no change" are not.
    async fn is_behind(&self, outcome: &Outcome, deadline: Duration) -> Result<bool, SubmitError> {
        match self.store.barrier(deadline).await {
            Ok(_) => Ok(self.store.state().index > outcome.base_state.index),
            Err(_) if !outcome.plan.errors.is_empty() && outcome.plan.conflicts.is_empty() => {
                Ok(false)
            }
            Err(error) => Err(SubmitError::Write(error)),
        }
    }
}

/// The request's own expectation that failed; `None` if one of our guards failed, which means a lost race.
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
