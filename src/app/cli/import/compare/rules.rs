//! Compares the rules of both sides: their health, their alerts, and the series that they read. Pure.

use super::{
    series::{self, examples},
    server::Rule,
};
use promql_parser::{
    label::Matcher,
    parser::{Expr, token, value::ValueType},
};
use std::collections::{BTreeSet, HashMap, HashSet};
use watchkeep_model::{label::Labels, promql, re2};

/// What differs, and its likely cause.
pub(super) type Finding = (String, Option<String>);

/// For each old rule, the one that it has become: with its name, and as much else in common as any has.
pub(super) fn pair<'a>(old: &[Rule], new: &'a [Rule]) -> Vec<Option<&'a Rule>> {
    let mut by_name: HashMap<&str, Vec<&Rule>> = HashMap::new();
    new.iter().for_each(|rule| by_name.entry(&rule.name).or_default().push(rule));
    let counterpart = |old: &Rule| {
        let candidates = by_name.get_mut(old.name.as_str())?;
        let unlikeness = |new: &&Rule| {
            let lacks_labels = old.labels.iter().any(|(name, it)| new.labels.get(name) != Some(it));
            let (old, new) = (words(&old.query), words(&new.query));
            (old.difference(&new).count(), lacks_labels, new.len())
        };
        let best = candidates.iter().enumerate().min_by_key(|(_, it)| unlikeness(it))?.0;
        Some(candidates.remove(best))
    };
    old.iter().map(counterpart).collect()
}

fn words(expression: &str) -> HashSet<&str> {
    promql::tokens(expression).into_iter().map(|(start, end)| &expression[start..end]).collect()
}

/// Whether a rule of the cluster reads none of these projects: another team may have a rule of the same name.
pub(super) fn is_of_others(rule: &Rule, projects: &BTreeSet<String>) -> bool {
    let selectors = promql::read(&rule.query).map(|it| promql::selectors(&it)).unwrap_or_default();
    let excludes =
        |it: &Matcher| it.name == "project" && !projects.iter().any(|project| it.is_match(project));
    !projects.is_empty()
        && !selectors.is_empty()
        && selectors.iter().all(|it| it.matchers.matchers.iter().any(excludes))
}

/// The query without the series of these instances.
pub(super) fn without_instances(query: &str, instances: &[&str]) -> String {
    let pattern = instances.iter().map(|it| re2::quote(it)).collect::<Vec<_>>().join("|");
    let matcher = Matcher::new_matcher(token::T_NEQ_REGEX, "instance".to_owned(), pattern).ok();
    let matcher = matcher.filter(|_| !instances.is_empty());
    let mut add = |node: &mut Expr| {
        promql::selector_mut(node)
            .into_iter()
            .for_each(|it| it.matchers.matchers.extend(matcher.clone()));
    };
    promql::edited(query, &mut add).unwrap_or_else(|| query.to_owned())
}

/// The expression, and then the operands of its comparisons that are not numbers. An alert's expression returns nothing
/// while all is well, so only its operands show whether it could fire.
pub(super) fn queries(expression: &str) -> Vec<String> {
    fn collect(expr: &Expr, found: &mut Vec<String>) {
        match expr {
            Expr::Paren(inner) => collect(&inner.expr, found),
            // The cluster wraps rules that read several projects in these.
            Expr::Aggregate(topk) if topk.op.id() == token::T_TOPK => collect(&topk.expr, found),
            Expr::Call(call) if call.func.name == "label_replace" => {
                call.args.args.first().into_iter().for_each(|it| collect(it, found));
            }
            Expr::Binary(binary) if binary.op.is_comparison_operator() => {
                let operands = [&binary.lhs, &binary.rhs].into_iter();
                found.extend(
                    operands
                        .filter(|it| it.value_type() == ValueType::Vector)
                        .map(ToString::to_string),
                );
            }
            Expr::Binary(binary) if binary.op.is_set_operator() => {
                collect(&binary.lhs, found);
                collect(&binary.rhs, found);
            }
            _ => {}
        }
    }
    let mut found = vec![expression.to_owned()];
    match promql::read(expression) {
        Ok(expr) if expr.value_type() == ValueType::Scalar => found.clear(),
        Ok(expr) => collect(&expr, &mut found),
        Err(_) => {}
    }
    found
}

