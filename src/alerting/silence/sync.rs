//! The leader's sync loop, which runs whenever silences change and every few seconds. Each round compares all
//! declared silences with all that the Alertmanagers hold.

use super::{
    DeclaredSilence, RemoteSilence, maintenance,
    plan::{Instance, MissingSilences, Step, plan},
    remote::{PATH, path_of},
    retention,
};
use bytes::Bytes;
use futures_util::future::{BoxFuture, join_all};
use http::{Method, Request, Response, header};
use std::{sync::Arc, time::Duration};
use watchkeep_base::{clock::now_unix_ms, http_client::RequestError};
use watchkeep_model::{Kind, NodeId, UnixMs, cluster::DeclaredState};
use watchkeep_store::Store;
use watchkeep_task::{RoundResult, Task, async_trait};

const INTERVAL: Duration = Duration::from_secs(5);
/// An Alertmanager that takes longer is skipped.
const TIMEOUT: Duration = Duration::from_secs(5);
/// For a new leader to apply the whole log.
const CATCH_UP_TIMEOUT: Duration = Duration::from_secs(5);

/// The Alertmanagers of the cluster.
pub trait Alertmanagers: Send + Sync + 'static {
    /// Nodes that run one, the preferred node first.
    fn nodes(&self) -> Vec<NodeId>;

    /// Calls a node's Alertmanager API.
    fn send(
        &self,
        node: NodeId,
        request: Request<Bytes>,
    ) -> BoxFuture<'_, Result<Response<Bytes>, RequestError>>;
}

/// Keeps the silences of all Alertmanagers as declared, while this node leads.
pub struct Syncer {
    pub store: Store,
    pub alertmanagers: Arc<dyn Alertmanagers>,
}

#[derive(Default)]
pub struct LastRound {
    state: Option<Arc<DeclaredState>>,
    missing: MissingSilences,
}

#[async_trait]
impl Task for Syncer {
    type State = LastRound;
    const STARTS_AT_ONCE: bool = true;

    async fn wait(&mut self, last: &mut LastRound) {
        if let Some(state) = &last.state {
            let _ = tokio::time::timeout(INTERVAL, self.until_changed(state)).await;
        }
    }

    async fn round(&mut self, last: &mut LastRound) -> RoundResult {
        if last.state.is_none() {
            // A new leader may not have applied all silences yet, and would end them.
            self.store.barrier(CATCH_UP_TIMEOUT).await?;
        }
        let state = last.state.insert(self.store.state());
        let instances = read(&*self.alertmanagers).await;
        let now = UnixMs(now_unix_ms());
        let mut wanted = DeclaredSilence::all(state);
        wanted.extend(maintenance::silences(state, now));
        for step in plan(&wanted, &instances, &mut last.missing, now) {
            self.execute(step).await;
        }
        // The round does not fail, since its back-off would delay new silences.
        if let Err(error) = retention::sweep(&self.store, state).await {
            tracing::warn!(error, "finished maintenances and silences were not deleted");
        }
        Ok(())
    }
}

impl Syncer {
    /// Returns when the silences or maintenances differ from those in `before`.
    async fn until_changed(&self, before: &DeclaredState) {
        let mut changes = self.store.changes();
        while before.shares(&self.store.state(), &[Kind::Silence, Kind::Maintenance]) {
            if changes.changed().await.is_err() {
                return std::future::pending().await;
            }
        }
    }

    async fn execute(&self, step: Step) {
        let (node, what, request) = match step {
            Step::Post(node, name, posted) => {
                let Ok(body) = serde_json::to_vec(&posted) else { return };
                (node, format!("post silence/{name}"), request(Method::POST, PATH, body.into()))
            }
            Step::Expire(node, id) => {
                let request = request(Method::DELETE, &path_of(&id), Bytes::new());
                (node, format!("end silence {id}"), request)
            }
        };
        let result = tokio::time::timeout(TIMEOUT, self.alertmanagers.send(node, request)).await;
        match result {
            Ok(Ok(response)) if response.status().is_success() => {
                tracing::info!(%node, what, "alertmanager's silences brought up to date");
            }
            Ok(Ok(response)) => {
                let excerpt: String =
                    String::from_utf8_lossy(response.body()).chars().take(300).collect();
                tracing::warn!(%node, what, status = %response.status(), said = excerpt, "alertmanager refuses");
            }
            Ok(Err(error)) => tracing::warn!(%node, what, %error, "alertmanager not reached"),
            Err(_) => tracing::warn!(%node, what, "alertmanager does not answer"),
        }
    }
}

/// The silences of every Alertmanager that responds, in order of preference.
pub async fn read(alertmanagers: &dyn Alertmanagers) -> Vec<Instance> {
    let nodes = alertmanagers.nodes();
    let requests = nodes.into_iter().map(|node| async move {
        let call = alertmanagers.send(node, request(Method::GET, PATH, Bytes::new()));
        let response = tokio::time::timeout(TIMEOUT, call).await.ok()?.ok()?;
        if !response.status().is_success() {
            return None;
        }
        let held: Vec<RemoteSilence> = serde_json::from_slice(response.body())
            .inspect_err(|error| tracing::warn!(%node, %error, "silences cannot be read"))
            .ok()?;
        Some(Instance { node, held })
    });
    join_all(requests).await.into_iter().flatten().collect()
}

fn request(method: Method, path: &str, body: Bytes) -> Request<Bytes> {
    let mut request = Request::new(body);
    *request.method_mut() = method;
    if let Ok(uri) = path.parse() {
        *request.uri_mut() = uri;
    }
    let json = header::HeaderValue::from_static("application/json");
    request.headers_mut().insert(header::CONTENT_TYPE, json);
    request
}
