//! Parses the results of Prometheus's range and instant queries into numbers.

use serde::{Deserialize, Deserializer, de};
use std::{borrow::Cow, fmt};
use watchkeep_model::label::Labels;

/// `data` of a query whose result is a vector or a matrix.
#[derive(Debug, Default, Deserialize)]
pub struct QueryResult {
    pub result: Vec<Series>,
}

/// `data` of a query whose result is a number.
#[derive(Debug, Deserialize)]
pub struct Scalar {
    pub result: Sample,
}

/// A native histogram has neither `value` nor `values`.
#[derive(Debug, Deserialize)]
pub struct Series {
    #[serde(default)]
    pub metric: Labels,
    /// In a vector.
    pub value: Option<Sample>,
    /// In a matrix.
    #[serde(default)]
    pub values: Vec<Sample>,
}

impl Series {
    /// Empty if it has none, as in `PromQL`.
    #[must_use]
    pub fn label(&self, name: &str) -> &str {
        self.metric.get(name).map_or("", String::as_str)
    }

    /// Its value in a vector.
    #[must_use]
    pub fn number(&self) -> Option<f64> {
        self.value.map(|it| it.value)
    }

    /// The same as a whole number; 0 if it is none.
    #[must_use]
    #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "floats saturate")]
    pub fn count(&self) -> usize {
        self.number().unwrap_or(0.0) as usize
    }
}

/// `[unix seconds, "value"]`
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Sample {
    pub at_s: f64,
    pub value: f64,
}

impl<'de> Deserialize<'de> for Sample {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Pair;
        impl<'de> de::Visitor<'de> for Pair {
            type Value = Sample;
            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("an instant and a value as text")
            }
            fn visit_seq<A: de::SeqAccess<'de>>(self, mut pair: A) -> Result<Sample, A::Error> {
                let missing = |n| de::Error::invalid_length(n, &"two elements");
                let at_s = pair.next_element()?.ok_or_else(|| missing(0))?;
                let text: Cow<'de, str> = pair.next_element()?.ok_or_else(|| missing(1))?;
                let value = text.parse().map_err(de::Error::custom)?;
                Ok(Sample { at_s, value })
            }
        }
        deserializer.deserialize_tuple(2, Pair)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_value_that_prometheus_writes_is_read() {
        let text = r#"{"resultType":"matrix","result":[{"metric":{"a":"b"},
            "values":[[1.5,"1e-3"],[2,"NaN"],[3,"+Inf"],[4,"-Inf"]]}]}"#;
        let matrix: QueryResult = serde_json::from_str(text).unwrap();
        let values: Vec<f64> = matrix.result[0].values.iter().map(|sample| sample.value).collect();
        assert_eq!((values[0], values[2], values[3]), (0.001, f64::INFINITY, f64::NEG_INFINITY));
        assert!(values[1].is_nan());
        assert!(serde_json::from_str::<Sample>(r#"[1,"x"]"#).is_err());
        assert!(
            serde_json::from_str::<QueryResult>(r#"{"resultType":"scalar","result":[1,"2"]}"#)
                .is_err()
        );
        let histogram: Series =
            serde_json::from_str(r#"{"metric":{},"histogram":[1,{}]}"#).unwrap();
        assert_eq!(histogram.number(), None);
    }
}
