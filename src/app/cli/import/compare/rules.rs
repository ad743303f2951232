//! Compares the rules of both sides: their definitions, health and alerts, and the series that they read. Pure.

use super::{Difference, series, server::Rule};
use promql_parser::{
    label::Matcher,
    parser::{Expr, value::ValueType},
};
use std::collections::{BTreeSet, HashMap};
use watchkeep_import::{differing_labels, is_same_expression};
use watchkeep_model::{Kind, cluster::DeclaredState, label::Labels, promql, spec};

/// Aggregations whose series depend on the values of the moment, and on the order of equal ones.
const BY_VALUE: [&str; 3] = ["topk", "bottomk", "count_values"];

/// The alerts that a rule of the old server has, or would have if it fired.
pub(super) struct PossibleAlerts {
    pub(super) name: String,
    /// The rule's labels, without templates.
    labels: Labels,
    series: BTreeSet<Labels>,
}

impl PossibleAlerts {
    pub(super) fn new(rule: &Rule, mut series: Vec<Labels>) -> Self {
        let mut labels = rule.labels.clone();
        labels.retain(|_, value| !value.contains("{{"));
        labels.insert("alertname".to_owned(), rule.name.clone());
        series.extend(rule.alerts.iter().map(|it| it.labels.clone()));
        Self { name: rule.name.clone(), labels, series: series.into_iter().collect() }
    }

    pub(super) fn has_label(&self, name: &str) -> bool {
        self.series.iter().chain([&self.labels]).any(|it| it.contains_key(name))
    }

    /// Their labels, and whether they are from `samples`, which stand for series that appear only with a fault.
    pub(super) fn with_samples(&self, samples: &[&Labels]) -> Vec<(Labels, bool)> {
        let all = self.series.iter().map(|it| (it.clone(), false));
        let samples = samples.iter().copied().cloned().chain([Labels::new()]).map(|it| (it, true));
        let mut all: Vec<_> = all.chain(samples).collect();
        all.iter_mut().for_each(|it| it.0.extend(self.labels.clone()));
        all
    }
}

/// For each old rule, the one that it has become: with its name, and as much else in common as any has.
pub(super) fn pair<'a>(
    old: &[Rule],
    new: &'a [Rule],
    projects: &BTreeSet<String>,
) -> Vec<Option<&'a Rule>> {
    let mut by_name: HashMap<&str, Vec<&Rule>> = HashMap::new();
    new.iter().for_each(|rule| by_name.entry(&rule.name).or_default().push(rule));
    let counterpart = |old: &Rule| {
        let candidates = by_name.get_mut(old.name.as_str())?;
        let unlikeness = |new: &&Rule| {
            let lacks_labels = old.labels.iter().any(|(name, it)| new.labels.get(name) != Some(it));
            let differs = !is_same_expression(&old.query, &new.query, projects);
            (differs, lacks_labels, old.duration != new.duration, old.interval != new.interval)
        };
        let best = candidates.iter().enumerate().min_by_key(|(_, it)| unlikeness(it))?.0;
        Some(candidates.remove(best))
    };
    old.iter().map(counterpart).collect()
}

/// Whether a rule of the cluster reads none of these projects: another team may have a rule of the same name.
pub(super) fn is_of_others(
    rule: &Rule,
    project: Option<&str>,
    projects: &BTreeSet<String>,
) -> bool {
    let selectors = promql::read(&rule.query).map(|it| promql::selectors(&it)).unwrap_or_default();
    let excludes =
        |it: &Matcher| it.name == "project" && !projects.iter().any(|project| it.is_match(project));
    !projects.is_empty()
        && (!selectors.is_empty() || project.is_some_and(|it| !projects.contains(it)))
        && selectors.iter().all(|it| it.matchers.matchers.iter().any(excludes))
}

