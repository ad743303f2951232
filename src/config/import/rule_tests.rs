//! A test file of promtool → a `rule-test` of the groups that its rule files became.

use super::{
    FileKind, ImportOptions,
    form::{Form, get, list, text},
    names,
    prometheus::plain,
    report::FileRead,
    rule_meaning::edit,
    set_up::{PROJECT, SetUp},
};
use promql_parser::parser::{Expr, value::ValueType};
use serde_json::{Map, Value, json};
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_admission::{code::Code, document::raw::Raw};
use watchkeep_model::{Kind, Name, cluster::DeclaredState, label::Labels, promql, re2};

/// `files` has the files that were read before, by their position in the upload.
pub(super) fn read(
    name: &str,
    document: &Raw,
    files: &BTreeMap<usize, FileRead>,
    options: &ImportOptions,
    state: &DeclaredState,
) -> FileRead {
    let mut file = FileRead::new(name, FileKind::Rules, "");
    let mut groups = BTreeSet::<Name>::new();
    let mut context = None;
    for entry in list(document, "rule_files") {
        let pattern = text(entry).unwrap_or_default();
        let named = options.upload.named_by(&pattern, Form::Rules);
        let puts = named.iter().filter_map(|at| files.get(at)).flat_map(|file| &file.puts);
        let found: Vec<_> = puts.map(|put| put.declared.name.clone()).collect();
        if found.is_empty() {
            let message = format!("it tests {pattern}, whose rules are not part of this import");
            file.problem(entry.place.0, Code::MissingReference, message);
            return file;
        }
        groups.extend(found);
        let baseline = named.iter().find_map(|at| files.get(at)?.baseline.rule_files.first());
        context = context.or(baseline.map(|it| &it.context));
    }
    if let Some(order) = list(document, "group_eval_order").first() {
        let message = "group_eval_order is left out: the test evaluates groups by name";
        file.note(order.place.0, message);
    }
    let mut tests: Vec<Value> = list(document, "tests").iter().map(plain).collect();
    let group = groups.first().and_then(|it| state.get(Kind::RuleGroup, it.as_str()));
    let project = group.and_then(|it| it.spec[PROJECT].as_str()).unwrap_or_default();
    // A test that was written for Watchkeep already expects the project.
    if context.is_some() || !(project.is_empty() || json!(tests).to_string().contains(PROJECT)) {
        let set_up = context.map(|it| it.set_up.clone()).unwrap_or_default();
        let rewriter = Rewriter { set_up, project, added: state.project_labels(project) };
        tests.iter_mut().for_each(|test| rewriter.rewrite(test));
    }
    if context.is_some_and(|it| it.is_prometheus_2) {
        let note = "it runs in Prometheus 3, whose ranges leave out a sample at their very start; \
                    if it fails for that, shorten its `interval`";
        file.note(0, note);
    }
    let mut spec = json!({"rule_groups": groups, "tests": tests});
    if let Some(interval) = get(document, "evaluation_interval") {
        spec["evaluation_interval"] = interval.into();
    }
    let is_free = |text: &str| {
        let stored = state.get(Kind::RuleTest, text);
        stored.is_none_or(|stored| stored.spec["rule_groups"] == spec["rule_groups"])
    };
    let name = names::free(&[names::slug(names::stem(name)), "rule-test".to_owned()], is_free);
    file.declare(Kind::RuleTest, name, spec, document.place);
    file
}

/// Gives the series and alerts of a test the labels that they would have in the cluster.
struct Rewriter<'a> {
    set_up: SetUp,
    project: &'a str,
    /// The labels of that project.
    added: Labels,
}

impl Rewriter<'_> {
    fn rewrite(&self, test: &mut Value) {
        // An expected text of `{{ $labels }}` lists all labels of its input series.
        if !test["alert_rule_test"].to_string().contains("map[") {
            each(test, "input_series").for_each(|it| self.series(&mut it["series"]));
        }
        for alert in each(test, "alert_rule_test").flat_map(|it| each(it, "exp_alerts")) {
            let labels = alert["exp_labels"].as_object().cloned().unwrap_or_default();
            alert["exp_labels"] = self.labels(labels).into();
        }
        for query in each(test, "promql_expr_test") {
            edit(query, &mut |node| self.set_up.rename_in(node));
            if let Some(expr) = query["expr"].as_str().and_then(|it| self.labelled_query(it)) {
                query["expr"] = expr.into();
                each(query, "exp_samples").for_each(|it| self.series(&mut it["labels"]));
            }
        }
    }

    fn labels(&self, mut labels: Map<String, Value>) -> Map<String, Value> {
        self.set_up.rename_keys(&mut labels);
        if labels.get(PROJECT).is_none_or(|it| it == self.project) {
            labels.extend(self.added.iter().map(|(name, value)| (name.clone(), json!(value))));
        }
        labels
    }

    /// Rewrites `name{label="value"}`. promtool reports a malformed one.
    fn series(&self, series: &mut Value) {
        let text = series.as_str().unwrap_or_default();
        let (name, matchers) = match promql::read(text) {
            Ok(Expr::VectorSelector(it)) => (it.name.unwrap_or_default(), it.matchers.matchers),
            _ if ["", "{}"].contains(&text) => (String::new(), Vec::new()),
            _ => return,
        };
        let labels =
            self.labels(matchers.into_iter().map(|it| (it.name, json!(it.value))).collect());
        let labels: Vec<_> = labels.iter().map(|(name, value)| format!("{name}={value}")).collect();
        *series = format!("{name}{{{}}}", labels.join(",")).into();
    }

    /// The query with the project's labels on all results, since aggregations drop them. `None` for a scalar.
    fn labelled_query(&self, expr: &str) -> Option<String> {
        let tree = promql::read(expr).ok().filter(|it| it.value_type() == ValueType::Vector)?;
        let mut names: Vec<&str> = self.added.keys().map(String::as_str).collect();
        // With several projects, the old series had that label, too.
        names.retain(|it| *it != PROJECT || self.set_up.projects.len() < 2);
        let expr = promql::ignoring_in_joins(expr, &names).or_else(|| promql::print(&tree).ok())?;
        let own = re2::quote(self.project) + "|";
        Some(self.added.iter().fold(expr, |expr, (name, value)| {
            let value = json!(value.replace('$', "$$"));
            format!("label_replace({expr}, {name:?}, {value}, {PROJECT:?}, {own:?})")
        }))
    }
}

/// The maps in the list `field`.
fn each<'v>(value: &'v mut Value, field: &'static str) -> impl Iterator<Item = &'v mut Value> {
    value
        .get_mut(field)
        .and_then(Value::as_array_mut)
        .into_iter()
        .flatten()
        .filter(|it| it.is_object())
}
