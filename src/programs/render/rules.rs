//! Rule groups as Prometheus' rule files: one file a group, named like it.

use super::{
    Build, Context, File, PROMETHEUS, RenderError,
    cross_target::Groups,
    exemptions::Exemptions,
    limits::rules::RuleLimits,
    parts::Parts,
    spec, thanos,
    thresholds::{Thresholds, link},
    yaml,
};
use promql_parser::parser::value::ValueType;
use serde::Serialize;
use serde_json::Value;
use sha2::{Digest, Sha256};
use std::{collections::BTreeMap, sync::Arc};
use watchkeep_model::{
    Kind, Resource,
    label::{Labels, is_label_name},
    matcher::Matcher,
    promql, re2,
    shard::Spread,
    spec::{Rule, RuleGroup},
};
use watchkeep_scope::Projects;

/// Folder of the rule files, relative to `prometheus.yml`.
pub(super) const DIR: &str = "rules";
/// A list would change `prometheus.yml` with every new group, and a check would need every file.
pub(super) const PATTERN: &str = "rules/*.yml";

#[derive(Serialize)]
struct RuleFile<'a> {
    groups: [Group<'a>; 1],
}

#[derive(Serialize)]
struct Group<'a> {
    name: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    interval: &'a Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    limit: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    query_offset: &'a Option<String>,
    #[serde(skip_serializing_if = "Labels::is_empty")]
    labels: Labels,
    rules: Vec<Rule>,
}

/// Which rules of a group are wanted.
#[derive(Debug, Clone, Copy)]
pub(super) enum Which<'a> {
    /// The enabled rules, with thresholds, exemptions and limits applied.
    Enabled(&'a Thresholds, &'a RuleLimits),
    /// All rules, disabled ones too, and without thresholds. For rule tests.
    All,
}

/// The program that evaluates a group.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Evaluator {
    Prometheus,
    ThanosRule,
}

struct RuleFiles {
    inputs: Inputs,
    thresholds: Arc<Thresholds>,
    exemptions: Arc<Exemptions>,
    files: Parts<(Evaluator, (String, File))>,
}

/// The inputs of rule files other than declared objects.
#[derive(PartialEq)]
struct Inputs {
    version: (u32, u32),
    /// The cluster's name, if `cluster` is not an external label.
    cluster: Option<String>,
    is_sharded: bool,
    limits: RuleLimits,
}

/// Relative path → file, for the groups of one evaluator.
pub(super) fn files(
    context: &Context<'_>,
    evaluator: Evaluator,
) -> Result<BTreeMap<String, File>, RenderError> {
    let state = context.state;
    let build = context.facts.builds.get(PROMETHEUS.build);
    let version = build.map(Build::minor_version).unwrap_or_default();
    let limits = RuleLimits::of(state);
    let inputs = || Inputs {
        version,
        cluster: thanos::has_own_labels(context).then(|| state.meta.name.clone()),
        is_sharded: Spread::of(state).scraping() > 1,
        limits: limits.clone(),
    };
    let render = |outdated: Option<&RuleFiles>| {
        let outdated = outdated.filter(|it| it.inputs == inputs());
        let thresholds = Thresholds::cached(state);
        let elsewhere = Groups::evaluated(state);
        let exemptions = Exemptions::of(state);
        let evaluator = |group: &Resource| match elsewhere.contains(group.name.as_str()) {
            true => Evaluator::ThanosRule,
            false => Evaluator::Prometheus,
        };
        let has_same_thresholds = |group: &Resource, old: &Arc<Thresholds>| {
            Arc::ptr_eq(old, &thresholds)
                || !(old.may_change(group) || thresholds.may_change(group))
        };
        let is_valid = |group: &Resource, (before, _): &(Evaluator, _)| {
            *before == evaluator(group)
                && outdated.is_some_and(|it| has_same_thresholds(group, &it.thresholds))
                && outdated.is_some_and(|it| it.exemptions.agrees(&exemptions, group.name.as_str()))
        };
        let files =
            Parts::of(state, Kind::RuleGroup, outdated.map(|it| &it.files), is_valid, |group| {
                // Every version of Thanos reads the format of Prometheus 2.
                let version =
                    if evaluator(group) == Evaluator::ThanosRule { (2, 0) } else { version };
                Ok((
                    evaluator(group),
                    file(context, group, version, Which::Enabled(&thresholds, &limits))?,
                ))
            })?;
        Ok(RuleFiles { inputs: inputs(), thresholds, exemptions, files })
    };
    let kinds = [&Exemptions::SOURCES[..], &Thresholds::SOURCES, &[Kind::Settings]].concat();
    let all = state.cached_if(&kinds, |it: &RuleFiles| it.inputs == inputs(), render)?;
    Ok(all.files.iter().filter(|it| it.0 == evaluator).map(|it| it.1.clone()).collect())
}

