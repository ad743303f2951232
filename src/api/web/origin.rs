//! Where a request comes from, for the audit.

use super::auth::{RemoteAddress, SocketPeer};
use axum::http::{header, request::Parts};
use std::sync::Arc;
use watchkeep_access::{Origin, audit::sanitize};

/// Id of the request; put there by `super::context` only.
#[derive(Debug, Clone)]
pub(crate) struct RequestId(pub(crate) Arc<str>);

#[must_use]
pub fn of(parts: &Parts) -> Origin {
    let peer = parts.extensions.get::<SocketPeer>().map(|peer| format!("uid {}", peer.uid));
    let remote = parts.extensions.get::<RemoteAddress>();
    let remote = remote.map(|RemoteAddress(address)| address.to_canonical().to_string());
    let agent = parts.headers.get(header::USER_AGENT).and_then(|value| value.to_str().ok());
    Origin {
        from: peer.or(remote),
        agent: agent.map(sanitize).filter(|agent| !agent.is_empty()),
        request: parts.extensions.get::<RequestId>().map(|RequestId(id)| id.to_string()),
        route: sanitize(&format!("{} {}", parts.method, parts.uri.path())),
    }
}
