//! Answers of a pair, written as Prometheus does.

use super::*;
use crate::read::spans::tests::{BEGIN, END, INTERVAL, scraping, spans};
use proptest::{prelude::*, test_runner::RngSeed};

const REPLICA: &str = "watchkeep_replica";

/// By name, the moments of its samples and their values.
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

/// What a Prometheus says that is called `replica`, or one that has no such label.
fn written(format: Format, all: &Series, replica: Option<&str>) -> Bytes {
    let mut written = Vec::new();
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
            Format::Sampled => written.extend(encode_list([series])),
            Format::Streamed => put_frame(&mut written, &series),
        }
    }
    if format == Format::Streamed {
        return written.into();
    }
    snappy::encode(&encode_list([written])).into()
}

fn joined(format: Format, answers: Vec<Bytes>, most: usize) -> Option<Vec<u8>> {
    let mut joined = Joined::new(format, vec![REPLICA]);
    for answer in answers {
        joined.take(answer, most)?;
    }
    Some(joined.answer())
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
fn series_of_both_go_on_and_those_of_one_are_there_as_well() {
    for format in [Format::Sampled, Format::Streamed] {
        let first = Series::from([("a", vec![(1, 7), (2, 7)]), ("c", vec![(1, 7)])]);
        let second = Series::from([("a", vec![(3, 8)]), ("b", vec![(4, 8)]), ("d", vec![])]);
        let answers = vec![
            written(format, &first, Some("a")),
            written(format, &second, Some("b")),
            written(format, &Series::new(), Some("a")),
        ];
        let both = Series::from([
            ("a", vec![(1, 7), (2, 7), (3, 8)]),
            ("b", vec![(4, 8)]),
            ("c", vec![(1, 7)]),
        ]);
        let expected = written(format, &both, None);
        assert_eq!(joined(format, answers, MOST).unwrap(), expected, "{format:?}");
        let nothing = written(format, &Series::new(), None);
        assert_eq!(joined(format, vec![nothing.clone()], MOST).unwrap(), nothing, "{format:?}");
    }
}

#[test]
fn what_is_too_long_or_no_answer_is_refused() {
    for format in [Format::Sampled, Format::Streamed] {
        let answer = written(format, &Series::from([("a", vec![(1, 7); 100])]), None);
        let answers = vec![answer.clone(), answer.clone()];
        let length = match format {
            Format::Sampled => snappy::decode(&answer, MOST).unwrap().len(),
            Format::Streamed => answer.len(),
        };
        let most = length + length / 2;
        assert!(joined(format, vec![answer.clone()], most).is_some(), "{format:?}");
        assert_eq!(joined(format, answers, most), None, "{format:?}");
        assert_eq!(joined(format, vec![answer.slice(..answer.len() - 1)], MOST), None);
        assert_eq!(joined(format, vec!["no series".into()], MOST), None);
    }
    assert_eq!(Format::of(b"application/json"), None);
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: RngSeed::Fixed(8421),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    /// Never are both down at once: so nothing may be missing.
    #[test]
    fn each_part_is_the_word_of_one_and_what_one_has_missed_the_other_tells(
        outages in proptest::collection::vec((0_usize..2, 12_u64..40, 1_u64..20), 0..8),
        phase in 0..INTERVAL,
        is_streamed in any::<bool>(),
    ) {
        let format = if is_streamed { Format::Streamed } else { Format::Sampled };
        let (mut down, mut at) = ([Vec::new(), Vec::new()], BEGIN);
        for (who, n_up, n_down) in outages {
            let from = at + n_up * INTERVAL;
            at = from + n_down * INTERVAL;
            down[who].push([from, at]);
        }
        let scraped = [scraping(BEGIN, &down[0]), scraping(BEGIN + phase, &down[1])];
        let spans = spans([&scraped[0], &scraped[1]], [BEGIN, END]);

        let (mut expected, mut answers, mut next) = (Series::new(), Vec::new(), BEGIN);
        for span in &spans {
            let [from, to] = span.times;
            prop_assert_eq!(from, next, "{:?}", &spans);
            next = to + 1;
            let own = scraped[span.who].iter().filter(|at| (from..=to).contains(*at));
            let own: Vec<(u64, u64)> = own.map(|at| (*at, span.who as u64)).collect();
            // Each has one that the other does not know.
            let said = Series::from([("both", own.clone()), (["first", "second"][span.who], own)]);
            answers.push(written(format, &said, Some(["a", "b"][span.who])));
            for (name, samples) in said.into_iter().filter(|(_, samples)| !samples.is_empty()) {
                expected.entry(name).or_default().extend(samples);
            }
        }
        prop_assert_eq!(next, END + 1);
        prop_assert_eq!(joined(format, answers, MOST).unwrap(), written(format, &expected, None));

        let moments = expected["both"].iter().map(|(at, _)| *at);
        let moments: Vec<u64> = [BEGIN].into_iter().chain(moments).chain([END]).collect();
        let longest = moments.windows(2).map(|pair| pair[1] - pair[0]).max().unwrap();
        prop_assert!(longest <= 4 * INTERVAL, "a gap of {} ms: {:?} {:?}", longest, &down, &spans);
    }
}
