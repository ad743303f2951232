//! Changes the tree of an expression.

use super::{print, read};
use promql_parser::parser::{Expr, VectorSelector};

/// Calls `change` for each node, after its operands. `None` if nothing changes, or the text cannot be read or printed.
#[must_use]
pub fn edited(expression: &str, change: &mut dyn FnMut(&mut Expr)) -> Option<String> {
    let mut tree = read(expression).ok()?;
    let before = print(&tree).ok()?;
    visit(&mut tree, change);
    print(&tree).ok().filter(|after| *after != before)
}

/// The selector that a node is, with or without a range.
pub const fn selector_mut(node: &mut Expr) -> Option<&mut VectorSelector> {
    match node {
        Expr::VectorSelector(selector) => Some(selector),
        Expr::MatrixSelector(matrix) => Some(&mut matrix.vs),
        _ => None,
    }
}

/// Calls `change` for each node, after its operands.
pub fn visit(node: &mut Expr, change: &mut dyn FnMut(&mut Expr)) {
    let operands = match node {
        Expr::Aggregate(it) => it.param.iter_mut().chain([&mut it.expr]).collect(),
        Expr::Binary(it) => vec![&mut it.lhs, &mut it.rhs],
        Expr::Call(it) => it.args.args.iter_mut().collect(),
        Expr::Paren(it) => vec![&mut it.expr],
        Expr::Subquery(it) => vec![&mut it.expr],
        Expr::Unary(it) => vec![&mut it.expr],
        _ => Vec::new(),
    };
    for operand in operands {
        visit(operand, change);
    }
    change(node);
}
