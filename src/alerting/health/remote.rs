//! The state of remote storages: how far each Prometheus is behind with sending, and which samples were lost. The figures
//! come from Prometheus' own metrics, which every replica scrapes from all. The errors come from its log.

mod diagnosis;

pub use diagnosis::Diagnosis;

use futures_util::{StreamExt as _, future::join_all};
use serde::Deserialize;
use std::{collections::BTreeMap, time::Duration};
use watchkeep_model::{Kind, NodeId, cluster::DeclaredState, shard::Shard};
use watchkeep_observe::prometheus::{self, QueryRequest, Series};
use watchkeep_peer::cluster::Cluster;
use watchkeep_render::Placement;
use watchkeep_replica::Replicas;

const PENDING: &str = "prometheus_remote_storage_samples_pending";
const SENT: &str = "prometheus_remote_storage_queue_highest_sent_timestamp_seconds";
const QUEUES: &str = "{job=\"watchkeep\",__name__=~\"prometheus_remote_storage_(samples_pending|\
                      queue_highest_sent_timestamp_seconds)\"}";
/// What matchers and relabelling leave out is not lost.
const LOST: &str = "sum by (node, shard, remote_name, reason) (\
    increase(prometheus_remote_storage_samples_failed_total{job=\"watchkeep\"}[1h]) or \
    increase(prometheus_remote_storage_samples_dropped_total{job=\"watchkeep\",\
    reason!=\"dropped_series\"}[1h]))";

/// A shorter delay is normal: it is the time between two requests.
const BEHIND_SECONDS: f64 = 60.0;
/// Prometheus keeps unsent samples for at least this long, and then truncates its write-ahead log.
const BUFFERED_SECONDS: f64 = 2.0 * 3600.0;
/// For a query, and for reading the end of a log.
const TIMEOUT: Duration = Duration::from_secs(5);
/// How many of a log's last lines are searched for an error.
const LOG_LINES: usize = 500;
const MAX_ERROR_CHARS: usize = 500;

/// The state of one Prometheus' queue for a storage.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum State {
    /// Everything has arrived.
    Current,
    /// Samples wait; none is lost.
    Behind,
    /// Samples were lost within the last hour, or are being lost now.
    Losing,
    /// It has no metrics: it does not run, or has just started.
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
    /// Samples in its queue. Those that are still in the write-ahead log are not counted.
    pub pending: u64,
    /// Samples that the storage refused within the last hour.
    pub failed: u64,
    /// Samples that Prometheus dropped for other reasons.
    pub dropped: u64,
    pub error: Option<LastError>,
}

/// The last error in Prometheus' log.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LastError {
    /// As in the log: RFC 3339.
    pub at: String,
    pub message: String,
}

