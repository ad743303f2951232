//! An object that has become invalid without being changed must not block all other changes. The nodes
//! leave it out, and so does the check of an unrelated change.

use super::{
    blame,
    checker::{CheckFailure, Checker},
};
use std::collections::BTreeSet;
use watchkeep_model::{NodeId, cluster::DeclaredState, resource::Key};
use watchkeep_render::{Component, NodeFacts, render};

/// No more objects than this are left out.
const MAX_EXCLUDED: usize = 20;

/// A change whose result a checker rejected.
pub(super) struct RefusedChange<'a> {
    /// The current state.
    pub(super) before: &'a DeclaredState,
    /// The state after the change.
    pub(super) after: &'a DeclaredState,
    /// The node whose rendering was checked.
    pub(super) node: NodeId,
    /// That node's builds.
    pub(super) facts: &'a NodeFacts,
    /// The component that was rejected.
    pub(super) component: &'a str,
    /// The objects that the change writes or deletes.
    pub(super) changed: &'a BTreeSet<Key>,
}

impl RefusedChange<'_> {
    /// The objects that were invalid before and explain all of `output`, each with its error; `None` if
    /// the change causes any of it.
    pub(super) async fn preexisting_causes(
        &self,
        checker: &dyn Checker,
        output: String,
    ) -> Option<Vec<(Key, String)>> {
        let mut found: Vec<(Key, String)> = Vec::new();
        let mut output = output;
        while found.len() < MAX_EXCLUDED {
            let excluded: Vec<&Key> = found.iter().map(|(key, _)| key).collect();
            let candidate = self.rendered(self.after, &excluded)?;
            let blamed = blame::blamed(&candidate, &output);
            if blamed.is_empty() || blamed.iter().any(|key| self.changed.contains(key)) {
                return None;
            }
            let current = self.rendered(self.before, &excluded)?;
            let Err(CheckFailure::Refused { output: old, .. }) = checker.check(&current).await
            else {
                return None;
            };
            let old = blame::blamed(&current, &old);
            let both: Vec<Key> = blamed.into_iter().filter(|key| old.contains(key)).collect();
            if both.is_empty() {
                return None;
            }
            found.extend(both.into_iter().map(|key| (key, output.clone())));
            let excluded: Vec<&Key> = found.iter().map(|(key, _)| key).collect();
            match checker.check(&self.rendered(self.after, &excluded)?).await {
                Ok(()) => return Some(found),
                Err(CheckFailure::Refused { check, output: next }) => {
                    output = format!("{check}: {next}");
                }
                Err(CheckFailure::NotRun { .. }) => return None,
            }
        }
        None
    }

    fn rendered(&self, state: &DeclaredState, excluded: &[&Key]) -> Option<Component> {
        let state = state.without(excluded.iter().copied());
        render(&state, self.node, self.facts).ok()?.components.remove(self.component)
    }
}
