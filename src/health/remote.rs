//! Storage elsewhere: how far each Prometheus is behind with sending, and what was lost. Told by Prometheus'
//! own metrics, which each of them has of all, and in words by its log.

mod meaning;

pub use meaning::Meaning;

use super::replicas::Replicas;
use futures_util::{StreamExt as _, future::join_all};
use serde::Deserialize;
use std::{collections::BTreeMap, time::Duration};
use watchkeep_model::{Kind, NodeId, cluster::DeclaredState, label::Labels, shard::Shard};
use watchkeep_observe::prometheus::{self, QueryRequest};
use watchkeep_peer::cluster::Cluster;
use watchkeep_render::Placement;

const PENDING: &str = "prometheus_remote_storage_samples_pending";
const SENT: &str = "prometheus_remote_storage_queue_highest_sent_timestamp_seconds";
const QUEUES: &str = "{job=\"watchkeep\",__name__=~\"prometheus_remote_storage_(samples_pending|\
                      queue_highest_sent_timestamp_seconds)\"}";
/// What matchers and relabelling leave out is not lost.
const LOST: &str = "sum by (node, shard, remote_name, reason) (\
    increase(prometheus_remote_storage_samples_failed_total{job=\"watchkeep\"}[1h]) or \
    increase(prometheus_remote_storage_samples_dropped_total{job=\"watchkeep\",\
    reason!=\"dropped_series\"}[1h]))";

/// Less is the time between two requests.
const LATE: f64 = 60.0;
/// Prometheus keeps what waits for at least so long: then it cuts its log.
const KEPT: f64 = 2.0 * 3600.0;
/// For an answer of Prometheus, or the end of its log.
const PATIENCE: Duration = Duration::from_secs(5);
/// Last lines of a log in which the last error is looked for.
const LINES: usize = 500;
/// Of an error, in characters.
const WORDS: usize = 500;

/// How one Prometheus does with sending to a storage.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum State {
    /// Everything has arrived.
    Current,
    /// Samples wait; none is lost.
    Behind,
    /// Samples were lost within the last hour, or are now.
    Losing,
    /// No metrics of it: it does not run, or began a moment ago.
    Unknown,
}

/// One Prometheus that sends to a storage.
#[derive(Debug, Clone, PartialEq)]
pub struct Sender {
    pub node: NodeId,
    pub shard: Shard,
    pub state: State,
    /// None while nothing has arrived since it started.
    pub behind_seconds: Option<u64>,
    /// Samples in its queue; what waits behind that is not counted.
    pub pending: u64,
    /// Samples that the storage refused within the last hour.
    pub failed: u64,
    /// Samples that were given up otherwise.
    pub dropped: u64,
    pub error: Option<LastError>,
}

/// The last thing that went wrong, in Prometheus' words.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LastError {
    /// As in the log: RFC 3339.
    pub at: String,
    pub words: String,
}

#[derive(Deserialize)]
struct Vector {
    result: Vec<Sample>,
}

#[derive(Deserialize)]
struct Sample {
    metric: Labels,
    value: (f64, String),
}

/// All storages by name, each with every Prometheus that sends there. Errors are looked for `with_words` alone.
pub async fn see(
    replicas: &Replicas,
    state: &DeclaredState,
    with_words: bool,
) -> BTreeMap<String, Vec<Sender>> {
    if state.of(Kind::RemoteStorage).next().is_none() {
        return BTreeMap::new();
    }
    let (queues, lost) = tokio::join!(ask(replicas, QUEUES), ask(replicas, LOST));
    let mut storages = judge(state, &queues, &lost);
    if with_words {
        let placed = Placement::of(state).prometheus.into_iter();
        let logs = placed.map(|((shard, _), node)| async move {
            ((node, shard), log(&*replicas.cluster, node, shard).await)
        });
        let logs: BTreeMap<_, _> = join_all(logs).await.into_iter().collect();
        for (name, senders) in &mut storages {
            for sender in senders.iter_mut().filter(|sender| sender.state != State::Current) {
                let log = logs.get(&(sender.node, sender.shard));
                sender.error = log.and_then(|log| last_error(log, name));
            }
        }
    }
    storages
}

