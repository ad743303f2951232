//! `ReadRequest` of Prometheus' `remote.proto`, as far as it is read and changed here. Pure.
//!
//! ```text
//! ReadRequest { 1: repeated Query }
//! Query { 1: start in ms, 2: end in ms, 3: repeated LabelMatcher, 4: ReadHints }
//! LabelMatcher { 1: type, 2: name, 3: value }
//! ReadHints { 3: start in ms, 4: end in ms }
//! ```

use super::protobuf::{fields, put_bytes, put_number};

const QUERIES: u64 = 1;
const MATCHERS: u64 = 3;
const HINTS: u64 = 4;
/// Numbers of the two moments in a query, and in its hints.
const TIMES: [u64; 2] = [1, 2];
const TIMES_OF_HINTS: [u64; 2] = [3, 4];
/// The type of a matcher `!=`.
const IS_NOT: u64 = 1;

/// First and last millisecond of what each of its queries wants; `None` = it is no question.
pub(super) fn times(message: &[u8]) -> Option<Vec<[u64; 2]>> {
    let mut times = Vec::new();
    for query in fields(message)?.iter().filter_map(|field| field.bytes(QUERIES)) {
        let own = fields(query)?;
        // A query is as long as its expression looks, and its hints as one selector there does: they count.
        let hints = own.iter().find_map(|field| field.bytes(HINTS));
        let (own, numbers) = match hints {
            Some(hints) => (fields(hints)?, TIMES_OF_HINTS),
            None => (own, TIMES),
        };
        times.push(numbers.map(|number| {
            let at = own.iter().find_map(|field| field.number(number)).unwrap_or(0);
            // Negative numbers, from before 1970, are written as very large ones.
            if i64::try_from(at).is_ok() { at } else { 0 }
        }));
    }
    (!times.is_empty()).then_some(times)
}

/// The same for another time; `None` = it is none.
pub(super) fn between(message: &[u8], times: [u64; 2]) -> Option<Vec<u8>> {
    with_queries(message, |query| {
        let mut changed = Vec::with_capacity(query.len() + 16);
        for field in fields(query)? {
            match field.bytes(HINTS) {
                Some(hints) => {
                    put_bytes(&mut changed, HINTS, &with_times(hints, TIMES_OF_HINTS, times)?);
                }
                None => changed.extend_from_slice(field.whole),
            }
        }
        with_times(&changed, TIMES, times)
    })
}

/// The same for all series but those of a job; `None` = it is none.
pub(super) fn without_job(message: &[u8], job: &str) -> Option<Vec<u8>> {
    let mut matcher = Vec::new();
    put_number(&mut matcher, 1, IS_NOT);
    put_bytes(&mut matcher, 2, b"job");
    put_bytes(&mut matcher, 3, job.as_bytes());
    with_queries(message, |query| {
        let mut query = query.to_vec();
        put_bytes(&mut query, MATCHERS, &matcher);
        Some(query)
    })
}

fn with_queries(message: &[u8], change: impl Fn(&[u8]) -> Option<Vec<u8>>) -> Option<Vec<u8>> {
    let mut changed = Vec::with_capacity(message.len() + 64);
    for field in fields(message)? {
        match field.bytes(QUERIES) {
            Some(query) => put_bytes(&mut changed, QUERIES, &change(query)?),
            None => changed.extend_from_slice(field.whole),
        }
    }
    Some(changed)
}

fn with_times(message: &[u8], numbers: [u64; 2], times: [u64; 2]) -> Option<Vec<u8>> {
    let mut changed = Vec::with_capacity(message.len() + 16);
    for (number, at) in numbers.into_iter().zip(times) {
        put_number(&mut changed, number, at);
    }
    for field in fields(message)?.iter().filter(|field| !numbers.contains(&field.number)) {
        changed.extend_from_slice(field.whole);
    }
    Some(changed)
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;

    /// One for all series from `start` on, which takes both kinds of answers.
    pub(in crate::read) fn question(start: u64) -> Vec<u8> {
        let mut query = Vec::new();
        put_number(&mut query, TIMES[0], start);
        let mut message = Vec::new();
        put_bytes(&mut message, QUERIES, &query);
        message.extend(b"\x12\x02\x01\x00");
        message
    }

    #[test]
    fn a_question_is_read_as_prometheus_writes_it() {
        assert_eq!(question(1_000), b"\x0a\x03\x08\xe8\x07\x12\x02\x01\x00");
        assert_eq!(times(&question(1_000)), Some(vec![[1_000, 0]]));
        let both = [question(2_000), question(1_000)].concat();
        assert_eq!(times(&both), Some(vec![[2_000, 0], [1_000, 0]]));
        assert_eq!(times(&question(u64::MAX - 5)), Some(vec![[0, 0]]), "before 1970");
        // From 1 to 9, of which one selector wants 3 to 5.
        let hinted = b"\x0a\x0a\x08\x01\x10\x09\x22\x04\x18\x03\x20\x05";
        assert_eq!(times(hinted), Some(vec![[3, 5]]));
        for bad in [&b""[..], b"\x12\x02\x01\x00", b"\x0a\x09\x08", b"\x0d\x00"] {
            assert_eq!(times(bad), None, "{bad:?}");
        }
    }

    #[test]
    fn the_time_is_changed_in_the_query_and_in_its_hints() {
        // A matcher, and a step in the hints.
        let hinted =
            b"\x0a\x0e\x08\x01\x10\x09\x1a\x00\x22\x06\x08\x02\x18\x03\x20\x05\x12\x02\x01\x00";
        let changed =
            b"\x0a\x0e\x08\x06\x10\x07\x1a\x00\x22\x06\x18\x06\x20\x07\x08\x02\x12\x02\x01\x00";
        assert_eq!(between(hinted, [6, 7]).unwrap(), changed);
        assert_eq!(times(&between(&question(1_000), [6, 7]).unwrap()), Some(vec![[6, 7]]));
    }

    #[test]
    fn a_job_is_left_out_by_one_more_matcher() {
        let without = without_job(&question(1_000), "x").unwrap();
        let expected = b"\x0a\x0f\x08\xe8\x07\x1a\x0a\x08\x01\x12\x03job\x1a\x01x\x12\x02\x01\x00";
        assert_eq!(without, expected);
    }
}
