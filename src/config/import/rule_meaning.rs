//! Rewrites imported rules, so that they compute in the cluster what they computed before.

use super::{
    prometheus::OldSelf,
    set_up::{PROJECT, SetUp},
};
use promql_parser::{
    label::{MatchOp, Matcher},
    parser::{Expr, LabelModifier, VectorMatchCardinality, VectorSelector, token},
};
use serde_json::{Map, Value, json};
use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};
use watchkeep_admission::rules::confinement::{confine_expressions, reads_other_projects};
use watchkeep_model::{
    label::{Labels, exported, normalised_bound},
    monitor::OWN_JOB,
    promql::{self, edited, selector_mut},
    re2,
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
    pub(crate) old_self: OldSelf,
}

/// Why a rule is not imported as it was written.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Change {
    Label,
    Prometheus3,
    ExternalLabel,
    UnknownExternalLabel,
    Disabled,
}

impl Change {
    pub(crate) const fn text(self) -> &'static str {
        match self {
            Self::Label => {
                "Watchkeep sets `project` and the project's other labels, so a metric's own is now `exported_…`, and a target's `target_…`"
            }
            Self::Prometheus3 => {
                "rewritten to match the same buckets and samples in Prometheus 3 as in Prometheus 2"
            }
            Self::ExternalLabel => "the values of external labels are written into the texts",
            Self::UnknownExternalLabel => {
                "the texts use `$externalLabels`, which has other values in the cluster"
            }
            Self::Disabled => {
                "imported as disabled: it would fire for ever without the old monitoring system, and Watchkeep has \
                 alerts for its own programs"
            }
        }
    }
}

/// The names of the rules with each change.
pub(crate) type Changes = BTreeMap<Change, BTreeSet<String>>;

impl RuleContext {
    /// Rewrites the spec of a group that will belong to `project`, or to none if that is empty.
    pub(crate) fn apply(
        &self,
        group: &mut Map<String, Value>,
        project: &str,
        changes: &mut Changes,
    ) {
        if let Some(Value::Object(labels)) = group.get_mut("labels") {
            self.rename_keys(labels);
        }
        let recorded =
            rules(group).filter_map(|rule| Some(rule["record"].as_str()?.to_owned())).collect();
        for rule in rules(group) {
            let name =
                rule["alert"].as_str().or(rule["record"].as_str()).unwrap_or_default().to_owned();
            for change in self.rewrite(rule, &recorded) {
                changes.entry(change).or_default().insert(name.clone());
            }
        }
        self.confine(group, project);
    }

