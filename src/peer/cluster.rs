//! The other nodes and the programs on them, as this one sees them.

use bytes::Bytes;
use futures_util::{future::BoxFuture, stream::BoxStream};
use watchkeep_model::{NodeId, observed::NodeStatus};

/// The newest thing known about a node.
#[derive(Debug, Clone, PartialEq)]
pub struct ObservedNode {
    /// What it said of itself.
    pub status: NodeStatus,
    /// Milliseconds since it said so.
    pub age_ms: u64,
}

/// Why a call to another node's component or log brought nothing.
#[derive(Debug, Clone, thiserror::Error)]
pub enum ReachError {
    /// The node or its component does not answer.
    #[error("{0}")]
    Unreachable(String),
    /// There is no such node, component or log.
    #[error("there is no {0}")]
    Missing(String),
}

/// The other nodes, as this one sees them.
pub trait Cluster: Send + Sync + 'static {
    /// Newest status of every member that was ever heard of, this node's own included.
    fn nodes(&self) -> Vec<ObservedNode>;

    /// Moves whenever [`Cluster::nodes`] has something new.
    fn changed(&self) -> tokio::sync::watch::Receiver<u64>;

    /// Sends a request to `component` on `node` through the forwarder, which passes its
    /// allow-list only. The URI is path and query as the component knows them, for instance
    /// `/api/v1/query?query=up`. Bodies of answers are at most 64 MiB.
    fn forward(
        &self,
        node: NodeId,
        component: &str,
        request: http::Request<Bytes>,
    ) -> BoxFuture<'_, Result<http::Response<Bytes>, ReachError>>;

    /// The last `tail` lines of a component's log, then what is appended while `follow`.
    fn log(
        &self,
        node: NodeId,
        component: &str,
        tail: usize,
        follow: bool,
    ) -> BoxFuture<'_, Result<BoxStream<'static, Result<Bytes, std::io::Error>>, ReachError>>;
}
