//! The series that a rule watches, whether or not they meet its condition now. Pure.

use promql_parser::{
    label::{MatchOp, Matcher},
    parser::{Expr, MatrixSelector, token::T_LUNLESS, value::ValueType},
};
use std::collections::BTreeSet;
use watchkeep_model::promql;

/// A query for the combinations of the labels `by` that alerts of `expression` can have. `None` if the expression
/// cannot be read or has no series.
pub(super) fn query(expression: &str, by: &BTreeSet<String>) -> Option<String> {
    let mut tree = promql::read(expression).ok()?;
    if tree.value_type() != ValueType::Vector {
        return None;
    }
    drop_conditions(&mut tree);
    let by: Vec<&str> = by.iter().map(String::as_str).collect();
    Some(format!("group by ({}) ({})", by.join(", "), promql::print(&tree).ok()?))
}

fn drop_conditions(tree: &mut Expr) {
    match tree {
        Expr::Binary(binary) if binary.op.id() == T_LUNLESS => {
            *tree = (*binary.lhs).clone();
            drop_conditions(tree);
        }
        Expr::Binary(binary) => {
            // With `bool`, a comparison keeps every series.
            if binary.op.is_comparison_operator() {
                binary.modifier.get_or_insert_default().return_bool = true;
            }
            drop_conditions(&mut binary.lhs);
            drop_conditions(&mut binary.rhs);
        }
        Expr::Call(call) if call.func.name.starts_with("absent") => {
            if let Some(
                Expr::VectorSelector(vs) | Expr::MatrixSelector(MatrixSelector { vs, .. }),
            ) = call.args.args.first_mut().map(Box::as_mut)
            {
                // No series has this label, and `absent` takes its labels from equality matchers only.
                vs.matchers.matchers.push(Matcher::new(MatchOp::NotEqual, "watchkeep_absent", ""));
            }
        }
        Expr::Call(call) => call.args.args.iter_mut().for_each(|it| drop_conditions(it)),
        Expr::Aggregate(it) => drop_conditions(&mut it.expr),
        Expr::Paren(it) => drop_conditions(&mut it.expr),
        Expr::Subquery(it) => drop_conditions(&mut it.expr),
        Expr::Unary(it) => drop_conditions(&mut it.expr),
        _ => {}
    }
}
