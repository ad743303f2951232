//! Filters the result of an expression by labels. A matcher goes into the selectors from which the result takes that
//! label, so that Prometheus reads only those series. Other selectors stay as they are.

use promql_parser::{
    label::{MatchOp, Matcher as ParsedMatcher},
    parser::{
        AggregateExpr, BinaryExpr, Call, Expr, LabelModifier, MatrixSelector,
        VectorMatchCardinality,
        token::{T_LAND, T_LOR, T_LUNLESS},
        value::ValueType,
    },
};
use watchkeep_model::{
    matcher::Matcher,
    monitor::{IDENTITY, Monitor},
    promql,
};

/// Whether the result has the label as its series have it.
pub(super) fn keeps(tree: &Expr, label: &str) -> bool {
    !label.starts_with("__") && push(&mut tree.clone(), label, "")
}

/// The expression for those of its results that match any of `selectors`. `None` if one has a label that the result
/// does not keep.
pub(super) fn print(tree: &Expr, selectors: &[Vec<Matcher>]) -> Option<String> {
    let print_matcher = |it: &ParsedMatcher| {
        if it.name.is_empty() { it.value.clone() } else { promql::print_matcher(it) }
    };
    let one = |matchers: &Vec<Matcher>| {
        let mut tree = tree.clone();
        for matcher in matchers {
            push(&mut tree, &matcher.name, &matcher.to_string()).then_some(())?;
        }
        promql::print_with(&tree, &|all| all.iter().map(print_matcher).collect()).ok()
    };
    let parts = selectors.iter().map(one).collect::<Option<Vec<_>>>()?;
    Some(if parts.len() == 1 { parts.concat() } else { format!("({})", parts.join(") or (")) })
}

/// Adds a matcher on `label`. It goes into the tree as text under an empty name, since the parser's own matchers
/// would compile its pattern, and by other rules than Go's.
fn push(expr: &mut Expr, label: &str, text: &str) -> bool {
    match expr {
        Expr::VectorSelector(selector)
        | Expr::MatrixSelector(MatrixSelector { vs: selector, .. }) => {
            selector.matchers.matchers.push(ParsedMatcher::new(MatchOp::Equal, "", text));
            true
        }
        Expr::Paren(paren) => push(&mut paren.expr, label, text),
        Expr::Unary(unary) => push(&mut unary.expr, label, text),
        Expr::Subquery(subquery) => push(&mut subquery.expr, label, text),
        Expr::Aggregate(AggregateExpr { expr, param, modifier, .. }) => {
            let is_set = param.as_deref().is_some_and(|param| is_text(param, label));
            !is_set && modifier.as_ref().is_some_and(|it| has(it, label)) && push(expr, label, text)
        }
        Expr::Call(call) => {
            let is_lost = loses(call, label);
            let series = call.args.args.iter_mut().find(|it| is_series(it));
            !is_lost && series.is_some_and(|series| push(series, label, text))
        }
        Expr::Binary(binary) => push_binary(binary, label, text),
        Expr::NumberLiteral(_) | Expr::StringLiteral(_) | Expr::Extension(_) => false,
    }
}

fn push_binary(binary: &mut BinaryExpr, label: &str, text: &str) -> bool {
    let is_joined = joins_on(binary, label);
    let BinaryExpr { op, lhs, rhs, modifier } = binary;
    let lhs = &mut **lhs;
    let rhs = &mut **rhs;
    if !is_series(lhs) || !is_series(rhs) {
        return push(if is_series(lhs) { lhs } else { rhs }, label, text);
    }
    let (source, other) = match (op.id(), modifier.as_ref().map(|it| &it.card)) {
        (T_LOR, _) => return is_joined && push(lhs, label, text) && push(rhs, label, text),
        (T_LAND | T_LUNLESS, _) => (lhs, rhs),
        (_, Some(VectorMatchCardinality::ManyToOne(copied))) => {
            if copied.labels.iter().any(|it| it == label) { (rhs, lhs) } else { (lhs, rhs) }
        }
        (_, Some(VectorMatchCardinality::OneToMany(copied))) => {
            if copied.labels.iter().any(|it| it == label) { (lhs, rhs) } else { (rhs, lhs) }
        }
        _ if is_joined => (lhs, rhs),
        _ => return false,
    };
    // The result is the same without this, but Prometheus reads less.
    if is_joined && keeps(other, label) {
        push(other, label, text);
    }
    push(source, label, text)
}

