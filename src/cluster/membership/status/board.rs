//! Every node sends its status to every other: at once after a change, and every few seconds as a
//! heartbeat. Statuses are not replicated, so readers get each one with its age.

use bytes::Bytes;
use futures_util::future::{BoxFuture, join_all};
use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex, PoisonError},
    time::Duration,
};
use tokio::{
    sync::watch,
    time::{Instant, timeout},
};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_model::{
    NodeId,
    cluster::DeclaredState,
    observed::{Fault, NodeStatus},
    rpc::{Lane, Refusal, Service, Transport},
};
use watchkeep_peer::cluster::ObservedNode;
use watchkeep_store::Store;
use watchkeep_task::{RoundResult, Task, async_trait};

const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(3);
/// Changes within this time are sent together.
const DEBOUNCE: Duration = Duration::from_millis(50);
const PUT: &str = "status/put";

/// The latest status received from each node. Cheap to clone.
#[derive(Clone)]
pub struct Board {
    statuses: Arc<Mutex<BTreeMap<NodeId, (NodeStatus, Instant)>>>,
    changed: watch::Sender<u64>,
}

impl Default for Board {
    fn default() -> Self {
        Self { statuses: Arc::default(), changed: watch::Sender::new(0) }
    }
}

impl Board {
    /// Stores a status, unless a newer one is known.
    pub fn put(&self, status: NodeStatus) {
        let mut statuses = self.statuses.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some((known, received_at)) = statuses.get_mut(&status.id) {
            // Only a request that was just overtaken is dropped: the node's clock may have been set back.
            let is_overtaken = known.at > status.at && known.started >= status.started;
            if is_overtaken && received_at.elapsed() < HEARTBEAT_INTERVAL {
                return;
            }
            *received_at = Instant::now();
            let same = NodeStatus {
                at: status.at,
                applied_index: status.applied_index,
                state_hashes: status.state_hashes.clone(),
                ..known.clone()
            } == status;
            *known = status;
            if same {
                return;
            }
        } else {
            statuses.insert(status.id, (status, Instant::now()));
        }
        drop(statuses);
        self.changed.send_modify(|count| *count += 1);
    }

    /// Every status with its age.
    #[must_use]
    pub fn all(&self) -> Vec<ObservedNode> {
        let statuses = self.statuses.lock().unwrap_or_else(PoisonError::into_inner);
        statuses
            .values()
            .map(|(status, received_at)| ObservedNode {
                status: status.clone(),
                age_ms: u64::try_from(received_at.elapsed().as_millis()).unwrap_or(u64::MAX),
            })
            .collect()
    }

    /// How far the clock of `me` is ahead of each other node that has just sent its status.
    #[must_use]
    pub fn clock_offsets_ms(&self, me: NodeId) -> Vec<i64> {
        let statuses = self.statuses.lock().unwrap_or_else(PoisonError::into_inner);
        let offset = |(status, received_at): &(NodeStatus, Instant)| {
            let age = Some(received_at.elapsed())
                .filter(|it| status.id != me && *it < 3 * HEARTBEAT_INTERVAL)?;
            Some(
                now_unix_ms().cast_signed()
                    - status.at.0.cast_signed()
                    - i64::try_from(age.as_millis()).ok()?,
            )
        };
        statuses.values().filter_map(offset).collect()
    }

    /// Notifies when a status has changed in more than its time, index and hashes.
    #[must_use]
    pub fn watch(&self) -> watch::Receiver<u64> {
        self.changed.subscribe()
    }

    /// Forgets nodes that are no longer members.
    pub fn retain(&self, is_member: impl Fn(NodeId) -> bool) {
        self.statuses
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .retain(|node, _| is_member(*node));
    }
}

impl Service for Board {
    fn handle(
        &self,
        from: NodeId,
        method: &str,
        body: Bytes,
    ) -> BoxFuture<'static, Result<Bytes, Refusal>> {
        let outcome = if method == PUT {
            match serde_json::from_slice::<NodeStatus>(&body) {
                Ok(status) if status.id == from => {
                    self.put(status);
                    Ok(Bytes::new())
                }
                Ok(status) => Err(Refusal(format!("node {from} cannot speak for {}", status.id))),
                Err(error) => Err(Refusal(format!("not a node status: {error}"))),
            }
        } else {
            Err(Refusal(format!("unknown method {method}")))
        };
        Box::pin(async move { outcome })
    }
}

