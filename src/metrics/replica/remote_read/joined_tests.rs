//! Merging the responses of two replicas, encoded as Prometheus does.

use super::*;
use crate::remote_read::spans::tests::{BEGIN, END, INTERVAL, scraping, spans};
use proptest::{prelude::*, test_runner::RngSeed};

const REPLICA: &str = "watchkeep_replica";

/// The timestamps and values of samples, by the name of the series.
type Series = BTreeMap<&'static str, Vec<(u64, u64)>>;

#[derive(Message)]
struct TimeSeries {
    #[prost(message, repeated, tag = "1")]
    labels: Vec<Label>,
    #[prost(message, repeated, tag = "2")]
    samples: Vec<Sample>,
}

#[derive(Message)]
struct Sample {
    #[prost(uint64, tag = "1")]
    value: u64,
    #[prost(uint64, tag = "2")]
    at: u64,
}

/// A response with these series, and with the replica label if `replica` is given.
fn encoded(format: Format, all: &Series, replica: Option<&str>) -> Bytes {
    let mut encoded = Vec::new();
    for (name, samples) in all {
        let labels = [("__name__", Some(*name)), (REPLICA, replica), ("zone", Some(""))];
        let label = |(name, value): (&'static str, Option<&str>)| {
            Some(Label { name: name.into(), value: value?.to_owned().into() })
        };
        let series = TimeSeries {
            labels: labels.into_iter().filter_map(label).collect(),
            samples: samples.iter().map(|&(at, value)| Sample { value, at }).collect(),
        };
        let series = series.encode_to_vec();
        match format {
            Format::Sampled => encoded.extend(encode_list([series])),
            Format::Streamed => put_frame(&mut encoded, &series),
        }
    }
    if format == Format::Streamed {
        return encoded.into();
    }
    snappy::encode(&encode_list([encoded])).into()
}

fn joined(format: Format, responses: Vec<Bytes>, limit: usize) -> Option<Vec<u8>> {
    let mut joined = Joined::new(format, vec![REPLICA]);
    for response in responses {
        joined.add(response, limit)?;
    }
    Some(joined.encode())
}

#[test]
fn frames_are_those_of_prometheus() {
    assert_eq!(crc32c(b"123456789"), 0xe306_9283);
    let series = b"\x0a\x06\x0a\x01a\x12\x01b\x12\x02\x08\x01";
    let mut frame = Vec::new();
    put_frame(&mut frame, series);
    let sum = crc32c(&[&b"\x0a\x0c"[..], series].concat()).to_be_bytes();
    assert_eq!(frame, [&b"\x0e"[..], &sum, b"\x0a\x0c", series].concat());
    assert_eq!(joined(Format::Streamed, vec![frame.clone().into()], 100), Some(frame.clone()));
    frame[2] ^= 1;
    assert_eq!(joined(Format::Streamed, vec![frame.into()], 100), None, "a wrong sum");
}

#[test]
fn shared_series_are_concatenated_and_others_are_kept() {
    for format in [Format::Sampled, Format::Streamed] {
        let first = Series::from([("a", vec![(1, 7), (2, 7)]), ("c", vec![(1, 7)])]);
        let second = Series::from([("a", vec![(3, 8)]), ("b", vec![(4, 8)]), ("d", vec![])]);
        let responses = vec![
            encoded(format, &first, Some("a")),
            encoded(format, &second, Some("b")),
            encoded(format, &Series::new(), Some("a")),
        ];
        let both = Series::from([
            ("a", vec![(1, 7), (2, 7), (3, 8)]),
            ("b", vec![(4, 8)]),
            ("c", vec![(1, 7)]),
        ]);
        let expected = encoded(format, &both, None);
        assert_eq!(joined(format, responses, MAX_BYTES).unwrap(), expected, "{format:?}");
        let nothing = encoded(format, &Series::new(), None);
        assert_eq!(
            joined(format, vec![nothing.clone()], MAX_BYTES).unwrap(),
            nothing,
            "{format:?}"
        );
    }
}

#[test]
fn oversized_and_invalid_responses_are_refused() {
    for format in [Format::Sampled, Format::Streamed] {
        let response = encoded(format, &Series::from([("a", vec![(1, 7); 100])]), None);
        let responses = vec![response.clone(), response.clone()];
        let length = match format {
            Format::Sampled => snappy::decode(&response, MAX_BYTES).unwrap().len(),
            Format::Streamed => response.len(),
        };
        let limit = length + length / 2;
        assert!(joined(format, vec![response.clone()], limit).is_some(), "{format:?}");
        assert_eq!(joined(format, responses, limit), None, "{format:?}");
        assert_eq!(joined(format, vec![response.slice(..response.len() - 1)], MAX_BYTES), None);
        assert_eq!(joined(format, vec!["no series".into()], MAX_BYTES), None);
    }
    assert_eq!(Format::of(b"application/json"), None);
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: RngSeed::Fixed(8421),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    /// The replicas are never down at the same time, so nothing may be missing.
    #[test]
    fn each_span_comes_from_one_replica_and_the_other_fills_its_gaps(
        outages in proptest::collection::vec((0_usize..2, 12_u64..40, 1_u64..20), 0..8),
        phase in 0..INTERVAL,
        is_streamed in any::<bool>(),
    ) {
        let format = if is_streamed { Format::Streamed } else { Format::Sampled };
        let mut down = [Vec::new(), Vec::new()];
        let mut at = BEGIN;
        for (replica, n_up, n_down) in outages {
            let from = at + n_up * INTERVAL;
            at = from + n_down * INTERVAL;
            down[replica].push([from, at]);
        }
        let scraped = [scraping(BEGIN, &down[0]), scraping(BEGIN + phase, &down[1])];
        let spans = spans([&scraped[0], &scraped[1]], [BEGIN, END]);

        let mut expected = Series::new();
        let mut responses = Vec::new();
        let mut next = BEGIN;
        for span in &spans {
            let [from, to] = span.times;
            prop_assert_eq!(from, next, "{:?}", &spans);
            next = to + 1;
            let own = scraped[span.replica].iter().filter(|at| (from..=to).contains(*at));
            let own: Vec<(u64, u64)> = own.map(|at| (*at, span.replica as u64)).collect();
            // Each replica also has a series that the other lacks.
            let series = Series::from([("both", own.clone()), (["first", "second"][span.replica], own)]);
            responses.push(encoded(format, &series, Some(["a", "b"][span.replica])));
            for (name, samples) in series.into_iter().filter(|(_, samples)| !samples.is_empty()) {
                expected.entry(name).or_default().extend(samples);
            }
        }
        prop_assert_eq!(next, END + 1);
        prop_assert_eq!(joined(format, responses, MAX_BYTES).unwrap(), encoded(format, &expected, None));

        let moments = expected["both"].iter().map(|(at, _)| *at);
        let moments: Vec<u64> = [BEGIN].into_iter().chain(moments).chain([END]).collect();
        let longest = moments.windows(2).map(|pair| pair[1] - pair[0]).max().unwrap();
        prop_assert!(longest <= 4 * INTERVAL, "a gap of {} ms: {:?} {:?}", longest, &down, &spans);
    }
}
