//! Runs the build's own checkers over a candidate tree. What passed once on this node is not
//! run again: admission checks before a write is accepted, and the same bytes come back here a
//! moment later.

use super::{
    check_cache::{CheckCache, CheckScope},
    secret_files, tree,
};
use futures_util::future::BoxFuture;
use std::{
    collections::VecDeque,
    path::{Path, PathBuf},
    sync::{Arc, Mutex, PoisonError},
};
use tokio::sync::watch;
use watchkeep_admission::{CheckFailure, Checker};
use watchkeep_model::NodeId;
use watchkeep_render::{Component, NodeFacts, ScratchCheck};
use watchkeep_supervise::Runner;

/// How many passed trees are remembered.
const REMEMBERED: usize = 64;

/// Shared by admission and the component tasks. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Checkers {
    runner: Runner,
    node: NodeId,
    facts: watch::Receiver<Option<Arc<NodeFacts>>>,
    passed: Arc<Mutex<VecDeque<String>>>,
    file_cache: Arc<CheckCache>,
}

impl Checker for Checkers {
    fn node_facts(&self) -> Option<(NodeId, NodeFacts)> {
        let facts = self.facts.borrow().as_deref().cloned()?;
        (!facts.builds.is_empty()).then_some((self.node, facts))
    }

    fn check<'a>(&'a self, component: &'a Component) -> BoxFuture<'a, Result<(), CheckFailure>> {
        Box::pin(Self::check(self, component))
    }

    fn try_out<'a>(
        &'a self,
        trial: &'a ScratchCheck,
    ) -> BoxFuture<'a, Result<String, CheckFailure>> {
        Box::pin(Self::try_out(self, trial))
    }
}

impl Checkers {
    /// Starts programs through `runner`, on this node and machine.
    #[must_use]
    pub fn new(
        runner: Runner,
        node: NodeId,
        facts: watch::Receiver<Option<Arc<NodeFacts>>>,
    ) -> Self {
        Self { runner, node, facts, passed: Arc::default(), file_cache: Arc::default() }
    }

    /// Runs all checks of `component` on a copy of its files. Nothing that is in use is touched.
    ///
    /// # Errors
    /// [`CheckFailure`].
    pub async fn check(&self, component: &Component) -> Result<(), CheckFailure> {
        let hash = tree::hash(&component.files);
        let key = format!("{} {} {hash}", component.name, component.version);
        if self.passed.lock().unwrap_or_else(PoisonError::into_inner).contains(&key) {
            return Ok(());
        }
        if !component.secrets.is_empty() {
            let component = component.clone();
            let ensured = tokio::task::spawn_blocking(move || secret_files::ensure(&component));
            if let Ok(Err(error)) = ensured.await {
                return Err(not_run("the files of secrets", &error));
            }
        }
        for check in &component.checks {
            let (files, fresh) = match self.file_cache.only(check, &component.files) {
                CheckScope::Known => continue,
                CheckScope::Fresh(file, hash) => (file, vec![hash]),
                CheckScope::All => self.file_cache.unchecked(check, &component.files),
            };
            self.try_out(&ScratchCheck { files, check: check.clone() }).await?;
            self.file_cache.passed(fresh);
        }
        let mut passed = self.passed.lock().unwrap_or_else(PoisonError::into_inner);
        passed.push_back(key);
        if passed.len() > REMEMBERED {
            passed.pop_front();
        }
        Ok(())
    }

    /// Folder of the components; `None` as long as nothing is known of the machine.
    pub(super) fn components_dir(&self) -> Option<PathBuf> {
        self.facts.borrow().as_deref().map(|facts| facts.components_dir.clone())
    }

    /// Runs one check on a staged tree and returns its output.
    pub(super) async fn run(
        &self,
        check: &watchkeep_render::Check,
        staged: &Path,
    ) -> Result<String, CheckFailure> {
        let output = self
            .runner
            .run(check.run_once(staged))
            .await
            .map_err(|error| not_run(&check.name, &error))?;
        let message = format!("{}\n{}", output.stdout, output.stderr);
        let message = message.replace(&format!("{}/", staged.display()), "");
        if output.code == Some(0) {
            return Ok(message.trim().to_owned());
        }
        Err(CheckFailure::Refused { check: check.name.clone(), output: error_lines(&message) })
    }
}

pub(super) fn not_run(check: &str, error: &dyn std::error::Error) -> CheckFailure {
    let reason = watchkeep_base::error_chain::ErrorChain(error).to_string();
    CheckFailure::NotRun { check: check.to_owned(), reason }
}

/// The lines of a checker's output that say what is wrong, at most 4 KiB.
fn error_lines(output: &str) -> String {
    let errors = output
        .lines()
        .map(str::trim)
        .filter(|line| {
            !line.is_empty() && !line.starts_with("SUCCESS") && !line.starts_with("Checking")
        })
        .collect::<Vec<_>>()
        .join("\n");
    errors.chars().take(4096).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn progress_and_success_lines_are_left_out() {
        let output = "Checking prometheus.yml\n SUCCESS: 1 rule files found\n\n  FAILED:\nrules/a.yml: 3:5: bad\n";
        assert_eq!(error_lines(output), "FAILED:\nrules/a.yml: 3:5: bad");
    }
}
