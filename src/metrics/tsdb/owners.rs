//! Which project an old series belongs to, and how its labels change so that today's series continues it. Pure.

#[cfg(test)]
mod tests;

use crate::index::SeriesLabels;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_model::{
    Name,
    label::{Labels, exported, of_target},
};

const PROJECT: &str = "project";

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
    /// The declared projects, by name. Servers before 0.5.0 send none.
    #[serde(default)]
    pub projects: BTreeMap<String, ProjectLabels>,
}

/// How the series of a project are labelled today.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProjectLabels {
    /// The labels that the project sets.
    pub dimensions: Labels,
    /// The values of `target_project` on its targets.
    pub target_projects: BTreeSet<String>,
    /// By the label `job`, whether that job moves a metric's own `project` to `target_project`.
    pub jobs: BTreeMap<String, bool>,
}

impl ProjectLabels {
    fn uses_target_project(&self) -> bool {
        !self.target_projects.is_empty() || self.jobs.values().any(|it| *it)
    }
}

/// The series `up` of an old block. They have the labels of the targets, and none of a metric's own.
#[derive(Default)]
pub(crate) struct OldTargets<'a> {
    by_address: BTreeMap<[&'a str; 2], Vec<SeriesLabels<'a>>>,
    projects: BTreeSet<&'a str>,
}

impl<'a> OldTargets<'a> {
    pub(crate) fn among(series: impl Iterator<Item = SeriesLabels<'a>>) -> Self {
        let mut targets = Self::default();
        for up in series.filter(|it| it.get("__name__") == Some(&"up")) {
            targets.projects.extend(up.get(PROJECT).copied());
            targets.by_address.entry(job_and_instance(&up)).or_default().push(up);
        }
        targets
    }

    /// An address has several if its labels changed within the block.
    fn of(&self, series: &SeriesLabels<'a>) -> Option<&SeriesLabels<'a>> {
        let all = self.by_address.get(&job_and_instance(series))?;
        all.iter().max_by_key(|up| {
            let differing = up.iter().filter(|(name, value)| series.get(**name) != Some(*value));
            (up.get(PROJECT) == series.get(PROJECT), std::cmp::Reverse(differing.count()), up.len())
        })
    }
}

fn job_and_instance<'a>(series: &SeriesLabels<'a>) -> [&'a str; 2] {
    ["job", "instance"].map(|name| series.get(name).copied().unwrap_or_default())
}

/// A label that an old series gets.
pub(crate) struct NewLabel<'o> {
    pub(crate) name: &'o str,
    pub(crate) value: &'o str,
    /// The name under which the series keeps the value that it had.
    pub(crate) displaced_to: Option<String>,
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

    /// The labels that a series gets.
    pub(crate) fn labels_for<'a>(
        &self,
        series: &SeriesLabels<'a>,
        old: &OldTargets<'a>,
    ) -> Vec<NewLabel<'_>> {
        let [job, instance] = job_and_instance(series);
        let rule = self.rule_of(series);
        let up = old.of(series);
        let target = self.targets.get(job).and_then(|it| it.get(instance));
        let successor =
            [rule, target, self.jobs.get(job)].into_iter().flatten().find_map(Option::as_ref);
        let successor = successor.or(self.fallback.as_ref());
        let today = successor.and_then(|it| self.projects.get(it.get(PROJECT)?));
        let is_displaced = |name: &str| today.is_some_and(|it| it.target_projects.contains(name));
        let is_retired = target.is_none() && !instance.is_empty();
        // The `project` of the series' target, as opposed to a metric's own.
        let old_project = match up {
            Some(up) => up.get(PROJECT).copied(),
            None => series.get(PROJECT).copied().filter(|name| {
                old.projects.contains(name)
                    || is_displaced(name)
                    || (rule.is_none() && target.is_none() && self.projects.contains_key(*name))
                    || (is_retired && self.jobs.contains_key(job))
            }),
        };
        // A project that does not exist keeps its past too, unless the label never meant projects in this set-up.
        let uses_target_project = today.is_some_and(ProjectLabels::uses_target_project);
        let kept = old_project.filter(|name| {
            !is_displaced(name)
                && (self.projects.contains_key(*name)
                    || (!uses_target_project && name.parse::<Name>().is_ok()))
        });
        let dimensions = kept.map_or(successor, |name| {
            let same = successor.filter(|it| it.get(PROJECT).is_some_and(|it| it == name));
            self.projects.get(name).map(|it| &it.dimensions).or(same)
        });
        let of_job = today.and_then(|it| it.jobs.get(job)).filter(|_| rule.is_none());
        let moves_metrics = of_job.copied().unwrap_or(uses_target_project);

        let mut labels = Vec::new();
        for (name, value) in dimensions.into_iter().flatten() {
            let own = series.get(name.as_str()).copied();
            let is_of_metric = up.is_some_and(|up| up.get(name.as_str()).copied() != own);
            let displaced_to = match own {
                None => None,
                Some(_) if name == PROJECT && own == old_project => {
                    kept.is_none().then(|| of_target(name))
                }
                Some(own) if own == value.as_str() && !is_of_metric => None,
                Some(_) if name == PROJECT && moves_metrics => Some(of_target(name)),
                // A retired machine keeps its environment: no series of today has to continue its own.
                Some(_) if name != PROJECT && is_retired && !is_of_metric => continue,
                Some(_) => Some(exported(name)),
            };
            labels.push(NewLabel {
                name,
                value,
                displaced_to: displaced_to.map(|it| unused_name(it, series)),
            });
        }
        labels
    }

    fn rule_of(&self, series: &SeriesLabels<'_>) -> Option<&Option<Labels>> {
        match *series.get("__name__")? {
            "ALERTS" | "ALERTS_FOR_STATE" => self.alerts.get(*series.get("alertname")?),
            name => self.records.get(name),
        }
    }
}

/// Prefixes a name that the series has already, as a scrape does.
fn unused_name(mut name: String, series: &SeriesLabels<'_>) -> String {
    while series.contains_key(name.as_str()) {
        name = exported(&name);
    }
    name
}
