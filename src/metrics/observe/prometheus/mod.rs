//! The client for Prometheus: requests, the types of its responses, and the way to the replicas, wherever they run.
//!
//! The caller provides a [`Prometheus`], which knows the replicas and how to reach them.

mod request;
mod results;
mod targets;

pub use request::{QueryRequest, UnixSeconds, form};
pub use results::{QueryResult, Sample, Scalar, Series};
pub use targets::{ACTIVE_TARGETS, DiscoveredLabels, Health, Target, TargetList};

use bytes::Bytes;
use futures_util::future::{BoxFuture, join_all};
use serde::{Deserialize, de::DeserializeOwned};
use std::time::Duration;
use watchkeep_base::http_client::RequestError;
use watchkeep_model::{NodeId, UnixMs};

/// Prometheus's error messages are cut to this many characters.
const MAX_ERROR_CHARS: usize = 2_000;

/// Without quorum for this long, a node is cut off, and its replicas must catch up again. An election takes less.
pub const CUT_OFF: Duration = Duration::from_secs(5);

/// One Prometheus of a pair, or one Thanos Rule.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Replica {
    /// Where it runs.
    pub node: NodeId,
    /// Its component name on that node. The replicas of one shard have the same name.
    pub component: &'static str,
    /// Since when it has been ready, according to its node. `None` if it is not ready, or its node has no recent
    /// status.
    pub ready_since: Option<UnixMs>,
    /// Its node has measured that it scraped and evaluated since it started or was cut off.
    pub has_caught_up: bool,
}

/// Access to the replicas.
pub trait Prometheus: Send + Sync {
    /// All replicas, in order of preference.
    fn replicas(&self) -> Vec<Replica>;

    /// The instances that know all series, in order of preference: the replicas if there is one shard, else
    /// the programs that query all shards.
    fn entries(&self) -> Vec<Replica> {
        self.replicas()
    }

    /// Returns the HTTP status and the body. Dropping the future cancels the request.
    fn send(
        &self,
        replica: Replica,
        request: &QueryRequest,
    ) -> BoxFuture<'_, Result<(u16, Bytes), RequestError>>;
}

/// Why a query failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum QueryError {
    /// No replica responds.
    #[error("no Prometheus is responding: {0}")]
    NoReplica(String),
    /// Prometheus refuses the query, with this message.
    #[error("Prometheus rejects it: {0}")]
    Refused(String),
    /// The response cannot be parsed.
    #[error("the answer of Prometheus on node {node} cannot be read: {reason}")]
    Unreadable { node: NodeId, reason: String },
}

/// The wrapper of every response of Prometheus.
#[derive(Debug, Deserialize)]
pub struct Envelope<T> {
    pub data: Option<T>,
    /// Set if there is no data.
    #[serde(default)]
    pub error: String,
    #[serde(default)]
    pub warnings: Vec<String>,
    #[serde(default)]
    pub infos: Vec<String>,
}

impl<T> Envelope<T> {
    /// # Errors
    /// It has no data. The error has Prometheus' own message.
    pub fn into_data(self) -> serde_json::Result<T> {
        self.data.ok_or_else(|| serde::de::Error::custom(format!("no data: {}", self.error)))
    }
}

/// The `data` of a response.
pub fn parse<T: DeserializeOwned>(body: &[u8]) -> serde_json::Result<T> {
    serde_json::from_slice::<Envelope<T>>(body)?.into_data()
}

/// The result of an instant or range query, from the [`first`] instance that responds.
pub async fn series(
    prometheus: &dyn Prometheus,
    request: &QueryRequest,
    timeout: Duration,
) -> Result<Vec<Series>, QueryError> {
    let (node, response) = first::<QueryResult>(prometheus, request, timeout).await?;
    let data = response
        .into_data()
        .map_err(|error| QueryError::Unreadable { node, reason: error.to_string() })?;
    Ok(data.result)
}

/// Tries the instances that know all series, one after the other, until one responds.
///
/// # Errors
/// A rejected query is not retried, since the other replica would reject it too.
pub async fn first<T: DeserializeOwned>(
    prometheus: &dyn Prometheus,
    request: &QueryRequest,
    timeout: Duration,
) -> Result<(NodeId, Envelope<T>), QueryError> {
    let mut reasons = Vec::new();
    for replica in prometheus.entries() {
        match query_replica(prometheus, replica, request, timeout).await {
            Err(QueryError::NoReplica(reason)) => reasons.push(reason),
            Ok(envelope) => return Ok((replica.node, envelope)),
            Err(error) => return Err(error),
        }
    }
    let reason =
        if reasons.is_empty() { "none is installed".to_owned() } else { reasons.join("; ") };
    Err(QueryError::NoReplica(reason))
}

/// Queries all replicas concurrently. The results are in the order of [`Prometheus::replicas`].
pub async fn each<T: DeserializeOwned>(
    prometheus: &dyn Prometheus,
    request: &QueryRequest,
    timeout: Duration,
) -> Vec<(Replica, Result<T, QueryError>)> {
    let replicas = prometheus.replicas();
    let requests = replicas.iter().map(|replica| data::<T>(prometheus, *replica, request, timeout));
    let responses = join_all(requests).await;
    replicas.into_iter().zip(responses).collect()
}

/// Queries one replica.
pub async fn data<T: DeserializeOwned>(
    prometheus: &dyn Prometheus,
    replica: Replica,
    request: &QueryRequest,
    timeout: Duration,
) -> Result<T, QueryError> {
    let envelope = query_replica::<T>(prometheus, replica, request, timeout).await?;
    envelope
        .into_data()
        .map_err(|error| QueryError::Unreadable { node: replica.node, reason: error.to_string() })
}

