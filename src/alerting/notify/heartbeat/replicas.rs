//! The alerts of each node's Prometheus, past the forwarder. The heartbeat's check reads them, and so does a leader of
//! 0.3.0 or earlier before it ends an episode.

use crate::cluster::Cluster;
use bytes::Bytes;
use futures_util::future::BoxFuture;
use serde_json::{Value, json};
use std::{
    collections::{BTreeMap, BTreeSet},
    net::SocketAddr,
    path::PathBuf,
    sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError},
    time::{Duration, Instant},
};
use tokio::sync::OnceCell;
use watchkeep_base::{basic_auth, http_client::RequestError, redact::Secret};
use watchkeep_model::{
    NodeId, UnixMs,
    firing::CatchUp,
    process::{LOGIN_FILE, LOGIN_USER},
    rpc::{CallError, Refusal, Service},
    shard::Shard,
};
use watchkeep_observe::{
    http::LocalHttp,
    prometheus::{Prometheus, QueryRequest, Replica},
};
use watchkeep_render::{Placement, cross_target};

/// The RPC method of [`Replicas`]. An older binary refuses it, and its replica is then ignored.
pub(crate) const METHOD: &str = "notify/alerts";
const ALERTS: &str = "/api/v1/alerts";
const TIMEOUT: Duration = Duration::from_secs(2);
/// An unreachable node is skipped for this long.
const UNREACHED: Duration = Duration::from_secs(5);

/// Says whether this node's replicas have caught up. Cheap to clone.
#[derive(Clone, Default)]
pub(crate) struct LocalReplicas(pub(crate) Arc<OnceLock<Box<dyn Fn() -> CatchUp + Send + Sync>>>);

impl LocalReplicas {
    pub(crate) fn catch_up(&self) -> CatchUp {
        self.0.get().map_or(CatchUp::Done, |catch_up| catch_up())
    }
}

/// Cheap to clone.
#[derive(Clone)]
pub(crate) struct Replicas {
    cluster: Arc<dyn Cluster>,
    password_file: PathBuf,
    unreached: Arc<Mutex<BTreeMap<NodeId, Instant>>>,
    /// Made when it is first needed: the password is not there before the programs are.
    http: Arc<OnceCell<LocalHttp>>,
}

impl Replicas {
    pub(crate) fn new(cluster: Arc<dyn Cluster>, data_dir: &std::path::Path) -> Self {
        let password_file = data_dir.join(LOGIN_FILE);
        Self { cluster, password_file, unreached: Arc::default(), http: Arc::default() }
    }

    fn unreached(&self) -> MutexGuard<'_, BTreeMap<NodeId, Instant>> {
        self.unreached.lock().unwrap_or_else(PoisonError::into_inner)
    }

    async fn client(&self) -> Result<LocalHttp, String> {
        let password = tokio::fs::read_to_string(&self.password_file).await;
        let password = Secret::new(password.map_err(|error| error.to_string())?.trim().to_owned());
        let authorization = basic_auth::header(LOGIN_USER, &password);
        LocalHttp::new(TIMEOUT, authorization).map_err(|error| error.to_string())
    }

    /// Pending and firing alerts of this node's Prometheus and Thanos Rule, in one response.
    async fn own(&self) -> Result<Bytes, String> {
        let state = self.cluster.state();
        let me = self.cluster.node();
        let member = state.members.get(&me).ok_or("this node is not a member")?;
        let http = self.http.get_or_try_init(|| self.client()).await?;
        let mut shards: Vec<Shard> = Placement::of(&state).on(me).map(|(shard, _)| shard).collect();
        if shards.is_empty() {
            shards.push(Shard::FIRST);
        }
        let has_rule = shards.contains(&Shard::FIRST) && cross_target::has_evaluator(&state);
        let ports = shards.into_iter().map(|shard| shard.ports(&member.ports).prometheus);
        let mut responses = Vec::new();
        for port in ports.chain(has_rule.then_some(member.ports.thanos_rule)) {
            let address = SocketAddr::new(member.loopback, port);
            let response = http.get(&format!("http://{address}{ALERTS}")).await;
            responses.push(response.map_err(|error| error.to_string())?);
        }
        merge(responses).map_err(|error| error.to_string())
    }
}

