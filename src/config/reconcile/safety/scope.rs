//! Works out which targets a revision affects, that is, whose scraping it changed. Pure.
//!
//! A target that the revision removes from a target object is dropped on purpose: it is in the diff that its author
//! saw. Any other affected target that goes down or disappears counts against the revision.

use super::previous_state::Change;
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_model::{
    Kind, Resource,
    cluster::{DeclaredState, dimension_labels},
    label::Labels,
    monitor::Paused,
    spec::{Settings, Target},
};

/// The targets that a revision affects.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Scope {
    /// By scrape job. If it is empty, there is nothing to watch.
    pub jobs: BTreeMap<String, Affected>,
    /// `(job, address)` of the targets that it removes explicitly.
    pub removed: BTreeSet<(String, String)>,
    /// `(job, address)` of the targets that it adds.
    pub added: BTreeSet<(String, String)>,
}

/// The affected targets of one job.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Affected {
    All,
    /// Those with these addresses.
    Only(BTreeSet<String>),
}

impl Scope {
    #[must_use]
    pub fn of(change: &Change) -> Self {
        let mut scope = Self::default();
        for entry in &change.entries {
            let before = entry.before.as_deref();
            let after = entry.after.as_deref();
            match entry.key.kind {
                Kind::ScrapeJob if before.is_some() => scope.add_job(entry.key.name.as_str()),
                Kind::Target => scope.target(before, after),
                Kind::Project if labels(before) != labels(after) => {
                    scope.project(&change.before, entry.key.name.as_str())
                }
                Kind::Settings if scrape_timing_differs(before, after) => {
                    for job in change.before.of(Kind::ScrapeJob) {
                        scope.add_job(job.name.as_str());
                    }
                }
                _ => {}
            }
        }
        scope
    }

    /// Whether both affect a common job.
    #[must_use]
    pub fn overlaps(&self, other: &Self) -> bool {
        self.jobs.keys().any(|job| other.jobs.contains_key(job))
    }

    fn add_job(&mut self, job: &str) {
        self.jobs.insert(job.to_owned(), Affected::All);
    }

    fn add_targets(&mut self, job: &str, addresses: impl IntoIterator<Item = String>) {
        let affected =
            self.jobs.entry(job.to_owned()).or_insert_with(|| Affected::Only(BTreeSet::new()));
        if let Affected::Only(affected) = affected {
            affected.extend(addresses);
        }
    }

    fn target(&mut self, before: Option<&Resource>, after: Option<&Resource>) {
        let pairs = |side: Option<&Resource>| -> BTreeSet<(String, String)> {
            let target = side.and_then(|resource| resource.parse_spec::<Target>().ok());
            let pairs = target.map(|it| it.targets.into_iter().map(move |a| (it.job.clone(), a)));
            pairs.into_iter().flatten().collect()
        };
        let before = pairs(before);
        let after = pairs(after);
        for (job, address) in before.intersection(&after) {
            self.add_targets(job, [address.clone()]);
        }
        self.removed.extend(before.difference(&after).cloned());
        self.added.extend(after.difference(&before).cloned());
    }

    /// A project's labels are put on its targets, where relabelling can depend on them.
    fn project(&mut self, before: &DeclaredState, project: &str) {
        for resource in before.of(Kind::Target).filter(|it| it.spec["project"] == project) {
            if let Ok(target) = resource.parse_spec::<Target>() {
                self.add_targets(&target.job, target.targets);
            }
        }
    }
}

/// `(job, address)` of every target that is declared.
pub fn declared(state: &DeclaredState) -> impl Iterator<Item = (String, String)> {
    let targets = state.of(Kind::Target).filter_map(|target| target.parse_spec::<Target>().ok());
    targets.flat_map(|it| it.targets.into_iter().map(move |address| (it.job.clone(), address)))
}

/// `(job, address)` of every target that is paused, and so is missing on purpose.
pub(super) fn paused(state: &DeclaredState) -> Vec<(String, String)> {
    let paused = Paused::of(state);
    let targets = paused.monitors().filter_map(|it| {
        let job = state.get(it.source.kind, it.source.name.as_str())?.spec["job"].as_str()?;
        Some((job.to_owned(), it.address.clone()))
    });
    targets.collect()
}

fn labels(project: Option<&Resource>) -> Option<Labels> {
    project.map(|it| dimension_labels(it.name.as_str(), &it.spec))
}

fn scrape_timing_differs(before: Option<&Resource>, after: Option<&Resource>) -> bool {
    let settings = |side: Option<&Resource>| {
        side.and_then(Resource::spec::<Settings>)
            .map(|it| it.prometheus.clone())
            .unwrap_or_default()
    };
    let before = settings(before);
    let after = settings(after);
    before.scrape_interval != after.scrape_interval || before.scrape_timeout != after.scrape_timeout
}

#[cfg(test)]
mod tests {
    use super::{super::previous_state, *};
    use serde_json::{Value, json};
    use watchkeep_model::fixture;

    fn scope(kind: Kind, name: &str, spec: Value) -> Scope {
        let mut state = fixture::cluster(1);
        fixture::shop(&mut state);
        let entry = previous_state::tests::write(&mut state, "ann", 1, (kind, name, spec));
        Scope::of(&previous_state::changes(&state, vec![entry]).remove(0))
    }

    fn only(addresses: &[&str]) -> Affected {
        Affected::Only(addresses.iter().map(|it| (*it).to_owned()).collect())
    }

    fn pairs(of: &BTreeSet<(String, String)>) -> Vec<(&str, &str)> {
        of.iter().map(|(job, address)| (job.as_str(), address.as_str())).collect()
    }

    #[test]
    fn a_changed_job_affects_all_its_targets_and_a_new_one_none() {
        let changed = scope(Kind::ScrapeJob, "web", json!({"scheme": "https"}));
        assert_eq!(changed.jobs, [("web".to_owned(), Affected::All)].into());
        assert!(scope(Kind::ScrapeJob, "new", json!({})).jobs.is_empty());
    }

    #[test]
    fn removed_targets_are_intended_and_remaining_ones_are_watched() {
        let spec = json!({"job": "node", "project": "infra", "targets": ["10.0.1.1:9100", "new:1"],
            "labels": {"rack": "7"}});
        let changed = scope(Kind::Target, "hosts", spec);
        assert_eq!(changed.jobs, [("node".to_owned(), only(&["10.0.1.1:9100"]))].into());
        assert_eq!(pairs(&changed.removed), [("node", "[fd00::1]:9100")]);
        assert_eq!(pairs(&changed.added), [("node", "new:1")]);
        let deleted = scope(Kind::Target, "hosts", Value::Null);
        assert!(deleted.jobs.is_empty() && deleted.removed.len() == 2);
        let moved = json!({"job": "web", "project": "infra", "targets": ["10.0.1.1:9100"]});
        let moved = scope(Kind::Target, "hosts", moved);
        assert!(moved.jobs.is_empty() && moved.removed.len() == 2 && moved.added.len() == 1);
    }

    #[test]
    fn a_project_affects_its_targets_and_global_intervals_affect_all() {
        let project = scope(Kind::Project, "infra", json!({"environment": "test"}));
        let hosts = only(&["10.0.1.1:9100", "[fd00::1]:9100"]);
        assert_eq!(project.jobs, [("node".to_owned(), hosts)].into());
        let interval = json!({"prometheus": {"scrape_timeout": "1ms"}});
        assert_eq!(scope(Kind::Settings, "default", interval).jobs.len(), 2);
        let site = json!({"site": "Here"});
        assert!(scope(Kind::Settings, "default", site).jobs.is_empty());
    }
}
