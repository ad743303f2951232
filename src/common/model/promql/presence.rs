//! Whether the results of an expression have a label that all its input series have.

use super::edit::edited;
use Presence::{Always, Never, Sometimes};
use promql_parser::{
    label::Labels,
    parser::{AggregateExpr, BinaryExpr, Call, Expr, LabelModifier, VectorMatchCardinality},
};

/// Which results have the label.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Presence {
    /// None.
    Never,
    /// It depends on the data.
    Sometimes,
    /// All.
    Always,
}

/// `None` for a scalar.
#[must_use]
pub fn presence(expr: &Expr, label: &str) -> Option<Presence> {
    match expr {
        Expr::VectorSelector(_) | Expr::MatrixSelector(_) => Some(Always),
        Expr::Paren(paren) => presence(&paren.expr, label),
        Expr::Unary(unary) => presence(&unary.expr, label),
        Expr::Subquery(subquery) => presence(&subquery.expr, label),
        Expr::Aggregate(aggregate) => of_aggregate(aggregate, label),
        Expr::Binary(binary) => of_binary(binary, label),
        Expr::Call(call) => of_call(call, label),
        Expr::NumberLiteral(_) | Expr::StringLiteral(_) | Expr::Extension(_) => None,
    }
}

/// The expression with joins that match as if no series had these labels; `None` if they already do.
///
/// In `a / ignoring (instance) sum by (job) (a)` only the left side keeps an added label, and nothing would match.
#[must_use]
pub fn ignoring_in_joins(expression: &str, labels: &[&str]) -> Option<String> {
    edited(expression, &mut |node| labels.iter().for_each(|label| ignore(node, label)))
}

fn ignore(node: &mut Expr, label: &str) {
    let modifier = match node {
        Expr::Binary(BinaryExpr { lhs, rhs, modifier, .. }) => {
            let sides = presence(lhs, label).zip(presence(rhs, label));
            if sides.is_none_or(|(left, right)| left == right && left != Sometimes) {
                return;
            }
            let matching = &mut modifier.get_or_insert_default().matching;
            matching.get_or_insert(LabelModifier::Exclude(Labels::new(Vec::new())))
        }
        Expr::Aggregate(AggregateExpr { expr, modifier: Some(modifier), .. })
            if presence(expr, label) == Some(Sometimes) =>
        {
            modifier
        }
        _ => return,
    };
    if let LabelModifier::Exclude(ignored) = modifier
        && !has(ignored, label)
    {
        ignored.labels.push(label.to_owned());
    }
}

fn of_aggregate(aggregate: &AggregateExpr, label: &str) -> Option<Presence> {
    let selects_series = ["topk", "bottomk", "limitk"].contains(&&*aggregate.op.to_string());
    let stays = selects_series || aggregate.modifier.as_ref().is_some_and(|it| keeps(it, label));
    if stays { presence(&aggregate.expr, label) } else { Some(Never) }
}

fn of_binary(binary: &BinaryExpr, label: &str) -> Option<Presence> {
    let (left, right) = match (presence(&binary.lhs, label), presence(&binary.rhs, label)) {
        (Some(left), Some(right)) => (left, right),
        (left, right) => return left.or(right),
    };
    if binary.op.is_set_operator() {
        return Some(if left != right && binary.op.to_string() == "or" { Sometimes } else { left });
    }
    let Some(modifier) = &binary.modifier else { return Some(left) };
    Some(match (&modifier.card, &modifier.matching) {
        (VectorMatchCardinality::ManyToOne(taken), _) if !has(taken, label) => left,
        (VectorMatchCardinality::OneToMany(taken), _) if has(taken, label) => left,
        (VectorMatchCardinality::ManyToOne(_) | VectorMatchCardinality::OneToMany(_), _) => right,
        (_, Some(matching)) if !keeps(matching, label) => Never,
        _ => left,
    })
}

fn of_call(call: &Call, label: &str) -> Option<Presence> {
    let arguments = &call.args.args;
    let is_label = |it: &Expr| matches!(it, Expr::StringLiteral(text) if text.val == label);
    match call.func.name {
        // The result has the labels that the selector names.
        "absent" | "absent_over_time" => Some(Sometimes),
        "scalar" | "time" | "pi" => None,
        "label_replace" | "label_join" if arguments.get(1).is_some_and(|it| is_label(it)) => {
            Some(Always)
        }
        // `vector(1)` and `hour()` have no input series.
        _ => arguments.iter().find_map(|argument| presence(argument, label)).or(Some(Never)),
    }
}

fn keeps(modifier: &LabelModifier, label: &str) -> bool {
    match modifier {
        LabelModifier::Include(labels) => has(labels, label),
        LabelModifier::Exclude(labels) => !has(labels, label),
    }
}

fn has(labels: &Labels, label: &str) -> bool {
    labels.labels.iter().any(|it| it == label)
}

#[cfg(test)]
mod tests {
    use super::{super::read, *};

    fn of(expression: &str) -> Option<Presence> {
        presence(&read(expression).unwrap(), "project")
    }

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
            assert_eq!(of(keeping), Some(Always), "{keeping}");
        }
        for losing in [
            "sum(up) == 0",
            "count by (job) (up == 0) > 2",
            "sum without (project) (x)",
            "a / on (job) b",
            "a / ignoring (project) b",
            "sum(a) / sum(b) > 0.5",
            "histogram_quantile(0.9, sum by (le) (rate(x_bucket[5m])))",
            "vector(1)",
        ] {
            assert_eq!(of(losing), Some(Never), "{losing}");
        }
        assert_eq!([of("absent(up)"), of("a or sum(b)")], [Some(Sometimes); 2]);
        assert_eq!(of("1 + time()"), None);
    }

    #[test]
    fn only_joins_whose_sides_differ_in_the_label_ignore_it() {
        let joined = |expression| ignoring_in_joins(expression, &["project", "owner"]);
        for (expression, expected) in [
            (
                "a / ignoring (instance) group_left () sum by (job) (a)",
                "a / ignoring (instance, project, owner) group_left () sum by (job) (a)",
            ),
            (
                "a > bool max by (job, project) (b)",
                "a > bool ignoring (owner) max by (job, project) (b)",
            ),
            (
                "a / sum(b) / c",
                "a / ignoring (project, owner) sum(b) / ignoring (project, owner) c",
            ),
            (
                "sum without (x) (a or vector(0))",
                "sum without (x, project, owner) (a or ignoring (project, owner) vector(0))",
            ),
        ] {
            assert_eq!(joined(expression).unwrap(), expected);
            assert_eq!(joined(expected), None);
        }
        for same in [
            "rate(a[5m]) / b > 1",
            "sum(a) / sum(b)",
            "a / on (job) sum by (job) (b)",
            "a / scalar(b)",
        ] {
            assert_eq!(joined(same), None, "{same}");
        }
    }
}
