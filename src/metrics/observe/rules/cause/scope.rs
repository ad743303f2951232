//! Which labels reach an alert from a part of its expression, and so which series of that part belong to a firing.

use promql_parser::parser::LabelModifier;
use serde_json::Value;
use std::collections::{BTreeSet, HashMap};
use watchkeep_model::label::{Labels, is_label_name};

/// A set of label names: `names`, or all others.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Scope {
    names: BTreeSet<String>,
    is_complement: bool,
}

impl Scope {
    pub(super) const ALL: Self = Self { names: BTreeSet::new(), is_complement: true };
    pub(super) const NONE: Self = Self { names: BTreeSet::new(), is_complement: false };

    pub(super) fn has(&self, name: &str) -> bool {
        name != "__name__" && self.names.contains(name) != self.is_complement
    }

    pub(super) fn with(&self, names: impl IntoIterator<Item = impl AsRef<str>>) -> Self {
        self.set(names, true)
    }

    pub(super) fn without(&self, names: impl IntoIterator<Item = impl AsRef<str>>) -> Self {
        self.set(names, false)
    }

    fn set(&self, names: impl IntoIterator<Item = impl AsRef<str>>, is_member: bool) -> Self {
        let mut scope = self.clone();
        for name in names {
            if is_member == self.is_complement {
                scope.names.remove(name.as_ref());
            } else {
                scope.names.insert(name.as_ref().to_owned());
            }
        }
        scope
    }

    /// Below `by` or `on`, `without` or `ignoring`.
    pub(super) fn below(&self, modifier: &LabelModifier) -> Self {
        match modifier {
            LabelModifier::Include(it) => {
                Self::NONE.with(it.labels.iter().filter(|it| self.has(it)))
            }
            LabelModifier::Exclude(it) => self.without(&it.labels),
        }
    }

    /// Below a rule that sets these labels. A plain copy changes nothing.
    pub(super) fn below_rule(&self, labels: &Labels) -> Self {
        let is_copy =
            |name, value: &str| value.replace(' ', "") == format!("{{{{$labels.{name}}}}}");
        self.without(labels.iter().filter(|(name, value)| !is_copy(*name, value)).map(|it| it.0))
    }

    pub(super) fn select(&self, labels: &Labels) -> Labels {
        labels.clone().into_iter().filter(|(name, _)| self.has(name)).collect()
    }

    /// `query` with only these labels, and without duplicates.
    pub(super) fn group(&self, query: &str) -> String {
        let modifier = if self.is_complement { "without" } else { "by" };
        format!("group {modifier} ({}) ({query})", label_list(&self.names))
    }
}

pub(super) fn label_list(names: &BTreeSet<String>) -> String {
    let print =
        |it: &String| if is_label_name(it) { it.clone() } else { Value::from(&**it).to_string() };
    names.iter().map(print).collect::<Vec<_>>().join(",")
}

/// The series of a result, by the names and then the values of their labels within a scope.
#[derive(Debug, Default)]
pub(super) struct SeriesIndex(HashMap<Vec<String>, HashMap<Vec<String>, Vec<Labels>>>);

impl SeriesIndex {
    pub(super) fn new(scope: &Scope, series: impl IntoIterator<Item = Labels>) -> Self {
        let mut index = Self::default();
        for labels in series {
            let (names, values) = scope.select(&labels).into_iter().unzip();
            index.0.entry(names).or_default().entry(values).or_default().push(labels);
        }
        index
    }

    /// The series whose labels within the scope are all among `labels`.
    pub(super) fn matching<'a>(&'a self, labels: &Labels) -> impl Iterator<Item = &'a Labels> {
        self.lists(labels).flat_map(|(_, series)| series)
    }

    /// How many of `labels` the closest of those series has.
    pub(super) fn closeness(&self, labels: &Labels) -> Option<usize> {
        self.lists(labels).map(|(n_labels, _)| n_labels).max()
    }

    fn lists<'a>(&'a self, labels: &Labels) -> impl Iterator<Item = (usize, &'a Vec<Labels>)> {
        self.0.iter().filter_map(|(names, by_values)| {
            let values: Option<Vec<_>> = names.iter().map(|it| labels.get(it).cloned()).collect();
            Some((names.len(), by_values.get(&values?)?))
        })
    }

    pub(super) fn matches(&self, labels: &Labels) -> bool {
        self.matching(labels).next().is_some()
    }
}
