//! The metrics that a dashboard names. A viewer who has access to only that dashboard may query
//! these and no others.
//!
//! Variables are substituted in the browser, so whole expressions cannot be compared. Instead, a metric
//! is allowed if its name occurs as a word anywhere in the dashboard. If a variable is part of a metric
//! name, all metrics are allowed.

use promql_parser::{
    label::MatchOp,
    parser::{AggregateExpr, Expr, VectorSelector},
    util::{ExprVisitor, walk_expr},
};
use serde_json::Value;
use std::{collections::BTreeSet, convert::Infallible};
use watchkeep_model::promql;

const NAME_LABEL: &str = "__name__";

/// The words of a dashboard.
#[derive(Debug)]
pub struct Metrics<'m> {
    words: BTreeSet<&'m str>,
    /// Metric names depend on a variable, so any metric is allowed.
    any: bool,
}

impl<'m> Metrics<'m> {
    /// Collects the words of a classic model.
    #[must_use]
    pub fn of(model: &'m Value) -> Self {
        // The portal queries `up` to find the scrape interval.
        let mut metrics = Self { words: BTreeSet::from(["up"]), any: false };
        metrics.read(model);
        metrics
    }

    fn read(&mut self, value: &'m Value) {
        match value {
            Value::String(text) => {
                self.any |= text.contains(NAME_LABEL)
                    || text.starts_with("metrics(")
                    || has_variable_in_word(text);
                self.words
                    .extend(text.split(|c: char| !is_name_char(c)).filter(|word| !word.is_empty()));
            }
            Value::Array(items) => items.iter().for_each(|item| self.read(item)),
            Value::Object(fields) => fields.values().for_each(|field| self.read(field)),
            Value::Null | Value::Bool(_) | Value::Number(_) => {}
        }
    }

    /// Whether the dashboard contains this metric or label name.
    #[must_use]
    pub fn names(&self, word: &str) -> bool {
        self.any || self.words.contains(word)
    }

    /// Whether an expression selects only allowed metrics. False if it does not parse.
    #[must_use]
    pub fn cover(&self, expression: &str) -> bool {
        let covers = |tree: &Expr| walk_expr(&mut Selectors(self), tree) == Ok(true);
        self.any || promql::read(expression).is_ok_and(|tree| covers(&tree))
    }

    fn has(&self, selector: &VectorSelector) -> bool {
        let VectorSelector { name, matchers, .. } = selector;
        if let Some(name) = name {
            return self.words.contains(name.as_str());
        }
        matchers.or_matchers.is_empty()
            && matchers.matchers.iter().any(|matcher| {
                matcher.name == NAME_LABEL
                    && matcher.op == MatchOp::Equal
                    && self.words.contains(matcher.value.as_str())
            })
    }
}

/// Stops at the first selector that is not allowed.
struct Selectors<'a>(&'a Metrics<'a>);

impl ExprVisitor for Selectors<'_> {
    type Error = Infallible;

    fn pre_visit(&mut self, expr: &Expr) -> Result<bool, Infallible> {
        match expr {
            // `walk_expr` does not visit an aggregation's parameter, such as the count of `topk`.
            Expr::Aggregate(AggregateExpr { param: Some(param), .. }) => walk_expr(self, param),
            Expr::VectorSelector(selector) => Ok(self.0.has(selector)),
            Expr::MatrixSelector(matrix) => Ok(self.0.has(&matrix.vs)),
            _ => Ok(true),
        }
    }
}

/// Whether `c` can be part of a metric or label name.
const fn is_name_char(c: char) -> bool {
    c.is_ascii_alphanumeric() || matches!(c, '_' | ':')
}

/// Whether a variable is part of a longer word: `node_${what}_bytes`. Grafana's own variables, which
/// begin with two underscores, are time values and do not count.
fn has_variable_in_word(text: &str) -> bool {
    let is_part = |c: char| c.is_ascii_alphanumeric() || c == '_';
    text.match_indices('$').any(|(at, _)| {
        let before = &text[..at];
        let after = &text[at + 1..];
        let braced = after.strip_prefix('{').and_then(|rest| rest.split_once('}'));
        let (name, suffix) = braced.unwrap_or((after, ""));
        name.starts_with(|c: char| c.is_ascii_alphabetic() || c == '_')
            && !name.starts_with("__")
            && (before.ends_with(is_part) || suffix.starts_with(is_part))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn dashboard(expr: &str) -> Value {
        json!({"title": "Machines", "panels": [{"targets": [{"expr": expr}]}]})
    }

    #[test]
    fn only_metrics_named_in_the_dashboard_are_covered() {
        let model = dashboard(r#"sum by (job) (rate(hits_total{job=~"$job"}[$__rate_interval]))"#);
        let metrics = Metrics::of(&model);
        for good in [
            r#"sum by (job) (rate(hits_total{job=~"shop"}[1m]))"#,
            r#"{__name__="hits_total"}"#,
            "hits_total or hits_total offset 1d",
            r#"up{job="watchkeep"}[15m]"#,
            "vector(1)",
        ] {
            assert!(metrics.cover(good), "{good}");
        }
        for other in [
            "secrets_total",
            r#"{job="shop"}"#,
            r#"{__name__=~"hits.*"}"#,
            r#"{__name__!="hits_total"}"#,
            "hits_total or secrets_total",
            "topk(scalar(secrets_total), hits_total)",
            "max_over_time(secrets_total[1d:1m])",
            "hits_total +",
            "",
        ] {
            assert!(!metrics.cover(other), "{other}");
        }
        assert!(metrics.names("job") && !metrics.names("password"));
    }

    #[test]
    fn a_variable_in_a_metric_name_allows_all_metrics() {
        for any in ["node_${what}_bytes", "node_$what", "${what}_total", "count by (__name__) (up)"]
        {
            assert!(Metrics::of(&dashboard(any)).cover("secrets_total"), "{any}");
        }
        for named in [
            r#"up{instance="$node:$port"}"#,
            r#"up{instance=~"${node}:9100"}"#,
            "rate(up[${__range_s}s])",
            r#"up{job=~"web$"}"#,
            "up / $share",
        ] {
            assert!(!Metrics::of(&dashboard(named)).cover("secrets_total"), "{named}");
        }
    }
}
