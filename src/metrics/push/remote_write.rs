//! Rewrites a request of remote write 1.0. Pure.

use crate::{
    PushError, Sender,
    labels::{self, Label, MAX_LABELS},
    series::ActiveSeries,
};
use snap::raw::{Decoder, Encoder, decompress_len};

pub const MAX_BODY_BYTES: usize = 8 << 20;
const MAX_MESSAGE_BYTES: usize = 16 << 20;
const MAX_SERIES: usize = 100_000;
/// Prometheus refuses a whole request for one sample that is an hour older than its newest.
pub(crate) const MAX_AGE_MS: u64 = 55 * 60_000;

// Keys of length-delimited fields.
const SERIES: usize = 1 << 3 | 2;
const LABEL: usize = 1 << 3 | 2;
const SAMPLE: usize = 2 << 3 | 2;
const HISTOGRAM: usize = 4 << 3 | 2;
const LABEL_NAME: usize = 1 << 3 | 2;
const LABEL_VALUE: usize = 2 << 3 | 2;

#[derive(Debug)]
pub(crate) struct Rewritten {
    /// Compressed; `None` if no series is left.
    pub(crate) body: Option<Vec<u8>>,
    /// How many series were left out, and why the first was.
    pub(crate) refusal: Option<String>,
}

/// # Errors
/// `content_type` or `encoding` name another version of the protocol.
pub(crate) fn check_format(content_type: &str, encoding: &str) -> Result<(), PushError> {
    let is_other_message =
        content_type.contains("proto=") && !content_type.contains("prometheus.WriteRequest");
    if is_other_message || !matches!(encoding, "" | "snappy") {
        return Err(PushError::Unsupported("send remote write 1.0, compressed with snappy".into()));
    }
    Ok(())
}

/// Metadata and exemplars are dropped: the replicas keep neither. So are samples from before `oldest_ms`.
pub(crate) fn rewrite(
    body: &[u8],
    sender: &Sender,
    active: &mut ActiveSeries,
    oldest_ms: u64,
) -> Result<Rewritten, PushError> {
    let too_large = |what: &str| {
        PushError::TooLarge(format!("a request may have {what}: lower `max_samples_per_send`"))
    };
    // The decoder allocates whatever length the block claims.
    if decompress_len(body).map_err(|_| damaged())? > MAX_MESSAGE_BYTES {
        return Err(too_large("16 MiB before compression"));
    }
    let message = Decoder::new().decompress_vec(body).map_err(|_| damaged())?;
    if Fields(&message).try_fold(0, |count, field| field.map(|_| count + 1))? > MAX_SERIES {
        return Err(too_large("100000 series"));
    }
    let mut output = Vec::with_capacity(message.len() * 2);
    let mut labels = Vec::new();
    let mut series = Vec::new();
    let mut refused = 0;
    let mut first = None;
    let mut too_old = 0;
    for fields in Fields(&message).only(SERIES) {
        let has_histograms = read_labels(fields, &mut labels)?;
        let name = labels::value(&labels, labels::NAME).unwrap_or_default();
        let confined = match has_histograms {
            true => Err("native histograms are not stored"),
            false => labels::confine(&mut labels, &sender.labels),
        };
        let admitted = confined.map(|()| {
            write_labels(&mut series, &labels);
            active.admit(&series, sender.limits.max_series)
        });
        match admitted {
            Ok(Ok(())) => {
                for sample in Fields(fields).only(SAMPLE) {
                    match timestamp(sample) < oldest_ms {
                        true => too_old += 1,
                        false => put(&mut series, SAMPLE, sample),
                    }
                }
                put(&mut output, SERIES, &series);
                continue;
            }
            Ok(Err(limit)) => first.get_or_insert_with(|| sender.over_limit(limit)),
            Err(reason) => {
                first.get_or_insert_with(|| format!("`{}`: {reason}", labels::shown(name)))
            }
        };
        refused += 1;
    }
    let compress = || Encoder::new().compress_vec(&output).map_err(|_| too_large("fewer labels"));
    let of_age = (too_old > 0).then(|| {
        format!(
            "{too_old} samples were refused, and any others stored; they are older than {} minutes",
            MAX_AGE_MS / 60_000
        )
    });
    Ok(Rewritten {
        body: (!output.is_empty()).then(compress).transpose()?,
        refusal: first
            .map(|reason| format!("{refused} series were refused, and any others stored; {reason}"))
            .or(of_age),
    })
}

