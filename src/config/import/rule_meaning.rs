//! Rewrites imported rules, so that they compute in the cluster what they computed before.

mod expressions;
mod old_targets;
mod same;
mod templates;
#[cfg(test)]
mod tests;

pub(crate) use old_targets::OldTargets;
pub use same::{differing_labels, is_same_expression};

use super::set_up::{PROJECT, SetUp};
use expressions::{extend_inner_subqueries, for_prometheus_3};
use promql_parser::{
    label::{MatchOp, Matcher},
    parser::{Expr, VectorSelector, token},
};
use serde_json::{Map, Value, json};
use std::collections::BTreeSet;
use watchkeep_admission::rules::confinement::{confine_expressions, reads_other_projects};
use watchkeep_model::{
    label::Labels,
    monitor::OWN_JOB,
    promql::{self, edited, selector_mut},
};

/// How the metrics of monitoring programs begin.
const OF_PROGRAMS: [&str; 3] = ["alertmanager_", "prometheus_", "watchkeep_"];

/// What the rules of a file could rely on.
#[derive(Debug, Clone, Default)]
pub(crate) struct RuleContext {
    pub(crate) set_up: SetUp,
    pub(crate) is_prometheus_2: bool,
    /// `None` without a `prometheus.yml`.
    pub(crate) external_labels: Option<Labels>,
    pub(crate) old_targets: OldTargets,
}

/// What the plan says about a rule.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Change {
    Label,
    Prometheus3,
    ExternalLabel,
    ReadOldSystem,
    DependedOnOldSystem,
    MissesProjectLabel,
    InnerSubquery,
    QueryInText,
    UnknownExternalLabel,
    Disabled,
}

impl Change {
    pub(crate) const fn keeps_meaning(self) -> bool {
        matches!(self, Self::Label | Self::Prometheus3 | Self::ExternalLabel | Self::ReadOldSystem)
    }

    pub(crate) const fn text(self) -> &'static str {
        match self {
            Self::Label => {
                "Watchkeep sets `project` and the project's other labels, so those of metrics and targets are now `exported_…` or `target_project`"
            }
            Self::Prometheus3 => {
                "rewritten to match the same buckets and samples in Prometheus 3 as in Prometheus 2"
            }
            Self::ExternalLabel => "the values of external labels are written into the texts",
            Self::ReadOldSystem => {
                "no longer covers the old monitoring system, which is not scraped"
            }
            Self::DependedOnOldSystem => {
                "not the same: its result depends on the old monitoring system, which is not scraped; adjust or delete it"
            }
            Self::MissesProjectLabel => {
                "not the same: it reads `project`, which is `exported_project` in some metrics and `target_project` in some targets; check which one it means"
            }
            Self::InnerSubquery => {
                "not quite the same: an inner subquery is 1 ms longer, to keep its first point in Prometheus 3, so `delta` and `increase` of it are slightly larger"
            }
            Self::QueryInText => {
                "not the same: `query` in its texts reads all projects; check the labels that it selects"
            }
            Self::UnknownExternalLabel => {
                "not the same: the texts use `$externalLabels`, which has other values in the cluster"
            }
            Self::Disabled => {
                "imported as disabled: it would fire for ever without the old monitoring system, and Watchkeep has \
                 alerts for its own programs"
            }
        }
    }
}

impl RuleContext {
    /// Rewrites the spec of a group that will belong to `project`, or to none if that is empty.
    /// Returns the name and the changes of each rule.
    pub(crate) fn apply(
        &self,
        group: &mut Map<String, Value>,
        project: &str,
    ) -> Vec<(String, Vec<Change>)> {
        self.rewrite_label_names(group.get_mut("labels"));
        let recorded =
            rules(group).filter_map(|rule| Some(rule["record"].as_str()?.to_owned())).collect();
        let rewrite = |rule: &mut Value| {
            let name =
                rule["alert"].as_str().or(rule["record"].as_str()).unwrap_or_default().to_owned();
            (name, self.rewrite(rule, &recorded))
        };
        let changes = rules(group).map(rewrite).collect();
        self.confine(group, project);
        changes
    }

    /// Returns whether a label was renamed. Prometheus has always overwritten `alertname`.
    fn rewrite_label_names(&self, labels: Option<&mut Value>) -> bool {
        labels.and_then(Value::as_object_mut).is_some_and(|labels| {
            labels.remove("alertname");
            self.set_up.rename_keys(labels)
        })
    }

