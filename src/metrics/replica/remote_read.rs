//! Serves `remote_read` for one shard. Without Thanos, the Prometheus that queries all shards reads their series here.
//!
//! ```text
//! request ─► spans: which replica has which time ─┬► one has it all: its response, unchanged
//!                                                 └► joined: each replica's response for its spans
//! ```
//! Each moment comes from one replica only: Prometheus merges all that it reads, and would count the scrapes of both.
//! For the same reason only the first shard serves the series of the cluster's own programs, which all shards scrape.

mod joined;
mod request;
mod snappy;
mod spans;

use crate::{Replicas, gaps::not_before_formation, get};
use bytes::Bytes;
use http::{
    HeaderValue, Method, Request, Response, StatusCode,
    header::{CONTENT_ENCODING, CONTENT_TYPE},
};
use joined::{Format, Joined};
use spans::Span;
use watchkeep_model::{UnixMs, shard::Shard};
use watchkeep_observe::prometheus::Replica;
use watchkeep_render::{OWN_JOB, entry};
use watchkeep_store::Store;

/// A request has only matchers and a time range.
const MAX_REQUEST_BYTES: usize = 1 << 20;

/// Why a `remote_read` request failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ReadError {
    /// No shard has this number.
    #[error("there is no shard {0}")]
    UnknownShard(usize),
    /// The body is not a `remote_read` request.
    #[error("this is not a remote_read request")]
    InvalidRequest,
    /// No replica of the shard responds.
    #[error("no Prometheus of shard {number} is responding: {why}")]
    Unavailable {
        /// The number of the shard.
        number: usize,
        /// The error of each replica.
        why: String,
    },
}

/// Responds to a `remote_read` request for a shard, as one of its replicas would.
///
/// # Errors
/// There is no such shard, `body` is invalid, or no replica responds.
pub async fn respond(
    replicas: &Replicas,
    store: &Store,
    number: usize,
    body: &[u8],
) -> Result<Response<Bytes>, ReadError> {
    let shard = Shard::any().nth(number).ok_or(ReadError::UnknownShard(number))?;
    let message = message(shard, body).ok_or(ReadError::InvalidRequest)?;
    let times = request::times(&message).ok_or(ReadError::InvalidRequest)?;
    let state = store.state();
    let begin = times.iter().map(|[begin, _]| *begin).min().unwrap_or(0);
    let begin = UnixMs(not_before_formation(&state, begin));
    let mut pair = by_completeness(replicas.of_one(shard.prometheus()), begin);
    // Prometheus sends one query per request.
    if let ([times], false) = (&times[..], first_suffices(&pair, begin)) {
        let n_ready = pair.iter().filter(|replica| replica.ready_since.is_some()).count();
        let spans = spans::of(replicas, &pair[..n_ready], &state, *times).await;
        match &spans[..] {
            [] => {}
            [all] => pair[..=all.replica].rotate_right(1),
            _ => {
                if let Some(response) = from_both(replicas, &pair, &spans, &message).await {
                    return Ok(response);
                }
            }
        }
    }
    from_first_responding(replicas, &pair, &message)
        .await
        .map_err(|why| ReadError::Unavailable { number, why })
}

/// The response of the first replica that gives one, or the errors of all.
async fn from_first_responding(
    replicas: &Replicas,
    pair: &[Replica],
    message: &[u8],
) -> Result<Response<Bytes>, String> {
    let mut reasons = Vec::new();
    for Replica { node, component, .. } in pair {
        match replicas.cluster.forward(*node, component, read_request(message)).await {
            Ok(response) if response.status().is_server_error() => {
                reasons.push(format!("{node} answered {}", response.status()));
            }
            Ok(response) => return Ok(forwarded(response)),
            Err(error) => reasons.push(error.to_string()),
        }
    }
    Err(if reasons.is_empty() { "none is installed".to_owned() } else { reasons.join("; ") })
}