/// The expression, and then the operands of its comparisons that are not numbers. An alert's expression returns nothing
/// while all is well, so only its operands show whether it could fire.
pub(super) fn queries(expression: &str) -> Vec<String> {
    fn collect(expr: &Expr, is_wanted: bool, found: &mut Vec<String>) {
        let text = promql::print(expr)
            .ok()
            .filter(|_| is_wanted && expr.value_type() == ValueType::Vector);
        // In place of a result that is chosen by value, what it is chosen from is compared.
        let is_passed_on = text.as_deref().is_some_and(is_by_value);
        found.extend(text.filter(|_| !is_passed_on));
        match expr {
            Expr::Paren(it) => collect(&it.expr, is_passed_on, found),
            Expr::Aggregate(it) => collect(&it.expr, is_passed_on, found),
            Expr::Call(call) => {
                call.args.args.iter().for_each(|it| collect(it, is_passed_on, found))
            }
            Expr::Binary(it) => {
                for operand in [&it.lhs, &it.rhs] {
                    collect(operand, is_passed_on || it.op.is_comparison_operator(), found);
                }
            }
            _ => {}
        }
    }
    let Ok(expr) = promql::read(expression) else { return vec![expression.to_owned()] };
    let mut found = Vec::new();
    collect(&expr, true, &mut found);
    found
}

fn is_by_value(expression: &str) -> bool {
    promql::tokens(expression)
        .into_iter()
        .any(|(start, end)| BY_VALUE.contains(&&expression[start..end]))
}

/// The differences in what was written, beside those that the import makes.
pub(super) fn of_definition(
    old: &Rule,
    new: &Rule,
    projects: &BTreeSet<String>,
    external_labels: &Labels,
    state: &DeclaredState,
) -> Vec<Difference> {
    let mut found = Vec::new();
    if !is_same_expression(&old.query, &new.query, projects) {
        let thresholds = state.of(Kind::Threshold).filter(|it| {
            it.spec::<spec::Threshold>().is_some_and(|it| {
                it.alert == new.name && it.project.as_ref().is_none_or(|it| projects.contains(it))
            })
        });
        let names: Vec<String> = thresholds.map(|it| it.key().to_string()).collect();
        found.push(match names.is_empty() {
            true => format!("its expression is `{}` instead of `{}`", new.query, old.query),
            false => format!("is changed by {}: delete that until the switch", names.join(", ")),
        });
    }
    for (field, values) in [
        ("for", [old.duration, new.duration]),
        ("keep_firing_for", [old.keep_firing_for, new.keep_firing_for]),
    ] {
        let [old, new] = values.map(Option::unwrap_or_default);
        found.extend((old != new).then(|| format!("`{field}` is {new} s instead of {old} s")));
    }
    if new.interval > old.interval {
        found.push(format!("is evaluated every {} s instead of {} s", new.interval, old.interval));
    }
    if new.limit != old.limit {
        found.push(format!("its group's `limit` is {} instead of {}", new.limit, old.limit));
    }
    let labels = differing_labels(&old.labels, &new.labels, external_labels);
    found.extend((!labels.is_empty()).then(|| format!("has other labels: {}", labels.join(", "))));
    let cause = "the old server runs other files than were imported, or the rule was changed since";
    found.into_iter().map(|what| Difference::new(old.subject(), what, Some(cause.into()))).collect()
}

pub(super) fn of_health(old: &Rule, new: &Rule) -> Option<Difference> {
    let (what, cause) = match (old.health.as_str(), new.health.as_str()) {
        ("unknown", _) | (_, "unknown") => {
            ("has not been evaluated yet".to_owned(), Some(super::TOO_EARLY.to_owned()))
        }
        ("ok", "err") => (format!("fails: {}", new.last_error), None),
        ("err", "ok") => (
            "works, and failed before".to_owned(),
            Some(format!("the old server says: {}", old.last_error)),
        ),
        _ => return None,
    };
    Some(Difference::new(old.subject(), what, cause))
}

/// `is_compared` is false for the old monitoring system's own series.
pub(super) fn of_alerts(
    old: &Rule,
    new: &Rule,
    is_compared: impl Fn(&Labels) -> bool,
) -> Vec<Difference> {
    if is_by_value(&old.query) && old.alerts.len() == new.alerts.len() {
        return Vec::new();
    }
    let has_value = |name: &String| {
        old.labels.get(name).is_some_and(|it| it.contains("$value") || it.contains(".Value"))
    };
    let [old_alerts, new_alerts] = [old, new].map(|rule| {
        let mut alerts = rule.alerts.clone();
        alerts.retain(|it| is_compared(&it.labels));
        alerts
            .iter_mut()
            .for_each(|it| it.labels.retain(|name, _| name != "alertname" && !has_value(name)));
        alerts
    });
    let [old_labels, new_labels] =
        [&old_alerts, &new_alerts].map(|all| all.iter().map(|it| &it.labels).collect::<Vec<_>>());
    let (mut missing, mut extra) = series::unpaired(&old_labels, &new_labels);
    // The cluster has seen an alert for less long, so one that is still pending there is the same.
    for (unpaired, alerts) in [(&mut missing, &old_alerts), (&mut extra, &new_alerts)] {
        unpaired
            .retain(|labels| alerts.iter().any(|it| it.labels == **labels && it.state == "firing"));
    }
    of_unpaired(old, (missing, extra), ["no longer fires for", "fires only in Watchkeep, for"])
}

