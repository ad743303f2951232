//! Who is told of a rule's alerts, as far as its own labels say.

use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    label::{DIMENSIONS, Labels},
    spec,
};
use watchkeep_render::routing::{self, Matching};

/// Receivers that are named for one rule.
const NAMED: usize = 8;

/// For each rule (group, place in it) the titles of the receivers, comma-separated; empty =
/// nobody; none for a rule without alerts.
pub fn receivers<'r>(
    state: &DeclaredState,
    rules: impl Iterator<Item = (&'r str, usize)>,
) -> Vec<Option<String>> {
    let Ok(root) = routing::tree(state) else { return rules.map(|_| None).collect() };
    let matching = Matching::of(&root).ok();
    rules.map(|(group, index)| words(state, matching.as_ref()?, group, index)).collect()
}

fn words(
    state: &DeclaredState,
    matching: &Matching<'_>,
    group: &str,
    index: usize,
) -> Option<String> {
    let group: spec::RuleGroup = state.get(Kind::RuleGroup, group)?.spec_as().ok()?;
    let mut labels = alert_labels(&group, group.rules.get(index)?)?;
    let is_general = group.project.is_empty();
    labels.extend(state.project_labels(&group.project));
    // Alerts of a rule for all projects have the dimensions of their series.
    let is_unknown =
        |name: &str| is_general && DIMENSIONS.contains(&name) && !labels.contains_key(name);
    let receivers = matching.possible_receivers(&labels, &is_unknown);
    let mut titles: Vec<String> = receivers.iter().map(|name| title(state, name)).collect();
    if titles.len() > NAMED {
        titles.truncate(NAMED);
        titles.push("…".to_owned());
    }
    Some(titles.join(", "))
}

/// The labels that a rule and its group give to an alert; `None` for a recording rule.
pub(super) fn alert_labels(group: &spec::RuleGroup, rule: &spec::Rule) -> Option<Labels> {
    let mut labels = group.labels.clone();
    labels.extend(rule.labels.clone());
    labels.insert("alertname".to_owned(), rule.alert.clone()?);
    Some(labels)
}

/// The receiver's title, or else its name.
#[must_use]
pub fn title(state: &DeclaredState, receiver: &str) -> String {
    let object = state.get(Kind::Receiver, receiver);
    let title = object.and_then(|object| object.spec.get("title")?.as_str());
    title.filter(|title| !title.is_empty()).unwrap_or(receiver).to_owned()
}
