//! The projects that the old set-up has arrived in, and what has become of its labels there. Pure.

use super::{
    Difference,
    server::Target,
    targets::{self, Scraped},
};
use std::collections::BTreeSet;
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    label::{IMPORTED_FOR, Labels, exported, of_target},
    matcher::Matcher,
    spec::ScrapeJob,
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
    /// `pairs` are the old targets that have arrived, each with what it has become.
    pub(super) fn new(
        home: Option<&str>,
        mut projects: BTreeSet<String>,
        old: &[Scraped],
        pairs: &[[&Target; 2]],
        state: &DeclaredState,
    ) -> Self {
        let home = home.map(str::to_owned).or_else(|| projects.first().cloned());
        projects.extend(home.clone());
        let home = home.unwrap_or_default();
        let mut renamed = Labels::new();
        let mut jobs =
            state.of(Kind::ScrapeJob).filter(|it| it.labels.get(IMPORTED_FOR) == Some(&home));
        // An import renames the label on all targets or on none. A source may rename it on some.
        let labelled: Vec<_> =
            pairs.iter().filter(|it| it[0].labels.contains_key(PROJECT)).collect();
        let has_target_project = jobs.any(|it| ScrapeJob::sets_target_project(&it.spec))
            || !labelled.is_empty()
                && labelled.iter().all(|it| it[1].labels.contains_key(&of_target(PROJECT)));
        for name in state.project_labels(&home).into_keys() {
            if name == PROJECT && has_target_project {
                renamed.insert(name, of_target(PROJECT));
            } else if !old.iter().any(|it| it.0.labels.contains_key(&name)) {
                renamed.insert(name.clone(), exported(&name));
            }
        }
        Self { home, projects, renamed }
    }

    /// The targets whose old `project` is not in the label that the imported rules and routes read.
    pub(super) fn misplaced(&self, pairs: &[[&Target; 2]]) -> Vec<Difference> {
        let cause = "a source places targets only in the projects of static ones: move one target of that project to \
                     `static_configs`, and import again";
        let differs = |[old, new]: &[&Target; 2]| {
            let before = old.labels.get(PROJECT)?;
            let now = new.labels.get(PROJECT)?;
            (before != now && !self.renamed.contains_key(PROJECT)).then(|| {
                let what =
                    format!("is in project {now}, so rules and routes for {before:?} miss it");
                Difference::new(targets::name(&old.labels), what, Some(cause.into()))
            })
        };
        pairs.iter().filter_map(differs).collect()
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

#[cfg(test)]
mod tests {
    use super::{super::series::tests::labels, *};
    use serde_json::json;

    #[test]
    fn one_target_with_a_renamed_project_is_named_and_renames_nothing_else() {
        let mut state = crate::check::empty_state();
        let project = json!({"kind": Kind::Project, "name": "site", "spec": {}});
        state.suppose(&serde_json::from_value(project).unwrap());
        let target = |it: &str| (Target { labels: labels(it), ..Target::default() }, None);
        let old = ["job=a project=shop", "job=b instance=db project=crm"].map(target);
        let place = |first: &str| {
            let new = [first, "job=b instance=db project=site target_project=crm"].map(target);
            let pairs = targets::pairs(&old, &new);
            let placement = Placement::new(Some("site"), BTreeSet::new(), &old, &pairs, &state);
            (placement.name(PROJECT), placement.misplaced(&pairs).pop().map(|it| it.subject))
        };
        assert_eq!(
            place("job=a project=shop"),
            (PROJECT.to_owned(), Some("target db of job b".to_owned()))
        );
        assert_eq!(place("job=a project=site target_project=shop"), (of_target(PROJECT), None));
    }
}