async fn ask(replicas: &Replicas, query: &str) -> Vec<Sample> {
    let question = QueryRequest::post("/api/v1/query", &[("query", query)]);
    let answer = prometheus::first::<Vector>(replicas, &question, PATIENCE).await;
    let data = answer.ok().and_then(|(_, answer)| answer.data);
    data.map(|data| data.result).unwrap_or_default()
}

/// The end of a Prometheus' log; empty where it cannot be read.
async fn log(cluster: &dyn Cluster, node: NodeId, shard: Shard) -> String {
    let read = async {
        let mut lines = cluster.log(node, shard.prometheus(), LINES, false).await.ok()?;
        let mut text = Vec::new();
        while let Some(Ok(part)) = lines.next().await {
            text.extend_from_slice(&part);
        }
        Some(String::from_utf8_lossy(&text).into_owned())
    };
    tokio::time::timeout(PATIENCE, read).await.ok().flatten().unwrap_or_default()
}

/// What the metrics say of every Prometheus that should send.
fn judge(
    state: &DeclaredState,
    queues: &[Sample],
    lost: &[Sample],
) -> BTreeMap<String, Vec<Sender>> {
    let placed = Placement::of(state).prometheus;
    let senders = |storage: &str| -> Vec<Sender> {
        let sender = |((shard, _), node): (&(Shard, _), &NodeId)| {
            let of = Subject { storage, node: &state.members.get(node)?.name, shard: *shard };
            Some(of.judge(*node, queues, lost))
        };
        placed.iter().filter_map(sender).collect()
    };
    let storages = state.of(Kind::RemoteStorage).map(|it| it.name.as_str());
    storages.map(|name| (name.to_owned(), senders(name))).collect()
}

/// Whose metrics are looked at.
struct Subject<'a> {
    storage: &'a str,
    /// Name of the node.
    node: &'a str,
    shard: Shard,
}

impl Subject<'_> {
    /// The first shard has no label.
    fn is_it(&self, sample: &Sample) -> bool {
        let label = |name: &str| sample.metric.get(name).map_or("", String::as_str);
        let shard = label("shard").parse().unwrap_or(Shard::FIRST.number());
        (label("remote_name"), label("node"), shard)
            == (self.storage, self.node, self.shard.number())
    }

    fn judge(&self, node: NodeId, queues: &[Sample], lost: &[Sample]) -> Sender {
        let gauge = |name: &str| {
            let is_it = |it: &&Sample| {
                it.metric.get("__name__").is_some_and(|known| known == name) && self.is_it(it)
            };
            queues.iter().find(is_it).map(|it| (it.value.0, number(it)))
        };
        // Each reason has a series of its own; what the storage refused has none.
        let lost = |by_storage: bool| {
            let of_it = lost
                .iter()
                .filter(|it| self.is_it(it) && it.metric.contains_key("reason") != by_storage);
            of_it.map(number).sum::<f64>()
        };
        let (failed, dropped) = (lost(true), lost(false));
        let (state, behind, pending) = match (gauge(PENDING), gauge(SENT)) {
            (Some((_, pending)), Some((now, sent))) => {
                // What is there is sent at once: nothing waits, nothing is late.
                let behind = if pending > 0.0 { now - sent } else { 0.0 };
                let behind = Some(behind).filter(|_| sent > 0.0 || pending <= 0.0);
                let state = match behind {
                    _ if failed + dropped >= 1.0 => State::Losing,
                    Some(behind) if behind >= KEPT => State::Losing,
                    Some(behind) if behind < LATE => State::Current,
                    _ => State::Behind,
                };
                (state, behind, pending)
            }
            _ => (State::Unknown, None, 0.0),
        };
        Sender {
            node,
            shard: self.shard,
            state,
            behind_seconds: behind.map(whole),
            pending: whole(pending),
            failed: whole(failed),
            dropped: whole(dropped),
            error: None,
        }
    }
}

fn number(sample: &Sample) -> f64 {
    sample.value.1.parse().unwrap_or_default()
}

#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "counts and seconds, far below the bounds, and what is below is none"
)]
fn whole(number: f64) -> u64 {
    number.round().max(0.0) as u64
}

