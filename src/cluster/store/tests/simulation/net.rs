//! The simulated network. Each request and response has its own delay and may be lost. Links can
//! be cut in one direction or both. A node without power is unreachable.

use super::{
    disk::Power,
    invariants::{IncarnationId, Invariants},
    rng::Rng,
    trace::{Trace, short},
};
use bytes::Bytes;
use futures_util::future::BoxFuture;
use std::{
    collections::{BTreeMap, BTreeSet},
    path::PathBuf,
    sync::{Arc, Mutex, MutexGuard},
    time::Duration,
};
use tokio::time::{sleep, timeout};
use watchkeep_model::{
    NodeId,
    rpc::{CallError, Lane, Refusal, Service, Transport},
};

#[derive(Debug, Clone, Copy)]
pub(super) struct Conditions {
    /// Percentage of messages that are lost.
    pub(super) lost: u64,
    /// Percentage of messages that are slow.
    pub(super) slow: u64,
    pub(super) slow_ms: u64,
}

pub(super) const HEALTHY: Conditions = Conditions { lost: 0, slow: 2, slow_ms: 30 };
const USUAL_MS: u64 = 4;
/// A silent connection times out after this, as a real one does through its pings.
const DEAD_AFTER: Duration = Duration::from_secs(5);

/// A running node.
#[derive(Clone)]
struct Endpoint {
    incarnation: IncarnationId,
    power: Power,
    service: Arc<dyn Service>,
}

/// Shared by all nodes of a run.
#[derive(Clone)]
pub(super) struct Net {
    trace: Trace,
    invariants: Invariants,
    inner: Arc<Mutex<Inner>>,
}

struct Inner {
    rng: Rng,
    endpoints: BTreeMap<NodeId, Endpoint>,
    cuts: BTreeSet<(NodeId, NodeId)>,
    conditions: Conditions,
    calls: u64,
}

impl Net {
    pub(super) fn new(rng: Rng, trace: Trace, invariants: Invariants) -> Self {
        let endpoints = BTreeMap::new();
        let cuts = BTreeSet::new();
        let inner = Inner { rng, endpoints, cuts, conditions: HEALTHY, calls: 0 };
        Self { trace, invariants, inner: Arc::new(Mutex::new(inner)) }
    }

    fn inner(&self) -> MutexGuard<'_, Inner> {
        self.inner.lock().unwrap()
    }

    /// The transport for one incarnation of `node`.
    pub(super) fn transport(
        &self,
        node: NodeId,
        incarnation: IncarnationId,
        power: &Power,
    ) -> Arc<SimTransport> {
        Arc::new(SimTransport { node, incarnation, power: power.clone(), net: self.clone() })
    }

    pub(super) fn serve(
        &self,
        node: NodeId,
        incarnation: IncarnationId,
        power: &Power,
        service: Arc<dyn Service>,
    ) {
        let endpoint = Endpoint { incarnation, power: power.clone(), service };
        self.inner().endpoints.insert(node, endpoint);
    }

    /// Cuts these links. Messages in flight on them are lost too.
    pub(super) fn cut(&self, cuts: &BTreeSet<(NodeId, NodeId)>) {
        self.inner().cuts.extend(cuts);
    }

    pub(super) fn heal(&self, cuts: &BTreeSet<(NodeId, NodeId)>) {
        self.inner().cuts.retain(|cut| !cuts.contains(cut));
    }

    pub(super) fn set_conditions(&self, conditions: Conditions) {
        self.inner().conditions = conditions;
    }

    /// How long a message takes; `None` = it is lost.
    fn latency(&self) -> Option<Duration> {
        let mut inner = self.inner();
        let conditions = inner.conditions;
        if inner.rng.chance(conditions.lost) {
            return None;
        }
        let longest = if inner.rng.chance(conditions.slow) { conditions.slow_ms } else { USUAL_MS };
        Some(inner.rng.millis(0..longest + 1))
    }

    /// Waits for a message to arrive. If it is lost, returns false after the timeout.
    async fn travel(&self, from: NodeId, to: NodeId) -> bool {
        let arrives = match self.latency() {
            None => false,
            Some(time) => {
                sleep(time).await;
                !self.inner().cuts.contains(&(from, to))
            }
        };
        if !arrives {
            sleep(DEAD_AFTER).await;
        }
        arrives
    }

    fn endpoint(&self, node: NodeId) -> Option<Endpoint> {
        self.inner().endpoints.get(&node).filter(|endpoint| !endpoint.power.is_off()).cloned()
    }
}

