//! Sends a request to the right instances of Prometheus, Thanos or Alertmanager, wherever in the cluster they run.
//!
//! [`send`] tries this node's instance first, then any other that is ready. It makes replicas and shards look like one
//! Prometheus:
//!
//! ```text
//! request ─┬─► thanos_query   Thanos Query runs, and can serve it
//!          ├─► federate       `/federate`, with several shards or with Thanos
//!          ├─► sharded        several shards: one replica of each, then `merge`
//!          ├─► gaps           a graph, and the nearest replica has a gap in it
//!          └─► the first replica that responds
//! ```
//!
//! Two modules serve the cluster's own programs: [`complete`] the queries of Thanos Rule, and [`remote_read`] the
//! Prometheus that reads all shards. Nothing here knows the client or its permissions.

pub mod all_regions;
pub mod complete;
mod federate;
mod gaps;
mod merge;
mod parameters;
mod probe;
pub mod remote_read;
mod replicas;
pub mod sample_limit;
mod sharded;
mod thanos_query;

pub use replicas::Replicas;
pub use thanos_query::with_warnings;

use bytes::Bytes;
use futures_util::future::BoxFuture;
use futures_util::future::join_all;
use http::{Request, Response, StatusCode};
use std::time::Duration;
use tokio::time::timeout;
use watchkeep_model::{
    NodeId, cluster::DeclaredState, heartbeat::STORES_NOTHING, observed::ProcessState, shard::Shard,
};
use watchkeep_observe::prometheus::{self, QueryRequest, QueryResult, Series};
use watchkeep_peer::cluster::ReachError;

/// Why a query failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum QueryError {
    /// No instance responds.
    #[error("{0}")]
    Unavailable(String),
    /// The responses of several shards cannot be merged: a bug.
    #[error("{0}")]
    InvalidResponse(String),
}

/// Nodes with an instance of `component`: the ready ones first, and this node first among equals.
/// Those that are not ready are included, since a status may be out of date. A Prometheus that stores nothing is left out,
/// unless there is no other: it still has the past.
pub fn candidates(replicas: &Replicas, component: &str) -> Vec<NodeId> {
    sorted(replicas, component).into_iter().map(|it| it.node).collect()
}

/// The first candidate, if it is ready.
fn ready(replicas: &Replicas, component: &str) -> Option<NodeId> {
    sorted(replicas, component).first().filter(|it| !it.is_unready).map(|it| it.node)
}

/// The fields are in the order of their weight, and the smallest instance is the best.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Instance {
    is_blind: bool,
    is_unready: bool,
    /// A Prometheus that has just started lists its targets as unknown.
    is_catching_up: bool,
    is_remote: bool,
    status_age_ms: u64,
    node: NodeId,
}

fn sorted(replicas: &Replicas, component: &str) -> Vec<Instance> {
    let nodes = replicas.cluster.nodes();
    let instances = nodes.iter().filter_map(|node| {
        let found = node.status.components.iter().find(|it| it.name == component)?;
        let is_blind = node.status.faults.iter().any(|it| {
            it.code == STORES_NOTHING && it.object.strip_prefix("component/") == Some(component)
        });
        Some(Instance {
            is_blind,
            is_unready: found.state != ProcessState::Ready || node.age_ms >= 10_000 || is_blind,
            is_catching_up: Shard::of_prometheus(component).is_some()
                && !replicas::has_caught_up(&node.status, component),
            is_remote: node.status.id != replicas.me,
            status_age_ms: node.age_ms,
            node: node.status.id,
        })
    });
    let mut instances: Vec<Instance> = instances.collect();
    if instances.iter().any(|it| !it.is_blind) {
        instances.retain(|it| !it.is_blind);
    }
    instances.sort_unstable();
    instances
}

/// Sends a request to the instances of `component`, one after the other, until one responds.
///
/// A request for Prometheus goes to Thanos Query if that can serve it, and otherwise to every shard. Without Thanos Query,
/// a graph is made from replicas that have no gap in its range.
///
/// # Errors
/// No instance responded.
pub fn send<'a>(
    replicas: &'a Replicas,
    state: &'a DeclaredState,
    component: &'a str,
    request: &'a Request<Bytes>,
) -> BoxFuture<'a, Result<(NodeId, Response<Bytes>), QueryError>> {
    Box::pin(async move {
        if component != "prometheus" {
            return first_responding(replicas, component, request).await;
        }
        if let Some(response) = thanos_query::send(replicas, state, request).await {
            return Ok(response);
        }
        let (node, response) = without_thanos(replicas, state, request).await?;
        Ok((node, thanos_query::warn_of_storage(state, request, response)))
    })
}

