//! Whether a node without quorum can reach a channel. Its alerts may only reflect its own isolation. When its cable
//! is plugged back in, a waiting attempt would get through before Raft recovers. So the node first checks that the
//! channel accepts connections, and sends only if a while later there is still no quorum and none is expected. The
//! other nodes may respond seconds before the leader has found this one again.

use crate::cluster::Cluster;
use bytes::Bytes;
use futures_util::future::join_all;
use reqwest::Url;
use std::{
    net::{IpAddr, SocketAddr},
    time::Duration,
};
use tokio::{net::TcpStream, time::timeout};
use watchkeep_egress::outgoing::{Guard, Lookup, SecretValue};
use watchkeep_model::{
    cluster::DeclaredState,
    rpc::CallError,
    spec::{Channel, channel::Endpoint},
};

/// Timeout for one connection attempt.
const TIMEOUT: Duration = Duration::from_secs(2);
/// An RPC with an empty response. An older binary refuses it, which also shows that it is reachable.
pub(crate) const METHOD: &str = "notify/here";

/// Whether enough other nodes respond for a quorum to be expected in a moment.
pub(crate) async fn reaches_majority(cluster: &dyn Cluster) -> bool {
    let state = cluster.state();
    let me = cluster.node();
    let others = state.members.keys().filter(|node| **node != me);
    let calls = others.map(|node| cluster.call(*node, METHOD, Bytes::new(), TIMEOUT));
    let has_responded = |response: &Result<Bytes, CallError>| {
        !matches!(response, Err(CallError::Unreachable { .. } | CallError::Timeout { .. }))
    };
    let n_responding =
        join_all(calls).await.iter().filter(|response| has_responded(response)).count();
    n_responding > 0 && 2 * (n_responding + 1) > state.members.len()
}

/// Whether the channel's endpoint accepts a connection. Nothing is sent. An invalid channel counts as open, so that
/// the attempt reports its error. An endpoint that never responds (UDP) cannot be checked and counts as closed, so
/// its messages wait for the quorum.
pub(crate) async fn is_open(
    state: &DeclaredState,
    lookup: &Lookup,
    secrets: &SecretValue,
    channel: &str,
) -> bool {
    let declared = state.spec::<Channel>(channel);
    if matches!(declared.map(Channel::endpoint), Some(Endpoint::Udp(..))) {
        return false;
    }
    let guard = Guard::of(state);
    let Some((host, port)) = declared.and_then(|it| endpoint_of(it, secrets, &guard)) else {
        return true;
    };
    reach(&guard, lookup, &host, port).await == Reach::Open
}

/// The result of a connection attempt.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Reach {
    /// The connection was accepted, or the guard forbids trying it.
    Open,
    /// The name has no address.
    NoName,
    /// The connection was not accepted.
    Closed,
}

/// Connects to `host`, a name or a numeric address, and hangs up.
pub(crate) async fn reach(guard: &Guard, lookup: &Lookup, host: &str, port: u16) -> Reach {
    let addresses = match literal(host) {
        Some(address) => vec![address],
        None => match timeout(TIMEOUT, lookup(host.to_owned())).await {
            Ok(Ok(found)) => found,
            Ok(Err(_)) | Err(_) => return Reach::NoName,
        },
    };
    for address in addresses {
        let to = SocketAddr::new(address, port);
        // The guard forbids it, and the attempt to send will report that.
        if guard.check(to).is_err() {
            return Reach::Open;
        }
        if matches!(timeout(TIMEOUT, TcpStream::connect(to)).await, Ok(Ok(_))) {
            return Reach::Open;
        }
    }
    Reach::Closed
}

/// Parses `host` as an IP address; `None` for a name.
pub(crate) fn literal(host: &str) -> Option<IpAddr> {
    host.trim_matches(['[', ']']).parse().ok()
}

/// The host and port of a channel's service, or of its proxy. `None` if they cannot be determined.
pub(crate) fn endpoint(
    state: &DeclaredState,
    secrets: &SecretValue,
    channel: &str,
) -> Option<(String, u16)> {
    endpoint_of(state.spec(channel)?, secrets, &Guard::of(state))
}

fn endpoint_of(channel: &Channel, secrets: &SecretValue, guard: &Guard) -> Option<(String, u16)> {
    let of_url = |url: &str| {
        let url = Url::parse(url.trim()).ok()?;
        let url = guard.proxy_settings.proxy(&url).unwrap_or(&url);
        Some((url.host_str()?.to_owned(), url.port_or_known_default()?))
    };
    match channel.endpoint() {
        Endpoint::Url(url) => of_url(url),
        Endpoint::Secret(name) => of_url(secrets(name).ok()?.expose()),
        Endpoint::Server(host, port) => Some((host.to_owned(), port)),
        Endpoint::Udp(..) | Endpoint::Local => None,
    }
}
