//! Compares the rules of both sides: their health, their alerts, and the series that they read. Pure.

use super::{
    series::{self, examples},
    server::Rule,
};
use promql_parser::parser::{Expr, value::ValueType};
use std::collections::HashMap;
use watchkeep_model::{label::Labels, promql};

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
            (!new.query.contains(&old.query), lacks_labels)
        };
        let best = candidates.iter().enumerate().min_by_key(|(_, it)| unlikeness(it))?.0;
        Some(candidates.remove(best))
    };
    old.iter().map(counterpart).collect()
}

/// The expression, and then the operands of its comparisons that are not numbers. An alert's expression returns nothing
/// while all is well, so only its operands show whether it could fire.
pub(super) fn queries(expression: &str) -> Vec<String> {
    fn collect(expr: &Expr, found: &mut Vec<String>) {
        match expr {
            Expr::Paren(inner) => collect(&inner.expr, found),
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
        ("ok", "unknown") => {
            return Some((
                "has not been evaluated yet".into(),
                Some("compare again in a minute".into()),
            ));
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
    let [old_alerts, new_alerts] = [old, new].map(|it| {
        it.alerts.iter().map(|it| &it.labels).filter(|it| is_compared(it)).collect::<Vec<_>>()
    });
    let (missing, extra) = series::unpaired(&old_alerts, &new_alerts);
    let firing = |rule: &Rule, labels: &Labels| {
        rule.alerts.iter().any(|it| it.labels == *labels && it.state == "firing")
    };
    let missing: Vec<&Labels> = missing.into_iter().filter(|it| firing(old, it)).collect();
    let extra: Vec<&Labels> = extra.into_iter().filter(|it| firing(new, it)).collect();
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
    let has_whole_number = ["le=\"", "quantile=\""].iter().any(|label| {
        query
            .split(label)
            .skip(1)
            .any(|rest| rest.split('"').next().is_some_and(|it| it.parse::<i64>().is_ok()))
    });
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
        () if has_whole_number => {
            "Prometheus 3 stores `le` and `quantile` as \"1.0\" instead of \"1\""
        }
        () if has(&["project", "environment"]) => {
            "Watchkeep sets `project` and `environment`; a metric's own are renamed to `exported_…`"
        }
        () if has(&["ignoring"]) => {
            "only one side of its join has the label `project`, which Watchkeep adds: add it to `ignoring`"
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
