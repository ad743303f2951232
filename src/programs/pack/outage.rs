//! Whether an alerting rule reports a monitor that is down. Pure.
//!
//! The expression is evaluated twice over the few series whose values are known without a query: as they are while the
//! monitor is up, and while it is down. What cannot be followed, such as a recorded series, counts as not reporting it.

use promql_parser::parser::{
    BinaryExpr, Call, Expr, LabelModifier, MatrixSelector, VectorSelector,
    token::{
        T_ADD, T_AVG, T_DIV, T_EQLC, T_GTE, T_GTR, T_LAND, T_LOR, T_LSS, T_LTE, T_LUNLESS, T_MAX,
        T_MIN, T_MUL, T_NEQ, T_SUB, T_SUM, TokenId,
    },
    value::ValueType,
};
use std::cmp::Ordering;
use watchkeep_model::{
    job,
    label::{DIMENSIONS, Labels},
    monitor::IDENTITY,
    promql,
};

const UP: &str = "up";
/// What every probe of `blackbox_exporter` reports.
pub const PROBE_SUCCESS: &str = "probe_success";

/// How a monitor is down.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Outage {
    /// Its target cannot be scraped.
    Scrape,
    /// Its metric for "up" is 0; a job is late.
    Check,
    /// The last run of a job has failed.
    JobFailed,
}

/// The series of one monitor.
#[derive(Clone, Copy)]
pub struct MonitorSeries<'a> {
    /// The labels that all of them have.
    pub labels: &'a Labels,
    /// The metric that is 1 while it is up; `None` if a successful scrape is enough.
    pub up_metric: Option<&'a str>,
    /// The rule is one of the monitor's pack, so the monitor has the other metrics that it reads.
    pub has_all_metrics: bool,
}

#[derive(Debug, Clone, Copy, PartialEq)]
enum Sample {
    Absent,
    /// It may be there, with any value.
    Unknown,
    Known(f64),
}

impl MonitorSeries<'_> {
    /// The outage of the service itself, as opposed to that of its exporter or prober.
    #[must_use]
    pub const fn usual_outage(&self) -> Outage {
        if self.up_metric.is_some() { Outage::Check } else { Outage::Scrape }
    }

    /// Whether the rule fires during this outage, and because of it.
    #[must_use]
    pub fn is_reported_by(&self, rule: &Expr, outage: Outage) -> bool {
        match self.evaluate(rule, Some(outage)) {
            Sample::Absent => false,
            Sample::Unknown => self.evaluate(rule, None) == Sample::Absent,
            Sample::Known(_) => !matches!(self.evaluate(rule, None), Sample::Known(_)),
        }
    }

    /// Whether the rule can fire for this monitor at all.
    #[must_use]
    pub fn is_read_by(&self, rule: &Expr) -> bool {
        let cases = [None, Some(Outage::Scrape), Some(Outage::Check), Some(Outage::JobFailed)];
        cases.into_iter().any(|outage| self.evaluate(rule, outage) != Sample::Absent)
    }

    fn evaluate(&self, expr: &Expr, outage: Option<Outage>) -> Sample {
        let inner = |expr: &Expr| self.evaluate(expr, outage);
        match expr {
            Expr::VectorSelector(selector)
            | Expr::MatrixSelector(MatrixSelector { vs: selector, .. }) => {
                self.select(selector, outage)
            }
            Expr::NumberLiteral(number) => Sample::Known(number.val),
            Expr::Paren(paren) => inner(&paren.expr),
            Expr::Subquery(subquery) => inner(&subquery.expr),
            Expr::Unary(unary) => inner(&unary.expr).forget_value(),
            Expr::Aggregate(it) if matches!(it.op.id(), T_MIN | T_MAX | T_AVG | T_SUM) => {
                inner(&it.expr)
            }
            Expr::Aggregate(it) => inner(&it.expr).forget_value(),
            Expr::Call(call) => call_result(call, &inner),
            Expr::Binary(binary) => binary_result(binary, &inner),
            Expr::StringLiteral(_) | Expr::Extension(_) => Sample::Unknown,
        }
    }

    fn select(&self, selector: &VectorSelector, outage: Option<Outage>) -> Sample {
        let name = selector.name.as_deref().unwrap_or_default();
        let is_job = self.up_metric == Some(job::UP);
        let flag = |is_set: bool| Sample::Known(f64::from(u8::from(is_set)));
        let sample = match name {
            UP => flag(outage != Some(Outage::Scrape)),
            _ if self.up_metric == Some(name) => match outage {
                Some(Outage::Scrape) => Sample::Absent,
                _ => flag(outage.is_none()),
            },
            job::LATE if is_job => flag(outage == Some(Outage::Check)),
            job::EXIT_CODE if is_job => flag(outage == Some(Outage::JobFailed)),
            "ALERTS" | PROBE_SUCCESS => return Sample::Absent,
            _ if self.has_all_metrics => Sample::Unknown,
            _ => return Sample::Absent,
        };
        // Other metrics may have labels of their own.
        let is_known = |label: &str| {
            [UP, PROBE_SUCCESS].contains(&name)
                || self.labels.contains_key(label)
                || IDENTITY.contains(&label)
                || DIMENSIONS.contains(&label)
        };
        let mut matchers = selector.matchers.matchers.iter().filter(|it| is_known(&it.name));
        let value = |label: &str| self.labels.get(label).map_or("", String::as_str);
        if matchers.all(|it| it.is_match(value(&it.name))) { sample } else { Sample::Absent }
    }
}

