//! The selectors of an expression.

use promql_parser::{
    label::{MatchOp, Matcher},
    parser::{Expr, VectorSelector},
    util::{ExprVisitor, walk_expr},
};

/// Whether there are selectors, and all of them require this value of a label.
#[must_use]
pub fn all_have(tree: &Expr, label: &str, value: &str) -> bool {
    let is_it = |it: &Matcher| it.name == label && it.op == MatchOp::Equal && it.value == value;
    let has_it = |selector: &VectorSelector| {
        selector.matchers.or_matchers.is_empty() && selector.matchers.matchers.iter().any(is_it)
    };
    let selectors = selectors(tree);
    !selectors.is_empty() && selectors.iter().all(has_it)
}

/// The selectors of an expression.
#[must_use]
pub fn selectors(tree: &Expr) -> Vec<VectorSelector> {
    let mut selectors = Selectors(Vec::new());
    let _ = walk_expr(&mut selectors, tree);
    selectors.0
}

struct Selectors(Vec<VectorSelector>);

impl ExprVisitor for Selectors {
    type Error = std::convert::Infallible;

    fn pre_visit(&mut self, expr: &Expr) -> Result<bool, Self::Error> {
        match expr {
            Expr::VectorSelector(selector) => self.0.push(selector.clone()),
            Expr::MatrixSelector(matrix) => self.0.push(matrix.vs.clone()),
            _ => {}
        }
        Ok(true)
    }
}