/// The result of a query that is sent as by [`send`].
pub async fn series(
    replicas: &Replicas,
    state: &DeclaredState,
    request: &QueryRequest,
) -> Result<Vec<Series>, QueryError> {
    let (_, response) = send(replicas, state, "prometheus", &request.to_http()).await?;
    let data = prometheus::parse::<QueryResult>(response.body());
    data.map(|it| it.result).map_err(|_| {
        QueryError::Unavailable(format!(
            "Prometheus responds with {} to a query",
            response.status()
        ))
    })
}

async fn without_thanos(
    replicas: &Replicas,
    state: &DeclaredState,
    request: &Request<Bytes>,
) -> Result<(NodeId, Response<Bytes>), QueryError> {
    let is_sharded = Shard::count(state) > 1;
    let has_thanos = || !sorted(replicas, Shard::FIRST.sidecar()).is_empty();
    if request.uri().path() == federate::PATH && (is_sharded || has_thanos()) {
        return federate::respond(replicas, state, request).await;
    }
    if is_sharded {
        return sharded::send(replicas, state, request).await;
    }
    if let Some(response) = gaps::send(replicas, state, request).await {
        return Ok(response);
    }
    first_responding(replicas, "prometheus", request).await
}

/// The response of one Prometheus of each shard, leaving out shards that take longer than `time_limit`.
pub async fn query_each_shard(
    replicas: &Replicas,
    state: &DeclaredState,
    request: &Request<Bytes>,
    time_limit: Duration,
) -> Vec<(NodeId, Response<Bytes>)> {
    let requests = Shard::all(state)
        .map(|shard| timeout(time_limit, first_responding(replicas, shard.prometheus(), request)));
    join_all(requests).await.into_iter().filter_map(|response| response.ok()?.ok()).collect()
}

/// The response of the first instance that gives one. A status of 502 to 504 is returned only if no
/// other instance does better.
async fn first_responding(
    replicas: &Replicas,
    component: &str,
    request: &Request<Bytes>,
) -> Result<(NodeId, Response<Bytes>), QueryError> {
    let candidates = candidates(replicas, component);
    let mut reasons = Vec::new();
    let mut error_response = None;
    // A write that may have arrived must not be sent to another instance, too.
    let is_read = Shard::any().any(|shard| shard.prometheus() == component);
    for &node in &candidates {
        let probed = [(node, component)];
        let response = tokio::select! {
            response = replicas.cluster.forward(node, component, copy(request)) => response,
            _ = probe::unreachable(replicas, &probed), if is_read && candidates.last() != Some(&node) => {
                Err(ReachError::Unreachable(format!("{node} is not responding")))
            }
        };
        match response {
            Ok(response) if is_unavailable(response.status()) => {
                reasons.push(format!("{node} answered {}", response.status()));
                error_response.get_or_insert((node, response));
            }
            Ok(response) => return Ok((node, response)),
            Err(ReachError::Unreachable(why) | ReachError::Missing(why)) => reasons.push(why),
        }
    }
    if let Some(response) = error_response {
        return Ok(response);
    }
    let why = if reasons.is_empty() { "none is installed".to_owned() } else { reasons.join("; ") };
    Err(QueryError::Unavailable(format!("no {component} is responding: {why}")))
}

const fn is_unavailable(status: StatusCode) -> bool {
    matches!(status.as_u16(), 502..=504)
}

fn copy(request: &Request<Bytes>) -> Request<Bytes> {
    let mut copy = Request::new(request.body().clone());
    *copy.method_mut() = request.method().clone();
    *copy.uri_mut() = request.uri().clone();
    *copy.headers_mut() = request.headers().clone();
    copy
}

/// A GET on a path of a component.
pub fn get(path: &str) -> Request<Bytes> {
    QueryRequest::get(path).to_http()
}
