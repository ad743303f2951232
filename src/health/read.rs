//! Series of one shard for the Prometheus that reads all of them where there is no Thanos.
//!
//! ```text
//! question ─► request ─► spans: who of the pair has which time ─┬► one has all: its answer as it is
//!                                                               └► joined: the answer of each for its time
//! ```
//! At no time are both heard: Prometheus joins all that it reads, and would take the scrapes of two for those of
//! one. For the same reason only the first shard tells of the cluster's own programs, which all shards scrape.

mod joined;
mod request;
mod snappy;
mod spans;

use super::{
    Replicas,
    replica::{self, unbroken::not_before_formation},
};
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

/// Questions are matchers and two moments.
const LONGEST: usize = 1 << 20;

/// Why there is no answer.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ReadError {
    /// No shard has this number.
    #[error("there is no shard {0}")]
    Missing(usize),
    /// It was asked something else.
    #[error("this is not a remote_read request")]
    Unreadable,
    /// Nobody who has the series answers.
    #[error("no Prometheus of shard {number} is responding: {why}")]
    Silent {
        /// Of the shard.
        number: usize,
        /// What each of them said.
        why: String,
    },
}

/// Answers a question of `remote_read` to a shard, as one of its Prometheus would.
///
/// # Errors
/// There is no such shard, `body` is no question, or none of them answers.
pub async fn answer(
    replicas: &Replicas,
    store: &Store,
    number: usize,
    body: &[u8],
) -> Result<Response<Bytes>, ReadError> {
    let shard = Shard::any().nth(number).ok_or(ReadError::Missing(number))?;
    let message = message(shard, body).ok_or(ReadError::Unreadable)?;
    let times = request::times(&message).ok_or(ReadError::Unreadable)?;
    let state = store.state();
    let begin = times.iter().map(|[begin, _]| *begin).min().unwrap_or(0);
    let begin = UnixMs(not_before_formation(&state, begin));
    let mut pair = in_order(replicas.of_one(shard.prometheus()), begin);
    // Prometheus asks one thing at a time.
    if let ([times], false) = (&times[..], knows_all(&pair, begin)) {
        let n_ready = pair.iter().filter(|replica| replica.ready_since.is_some()).count();
        let spans = spans::of(replicas, &pair[..n_ready], &state, *times).await;
        match &spans[..] {
            [] => {}
            [all] => pair[..=all.who].rotate_right(1),
            _ => {
                if let Some(answer) = of_both(replicas, &pair, &spans, &message).await {
                    return Ok(answer);
                }
            }
        }
    }
    of_one(replicas, &pair, &message).await.map_err(|why| ReadError::Silent { number, why })
}

/// What the first one says that answers, or why there is none.
async fn of_one(
    replicas: &Replicas,
    pair: &[Replica],
    message: &[u8],
) -> Result<Response<Bytes>, String> {
    let mut reasons = Vec::new();
    for Replica { node, component, .. } in pair {
        match replicas.cluster.forward(*node, component, question(message)).await {
            Ok(answer) if answer.status().is_server_error() => {
                reasons.push(format!("{node} answered {}", answer.status()));
            }
            Ok(answer) => return Ok(passed_on(answer)),
            Err(error) => reasons.push(error.to_string()),
        }
    }
    Err(if reasons.is_empty() { "none is installed".to_owned() } else { reasons.join("; ") })
}

/// What each says of its time, one after the other, since a long answer needs memory. `None` = one has to do, and
/// its gap is shown: the other does not answer, or both have more to say than is [held](joined::MOST).
async fn of_both(
    replicas: &Replicas,
    pair: &[Replica],
    spans: &[Span],
    message: &[u8],
) -> Option<Response<Bytes>> {
    let mut whole: Option<(http::response::Parts, Format, Joined)> = None;
    for span in spans {
        let Replica { node, component, .. } = pair[span.who];
        let question = question(&request::between(message, span.times)?);
        let answer = replicas.cluster.forward(node, component, question).await.ok()?;
        let (head, body) = answer.into_parts();
        let kind = head.headers.get(CONTENT_TYPE).filter(|_| head.status == StatusCode::OK)?;
        let format = Format::of(kind.as_bytes())?;
        let (head, first, mut joined) = whole.take().unwrap_or_else(|| {
            (head, format, Joined::new(format, entry::stripped_labels().collect()))
        });
        if first != format {
            return None;
        }
        // Tens of megabytes are unpacked and sorted.
        let take = move || joined.take(body, joined::MOST).map(|()| joined);
        whole = Some((head, first, tokio::task::spawn_blocking(take).await.ok()??));
    }
    let (head, _, joined) = whole?;
    let answer = tokio::task::spawn_blocking(move || joined.answer()).await.ok()?;
    Some(passed_on(Response::from_parts(head, answer.into())))
}

