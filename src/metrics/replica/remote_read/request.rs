//! `ReadRequest` of Prometheus' `remote.proto`. Pure.
//!
//! A request is encoded again after a change, and loses any field that is not declared here.

use prost::Message;

#[derive(Message)]
struct ReadRequest {
    #[prost(message, repeated, tag = "1")]
    queries: Vec<Query>,
    #[prost(int32, repeated, tag = "2")]
    accepted_response_types: Vec<i32>,
}

#[derive(Message)]
struct Query {
    #[prost(int64, tag = "1")]
    start_ms: i64,
    #[prost(int64, tag = "2")]
    end_ms: i64,
    #[prost(message, repeated, tag = "3")]
    matchers: Vec<LabelMatcher>,
    #[prost(message, optional, tag = "4")]
    hints: Option<ReadHints>,
}

#[derive(Message)]
struct LabelMatcher {
    #[prost(int32, tag = "1")]
    operator: i32,
    #[prost(bytes = "vec", tag = "2")]
    name: Vec<u8>,
    #[prost(bytes = "vec", tag = "3")]
    value: Vec<u8>,
}

#[derive(Message)]
struct ReadHints {
    #[prost(int64, tag = "1")]
    step_ms: i64,
    #[prost(string, tag = "2")]
    func: String,
    #[prost(int64, tag = "3")]
    start_ms: i64,
    #[prost(int64, tag = "4")]
    end_ms: i64,
    #[prost(string, repeated, tag = "5")]
    grouping: Vec<String>,
    #[prost(bool, tag = "6")]
    by: bool,
    #[prost(int64, tag = "7")]
    range_ms: i64,
}

/// The operator `!=` of a matcher.
const NOT_EQUAL: i32 = 1;

/// First and last millisecond of each query; `None` if the request is invalid or has no query.
pub(super) fn times(message: &[u8]) -> Option<Vec<[u64; 2]>> {
    let queries = ReadRequest::decode(message).ok()?.queries;
    let range = |query: &Query| {
        // A query covers its whole expression; the hints cover the one selector that is read.
        let hinted = query.hints.as_ref().map(|hints| [hints.start_ms, hints.end_ms]);
        hinted.unwrap_or([query.start_ms, query.end_ms]).map(|ms| u64::try_from(ms).unwrap_or(0))
    };
    (!queries.is_empty()).then(|| queries.iter().map(range).collect())
}

/// The same request for another time range.
pub(super) fn between(message: &[u8], times: [u64; 2]) -> Option<Vec<u8>> {
    let times = times.map(|ms| i64::try_from(ms).unwrap_or(i64::MAX));
    with_queries(message, |query| {
        [query.start_ms, query.end_ms] = times;
        if let Some(hints) = &mut query.hints {
            [hints.start_ms, hints.end_ms] = times;
        }
    })
}

/// The same request for all series but those of a job.
pub(super) fn without_job(message: &[u8], job: &str) -> Option<Vec<u8>> {
    with_queries(message, |query| {
        let matcher = LabelMatcher { operator: NOT_EQUAL, name: "job".into(), value: job.into() };
        query.matchers.push(matcher);
    })
}

fn with_queries(message: &[u8], change: impl Fn(&mut Query)) -> Option<Vec<u8>> {
    let mut request = ReadRequest::decode(message).ok()?;
    request.queries.iter_mut().for_each(change);
    Some(request.encode_to_vec())
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;

    /// A request for all series from `start` on, which accepts both response formats.
    pub(in crate::remote_read) fn all_series(start: u64) -> Vec<u8> {
        let query = Query { start_ms: start.cast_signed(), ..Query::default() };
        ReadRequest { queries: vec![query], accepted_response_types: vec![1, 0] }.encode_to_vec()
    }

    #[test]
    fn a_request_is_decoded_as_prometheus_encodes_it() {
        assert_eq!(all_series(1_000), b"\x0a\x03\x08\xe8\x07\x12\x02\x01\x00");
        assert_eq!(times(&all_series(1_000)), Some(vec![[1_000, 0]]));
        let both = [all_series(2_000), all_series(1_000)].concat();
        assert_eq!(times(&both), Some(vec![[2_000, 0], [1_000, 0]]));
        assert_eq!(times(&all_series(u64::MAX - 5)), Some(vec![[0, 0]]), "before 1970");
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
            b"\x0a\x0e\x08\x06\x10\x07\x1a\x00\x22\x06\x08\x02\x18\x06\x20\x07\x12\x02\x01\x00";
        assert_eq!(between(hinted, [6, 7]).unwrap(), changed);
        assert_eq!(times(&between(&all_series(1_000), [6, 7]).unwrap()), Some(vec![[6, 7]]));
    }

    #[test]
    fn a_job_is_left_out_by_one_more_matcher() {
        let without = without_job(&all_series(1_000), "x").unwrap();
        let expected = b"\x0a\x0f\x08\xe8\x07\x1a\x0a\x08\x01\x12\x03job\x1a\x01x\x12\x02\x01\x00";
        assert_eq!(without, expected);
    }
}
