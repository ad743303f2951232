//! The monitors of a pack that were added after some time. An upgraded cluster adds the pack's alerts for these alone.

use super::{any_of, has_job, unless, unless_jobs, value};
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_model::{
    UnixMs, cluster::DeclaredState, label::Labels, monitor, spec::JobsByProject,
};
use watchkeep_pack::{Pack, Packs};

/// For one project and job. Prometheus sends the rendered expression with every alert. Further monitors count as lacking
/// their alert, like the older ones.
const MAX_INSTANCES: usize = 200;

#[derive(Debug, Default, PartialEq)]
pub(super) struct NewerMonitors {
    /// Where all monitors are newer. They get all alerts.
    jobs: JobsByProject,
    /// By project and job, those that were added beside older ones. They get the outage alert.
    instances: BTreeMap<[String; 2], BTreeSet<String>>,
    /// They get the other alerts, too. A pack with few alerts can afford the list in each.
    instances_get_all: bool,
}

impl NewerMonitors {
    pub(super) fn of(state: &DeclaredState, packs: &Packs, pack: &Pack, since: UnixMs) -> Self {
        let all = monitor::all(state);
        let mut with_older = BTreeSet::new();
        let mut newer = Vec::new();
        for monitor in all.iter() {
            let Some(source) = state.get(monitor.source.kind, monitor.source.name.as_str()) else {
                continue;
            };
            if source.created <= since {
                with_older.insert([monitor.project(), monitor.label("job")]);
            } else if packs.is_meant_for(pack, source, state) {
                newer.push((source.created, monitor));
            }
        }
        // At the limit, no monitor loses its alert to a later one.
        newer.sort_by_key(|(created, _)| *created);
        let mut found = Self { instances_get_all: pack.is_requests(), ..Self::default() };
        for (_, monitor) in newer {
            let key @ [project, job] = [monitor.project(), monitor.label("job")];
            if !with_older.contains(&key) {
                found.jobs.entry(project.to_owned()).or_default().insert(job.to_owned());
                continue;
            }
            let instances = found.instances.entry(key.map(str::to_owned)).or_default();
            if instances.len() < MAX_INSTANCES {
                instances.insert(monitor.label("instance").to_owned());
            }
        }
        found
    }

    pub(super) fn contains(&self, labels: &Labels, is_outage_alert: bool) -> bool {
        let instances =
            || self.instances.get(&["project", "job"].map(|it| value(labels, it).to_owned()));
        has_job(&self.jobs, labels)
            || (is_outage_alert || self.instances_get_all)
                && instances().is_some_and(|it| it.contains(value(labels, "instance")))
    }

    /// The end of an expression that drops their results.
    pub(super) fn unless(&self, is_outage_alert: bool) -> String {
        let selectors =
            self.instances.iter().filter(|_| is_outage_alert || self.instances_get_all).map(
                |([project, job], instances)| {
                    format!(
                        "up{{{},{},{}}}",
                        any_of("project", [project]),
                        any_of("job", [job]),
                        any_of("instance", instances)
                    )
                },
            );
        unless_jobs(&self.jobs) + &unless("on (project, job, instance) ", selectors)
    }
}
