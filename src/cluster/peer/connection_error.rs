//! Why a host, or a machine that forms or joins a cluster, got no response from a node.
//!
//! The texts are for operators and already include their causes, so the errors have no `source`.

use crate::{
    formation::channel::{ChannelError, explain},
    resolve::{Endpoint, ResolveError},
};
use std::io;
use watchkeep_base::error_chain::ErrorChain;

/// Why a connection to a node, or a request on it, failed.
#[derive(Debug, thiserror::Error)]
pub enum ConnectionError {
    #[error("{}", ErrorChain(.0))]
    Resolve(ResolveError),
    #[error("{}", explain(.0))]
    Io(io::Error),
    /// With a text that depends on the step that took too long.
    #[error("{0}")]
    Timeout(&'static str),
    #[error("proxy {address}: {cause}")]
    Proxy { address: Endpoint, cause: Box<ProxyError> },
    /// The TLS handshake failed. `refused` says what that means for the protocol that was requested.
    #[error("{refused} ({})", explain(.cause))]
    Handshake { refused: &'static str, cause: io::Error },
    #[error(
        "it is of another cluster than the token (its CA has another hash): take a token of that \
         cluster, or correct --cluster"
    )]
    OtherCluster,
    /// The node's certificate has expired, or is not valid yet.
    #[error("{0} (do the clocks of both machines agree?)")]
    Clock(Box<ConnectionError>),
    #[error("{0}")]
    Channel(ChannelError),
    #[error("{0}")]
    Uri(http::Error),
    #[error("{0}")]
    Http(hyper::Error),
    /// Every node failed, each with its own error.
    #[error("{}", list(.0))]
    AllNodes(Vec<(Endpoint, ConnectionError)>),
}

/// Why an HTTP proxy did not open a tunnel to a node.
#[derive(Debug, thiserror::Error)]
pub enum ProxyError {
    /// The connection to the proxy itself failed.
    #[error(transparent)]
    Connection(#[from] ConnectionError),
    #[error("it is not an HTTP proxy")]
    NotHttp,
    #[error("status {0}: it needs the right login in --proxy-login-file")]
    Login(u16),
    #[error("status 403: it must allow CONNECT to port {port}")]
    Forbidden { port: u16 },
    #[error("status {0}: it cannot reach the node")]
    Status(u16),
}

fn list(failures: &[(Endpoint, ConnectionError)]) -> String {
    let failures: Vec<_> =
        failures.iter().map(|(node, error)| format!("{node}: {error}")).collect();
    failures.join("; ")
}
