//! What an expression gave over a span of time.

use super::{
    preview::samples::{Matrix, Sample, Series},
    prometheus::{Prometheus, QueryError, QueryRequest, first},
};
use std::time::Duration;
use watchkeep_model::label::Labels;

/// From when to when, and how often. In seconds, Unix ones where they are instants.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Span {
    /// The first point.
    pub from_s: u64,
    /// No point is later.
    pub to_s: u64,
    /// Between two points.
    pub step_s: u64,
}

/// One series; where it had no value it has no point.
#[derive(Debug, Clone, PartialEq)]
pub struct RangeSeries {
    /// Its name among them, if it has one.
    pub labels: Labels,
    /// Unix seconds and values.
    pub points: Vec<(f64, f64)>,
}

/// Asks for at most `most` series, and each replica for as long as `patience`. Dropping the future cancels
/// the query.
///
/// # Errors
/// See [`QueryError`].
pub async fn series(
    prometheus: &dyn Prometheus,
    expression: &str,
    span: Span,
    most: usize,
    patience: Duration,
) -> Result<Vec<RangeSeries>, QueryError> {
    let Span { from_s, to_s, step_s } = span;
    let [start, end, step] = [from_s, to_s, step_s].map(|seconds| seconds.to_string());
    let (limit, timeout) = (most.to_string(), format!("{}ms", patience.as_millis()));
    let fields = [
        ("query", expression),
        ("start", start.as_str()),
        ("end", end.as_str()),
        ("step", step.as_str()),
        ("limit", limit.as_str()),
        ("timeout", timeout.as_str()),
    ];
    let question = QueryRequest::post("/api/v1/query_range", &fields);
    let (_, envelope) = first::<Matrix>(prometheus, &question, patience).await?;
    let found = envelope.data.map(|matrix| matrix.result).unwrap_or_default();
    let point = |sample: Sample| (sample.at_s, sample.value);
    let past = |Series { metric, values }: Series| RangeSeries {
        labels: metric,
        points: values.into_iter().map(point).collect(),
    };
    Ok(found.into_iter().map(past).collect())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::prometheus::testing::Scripted;
    use serde_json::json;

    #[tokio::test]
    async fn a_range_is_asked_for_and_read() {
        let answer = json!({"status": "success", "data": {"resultType": "matrix", "result": [
            {"metric": {"job": "a"}, "values": [[10, "1.5"], [25.5, "+Inf"]]},
        ]}});
        let prometheus = Scripted::new(&[1], move |_, _| Ok((200, answer.to_string())));
        let span = Span { from_s: 10, to_s: 40, step_s: 15 };
        let found = series(&prometheus, "up > 1", span, 7, Duration::from_secs(120)).await;
        let labels = [("job".to_owned(), "a".to_owned())].into();
        let points = vec![(10.0, 1.5), (25.5, f64::INFINITY)];
        assert_eq!(found, Ok(vec![RangeSeries { labels, points }]));
        let asked = prometheus.asked.lock().unwrap().remove(0).1;
        assert_eq!(asked.path, "/api/v1/query_range");
        let form = "query=up%20%3E%201&start=10&end=40&step=15&limit=7&timeout=120000ms";
        assert_eq!(asked.form.as_deref(), Some(form));
    }
}