/// The project's dimension labels go on the group, where a rule of the same group could not
/// leave them out; before 3.0 groups had no labels and each rule gets them.
///
/// They stay also where the results have them already, although Prometheus expands each as a template for every alert.
/// `project` decides who sees a rule in Prometheus' API, and a rule whose labels change starts its `for` again.
pub(super) fn file(
    context: &Context<'_>,
    resource: &Resource,
    version: (u32, u32),
    which: Which<'_>,
) -> Result<(String, File), RenderError> {
    let mut group: RuleGroup = spec(resource).cloned()?;
    let is_test = matches!(which, Which::All);
    group.rules.retain(|rule| !rule.disabled || is_test);
    let dimensions = context.state.project_labels(&group.project);
    if !dimensions.is_empty() && !group.read_all_projects {
        group.rules.iter_mut().for_each(|rule| repair_joins(rule, &group.project, &dimensions));
    }
    if let Which::Enabled(thresholds, limits) = which {
        thresholds.apply(context.state, &mut group);
        Exemptions::of(context.state).apply(resource.name.as_str(), &mut group);
        limits.apply(resource, &mut group);
    }
    for rule in &mut group.rules {
        // Our own field, which Prometheus does not know.
        rule.disabled = false;
        if !is_test && thanos::has_own_labels(context) {
            for text in rule.labels.values_mut().chain(rule.annotations.values_mut()) {
                *text = thanos::with_cluster(text, &context.state.meta.name);
            }
        }
    }
    if group.read_all_projects {
        group
            .rules
            .iter_mut()
            .for_each(|rule| label_own_results(rule, &group.project, &dimensions));
    } else {
        group.labels.extend(dimensions);
    }
    if is_test {
        group.rules.iter_mut().for_each(|rule| select_test_series(rule, &group.project));
    } else if group.project.is_empty() || group.read_all_projects {
        group.rules.iter_mut().for_each(|rule| drop_duplicate_alerts(rule, &group.labels));
    }
    if version < (3, 0) {
        for rule in &mut group.rules {
            let mut labels = group.labels.clone();
            labels.append(&mut rule.labels);
            rule.labels = labels;
        }
        group.labels.clear();
    }
    let path = format!("{DIR}/{}.yml", file_stem(resource.name.as_str()));
    let document = RuleFile {
        groups: [Group {
            name: resource.name.as_str(),
            interval: &group.interval,
            limit: group.limit,
            query_offset: &group.query_offset,
            labels: group.labels,
            rules: group.rules,
        }],
    };
    let bytes = yaml::file(&path, &document)?;
    Ok((path, File::new(bytes, Some(resource.key()))))
}

/// Makes joins ignore the project's labels: all its series have the same values there, and aggregations drop them.
fn repair_joins(rule: &mut Rule, project: &str, dimensions: &Labels) {
    // Without parentheses nothing drops a label. A group that an earlier release stored may read other projects.
    let is_own = |it: &promql_parser::label::Matcher| {
        it.name == "project"
            && !it.is_match("")
            && [project, &re2::quote(project)].contains(&it.value.as_str())
    };
    let is_confined = || {
        let selectors = promql::read(&rule.expr).map(|it| promql::selectors(&it));
        selectors.is_ok_and(|all| all.iter().all(|it| it.matchers.matchers.iter().any(is_own)))
    };
    if rule.expr.contains('(') && is_confined() {
        let names: Vec<&str> = dimensions.keys().map(String::as_str).collect();
        if let Some(expr) = promql::ignoring_in_joins(&rule.expr, &names) {
            rule.expr = expr;
        }
    }
}

/// Puts a project's labels on results of that project or of none; those of another project keep
/// theirs. It is done in the expression, since the labels of recording rules are no templates.
fn label_own_results(rule: &mut Rule, project: &str, dimensions: &Labels) {
    if promql::read(&rule.expr).is_ok_and(|tree| tree.value_type() == ValueType::Scalar) {
        rule.labels.extend(dimensions.clone());
        return;
    }
    let own = Value::from(format!("{}|", re2::quote(project)));
    for (name, value) in dimensions {
        let value = Value::from(value.replace('$', "$$"));
        // The line break ends a comment at the end of the expression.
        rule.expr =
            format!("label_replace({}\n, \"{name}\", {value}, \"project\", {own})", rule.expr);
    }
}

