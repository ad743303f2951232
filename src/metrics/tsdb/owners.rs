//! Which project labels an old series gets: those that its successor has today. Pure.

use crate::index::SeriesLabels;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use watchkeep_model::label::Labels;

/// The project labels of what the cluster scrapes and records. `None` stands for several that differ.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Owners {
    /// By job, then by instance.
    targets: BTreeMap<String, BTreeMap<String, Option<Labels>>>,
    /// By job, for instances that are gone.
    jobs: BTreeMap<String, Option<Labels>>,
    /// By the name of a recording rule.
    records: BTreeMap<String, Option<Labels>>,
    /// By the name of an alerting rule, for the series `ALERTS`.
    alerts: BTreeMap<String, Option<Labels>>,
    /// For all other series.
    pub fallback: Option<Labels>,
}

fn insert(owners: &mut BTreeMap<String, Option<Labels>>, key: &str, labels: &Labels) {
    let owner = owners.entry(key.to_owned()).or_insert_with(|| Some(labels.clone()));
    owner.take_if(|known| known != labels);
}

impl Owners {
    /// Adds a target with its project labels.
    pub fn add_target(&mut self, job: &str, instance: &str, labels: &Labels) {
        insert(self.targets.entry(job.to_owned()).or_default(), instance, labels);
        insert(&mut self.jobs, job, labels);
    }

    /// Adds a recording rule with the labels of its project.
    pub fn add_record(&mut self, name: &str, labels: &Labels) {
        insert(&mut self.records, name, labels);
    }

    /// Adds an alerting rule with the labels of its project.
    pub fn add_alert(&mut self, name: &str, labels: &Labels) {
        insert(&mut self.alerts, name, labels);
    }

    /// The labels to add to a series.
    #[must_use]
    pub fn of(&self, series: &SeriesLabels<'_>) -> Option<&Labels> {
        let label = |name: &str| series.get(name).copied().unwrap_or_default();
        let rule = match label("__name__") {
            "ALERTS" | "ALERTS_FOR_STATE" => self.alerts.get(label("alertname")),
            name => self.records.get(name),
        };
        let target = self.targets.get(label("job")).and_then(|job| job.get(label("instance")));
        let candidates = [rule, target, self.jobs.get(label("job"))];
        candidates.into_iter().flatten().find_map(Option::as_ref).or(self.fallback.as_ref())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn project(name: &str) -> Labels {
        Labels::from([("project".to_owned(), name.to_owned())])
    }

    #[test]
    fn a_rule_decides_first_then_the_target_then_the_job() {
        let mut owners = Owners::default();
        owners.add_target("node", "a", &project("shop"));
        owners.add_target("node", "b", &project("bank"));
        owners.add_target("web", "a", &project("shop"));
        owners.add_record("job:up:sum", &project("ops"));
        owners.add_alert("Down", &project("ops"));
        let of = |owners: &Owners, pairs: &[(&str, &str)]| {
            owners.of(&pairs.iter().copied().collect()).map(|labels| labels["project"].clone())
        };
        for (pairs, expected) in [
            (&[("job", "node"), ("instance", "b")][..], Some("bank")),
            (&[("job", "web"), ("instance", "gone")], Some("shop")),
            (&[("__name__", "job:up:sum"), ("job", "web")], Some("ops")),
            (&[("__name__", "ALERTS"), ("alertname", "Down"), ("job", "web")], Some("ops")),
            (&[("job", "node"), ("instance", "gone")], None),
        ] {
            assert_eq!(of(&owners, pairs).as_deref(), expected, "{pairs:?}");
        }
        owners.fallback = Some(project("old"));
        assert_eq!(of(&owners, &[("job", "node"), ("instance", "gone")]).as_deref(), Some("old"));
    }
}
