//! Decides whether a rule gives the same results on separate shards as on one Prometheus with all targets.
//!
//! All series of a target are on one shard. So it does unless it combines series of several targets: every aggregation
//! and join must keep the label `instance`. The cluster's own programs are scraped by every shard, so an expression
//! that reads only their series is always safe.

use promql_parser::parser::{AggregateExpr, BinaryExpr, Call, Expr, LabelModifier};
use watchkeep_model::promql;

/// The label that identifies a target.
const TARGET: &str = "instance";
/// The labels of the exporter that queries a device. All that goes through one host is on one shard.
const EXPORTER: [&str; 2] = ["host", "via"];
/// Functions whose result depends on all series: they test for absence, or for exactly one series.
const GLOBAL_FUNCTIONS: [&str; 3] = ["absent", "absent_over_time", "scalar"];

/// Describes the part of an expression that needs the targets of all shards. `None` if there is none, or if the
/// expression cannot be parsed.
#[must_use]
pub fn needs_all(expression: &str) -> Option<String> {
    of(&promql::read(expression).ok()?)
}

/// Recurses over the expression. The parser has limited its depth.
pub(super) fn of(expr: &Expr) -> Option<String> {
    if promql::all_have(expr, "job", crate::OWN_JOB) {
        return None;
    }
    match expr {
        Expr::Aggregate(AggregateExpr { op, expr, param, modifier }) => {
            if !modifier.as_ref().is_some_and(keeps_target) {
                return Some(format!("`{op}` over several targets"));
            }
            of(expr).or_else(|| param.as_deref().and_then(of))
        }
        Expr::Call(Call { func, .. }) if GLOBAL_FUNCTIONS.contains(&func.name) => {
            Some(format!("`{}()`", func.name))
        }
        Expr::Call(Call { args, .. }) => args.args.iter().find_map(|argument| of(argument)),
        Expr::Binary(binary) => of_binary(binary),
        Expr::Unary(unary) => of(&unary.expr),
        Expr::Paren(paren) => of(&paren.expr),
        Expr::Subquery(subquery) => of(&subquery.expr),
        Expr::VectorSelector(_)
        | Expr::MatrixSelector(_)
        | Expr::NumberLiteral(_)
        | Expr::StringLiteral(_)
        | Expr::Extension(_) => None,
    }
}

fn of_binary(BinaryExpr { op, lhs, rhs, modifier }: &BinaryExpr) -> Option<String> {
    let matching = modifier.as_ref().and_then(|modifier| modifier.matching.as_ref());
    let pairs_targets = matching.is_some_and(|matching| !keeps_target(matching));
    let pairs = || pairs_targets.then(|| format!("`{op}` between different targets"));
    of(lhs).or_else(|| of(rhs)).or_else(pairs)
}

fn keeps_target(modifier: &LabelModifier) -> bool {
    let has = |names: &[String], label: &str| names.iter().any(|name| name == label);
    match modifier {
        LabelModifier::Include(names) => {
            has(&names.labels, TARGET) || EXPORTER.iter().all(|label| has(&names.labels, label))
        }
        LabelModifier::Exclude(names) => !has(&names.labels, TARGET),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn per_target_expressions_need_no_other_shard() {
        for alone in [
            "up == 0",
            "rate(errors[5m]) / rate(requests[5m]) > 0.1",
            "sum by (instance, job) (rate(x[5m])) > 5",
            "max without (cpu) (x)",
            "a * on (instance) group_left (name) b",
            "up == 0 unless ignoring (reason) paused",
            r#"sum by (job) (increase(failed{job="watchkeep"}[15m])) > 0"#,
            "a unless on (host, via) b",
            "vector(1)",
            "max_over_time(x[1h:1m]) > time()",
        ] {
            assert_eq!(needs_all(alone), None, "{alone}");
        }
    }

    #[test]
    fn the_part_that_combines_targets_is_named() {
        for (across, part) in [
            ("sum(x) > 1", "`sum` over several targets"),
            ("topk(3, x)", "`topk` over several targets"),
            ("rate(x[5m]) > 2 * avg by (job) (x)", "`avg` over several targets"),
            ("max without (instance) (x)", "`max` over several targets"),
            ("absent(up{job=\"a\"})", "`absent()`"),
            ("a / on (job) b", "`/` between different targets"),
            (r#"sum(x{job="watchkeep"} or y)"#, "`sum` over several targets"),
        ] {
            assert_eq!(needs_all(across).as_deref(), Some(part), "{across}");
        }
    }
}
