//! The inputs of an expression: the selectors whose series must be there for its result to mean anything.

use super::{
    condition::{is_comparison, is_narrower},
    scope::Scope,
};
use promql_parser::parser::{
    AggregateExpr, BinaryExpr, Call, Expr, Offset, VectorMatchCardinality, VectorSelector,
    token::{T_BOTTOMK, T_LAND, T_LOR, T_LUNLESS, T_TOPK},
};
use std::time::Duration;

/// How an expression reads one of its parts.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Usage {
    pub(super) scope: Scope,
    /// The sum of the ranges around it.
    pub(super) window_ms: u64,
    /// The range of a `last_over_time` around it, which needs one sample and no full window.
    pub(super) last_within_ms: u64,
    pub(super) offset_ms: u64,
    is_compared: bool,
    /// As `x` in `(x or up * 0) > 0`: the rule says what its absence means.
    pub(super) has_default: bool,
}

impl Usage {
    pub(super) const fn new(scope: Scope, window_ms: u64) -> Self {
        Self {
            scope,
            window_ms,
            last_within_ms: 0,
            offset_ms: 0,
            is_compared: false,
            has_default: false,
        }
    }

    fn within(&self, scope: Scope) -> Self {
        Self { scope, ..*self }
    }

    fn shifted(&self, range: Duration, offset: Option<&Offset>) -> Self {
        let offset = if let Some(Offset::Pos(it)) = offset { milliseconds(*it) } else { 0 };
        let window_ms = self.window_ms + milliseconds(range);
        Self { window_ms, offset_ms: self.offset_ms + offset, ..self.clone() }
    }
}

#[derive(Debug, Default)]
pub(super) struct Inputs {
    /// The selectors are without their offsets.
    pub(super) selectors: Vec<(VectorSelector, Usage)>,
    /// The expression can have a result without any series.
    pub(super) tests_absence: bool,
}

impl Inputs {
    pub(super) fn of(tree: &Expr, usage: &Usage) -> Self {
        let mut inputs = Self::default();
        inputs.walk(tree, usage);
        inputs
    }

    fn walk(&mut self, expr: &Expr, usage: &Usage) {
        match expr {
            Expr::VectorSelector(it) => self.add(it, Duration::ZERO, usage),
            Expr::MatrixSelector(it) => self.add(&it.vs, it.range, usage),
            Expr::Subquery(it) if it.at.is_none() => {
                self.walk(&it.expr, &usage.shifted(it.range, it.offset.as_ref()));
            }
            Expr::Paren(it) => self.walk(&it.expr, usage),
            Expr::Unary(it) => self.walk(&it.expr, usage),
            Expr::Aggregate(AggregateExpr { op, expr, param, modifier }) => {
                let scope = match modifier {
                    _ if matches!(op.id(), T_TOPK | T_BOTTOMK) => usage.scope.clone(),
                    Some(modifier) => usage.scope.below(modifier),
                    None => Scope::NONE,
                };
                self.walk(expr, &usage.within(scope.without(param.as_deref().and_then(text))));
            }
            Expr::Call(call) => self.call(call, usage),
            Expr::Binary(binary) => self.binary(binary, usage),
            _ => {}
        }
    }

    fn add(&mut self, selector: &VectorSelector, range: Duration, usage: &Usage) {
        let usage = usage.shifted(range, selector.offset.as_ref());
        // Thresholds repeat a rule's selectors for each of their monitors.
        let is_known =
            self.selectors.iter().any(|it| it.1 == usage && is_narrower(selector, &it.0));
        // These series end whenever an alert does.
        let is_alerts = selector.name.as_ref().is_some_and(|it| it.starts_with("ALERTS"));
        self.tests_absence |= usage.has_default;
        if !is_known && !is_alerts && selector.at.is_none() {
            self.selectors.push((VectorSelector { offset: None, ..selector.clone() }, usage));
        }
    }

    fn call(&mut self, Call { func, args }: &Call, usage: &Usage) {
        let scope = match (func.name, args.args.first().map(AsRef::as_ref)) {
            ("absent" | "absent_over_time", _) => return self.tests_absence = true,
            ("last_over_time", Some(Expr::MatrixSelector(it))) => {
                let usage = Usage { last_within_ms: milliseconds(it.range), ..usage.clone() };
                return self.add(&it.vs, Duration::ZERO, &usage);
            }
            ("scalar", _) => Scope::NONE,
            ("histogram_quantile" | "histogram_fraction", _) => usage.scope.without(["le"]),
            ("label_replace" | "label_join", _) => {
                usage.scope.without(args.args.get(1).and_then(|it| text(it)))
            }
            _ => usage.scope.clone(),
        };
        let usage = usage.within(scope);
        args.args.iter().for_each(|argument| self.walk(argument, &usage));
    }

