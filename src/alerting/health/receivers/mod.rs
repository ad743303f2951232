//! Who is notified of a rule's alerts, for each project. Lists, forms and the command line all get it from here.
//!
//! ```text
//! expression ─► the series that it watches ─┐
//! labels of the rule and of its project ────┴─► labels of possible alerts ─► routing tree ─► audiences
//! ```

mod lookup;
#[cfg(test)]
mod tests;
mod watched;

pub use lookup::AudienceCache;

use std::collections::BTreeMap;
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    label::{DIMENSIONS, Labels},
    spec,
};
use watchkeep_observe::rules::observed::ExternalLabels;
use watchkeep_render::routing::Matching;

/// The parts of an alerting rule that determine the labels of its alerts.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct AlertingRule {
    pub expr: String,
    /// The labels of the rule and its group, with `alertname`.
    pub labels: Labels,
    /// Empty for a rule of all projects.
    pub project: String,
    pub read_all_projects: bool,
}

/// Alerts of one project that reach the same receivers.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Audience {
    /// Empty for series without a project; `None` for a rule of all projects that has no series.
    pub project: Option<String>,
    /// The receivers' names; empty if nobody is notified.
    pub receivers: Vec<String>,
    /// The labels of one such alert, as far as routes depend on them.
    pub labels: Labels,
}

impl AlertingRule {
    /// `None` for a recording rule.
    #[must_use]
    pub fn of(group: &spec::RuleGroup, rule: &spec::Rule) -> Option<Self> {
        Some(Self {
            expr: rule.expr.clone(),
            labels: alert_labels(group, rule)?,
            project: group.project.clone(),
            read_all_projects: group.read_all_projects,
        })
    }

    /// Whether its alerts keep the projects of their series.
    const fn spans_projects(&self) -> bool {
        self.project.is_empty() || self.read_all_projects
    }

    /// Who is notified of the rule's alerts for `series`, sorted by project. If there are no series, the alert is
    /// routed by the rule's own labels.
    pub(crate) fn audiences(
        &self,
        state: &DeclaredState,
        matching: &Matching<'_>,
        series: &[Labels],
    ) -> Vec<Audience> {
        let project_labels = state.project_labels(&self.project);
        let external = ExternalLabels::of(state).add(Labels::new());
        let is_project_unknown = series.is_empty() && self.project.is_empty();
        let no_series = [Labels::new()];
        let mut found = BTreeMap::new();
        for series in if series.is_empty() { &no_series } else { series } {
            let mut labels = external.clone();
            labels.extend(series.clone());
            let is_own_series =
                series.get("project").is_none_or(|project| *project == self.project);
            labels.extend(self.labels.clone());
            if !self.project.is_empty() && (is_own_series || !self.read_all_projects) {
                labels.extend(project_labels.clone());
            }
            let is_unknown = |name: &str| match labels.get(name) {
                Some(value) => value.contains("{{"),
                None => is_project_unknown && DIMENSIONS.contains(&name),
            };
            let receivers = matching.possible_receivers(&labels, &is_unknown);
            let project =
                labels.get("project").cloned().or_else(|| (!is_project_unknown).then(String::new));
            found.entry((project, receivers)).or_insert(labels);
        }
        let audience = |((project, receivers), labels): ((_, Vec<&str>), _)| Audience {
            project,
            receivers: receivers.into_iter().map(str::to_owned).collect(),
            labels,
        };
        found.into_iter().map(audience).collect()
    }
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