/// The question that a Prometheus of this shard gets.
fn message(shard: Shard, body: &[u8]) -> Option<Vec<u8>> {
    let message = snappy::decode(body, LONGEST)?;
    if shard == Shard::FIRST { Some(message) } else { request::without_job(&message, OWN_JOB) }
}

fn question(message: &[u8]) -> Request<Bytes> {
    let mut question = replica::get("/api/v1/read");
    *question.method_mut() = Method::POST;
    *question.body_mut() = snappy::encode(message).into();
    let headers = question.headers_mut();
    headers.insert(CONTENT_TYPE, HeaderValue::from_static("application/x-protobuf"));
    headers.insert(CONTENT_ENCODING, HeaderValue::from_static("snappy"));
    question
}

/// Whoever has run since before `begin` has no gap since then; of several the nearest is asked first. Else
/// whoever has run for longest.
fn in_order(mut replicas: Vec<Replica>, begin: UnixMs) -> Vec<Replica> {
    replicas.sort_by_key(|replica| match replica.ready_since {
        Some(since) if since.0 <= begin.0 => 0,
        Some(since) => since.0,
        None => u64::MAX,
    });
    replicas
}

/// Whether the first of them has run since then, or there is no other one to ask.
fn knows_all(pair: &[Replica], begin: UnixMs) -> bool {
    let mut ready = pair.iter().filter_map(|replica| replica.ready_since);
    ready.next().is_none_or(|since| since.0 <= begin.0) || ready.next().is_none()
}

fn passed_on(answer: Response<Bytes>) -> Response<Bytes> {
    let (mut parts, body) = answer.into_parts();
    let mut passed = Response::new(body);
    *passed.status_mut() = parts.status;
    for name in [CONTENT_TYPE, CONTENT_ENCODING] {
        if let Some(value) = parts.headers.remove(&name) {
            passed.headers_mut().insert(name, value);
        }
    }
    passed
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_model::NodeId;

    #[test]
    fn a_replica_that_has_run_all_the_while_is_asked_first_and_one_that_is_away_last() {
        let replica = |node, since: Option<u64>| Replica {
            node: NodeId(node),
            component: "prometheus_1",
            ready_since: since.map(UnixMs),
            has_caught_up: true,
        };
        let order = |replicas: &[Replica], begin| {
            let order = in_order(replicas.to_vec(), UnixMs(begin));
            order.iter().map(|replica| replica.node.0).collect::<Vec<_>>()
        };
        let restarted = [replica(1, Some(500)), replica(2, Some(100))];
        assert_eq!(order(&restarted, 600), [1, 2], "both know all, and the first is nearest");
        assert_eq!(order(&restarted, 300), [2, 1]);
        assert_eq!(order(&restarted, 50), [2, 1]);
        assert_eq!(order(&[replica(1, None), replica(2, Some(500))], 50), [2, 1]);

        let knows_all =
            |begin| knows_all(&in_order(restarted.to_vec(), UnixMs(begin)), UnixMs(begin));
        assert!(knows_all(300) && !knows_all(50));
        assert!(super::knows_all(&restarted[..1], UnixMs(50)), "nobody else is there");
        assert!(super::knows_all(&[replica(1, None)], UnixMs(50)));
    }

    #[test]
    fn the_first_shard_alone_tells_of_the_programs_of_the_cluster() {
        let asked = request::tests::question(1_000);
        let body = snappy::encode(&asked);
        assert_eq!(message(Shard::FIRST, &body), Some(asked.clone()));
        let second = Shard::any().nth(1).unwrap();
        assert_eq!(message(second, &body), request::without_job(&asked, OWN_JOB));
        assert_eq!(message(second, b"\x05hello"), None);
    }
}
