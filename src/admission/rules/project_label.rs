//! Whether a rule's results keep the label `project`. A shared rule gets it from its series, so an
//! expression that drops it produces alerts of which no project is notified.

use crate::{code::Code, field_error::Findings};
use promql_parser::{
    label::Labels,
    parser::{AggregateExpr, BinaryExpr, Call, Expr, LabelModifier, VectorMatchCardinality},
};
use watchkeep_model::{promql, spec::RuleGroup};
use watchkeep_scope::projects::LABEL as PROJECT;

/// Warns of the rules of a group without a project whose results have none either.
pub(crate) fn group(group: &RuleGroup, warnings: &mut Findings) {
    if !group.project.is_empty() || group.labels.contains_key(PROJECT) {
        return;
    }
    for (position, rule) in group.rules.iter().enumerate() {
        let is_lost = promql::read(&rule.expr).is_ok_and(|expr| keeps(&expr) == Some(false));
        if !is_lost || rule.labels.contains_key(PROJECT) {
            continue;
        }
        let message = match rule.alert {
            Some(_) => {
                "its alerts have no `project`: no project is notified of them. Keep the label, as \
                 in `by (project)`"
            }
            None => {
                "what it records has no `project`, and neither do alerts based on it: keep the \
                 label, as in `by (project)`"
            }
        };
        warnings.spec(format_args!("rules/{position}/expr"), Code::LosesProject, message);
    }
}

/// Whether an expression's result has the label, assuming that its input series do; `None` for a scalar.
fn keeps(expr: &Expr) -> Option<bool> {
    match expr {
        Expr::VectorSelector(_) | Expr::MatrixSelector(_) => Some(true),
        Expr::Paren(paren) => keeps(&paren.expr),
        Expr::Unary(unary) => keeps(&unary.expr),
        Expr::Subquery(subquery) => keeps(&subquery.expr),
        Expr::Aggregate(aggregate) => Some(aggregated(aggregate)),
        Expr::Binary(binary) => combined(binary),
        Expr::Call(call) => called(call),
        Expr::NumberLiteral(_) | Expr::StringLiteral(_) | Expr::Extension(_) => None,
    }
}

fn aggregated(aggregate: &AggregateExpr) -> bool {
    let stays = match &aggregate.modifier {
        Some(LabelModifier::Include(labels)) => has(labels),
        Some(LabelModifier::Exclude(labels)) => !has(labels),
        // These keep all labels.
        None => ["topk", "bottomk", "limitk"].contains(&&*aggregate.op.to_string()),
    };
    stays && keeps(&aggregate.expr).unwrap_or(false)
}

fn combined(binary: &BinaryExpr) -> Option<bool> {
    let (left, right) = match (keeps(&binary.lhs), keeps(&binary.rhs)) {
        (Some(left), Some(right)) => (left, right),
        (left, right) => return left.or(right),
    };
    if binary.op.is_set_operator() {
        return Some(left && (right || binary.op.to_string() != "or"));
    }
    let Some(modifier) = &binary.modifier else { return Some(left) };
    let stays = match (&modifier.card, &modifier.matching) {
        (VectorMatchCardinality::ManyToOne(taken), _) => left || (right && has(taken)),
        (VectorMatchCardinality::OneToMany(taken), _) => right || (left && has(taken)),
        (_, Some(LabelModifier::Include(labels))) => left && has(labels),
        (_, Some(LabelModifier::Exclude(labels))) => left && !has(labels),
        (_, None) => left,
    };
    Some(stays)
}

fn called(call: &Call) -> Option<bool> {
    let arguments = &call.args.args;
    match call.func.name {
        // Labels are those that the selector names.
        "absent" | "absent_over_time" | "vector" => Some(false),
        "scalar" | "time" | "pi" => None,
        "label_replace" | "label_join" => {
            let names = |it: &Expr| matches!(it, Expr::StringLiteral(text) if text.val == PROJECT);
            let sets = arguments.get(1).is_some_and(|target| names(target));
            arguments.first().and_then(|series| keeps(series)).map(|keeps| keeps || sets)
        }
        _ => arguments.iter().find_map(|argument| keeps(argument)),
    }
}

fn has(labels: &Labels) -> bool {
    labels.labels.iter().any(|label| label == PROJECT)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_expression_keeps_the_label_or_takes_it_away() {
        for keeping in [
            "up == 0",
            "sum by (project, job) (rate(x[5m])) > 1",
            "sum without (instance) (x)",
            "topk(3, x)",
            "a / on (project, job) b",
            "a * on (job) group_left (team) b",
            "sum(a) * on () group_right () b",
            "a and on (job) sum by (job) (b)",
            "1 - avg by (project) (a)",
            "histogram_quantile(0.9, sum by (le, project) (rate(x_bucket[5m])))",
            r#"label_replace(sum by (app) (a), "project", "$1", "app", "(.*)")"#,
            "max_over_time(a[1h:5m])",
        ] {
            assert_eq!(keeps(&promql::read(keeping).unwrap()), Some(true), "{keeping}");
        }
        for losing in [
            "sum(up) == 0",
            "count by (job) (up == 0) > 2",
            "sum without (project) (x)",
            "a / on (job) b",
            "a / ignoring (project) b",
            "absent(up)",
            "a or sum(b)",
            "sum(a) / sum(b) > 0.5",
            "histogram_quantile(0.9, sum by (le) (rate(x_bucket[5m])))",
            "vector(1)",
        ] {
            assert_eq!(keeps(&promql::read(losing).unwrap()), Some(false), "{losing}");
        }
        assert_eq!(keeps(&promql::read("1 + time()").unwrap()), None);
    }
}
