//! The loop: on the Raft leader, whenever silences change and every few seconds. It takes no
//! hints: each round reads all that is declared and all that is held.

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
use watchkeep_base::clock::now_unix_ms;
use watchkeep_model::{Kind, NodeId, UnixMs, cluster::DeclaredState};
use watchkeep_store::Store;
use watchkeep_task::{RoundResult, Task};

/// Between two rounds while nothing changes.
const ROUND: Duration = Duration::from_secs(5);
/// An Alertmanager that takes longer is left out.
const PATIENCE: Duration = Duration::from_secs(5);
/// For a new leader to have applied everything.
const CATCH_UP: Duration = Duration::from_secs(5);

/// The Alertmanagers of the cluster.
pub trait Alertmanagers: Send + Sync + 'static {
    /// Nodes that run one, the one to prefer first.
    fn nodes(&self) -> Vec<NodeId>;

    /// A call of its API. The error is for people.
    fn ask(
        &self,
        node: NodeId,
        request: Request<Bytes>,
    ) -> BoxFuture<'_, Result<Response<Bytes>, String>>;
}

/// Keeps the silences of all Alertmanagers as declared, while this node leads.
pub struct Syncer {
    /// What is declared.
    pub store: Store,
    /// Where it is brought to.
    pub alertmanagers: Arc<dyn Alertmanagers>,
}

#[derive(Default)]
pub struct LastRound {
    state: Option<Arc<DeclaredState>>,
    missing: MissingSilences,
}

impl Task for Syncer {
    type State = LastRound;
    const STARTS_AT_ONCE: bool = true;

    async fn wait(&mut self, last: &mut LastRound) {
        if let Some(state) = &last.state {
            let _ = tokio::time::timeout(ROUND, self.until_changed(state)).await;
        }
    }

    async fn round(&mut self, last: &mut LastRound) -> RoundResult {
        if last.state.is_none() {
            // A new leader may not have applied all silences yet, and would end them.
            self.store.barrier(CATCH_UP).await?;
        }
        let state = last.state.insert(self.store.state());
        let instances = read(&*self.alertmanagers).await;
        let now = UnixMs(now_unix_ms());
        let mut wanted = DeclaredSilence::all(state);
        wanted.extend(maintenance::silences(state, now));
        for step in plan(&wanted, &instances, &mut last.missing, now) {
            self.take(step).await;
        }
        Ok(retention::sweep(&self.store, state, now).await?)
    }
}

impl Syncer {
    /// Returns when other silences or maintenances are declared than in `before`.
    async fn until_changed(&self, before: &DeclaredState) {
        let mut changes = self.store.changes();
        while before.shares(&self.store.state(), &[Kind::Silence, Kind::Maintenance]) {
            if changes.changed().await.is_err() {
                return std::future::pending().await;
            }
        }
    }

    async fn take(&self, step: Step) {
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
        let asked = tokio::time::timeout(PATIENCE, self.alertmanagers.ask(node, request)).await;
        match asked {
            Ok(Ok(answer)) if answer.status().is_success() => {
                tracing::info!(%node, what, "alertmanager's silences brought up to date");
            }
            Ok(Ok(answer)) => {
                let said: String =
                    String::from_utf8_lossy(answer.body()).chars().take(300).collect();
                tracing::warn!(%node, what, status = %answer.status(), said, "alertmanager refuses");
            }
            Ok(Err(error)) => tracing::warn!(%node, what, error, "alertmanager not reached"),
            Err(_) => tracing::warn!(%node, what, "alertmanager does not answer"),
        }
    }
}

/// What every Alertmanager that answers holds, in order of preference.
pub async fn read(alertmanagers: &dyn Alertmanagers) -> Vec<Instance> {
    let nodes = alertmanagers.nodes();
    let asked = nodes.into_iter().map(|node| async move {
        let call = alertmanagers.ask(node, request(Method::GET, PATH, Bytes::new()));
        let answer = tokio::time::timeout(PATIENCE, call).await.ok()?.ok()?;
        if !answer.status().is_success() {
            return None;
        }
        let held: Vec<RemoteSilence> = serde_json::from_slice(answer.body())
            .inspect_err(|error| tracing::warn!(%node, %error, "silences cannot be read"))
            .ok()?;
        Some(Instance { node, held })
    });
    join_all(asked).await.into_iter().flatten().collect()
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
