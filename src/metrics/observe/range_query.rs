//! Runs a range query, and returns its series as numbers.

use super::prometheus::{self, Prometheus, QueryError, QueryRequest, Sample, Series};
use std::time::Duration;
use watchkeep_model::label::Labels;

/// The range and the step of a query, in Unix seconds.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Span {
    /// The first point.
    pub from_s: u64,
    /// No point is later.
    pub to_s: u64,
    /// Between two points.
    pub step_s: u64,
}

/// One series. Steps without a value have no point.
#[derive(Debug, Clone, PartialEq)]
pub struct RangeSeries {
    /// Including `__name__`, if it has one.
    pub labels: Labels,
    /// Unix seconds and values.
    pub points: Vec<(f64, f64)>,
}

/// Returns at most `max_series`, and waits up to `timeout` for each replica. Dropping the future cancels the query.
pub async fn series(
    prometheus: &dyn Prometheus,
    expression: &str,
    span: Span,
    max_series: usize,
    timeout: Duration,
) -> Result<Vec<RangeSeries>, QueryError> {
    let request = QueryRequest::range(expression, span.from_s, span.to_s, span.step_s)
        .with("limit", max_series)
        .with("timeout", format!("{}ms", timeout.as_millis()));
    let found = prometheus::series(prometheus, &request, timeout).await?;
    let point = |sample: Sample| (sample.at_s, sample.value);
    let convert = |Series { metric, values, .. }: Series| RangeSeries {
        labels: metric,
        points: values.into_iter().map(point).collect(),
    };
    Ok(found.into_iter().map(convert).collect())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::prometheus::testing::Scripted;
    use serde_json::json;

    #[tokio::test]
    async fn a_range_is_requested_and_parsed() {
        let response = json!({"status": "success", "data": {"resultType": "matrix", "result": [
            {"metric": {"job": "a"}, "values": [[10, "1.5"], [25.5, "+Inf"]]},
        ]}});
        let prometheus = Scripted::new(&[1], move |_, _| Ok((200, response.to_string())));
        let span = Span { from_s: 10, to_s: 40, step_s: 15 };
        let found = series(&prometheus, "up > 1", span, 7, Duration::from_secs(120)).await;
        let labels = [("job".to_owned(), "a".to_owned())].into();
        let points = vec![(10.0, 1.5), (25.5, f64::INFINITY)];
        assert_eq!(found, Ok(vec![RangeSeries { labels, points }]));
        let request = prometheus.requests.lock().unwrap().remove(0).1;
        assert_eq!(request.path, "/api/v1/query_range");
        let form = "query=up%20%3E%201&start=10&end=40&step=15&limit=7&timeout=120000ms";
        assert_eq!(request.form.as_deref(), Some(form));
    }
}