/// A difference for the series that are missing, and one for those that are new.
pub(super) fn of_unpaired(
    rule: &Rule,
    (missing, extra): (Vec<&Labels>, Vec<&Labels>),
    [lacks, adds]: [&str; 2],
) -> Vec<Difference> {
    let mut found = Vec::new();
    let is_relabelled = !missing.is_empty() && !extra.is_empty();
    for (series, what, has_lost) in [(missing, lacks, true), (extra, adds, false)] {
        if !series.is_empty() {
            let changed =
                is_relabelled.then(|| "the labels of a target or metric have changed".to_owned());
            let cause = changed.or_else(|| cause(&rule.query, has_lost));
            let mut difference = Difference::new(rule.subject(), what, cause);
            difference.series.extend(series.into_iter().cloned());
            found.push(difference);
        }
    }
    found
}

/// Why the same expression returns fewer series than before, or more.
pub(super) fn cause(query: &str, has_lost: bool) -> Option<String> {
    let text = if query.contains("project=") || query.contains("environment=") {
        "Watchkeep sets `project` and `environment`; a metric's own are renamed to `exported_…`"
    } else if has_lost && query.contains(" offset ") {
        "it looks back further than the cluster has data: see `watchkeep storage import`"
    } else if !has_lost && !query.contains("absent") {
        "it also reads the targets of other projects or jobs: add a matcher for yours"
    } else {
        return None;
    };
    Some(text.to_owned())
}

#[cfg(test)]
mod tests {
    use super::{super::server::Alert, series::tests::labels, *};

    fn rule(name: &str, query: &str, alerts: &[(&str, &str)]) -> Rule {
        let alert =
            |(text, state): &(&str, &str)| Alert { labels: labels(text), state: (*state).into() };
        let alerts = alerts.iter().map(alert).collect();
        Rule {
            name: name.into(),
            query: query.into(),
            health: "ok".into(),
            alerts,
            ..Rule::default()
        }
    }

    #[test]
    fn the_operands_of_comparisons_are_queried_too() {
        assert_eq!(queries("(a / b > 0.8) and c != d")[1..], ["a / b", "c", "d"]);
        assert_eq!(queries("sum(topk(3, a)) > 1"), ["a"]);
        assert_eq!(queries("topk without (alertname) (1, a > 1)"), queries("a > 1"));
        assert_eq!(queries("absent(up)"), ["absent(up)"]);
        assert_eq!(queries("1 + 1"), [""; 0]);
    }

    #[test]
    fn rules_of_one_name_are_paired_by_their_expression() {
        let old = [rule("Down", "a", &[]), rule("Down", "b", &[]), rule("Gone", "c", &[])];
        let new = [rule("Down", "x", &[]), rule("Down", "b", &[]), rule("Down", "a", &[])];
        let queries: Vec<_> = pair(&old, &new, &BTreeSet::new())
            .into_iter()
            .map(|it| it.map(|it| &*it.query))
            .collect();
        assert_eq!(queries, [Some("a"), Some("b"), None]);
    }

    #[test]
    fn an_alert_that_is_still_pending_is_the_same_and_one_that_is_missing_is_not() {
        let what = |old: &[_], new: &[_]| {
            of_alerts(&rule("A", "a", old), &rule("A", "a", new), |_| true).pop().map(|it| it.what)
        };
        assert_eq!(what(&[("job=a", "firing")], &[("job=a project=x", "pending")]), None);
        assert_eq!(what(&[("job=a", "firing")], &[]).unwrap(), "no longer fires for");
        assert_eq!(what(&[], &[("job=a", "firing")]).unwrap(), "fires only in Watchkeep, for");
    }

    #[test]
    fn a_changed_label_is_not_blamed_on_other_projects() {
        let [old, new] = ["rack=1", "rack=2"].map(|it| rule("A", "a", &[(it, "firing")]));
        assert!(of_alerts(&old, &new, |_| true)[1].to_string().ends_with("have changed"));
    }
}