/// A sample has its value and then its time; each is left out if it is zero. Prometheus judges any other form.
fn timestamp(sample: &[u8]) -> u64 {
    match sample {
        [9, _, _, _, _, _, _, _, _, 16, time @ ..] | [16, time @ ..] => {
            prost::decode_length_delimiter(time).map_or(u64::MAX, |it| it as u64)
        }
        _ => u64::MAX,
    }
}

fn damaged() -> PushError {
    PushError::Invalid("the body is not a WriteRequest in snappy's block format".into())
}

/// Returns whether the series has native histograms.
fn read_labels<'a>(series: &'a [u8], labels: &mut Vec<Label<'a>>) -> Result<bool, PushError> {
    labels.clear();
    let mut has_histograms = false;
    for field in Fields(series) {
        match field? {
            (LABEL, label) if labels.len() <= MAX_LABELS => {
                let mut name = "";
                let mut value = "";
                for field in Fields(label) {
                    let (key, bytes) = field?;
                    let text = str::from_utf8(bytes).map_err(|_| damaged())?;
                    match key {
                        LABEL_NAME => name = text,
                        LABEL_VALUE => value = text,
                        _ => return Err(damaged()),
                    }
                }
                labels.extend((!value.is_empty()).then_some((name.into(), value)));
            }
            (key, _) => has_histograms |= key == HISTOGRAM,
        }
    }
    Ok(has_histograms)
}

fn write_labels(series: &mut Vec<u8>, labels: &[Label<'_>]) {
    let field_len = |text: &str| 1 + prost::length_delimiter_len(text.len()) + text.len();
    series.clear();
    for (name, value) in labels {
        put_number(series, LABEL);
        put_number(series, field_len(name) + field_len(value));
        put(series, LABEL_NAME, name.as_bytes());
        put(series, LABEL_VALUE, value.as_bytes());
    }
}

fn put(message: &mut Vec<u8>, key: usize, bytes: &[u8]) {
    put_number(message, key);
    put_number(message, bytes.len());
    message.extend_from_slice(bytes);
}

fn put_number(message: &mut Vec<u8>, number: usize) {
    match u8::try_from(number) {
        Ok(small @ ..0x80) => message.push(small),
        // A vector always has room.
        _ => drop(prost::encode_length_delimiter(number, message)),
    }
}

/// Key and content of each field. Down to a label, the protocol has only length-delimited ones.
struct Fields<'a>(&'a [u8]);

impl<'a> Fields<'a> {
    /// Only for a message that has been validated.
    fn only(self, wanted: usize) -> impl Iterator<Item = &'a [u8]> {
        self.flatten().filter_map(move |(key, bytes)| (key == wanted).then_some(bytes))
    }

    fn read(&mut self) -> Option<(usize, &'a [u8])> {
        let key = prost::decode_length_delimiter(&mut self.0).ok().filter(|key| key & 7 == 2)?;
        let length = prost::decode_length_delimiter(&mut self.0).ok()?;
        Some((key, self.0.split_off(..length)?))
    }
}

