//! Derives an expression's unit from Prometheus' naming rules for metrics, as the portal's graphs do.

use promql_parser::parser::Expr;
use watchkeep_model::promql;
use watchkeep_picture::Unit;

/// Recognizes a single metric, optionally aggregated or as a rate.
pub(super) fn unit(expression: &str) -> Unit {
    promql::read(expression).map_or(Unit::Number, |tree| of(&tree, false))
}

fn of(tree: &Expr, rated: bool) -> Unit {
    match tree {
        Expr::Paren(inner) => of(&inner.expr, rated),
        Expr::Aggregate(all) => match all.op.to_string().as_str() {
            "sum" | "avg" | "min" | "max" | "topk" | "bottomk" | "quantile" => of(&all.expr, rated),
            _ => Unit::Number,
        },
        Expr::Call(call) => match (call.func.name, call.args.args.last()) {
            ("rate" | "irate" | "deriv", Some(inner)) => of(inner, true),
            (
                "avg_over_time" | "min_over_time" | "max_over_time" | "last_over_time"
                | "quantile_over_time" | "abs" | "sort" | "sort_desc",
                Some(inner),
            ) => of(inner, rated),
            _ => Unit::Number,
        },
        Expr::VectorSelector(selector) => named(selector.name.as_deref(), rated),
        Expr::MatrixSelector(selector) => named(selector.vs.name.as_deref(), rated),
        _ => Unit::Number,
    }
}

fn named(metric: Option<&str>, rated: bool) -> Unit {
    let Some(name) = metric else { return Unit::Number };
    let counted = ["_total", "_count", "_sum"].iter().find_map(|end| name.strip_suffix(end));
    let name = counted.unwrap_or(name);
    match name.rsplit_once('_').map_or(name, |(_, last)| last) {
        "bytes" if rated => Unit::BytesPerSecond,
        "bytes" => Unit::Bytes,
        // Seconds in each second.
        "seconds" if rated => Unit::Share,
        "seconds" => Unit::Seconds,
        "ratio" => Unit::Share,
        "celsius" => Unit::Celsius,
        _ if rated => Unit::PerSecond,
        _ => Unit::Number,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_unit_follows_from_the_metric_name_where_the_expression_preserves_it() {
        for (expression, wanted) in [
            ("node_memory_MemAvailable_bytes{job=\"node\"}", Unit::Bytes),
            (
                "sum by (instance) (rate(node_network_receive_bytes_total[5m]))",
                Unit::BytesPerSecond,
            ),
            ("max(quantile_over_time(0.9, x_duration_seconds[1h]))", Unit::Seconds),
            ("rate(node_cpu_seconds_total[5m])", Unit::Share),
            ("rate(http_requests_total[1m])", Unit::PerSecond),
            ("(disk_used_ratio)", Unit::Share),
            ("node_hwmon_temp_celsius", Unit::Celsius),
            ("a_bytes / b_bytes", Unit::Number),
            ("count(a_bytes)", Unit::Number),
            ("{job=\"a\"}", Unit::Number),
            ("no such expression", Unit::Number),
        ] {
            assert_eq!(unit(expression), wanted, "{expression}");
        }
    }
}
