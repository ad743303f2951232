//! The built-in dashboards query only metrics that a node has.

use serde_json::Value;
use watchkeep_dashboard::built_in;
use watchkeep_model::{language::Language, promql};

/// Visits every value, with the name of the field that holds it.
fn walk<'v>(value: &'v Value, field: &'v str, visit: &mut dyn FnMut(&'v str, &'v Value)) {
    visit(field, value);
    match value {
        Value::Array(items) => items.iter().for_each(|item| walk(item, field, visit)),
        Value::Object(fields) => fields.iter().for_each(|(name, value)| walk(value, name, visit)),
        _ => {}
    }
}

#[test]
fn expressions_of_built_in_dashboards_parse_and_use_metrics_that_we_export() {
    let ours = [
        include_str!("../../src/app/app/metrics.rs"),
        include_str!("../../src/app/app/metrics/machine.rs"),
        include_str!("../../src/common/telemetry/metrics.rs"),
        include_str!("../../src/metrics/push/metrics.rs"),
        include_str!("../../src/common/model/limits.rs"),
    ]
    .concat();
    let mut n_expressions = 0;
    for it in built_in::all() {
        let model = it.model(Language::En);
        walk(&model, "", &mut |field, value| {
            let Some(expr) = value.as_str().filter(|_| field == "expr") else { return };
            let expr = expr.replace("$__rate_interval", "5m").replace("$__range", "6h");
            assert_eq!(promql::check(&expr), Ok(()), "{}: {expr}", it.name);
            let words = expr.split(|c: char| !(c.is_ascii_alphanumeric() || c == '_'));
            for metric in words.filter(|word| word.starts_with("watchkeep_")) {
                let family = metric.strip_suffix("_total").unwrap_or(metric);
                assert!(ours.contains(&format!("\"{family}\"")), "{}: {metric}", it.name);
            }
            n_expressions += 1;
        });
    }
    assert!(n_expressions > 80, "{n_expressions}");
}
