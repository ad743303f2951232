//! Undoes harmful changes automatically.
//!
//! The leader watches the effect of each revision. It undoes one on all nodes, with a new revision
//! by `watchkeep`, when
//!
//! - a node's program or checker **refuses** the configuration rendered from it ([`refused`]),
//! - healthy **targets go down** after it that it did not remove explicitly ([`dropped`]).
//!
//! ```text
//! statuses of all nodes ─► refused ─► culprit (pure) ──────────┐
//! history ─► scope (pure) ─► dropped ─► failed_targets (pure) ─┴─► undo ─► admission ─► store
//! ```
//!
//! Invariants: nothing is undone because a node is dead, is restarting or was refusing before. An
//! undo happens once, even if the leader changes meanwhile: the revisions of the objects are its
//! preconditions, so a second attempt fails. An undo is never undone automatically.
//! No decision depends on memory alone: the next leader reads the history, the statuses and
//! Prometheus's past data again.

pub mod culprit;
pub mod dropped;
pub mod failed_targets;
pub mod previous_state;
pub mod refused;
pub mod scope;
mod target_query;
pub mod undo;

use crate::checker::Checkers;
use bytes::Bytes;
use futures_util::future::BoxFuture;
use std::{sync::Arc, time::Duration};
use tokio::sync::watch;
use watchkeep_admission::{Admission, kept_fault};
use watchkeep_base::{clock::now_unix_ms, http_client::RequestError, shutdown::Shutdown};
use watchkeep_model::{NodeId, UnixMs, observed::NodeStatus, shard::Shard, spec::SafetySettings};
use watchkeep_store::{Store, command::Command};

/// A node's status that is older than this is ignored.
pub const MAX_STATUS_AGE_MS: u64 = 10_000;
/// How often stored faults that are obsolete are removed.
const CLEANUP_INTERVAL: Duration = Duration::from_secs(30);
const DEADLINE: Duration = Duration::from_secs(8);

/// The latest status of a node.
#[derive(Debug, Clone, PartialEq)]
pub struct NodeObservation {
    pub status: NodeStatus,
    /// Milliseconds since it was received.
    pub age_ms: u64,
}

/// The other nodes, as the leader sees them.
pub trait Fleet: Send + Sync + 'static {
    /// The latest status of every member that has ever reported one, this node's own included.
    fn nodes(&self) -> Vec<NodeObservation>;

    /// Notifies when [`Fleet::nodes`] has changed.
    fn changed(&self) -> watch::Receiver<u64>;

    /// Sends `GET path` to the Prometheus of `shard` on `node`, and returns the body. Any status but 200 is an error.
    fn get(
        &self,
        node: NodeId,
        shard: Shard,
        path: String,
    ) -> BoxFuture<'_, Result<Bytes, RequestError>>;
}

/// Watches over changes while this node leads. Cheap to clone.
#[derive(Clone)]
pub struct Safety {
    /// History and state.
    pub store: Store,
    /// Writes the undo.
    pub admission: Admission,
    /// Provides this node's facts, for rendering.
    pub checkers: Checkers,
    /// The other nodes.
    pub fleet: Arc<dyn Fleet>,
}

impl Safety {
    /// Runs until shutdown.
    pub fn run(self, shutdown: Shutdown) -> BoxFuture<'static, ()> {
        Box::pin(async move {
            let watching = async {
                tokio::join!(
                    refused::watch(&self),
                    dropped::watch(&self),
                    self.remove_obsolete_faults()
                );
            };
            tokio::select! {
                () = watching => {}
                () = shutdown.cancelled() => {}
            }
        })
    }

    fn is_leader(&self) -> bool {
        self.store.raft().borrow().is_leader
    }

    fn settings(&self) -> SafetySettings {
        self.store.state().settings().safety.clone()
    }

    /// Removes kept faults whose object was changed since.
    async fn remove_obsolete_faults(&self) {
        loop {
            tokio::time::sleep(CLEANUP_INTERVAL).await;
            if !self.is_leader() {
                continue;
            }
            let Ok((_, settled)) = kept_fault::all(&self.store) else { continue };
            if settled.is_empty() {
                continue;
            }
            let removals = settled.iter().map(|it| kept_fault::remove(&it.code, &it.object));
            let command = Command {
                request: random(),
                actor: culprit::UNDO_ACTOR.into(),
                why: "settled faults".into(),
                at: now(),
                preconditions: Vec::new(),
                changes: removals.collect(),
            };
            if let Err(error) = self.store.write(command, DEADLINE).await {
                tracing::debug!(%error, "settled faults are removed later");
            }
        }
    }
}

fn now() -> UnixMs {
    UnixMs(now_unix_ms())
}

/// A request id.
fn random() -> u128 {
    let mut bytes = [0; 16];
    // Without randomness the store may take a new request for a repeat of an old one. That is
    // safe: the request's preconditions still apply.
    let _ = getrandom::fill(&mut bytes);
    u128::from_ne_bytes(bytes)
}
