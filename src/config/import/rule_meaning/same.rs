//! Whether a rule that runs in the cluster is what the import and rendering make of a rule of the old Prometheus.

use super::{
    RuleContext, count_word, edit,
    expressions::{FIRST_MOMENT, listed, literal},
};
use crate::set_up::{PROJECT, SetUp};
use promql_parser::{
    label::{MatchOp, Matcher},
    parser::{Expr, LabelModifier, VectorMatchCardinality},
};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use watchkeep_model::{
    label::{DIMENSIONS, Labels, exported, of_target},
    monitor::OWN_JOB,
    promql, re2,
};

/// Takes both as the rules APIs print them. `projects` are those that the old targets have arrived in.
#[must_use]
pub fn is_same_expression(old: &str, new: &str, projects: &BTreeSet<String>) -> bool {
    let bare = |mut rule: Value| {
        edit(&mut rule, &mut |node| remove_additions(node, projects));
        promql::print(&promql::read(rule["expr"].as_str()?).ok()?).ok()
    };
    let Some(found) = bare(json!({"expr": new})) else { return old == new };
    let home = projects.iter().find(|it| new.contains(&format!("=~{:?}", re2::quote(it) + "|")));
    let set_up = SetUp { home: home.cloned(), ..renaming(old, new) };
    [true, false].into_iter().any(|is_prometheus_2| {
        let context =
            RuleContext { set_up: set_up.clone(), is_prometheus_2, ..RuleContext::default() };
        let mut rule = json!({"expr": old});
        context.rewrite(&mut rule, &BTreeSet::new());
        bare(rule).as_ref() == Some(&found)
    })
}

/// The labels of a rule that differ, by their names in the cluster. `external_labels` are those of the old Prometheus.
#[must_use]
pub fn differing_labels(old: &Labels, new: &Labels, external_labels: &Labels) -> Vec<String> {
    let mut rule = json!({"labels": old});
    let context = RuleContext {
        set_up: renaming(&rule.to_string(), &json!(new).to_string()),
        external_labels: Some(external_labels.clone()),
        ..RuleContext::default()
    };
    context.rewrite(&mut rule, &BTreeSet::new());
    let expected: Labels = serde_json::from_value(rule["labels"].take()).unwrap_or_default();
    let added =
        new.keys().filter(|it| !expected.contains_key(*it) && !DIMENSIONS.contains(&it.as_str()));
    let value = |labels: &Labels, name: &str| labels.get(name).cloned().unwrap_or_default();
    expected
        .keys()
        .chain(added)
        .filter(|it| value(&expected, it) != value(new, it))
        .cloned()
        .collect()
}

/// The files decided which labels were renamed. Without them, only the result shows it.
fn renaming(old: &str, new: &str) -> SetUp {
    let renamed = DIMENSIONS.into_iter().filter_map(|name| {
        let mut names = [of_target(name), exported(name)].into_iter();
        Some((name.to_owned(), names.find(|it| count_word(new, it) > count_word(old, it))?))
    });
    SetUp { renamed: renamed.collect(), ..SetUp::default() }
}

/// Removes what depends on the rule's group and project, and not on its text.
fn remove_additions(node: &mut Expr, projects: &BTreeSet<String>) {
    let confines = |it: &Matcher| match it.op {
        MatchOp::Equal | MatchOp::Re(_) => {
            it.name == PROJECT && projects.iter().all(|name| it.is_match(name))
        }
        _ => it.name == "job" && it.value == OWN_JOB,
    };
    if let Some(selector) = promql::selector_mut(node) {
        selector.matchers.matchers.retain(|it| !confines(it));
        selector.matchers.matchers.sort_by_key(promql::print_matcher);
    }
    match node {
        Expr::MatrixSelector(it) if it.range.subsec_millis() == 1 => it.range -= FIRST_MOMENT,
        Expr::Aggregate(it) => _ = remove_ignored_dimensions(&mut it.modifier),
        Expr::Binary(it) => {
            // Prometheus prints no `group_left` behind an empty `ignoring`.
            if let Some(join) = &mut it.modifier
                && remove_ignored_dimensions(&mut join.matching)
            {
                (join.matching, join.card) = (None, VectorMatchCardinality::OneToOne);
            }
        }
        _ => {}
    }
    if let Some(inner) = unwrapped(node) {
        *node = inner;
    }
}

/// Returns whether that leaves an empty list.
fn remove_ignored_dimensions(modifier: &mut Option<LabelModifier>) -> bool {
    let Some(LabelModifier::Exclude(ignored)) = modifier else { return false };
    ignored.labels.retain(|it| !DIMENSIONS.contains(&it.as_str()));
    ignored.labels.is_empty()
}

/// The expression inside the `topk` or `label_replace` that rendering puts around a rule for several projects.
fn unwrapped(node: &mut Expr) -> Option<Expr> {
    match node {
        Expr::Aggregate(it) if it.op.to_string() == "topk" => {
            let is_ours = listed(it.modifier.as_mut()?).first()? == "alertname";
            is_ours.then(|| Expr::clone(&it.expr))
        }
        Expr::Call(it) if it.func.name == "label_replace" => {
            let [inner, _, _, source, pattern] = &mut it.args.args[..] else { return None };
            let is_ours = literal(source)?.as_str() == PROJECT && literal(pattern)?.ends_with('|');
            is_ours.then(|| Expr::clone(inner))
        }
        _ => None,
    }
}
