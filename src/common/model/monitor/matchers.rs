//! Matchers for the series and alerts of a set of monitors.
//!
//! An alert whose rule has aggregated `job` away still belongs to its instance.

use super::Monitor;
use crate::{
    label::Labels,
    matcher::{Matcher, Op},
};
use std::collections::{BTreeMap, BTreeSet};

/// Keeps patterns well below the size that regular expression engines accept.
const MAX_INSTANCES: usize = 200;

/// Lists of matchers: an alert satisfies one of them exactly if it belongs to one of the monitors. Only monitors that
/// differ in nothing but `instance` share a list, since patterns on two labels would select their cross product.
pub fn matcher_sets<'m>(monitors: impl IntoIterator<Item = &'m Monitor>) -> Vec<Vec<Matcher>> {
    let mut groups: BTreeMap<_, BTreeSet<&str>> = BTreeMap::new();
    for monitor in monitors {
        let shared = ["project", "job", "exporter", "via"].map(|name| monitor.label(name));
        let distinct: Vec<_> =
            monitor.distinct.iter().map(|name| (name, monitor.label(name))).collect();
        groups.entry((shared, distinct)).or_default().insert(monitor.label("instance"));
    }
    let mut sets = Vec::new();
    for (([project, job, exporter, via], distinct), instances) in groups {
        let instances: Vec<&str> = instances.into_iter().collect();
        sets.extend(instances.chunks(MAX_INSTANCES).map(|instances| {
            let mut set = vec![
                Matcher::any_of("instance", instances),
                Matcher::any_of("job", &[job, ""]),
                Matcher::new("project", Op::Equal, project),
                Matcher::new("exporter", Op::Equal, exporter),
                Matcher::new("via", Op::Equal, via),
            ];
            set.extend(distinct.iter().map(|(name, value)| Matcher::new(*name, Op::Equal, *value)));
            set
        }));
    }
    sets
}

impl Monitor {
    /// Whether an alert with these labels is one of its own, as [`matcher_sets`] would say.
    #[must_use]
    pub fn owns(&self, alert: &Labels) -> bool {
        self.identity().all(|(name, own)| {
            let value = alert.get(name).map_or("", String::as_str);
            value == own || (name == "job" && value.is_empty())
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Kind, matcher, monitor::IDENTITY, resource::Key};
    use proptest::prelude::*;

    fn any_labels() -> impl Strategy<Value = Labels> {
        let one = |values: &'static [&'static str]| proptest::sample::select(values);
        let (project, job) = (one(&["", "shop"]), one(&["", "node", "a|b"]));
        let (instance, exporter) = (one(&["a.b", "axb", "c"]), one(&["", "redis"]));
        (project, job, instance, exporter).prop_map(|(project, job, instance, exporter)| {
            let pairs = IDENTITY.into_iter().zip([project, job, instance, exporter]);
            let present = pairs.filter(|(_, value)| !value.is_empty());
            present.map(|(name, value)| (name.to_owned(), value.to_owned())).collect()
        })
    }

    fn monitor(labels: Labels) -> Monitor {
        let source = Key { kind: Kind::Target, name: "t".parse().unwrap() };
        let (id, name, title, address) = Default::default();
        Monitor { id, name, title, source, address, machine: None, labels, distinct: Vec::new() }
    }

    proptest! {
        #[test]
        fn matchers_select_the_alerts_of_the_monitors_and_no_others(
            labels in proptest::collection::vec(any_labels(), 0..8),
            alert in any_labels(),
        ) {
            let monitors: Vec<Monitor> = labels.into_iter().map(monitor).collect();
            let selects = |set: &Vec<Matcher>| matcher::all_hold(&matcher::tests(set).unwrap(), &alert);
            let is_selected = matcher_sets(&monitors).iter().any(selects);
            prop_assert_eq!(is_selected, monitors.iter().any(|it| it.owns(&alert)));
        }
    }
}