/// The transport of one incarnation of a node.
pub(super) struct SimTransport {
    node: NodeId,
    incarnation: IncarnationId,
    power: Power,
    net: Net,
}

impl SimTransport {
    fn unreachable<T>(to: NodeId, sent: bool) -> Result<T, CallError> {
        let reason = "nobody is there".to_owned();
        Err(CallError::Unreachable { to, reason, sent })
    }

    /// Sends the request, runs `serve` on the target, and sends the response back.
    async fn round_trip<A>(
        &self,
        to: NodeId,
        method: &'static str,
        serve: impl AsyncFnOnce(Endpoint) -> Result<A, Refusal>,
    ) -> Result<A, CallError> {
        let net = &self.net;
        if self.power.is_off() {
            return Self::unreachable(to, false);
        }
        if !net.travel(self.node, to).await {
            return Self::unreachable(to, true);
        }
        let Some(endpoint) = net.endpoint(to) else { return Self::unreachable(to, true) };
        let power = endpoint.power.clone();
        let response = serve(endpoint).await;
        if power.is_off() {
            return Self::unreachable(to, true);
        }
        if !net.travel(to, self.node).await || self.power.is_off() {
            return Self::unreachable(to, true);
        }
        let method = method.to_owned();
        response.map_err(|refusal| CallError::Refused { to, method, message: refusal.0 })
    }

    async fn with_timeout<A>(
        &self,
        to: NodeId,
        method: &'static str,
        limit: Duration,
        call: impl Future<Output = Result<A, CallError>>,
    ) -> Result<A, CallError> {
        let n = {
            let mut inner = self.net.inner();
            inner.calls += 1;
            inner.calls
        };
        self.net.trace.note(format_args!("#{n} {} calls {to} {method}", self.node));
        let response = timeout(limit, call).await.unwrap_or_else(|_| {
            let method = method.to_owned();
            let millis = limit.as_millis();
            Err(CallError::Timeout { to, method, millis })
        });
        let result = response.as_ref().map_or_else(ToString::to_string, |_| "answered".to_owned());
        self.net.trace.note(format_args!("#{n} {result}"));
        response
    }

    async fn serve_call(
        &self,
        endpoint: Endpoint,
        to: NodeId,
        method: &'static str,
        body: Bytes,
    ) -> Result<Bytes, Refusal> {
        let Net { trace, invariants, .. } = &self.net;
        trace.note(format_args!("{to} hears {method} {} of {}", short(&body), self.node));
        invariants.on_request(self.node, self.incarnation, to, method, &body);
        let response = {
            // Spawned, so that the handler keeps running if the caller times out.
            let call = endpoint.service.handle(self.node, method, body.clone());
            tokio::spawn(call).await.map_err(|error| Refusal(error.to_string()))?
        };
        if !endpoint.power.is_off()
            && let Ok(response) = &response
        {
            trace.note(format_args!("{to}/{} answers {}", endpoint.incarnation, short(response)));
            invariants.on_response(to, method, &body, response);
        }
        response
    }

    async fn serve_file(
        &self,
        endpoint: Endpoint,
        method: &'static str,
        header: Bytes,
        file: PathBuf,
    ) -> Result<Bytes, Refusal> {
        let refused = |what: &str| Refusal(what.to_owned());
        let path =
            endpoint.service.file_destination(method).ok_or_else(|| refused("takes no file"))?;
        std::fs::copy(&file, &path).map_err(|_| refused("the file is gone"))?;
        let call = endpoint.service.handle_file(self.node, method, header, path);
        tokio::spawn(call).await.map_err(|error| Refusal(error.to_string()))?
    }
}

impl Transport for SimTransport {
    fn call(
        &self,
        to: NodeId,
        _lane: Lane,
        method: &'static str,
        body: Bytes,
        limit: Duration,
    ) -> BoxFuture<'_, Result<Bytes, CallError>> {
        let serve = async move |endpoint| self.serve_call(endpoint, to, method, body).await;
        Box::pin(self.with_timeout(to, method, limit, self.round_trip(to, method, serve)))
    }

    fn send_file(
        &self,
        to: NodeId,
        method: &'static str,
        header: Bytes,
        file: PathBuf,
        limit: Duration,
    ) -> BoxFuture<'_, Result<Bytes, CallError>> {
        let serve = async move |endpoint| self.serve_file(endpoint, method, header, file).await;
        Box::pin(self.with_timeout(to, method, limit, self.round_trip(to, method, serve)))
    }
}
