//! Which monitors are paused, from the objects of kind `pause`.

use super::{Monitor, Monitors, Poller, relabel::rewrites_instance, source::is_relay};
use crate::{Kind, Name, cluster::DeclaredState, label::Labels, spec::Pause};
use serde_json::Value;
use std::{
    collections::{HashMap, HashSet},
    sync::Arc,
};

/// The paused monitors of one state.
#[derive(Debug, Default)]
pub struct Paused {
    /// Empty without pauses.
    pub(super) all: Arc<Monitors>,
    ids: HashSet<String>,
    /// By the name of their target.
    addresses: HashMap<Name, HashSet<String>>,
    /// Project and job of the monitors whose series do not name them. A relay's series have any job.
    unnamed: HashSet<(String, Option<String>)>,
}

impl Monitor {
    /// The spec that pauses it, which its project owns.
    #[must_use]
    pub fn pause(&self) -> Pause {
        Pause { project: self.labels.get("project").cloned(), monitor: self.id.clone() }
    }

    #[must_use]
    pub fn is_paused_by(&self, pause: &Pause) -> bool {
        pause.project.as_deref().is_none_or(|it| it == self.project())
            && (pause.monitor == self.id || self.host_id().is_some_and(|it| it == pause.monitor))
    }

    /// The id of the host whose pause includes it.
    fn host_id(&self) -> Option<String> {
        let host = self.machine.as_ref().filter(|_| self.source.kind == Kind::Exporter)?;
        Some(format!("host:{host}"))
    }
}

impl Paused {
    /// The kinds that it is read from.
    pub const SOURCES: [Kind; 7] = [
        Kind::Pause,
        Kind::Host,
        Kind::Target,
        Kind::Exporter,
        Kind::Job,
        Kind::Project,
        Kind::ScrapeJob,
    ];

    #[must_use]
    pub fn of(state: &DeclaredState) -> Arc<Self> {
        state.cached(&Self::SOURCES, |_| Self::read(state))
    }

    fn read(state: &DeclaredState) -> Self {
        let pauses: HashSet<(&str, Option<&str>)> =
            state.specs::<Pause>().map(|it| (it.monitor.as_str(), it.project.as_deref())).collect();
        if pauses.is_empty() {
            return Self::default();
        }
        let is_named = |id: &str, project: &str| {
            pauses.contains(&(id, None)) || pauses.contains(&(id, Some(project)))
        };
        let all = super::all(state);
        let mut paused = Self { all: Arc::clone(&all), ..Self::default() };
        let mut busy_pollers = HashSet::new();
        for monitor in all.iter() {
            if is_named(&monitor.id, monitor.project())
                || monitor.host_id().is_some_and(|host| is_named(&host, monitor.project()))
            {
                paused.insert(monitor, state);
            } else {
                busy_pollers.extend(monitor.poller());
            }
        }
        for poller in all.pollers() {
            let [project, exporter, instance] =
                ["project", "exporter", "instance"].map(|it| poller.label(it));
            if !busy_pollers.contains(&Poller { project, exporter, instance }) {
                paused.insert(poller, state);
            }
        }
        // What a running relay has lost must not count as paused.
        for monitor in all.iter().filter(|it| it.source.kind == Kind::Target) {
            if !paused.contains(&monitor.id) && scrape_job(monitor, state).is_some_and(is_relay) {
                paused.unnamed.remove(&(monitor.project().to_owned(), None));
            }
        }
        paused
    }

    fn insert(&mut self, monitor: &Monitor, state: &DeclaredState) {
        self.ids.insert(monitor.id.clone());
        if monitor.source.kind == Kind::Target {
            self.addresses
                .entry(monitor.source.name.clone())
                .or_default()
                .insert(monitor.address.clone());
            let Some(job) = scrape_job(monitor, state) else { return };
            let project = monitor.project().to_owned();
            if is_relay(job) {
                self.unnamed.insert((project, None));
            } else if rewrites_instance(job) || !monitor.distinct.is_empty() {
                self.unnamed.insert((project, Some(monitor.label("job").to_owned())));
            }
        }
    }

    #[must_use]
    pub fn contains(&self, id: &str) -> bool {
        self.ids.contains(id)
    }

    pub fn monitors(&self) -> impl Iterator<Item = &Monitor> {
        self.all.iter().filter(|it| self.contains(&it.id))
    }

    /// The paused addresses of a target; `None` if it has none.
    #[must_use]
    pub fn addresses(&self, target: &Name) -> Option<&HashSet<String>> {
        self.addresses.get(target)
    }

    /// Whether a series or an alert belongs to paused monitors, and to no other.
    #[must_use]
    pub fn owns(&self, labels: &Labels) -> bool {
        let mut owners = self.all.owners(labels).peekable();
        owners.peek().is_some() && owners.all(|at| self.contains(&self.all.at(at).id))
    }

    /// Whether a series that names no monitor can have come from a paused one.
    #[must_use]
    pub fn may_be_source(&self, series: &Labels) -> bool {
        let project = series.get("project").cloned().unwrap_or_default();
        let has = |job: Option<&String>| self.unnamed.contains(&(project.clone(), job.cloned()));
        series.get("sender").is_some_and(|it| self.contains(&format!("job:{it}")))
            || (has(None) || has(series.get("job"))) && self.all.owners(series).next().is_none()
    }
}

fn scrape_job<'s>(monitor: &Monitor, state: &'s DeclaredState) -> Option<&'s Value> {
    Some(&*state.get(Kind::ScrapeJob, monitor.scrape_job(state))?.spec)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        fixture::{empty, put},
        monitor,
    };
    use serde_json::json;

    #[test]
    fn only_a_job_that_renames_or_relays_explains_series_of_other_instances() {
        let from = |label: &str| json!({"relabel_configs": [{"source_labels": [label], "target_label": "instance"}]});
        for (spec, project, job, expected) in [
            (json!({}), "shop", "app", false),
            (from("__param_target"), "shop", "app", false),
            (from("host"), "shop", "app", true),
            (from("host"), "shop", "other", false),
            (from("host"), "bank", "app", false),
            (json!({"honor_labels": true}), "shop", "other", true),
        ] {
            let mut state = empty();
            put(&mut state, Kind::Project, "shop", json!({}));
            put(&mut state, Kind::ScrapeJob, "app", spec.clone());
            let target = json!({"job": "app", "project": "shop", "targets": ["web:80"]});
            put(&mut state, Kind::Target, "web", target);
            let pause = monitor::all(&state).at(0).pause();
            put(&mut state, Kind::Pause, "web", json!(pause));
            let pairs = [("project", project), ("job", job), ("instance", "web")];
            let series = monitor::with(Labels::new(), pairs);
            assert_eq!(Paused::of(&state).may_be_source(&series), expected, "{spec} {series:?}");
            let running = json!({"job": "app", "project": "shop", "targets": ["api:80"]});
            put(&mut state, Kind::Target, "api", running);
            assert_eq!(Paused::of(&state).may_be_source(&series), expected && !is_relay(&spec));
        }
    }
}