/// Fetches each span from its replica and merges the responses. Sequential, since large responses need memory.
/// `None` if a replica fails or the responses exceed [`joined::MAX_BYTES`]: one replica then has to do, with its gap.
async fn from_both(
    replicas: &Replicas,
    pair: &[Replica],
    spans: &[Span],
    message: &[u8],
) -> Option<Response<Bytes>> {
    let mut merged: Option<(http::response::Parts, Format, Joined)> = None;
    for span in spans {
        let Replica { node, component, .. } = pair[span.replica];
        let span_request = read_request(&request::between(message, span.times)?);
        let response = replicas.cluster.forward(node, component, span_request).await.ok()?;
        let (head, body) = response.into_parts();
        let content_type =
            head.headers.get(CONTENT_TYPE).filter(|_| head.status == StatusCode::OK)?;
        let format = Format::of(content_type.as_bytes())?;
        let (head, first, mut joined) = merged.take().unwrap_or_else(|| {
            (head, format, Joined::new(format, entry::stripped_labels().collect()))
        });
        if first != format {
            return None;
        }
        // Tens of megabytes are unpacked and sorted.
        let add = move || joined.add(body, joined::MAX_BYTES).map(|()| joined);
        merged = Some((head, first, tokio::task::spawn_blocking(add).await.ok()??));
    }
    let (head, _, joined) = merged?;
    let response = tokio::task::spawn_blocking(move || joined.encode()).await.ok()?;
    Some(forwarded(Response::from_parts(head, response.into())))
}

/// The decompressed request for a Prometheus of this shard.
fn message(shard: Shard, body: &[u8]) -> Option<Vec<u8>> {
    let message = snappy::decode(body, MAX_REQUEST_BYTES)?;
    if shard == Shard::FIRST { Some(message) } else { request::without_job(&message, OWN_JOB) }
}

fn read_request(message: &[u8]) -> Request<Bytes> {
    let mut request = get("/api/v1/read");
    *request.method_mut() = Method::POST;
    *request.body_mut() = snappy::encode(message).into();
    let headers = request.headers_mut();
    headers.insert(CONTENT_TYPE, HeaderValue::from_static("application/x-protobuf"));
    headers.insert(CONTENT_ENCODING, HeaderValue::from_static("snappy"));
    request
}

/// Sorts replicas that have run since before `begin` first, since they have no gap; among those the nearest stays first.
/// The others follow, the longest running first.
fn by_completeness(mut replicas: Vec<Replica>, begin: UnixMs) -> Vec<Replica> {
    replicas.sort_by_key(|replica| match replica.ready_since {
        Some(since) if since.0 <= begin.0 => 0,
        Some(since) => since.0,
        None => u64::MAX,
    });
    replicas
}

/// Whether the first replica has run since `begin`, or is the only one that is ready.
fn first_suffices(pair: &[Replica], begin: UnixMs) -> bool {
    let mut ready = pair.iter().filter_map(|replica| replica.ready_since);
    ready.next().is_none_or(|since| since.0 <= begin.0) || ready.next().is_none()
}

fn forwarded(response: Response<Bytes>) -> Response<Bytes> {
    let (mut parts, body) = response.into_parts();
    let mut forwarded = Response::new(body);
    *forwarded.status_mut() = parts.status;
    for name in [CONTENT_TYPE, CONTENT_ENCODING] {
        if let Some(value) = parts.headers.remove(&name) {
            forwarded.headers_mut().insert(name, value);
        }
    }
    forwarded
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_model::NodeId;

    #[test]
    fn a_replica_without_a_gap_comes_first_and_one_that_is_down_last() {
        let replica = |node, since: Option<u64>| Replica {
            node: NodeId(node),
            component: "prometheus_1",
            ready_since: since.map(UnixMs),
            has_caught_up: true,
        };
        let order = |replicas: &[Replica], begin| {
            let order = by_completeness(replicas.to_vec(), UnixMs(begin));
            order.iter().map(|replica| replica.node.0).collect::<Vec<_>>()
        };
        let restarted = [replica(1, Some(500)), replica(2, Some(100))];
        assert_eq!(order(&restarted, 600), [1, 2], "both know all, and the first is nearest");
        assert_eq!(order(&restarted, 300), [2, 1]);
        assert_eq!(order(&restarted, 50), [2, 1]);
        assert_eq!(order(&[replica(1, None), replica(2, Some(500))], 50), [2, 1]);

        let first_suffices = |begin| {
            first_suffices(&by_completeness(restarted.to_vec(), UnixMs(begin)), UnixMs(begin))
        };
        assert!(first_suffices(300) && !first_suffices(50));
        assert!(super::first_suffices(&restarted[..1], UnixMs(50)), "nobody else is there");
        assert!(super::first_suffices(&[replica(1, None)], UnixMs(50)));
    }

    #[test]
    fn only_the_first_shard_serves_the_series_of_the_clusters_own_programs() {
        let original = request::tests::all_series(1_000);
        let body = snappy::encode(&original);
        assert_eq!(message(Shard::FIRST, &body), Some(original.clone()));
        let second = Shard::any().nth(1).unwrap();
        assert_eq!(message(second, &body), request::without_job(&original, OWN_JOB));
        assert_eq!(message(second, b"\x05hello"), None);
    }
}
