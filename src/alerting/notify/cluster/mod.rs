//! The notifier's view of the cluster, as a narrow trait. It is implemented over the store
//! ([`crate::cluster::over_store`]), over a node's own spool while there is no quorum, and in memory for tests.

pub mod over_store;
pub mod overlay;

use bytes::Bytes;
use futures_util::future::BoxFuture;
use std::{sync::Arc, time::Duration};
use tokio::sync::{mpsc, watch};
use watchkeep_model::{NodeId, Revision, UnixMs, cluster::DeclaredState, rpc::CallError};
use watchkeep_store::{
    StoreError, WriteError,
    command::{Change, Precondition, Space},
};

/// The Raft leadership as this node sees it. Only the leader sends.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Leadership {
    /// The leader, if known.
    pub leader: Option<NodeId>,
    /// This node leads.
    pub is_leader: bool,
    /// Raft term.
    pub term: u64,
}

/// A change of rows that others should see.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RowChange {
    /// Rows with these keys were put or deleted.
    Keys(Vec<Bytes>),
    /// Changes were missed: read everything.
    Resync,
}

/// Read access to this node's copy of the rows.
pub trait Rows: Send + Sync {
    /// One row as last applied here. Blocking for microseconds.
    ///
    /// # Errors
    /// The storage failed.
    fn row(&self, space: Space, key: &[u8]) -> Result<Option<(Revision, Bytes)>, StoreError>;

    /// At most `limit` rows from `start` (inclusive) on, in order of key.
    ///
    /// # Errors
    /// The storage failed.
    fn rows(
        &self,
        space: Space,
        start: &[u8],
        limit: usize,
    ) -> Result<Vec<(Bytes, Revision, Bytes)>, StoreError>;
}

/// The cluster's rows, state, leadership and RPC, as the notifier uses them.
pub trait Cluster: Rows + 'static {
    /// This node.
    fn node(&self) -> NodeId;

    /// The leadership, updated as it changes.
    fn leadership(&self) -> watch::Receiver<Leadership>;

    /// How long this node has been without quorum; `None` = it has one.
    fn quorum_lost_for(&self) -> Option<Duration>;

    /// Declared state as last applied here.
    fn state(&self) -> Arc<DeclaredState>;

    /// See [`watchkeep_store::Store::pruning_time`]. Nothing ages in a spool: its rows are handed over.
    fn pruning_time(&self) -> Result<UnixMs, StoreError> {
        Ok(UnixMs(0))
    }

    /// On a node that works from its spool without quorum, the cluster's rows as last applied here. Otherwise `None`.
    fn rows_under_spool(&self) -> Option<&dyn Rows> {
        None
    }

    /// Whether this is a node's spool, which it works from without quorum.
    fn is_spool(&self) -> bool {
        self.rows_under_spool().is_some()
    }

    /// Waits until everything acknowledged before is applied here.
    fn barrier(&self, deadline: Duration) -> BoxFuture<'_, Result<(), WriteError>>;

    /// Writes all `changes` if all `preconditions` hold, and returns the new revision of the changed rows. The write is
    /// durable and applied on this node once it returns.
    fn write(
        &self,
        why: &'static str,
        preconditions: Vec<Precondition>,
        changes: Vec<Change>,
        deadline: Duration,
    ) -> BoxFuture<'_, Result<Revision, WriteError>>;

    /// Changes of rows of one space from now on.
    fn watch_rows(&self, space: Space) -> mpsc::Receiver<RowChange>;

    /// Waits until this node may send to `channel`. False if it is no longer responsible for sending.
    fn may_send<'a>(&'a self, channel: &'a str) -> BoxFuture<'a, bool> {
        let _ = channel;
        Box::pin(async { true })
    }

    /// Calls another member.
    fn call(
        &self,
        to: NodeId,
        method: &'static str,
        body: Bytes,
        timeout: Duration,
    ) -> BoxFuture<'_, Result<Bytes, CallError>>;
}

/// Conditions and changes of one write.
pub type Writes = (Vec<Precondition>, Vec<Change>);

/// Reads a row. A damaged one is logged, and counts as missing.
pub(crate) fn decode<T: serde::de::DeserializeOwned>(
    bytes: &[u8],
    what: &'static str,
) -> Option<T> {
    serde_json::from_slice(bytes)
        .inspect_err(|error| tracing::error!(what, %error, "row cannot be read"))
        .ok()
}

/// Our row types have only text keys, so they always encode.
pub(crate) fn encode<T: serde::Serialize>(row: &T) -> Bytes {
    serde_json::to_vec(row).expect("rows are plain data").into()
}

/// The smallest key above `key`.
pub(crate) fn after(key: &[u8]) -> Vec<u8> {
    [key, &[0]].concat()
}
