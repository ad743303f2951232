//! Label names and the dimensions that every series of a project carries.

use std::collections::BTreeMap;

/// Sorted label set; the names are unique.
pub type Labels = BTreeMap<String, String>;

/// The values of the label `severity` that count as critical.
pub const CRITICAL_SEVERITIES: [&str; 5] = ["critical", "error", "fatal", "emergency", "page"];

/// The dimensions: labels put on every series, used for routing, filtering and permissions.
pub const DIMENSIONS: [&str; 6] =
    ["department", "project", "owner", "system", "module", "environment"];

/// The label of objects that an import of a set-up has created: the project that it was imported for.
pub const IMPORTED_FOR: &str = "imported_for";

/// A Prometheus metric name of the classic character set: that of labels, and `:`.
#[must_use]
pub fn is_metric_name(text: &str) -> bool {
    is_label_name(&text.replace(':', "_"))
}

/// A Prometheus label name of the classic character set: `[a-zA-Z_][a-zA-Z0-9_]*`.
#[must_use]
pub fn is_label_name(text: &str) -> bool {
    let bytes = text.as_bytes();
    bytes.first().is_some_and(|byte| byte.is_ascii_alphabetic() || *byte == b'_')
        && bytes.iter().all(|byte| byte.is_ascii_alphanumeric() || *byte == b'_')
}

/// The name under which a series keeps its own value of a label that its target has, too.
#[must_use]
pub fn exported(name: &str) -> String {
    format!("exported_{name}")
}

/// The name under which an imported target keeps its own value of a label of its project. It cannot be `exported_…`,
/// which Prometheus removes from `up`.
#[must_use]
pub fn of_target(name: &str) -> String {
    format!("target_{name}")
}

/// The value of `le` or `quantile` as Prometheus 3 stores it, if that differs: `1.0` for `1`, `1e+06` for `1000000`.
#[must_use]
pub fn normalised_bound(name: &str, value: &str) -> Option<String> {
    let number = ["le", "quantile"].contains(&name).then(|| value.parse::<f64>().ok())??;
    let scientific = format!("{number:e}");
    let (digits, exponent) = scientific.split_once('e')?;
    // Go's `%g` with the shortest digits.
    let text = match exponent.parse::<i32>().ok()? {
        -4..6 => format!("{number:?}"),
        exponent => format!("{digits}e{exponent:+03}"),
    };
    (text != value).then_some(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bounds_are_spelled_as_in_prometheus_3() {
        for (old, new) in [
            ("0", "0.0"),
            ("1", "1.0"),
            (".50", "0.5"),
            ("1e5", "100000.0"),
            ("2500000", "2.5e+06"),
            ("0.00001", "1e-05"),
        ] {
            assert_eq!(normalised_bound("le", old).as_deref(), Some(new));
            assert_eq!(normalised_bound("quantile", new), None);
        }
        for (name, value) in [("le", "+Inf"), ("le", "0.0001"), ("le", "big"), ("rack", "1")] {
            assert_eq!(normalised_bound(name, value), None);
        }
    }
}
