//! Whose alert or series is it? The same decision as a test, and as matchers for silences and inhibitions.
//!
//! A rule may aggregate labels away. Its alert still belongs to a monitor without `job`, and also without `exporter` and
//! `via` if no other monitor fits the rest. An exporter's `instance` is its host's, so its maintenance would otherwise
//! silence the host's alerts.

use super::{IDENTITY, Monitor};
use crate::{
    label::Labels,
    matcher::{Matcher, Op},
};
use std::{
    collections::{BTreeMap, BTreeSet, HashMap},
    sync::Arc,
};

/// Keeps patterns well below the size that regular expression engines accept.
const MAX_INSTANCES: usize = 200;
/// The identifying labels that only the monitors of exporters have.
const EXPORTER_LABELS: [&str; 2] = ["exporter", "via"];

/// The labels that tell an exporter's monitor from the others of its project.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum KnownBy {
    /// `exporter` or `via` is needed, if it has one.
    All,
    JobAndInstance,
    Instance,
}

pub(super) fn set_known_by(monitors: &mut [Arc<Monitor>], pollers: &[Monitor]) {
    fn keys(monitor: &Monitor) -> [[&str; 3]; 2] {
        ["", monitor.label("job")].map(|job| [monitor.project(), monitor.label("instance"), job])
    }
    let has_exporter =
        |it: &Monitor| EXPORTER_LABELS.iter().any(|name| it.labels.contains_key(*name));
    let positions: Vec<usize> =
        (0..monitors.len()).filter(|at| has_exporter(&monitors[*at])).collect();
    if positions.is_empty() {
        return;
    }
    let mut counts: HashMap<_, usize> = HashMap::new();
    for key in monitors.iter().map(|it| &**it).chain(pollers).flat_map(keys) {
        *counts.entry(key).or_default() += 1;
    }
    let known_by = |at: &usize| match keys(&monitors[*at]).map(|key| counts[&key]) {
        [1, _] => KnownBy::Instance,
        [_, 1] => KnownBy::JobAndInstance,
        _ => KnownBy::All,
    };
    let found: Vec<KnownBy> = positions.iter().map(known_by).collect();
    for (at, known_by) in positions.into_iter().zip(found) {
        Arc::make_mut(&mut monitors[at]).known_by = known_by;
    }
}

/// One form that the identifying labels of a monitor's alerts can have, without `instance`.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Form<'m> {
    /// The values of `project`, `job`, `exporter` and `via`.
    shared: [&'m str; 4],
    distinct: Vec<(&'m str, &'m str)>,
    needs_job: bool,
}

impl Form<'_> {
    fn matchers(&self, instances: &[&str]) -> Vec<Matcher> {
        let [project, job, exporter, via] = self.shared;
        let jobs: &[&str] = if self.needs_job { &[job] } else { &[job, ""] };
        let mut set = vec![
            Matcher::any_of("instance", instances),
            Matcher::any_of("job", jobs),
            Matcher::new("project", Op::Equal, project),
            Matcher::new("exporter", Op::Equal, exporter),
            Matcher::new("via", Op::Equal, via),
        ];
        set.extend(
            self.distinct.iter().map(|(name, value)| Matcher::new(*name, Op::Equal, *value)),
        );
        set
    }
}

/// Lists of matchers: an alert satisfies one of them exactly if it belongs to one of the monitors. Only monitors that
/// differ in nothing but `instance` share a list, since patterns on two labels would select their cross product.
pub fn matcher_sets<'m>(monitors: impl IntoIterator<Item = &'m Monitor>) -> Vec<Vec<Matcher>> {
    let mut groups: BTreeMap<Form<'_>, BTreeSet<&str>> = BTreeMap::new();
    for monitor in monitors {
        let aggregated = (monitor.known_by != KnownBy::All).then(|| Form {
            shared: [monitor.project(), monitor.label("job"), "", ""],
            needs_job: monitor.known_by == KnownBy::JobAndInstance,
            ..monitor.form()
        });
        for form in aggregated.into_iter().chain([monitor.form()]) {
            groups.entry(form).or_default().insert(monitor.label("instance"));
        }
    }
    let mut sets = Vec::new();
    for (form, instances) in groups {
        let instances: Vec<&str> = instances.into_iter().collect();
        sets.extend(instances.chunks(MAX_INSTANCES).map(|instances| form.matchers(instances)));
    }
    sets
}

