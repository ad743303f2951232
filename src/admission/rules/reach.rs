//! Which series a rule is about.

use promql_parser::{
    label::MatchOp,
    parser::{Expr, VectorSelector},
    util::{ExprVisitor, walk_expr},
};
use watchkeep_model::promql;

/// Whether an expression asks for the series of this project alone. One that nobody can read asks
/// for nothing.
pub(super) fn keeps_to(expression: &str, project: &str) -> bool {
    promql::read(expression).is_ok_and(|tree| all_have(&tree, "project", project))
}

/// Whether there are selectors and all of them ask for this value of a label.
pub(super) fn all_have(tree: &Expr, label: &str, value: &str) -> bool {
    let mut selectors = Selectors { label, value, all: 0, of_it: 0 };
    let _ = walk_expr(&mut selectors, tree);
    selectors.all > 0 && selectors.all == selectors.of_it
}

struct Selectors<'a> {
    label: &'a str,
    value: &'a str,
    all: usize,
    of_it: usize,
}

impl ExprVisitor for Selectors<'_> {
    type Error = std::convert::Infallible;

    fn pre_visit(&mut self, expr: &Expr) -> Result<bool, Self::Error> {
        let selector: &VectorSelector = match expr {
            Expr::VectorSelector(selector) => selector,
            Expr::MatrixSelector(matrix) => &matrix.vs,
            _ => return Ok(true),
        };
        self.all += 1;
        let is_it = |matcher: &promql_parser::label::Matcher| {
            matcher.name == self.label
                && matcher.op == MatchOp::Equal
                && matcher.value == self.value
        };
        let matchers = &selector.matchers;
        if matchers.or_matchers.is_empty() && matchers.matchers.iter().any(is_it) {
            self.of_it += 1;
        }
        Ok(true)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_selector_counts() {
        assert!(keeps_to(r#"rate(x{project="shop"}[5m]) > on() y{project="shop"}"#, "shop"));
        for general in
            ["up == 0", r#"x{project="shop"} > y"#, r#"x{project=~"shop"}"#, "vector(1)", "up =="]
        {
            assert!(!keeps_to(general, "shop"), "{general}");
        }
    }
}