    fn rewrite(&self, rule: &mut Value, recorded: &BTreeSet<String>) -> Vec<Change> {
        let expression = rule["expr"].as_str().unwrap_or_default();
        let mut changes = Vec::from_iter(self.old_targets.effect_on(expression));
        changes.extend(self.misses_project_label(expression).then_some(Change::MissesProjectLabel));
        if changes.contains(&Change::Disabled) {
            rule["disabled"] = true.into();
        }
        if edit(rule, &mut |node| self.set_up.rename_in(node))
            | self.rewrite_label_names(rule.get_mut("labels"))
        {
            changes.push(Change::Label);
        }
        if self.is_prometheus_2 && edit(rule, &mut |node| for_prometheus_3(node, recorded)) {
            changes.push(Change::Prometheus3);
        }
        if self.is_prometheus_2 && edit(rule, &mut extend_inner_subqueries) {
            changes.push(Change::InnerSubquery);
        }
        let fields = rule.as_object_mut().into_iter().flatten();
        let texts = fields.filter_map(|(_, value)| value.as_object_mut()).flat_map(Map::values_mut);
        for text in texts {
            if let Value::String(text) = text {
                changes.extend(self.rewrite_template(text));
            }
        }
        changes
    }

    /// Admission confines the group of a single project. Any other one gets its matchers here.
    fn confine(&self, group: &mut Map<String, Value>, project: &str) {
        let Some(matcher) = self.set_up.matcher() else {
            if project.is_empty() {
                rules(group).for_each(|rule| _ = edit(rule, &mut without_own_programs));
            }
            return;
        };
        if self.set_up.projects.len() == 1 && !project.is_empty() {
            let mut spec = json!({"project": project, "rules": group["rules"]});
            confine_expressions(&mut spec);
            if !reads_other_projects(&spec) {
                return;
            }
        }
        let op = if matcher.op.is_regex() { token::T_EQL_REGEX } else { token::T_EQL };
        let matcher = Matcher::new_matcher(op, matcher.name, matcher.value).ok();
        let added: Vec<&str> =
            self.set_up.renamed.keys().map(String::as_str).chain([PROJECT]).collect();
        for rule in rules(group) {
            edit(rule, &mut |node| {
                selector_mut(node)
                    .into_iter()
                    .for_each(|it| it.matchers.matchers.extend(matcher.clone()));
            });
            if let Some(expr) =
                rule["expr"].as_str().and_then(|it| promql::ignoring_in_joins(it, &added))
            {
                rule["expr"] = expr.into();
            }
        }
        if !project.is_empty() {
            group.insert("read_all_projects".to_owned(), true.into());
        }
    }

    /// Whether the expression reads a label `project` that some series have under another name.
    fn misses_project_label(&self, expression: &str) -> bool {
        let SetUp { projects, renamed, has_two_project_labels, .. } = &self.set_up;
        if *has_two_project_labels {
            return count_word(expression, PROJECT) > 0;
        }
        let is_other =
            |it: &Matcher| it.name == PROJECT && !projects.iter().any(|name| it.is_match(name));
        let selectors =
            promql::read(expression).map(|it| promql::selectors(&it)).unwrap_or_default();
        !projects.is_empty()
            && !renamed.contains_key(PROJECT)
            && selectors.iter().flat_map(|it| &it.matchers.matchers).any(is_other)
    }
}

fn rules(group: &mut Map<String, Value>) -> impl Iterator<Item = &mut Value> {
    group.get_mut("rules").and_then(Value::as_array_mut).into_iter().flatten()
}

/// Returns whether the rule's expression has changed.
pub(crate) fn edit(rule: &mut Value, change: &mut dyn FnMut(&mut Expr)) -> bool {
    let expr = rule["expr"].as_str().and_then(|expr| edited(expr, change));
    expr.map(|expr| rule["expr"] = expr.into()).is_some()
}

fn count_word(expression: &str, word: &str) -> usize {
    expression.split(|c: char| !c.is_alphanumeric() && c != '_').filter(|it| *it == word).count()
}

fn is_of_programs(selector: &VectorSelector) -> bool {
    selector.name.as_ref().is_some_and(|name| OF_PROGRAMS.iter().any(|it| name.starts_with(it)))
}

/// A rule for all projects would also read the nodes' machines and programs, which share their `instance`.
fn without_own_programs(node: &mut Expr) {
    let Some(selector) = selector_mut(node).filter(|it| !is_of_programs(it)) else { return };
    let matchers = &mut selector.matchers.matchers;
    let decides = |it: &Matcher| match it.name.as_str() {
        "job" => it.op == MatchOp::Equal || !it.is_match(OWN_JOB),
        name => name == PROJECT && !it.is_match(""),
    };
    if !matchers.iter().any(decides) {
        matchers.push(Matcher::new(MatchOp::NotEqual, "job", OWN_JOB));
    }
}
