//! The types of the metrics that targets expose. `observe` gathers them, and `admission` uses them to check rules.

use serde::{Deserialize, Serialize};

/// Type of a metric, as targets declare it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Default, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum MetricKind {
    /// Only increases, except at restarts.
    Counter,
    /// Goes up and down.
    Gauge,
    /// Buckets, sum and count, each a counter; or a native histogram.
    Histogram,
    /// A histogram whose buckets go up and down.
    GaugeHistogram,
    /// Quantiles, sum and count.
    Summary,
    /// Labels with the value 1.
    Info,
    /// One series a state, 0 or 1.
    StateSet,
    /// Its type is not declared.
    #[default]
    #[serde(other)]
    Unknown,
}

/// Units that names of metrics end in by Prometheus' naming rules.
const UNITS: [&str; 12] = [
    "amperes", "bytes", "celsius", "grams", "hertz", "joules", "meters", "percent", "ratio",
    "seconds", "volts", "watts",
];

/// The unit at the end of a metric's name, or an empty text. Few exporters declare units in any other way.
#[must_use]
pub fn unit_in_name(name: &str) -> &str {
    let ends = ["_total", "_sum", "_bucket"];
    let base = ends.iter().find_map(|end| name.strip_suffix(end)).unwrap_or(name);
    let last = base.rsplit_once('_').map(|(_, last)| last);
    last.filter(|last| UNITS.contains(last)).unwrap_or_default()
}

/// Types of the metrics that are scraped now.
pub trait MetricFacts: Send + Sync + 'static {
    /// Type of the metric family or series `metric`, by exactly this name; `None` = no such
    /// metric. A histogram's `x_bucket` need not be known when `x` is.
    fn kind(&self, metric: &str) -> Option<MetricKind>;

    /// Whether any metadata has been gathered. Until then, no metric is reported as missing.
    fn ready(&self) -> bool;
}

/// Knows nothing: before the first scrape, and without a cluster.
#[derive(Debug, Clone, Copy, Default)]
pub struct NoFacts;

impl MetricFacts for NoFacts {
    fn kind(&self, _: &str) -> Option<MetricKind> {
        None
    }

    fn ready(&self) -> bool {
        false
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn units_are_those_that_names_end_in() {
        for (name, unit) in [
            ("node_network_receive_bytes_total", "bytes"),
            ("http_request_duration_seconds", "seconds"),
            ("http_request_duration_seconds_bucket", "seconds"),
            ("http_request_duration_seconds_count", ""),
            ("node_load1", ""),
            ("seconds", ""),
        ] {
            assert_eq!(unit_in_name(name), unit, "{name}");
        }
    }

    #[test]
    fn types_are_read_as_prometheus_writes_them() {
        let read = |text: &str| serde_json::from_value::<MetricKind>(text.into()).unwrap();
        assert_eq!(read("counter"), MetricKind::Counter);
        assert_eq!(read("gaugehistogram"), MetricKind::GaugeHistogram);
        assert_eq!(read("stateset"), MetricKind::StateSet);
        assert_eq!(read("unknown"), MetricKind::Unknown);
        assert_eq!(read("something-new"), MetricKind::Unknown);
    }
}