/// From what the servers say of the rule. `is_compared` is false for the old monitoring system's own series.
pub(super) fn of_state(
    old: &Rule,
    new: &Rule,
    is_compared: impl Fn(&Labels) -> bool,
) -> Option<Finding> {
    match (old.health.as_str(), new.health.as_str()) {
        ("unknown", _) | (_, "unknown") => {
            return Some(("has not been evaluated yet".into(), Some(super::TOO_EARLY.into())));
        }
        ("ok", "err") => {
            return Some((
                format!("fails: {}", new.last_error),
                cause(&old.query, &new.last_error, true),
            ));
        }
        ("err", "ok") => {
            return Some((
                "works, and failed before".into(),
                Some(format!("the old server says: {}", old.last_error)),
            ));
        }
        _ => {}
    }
    // The cluster has seen an alert for less long, so one that is still pending there is the same.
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
    for (unpaired, alerts) in [(&mut missing, &old_alerts), (&mut extra, &new_alerts)] {
        unpaired
            .retain(|labels| alerts.iter().any(|it| it.labels == **labels && it.state == "firing"));
    }
    if !missing.is_empty() {
        return Some((
            format!("no longer fires for {}", examples(&missing)),
            cause(&old.query, "", true),
        ));
    }
    let shown = examples(&extra);
    (!extra.is_empty()).then(|| {
        (format!("fires only in Watchkeep, for {shown}"), cause(&old.query, &shown, false))
    })
}

/// From the series that one of [`queries`] returns on both sides.
pub(super) fn of_series(query: &str, old: &[&Labels], new: &[&Labels]) -> Option<Finding> {
    let (missing, extra) = series::unpaired(old, new);
    if !missing.is_empty() {
        let (count, total) = (missing.len(), old.len());
        return Some((
            format!("`{query}` lacks {count} of {total} series: {}", examples(&missing)),
            cause(query, "", true),
        ));
    }
    let shown = examples(&extra);
    (!extra.is_empty()).then(|| {
        (
            format!("`{query}` returns {} series more: {shown}", extra.len()),
            cause(query, &shown, false),
        )
    })
}

/// `evidence` is an error or the series that are new. `has_lost`: the rule returns less than before.
pub(super) fn cause(query: &str, evidence: &str, has_lost: bool) -> Option<String> {
    let has = |parts: &[&str]| parts.iter().any(|it| query.contains(it));
    let text = match () {
        () if evidence.contains("job=\"watchkeep\"") || evidence.contains("node=\"") => {
            "it also reads Watchkeep's own machines and programs: add a matcher for your jobs"
        }
        () if !has_lost && has(&["absent"]) => {
            "what it expects is not scraped, as the old Prometheus itself no longer is: remove the rule, or import that job"
        }
        () if !has_lost => {
            "it also reads the targets of other projects or jobs: add a matcher for yours"
        }
        () if has(&["project=", "environment="]) => {
            "Watchkeep sets `project` and `environment`; a metric's own are renamed to `exported_…`"
        }
        () if has(&[" offset "]) => {
            "it looks back further than the cluster has data: see `watchkeep storage import`"
        }
        () => return None,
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
        assert_eq!(
            queries("(a / b > 0.8) and c != d"),
            ["(a / b > 0.8) and c != d", "a / b", "c", "d"]
        );
        assert_eq!(queries("absent(up)"), ["absent(up)"]);
        assert_eq!(queries("1 + 1"), [""; 0]);
    }

    #[test]
    fn rules_of_one_name_are_paired_by_their_expression() {
        let old = [rule("Down", "a", &[]), rule("Down", "b", &[]), rule("Gone", "c", &[])];
        let new = [rule("Down", "x", &[]), rule("Down", "b", &[]), rule("Down", "a", &[])];
        let queries: Vec<_> =
            pair(&old, &new).into_iter().map(|it| it.map(|it| &*it.query)).collect();
        assert_eq!(queries, [Some("a"), Some("b"), None]);
    }

    #[test]
    fn an_alert_that_is_still_pending_is_the_same_and_one_that_is_missing_is_not() {
        let what = |old: &[_], new: &[_]| {
            of_state(&rule("A", "a", old), &rule("A", "a", new), |_| true).map(|it| it.0)
        };
        assert_eq!(what(&[("job=a", "firing")], &[("job=a project=x", "pending")]), None);
        assert_eq!(what(&[("job=a", "firing")], &[]).unwrap(), r#"no longer fires for {job="a"}"#);
        assert_eq!(
            what(&[], &[("job=a", "firing")]).unwrap(),
            r#"fires only in Watchkeep, for {job="a"}"#
        );
    }
}
