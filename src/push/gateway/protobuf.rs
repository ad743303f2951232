//! Length-delimited `MetricFamily` messages, which Go's client pushes. Pure.

use super::request::MAX_SAMPLES;
use prost::Message;
use watchkeep_model::{
    exposition::{Exposition, Sample},
    label::{Labels, is_metric_name},
};

/// By the numbers of `MetricType`.
const TYPES: [&str; 5] = ["counter", "gauge", "summary", "untyped", "histogram"];

#[derive(Message)]
struct Family {
    #[prost(string, tag = "1")]
    name: String,
    #[prost(uint32, tag = "3")]
    kind: u32,
    /// Decoded one by one, so that the limit comes before the memory.
    #[prost(bytes = "vec", repeated, tag = "4")]
    metrics: Vec<Vec<u8>>,
}

#[derive(Message)]
struct Metric {
    #[prost(message, repeated, tag = "1")]
    labels: Vec<Label>,
    #[prost(message, optional, tag = "2")]
    gauge: Option<Number>,
    #[prost(message, optional, tag = "3")]
    counter: Option<Number>,
    #[prost(message, optional, tag = "4")]
    summary: Option<Distribution>,
    #[prost(message, optional, tag = "5")]
    untyped: Option<Number>,
    #[prost(int64, optional, tag = "6")]
    timestamp_ms: Option<i64>,
    #[prost(message, optional, tag = "7")]
    histogram: Option<Distribution>,
}

#[derive(Message)]
struct Label {
    #[prost(string, tag = "1")]
    name: String,
    #[prost(string, tag = "2")]
    value: String,
}

#[derive(Message)]
struct Number {
    #[prost(double, tag = "1")]
    value: f64,
}

#[derive(Message)]
struct Distribution {
    #[prost(uint64, tag = "1")]
    count: u64,
    #[prost(double, tag = "2")]
    sum: f64,
    /// Each is a [`Quantile`] or a [`Bucket`].
    #[prost(bytes = "vec", repeated, tag = "3")]
    parts: Vec<Vec<u8>>,
}

#[derive(Message)]
struct Quantile {
    #[prost(double, tag = "1")]
    quantile: f64,
    #[prost(double, tag = "2")]
    value: f64,
}

#[derive(Message)]
struct Bucket {
    #[prost(uint64, tag = "1")]
    count: u64,
    #[prost(double, tag = "2")]
    upper_bound: f64,
}

#[derive(Debug, thiserror::Error)]
pub(super) enum ReadError {
    #[error("it is not a list of length-delimited MetricFamily messages")]
    Damaged(#[from] prost::DecodeError),
    #[error("metrics must not have timestamps")]
    Timestamp,
    #[error("it has more than {MAX_SAMPLES} series, or too many labels")]
    TooMany,
}

pub(super) fn read(mut bytes: &[u8]) -> Result<Exposition, ReadError> {
    let (mut metrics, mut label_bytes) = (Exposition::default(), 0);
    while !bytes.is_empty() {
        let family = Family::decode_length_delimited(&mut bytes)?;
        if let Some(kind) = TYPES.get(family.kind as usize).filter(|_| is_metric_name(&family.name))
        {
            metrics.types.insert(family.name.clone(), kind);
        }
        for encoded in &family.metrics {
            let mut metric = Metric::decode(&encoded[..])?;
            let labels: Labels = metric.labels.drain(..).map(|it| (it.name, it.value)).collect();
            let size: usize = labels.iter().map(|(name, value)| name.len() + value.len()).sum();
            for (suffix, extra, value) in samples(metric)? {
                // Each bucket repeats them, so a small message could take gigabytes.
                label_bytes += family.name.len() + size;
                if metrics.samples.len() >= MAX_SAMPLES || label_bytes > super::MAX_BODY_BYTES {
                    return Err(ReadError::TooMany);
                }
                let mut labels = labels.clone();
                labels.extend(extra.map(|(name, bound)| (name.to_owned(), bound_text(bound))));
                metrics.samples.push(Sample {
                    name: format!("{}{suffix}", family.name),
                    labels,
                    value,
                });
            }
        }
    }
    Ok(metrics)
}

/// The ending of its name, its label `le` or `quantile`, and its value.
type Part = (&'static str, Option<(&'static str, f64)>, f64);

#[expect(clippy::cast_precision_loss, reason = "Prometheus stores counts as floats, too")]
fn samples(metric: Metric) -> Result<Vec<Part>, ReadError> {
    if metric.timestamp_ms.is_some() {
        return Err(ReadError::Timestamp);
    }
    let number = metric.gauge.or(metric.counter).or(metric.untyped);
    let mut parts: Vec<Part> = number.iter().map(|it| ("", None, it.value)).collect();
    for encoded in metric.summary.iter().flat_map(|it| &it.parts) {
        let Quantile { quantile, value } = Quantile::decode(&encoded[..])?;
        parts.push(("", Some(("quantile", quantile)), value));
    }
    for encoded in metric.histogram.iter().flat_map(|it| &it.parts) {
        let Bucket { count, upper_bound } = Bucket::decode(&encoded[..])?;
        parts.extend(upper_bound.is_finite().then_some((
            "_bucket",
            Some(("le", upper_bound)),
            count as f64,
        )));
    }
    parts.extend(
        metric.histogram.iter().map(|it| ("_bucket", Some(("le", f64::INFINITY)), it.count as f64)),
    );
    if let Some(all) = metric.summary.or(metric.histogram) {
        parts.extend([("_sum", None, all.sum), ("_count", None, all.count as f64)]);
    }
    Ok(parts)
}

/// With a point, as Prometheus 3 writes `le` and `quantile`.
fn bound_text(bound: f64) -> String {
    if bound.is_infinite() { "+Inf".to_owned() } else { format!("{bound:?}") }
}
