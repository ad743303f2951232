//! The interface between the crates that call other nodes (store, notify, status) and the transport (peer): bytes in,
//! bytes out, between authenticated members.

use super::NodeId;
use bytes::Bytes;
use futures_util::future::BoxFuture;
use std::{path::PathBuf, time::Duration};

/// Which long-lived connection a call takes, so that a snapshot never delays a heartbeat.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Lane {
    /// Heartbeats and votes.
    Heartbeat,
    /// Log replication.
    Log,
    /// Snapshots, forwarded writes, everything else.
    Bulk,
}

/// Why a call failed.
#[derive(Debug, Clone, thiserror::Error)]
pub enum CallError {
    /// No connection, or it broke. The call may have been executed when `sent` is true.
    #[error("node {to} is unreachable: {reason}")]
    Unreachable {
        to: NodeId,
        reason: String,
        /// The request had been sent, so its outcome is unknown.
        sent: bool,
    },
    /// No response in time, so the outcome is unknown.
    #[error("node {to} did not answer {method} within {millis} ms")]
    Timeout { to: NodeId, method: String, millis: u128 },
    /// The other node says that we are no longer a member (410).
    #[error("node {to} says that this node was removed from the cluster")]
    Removed { to: NodeId },
    /// The other node responded with an error.
    #[error("node {to} refused {method}: {message}")]
    Refused { to: NodeId, method: String, message: String },
}

/// Calls other members. Implemented by `peer`, and in memory by tests.
pub trait Transport: Send + Sync + 'static {
    /// Calls `method` (for instance `raft/append`) on `to`. Cancel safe: dropping it abandons the response, but
    /// the call may still be executed.
    fn call(
        &self,
        to: NodeId,
        lane: Lane,
        method: &'static str,
        body: Bytes,
        timeout: Duration,
    ) -> BoxFuture<'_, Result<Bytes, CallError>>;

    /// Streams a file to `method` on `to` over [`Lane::Bulk`], after `header` (at most 64 KiB).
    fn send_file(
        &self,
        to: NodeId,
        method: &'static str,
        header: Bytes,
        file: PathBuf,
        timeout: Duration,
    ) -> BoxFuture<'_, Result<Bytes, CallError>>;
}

/// Why a served call failed; the text goes to the caller as [`CallError::Refused`].
#[derive(Debug, Clone, thiserror::Error)]
#[error("{0}")]
pub struct Refusal(pub String);

/// Serves the calls whose method begins with its prefix. `from` is authenticated and a member.
pub trait Service: Send + Sync + 'static {
    /// Handles one call. Bodies are at most 16 MiB.
    fn handle(
        &self,
        from: NodeId,
        method: &str,
        body: Bytes,
    ) -> BoxFuture<'static, Result<Bytes, Refusal>>;

    /// Where an incoming file of this method is to be written while it arrives; `None` refuses.
    fn file_destination(&self, _method: &str) -> Option<PathBuf> {
        None
    }

    /// A whole file has arrived at `path` (length as announced, not yet synced).
    fn handle_file(
        &self,
        _from: NodeId,
        method: &str,
        _header: Bytes,
        _path: PathBuf,
    ) -> BoxFuture<'static, Result<Bytes, Refusal>> {
        let method = method.to_owned();
        Box::pin(async move { Err(Refusal(format!("{method} takes no file"))) })
    }
}