/// Whether an alert can have come from series with the `own` labels: it has their instance, and no other value for any
/// of `names`. Several monitors may fit.
pub fn may_own<'n>(own: &Labels, names: impl IntoIterator<Item = &'n str>, alert: &Labels) -> bool {
    let agrees = |name| !alert.contains_key(name) || value(alert, name) == value(own, name);
    value(own, "instance") == value(alert, "instance") && names.into_iter().all(agrees)
}

fn value<'l>(labels: &'l Labels, name: &str) -> &'l str {
    labels.get(name).map_or("", String::as_str)
}

impl Monitor {
    fn form(&self) -> Form<'_> {
        Form {
            shared: ["project", "job", "exporter", "via"].map(|name| self.label(name)),
            distinct: self.distinct.iter().map(|name| (name.as_str(), self.label(name))).collect(),
            needs_job: false,
        }
    }

    /// The matchers of its series.
    #[must_use]
    pub fn matchers(&self) -> Vec<Matcher> {
        self.form().matchers(&[self.label("instance")])
    }

    /// Whether an alert with these labels is one of its own, as [`matcher_sets`] would say.
    #[must_use]
    pub fn owns(&self, alert: &Labels) -> bool {
        self.owns_as(&self.labels, alert)
    }

    /// As [`Self::owns`], with the labels that a scrape has shown to be its `own`.
    #[must_use]
    pub fn owns_as(&self, own: &Labels, alert: &Labels) -> bool {
        let is_same = |name: &str| value(own, name) == value(alert, name);
        let is_identified = match self.known_by {
            _ if EXPORTER_LABELS.into_iter().all(is_same) => true,
            KnownBy::All => false,
            KnownBy::JobAndInstance => is_same("job"),
            KnownBy::Instance => true,
        };
        is_identified
            && is_same("project")
            && self.distinct.iter().all(|name| is_same(name))
            && may_own(own, IDENTITY, alert)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Kind, matcher, resource::Key};
    use proptest::prelude::*;

    fn any_labels() -> impl Strategy<Value = Labels> {
        let one = |values: &'static [&'static str]| proptest::sample::select(values);
        let project = one(&["", "shop"]);
        let job = one(&["", "node", "a|b"]);
        let instance = one(&["a.b", "axb", "c"]);
        let exporter = one(&["", "redis"]);
        (project, job, instance, exporter).prop_map(|(project, job, instance, exporter)| {
            let pairs = IDENTITY.into_iter().zip([project, job, instance, exporter]);
            let present = pairs.filter(|(_, value)| !value.is_empty());
            present.map(|(name, value)| (name.to_owned(), value.to_owned())).collect()
        })
    }

    fn monitor(labels: Labels) -> Monitor {
        let source = Key { kind: Kind::Target, name: "t".parse().unwrap() };
        let (id, name, title, address) = Default::default();
        Monitor {
            id,
            name,
            title,
            source,
            address,
            machine: None,
            labels,
            distinct: Vec::new(),
            known_by: KnownBy::All,
        }
    }

    #[test]
    fn an_aggregated_alert_belongs_to_an_exporter_only_if_no_other_monitor_fits() {
        let labels = |job: &str, exporter: &str| {
            let mut labels = crate::monitor::with(
                Labels::new(),
                [("instance", "db"), ("job", job), ("exporter", exporter)],
            );
            labels.retain(|_, value| !value.is_empty());
            labels
        };
        for (neighbour, by_job_and_instance, by_instance) in [
            (None, true, true),
            (Some(labels("node", "")), true, false),
            (Some(labels("redis", "queue")), false, false),
        ] {
            let all = [labels("redis", "cache")].into_iter().chain(neighbour);
            let mut monitors: Vec<_> = all.map(monitor).map(Arc::new).collect();
            set_known_by(&mut monitors, &[]);
            assert_eq!(monitors[0].owns(&labels("redis", "")), by_job_and_instance);
            assert_eq!(monitors[0].owns(&labels("", "")), by_instance);
            assert!(!monitors[0].owns(&labels("node", "")));
        }
    }

    proptest! {
        #[test]
        fn matchers_select_the_alerts_of_the_monitors_and_no_others(
            labels in proptest::collection::vec(any_labels(), 0..8),
            alert in any_labels(),
        ) {
            let mut monitors: Vec<_> = labels.into_iter().map(monitor).map(Arc::new).collect();
            set_known_by(&mut monitors, &[]);
            let selects = |set: &Vec<Matcher>| matcher::all_hold(&matcher::tests(set).unwrap(), &alert);
            let is_selected = matcher_sets(monitors.iter().map(|it| &**it)).iter().any(selects);
            prop_assert_eq!(is_selected, monitors.iter().any(|it| it.owns(&alert)));
        }
    }
}
