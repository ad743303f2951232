//! Groups critical firings by rule and project, with their durations and the people who handled them. Pure.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
};
use watchkeep_model::{UnixMs, label::Labels, monitor};
use watchkeep_notify::record::handling::{ActionRecord, AlertAction};
use watchkeep_observe::rules::Firing;

/// A firing, and the name of the person who handled it.
pub(super) type HandledFiring = (Firing, Option<String>);

/// The critical alerts of one rule in one project.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Incident {
    /// Name of the alert.
    pub(super) alert: String,
    /// Name of the project; may be empty.
    pub(super) project: String,
    /// The monitor or node, if all firings were about the same one.
    pub(super) instance: Option<String>,
    /// How often it fired.
    pub(super) times: usize,
    /// The duration of the longest firing.
    pub(super) longest_ms: u64,
    /// How many still fire.
    pub(super) firing: usize,
    /// The people who handled any of the firings.
    pub(super) handlers: BTreeSet<String>,
    /// The number of firings that nobody handled.
    pub(super) unhandled: usize,
}

/// The name of the last person who acknowledged the alert during this firing, or to whom it was assigned.
#[must_use]
pub fn taken_by(actions: &[ActionRecord], firing: &Firing) -> Option<String> {
    let while_firing =
        |it: &&ActionRecord| it.at >= firing.from && firing.to.is_none_or(|ended| it.at <= ended);
    actions.iter().rev().filter(while_firing).find_map(|it| match it.what {
        AlertAction::Acknowledged => Some(it.by.name.clone()),
        AlertAction::Assigned => it.to.as_ref().map(|to| to.name.clone()),
        AlertAction::Commented | AlertAction::Released => None,
    })
}

/// Incidents that still fire come first, then the longest.
pub(super) fn incidents(firings: Vec<HandledFiring>, now: UnixMs) -> Vec<Incident> {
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
            let duration = |it: &Firing| it.to.unwrap_or(now).since(it.from);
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
    use watchkeep_notify::record::handling::Person;

    fn firing(alert: &str, instance: &str, from: u64, to: Option<u64>) -> Firing {
        let own = |(name, value): (&str, &str)| (name.to_owned(), value.to_owned());
        let labels = Labels::from([("alertname", alert), ("instance", instance)].map(own));
        let fingerprint = Fingerprint::of(&labels);
        Firing { fingerprint, labels, from: UnixMs(from), to: to.map(UnixMs) }
    }

    fn action(at: u64, what: AlertAction, to: Option<&str>) -> ActionRecord {
        let person = |name: &str| Person { id: name.to_lowercase(), name: name.to_owned() };
        ActionRecord {
            at: UnixMs(at),
            by: person("Ann"),
            what,
            to: to.map(person),
            text: String::new(),
        }
    }

    #[test]
    fn the_handler_is_the_last_person_who_had_the_alert_while_it_fired() {
        let it = firing("Down", "db-1", 100, Some(200));
        let before = action(50, AlertAction::Acknowledged, None);
        let assigned = action(150, AlertAction::Assigned, Some("Bo"));
        let after = action(250, AlertAction::Acknowledged, None);
        assert_eq!(taken_by(&[before.clone(), after.clone()], &it), None);
        let actions = [before, action(120, AlertAction::Acknowledged, None), assigned, after];
        assert_eq!(taken_by(&actions, &it).as_deref(), Some("Bo"));
        assert_eq!(taken_by(&actions[..2], &it).as_deref(), Some("Ann"));
        assert_eq!(taken_by(&[action(150, AlertAction::Commented, None)], &it), None);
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
