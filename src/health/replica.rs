//! Which instance of a component answers: the own one first, then any other that is ready.

pub mod complete;
mod federated;
mod joined;
mod probe;
mod query;
mod sharded;
pub(crate) mod unbroken;

use super::replicas::Replicas;
use bytes::Bytes;
use futures_util::future::join_all;
use http::{Request, Response, StatusCode};
use std::time::Duration;
use tokio::time::timeout;
use watchkeep_model::{NodeId, cluster::DeclaredState, observed::ProcessState, shard::Shard};
use watchkeep_peer::cluster::ReachError;

/// Why a question has no answer.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum QueryError {
    /// No instance that could answer does.
    #[error("{0}")]
    Silent(String),
    /// What several shards say makes no whole: a bug.
    #[error("{0}")]
    Unreadable(String),
}

/// Nodes whose instance of `component` is ready, the own one first; where none says so, all
/// that have one, since a status may be older than the truth.
pub fn candidates(replicas: &Replicas, component: &str) -> Vec<NodeId> {
    sorted(replicas, component).into_iter().map(|(.., id)| id).collect()
}

/// The first of them where it says that it is ready.
fn ready(replicas: &Replicas, component: &str) -> Option<NodeId> {
    let first = sorted(replicas, component).into_iter().next();
    first.filter(|(is_out, ..)| !is_out).map(|(.., id)| id)
}

/// Whether it is out of order or silent, is another node than this one, its age, and who it is.
fn sorted(replicas: &Replicas, component: &str) -> Vec<(bool, bool, u64, NodeId)> {
    let mut with: Vec<_> = replicas
        .cluster
        .nodes()
        .iter()
        .filter_map(|node| {
            let found = node.status.components.iter().find(|c| c.name == component)?;
            let ready = found.state == ProcessState::Ready && node.age_ms < 10_000;
            Some((!ready, node.status.id != replicas.me, node.age_ms, node.status.id))
        })
        .collect();
    with.sort_unstable();
    with
}

/// Asks one instance after the other until one answers. What Thanos Query can answer for all
/// Prometheus at once it is asked first; of several shards each is asked what it cannot. Without it a graph
/// is the word of replicas that have no gap there.
///
/// # Errors
/// None answered.
pub async fn ask(
    replicas: &Replicas,
    state: &DeclaredState,
    component: &str,
    request: &Request<Bytes>,
) -> Result<(NodeId, Response<Bytes>), QueryError> {
    if component != "prometheus" {
        return one(replicas, component, request).await;
    }
    if let Some(answer) = query::ask(replicas, state, request).await {
        return Ok(answer);
    }
    let (node, response) = without_thanos(replicas, state, request).await?;
    Ok((node, query::warn_of_storage(state, request, response)))
}

async fn without_thanos(
    replicas: &Replicas,
    state: &DeclaredState,
    request: &Request<Bytes>,
) -> Result<(NodeId, Response<Bytes>), QueryError> {
    let is_sharded = Shard::count(state) > 1;
    let has_thanos = || !sorted(replicas, Shard::FIRST.sidecar()).is_empty();
    if request.uri().path() == federated::PATH && (is_sharded || has_thanos()) {
        return federated::ask(replicas, state, request).await;
    }
    if is_sharded {
        return sharded::ask(replicas, state, request).await;
    }
    if let Some(answer) = unbroken::ask(replicas, state, request).await {
        return Ok(answer);
    }
    one(replicas, "prometheus", request).await
}

/// What one Prometheus of each shard says; none of a shard that takes longer than `patience`.
pub(crate) async fn of_shards(
    replicas: &Replicas,
    state: &DeclaredState,
    request: &Request<Bytes>,
    patience: Duration,
) -> Vec<(NodeId, Response<Bytes>)> {
    let asked = Shard::all(state)
        .map(|shard| timeout(patience, one(replicas, shard.prometheus(), request)));
    join_all(asked).await.into_iter().filter_map(|answer| answer.ok()?.ok()).collect()
}

/// The first of the instances that answers. An answer that says the instance cannot work now (502 to
/// 504) counts as none while there is another one.
async fn one(
    replicas: &Replicas,
    component: &str,
    request: &Request<Bytes>,
) -> Result<(NodeId, Response<Bytes>), QueryError> {
    let candidates = candidates(replicas, component);
    let mut reasons = Vec::new();
    let mut unwell = None;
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
            Ok(answer) if cannot_now(answer.status()) => {
                reasons.push(format!("{node} answered {}", answer.status()));
                unwell.get_or_insert((node, answer));
            }
            Ok(answer) => return Ok((node, answer)),
            Err(ReachError::Unreachable(why) | ReachError::Missing(why)) => reasons.push(why),
        }
    }
    if let Some(answer) = unwell {
        return Ok(answer);
    }
    let why = if reasons.is_empty() { "none is installed".to_owned() } else { reasons.join("; ") };
    Err(QueryError::Silent(format!("no {component} is responding: {why}")))
}

const fn cannot_now(status: StatusCode) -> bool {
    matches!(status.as_u16(), 502..=504)
}

pub(crate) fn copy(request: &Request<Bytes>) -> Request<Bytes> {
    let mut copy = Request::new(request.body().clone());
    *copy.method_mut() = request.method().clone();
    *copy.uri_mut() = request.uri().clone();
    *copy.headers_mut() = request.headers().clone();
    copy
}

/// A GET on a path of a component.
pub fn get(path: &str) -> Request<Bytes> {
    let mut request = Request::new(Bytes::new());
    if let Ok(uri) = path.parse() {
        *request.uri_mut() = uri;
    }
    request
}
