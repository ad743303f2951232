//! Reads a request to Pushgateway's API.

use super::protobuf;
use crate::{
    PushError, Sender,
    labels::{self, NAME, shown},
};
use data_encoding::BASE64URL_NOPAD;
use http::Method;
use percent_encoding::percent_decode_str;
use std::{collections::BTreeSet, io::Read};
use watchkeep_base::{clock::now, text_file};
use watchkeep_model::{
    exposition::{Exposition, Sample},
    label::{DIMENSIONS, Labels, is_label_name, is_metric_name},
};

/// Applies before and after decompression.
pub const MAX_BODY_BYTES: usize = 1 << 20;
/// Samples in one push. A group is stored as one row of the store, which could not hold more.
pub(super) const MAX_SAMPLES: usize = 10_000;
const PUSH_TIME: &str = "push_time_seconds";

pub struct GroupRequest<'a> {
    /// `PUT`, `POST` or `DELETE`.
    pub method: &'a Method,
    /// `job/NAME/LABEL/VALUE…`, not decoded.
    pub path: &'a str,
    pub content_type: &'a str,
    pub encoding: &'a str,
    pub body: &'a [u8],
}

pub(super) fn too_large() -> PushError {
    let limits =
        "a group may have 250 KiB, and all groups of a sender 2 MiB: send more by remote write";
    PushError::TooLarge(limits.into())
}

impl GroupRequest<'_> {
    pub(super) fn grouping(&self) -> Result<Labels, PushError> {
        let parts: Vec<&str> = self.path.trim_end_matches('/').split('/').collect();
        let label = |pair: &[&str]| {
            let value = percent_decode_str(pair.get(1)?).decode_utf8().ok()?;
            let (name, value) = match pair[0].strip_suffix("@base64") {
                Some(name) => {
                    let bytes = BASE64URL_NOPAD.decode(value.trim_end_matches('=').as_bytes());
                    (name, String::from_utf8(bytes.ok()?).ok()?)
                }
                None => (pair[0], value.into_owned()),
            };
            (is_label_name(name) && !name.starts_with("__")).then(|| (name.to_owned(), value))
        };
        let labels: Option<Labels> = parts.chunks(2).map(label).collect();
        let is_valid = |labels: &Labels| {
            labels.len() * 2 == parts.len() && labels.get("job").is_some_and(|job| !job.is_empty())
        };
        let form = "the path must be /push/metrics/job/NAME, followed by any pairs of /LABEL/VALUE";
        labels.filter(is_valid).ok_or_else(|| PushError::Invalid(form.into()))
    }

    /// With the labels of the path, and without dimensions: the scrape adds those that the project has by then.
    pub(super) fn metrics(
        &self,
        grouping: &Labels,
        sender: &Sender,
    ) -> Result<Exposition, PushError> {
        let mut metrics = self.read()?;
        metrics.samples.retain(|sample| sample.name != PUSH_TIME);
        metrics.add(PUSH_TIME, [], std::time::Duration::from_millis(now().0).as_secs_f64());
        let mut seen = BTreeSet::new();
        for sample in &mut metrics.samples {
            let refuse =
                |reason: &str| PushError::Invalid(format!("`{}`: {reason}", shown(&sample.name)));
            sample.labels.extend(grouping.clone());
            let labels = confined(sample, sender).map_err(refuse)?;
            if !seen.insert((sample.name.clone(), labels.clone())) {
                return Err(refuse("it is there twice with the same labels"));
            }
            sample.labels = labels;
        }
        Ok(metrics)
    }

    fn read(&self) -> Result<Exposition, PushError> {
        let invalid =
            |error: &dyn std::fmt::Display| PushError::Invalid(format!("the body: {error}"));
        let reader: Box<dyn Read> = match self.encoding {
            "" | "identity" => Box::new(self.body),
            "gzip" => Box::new(flate2::read::GzDecoder::new(self.body)),
            "snappy" => Box::new(snap::read::FrameDecoder::new(self.body)),
            _ => {
                return Err(PushError::Unsupported(
                    "compress it with gzip or snappy, or not at all".into(),
                ));
            }
        };
        let mut bytes = Vec::new();
        reader
            .take(MAX_BODY_BYTES as u64 + 1)
            .read_to_end(&mut bytes)
            .map_err(|it| invalid(&it))?;
        if bytes.len() > MAX_BODY_BYTES {
            return Err(too_large());
        }
        if self.content_type.starts_with("application/vnd.google.protobuf") {
            return protobuf::read(&bytes).map_err(|it| invalid(&it));
        }
        let mut metrics = Exposition::default();
        let text = text_file::decode(bytes).map_err(|it| invalid(&it))?;
        metrics.read(&text, MAX_SAMPLES).map_err(|it| invalid(&it))?;
        Ok(metrics)
    }
}

fn confined(sample: &Sample, sender: &Sender) -> Result<Labels, &'static str> {
    if !is_metric_name(&sample.name) || !sample.labels.keys().all(|name| is_label_name(name)) {
        return Err("names may have only letters, digits and _");
    }
    let labels = sample.labels.iter().map(|(name, value)| (name.into(), value.as_str()));
    let mut labels = labels.chain([(NAME.into(), sample.name.as_str())]).collect();
    labels::confine(&mut labels, &sender.labels)?;
    labels.retain(|(name, _)| name != NAME && !DIMENSIONS.contains(&&**name));
    Ok(labels.into_iter().map(|(name, value)| (name.into_owned(), value.to_owned())).collect())
}

#[cfg(test)]
mod tests {
    use super::*;
    use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
    use proptest::{prelude::*, test_runner::RngSeed};

    fn grouping(path: &str) -> Option<Labels> {
        GroupRequest { method: &Method::PUT, path, content_type: "", encoding: "", body: b"" }
            .grouping()
            .ok()
    }

    #[test]
    fn a_path_needs_a_job_and_whole_pairs() {
        assert_eq!(grouping("job/a/instance@base64/=/").unwrap()["instance"], "");
        for path in [
            "",
            "job",
            "job@base64/=",
            "instance/a",
            "job/a/b",
            "job/a/job/b",
            "job/a/__name__/up",
            "job/%ff",
        ] {
            assert_eq!(grouping(path), None, "{path}");
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

        #[test]
        fn any_value_arrives_in_both_encodings(value in ".{1,30}") {
            let percent = utf8_percent_encode(&value, NON_ALPHANUMERIC);
            let base64 = data_encoding::BASE64URL.encode(value.as_bytes());
            let labels = grouping(&format!("job/{percent}/path@base64/{base64}")).unwrap();
            prop_assert_eq!([&labels["job"], &labels["path"]], [&value; 2]);
        }
    }
}
