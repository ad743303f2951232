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
    /// Decoded one by one, so that limits are checked before memory is allocated.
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
    let mut metrics = Exposition::default();
    let mut label_bytes = 0;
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

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::{collection::vec, prelude::*, sample::Index};

    fn histogram(label_value: &str, n_buckets: u32) -> Vec<u8> {
        let bucket = |n: u32| Bucket { count: n.into(), upper_bound: n.into() }.encode_to_vec();
        let parts = (0..n_buckets).map(bucket).collect();
        let metric = Metric {
            labels: vec![Label { name: "path".into(), value: label_value.into() }],
            histogram: Some(Distribution { count: n_buckets.into(), sum: 1.5, parts }),
            ..Metric::default()
        };
        let family = Family { name: "wait".into(), kind: 4, metrics: vec![metric.encode_to_vec()] };
        family.encode_length_delimited_to_vec()
    }

    #[test]
    fn a_small_message_that_expands_past_the_limits_is_refused() {
        let long_label = "x".repeat(100_000);
        assert!(read(&histogram(&long_label, 2)).is_ok());
        assert!(matches!(read(&histogram(&long_label, 100)), Err(ReadError::TooMany)));
        assert!(matches!(read(&histogram("x", 10_000)), Err(ReadError::TooMany)));
    }

    proptest! {
        #[test]
        fn every_bucket_has_the_labels_of_its_histogram(value in ".{1,30}", n_buckets in 0_u32..20) {
            let samples = read(&histogram(&value, n_buckets)).unwrap().samples;
            // With +Inf, the sum and the count.
            prop_assert_eq!(samples.len(), n_buckets as usize + 3);
            prop_assert!(samples.iter().all(|it| it.labels["path"] == value));
        }

        #[test]
        fn a_truncated_message_is_refused(end: Index) {
            let message = histogram("/srv", 5);
            let end = 1 + end.index(message.len() - 1);
            prop_assert!(matches!(read(&message[..end]), Err(ReadError::Damaged(_))));
        }

        #[test]
        fn a_damaged_message_causes_no_panic(damage in vec(any::<(Index, u8)>(), 1..5)) {
            let mut message = histogram("/srv", 5);
            for (at, byte) in damage {
                *at.get_mut(&mut message) = byte;
            }
            prop_assert!(read(&message).map_or(0, |it| it.samples.len()) < message.len());
        }
    }
}
