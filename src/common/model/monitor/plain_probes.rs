//! Plain probes of an address that another target checks with options. Both would write the same series, so the plain
//! probe gets a label. It is derived for each address, and the other addresses of its target keep their series.

use super::Monitor;
use crate::{Kind, Name, Resource, cluster::DeclaredState, label::Labels, spec::Target};
use serde_json::Value;
use std::{
    collections::{HashMap, HashSet},
    sync::Arc,
};

/// The addresses that need the label, by the name of their target.
#[derive(Debug, Default)]
pub struct PlainProbes(HashMap<Name, HashSet<String>>);

impl PlainProbes {
    #[must_use]
    pub fn of(state: &DeclaredState) -> Arc<Self> {
        state.cached(&[Kind::Target], |_| Self::read(state))
    }

    fn read(state: &DeclaredState) -> Self {
        let mut checks: HashMap<&str, Vec<&Resource>> = HashMap::new();
        for target in state.of(Kind::Target).filter(|it| it.spec["check"].is_object()) {
            addresses(target).for_each(|it| checks.entry(it).or_default().push(target));
        }
        let mut found = Self::default();
        if checks.is_empty() {
            return found;
        }
        for target in state.of(Kind::Target).filter(|it| !it.spec["check"].is_object()) {
            for address in addresses(target) {
                if checks.get(address).into_iter().flatten().any(|it| same_labels(it, target)) {
                    found.0.entry(target.name.clone()).or_default().insert(address.to_owned());
                }
            }
        }
        found
    }

    /// `None` if no address of the target needs the label.
    #[must_use]
    pub fn addresses(&self, target: &Name) -> Option<&HashSet<String>> {
        self.0.get(target)
    }

    pub fn add_label(labels: &mut Labels) {
        labels.insert("probe".to_owned(), "plain".to_owned());
    }

    pub(super) fn label_monitors(&self, monitors: &mut [Arc<Monitor>]) {
        for monitor in monitors.iter_mut().filter(|it| it.source.kind == Kind::Target) {
            if self.addresses(&monitor.source.name).is_some_and(|it| it.contains(&monitor.address))
            {
                Self::add_label(&mut Arc::make_mut(monitor).labels);
            }
        }
    }
}

fn addresses(target: &Resource) -> impl Iterator<Item = &str> {
    target.spec["targets"].as_array().into_iter().flatten().filter_map(Value::as_str)
}

fn same_labels(one: &Resource, other: &Resource) -> bool {
    one.spec::<Target>().zip(other.spec::<Target>()).is_some_and(|(one, other)| {
        one.job == other.job && one.project == other.project && one.labels == other.labels
    })
}
