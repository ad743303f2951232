//! Authorises requests on the cluster port.
//!
//! The headers must name this cluster, this node, and the node in the client certificate (else 409). The caller must
//! be a member: a removed node gets 410, an unknown one 403. An unknown node may still send Raft messages, since those
//! are how this node learns about it. A copy of a member that is alive gets 423.

use super::{AT_HEADER, AddressVerdict, CLUSTER_HEADER, FROM_HEADER, TO_HEADER};
use axum::{
    Extension,
    extract::Request,
    middleware::Next,
    response::{IntoResponse, Response},
};
use http::{HeaderMap, StatusCode};
use std::{
    collections::HashMap,
    net::SocketAddr,
    sync::{Arc, Mutex, PoisonError},
    time::{Duration, Instant},
};
use tracing::{debug, warn};
use watchkeep_model::NodeId;

const LOG_INTERVAL: Duration = Duration::from_secs(3600);

/// Paths that are open to unknown nodes with a certificate of the cluster. Such a node may have joined after the last
/// entry that we applied, and be the leader now. Refusing it would leave this node behind for ever.
const CATCHING_UP: [&str; 2] = ["/peer/v1/rpc/raft/", "/peer/v1/file/raft/"];

/// The current membership of a node that has a certificate of the cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Peerage {
    Member,
    /// Unknown here, perhaps because this node is behind.
    Stranger,
    /// Removed from the cluster permanently.
    Removed,
}

/// Looks up a node's current membership.
pub type PeerageOf = Arc<dyn Fn(NodeId) -> Peerage + Send + Sync>;

/// Called with the address that a member announces.
pub type OnAddress = Arc<dyn Fn(NodeId, SocketAddr) -> AddressVerdict + Send + Sync>;

/// The authenticated node a request comes from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Caller(pub NodeId);

/// The state of [`check_request`].
pub(super) struct Check {
    pub(super) cluster_id: String,
    pub(super) me: NodeId,
    pub(super) peerage: PeerageOf,
    pub(super) on_address: OnAddress,
    pub(super) logged: LoggedRefusals,
}

/// The last logged refusal of each node. Without it, a node of an old cluster that comes back would flood the log
/// with several calls a second.
#[derive(Default)]
pub(super) struct LoggedRefusals(Mutex<HashMap<NodeId, (String, Instant)>>);

impl LoggedRefusals {
    /// True the first time, when the reason changes, and once an hour.
    fn should_log(&self, node: NodeId, reason: &str) -> bool {
        let mut logged = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let old = logged.get(&node);
        if old.is_some_and(|(before, at)| before == reason && at.elapsed() < LOG_INTERVAL) {
            return false;
        }
        logged.insert(node, (reason.to_owned(), Instant::now()));
        true
    }
}

pub(super) async fn check_request(
    axum::extract::State(check): axum::extract::State<Arc<Check>>,
    Extension(Caller(caller)): Extension<Caller>,
    request: Request,
    next: Next,
) -> Response {
    let authorized = check.authorize(caller, request.headers(), request.uri().path());
    match authorized.and_then(|()| check.address(caller, request.headers())) {
        Ok(()) => next.run(request).await,
        Err((status, reason)) => {
            let path = request.uri().path();
            match check.logged.should_log(caller, &reason) {
                true => warn!(from = %caller, path, reason, "calls of a node are refused"),
                false => debug!(from = %caller, path, reason, "call refused"),
            }
            (status, reason).into_response()
        }
    }
}

impl Check {
    fn address(&self, caller: NodeId, headers: &HeaderMap) -> Result<(), (StatusCode, String)> {
        let at = headers.get(AT_HEADER).and_then(|value| value.to_str().ok()?.parse().ok());
        match at.map(|at| (self.on_address)(caller, at)) {
            Some(AddressVerdict::Copy(original)) => {
                Err((StatusCode::LOCKED, format!("node {caller} is running at {}", original.ip())))
            }
            Some(AddressVerdict::Undecided) => {
                let reason = format!(
                    "node {caller} has another address, which counts once its old one is silent"
                );
                Err((StatusCode::SERVICE_UNAVAILABLE, reason))
            }
            _ => Ok(()),
        }
    }

    fn authorize(
        &self,
        caller: NodeId,
        headers: &HeaderMap,
        path: &str,
    ) -> Result<(), (StatusCode, String)> {
        let header = |name| headers.get(name).and_then(|value| value.to_str().ok()).unwrap_or("");
        let conflict = |reason: String| Err((StatusCode::CONFLICT, reason));
        let cluster = header(CLUSTER_HEADER);
        let to = header(TO_HEADER);
        let from = header(FROM_HEADER);
        if cluster != self.cluster_id {
            return conflict(format!("this is cluster {}, not {cluster}", self.cluster_id));
        }
        if to != self.me.to_string() {
            return conflict(format!("this is node {}, not {to}", self.me));
        }
        if from != caller.to_string() {
            return conflict(format!("your certificate is of node {caller}, not {from}"));
        }
        let cluster = &self.cluster_id;
        match (self.peerage)(caller) {
            Peerage::Member => Ok(()),
            Peerage::Stranger if CATCHING_UP.iter().any(|prefix| path.starts_with(prefix)) => {
                Ok(())
            }
            Peerage::Removed => {
                let reason = format!("node {caller} was removed from cluster {cluster}");
                Err((StatusCode::GONE, reason))
            }
            Peerage::Stranger => {
                let reason = format!("node {caller} is not a member of cluster {cluster} here");
                Err((StatusCode::FORBIDDEN, reason))
            }
        }
    }
}
