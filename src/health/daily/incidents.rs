//! What was critical, by rule and project: for how long, and who took it. Pure.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
};
use watchkeep_model::{UnixMs, label::Labels, monitor};
use watchkeep_notify::record::handling::{ActionRecord, AlertAction};
use watchkeep_observe::rules::Firing;

/// A firing with who took it.
pub(super) type HandledFiring = (Firing, Option<String>);

/// The critical alerts of one rule in one project.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Incident {
    /// Name of the alert.
    pub(super) alert: String,
    /// Name of the project; may be empty.
    pub(super) project: String,
    /// Where, if that is one place.
    pub(super) instance: Option<String>,
    /// How often it fired.
    pub(super) times: usize,
    /// How long the longest time was.
    pub(super) longest_ms: u64,
    /// How many still fire.
    pub(super) firing: usize,
    /// Who took some of them.
    pub(super) by: BTreeSet<String>,
    /// How many nobody took.
    pub(super) nobodys: usize,
}

/// Who had an alert while it fired, for people; the last one, if it went from hand to hand.
#[must_use]
pub fn taken_by(done: &[ActionRecord], firing: &Firing) -> Option<String> {
    let meanwhile =
        |it: &&ActionRecord| it.at >= firing.from && firing.to.is_none_or(|ended| it.at <= ended);
    done.iter().rev().filter(meanwhile).find_map(|it| match it.what {
        AlertAction::Acknowledged => Some(it.by.name.clone()),
        AlertAction::Assigned => it.to.as_ref().map(|to| to.name.clone()),
        AlertAction::Commented | AlertAction::Released => None,
    })
}

/// What still fires first, then what lasted longest.
pub(super) fn incidents(firings: Vec<HandledFiring>, now: UnixMs) -> Vec<Incident> {
    let mut rules: BTreeMap<(String, String), Vec<HandledFiring>> = BTreeMap::new();
    for one in firings {
        let rule = (label(&one.0.labels, "alertname"), label(&one.0.labels, "project"));
        rules.entry(rule).or_default().push(one);
    }
    let mut incidents: Vec<Incident> = rules
        .into_iter()
        .map(|((alert, project), all)| {
            let place = |it: &Firing| monitor::place(&it.labels).unwrap_or_default().to_owned();
            let places: BTreeSet<String> = all.iter().map(|(firing, _)| place(firing)).collect();
            let lasted = |it: &Firing| it.to.unwrap_or(now).since(it.from);
            Incident {
                alert,
                project,
                instance: places.first().filter(|it| places.len() == 1 && !it.is_empty()).cloned(),
                times: all.len(),
                longest_ms: all.iter().map(|(firing, _)| lasted(firing)).max().unwrap_or(0),
                firing: all.iter().filter(|(firing, _)| firing.to.is_none()).count(),
                nobodys: all.iter().filter(|(_, by)| by.is_none()).count(),
                by: all.into_iter().filter_map(|(_, by)| by).collect(),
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

    fn done(at: u64, what: AlertAction, to: Option<&str>) -> ActionRecord {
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
    fn the_last_one_who_had_it_while_it_fired_has_taken_it() {
        let it = firing("Down", "db-1", 100, Some(200));
        let before = done(50, AlertAction::Acknowledged, None);
        let given = done(150, AlertAction::Assigned, Some("Bo"));
        let after = done(250, AlertAction::Acknowledged, None);
        assert_eq!(taken_by(&[before.clone(), after.clone()], &it), None);
        let story = [before, done(120, AlertAction::Acknowledged, None), given, after];
        assert_eq!(taken_by(&story, &it).as_deref(), Some("Bo"));
        assert_eq!(taken_by(&story[..2], &it).as_deref(), Some("Ann"));
        assert_eq!(taken_by(&[done(150, AlertAction::Commented, None)], &it), None);
    }

    #[test]
    fn alerts_of_a_rule_stand_together_and_what_still_fires_comes_first() {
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
        assert_eq!((down.longest_ms, down.firing, down.nobodys), (500, 0, 1));
        assert_eq!(down.by.iter().collect::<Vec<_>>(), ["Ann"]);
    }
}
