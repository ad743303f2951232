//! Whether a node without quorum reaches a channel by a way of its own. What it sees is what a
//! machine sees that was cut off. When its cable is plugged in again, an attempt that has waited
//! for an answer gets through before Raft is heard; so a channel is first seen to answer, and then
//! told only if there is still no quorum a while later, and none to be expected: the other nodes may
//! answer seconds before the leader has found this one again.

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
    Kind,
    cluster::DeclaredState,
    rpc::CallError,
    spec::{Channel, channel::Endpoint},
};

/// One try to connect.
const PATIENCE: Duration = Duration::from_secs(2);
/// Answered with nothing. An older binary refuses it, which is an answer, too.
pub(crate) const METHOD: &str = "notify/here";

/// Whether so many of the others answer that there should be a quorum in a moment.
pub(crate) async fn others_are_there(cluster: &dyn Cluster) -> bool {
    let (state, me) = (cluster.state(), cluster.node());
    let others = state.members.keys().filter(|node| **node != me);
    let answers = others.map(|node| cluster.call(*node, METHOD, Bytes::new(), PATIENCE));
    let answered = |answer: &Result<Bytes, CallError>| {
        !matches!(answer, Err(CallError::Unreachable { .. } | CallError::Timeout { .. }))
    };
    let there = join_all(answers).await.iter().filter(|answer| answered(answer)).count();
    there > 0 && 2 * (there + 1) > state.members.len()
}

/// Whether anybody takes a connection where the channel leads; nothing is sent. A channel that
/// cannot be read counts as open: sending will say what is wrong with it. Of one that answers nothing nobody
/// knows: what it is to be told waits for the others.
pub(crate) async fn is_open(
    state: &DeclaredState,
    lookup: &Lookup,
    secrets: &SecretValue,
    channel: &str,
) -> bool {
    let declared: Option<Channel> =
        state.get(Kind::Channel, channel).and_then(|it| it.spec_as().ok());
    if matches!(declared.as_ref().map(Channel::end), Some(Endpoint::Silent(..))) {
        return false;
    }
    let guard = Guard::of(state);
    let Some((host, port)) = declared.as_ref().and_then(|it| end_of(it, secrets, &guard)) else {
        return true;
    };
    reach(&guard, lookup, &host, port).await == Reach::Open
}

/// How far one comes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Reach {
    /// Somebody takes the connection.
    Open,
    /// The name has no address.
    NoName,
    /// Nobody takes it.
    Closed,
}

/// Connects to `host`, a name or a numeric address, and hangs up.
pub(crate) async fn reach(guard: &Guard, lookup: &Lookup, host: &str, port: u16) -> Reach {
    let addresses = match literal(host) {
        Some(address) => vec![address],
        None => match timeout(PATIENCE, lookup(host.to_owned())).await {
            Ok(Ok(found)) => found,
            Ok(Err(_)) | Err(_) => return Reach::NoName,
        },
    };
    for address in addresses {
        let to = SocketAddr::new(address, port);
        // Refused for good: sending will say so.
        if guard.check(to).is_err() {
            return Reach::Open;
        }
        if matches!(timeout(PATIENCE, TcpStream::connect(to)).await, Ok(Ok(_))) {
            return Reach::Open;
        }
    }
    Reach::Closed
}

/// The address that a host is written as; `None` = it is a name.
pub(crate) fn literal(host: &str) -> Option<IpAddr> {
    host.trim_matches(['[', ']']).parse().ok()
}

/// Host and port where a channel leads, or the proxy on the way there; `None` = it cannot be read.
pub(crate) fn end(
    state: &DeclaredState,
    secrets: &SecretValue,
    channel: &str,
) -> Option<(String, u16)> {
    let declared: Channel = state.get(Kind::Channel, channel)?.spec_as().ok()?;
    end_of(&declared, secrets, &Guard::of(state))
}

fn end_of(channel: &Channel, secrets: &SecretValue, guard: &Guard) -> Option<(String, u16)> {
    let of_url = |url: &str| {
        let url = Url::parse(url.trim()).ok()?;
        let url = guard.proxy_settings.proxy(&url).unwrap_or(&url);
        Some((url.host_str()?.to_owned(), url.port_or_known_default()?))
    };
    match channel.end() {
        Endpoint::Url(url) => of_url(url),
        Endpoint::Secret(name) => of_url(secrets(name).ok()?.expose()),
        Endpoint::Server(host, port) => Some((host.to_owned(), port)),
        Endpoint::Silent(..) | Endpoint::Here => None,
    }
}
