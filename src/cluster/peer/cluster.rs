//! Access to the other nodes and their components.

use bytes::Bytes;
use futures_util::{
    future::BoxFuture,
    stream::{self, BoxStream},
};
use std::net::SocketAddr;
use watchkeep_model::{NodeId, observed::NodeStatus};

/// The latest known status of a node.
#[derive(Debug, Clone, PartialEq)]
pub struct ObservedNode {
    /// The status that the node reported.
    pub status: NodeStatus,
    /// Milliseconds since that report.
    pub age_ms: u64,
}

/// Why a request for another node's component or log failed.
#[derive(Debug, Clone, thiserror::Error)]
pub enum ReachError {
    /// The node or its component does not respond.
    #[error("{0}")]
    Unreachable(String),
    /// There is no such node, component or log.
    #[error("there is no {0}")]
    Missing(String),
}

/// This node's view of the other nodes.
pub trait Cluster: Send + Sync + 'static {
    /// The latest status of every member that has ever reported one, including this node.
    fn nodes(&self) -> Vec<ObservedNode>;

    /// Changes whenever [`Cluster::nodes`] does.
    fn changed(&self) -> tokio::sync::watch::Receiver<u64>;

    /// Sends a request to `component` on `node` through the forwarder, subject to its allowlist. The URI is the
    /// component's own path and query, such as `/api/v1/query?query=up`. A response body has at most 64 MiB.
    /// JSON that is not compressed is valid UTF-8.
    fn forward(
        &self,
        node: NodeId,
        component: &str,
        request: http::Request<Bytes>,
    ) -> BoxFuture<'_, Result<http::Response<Bytes>, ReachError>>;

    /// Calls a gRPC method of the component at `address`. Request and response are framed, and a status other than OK
    /// ends the stream with an error. By default there is no such component.
    fn grpc(
        &self,
        address: SocketAddr,
        _path: &str,
        _request: Bytes,
    ) -> BoxStream<'static, Result<Bytes, ReachError>> {
        Box::pin(stream::iter([Err(ReachError::Missing(format!("component at {address}")))]))
    }

    /// The last `tail` lines of a component's log, then what is appended while `follow`.
    fn log(
        &self,
        node: NodeId,
        component: &str,
        tail: usize,
        follow: bool,
    ) -> BoxFuture<'_, Result<BoxStream<'static, Result<Bytes, std::io::Error>>, ReachError>>;
}
