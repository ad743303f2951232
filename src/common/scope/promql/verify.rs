//! Parses a confined expression again, to verify that it is the original plus the scope's matcher.

use promql_parser::{
    label::{MatchOp, Matcher, Matchers},
    parser::{
        AggregateExpr, BinaryExpr, Call, Expr, MatrixSelector, ParenExpr, SubqueryExpr, UnaryExpr,
        VectorSelector, parse,
    },
};
use watchkeep_model::{matcher, promql::Fault};

/// Whether every selector of `text` begins with `scope`, and `text` without it is `tree`.
pub(super) fn verify(text: &str, tree: &Expr, scope: &matcher::Matcher) -> Result<(), Fault> {
    let fault = |reason: &str| {
        Err(Fault { place: None, reason: format!("cannot be limited to a scope: {reason}") })
    };
    let mut printed = match parse(text) {
        Ok(printed) => printed,
        Err(reason) => return fault(&reason),
    };
    if !strip_scope(&mut printed, scope) {
        return fault("a selector of it would be free");
    }
    if printed == *tree { Ok(()) } else { fault("it would mean something else; simplify it") }
}

/// Takes `scope` out of every selector; false when one does not begin with it.
fn strip_scope(tree: &mut Expr, scope: &matcher::Matcher) -> bool {
    match tree {
        Expr::Aggregate(AggregateExpr { op: _, expr, param, modifier: _ }) => {
            param.as_mut().is_none_or(|param| strip_scope(param, scope)) && strip_scope(expr, scope)
        }
        Expr::Binary(BinaryExpr { op: _, lhs, rhs, modifier: _ }) => {
            strip_scope(lhs, scope) && strip_scope(rhs, scope)
        }
        Expr::Unary(UnaryExpr { expr })
        | Expr::Paren(ParenExpr { expr })
        | Expr::Subquery(SubqueryExpr { expr, offset: _, at: _, range: _, step: _ }) => {
            strip_scope(expr, scope)
        }
        Expr::Call(Call { func: _, args }) => {
            args.args.iter_mut().all(|tree| strip_scope(tree, scope))
        }
        Expr::VectorSelector(selector)
        | Expr::MatrixSelector(MatrixSelector { vs: selector, range: _ }) => {
            let VectorSelector { name: _, matchers, offset: _, at: _ } = selector;
            let Matchers { matchers, or_matchers } = matchers;
            if !or_matchers.is_empty()
                || !matchers.first().is_some_and(|first| is_scope(first, scope))
            {
                return false;
            }
            matchers.remove(0);
            true
        }
        Expr::NumberLiteral(_) | Expr::StringLiteral(_) => true,
        Expr::Extension(_) => false,
    }
}

fn is_scope(matcher: &Matcher, scope: &matcher::Matcher) -> bool {
    let Matcher { op, name, value } = matcher;
    matches!(op, MatchOp::Re(_))
        && scope.op == matcher::Op::Regex
        && *name == scope.name
        && *value == scope.value
}