impl<'a> Iterator for Fields<'a> {
    type Item = Result<(usize, &'a [u8]), PushError>;

    fn next(&mut self) -> Option<Self::Item> {
        (!self.0.is_empty()).then(|| {
            self.read().ok_or_else(|| {
                self.0 = &[];
                damaged()
            })
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::{collection, prelude::*, test_runner::RngSeed};
    use prost::Message;
    use watchkeep_model::{UnixMs, job::PushLimits};

    #[derive(Clone, PartialEq, Message)]
    struct WriteRequest {
        #[prost(message, repeated, tag = "1")]
        series: Vec<Series>,
    }

    #[derive(Clone, PartialEq, Message)]
    struct Series {
        #[prost(message, repeated, tag = "1")]
        labels: Vec<Pair>,
        #[prost(bytes = "vec", repeated, tag = "2")]
        samples: Vec<Vec<u8>>,
    }

    #[derive(Clone, PartialEq, Message)]
    struct Pair {
        #[prost(string, tag = "1")]
        name: String,
        #[prost(string, tag = "2")]
        value: String,
    }

    fn series(labels: &[(&str, &str)]) -> Series {
        let pair = |&(name, value): &(&str, &str)| Pair { name: name.into(), value: value.into() };
        Series { labels: labels.iter().map(pair).collect(), samples: vec![vec![9; 9], vec![16, 1]] }
    }

    fn run(message: &[u8], max_series: usize) -> Result<(Vec<Series>, Option<String>), PushError> {
        let sender = Sender {
            name: "k8s".parse().unwrap(),
            created: UnixMs(0),
            labels: [("project".to_owned(), "shop".to_owned())].into(),
            limits: PushLimits { max_series, expiry_ms: 1 },
            grace_ms: 1,
        };
        let body = Encoder::new().compress_vec(message).unwrap();
        let mut active = ActiveSeries::default();
        active.advance(UnixMs(0), usize::MAX);
        let Rewritten { body, refusal } = rewrite(&body, &sender, &mut active, 1)?;
        let message = body.map(|body| Decoder::new().decompress_vec(&body).unwrap());
        Ok((WriteRequest::decode(&*message.unwrap_or_default()).unwrap().series, refusal))
    }

    #[test]
    fn refused_series_are_counted_and_keep_no_other_out() {
        let sent = ["ALERTS", "a", "b", "a"].map(|name| series(&[("__name__", name)])).into();
        let (stored, refusal) = run(&WriteRequest { series: sent }.encode_to_vec(), 1).unwrap();
        assert_eq!(stored, vec![series(&[("__name__", "a"), ("project", "shop")]); 2]);
        assert!(
            refusal.unwrap().starts_with("2 series were refused, and any others stored; `ALERTS`")
        );
    }

    #[test]
    fn samples_that_are_too_old_cost_no_fresh_ones() {
        let old = [&[9; 9][..], &[16, 0]].concat();
        let fresh = [&[9; 9][..], &[16, 1]].concat();
        let sent = Series {
            samples: vec![old, vec![16, 0], fresh.clone()],
            ..series(&[("__name__", "a")])
        };
        let (stored, refusal) =
            run(&WriteRequest { series: vec![sent] }.encode_to_vec(), 1).unwrap();
        assert_eq!(stored[0].samples, [fresh]);
        assert!(refusal.unwrap().starts_with("2 samples were refused"));
    }

    #[test]
    fn what_is_too_large_is_refused_before_it_is_read() {
        for message in [vec![0; MAX_MESSAGE_BYTES + 1], b"\x0a\x00".repeat(1_000_000)] {
            assert!(matches!(run(&message, 1), Err(PushError::TooLarge(_))));
        }
        let v2 = "application/x-protobuf;proto=io.prometheus.write.v2.Request";
        assert!(check_format(v2, "snappy").is_err() && check_format("", "zstd").is_err());
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

        #[test]
        fn prost_reads_what_was_sent_with_the_project(name in "[a-o]{1,200}", value in ".{1,300}") {
            let sent = vec![series(&[(&name, &value), ("__name__", "up")])];
            prop_assume!(name != "job");
            let expected = series(&[("__name__", "up"), (&name, &value), ("project", "shop")]);
            prop_assert_eq!(run(&WriteRequest { series: sent }.encode_to_vec(), 1).unwrap(), (vec![expected], None));
        }

        #[test]
        fn no_damage_gets_another_project_through(damage in collection::vec(any::<(prop::sample::Index, u8)>(), 1..4)) {
            let sent = vec![series(&[("__name__", "up"), ("project", "bank")]); 2];
            let mut message = WriteRequest { series: sent }.encode_to_vec();
            for (at, byte) in damage {
                *at.get_mut(&mut message) = byte;
            }
            for stored in run(&message, 9).unwrap_or_default().0 {
                let projects = stored.labels.iter().filter(|it| it.name == "project");
                prop_assert_eq!(projects.map(|it| &*it.value).collect::<Vec<_>>(), ["shop"]);
            }
        }
    }
}