/// The selectors for which a rule fires whenever one of their series is 0, with that series' labels, and never while it
/// is 1. Joins, conditions and aggregations leave a doubt, and give none.
#[must_use]
pub fn surely_reported(rule: &Expr) -> Vec<VectorSelector> {
    match rule {
        Expr::Paren(paren) => surely_reported(&paren.expr),
        Expr::Binary(it)
            if it.op.id() == T_LOR
                && it.modifier.as_ref().is_none_or(|it| it.matching.is_none()) =>
        {
            [surely_reported(&it.lhs), surely_reported(&it.rhs)].concat()
        }
        _ => {
            only_selector(rule).filter(|it| fires_at_zero(rule, it)).into_iter().cloned().collect()
        }
    }
}

/// The selector of an expression that does nothing but calculate with each of its series.
fn only_selector(expr: &Expr) -> Option<&VectorSelector> {
    match expr {
        Expr::VectorSelector(it) | Expr::MatrixSelector(MatrixSelector { vs: it, .. }) => {
            (it.offset.is_none() && it.at.is_none() && it.matchers.or_matchers.is_empty())
                .then_some(it)
        }
        Expr::Paren(paren) => only_selector(&paren.expr),
        Expr::Call(call) if call.func.name.ends_with("_over_time") => {
            only_selector(call.args.args.last()?)
        }
        Expr::Binary(binary) => match (&*binary.lhs, &*binary.rhs) {
            (series, Expr::NumberLiteral(_)) | (Expr::NumberLiteral(_), series) => {
                only_selector(series)
            }
            _ => None,
        },
        _ => None,
    }
}

fn fires_at_zero(rule: &Expr, selector: &VectorSelector) -> bool {
    let mut for_any_series = rule.clone();
    promql::visit(&mut for_any_series, &mut |node| {
        if let Some(it) = promql::selector_mut(node) {
            it.matchers.matchers.clear();
        }
    });
    let up_metric = selector.name.as_deref().filter(|it| *it != UP);
    let series = MonitorSeries { labels: &Labels::new(), up_metric, has_all_metrics: false };
    matches!(series.evaluate(&for_any_series, Some(series.usual_outage())), Sample::Known(_))
        && series.evaluate(&for_any_series, None) == Sample::Absent
}

impl Sample {
    const fn forget_value(self) -> Self {
        if matches!(self, Self::Absent) { self } else { Self::Unknown }
    }
}

fn call_result(call: &Call, evaluate: &dyn Fn(&Expr) -> Sample) -> Sample {
    let mut arguments = call.args.args.iter();
    let series =
        arguments.find(|it| matches!(it.value_type(), ValueType::Vector | ValueType::Matrix));
    let Some(sample) = series.map(|it| evaluate(it)) else { return Sample::Unknown };
    match call.func.name {
        "absent" | "absent_over_time" if sample == Sample::Absent => Sample::Known(1.0),
        "absent" | "absent_over_time" => Sample::Absent,
        "scalar" => Sample::Unknown,
        "last_over_time" | "min_over_time" | "max_over_time" | "avg_over_time"
        | "quantile_over_time" | "label_replace" | "label_join" => sample,
        "sum_over_time" if sample == Sample::Known(0.0) => sample,
        _ => sample.forget_value(),
    }
}