    fn binary(&mut self, binary: &BinaryExpr, usage: &Usage) {
        let BinaryExpr { op, lhs, rhs, modifier } = binary;
        let usage =
            &Usage { is_compared: usage.is_compared || is_comparison(binary), ..usage.clone() };
        let scope = &usage.scope;
        let modifier = modifier.as_ref();
        let matching = modifier.and_then(|it| it.matching.as_ref());
        let matched = matching.map_or_else(|| scope.clone(), |it| scope.below(it));
        let many = |copied: &[String]| usage.within(scope.without(copied));
        let one = |copied: &[String]| {
            usage.within(matched.with(copied.iter().filter(|it| scope.has(it))))
        };
        let (left, right) = match (op.id(), modifier.map(|it| &it.card)) {
            (T_LUNLESS, _) => return self.walk(lhs, usage),
            (T_LOR, _) => {
                (Usage { has_default: usage.is_compared, ..usage.clone() }, usage.clone())
            }
            (T_LAND, _) => (usage.clone(), one(&[])),
            (_, Some(VectorMatchCardinality::ManyToOne(it))) => (many(&it.labels), one(&it.labels)),
            (_, Some(VectorMatchCardinality::OneToMany(it))) => (one(&it.labels), many(&it.labels)),
            _ => (one(&[]), one(&[])),
        };
        self.walk(lhs, &left);
        self.walk(rhs, &right);
    }
}

fn text(expr: &Expr) -> Option<&str> {
    if let Expr::StringLiteral(it) = expr { Some(&it.val) } else { None }
}

fn milliseconds(duration: Duration) -> u64 {
    duration.as_secs() * 1_000 + u64::from(duration.subsec_millis())
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_model::promql;

    /// Each input's name, which of the labels `a`, `b` and `le` reach the result, and its window and offset in minutes.
    fn inputs(expression: &str) -> String {
        let found = Inputs::of(&promql::read(expression).unwrap(), &Usage::new(Scope::ALL, 0));
        let describe = |(selector, usage): (VectorSelector, Usage)| {
            let labels: Vec<_> =
                ["a", "b", "le"].into_iter().filter(|it| usage.scope.has(it)).collect();
            let window = usage.window_ms / 60_000;
            let offset = usage.offset_ms / 60_000;
            let default = if usage.has_default { " default" } else { "" };
            format!("{}({}) {window} {offset}{default}", selector.name.unwrap(), labels.join(","))
        };
        found.selectors.into_iter().map(describe).collect::<Vec<_>>().join("; ")
    }

    #[test]
    fn inputs_have_the_labels_that_reach_the_alert_and_the_ranges_around_them() {
        for (expression, expected) in [
            ("sum by (a) (max without (a) (x)) > scalar(y)", "x() 0 0; y() 0 0"),
            ("topk by (a) (1, x) unless y or absent(z)", "x(a,b,le) 0 0"),
            ("histogram_quantile(0.9, sum by (a, le) (rate(x[5m])))", "x(a) 5 0"),
            ("max_over_time(rate(x[1m] offset 2m)[9m:] offset 1m)", "x(a,b,le) 10 3"),
            ("x * on (a) group_left (b) y", "x(a,le) 0 0; y(a,b) 0 0"),
            ("x * on (a) group_right (b) y", "x(a,b) 0 0; y(a,le) 0 0"),
            ("x > ignoring (a) y and on (le) z", "x(b,le) 0 0; y(b,le) 0 0; z(le) 0 0"),
            (r#"label_replace(count_values without () ("a", x), "b", "", "", "")"#, "x(le) 0 0"),
            (r#"x > 1 or x{a="1"} > 2 or ALERTS or y @ 5"#, "x(a,b,le) 0 0"),
            ("(x or last_over_time(y[1d])) > 0", "x(a,b,le) 0 0 default; y(a,b,le) 0 0"),
        ] {
            assert_eq!(inputs(expression), expected, "{expression}");
        }
    }
}
