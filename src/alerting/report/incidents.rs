//! Groups critical firings by rule and project, with their durations and the people who handled them.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
};
use watchkeep_channel::alert::Severity;
use watchkeep_health::firings::handler_of;
use watchkeep_model::{UnixMs, label::Labels, maintenance::Window, monitor};
use watchkeep_notify::record::handling;
use watchkeep_observe::rules::{AlertLog, Firing};
use watchkeep_store::{Store, StoreError};

/// A firing, and the name of the person who handled it.
type HandledFiring = (Firing, Option<String>);

/// The critical alerts of one rule in one project.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Incident {
    /// Name of the alert.
    pub(crate) alert: String,
    /// Name of the project; may be empty.
    pub(crate) project: String,
    /// The monitor or node, if all firings were about the same one.
    pub(crate) instance: Option<String>,
    /// How often it fired.
    pub(crate) times: usize,
    /// The duration of the longest firing, from its first failed check.
    pub(crate) longest_ms: u64,
    /// How many still fire.
    pub(crate) firing: usize,
    /// The people who handled any of the firings.
    pub(crate) handlers: BTreeSet<String>,
    /// The number of firings that nobody handled.
    pub(crate) unhandled: usize,
}

/// The critical incidents during `period` in `projects`. An empty list stands for all projects.
pub(crate) fn critical_incidents(
    store: &Store,
    period: Window,
    projects: &[String],
    now: UnixMs,
) -> Result<Vec<Incident>, StoreError> {
    let is_critical = |labels: &Labels| {
        let project = labels.get("project").map_or("", String::as_str);
        Severity::of(labels) == Severity::Critical && covers(projects, project)
    };
    let firings = AlertLog::new(store.clone()).firings(period.start, is_critical)?.into_iter();
    let in_period = firings.filter(|firing| firing.from < period.end);
    let handled = in_period.map(|firing| -> Result<HandledFiring, StoreError> {
        let actions = handling::read(store, firing.fingerprint)?.map(|(_, handling)| handling.done);
        let by = handler_of(&actions.unwrap_or_default(), &firing);
        Ok((firing, by))
    });
    Ok(incidents(handled.collect::<Result<_, StoreError>>()?, now))
}

/// Whether `projects` includes `project`. An empty list stands for all projects.
pub(crate) fn covers(projects: &[String], project: &str) -> bool {
    projects.is_empty() || projects.iter().any(|it| it == project)
}

/// Incidents that still fire come first, then the longest.
fn incidents(firings: Vec<HandledFiring>, now: UnixMs) -> Vec<Incident> {
    let mut rules: BTreeMap<(String, String), Vec<HandledFiring>> = BTreeMap::new();
    for handled in firings {
        let rule = (label(&handled.0.labels, "alertname"), label(&handled.0.labels, "project"));
        rules.entry(rule).or_default().push(handled);
    }
    let mut incidents: Vec<Incident> = rules
        .into_iter()
        .map(|((alert, project), all)| {
            let place = |it: &Firing| monitor::place(&it.labels).unwrap_or_default().to_owned();
            let places: BTreeSet<String> = all.iter().map(|(firing, _)| place(firing)).collect();
            let duration =
                |it: &Firing| it.to.unwrap_or(now).since(it.pending_since.unwrap_or(it.from));
            Incident {
                alert,
                project,
                instance: places.first().filter(|it| places.len() == 1 && !it.is_empty()).cloned(),
                times: all.len(),
                longest_ms: all.iter().map(|(firing, _)| duration(firing)).max().unwrap_or(0),
                firing: all.iter().filter(|(firing, _)| firing.to.is_none()).count(),
                unhandled: all.iter().filter(|(_, by)| by.is_none()).count(),
                handlers: all.into_iter().filter_map(|(_, by)| by).collect(),
            }
        })
        .collect();
    incidents.sort_by_key(|it| Reverse((it.firing > 0, it.longest_ms)));
    incidents
}

fn label(labels: &Labels, name: &str) -> String {
    labels.get(name).cloned().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_model::fingerprint::Fingerprint;

    fn firing(alert: &str, instance: &str, from: u64, to: Option<u64>) -> Firing {
        let own = |(name, value): (&str, &str)| (name.to_owned(), value.to_owned());
        let labels = Labels::from([("alertname", alert), ("instance", instance)].map(own));
        let fingerprint = Fingerprint::of(&labels);
        Firing { fingerprint, labels, from: UnixMs(from), pending_since: None, to: to.map(UnixMs) }
    }

    #[test]
    fn an_incident_lasts_from_its_first_failed_check() {
        let down =
            Firing { pending_since: Some(UnixMs(100)), ..firing("Down", "db-1", 300, Some(500)) };
        assert_eq!(incidents(vec![(down, None)], UnixMs(1_000))[0].longest_ms, 400);
    }

    #[test]
    fn firings_are_grouped_by_rule_and_open_incidents_come_first() {
        let ann = || Some("Ann".to_owned());
        let found = incidents(
            vec![
                (firing("Down", "db-1", 0, Some(500)), ann()),
                (firing("Full", "db-1", 900, None), None),
                (firing("Down", "db-2", 100, Some(200)), None),
                (firing("Down", "db-2", 300, Some(400)), ann()),
            ],
            UnixMs(1_000),
        );
        let [full, down] = &found[..] else { panic!("{found:?}") };
        assert_eq!(
            (full.instance.as_deref(), full.longest_ms, full.firing),
            (Some("db-1"), 100, 1)
        );
        assert_eq!((&*down.alert, &down.instance, down.times), ("Down", &None, 3));
        assert_eq!((down.longest_ms, down.firing, down.unhandled), (500, 0, 1));
        assert_eq!(down.handlers.iter().collect::<Vec<_>>(), ["Ann"]);
    }
}
