//! The number of an alerting expression that a threshold replaces.
//!
//! | expression | number |
//! | --- | --- |
//! | `a < 10`, `10 > a`, `a < 2 * 5` | 10 |
//! | `a < 10 and b == 0`, `a < 10 unless b`, `a < 10 > 0` | 10: the first condition decides |
//! | `a > 300 or b > 300` | 300, if both sides agree |
//! | `a < time() + 14 * 86400` | 14: the first number of the bound |
//! | `a == 0`, `a > b`, `absent(a)` | none |

use promql_parser::parser::{
    BinaryExpr, Expr, NumberLiteral,
    token::{T_ADD, T_DIV, T_GTE, T_GTR, T_LAND, T_LOR, T_LSS, T_LTE, T_LUNLESS, T_MUL, T_SUB},
    value::ValueType,
};
use watchkeep_model::{promql, threshold::Op};

/// What a rule compares its series with.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Comparison {
    /// Seen from the series: `series OP bound`.
    pub op: Op,
    /// The number that a threshold replaces.
    pub value: f64,
    /// The number is the whole bound, and not a factor in it.
    pub is_constant: bool,
}

/// `None` if the expression has no number to replace.
pub(super) fn find(tree: &Expr) -> Option<Comparison> {
    let mut tree = tree.clone();
    let mut found = nodes(&mut tree)?.into_iter().map(|node| {
        let (_, op, bound) = sides(node)?;
        let is_constant = constant(bound).is_some();
        Some(Comparison { op, value: constant(number(bound)?)?, is_constant })
    });
    let first = found.next()??;
    (first.value.is_finite() && found.all(|other| other == Some(first))).then_some(first)
}

/// The expression with another number.
pub(super) fn with_number(tree: &Expr, value: f64) -> Option<Expr> {
    find(tree)?;
    let mut tree = tree.clone();
    for node in nodes(&mut tree)? {
        *number(sides(node)?.2)? = Expr::NumberLiteral(NumberLiteral { val: value });
    }
    Some(tree)
}

/// The expression without its comparison: all series that any number could make it fire for.
pub(super) fn candidates(tree: &Expr) -> Expr {
    let mut tree = tree.clone();
    if find(&tree).is_some() {
        for node in nodes(&mut tree).unwrap_or_default() {
            if let Some(series) = sides(node).map(|(series, ..)| series.clone()) {
                *node = series;
            }
        }
    }
    tree
}

/// The expression with `value`, or its own number, in the form `SERIES OP NUMBER` where it has one: graphs, previews
/// and messages take their line from that form. `series` prints a tree.
pub(super) fn for_graph(
    tree: &Expr,
    value: Option<f64>,
    series: impl Fn(&Expr) -> Option<String>,
) -> Option<String> {
    let Some(own) = find(tree) else { return series(tree) };
    let value = value.unwrap_or(own.value);
    if !own.is_constant {
        return series(&with_number(tree, value)?);
    }
    let number = promql::print(&Expr::NumberLiteral(NumberLiteral { val: value })).ok()?;
    Some(format!("({}) {} {number}", series(&candidates(tree))?, own.op.as_str()))
}

/// The comparisons that decide: one for each side of `or`.
fn nodes(expr: &mut Expr) -> Option<Vec<&mut Expr>> {
    let is_chain = matches!(expr, Expr::Binary(outer) if outer.op.is_comparison_operator()
        && matches!(&*outer.lhs, Expr::Binary(inner) if inner.op.is_comparison_operator()));
    if !is_chain && sides(expr).is_some() {
        return Some(vec![expr]);
    }
    match expr {
        Expr::Paren(paren) => nodes(&mut paren.expr),
        Expr::Binary(BinaryExpr { op, lhs, rhs, .. }) => match op.id() {
            T_LOR => Some(nodes(lhs)?.into_iter().chain(nodes(rhs)?).collect()),
            id if is_chain || matches!(id, T_LAND | T_LUNLESS) => nodes(lhs),
            _ => None,
        },
        _ => None,
    }
}

