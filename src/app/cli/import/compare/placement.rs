//! The projects that the old set-up has arrived in, and what has become of its labels there. Pure.

use std::collections::BTreeSet;
use watchkeep_model::{
    cluster::DeclaredState,
    label::{Labels, exported, of_target},
    matcher::Matcher,
};

pub(super) const PROJECT: &str = "project";

#[derive(Default)]
pub(super) struct Placement {
    /// The project that it was imported for.
    pub(super) home: String,
    pub(super) projects: BTreeSet<String>,
    /// Old names of labels, with their new ones.
    pub(super) renamed: Labels,
}

impl Placement {
    /// Finds the labels that those of the project have displaced.
    pub(super) fn find_renamed(
        &mut self,
        old_targets: &[&Labels],
        has_target_project: bool,
        state: &DeclaredState,
    ) {
        for name in state.project_labels(&self.home).into_keys() {
            if name == PROJECT && has_target_project {
                self.renamed.insert(name, of_target(PROJECT));
            } else if !old_targets.iter().any(|it| it.contains_key(&name)) {
                self.renamed.insert(name.clone(), exported(&name));
            }
        }
    }

    pub(super) fn name(&self, old: &str) -> String {
        self.renamed.get(old).map_or(old, String::as_str).to_owned()
    }

    /// The labels that an alert of the old Prometheus has in the cluster.
    pub(super) fn alert(&self, old: &Labels, state: &DeclaredState) -> Labels {
        let mut labels: Labels =
            old.iter().map(|(name, it)| (self.name(name), it.clone())).collect();
        let project = labels.get(PROJECT).filter(|it| self.projects.contains(*it));
        let of_project = state.project_labels(project.unwrap_or(&self.home));
        labels.extend(of_project);
        labels.entry("cluster".to_owned()).or_insert_with(|| state.meta.name.clone());
        labels
    }

    /// The number of its projects whose alerts a matcher on `project` accepts; `None` for any other matcher.
    pub(super) fn n_accepted(&self, matcher: &Matcher) -> Option<usize> {
        let test = (matcher.name == PROJECT).then(|| matcher.test().ok())??;
        let labels =
            self.projects.iter().map(|it| Labels::from([(PROJECT.to_owned(), it.clone())]));
        Some(labels.filter(|it| test.holds(it)).count())
    }

    /// The matchers, without those that only confine to its projects.
    pub(super) fn unconfined(&self, all: impl Iterator<Item = Matcher>) -> BTreeSet<Matcher> {
        all.filter(|it| self.n_accepted(it) != Some(self.projects.len())).collect()
    }
}
