//! Two variants of a rule's expression, which distinguish a recovery from a rule that no longer applies.

use promql_parser::parser::{
    BinaryExpr, Expr, ParenExpr, VectorSelector,
    token::{T_ADD, T_BOTTOMK, T_LAND, T_LOR, T_LUNLESS, T_TOPK, TokenType},
};
use watchkeep_model::promql::{print, read, selectors};

/// What the outermost comparisons compare, whether they hold or not. `None` if there are none.
pub(super) fn value(expr: &Expr) -> Option<Expr> {
    match expr {
        Expr::Paren(it) => value(&it.expr),
        Expr::Aggregate(it) if matches!(it.op.id(), T_TOPK | T_BOTTOMK) => value(&it.expr),
        Expr::Call(it) if it.func.name == "label_replace" => {
            let mut call = it.clone();
            **call.args.args.first_mut()? = value(it.args.args.first()?)?;
            Some(Expr::Call(call))
        }
        Expr::Binary(it) => {
            let (op, lhs, rhs) = match it.op.id() {
                T_LAND | T_LUNLESS => return value(&it.lhs),
                T_LOR => match (value(&it.lhs), value(&it.rhs)) {
                    (Some(lhs), Some(rhs)) => (T_LOR, lhs, rhs),
                    (lhs, rhs) => return lhs.or(rhs),
                },
                _ if !is_comparison(it) || selectors(expr).is_empty() => return None,
                // A sum matches its operands as the comparison does, and is NaN if either is.
                _ => (T_ADD, *it.lhs.clone(), *it.rhs.clone()),
            };
            let [lhs, rhs] = [lhs, rhs].map(|it| Box::new(parenthesized(it)));
            Some(Expr::Binary(BinaryExpr {
                op: TokenType::new(op),
                lhs,
                rhs,
                modifier: it.modifier.clone(),
            }))
        }
        _ => None,
    }
}

/// False for the [`value`] of `up == 0`. Querying it would read every target, in each round of a large outage's end.
pub(super) fn may_be_nan(value: &Expr) -> bool {
    match value {
        Expr::Paren(it) => may_be_nan(&it.expr),
        Expr::NumberLiteral(it) => !it.val.is_finite(),
        Expr::VectorSelector(it) => it.name.as_deref() != Some("up"),
        Expr::Binary(it) if it.op.id() == T_ADD => may_be_nan(&it.lhs) || may_be_nan(&it.rhs),
        _ => true,
    }
}

/// The expression without `topk` and side conditions. `None` if it has neither.
pub(super) fn core(expression: &str) -> Option<String> {
    let mut tree = read(expression).ok()?;
    strip(&mut tree).then(|| print(&tree).ok())?
}

/// Returns whether it has removed anything.
///
/// A side condition is a clock, or restricts a condition by other series. One over the same series is a part of the
/// condition, as the short window of a burn rate is, or the exception that a threshold makes.
fn strip(node: &mut Expr) -> bool {
    let is_among = |all: &[VectorSelector], it: &VectorSelector| {
        all.iter().any(|other| is_narrower(it, other) || is_narrower(other, it))
    };
    *node = match node {
        Expr::Aggregate(it) if matches!(it.op.id(), T_TOPK | T_BOTTOMK) => {
            strip(&mut it.expr);
            parenthesized(*it.expr.clone())
        }
        Expr::Binary(BinaryExpr { op, lhs, rhs, .. }) if matches!(op.id(), T_LAND | T_LUNLESS) => {
            let whole = selectors(lhs);
            let right = selectors(rhs);
            let is_restricted = is_condition(lhs);
            let is_changed = strip(lhs);
            let left = selectors(lhs);
            let is_part = match op.id() {
                T_LAND => right.iter().any(|it| is_among(&left, it)),
                _ => right.iter().all(|it| is_among(&whole, it)),
            };
            if !right.is_empty() && (is_part || !is_restricted) {
                return is_changed;
            }
            *lhs.clone()
        }
        Expr::Binary(it) => return strip(&mut it.lhs) | strip(&mut it.rhs),
        Expr::Paren(it) => return strip(&mut it.expr),
        Expr::Aggregate(it) => return strip(&mut it.expr),
        Expr::Call(it) => return it.args.args.first_mut().is_some_and(|it| strip(it)),
        _ => return false,
    };
    true
}

fn is_condition(expr: &Expr) -> bool {
    match expr {
        Expr::Paren(it) => is_condition(&it.expr),
        Expr::Aggregate(it) => is_condition(&it.expr),
        Expr::Call(it) => it.func.name.starts_with("absent"),
        Expr::Binary(it) => is_comparison(it) || it.op.id() == T_LUNLESS || is_condition(&it.lhs),
        _ => false,
    }
}

/// With `bool`, a comparison filters nothing.
pub(super) fn is_comparison(binary: &BinaryExpr) -> bool {
    binary.op.is_comparison_operator() && !binary.return_bool()
}

/// Whether `selector` has the name and all matchers of `other`.
pub(super) fn is_narrower(selector: &VectorSelector, other: &VectorSelector) -> bool {
    selector.name == other.name
        && other.matchers.matchers.iter().all(|it| selector.matchers.matchers.contains(it))
}

fn parenthesized(expr: Expr) -> Expr {
    Expr::Paren(ParenExpr { expr: Box::new(expr) })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_value_is_what_the_outermost_comparisons_compare() {
        let value = |text| value(&read(text).unwrap()).map(|it| print(&it).unwrap());
        assert_eq!(value("a / b > on (k) c unless d").unwrap(), "(a / b) + on (k) (c)");
        assert_eq!(value("topk(1, vector(0) > 1 or a > 1 or absent(a))").unwrap(), "(a) + (1)");
        assert_eq!([value("a > bool 1"), value("count(a == 0)")], [None, None]);
    }

    #[test]
    fn the_core_has_no_side_conditions() {
        for side in ["a > 1 and on () hour() > 8", "a > 1 and b unless c", "a > 1 unless a * b > 0"]
        {
            assert_eq!(core(side).unwrap(), "a > 1", "{side}");
        }
        let threshold = r#"(a > 1 and b) unless (a{k="1"} and b)"#;
        assert_eq!(core(threshold).unwrap(), r#"(a > 1) unless (a{k="1"} and b)"#);
        for whole in [
            "wanted unless present",
            "rate(a[1h]) > 1 and rate(a[5m]) / b > 1",
            r#"(a > 1) unless (a{k="1"}) or (a{k="1"} > 2)"#,
        ] {
            assert_eq!(core(whole), None, "{whole}");
        }
    }
}
