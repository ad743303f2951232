//! The interface to the builds' own checkers, which `reconcile` implements.

use futures_util::future::BoxFuture;
use watchkeep_model::NodeId;
use watchkeep_render::{Component, NodeFacts, ScratchCheck};

/// Why a candidate tree was not accepted.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum CheckFailure {
    /// The checker rejected it.
    #[error("{check}: {output}")]
    Refused {
        /// `promtool check config`
        check: String,
        /// Its output, with paths relative to the candidate tree.
        output: String,
    },
    /// The check could not be made. The change may go on: every node checks again before it
    /// puts a config in place.
    #[error("{check} could not run: {reason}")]
    NotRun {
        /// `promtool check config`
        check: String,
        reason: String,
    },
}

/// Runs the checks of rendered components on this machine.
pub trait Checker: Send + Sync + 'static {
    /// This node and the facts of its machine; `None` while no build is installed to check with.
    fn node_facts(&self) -> Option<(NodeId, NodeFacts)>;

    /// Stages the files of `component` and runs all its checks on them. Touches nothing that is
    /// in use.
    fn check<'a>(&'a self, component: &'a Component) -> BoxFuture<'a, Result<(), CheckFailure>>;

    /// Writes the files of `trial` to a scratch folder, runs its check, and returns the output on success.
    fn try_out<'a>(
        &'a self,
        trial: &'a ScratchCheck,
    ) -> BoxFuture<'a, Result<String, CheckFailure>> {
        let check = trial.check.name.clone();
        let reason = "this checker has no place to try it".to_owned();
        Box::pin(std::future::ready(Err(CheckFailure::NotRun { check, reason })))
    }
}
