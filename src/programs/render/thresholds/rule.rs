//! An alerting rule as thresholds see it: its number, and which of its alerts a threshold means.

use super::{
    Selection,
    comparison::{self, Comparison},
    filter,
};
use promql_parser::parser::{Expr, value::ValueType};
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_model::{
    cluster::DeclaredState,
    label::Labels,
    matcher::{Matcher, Op},
    monitor::Monitor,
    promql,
    spec::{Rule, RuleGroup},
};
use watchkeep_scope::projects::LABEL as PROJECT;

pub(super) const INSTANCE: &str = "instance";

/// Why a threshold cannot be applied to a rule.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Mismatch {
    /// It has a value, and the rule has no number to replace.
    NoNumber,
    /// It selects by this label, which the rule's alerts do not take from their series.
    Label(String),
}

/// Matchers that hold together, for one instance or for any.
pub(super) type Selector = (Vec<Matcher>, Option<String>);

/// A parsed alerting rule.
#[derive(Debug, Clone)]
pub struct AlertRule {
    pub(super) name: String,
    pub(super) tree: Expr,
    /// The project of its group; empty for a shared one.
    project: String,
    /// Labels that its alerts get from the rule and its group, whatever their series have.
    fixed: Labels,
}

impl AlertRule {
    /// `None` for a recording rule, and for an expression that cannot be parsed or has no series.
    #[must_use]
    pub fn new(state: &DeclaredState, group: &RuleGroup, rule: &Rule) -> Option<Self> {
        let name = rule.alert.clone()?;
        let tree = Self::of_expression(&rule.expr)?.tree;
        let mut fixed = group.labels.clone();
        if !group.read_all_projects {
            fixed.extend(state.project_labels(&group.project));
        }
        fixed.extend(rule.labels.clone());
        fixed.insert("alertname".to_owned(), name.clone());
        Some(Self { name, tree, project: group.project.clone(), fixed })
    }

    /// A shared rule without name and labels.
    #[must_use]
    pub fn of_expression(expr: &str) -> Option<Self> {
        let tree = promql::read(expr).ok().filter(|it| it.value_type() == ValueType::Vector)?;
        Some(Self { name: String::new(), tree, project: String::new(), fixed: Labels::new() })
    }

    /// `None` if it has no number to replace.
    #[must_use]
    pub fn comparison(&self) -> Option<Comparison> {
        comparison::find(&self.tree)
    }

    /// Whether both compare the same series in the same direction, whatever their numbers are.
    #[must_use]
    pub fn measures_like(&self, other: &Self) -> bool {
        let shape = |it: &Self| {
            let tree = comparison::with_number(&it.tree, 0.0);
            promql::print(tree.as_ref().unwrap_or(&it.tree)).ok()
        };
        shape(self) == shape(other)
    }

    /// The series of one monitor that its number is compared with.
    #[must_use]
    pub fn series_of(&self, monitor: &Monitor) -> Option<String> {
        self.comparison()?;
        let selector = self.of_monitor(&super::identity(monitor), &[])?;
        filter::print(&comparison::candidates(&self.tree), &merge(&[selector]))
    }

    /// Whether it is shared, or of this project. `None` stands for all projects.
    #[must_use]
    pub fn is_open_to(&self, project: Option<&str>) -> bool {
        self.project.is_empty() || project.is_none_or(|project| project == self.project)
    }

    /// Whether it could fire for a monitor that has these metrics.
    #[must_use]
    pub fn watches(&self, monitor: &Monitor, has_metric: &dyn Fn(&str) -> bool) -> bool {
        self.is_open_to(Some(monitor.project()))
            && self.can_be_about(monitor)
            && filter::may_match(&self.tree, monitor, has_metric)
    }

    /// Whether its alerts can have the monitor's project and instance.
    #[must_use]
    pub fn can_be_about(&self, monitor: &Monitor) -> bool {
        self.fixed.get(PROJECT).is_none_or(|project| project == monitor.project())
            && filter::keeps(&self.tree, INSTANCE)
    }

    /// Whether it is `probe_success == 0`, the rule that a check's `alert_after` is about.
    pub(super) fn is_failed_probe(&self) -> bool {
        let Expr::Binary(binary) = &self.tree else { return false };
        let is_probe = matches!(&*binary.lhs,
            Expr::VectorSelector(it) if it.name.as_deref() == Some("probe_success"));
        is_probe && binary.op.is_comparison_operator()
    }

    /// The selectors of the alerts that `selection` means; none if it means no alert of this rule.
    pub(super) fn selectors(&self, selection: &Selection) -> Result<Vec<Selector>, Mismatch> {
        if !self.is_open_to(selection.project.as_deref()) {
            return Ok(Vec::new());
        }
        let project = selection.project.iter().map(|it| Matcher::new(PROJECT, Op::Equal, it));
        let mut common = Vec::new();
        for matcher in project.chain(selection.matchers.iter().cloned()) {
            match self.fixed.get(&matcher.name) {
                None if filter::keeps(&self.tree, &matcher.name) => common.push(matcher),
                Some(value) if !value.contains("{{") => {
                    if !matcher.test().is_ok_and(|test| test.holds(&self.fixed)) {
                        return Ok(Vec::new());
                    }
                }
                _ => return Err(Mismatch::Label(matcher.name)),
            }
        }
        let Some(monitors) = &selection.monitors else { return Ok(vec![(common, None)]) };
        if !filter::keeps(&self.tree, INSTANCE) {
            return Err(Mismatch::Label(INSTANCE.to_owned()));
        }
        Ok(monitors.iter().filter_map(|identity| self.of_monitor(identity, &common)).collect())
    }

    fn of_monitor(&self, identity: &Labels, common: &[Matcher]) -> Option<Selector> {
        if self.fixed.get(PROJECT).is_some_and(|project| identity.get(PROJECT) != Some(project)) {
            return None;
        }
        let mut matchers = common.to_vec();
        for (name, value) in identity.iter().filter(|(name, _)| *name != INSTANCE) {
            let matcher = Matcher::new(name, Op::Equal, value);
            if !matchers.contains(&matcher) && filter::keeps(&self.tree, name) {
                matchers.push(matcher);
            }
        }
        Some((matchers, identity.get(INSTANCE).cloned()))
    }
}

/// One list of matchers for all selectors that differ only in their instance.
pub(super) fn merge(selectors: &[Selector]) -> Vec<Vec<Matcher>> {
    let mut groups: BTreeMap<&Vec<Matcher>, BTreeSet<Option<&str>>> = BTreeMap::new();
    for (matchers, instance) in selectors {
        groups.entry(matchers).or_default().insert(instance.as_deref());
    }
    let merged = groups.into_iter().map(|(matchers, instances)| {
        let instances: Option<Vec<&str>> = instances.into_iter().collect();
        let instance = instances.map(|names| Matcher::any_of(INSTANCE, &names));
        matchers.iter().cloned().chain(instance).collect()
    });
    merged.collect()
}