/// Prometheus fails a whole rule if two results differ only in labels that the rule overwrites, so any project could
/// switch off a shared rule with two series. `topk` keeps one of them, and changes no label or value of any result.
fn drop_duplicate_alerts(rule: &mut Rule, of_group: &Labels) {
    let has_series =
        || promql::read(&rule.expr).is_ok_and(|it| it.value_type() == ValueType::Vector);
    if rule.alert.is_none() || !has_series() {
        return;
    }
    let mut labels = of_group.clone();
    labels.extend(rule.labels.clone());
    // A template may give each result a value of its own.
    labels.retain(|name, value| is_label_name(name) && !value.contains("{{"));
    rule.expr = link::one_for_each_alert(&rule.expr, labels.keys());
}

/// Input series of a test that name no project count as those of the group's project.
fn select_test_series(rule: &mut Rule, project: &str) {
    let Some(own) = Projects::only([project]).matcher() else { return };
    let or_none = Matcher::new(&own.name, own.op, format!("{}|", own.value));
    rule.expr = rule.expr.replace(&own.to_string(), &or_none.to_string());
}

/// A resource name as part of a file name. Names may be as long as a whole file name may be, and
/// a suffix and a temporary name must fit too; long ones are cut and told apart by their hash.
pub(super) fn file_stem(name: &str) -> String {
    const LONGEST: usize = 120;
    if name.len() <= LONGEST {
        return name.to_owned();
    }
    let hash = data_encoding::HEXLOWER.encode(&Sha256::digest(name)[..8]);
    let head: String = name.chars().take(LONGEST - 17).collect();
    format!("{head}-{hash}")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{fixture, render, rule_test};
    use serde_json::json;
    use watchkeep_model::NodeId;

    #[test]
    fn a_disabled_rule_is_not_run_and_a_test_of_it_still_tests_it() {
        let mut state = fixture::cluster(1);
        fixture::shop(&mut state);
        let rules = json!([{"alert": "Resting", "expr": "up == 0", "disabled": true},
                           {"alert": "Running", "expr": "up == 0", "disabled": false}]);
        fixture::put(&mut state, Kind::RuleGroup, "web", json!({"project": "web", "rules": rules}));
        let rendered = render(&state, NodeId(1), &fixture::facts()).unwrap();
        let text = |file: &File| String::from_utf8(file.bytes.to_vec()).unwrap();
        let run = text(&rendered.components["prometheus"].files["rules/web.yml"]);
        assert!(
            run.contains("alert: Running") && !run.contains("Resting") && !run.contains("disabled")
        );
        let test = serde_json::from_value(json!({"rule_groups": ["web"], "tests": [{}]})).unwrap();
        let trial = rule_test(&state, NodeId(1), &fixture::facts(), &test).unwrap().unwrap();
        let tested = text(&trial.files["rules/web.yml"]);
        assert!(tested.contains("alert: Resting") && !tested.contains("disabled"));
    }

    #[test]
    fn joins_of_a_confined_rule_ignore_the_labels_of_its_project() {
        let mut state = fixture::cluster(1);
        fixture::put(&mut state, Kind::Project, "web", json!({"environment": "live"}));
        let rules = json!([{"record": "confined", "expr": r#"a{project=~"web"} / sum(a{project="web"})"#},
                           {"record": "earlier", "expr": "b / sum(b)"}]);
        fixture::put(&mut state, Kind::RuleGroup, "web", json!({"project": "web", "rules": rules}));
        let rendered = render(&state, NodeId(1), &fixture::facts()).unwrap();
        let text = String::from_utf8_lossy(
            &rendered.components["prometheus"].files["rules/web.yml"].bytes,
        );
        assert!(
            text.contains("/ ignoring (environment, project) sum(a") && text.contains("b / sum(b)"),
            "{text}"
        );
    }

    #[test]
    fn long_names_are_cut_to_different_file_names() {
        let name = |last: &str| format!("{}{last}", "x".repeat(252));
        assert_eq!(file_stem("web"), "web");
        assert_eq!(file_stem(&name("a")).len(), 120);
        assert_ne!(file_stem(&name("a")), file_stem(&name("b")));
    }
}