/// Merges the alerts of several responses.
fn merge(mut responses: Vec<String>) -> serde_json::Result<Bytes> {
    if responses.len() == 1 {
        return Ok(responses.remove(0).into());
    }
    let mut alerts = Vec::new();
    for response in &responses {
        let mut response: Value = serde_json::from_str(response)?;
        // Thanos Rule capitalises it.
        for field in ["alerts", "Alerts"] {
            if let Value::Array(theirs) = response["data"][field].take() {
                alerts.extend(theirs);
            }
        }
    }
    Ok(json!({"status": "success", "data": {"alerts": alerts}}).to_string().into())
}

impl Prometheus for Replicas {
    /// One per node, standing for all that run there. A shard's two replicas are on different nodes, so one node's
    /// alerts are still confirmed by another.
    fn replicas(&self) -> Vec<Replica> {
        let placement = Placement::of(&self.cluster.state());
        let mut unreached = self.unreached();
        unreached.retain(|_, at| at.elapsed() < UNREACHED);
        let nodes: BTreeSet<NodeId> = placement.prometheus.into_values().collect();
        nodes
            .into_iter()
            .map(|node| {
                let ready_since = (!unreached.contains_key(&node)).then_some(UnixMs(0));
                Replica {
                    node,
                    component: Shard::FIRST.prometheus(),
                    ready_since,
                    has_caught_up: false,
                }
            })
            .collect()
    }

    fn send(
        &self,
        replica: Replica,
        _: &QueryRequest,
    ) -> BoxFuture<'_, Result<(u16, Bytes), RequestError>> {
        let node = replica.node;
        Box::pin(async move {
            let response = if node == self.cluster.node() {
                self.own().await.map_err(RequestError::new)?
            } else {
                let called = self.cluster.call(node, METHOD, Bytes::new(), TIMEOUT).await;
                if let Err(CallError::Unreachable { .. } | CallError::Timeout { .. }) = &called {
                    self.unreached().insert(node, Instant::now());
                }
                called.map_err(RequestError::new)?
            };
            Ok((200, response))
        })
    }
}

/// Serves the alerts of this node to the others.
pub(crate) struct OwnReplica {
    pub(crate) replicas: Replicas,
    pub(crate) local: LocalReplicas,
}

impl Service for OwnReplica {
    fn handle(&self, _: NodeId, _: &str, _: Bytes) -> BoxFuture<'static, Result<Bytes, Refusal>> {
        let replicas = self.replicas.clone();
        let local = self.local.clone();
        Box::pin(async move {
            let has_caught_up = local.catch_up() == CatchUp::Done;
            let alerts = replicas.own().await.map_err(Refusal)?;
            Ok(if has_caught_up { alerts } else { unsettled(alerts) })
        })
    }
}

/// Marks the response of a replica that has not caught up.
fn unsettled(response: Bytes) -> Bytes {
    match serde_json::from_slice::<Value>(&response) {
        Ok(Value::Object(mut response)) => {
            response.insert("unsettled".to_owned(), true.into());
            Value::Object(response).to_string().into()
        }
        _ => response,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_nodes_responses_are_merged() {
        let body = |names: &[&str]| json!({"data": {"alerts": names}}).to_string();
        let one = merge(vec![body(&["a"])]).unwrap();
        assert_eq!(one, body(&["a"]), "as it came");
        let all: Value =
            serde_json::from_slice(&merge(vec![body(&["a"]), body(&["b"])]).unwrap()).unwrap();
        assert_eq!(all["data"]["alerts"], json!(["a", "b"]));
    }

    #[test]
    fn a_response_can_be_marked_as_unsettled() {
        let body = Bytes::from(json!({"status": "success", "data": {"alerts": []}}).to_string());
        let marked = unsettled(body);
        let marked: Value = serde_json::from_slice(&marked).unwrap();
        assert_eq!((&marked["data"], &marked["unsettled"]), (&json!({"alerts": []}), &json!(true)));
    }
}
