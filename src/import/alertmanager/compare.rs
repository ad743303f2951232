//! Whether the same alerts would go to the same places: alerts are made from the matchers of the
//! file, asked of its tree by Alertmanager's rules, and of the tree that would be rendered here.

use super::{receivers::Receivers, tree::Tree};
use std::collections::BTreeSet;
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    label::Labels,
    matcher::{Matcher, Op},
};
use watchkeep_render::routing::{self, Branch, Matching};

/// So many alerts are tried at most.
const MOST: usize = 500;

/// Alerts with the receivers that the file has for them.
pub(super) struct Expected(Vec<(Labels, Vec<String>)>);

/// What came out of it.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct RouteComparison {
    /// How many alerts were tried.
    pub tried: usize,
    /// Those that would go elsewhere, in words.
    pub different: Vec<String>,
}

impl Expected {
    /// Asks the tree of the file.
    pub(super) fn of(tree: &Tree, receivers: &Receivers) -> Self {
        let mut alerts = BTreeSet::from([Labels::new()]);
        samples(tree, &Labels::new(), &mut alerts);
        let asked = alerts.into_iter().take(MOST).map(|labels| {
            let told = told(tree, &labels).unwrap_or_default().into_iter();
            let objects = told.filter_map(|name| receivers.object(name).map(ToString::to_string));
            (labels, objects.collect())
        });
        Self(asked.collect())
    }

    /// Asks the tree that would be rendered of `state`, in which everything is imported.
    pub(super) fn compare(self, state: &DeclaredState) -> Option<RouteComparison> {
        let tree = routing::tree(state).ok()?;
        let matching = Matching::of(&tree).ok()?;
        let tried = self.0.len();
        let different = self.0.into_iter().filter_map(|(labels, expected)| {
            let paths = matching.paths(&labels);
            let found: Vec<String> =
                paths.iter().filter_map(|path| receiver(path, state)).collect();
            let names =
                |all: &[String]| if all.is_empty() { "nobody".to_owned() } else { all.join(", ") };
            (found != expected).then(|| {
                let alert: Vec<String> =
                    labels.iter().map(|(name, value)| format!("{name}={value}")).collect();
                format!(
                    "{{{}}} went to {}, and would go to {}",
                    alert.join(", "),
                    names(&expected),
                    names(&found)
                )
            })
        });
        Some(RouteComparison { tried, different: different.collect() })
    }
}

/// Who is told at the end of a path; nobody where it is muted at all times.
fn receiver(path: &[&Branch], state: &DeclaredState) -> Option<String> {
    let last = path.last()?;
    let is_always = |name: &String| {
        let interval = state.get(Kind::TimeInterval, name);
        interval.is_some_and(|it| it.spec["time_intervals"] == serde_json::json!([{}]))
    };
    let receiver = path.iter().rev().find_map(|branch| branch.receiver.clone());
    receiver.filter(|_| !last.mute_time_intervals.iter().any(is_always))
}

/// For each route an alert that takes the way to it, and one that just misses it.
fn samples(tree: &Tree, above: &Labels, all: &mut BTreeSet<Labels>) {
    let mut labels = above.clone();
    for matcher in &tree.matchers {
        if let Some(value) = fitting(matcher) {
            labels.insert(matcher.name.clone(), value);
        }
    }
    if let Some(matcher) = tree.matchers.first() {
        let mut missing = labels.clone();
        missing.insert(matcher.name.clone(), "something-else".to_owned());
        all.insert(missing);
    }
    all.insert(labels.clone());
    for child in &tree.children {
        samples(child, &labels, all);
    }
}

/// A value that a matcher takes; `None` = it takes the missing one, or none that is easily found.
fn fitting(matcher: &Matcher) -> Option<String> {
    let candidates = match matcher.op {
        Op::Equal => vec![matcher.value.clone()],
        Op::NotEqual | Op::NotRegex => vec!["something-else".to_owned()],
        Op::Regex => {
            let parts = matcher.value.trim_matches(['^', '$', '(', ')']).split('|');
            parts.map(|part| part.replace(".*", "x").replace(".+", "x")).collect()
        }
    };
    let test = matcher.test().ok()?;
    let holds = |value: &String| test.holds(&Labels::from([(matcher.name.clone(), value.clone())]));
    candidates.into_iter().filter(|value| !value.is_empty()).find(holds)
}

/// Receivers that the tree of the file finds, by Alertmanager's rules; `None` = not taken.
fn told<'t>(tree: &'t Tree, labels: &Labels) -> Option<Vec<&'t str>> {
    let holds = |matcher: &Matcher| matcher.test().is_ok_and(|test| test.holds(labels));
    if !tree.matchers.iter().all(holds) {
        return None;
    }
    let mut found = Vec::new();
    for child in &tree.children {
        if let Some(of_child) = told(child, labels) {
            found.extend(of_child);
            if !child.continue_ {
                break;
            }
        }
    }
    if found.is_empty() {
        found.push(tree.receiver.as_str());
    }
    Some(found)
}

#[cfg(test)]
mod tests;