fn loses(call: &Call, label: &str) -> bool {
    match call.func.name {
        "absent" | "absent_over_time" | "scalar" => true,
        "label_replace" | "label_join" => {
            call.args.args.get(1).is_some_and(|it| is_text(it, label))
        }
        name => label == "le" && name.starts_with("histogram_"),
    }
}

fn joins_on(binary: &BinaryExpr, label: &str) -> bool {
    binary.modifier.as_ref().and_then(|it| it.matching.as_ref()).is_none_or(|it| has(it, label))
}

fn has(modifier: &LabelModifier, label: &str) -> bool {
    match modifier {
        LabelModifier::Include(names) => names.labels.iter().any(|name| name == label),
        LabelModifier::Exclude(names) => names.labels.iter().all(|name| name != label),
    }
}

fn is_series(expr: &Expr) -> bool {
    matches!(expr.value_type(), ValueType::Vector | ValueType::Matrix)
}

fn is_text(expr: &Expr, text: &str) -> bool {
    matches!(expr, Expr::StringLiteral(literal) if literal.val == text)
}

/// Whether the series of a monitor could give a result, by its labels and by the metrics that it has.
pub(super) fn may_match(expr: &Expr, monitor: &Monitor, has_metric: &dyn Fn(&str) -> bool) -> bool {
    let inner = |expr: &Expr| may_match(expr, monitor, has_metric);
    match expr {
        Expr::VectorSelector(selector)
        | Expr::MatrixSelector(MatrixSelector { vs: selector, .. }) => {
            let mut matchers = selector.matchers.matchers.iter();
            selector.name.as_deref().is_none_or(|name| name != "ALERTS" && has_metric(name))
                && matchers.all(|it| {
                    !IDENTITY.contains(&it.name.as_str()) || it.is_match(monitor.label(&it.name))
                })
        }
        Expr::Paren(paren) => inner(&paren.expr),
        Expr::Unary(unary) => inner(&unary.expr),
        Expr::Subquery(subquery) => inner(&subquery.expr),
        Expr::Aggregate(aggregate) => inner(&aggregate.expr),
        Expr::Call(call) => call.func.name == "scalar" || call.args.args.iter().all(|it| inner(it)),
        Expr::Binary(binary) => match binary.op.id() {
            T_LOR => inner(&binary.lhs) || inner(&binary.rhs),
            T_LUNLESS => inner(&binary.lhs),
            _ => inner(&binary.lhs) && (!joins_on(binary, "instance") || inner(&binary.rhs)),
        },
        Expr::NumberLiteral(_) | Expr::StringLiteral(_) | Expr::Extension(_) => true,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn filtered(expression: &str) -> Option<String> {
        let selectors = [vec![Matcher::parse("i=\"x\"").unwrap()]];
        let text = print(&promql::read(expression).unwrap(), &selectors)?;
        Some(text.replace("{i=\"x\"}", "#"))
    }

    #[test]
    fn a_matcher_goes_where_the_result_takes_the_label_from() {
        for expected in [
            "a# / b# * 100 < 10 and c# == 0",
            "a# and on (job) b",
            "a# / on (job) group_left () b",
            "a * on (job) group_left (i) b#",
            "a# / scalar(b) > 1",
            "1 - avg without (cpu) (rate(a#[5m]))",
            "quantile_over_time(0.9, a#[5m]) or b#",
        ] {
            assert_eq!(filtered(&expected.replace('#', "")).as_deref(), Some(expected));
        }
        for lost in [
            "sum by (job) (a)",
            "sum without (i) (a)",
            "topk(3, a)",
            "a / on (job) b",
            "a or sum(b)",
            "absent(a)",
            r#"label_replace(a, "i", "$1", "host", "(.*)")"#,
            "vector(1)",
        ] {
            assert_eq!(filtered(lost), None, "{lost}");
        }
    }
}