/// A line of Prometheus' log; releases differ in what they call the time.
#[derive(Deserialize)]
struct Line {
    #[serde(alias = "ts")]
    time: String,
    remote_name: String,
    err: String,
}

fn last_error(log: &str, storage: &str) -> Option<LastError> {
    let mut lines = log.lines().rev().filter_map(|line| serde_json::from_str::<Line>(line).ok());
    let line = lines.find(|line| line.remote_name == storage)?;
    Some(LastError { at: line.time, words: line.err.chars().take(WORDS).collect() })
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use watchkeep_model::fixture;

    fn samples(all: serde_json::Value) -> Vec<Sample> {
        serde_json::from_value(all).unwrap()
    }

    /// What is seen of `far` on the node `vm1`, at the time 10,000.
    fn seen(pending: &str, sent: &str, lost: &[(&str, &str)]) -> Sender {
        let mut state = fixture::cluster(1);
        fixture::put(&mut state, Kind::RemoteStorage, "far", json!({"url": "http://far/"}));
        let labels = |name: &str| json!({"__name__": name, "node": "vm1", "remote_name": "far"});
        let queues = samples(json!([
            {"metric": labels(PENDING), "value": [10_000.0, pending]},
            {"metric": labels(SENT), "value": [10_000.0, sent]},
            {"metric": {"__name__": PENDING, "node": "vm2", "remote_name": "far"}, "value": [1.0, "9"]},
        ]));
        let lost = lost.iter().map(|(reason, count)| {
            let mut labels = json!({"node": "vm1", "remote_name": "far"});
            if !reason.is_empty() {
                labels["reason"] = json!(reason);
            }
            json!({"metric": labels, "value": [10_000.0, count]})
        });
        let mut found = judge(&state, &queues, &samples(json!(lost.collect::<Vec<_>>())));
        let mut senders = found.remove("far").unwrap();
        assert_eq!(senders.len(), 1);
        senders.remove(0)
    }

    #[test]
    fn a_storage_is_behind_while_something_waits_and_loses_what_it_refuses() {
        for (pending, sent, lost, state, behind) in [
            ("0", "9000", &[][..], State::Current, Some(0)),
            ("40", "9990", &[], State::Current, Some(10)),
            ("2000", "9820", &[], State::Behind, Some(180)),
            ("2000", "0", &[], State::Behind, None),
            ("0", "0", &[], State::Current, Some(0)),
            ("2000", "1000", &[], State::Losing, Some(9000)),
            ("0", "9990", &[("", "12.2")], State::Losing, Some(0)),
            ("0", "9990", &[("", "0")], State::Current, Some(0)),
        ] {
            let sender = seen(pending, sent, lost);
            let found = (sender.state, sender.behind_seconds);
            assert_eq!(found, (state, behind), "{pending} {sent} {lost:?}");
        }
        let sender = seen("5", "9990", &[("", "12"), ("too_old", "3"), ("other", "4")]);
        assert_eq!((sender.pending, sender.failed, sender.dropped), (5, 12, 7));
    }

    #[test]
    fn a_prometheus_without_metrics_is_unknown() {
        let mut state = fixture::cluster(3);
        fixture::put(&mut state, Kind::RemoteStorage, "far", json!({"url": "http://far/"}));
        let found = judge(&state, &[], &[]);
        let states: Vec<State> = found["far"].iter().map(|sender| sender.state).collect();
        assert_eq!(states, [State::Unknown, State::Unknown]);
    }

    #[test]
    fn the_last_error_of_a_storage_is_found_in_the_log() {
        let log = r#"{"time":"2026-11-22T00:00:01Z","level":"WARN","remote_name":"far","err":"old"}
{"ts":"2026-11-22T00:00:02Z","level":"warn","remote_name":"far","err":"connection refused"}
{"time":"2026-11-22T00:00:03Z","level":"INFO","remote_name":"far","msg":"Replaying WAL"}
{"time":"2026-11-22T00:00:04Z","level":"WARN","remote_name":"other","err":"x"}
not JSON
"#;
        let error = last_error(log, "far").unwrap();
        assert_eq!((&*error.at, &*error.words), ("2026-11-22T00:00:02Z", "connection refused"));
        assert_eq!(last_error(log, "none"), None);
    }
}