fn binary_result(binary: &BinaryExpr, evaluate: &dyn Fn(&Expr) -> Sample) -> Sample {
    use Sample::{Absent, Known, Unknown};
    let matching = binary.modifier.as_ref().and_then(|it| it.matching.as_ref());
    let is_same_target = matching.is_none_or(|matching| match matching {
        LabelModifier::Include(names) => names.labels.iter().any(|it| it == "instance"),
        LabelModifier::Exclude(names) => names.labels.iter().all(|it| it != "instance"),
    });
    let op = binary.op.id();
    let left = evaluate(&binary.lhs);
    let right = if is_same_target || op == T_LOR { evaluate(&binary.rhs) } else { Unknown };
    match (op, left, right) {
        (T_LOR, Absent, _) | (T_LOR, Unknown, Known(_)) => right,
        (T_LUNLESS, _, Known(_)) => Absent,
        (T_LOR | T_LUNLESS, ..) => left,
        (_, Absent, _) | (_, _, Absent) => Absent,
        (T_LAND, ..) => left,
        (T_ADD, Known(a), Known(b)) => Known(a + b),
        (T_SUB, Known(a), Known(b)) => Known(a - b),
        (T_MUL, Known(a), Known(b)) => Known(a * b),
        (T_DIV, Known(a), Known(b)) if b.is_normal() => Known(a / b),
        (_, Known(a), Known(b)) => match compare(op, a.partial_cmp(&b)) {
            Some(holds) if binary.return_bool() => Known(f64::from(u8::from(holds))),
            Some(true) if binary.lhs.value_type() == ValueType::Scalar => right,
            Some(true) => left,
            Some(false) => Absent,
            None => Unknown,
        },
        // Such as the value of an info series, which only lends its labels.
        (T_MUL, Known(a), Unknown) if !a.is_normal() => left,
        _ => Unknown,
    }
}

fn compare(op: TokenId, order: Option<Ordering>) -> Option<bool> {
    let order = order?;
    Some(match op {
        T_EQLC => order.is_eq(),
        T_NEQ => order.is_ne(),
        T_LSS => order.is_lt(),
        T_LTE => order.is_le(),
        T_GTR => order.is_gt(),
        T_GTE => order.is_ge(),
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn reports(expression: &str, up_metric: Option<&str>) -> bool {
        let labels = [("job", "web"), ("instance", "a:80"), ("project", "shop")];
        let labels = labels.map(|(name, value)| (name.to_owned(), value.to_owned())).into();
        let series = MonitorSeries { labels: &labels, up_metric, has_all_metrics: false };
        series.is_reported_by(&promql::read(expression).unwrap(), series.usual_outage())
    }

    #[test]
    fn a_rule_reports_an_outage_however_it_is_spelled() {
        for rule in [
            "up == 0",
            r#"up{project="shop",job=~"web|db"} < 1"#,
            "0 == up",
            "up != 1",
            "1 - up > 0",
            "avg_over_time(up[5m]) * 100 < 50",
            "count by (instance) (up == 0) > 0",
            "errors > 5 or up == 0",
            "up == 0 and on () hour() > 8",
            r#"up == 0 unless ALERTS{alertname="Other"}"#,
        ] {
            assert!(reports(rule, None), "{rule}");
        }
        assert!(reports("probe_success == 0", Some(PROBE_SUCCESS)));
    }

    #[test]
    fn only_a_rule_without_further_conditions_is_sure_to_report() {
        for (rule, n_selectors) in [
            (r#"up{job="web"} == 0"#, 1),
            ("(1 - redis_up) > 0", 1),
            ("avg_over_time(up[5m]) * 100 < 50", 1),
            ("up == 0 or absent(up) or pg_up < 1", 2),
            ("up == 0 and on () hour() > 8", 0),
            ("up == 0 unless in_service", 0),
            ("sum by (instance) (up) == 0", 0),
            ("up offset 1h == 0", 0),
            ("up == bool 0", 0),
            ("up == 1", 0),
            ("absent_over_time(up[5m])", 0),
            ("kafka_brokers < 3", 0),
        ] {
            assert_eq!(surely_reported(&promql::read(rule).unwrap()).len(), n_selectors, "{rule}");
        }
    }

    #[test]
    fn a_rule_about_something_else_does_not() {
        for rule in [
            "up == 1",
            "up",
            "vector(1)",
            "changes(up[10m]) > 3",
            r#"up{project="bank"} == 0"#,
            r#"up{environment="production"} == 0"#,
            r#"up{tier="db"} == 0"#,
            "up == 0 and on (instance) node_uname_info",
            r#"up == 0 unless up{job="web"}"#,
            "probe_success == 0",
        ] {
            assert!(!reports(rule, None), "{rule}");
        }
        assert!(!reports("up == 0", Some(PROBE_SUCCESS)), "that is about the prober");
        assert!(!reports("avg_over_time(probe_success[9m]) < 0.9 > 0", Some(PROBE_SUCCESS)));
    }
}