/// Series, operator and bound of a comparison that keeps the labels of its series.
fn sides(expr: &mut Expr) -> Option<(&mut Expr, Op, &mut Expr)> {
    let Expr::Binary(BinaryExpr { op, lhs, rhs, modifier }) = expr else { return None };
    if modifier.as_ref().is_some_and(|it| it.return_bool || it.matching.is_some()) {
        return None;
    }
    let (op, mirrored) = match op.id() {
        T_GTR => (Op::Greater, Op::Less),
        T_GTE => (Op::GreaterEqual, Op::LessEqual),
        T_LSS => (Op::Less, Op::Greater),
        T_LTE => (Op::LessEqual, Op::GreaterEqual),
        _ => return None,
    };
    let lhs = &mut **lhs;
    let rhs = &mut **rhs;
    Some(if lhs.value_type() == ValueType::Vector { (lhs, op, rhs) } else { (rhs, mirrored, lhs) })
}

fn number(bound: &mut Expr) -> Option<&mut Expr> {
    if constant(bound).is_some() { Some(bound) } else { first_literal(bound) }
}

fn first_literal(expr: &mut Expr) -> Option<&mut Expr> {
    if matches!(expr, Expr::NumberLiteral(_)) {
        return Some(expr);
    }
    match expr {
        Expr::Paren(paren) => first_literal(&mut paren.expr),
        Expr::Binary(BinaryExpr { op, lhs, rhs, .. })
            if matches!(op.id(), T_ADD | T_SUB | T_MUL | T_DIV) =>
        {
            first_literal(lhs).or(first_literal(rhs))
        }
        _ => None,
    }
}

fn constant(expr: &Expr) -> Option<f64> {
    match expr {
        Expr::NumberLiteral(literal) => Some(literal.val),
        Expr::Paren(paren) => constant(&paren.expr),
        Expr::Unary(unary) => constant(&unary.expr).map(|value| -value),
        Expr::Binary(binary) => {
            let left = constant(&binary.lhs)?;
            let right = constant(&binary.rhs)?;
            match binary.op.id() {
                T_ADD => Some(left + right),
                T_SUB => Some(left - right),
                T_MUL => Some(left * right),
                T_DIV => Some(left / right),
                _ => None,
            }
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn replaced(expression: &str) -> Option<String> {
        promql::print(&with_number(&promql::read(expression).unwrap(), 7.0)?).ok()
    }

    #[test]
    fn the_number_of_the_first_condition_is_replaced() {
        for (expression, expected) in [
            ("a / b * 100 < 10 and c == 0", "a / b * 100 < 7 and c == 0"),
            ("a < 0 and b < 0.5 unless c", "a < 7 and b < 0.5 unless c"),
            ("2 * 5 > a", "7 > a"),
            ("a < 0.9 > 0", "a < 7 > 0"),
            ("a / (b > 0) > 0.85", "a / (b > 0) > 7"),
            ("a > 300 or (b > 300)", "a > 7 or (b > 7)"),
            ("a < time() + 14 * 86400", "a < time() + 7 * 86400"),
            ("a < 2 * b", "a < 7 * b"),
        ] {
            assert_eq!(replaced(expression).as_deref(), Some(expected));
        }
        for none in ["a == 0", "a > b", "a > 1 or b > 2", "a > bool 1", "a == 0 and b > 1", "a"] {
            assert_eq!(replaced(none), None, "{none}");
        }
    }

    #[test]
    fn a_graph_gets_the_comparison_last() {
        let drawn = |expression, value| {
            let tree = promql::read(expression).unwrap();
            for_graph(&tree, value, |tree| promql::print(tree).ok()).unwrap()
        };
        assert_eq!(drawn("a < 10 and b == 0", Some(5.0)), "(a and b == 0) < 5");
        assert_eq!(drawn("10 > a", None), "(a) < 10");
        assert_eq!(drawn("a < 2 * b", Some(3.0)), "a < 3 * b");
        assert_eq!(drawn("a == 0", None), "a == 0");
    }
}