    fn rewrite(&self, rule: &mut Value, recorded: &BTreeSet<String>) -> Vec<Change> {
        let mut changes = Vec::new();
        if self.expects_old_self(rule["expr"].as_str().unwrap_or_default()) {
            rule["disabled"] = true.into();
            changes.push(Change::Disabled);
        }
        if edit(rule, &mut |node| self.rename_in(node)) {
            changes.push(Change::Label);
        }
        if self.is_prometheus_2 && edit(rule, &mut |node| for_prometheus_3(node, recorded)) {
            changes.push(Change::Prometheus3);
        }
        if let Some(Value::Object(labels)) = rule.get_mut("labels") {
            changes.extend(self.rename_keys(labels).then_some(Change::Label));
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

    /// Whether the expression reports the absence of the old Prometheus or Alertmanager.
    fn expects_old_self(&self, expression: &str) -> bool {
        let mut is_found = false;
        _ = edited(expression, &mut |node| {
            if matches!(node, Expr::Call(call) if call.func.name.starts_with("absent")) {
                let selectors = promql::selectors(node);
                is_found |=
                    !selectors.is_empty() && selectors.iter().all(|it| self.is_of_old_self(it));
            }
        });
        is_found
    }

    fn is_of_old_self(&self, selector: &VectorSelector) -> bool {
        let OldSelf { addresses, jobs, other_jobs } = &self.old_self;
        let matcher = |name: &str| selector.matchers.matchers.iter().find(|it| it.name == name);
        let matches = |matcher: &Matcher, values: &BTreeSet<String>| {
            values.iter().any(|it| matcher.is_match(it))
        };
        match (matcher("instance").filter(|it| it.op == MatchOp::Equal), matcher("job")) {
            (Some(instance), _) => addresses.contains(&instance.value),
            (None, Some(job)) => matches(job, jobs) && !matches(job, other_jobs),
            (None, None) => !addresses.is_empty() && is_of_programs(selector),
        }
    }

    /// With `honor_labels`, a metric's own `project` is not kept apart if it is the name of the project.
    fn accept_own_project(&self, node: &mut Expr) {
        let name = exported(PROJECT);
        let is_home = |it: &&mut Matcher| {
            it.name == PROJECT
                && it.op == MatchOp::Equal
                && Some(&it.value) == self.set_up.home.as_ref()
        };
        let matchers = selector_mut(node).into_iter().flat_map(|it| &mut it.matchers.matchers);
        for matcher in
            matchers.filter(is_home).filter(|_| self.set_up.renamed.get(PROJECT) == Some(&name))
        {
            if let Ok(or_none) = Matcher::new_matcher(
                token::T_EQL_REGEX,
                name.clone(),
                format!("{}|", re2::quote(&matcher.value)),
            ) {
                *matcher = or_none;
            }
        }
    }

    fn rename_in(&self, node: &mut Expr) {
        self.accept_own_project(node);
        let names: Vec<&mut String> = match node {
            Expr::Aggregate(aggregate) => {
                let of_count_values = aggregate.param.as_deref_mut().and_then(literal);
                aggregate.modifier.iter_mut().flat_map(listed).chain(of_count_values).collect()
            }
            Expr::Binary(binary) => {
                let Some(modifier) = &mut binary.modifier else { return };
                let taken = match &mut modifier.card {
                    VectorMatchCardinality::ManyToOne(it)
                    | VectorMatchCardinality::OneToMany(it) => &mut it.labels[..],
                    _ => &mut [],
                };
                modifier.matching.iter_mut().flat_map(listed).chain(taken).collect()
            }
            Expr::Call(call) => {
                // The other arguments are series, a replacement or separator, and a pattern.
                let is_join = call.func.name == "label_join";
                let arguments = call.args.args.iter_mut().enumerate();
                let labels =
                    arguments.filter(|(at, _)| [1, 3].contains(at) || (is_join && *at > 3));
                labels.filter_map(|(_, it)| literal(it)).collect()
            }
            _ => selector_mut(node)
                .into_iter()
                .flat_map(|it| &mut it.matchers.matchers)
                .map(|it| &mut it.name)
                .collect(),
        };
        names.into_iter().for_each(|name| self.set_up.rename(name));
    }

    /// Returns whether a label was renamed. Prometheus has always overwritten `alertname`.
    fn rename_keys(&self, labels: &mut Map<String, Value>) -> bool {
        labels.remove("alertname");
        let is_renamed = self.set_up.renamed.keys().any(|name| labels.contains_key(name));
        for (mut name, value) in std::mem::take(labels) {
            self.set_up.rename(&mut name);
            labels.insert(name, value);
        }
        is_renamed
    }

    fn rewrite_template(&self, text: &mut String) -> Vec<Change> {
        let mut changes = Vec::new();
        let renamed = |map: &str, name: &str| {
            let mut name = name.to_owned();
            self.set_up.rename(&mut name);
            format!("{map}{name}")
        };
        if replace_fields(text, &["$labels.", ".Labels.", "$labels \""], &renamed) {
            changes.push(Change::Label);
        }
        if let Some(labels) = &self.external_labels {
            let value = |_: &str, name: &str| {
                json!(labels.get(name).map_or("", String::as_str)).to_string()
            };
            if replace_fields(
                text,
                &["$externalLabels.", "$.ExternalLabels.", ".ExternalLabels."],
                &value,
            ) {
                changes.push(Change::ExternalLabel);
            }
        }
        changes.extend(text.contains("xternalLabels").then_some(Change::UnknownExternalLabel));
        changes
    }
}

fn rules(group: &mut Map<String, Value>) -> impl Iterator<Item = &mut Value> {
    group.get_mut("rules").and_then(Value::as_array_mut).into_iter().flatten()
}

/// Returns whether the rule's expression has changed.
fn edit(rule: &mut Value, change: &mut dyn FnMut(&mut Expr)) -> bool {
    let expr = rule["expr"].as_str().and_then(|expr| edited(expr, change));
    expr.map(|expr| rule["expr"] = expr.into()).is_some()
}

fn listed(modifier: &mut LabelModifier) -> &mut [String] {
    let (LabelModifier::Include(it) | LabelModifier::Exclude(it)) = modifier;
    &mut it.labels
}

const fn literal(node: &mut Expr) -> Option<&mut String> {
    if let Expr::StringLiteral(it) = node { Some(&mut it.val) } else { None }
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

/// Prometheus 3 stores `le="1"` as `1.0`, and its ranges leave out a sample at their very start. Only series that the
/// same group records have one there.
fn for_prometheus_3(node: &mut Expr, recorded: &BTreeSet<String>) {
    if let Expr::MatrixSelector(matrix) = node
        && matrix.vs.name.as_ref().is_some_and(|name| recorded.contains(name))
    {
        matrix.range += Duration::from_millis(1);
    }
    let matchers = selector_mut(node).into_iter().flat_map(|it| &mut it.matchers.matchers);
    for matcher in matchers.filter(|it| ["le", "quantile"].contains(&it.name.as_str())) {
        let (name, value) = (&matcher.name, &matcher.value);
        let pattern = match matcher.op {
            MatchOp::Re(_) | MatchOp::NotRe(_) => {
                Some(format!(r"(?:{value})(\.0)?")).filter(|_| !value.is_empty())
            }
            _ => normalised_bound(name, value)
                .map(|new| format!("{}|{}", re2::quote(value), re2::quote(&new))),
        };
        let is_positive = matches!(matcher.op, MatchOp::Equal | MatchOp::Re(_));
        let op = if is_positive { token::T_EQL_REGEX } else { token::T_NEQ_REGEX };
        if let Some(Ok(both)) = pattern.map(|it| Matcher::new_matcher(op, name.clone(), it)) {
            *matcher = both;
        }
    }
}

/// Replaces each `MAPname` in the actions of a template by `new(MAP, name)`. Returns whether the text has changed.
fn replace_fields(text: &mut String, maps: &[&str], new: &dyn Fn(&str, &str) -> String) -> bool {
    let (mut result, mut rest, mut is_in_action) = (String::new(), text.as_str(), false);
    while let Some(first) = rest.chars().next() {
        is_in_action = rest.starts_with("{{") || (is_in_action && !rest.starts_with("}}"));
        if let Some(map) = maps.iter().find(|map| is_in_action && rest.starts_with(**map)) {
            let field = &rest[map.len()..];
            let end = field.find(|c: char| !c.is_alphanumeric() && c != '_').unwrap_or(field.len());
            result.push_str(&new(map, &field[..end]));
            rest = &field[end..];
        } else {
            result.push(first);
            rest = &rest[first.len_utf8()..];
        }
    }
    result != std::mem::replace(text, result.clone())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn set(names: &[&str]) -> BTreeSet<String> {
        names.iter().map(|it| (*it).to_owned()).collect()
    }

    fn context(projects: &[&str]) -> RuleContext {
        RuleContext {
            set_up: SetUp {
                home: Some("site".into()),
                projects: set(projects),
                renamed: [("project".into(), "exported_project".into())].into(),
            },
            is_prometheus_2: true,
            external_labels: Some(Labels::from([("dc".into(), "a\"b".into())])),
            old_self: OldSelf {
                addresses: set(&["localhost:9090"]),
                jobs: set(&["prom"]),
                other_jobs: set(&["proxy"]),
            },
        }
    }

    fn applied(context: &RuleContext, project: &str, rule: &Value) -> Value {
        let mut group = json!({"rules": [rule, {"record": "r", "expr": "1"}]});
        context.apply(group.as_object_mut().unwrap(), project, &mut Changes::new());
        group
    }

    #[test]
    fn expressions_keep_their_meaning() {
        for (old, new) in [
            (
                r#"sum by (project) (a{project="x"}) * on (project) group_left () b"#,
                r#"sum by (exported_project) (a{exported_project="x"}) * on (exported_project) group_left () b"#,
            ),
            (
                r#"label_replace(project, "project", "project", "project", "project")"#,
                r#"label_replace(project, "exported_project", "project", "exported_project", "project")"#,
            ),
            (r#"a{le="1"} / a{le="+Inf"}"#, r#"a{le=~"1|1\\.0"} / a{le="+Inf"}"#),
            (r#"a{quantile!~"0|1"}"#, r#"a{quantile!~"(?:0|1)(\\.0)?"}"#),
            (r#"a{project="site"}"#, r#"a{exported_project=~"site|"}"#),
            ("delta(r[1m]) + delta(a[1m])", "delta(r[1m1ms]) + delta(a[1m])"),
            ("a  >  1 # as written", "a  >  1 # as written"),
        ] {
            let group = applied(&context(&["site"]), "site", &json!({"alert": "A", "expr": old}));
            assert_eq!(group["rules"][0]["expr"], new);
            assert_eq!(group.get("read_all_projects"), None);
        }
    }

    #[test]
    fn templates_keep_their_values() {
        let text = r#"$labels.project {{ $labels.project }} {{ .Labels.projects }} {{ $externalLabels.dc }}{{ $externalLabels.x }}"#;
        let rule = json!({"alert": "A", "expr": "a", "labels": {"project": "x", "alertname": "B"}, "annotations": {"a": text}});
        let rule = &applied(&context(&["site"]), "site", &rule)["rules"][0];
        assert_eq!(rule["labels"], json!({"exported_project": "x"}));
        let expected = r#"$labels.project {{ $labels.exported_project }} {{ .Labels.projects }} {{ "a\"b" }}{{ "" }}"#;
        assert_eq!(rule["annotations"]["a"], expected);
    }

    #[test]
    fn only_rules_that_miss_the_old_system_are_disabled() {
        let is_disabled = |expr: &str| context(&["site"]).expects_old_self(expr);
        for expr in [
            r#"absent(up{job="prom"} == 1)"#,
            r#"absent(up{instance="localhost:9090"})"#,
            "absent_over_time(prometheus_ready[5m])",
        ] {
            assert!(is_disabled(expr), "{expr}");
        }
        for expr in [
            r#"up{job="prom"} == 0"#,
            r#"absent(up{job=~"pro.*"})"#,
            "absent(up)",
            r#"absent(up{job="x"})"#,
        ] {
            assert!(!is_disabled(expr), "{expr}");
        }
    }

    #[test]
    fn a_group_that_admission_cannot_confine_gets_its_matchers() {
        let rule = json!({"alert": "A", "expr": "a / sum(a)"});
        let of_two = applied(&context(&["lab", "site"]), "site", &rule);
        assert_eq!(of_two["read_all_projects"], true);
        assert_eq!(
            of_two["rules"][0]["expr"],
            r#"a{project=~"lab|site"} / ignoring (project) sum(a{project=~"lab|site"})"#
        );
        let queries = json!({"alert": "A", "expr": "a", "annotations": {"a": "{{ query \"b\" }}"}});
        assert_eq!(applied(&context(&["site"]), "site", &queries)["read_all_projects"], true);

        let shared = json!({"alert": "A", "expr": r#"a + b{job="x"} + prometheus_c"#});
        let shared = applied(&RuleContext::default(), "", &shared);
        assert_eq!(
            shared["rules"][0]["expr"],
            r#"a{job!="watchkeep"} + b{job="x"} + prometheus_c"#
        );
    }
}