/// The source of this node's status.
pub trait OwnStatus: Send + 'static {
    /// The status as of now. All changes so far count as seen.
    fn current(&mut self) -> NodeStatus;

    /// Returns when the status may have changed since the last call of [`Self::current`].
    fn changed(&mut self) -> impl Future<Output = ()> + Send;
}

/// Puts the status of this node on its own board, and on those of the others.
pub struct StatusBroadcast<S> {
    pub board: Board,
    pub store: Store,
    pub transport: Arc<dyn Transport>,
    pub source: S,
}

#[async_trait]
impl<S: OwnStatus> Task for StatusBroadcast<S> {
    type State = ();
    const STARTS_AT_ONCE: bool = true;

    async fn wait(&mut self, _: &mut ()) {
        let is_changed = timeout(HEARTBEAT_INTERVAL, self.source.changed()).await.is_ok();
        if is_changed {
            tokio::time::sleep(DEBOUNCE).await;
        }
    }

    async fn round(&mut self, _: &mut ()) -> RoundResult {
        let status = self.source.current();
        let me = status.id;
        let state = self.store.state();
        self.board.retain(|node| node == me || state.members.contains_key(&node));
        send(&self.board, &state, &*self.transport, status).await;
        Ok(())
    }
}

/// Sends this node's last status once more, with the fault that it stops for.
pub async fn send_last(
    board: &Board,
    store: &Store,
    transport: &dyn Transport,
    me: NodeId,
    fault: Fault,
) {
    let Some(mut own) = board.all().into_iter().map(|node| node.status).find(|it| it.id == me)
    else {
        return;
    };
    own.at = own.at.max(fault.since);
    own.faults.retain(|earlier| earlier.code != fault.code);
    own.faults.push(fault);
    send(board, &store.state(), transport, own).await;
}

async fn send(board: &Board, state: &DeclaredState, transport: &dyn Transport, status: NodeStatus) {
    let Ok(body) = serde_json::to_vec(&status).map(Bytes::from) else { return };
    let me = status.id;
    board.put(status);
    let others = state.members.keys().filter(|node| **node != me);
    // Errors are ignored: an unreachable node will show our status as stale.
    join_all(
        others.map(|node| transport.call(*node, Lane::Bulk, PUT, body.clone(), HEARTBEAT_INTERVAL)),
    )
    .await;
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_model::UnixMs;

    fn status(id: u64, at: u64, pid: u32) -> NodeStatus {
        NodeStatus {
            id: NodeId(id),
            version: "1".into(),
            commit: None,
            level: 1,
            pid,
            started: UnixMs(1),
            at: UnixMs(at),
            applied_index: at,
            state_hashes: Vec::new(),
            components: Vec::new(),
            configs: Vec::new(),
            faults: Vec::new(),
            unreached: Vec::new(),
            downloads: Default::default(),
        }
    }

    #[test]
    fn only_real_changes_wake_readers_and_older_ones_are_dropped() {
        let board = Board::default();
        let mut changed = board.watch();
        board.put(status(1, 10, 7));
        assert!(changed.has_changed().unwrap());
        changed.mark_unchanged();
        board.put(status(1, 11, 7));
        assert!(!changed.has_changed().unwrap());
        board.put(status(1, 5, 8));
        assert_eq!(board.all()[0].status.pid, 7);
        board.put(status(1, 12, 8));
        assert!(changed.has_changed().unwrap());
    }

    #[tokio::test]
    async fn a_node_speaks_only_for_itself() {
        let board = Board::default();
        let body = Bytes::from(serde_json::to_vec(&status(1, 1, 1)).unwrap());
        assert!(board.handle(NodeId(2), PUT, body.clone()).await.is_err());
        assert!(board.handle(NodeId(1), PUT, body).await.is_ok());
        assert!(board.handle(NodeId(1), PUT, Bytes::from_static(b"x")).await.is_err());
    }
}
