//! Works out how far back in time an expression reads.

use super::read;
use promql_parser::{
    parser::{Expr, MatrixSelector, Offset, SubqueryExpr, VectorSelector},
    util::{ExprVisitor, walk_expr},
};
use std::{convert::Infallible, time::Duration};

/// How old a sample can be and still affect the expression's value. `stale` is the lookback of an instant selector, and
/// also the result for an expression that cannot be parsed.
#[must_use]
pub fn reach(expression: &str, stale: Duration) -> Duration {
    let Ok(tree) = read(expression) else { return stale };
    let mut reach = Reach { stale, around: Duration::ZERO, longest: Duration::ZERO };
    let Ok(_) = walk_expr(&mut reach, &tree);
    reach.longest
}

/// Like [`reach`], assuming that every scraped series has a current sample. `None` if that is unknown, because the
/// expression cannot be parsed or reads recorded series.
#[must_use]
pub fn memory(expression: &str) -> Option<Duration> {
    let tree = read(expression).ok()?;
    let mut names = Names { are_scraped: true };
    let Ok(_) = walk_expr(&mut names, &tree);
    names.are_scraped.then(|| reach(expression, Duration::ZERO))
}

/// Checks that every selector names a metric, and that no name has the `:` of a recorded series.
struct Names {
    are_scraped: bool,
}

impl ExprVisitor for Names {
    type Error = Infallible;

    fn pre_visit(&mut self, expr: &Expr) -> Result<bool, Infallible> {
        if let Expr::VectorSelector(series)
        | Expr::MatrixSelector(MatrixSelector { vs: series, .. }) = expr
        {
            self.are_scraped &= series.name.as_ref().is_some_and(|name| !name.contains(':'));
        }
        Ok(true)
    }
}

struct Reach {
    stale: Duration,
    /// The sum of the enclosing subqueries' ranges and offsets.
    around: Duration,
    longest: Duration,
}

/// A negative offset looks ahead, and counts as zero.
fn back(offset: Option<&Offset>) -> Duration {
    match offset {
        Some(Offset::Pos(back)) => *back,
        Some(Offset::Neg(_)) | None => Duration::ZERO,
    }
}

fn of_subquery(SubqueryExpr { range, offset, .. }: &SubqueryExpr) -> Duration {
    range.saturating_add(back(offset.as_ref()))
}

impl ExprVisitor for Reach {
    type Error = Infallible;

    fn pre_visit(&mut self, expr: &Expr) -> Result<bool, Infallible> {
        let own = match expr {
            Expr::Subquery(subquery) => {
                self.around = self.around.saturating_add(of_subquery(subquery));
                Duration::ZERO
            }
            Expr::VectorSelector(VectorSelector { offset, .. }) => {
                self.stale.saturating_add(back(offset.as_ref()))
            }
            Expr::MatrixSelector(MatrixSelector { vs, range }) => {
                range.saturating_add(back(vs.offset.as_ref()))
            }
            _ => Duration::ZERO,
        };
        self.longest = self.longest.max(self.around.saturating_add(own));
        Ok(true)
    }

    fn post_visit(&mut self, expr: &Expr) -> Result<bool, Infallible> {
        if let Expr::Subquery(subquery) = expr {
            self.around = self.around.saturating_sub(of_subquery(subquery));
        }
        Ok(true)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ranges_offsets_and_subqueries_add_up_and_the_longest_counts() {
        let stale = Duration::from_secs(300);
        let minutes = |expression| reach(expression, stale).as_secs() / 60;
        for (expression, expected) in [
            ("up", 5),
            ("1", 0),
            ("not ( an expression", 5),
            ("rate(x[1m])", 1),
            ("rate(x[1m]) and y", 5),
            ("rate(x[20m])", 20),
            ("rate(x[20m] offset 1h) / rate(y[2h])", 120),
            ("x offset 1h", 65),
            ("x offset -1h", 5),
            ("max_over_time(rate(x[10m])[1h:1m] offset 5m) + rate(y[70m])", 75),
            ("max_over_time(max_over_time(x[1h:1m])[1h:1m]) or rate(y[3h])", 180),
            ("max_over_time(max_over_time(x[2h:1m])[2h:1m]) or rate(y[3h])", 245),
        ] {
            assert_eq!(minutes(expression), expected, "{expression}");
        }
    }

    #[test]
    fn an_expression_remembers_its_ranges_and_nobody_knows_what_a_recorded_series_does() {
        let seconds = |expression| memory(expression).map(|memory| memory.as_secs());
        for (expression, expected) in [
            ("up == 0", Some(0)),
            ("rate(x[5m]) > 1 and y", Some(300)),
            ("x offset 1h", Some(3_600)),
            ("job:x:rate5m > 1", None),
            ("max_over_time(job:x:rate5m[1m])", None),
            ("{job=\"a\"} > 1", None),
            ("not ( an expression", None),
        ] {
            assert_eq!(seconds(expression), expected, "{expression}");
        }
    }
}