/// Whether a replica of every shard responded. If not, missing data proves nothing.
#[must_use]
pub fn all_shards_responded<T, E>(responses: &[(Replica, Result<T, E>)]) -> bool {
    let has_response = |component: &str| {
        responses
            .iter()
            .any(|(replica, response)| replica.component == component && response.is_ok())
    };
    responses.iter().all(|(replica, _)| has_response(replica.component))
}

async fn query_replica<T: DeserializeOwned>(
    prometheus: &dyn Prometheus,
    replica: Replica,
    request: &QueryRequest,
    time_limit: Duration,
) -> Result<Envelope<T>, QueryError> {
    let node = replica.node;
    let outcome = tokio::time::timeout(time_limit, prometheus.send(replica, request)).await;
    let (status, body) = match outcome {
        Ok(response) => response.map_err(|error| QueryError::NoReplica(error.to_string()))?,
        Err(_) => {
            return Err(QueryError::NoReplica(format!("{node}: nothing within {time_limit:?}")));
        }
    };
    if status >= 500 && status != 503 || status == 404 {
        return Err(QueryError::NoReplica(format!("{node} answered {status}")));
    }
    let envelope: Result<Envelope<T>, _> = serde_json::from_slice(&body);
    match (status, envelope) {
        (200..300, Ok(envelope)) => Ok(envelope),
        (200..300, Err(error)) => Err(QueryError::Unreadable { node, reason: error.to_string() }),
        // Prometheus responds with 503 and a message to a query that took too long.
        (_, Ok(envelope)) if !envelope.error.is_empty() => {
            Err(QueryError::Refused(envelope.error.chars().take(MAX_ERROR_CHARS).collect()))
        }
        _ => Err(QueryError::NoReplica(format!("{node} answered {status}"))),
    }
}

#[cfg(any(test, feature = "test-util"))]
#[allow(clippy::unwrap_used, reason = "only tests use it")]
pub mod testing {
    use super::*;
    use futures_util::FutureExt as _;
    use std::sync::Mutex;

    /// Replicas whose responses come from a function. Records every request.
    pub struct Scripted<F> {
        pub replicas: Vec<Replica>,
        pub respond: F,
        pub requests: Mutex<Vec<(u64, QueryRequest)>>,
    }

    impl<F: Fn(u64, &QueryRequest) -> Result<(u16, String), String> + Send + Sync> Scripted<F> {
        pub fn new(nodes: &[u64], respond: F) -> Self {
            let replica = |node: &u64| Replica {
                node: NodeId(*node),
                component: "prometheus",
                ready_since: Some(UnixMs(0)),
                has_caught_up: true,
            };
            Self {
                replicas: nodes.iter().map(replica).collect(),
                respond,
                requests: Mutex::default(),
            }
        }
    }

    impl<F: Fn(u64, &QueryRequest) -> Result<(u16, String), String> + Send + Sync> Prometheus
        for Scripted<F>
    {
        fn replicas(&self) -> Vec<Replica> {
            self.replicas.clone()
        }

        fn send(
            &self,
            replica: Replica,
            request: &QueryRequest,
        ) -> BoxFuture<'_, Result<(u16, Bytes), RequestError>> {
            self.requests.lock().unwrap().push((replica.node.0, request.clone()));
            let response = (self.respond)(replica.node.0, request).map_err(RequestError::new);
            async move { response.map(|(status, body)| (status, body.into())) }.boxed()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::{testing::Scripted, *};

    const TIMEOUT: Duration = watchkeep_base::eventually::PATIENCE;

    async fn query(respond: impl Fn(u64) -> Result<(u16, String), String> + Send + Sync) -> String {
        let prometheus = Scripted::new(&[1, 2], move |node, _| respond(node));
        match first::<u32>(&prometheus, &QueryRequest::get("/x"), TIMEOUT).await {
            Ok((node, envelope)) => format!("{node}: {:?}", envelope.data),
            Err(error) => error.to_string(),
        }
    }

    #[tokio::test]
    async fn the_second_replica_is_queried_when_the_first_fails() {
        let good = || Ok((200, r#"{"status":"success","data":7}"#.to_owned()));
        for first in [Err("refused".to_owned()), Ok((502, String::new())), Ok((404, "".into()))] {
            let respond = move |node| if node == 1 { first.clone() } else { good() };
            assert_eq!(query(respond).await, "2: Some(7)");
        }
        assert!(
            query(|_| Err("gone".into()))
                .await
                .starts_with("no Prometheus is responding: gone; gone")
        );
    }

    #[tokio::test]
    async fn a_refusal_is_final_and_keeps_the_message_of_prometheus() {
        let body = r#"{"status":"error","errorType":"bad_data","error":"parse error"}"#;
        let respond =
            move |node| if node == 1 { Ok((400, body.to_owned())) } else { Err("x".into()) };
        assert_eq!(query(respond).await, "Prometheus rejects it: parse error");
    }

    #[test]
    fn every_shard_needs_a_response_from_one_replica() {
        let replica = |node, component| Replica {
            node: NodeId(node),
            component,
            ready_since: None,
            has_caught_up: false,
        };
        let first = replica(1, "prometheus");
        let second = replica(1, "prometheus_1");
        let partner = replica(2, "prometheus");
        assert!(all_shards_responded::<(), ()>(&[(first, Ok(())), (partner, Err(()))]));
        assert!(!all_shards_responded::<(), ()>(&[
            (first, Ok(())),
            (partner, Ok(())),
            (second, Err(()))
        ]));
    }

    #[test]
    fn forms_are_encoded() {
        assert_eq!(
            form(&[("query", "a{b=\"c\"} > 1"), ("x", "")]),
            "query=a%7Bb%3D%22c%22%7D%20%3E%201&x="
        );
    }
}