/// Every Prometheus that sends to a remote storage, by the storage's name. Logs are read only if `with_errors` is set.
pub async fn observe(
    replicas: &Replicas,
    state: &DeclaredState,
    with_errors: bool,
) -> BTreeMap<String, Vec<Sender>> {
    if state.of(Kind::RemoteStorage).next().is_none() {
        return BTreeMap::new();
    }
    let (queues, lost) =
        tokio::join!(query_samples(replicas, QUEUES), query_samples(replicas, LOST));
    let mut storages = evaluate(state, &queues, &lost);
    if with_errors {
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

async fn query_samples(replicas: &Replicas, query: &str) -> Vec<Series> {
    prometheus::series(replicas, &QueryRequest::instant(query), TIMEOUT).await.unwrap_or_default()
}

/// The end of a Prometheus' log; empty where it cannot be read.
async fn log(cluster: &dyn Cluster, node: NodeId, shard: Shard) -> String {
    let read = async {
        let mut lines = cluster.log(node, shard.prometheus(), LOG_LINES, false).await.ok()?;
        let mut text = Vec::new();
        while let Some(Ok(part)) = lines.next().await {
            text.extend_from_slice(&part);
        }
        Some(String::from_utf8_lossy(&text).into_owned())
    };
    tokio::time::timeout(TIMEOUT, read).await.ok().flatten().unwrap_or_default()
}

/// The state of every Prometheus that should send, according to the metrics.
fn evaluate(
    state: &DeclaredState,
    queues: &[Series],
    lost: &[Series],
) -> BTreeMap<String, Vec<Sender>> {
    let placed = Placement::of(state).prometheus;
    let senders = |storage: &str| -> Vec<Sender> {
        let sender = |((shard, _), node): (&(Shard, _), &NodeId)| {
            let of = Queue { storage, node: &state.members.get(node)?.name, shard: *shard };
            Some(of.evaluate(*node, queues, lost))
        };
        placed.iter().filter_map(sender).collect()
    };
    let storages = state.of(Kind::RemoteStorage).map(|it| it.name.as_str());
    storages.map(|name| (name.to_owned(), senders(name))).collect()
}

/// Identifies the metrics of one Prometheus' queue for one storage.
struct Queue<'a> {
    storage: &'a str,
    /// Name of the node.
    node: &'a str,
    shard: Shard,
}

impl Queue<'_> {
    /// Series of the first shard have no label `shard`.
    fn matches(&self, sample: &Series) -> bool {
        let label = |name: &str| sample.label(name);
        let shard = label("shard").parse().unwrap_or(Shard::FIRST.number());
        (label("remote_name"), label("node"), shard)
            == (self.storage, self.node, self.shard.number())
    }

    fn evaluate(&self, node: NodeId, queues: &[Series], lost: &[Series]) -> Sender {
        let gauge = |name: &str| {
            let matches = |it: &&Series| it.label("__name__") == name && self.matches(it);
            queues.iter().find(matches)?.value.map(|it| (it.at_s, it.value))
        };
        // Dropped samples have a label `reason`; those that the storage refused have none.
        let lost = |by_storage: bool| {
            let own = lost
                .iter()
                .filter(|it| self.matches(it) && it.metric.contains_key("reason") != by_storage);
            own.filter_map(Series::number).sum::<f64>()
        };
        let failed = lost(true);
        let dropped = lost(false);
        let (state, behind, pending) = match (gauge(PENDING), gauge(SENT)) {
            (Some((_, pending)), Some((now, sent))) => {
                // With an empty queue there is no delay, however old the last sample is.
                let behind = if pending > 0.0 { now - sent } else { 0.0 };
                let behind = Some(behind).filter(|_| sent > 0.0 || pending <= 0.0);
                let state = match behind {
                    _ if failed + dropped >= 1.0 => State::Losing,
                    Some(behind) if behind >= BUFFERED_SECONDS => State::Losing,
                    Some(behind) if behind < BEHIND_SECONDS => State::Current,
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
            behind_seconds: behind.map(rounded),
            pending: rounded(pending),
            failed: rounded(failed),
            dropped: rounded(dropped),
            error: None,
        }
    }
}

#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "counts and seconds, far below the bounds, and what is below is none"
)]
fn rounded(number: f64) -> u64 {
    number.round().max(0.0) as u64
}

/// A line of Prometheus' log. The name of the time field depends on the release.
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
    Some(LastError { at: line.time, message: line.err.chars().take(MAX_ERROR_CHARS).collect() })
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use watchkeep_model::fixture;

    fn samples(all: serde_json::Value) -> Vec<Series> {
        serde_json::from_value(all).unwrap()
    }

    /// The sender to the storage `far` on the node `vm1`, at the time 10,000.
    fn sender_with(pending: &str, sent: &str, lost: &[(&str, &str)]) -> Sender {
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
        let mut found = evaluate(&state, &queues, &samples(json!(lost.collect::<Vec<_>>())));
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
            let sender = sender_with(pending, sent, lost);
            let found = (sender.state, sender.behind_seconds);
            assert_eq!(found, (state, behind), "{pending} {sent} {lost:?}");
        }
        let sender = sender_with("5", "9990", &[("", "12"), ("too_old", "3"), ("other", "4")]);
        assert_eq!((sender.pending, sender.failed, sender.dropped), (5, 12, 7));
    }

    #[test]
    fn a_prometheus_without_metrics_is_unknown() {
        let mut state = fixture::cluster(3);
        fixture::put(&mut state, Kind::RemoteStorage, "far", json!({"url": "http://far/"}));
        let found = evaluate(&state, &[], &[]);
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
        assert_eq!((&*error.at, &*error.message), ("2026-11-22T00:00:02Z", "connection refused"));
        assert_eq!(last_error(log, "none"), None);
    }
}
