//! Batches concurrent writes: one message to the leader, one append, one response. On an idle node
//! a write is sent at once. Under load the batches grow.

use super::{
    codec::{decode, encode},
    service::WRITE,
    types::{Op, Outcome, Raft},
    wire::raft::{ForwardedWire, OpWire, WritesResponseWire, WritesWire},
};
use futures_util::StreamExt as _;
use openraft::errors::ClientWriteError;
use openraft::raft::WriteOption;
use std::{
    collections::HashMap,
    sync::{Arc, Mutex, PoisonError},
    time::Duration,
};
use tokio::sync::{Semaphore, mpsc, oneshot};
use watchkeep_model::{
    NodeId,
    rpc::{Lane, Transport},
};

/// Batches in flight to one leader. A lower limit makes batches larger, a higher one lets writes
/// leave sooner. More than one, so that a slow batch (a large command) does not block the rest.
const MAX_IN_FLIGHT: usize = 2;
const BATCH_BYTES: usize = 1 << 20;
const BATCH_OPS: usize = 512;

/// The result of a proposal. The error holds the current leader, if known.
pub(super) type ProposalResult<T> = Result<T, Option<u64>>;

/// Raft has stopped on this node.
#[derive(Debug, thiserror::Error)]
#[error("the store of this node has stopped")]
pub(super) struct StoppedError;

/// The result of sending one write to one leader.
pub(super) enum WriteResponse {
    Done((u64, Outcome)),
    /// That node does not lead, or is not a leader with a quorum.
    NotLeader,
    /// The outcome is unknown, for this reason.
    Unknown(String),
    /// Raft has stopped on this node.
    Stopped,
}

struct PendingWrite {
    op: Op,
    done: oneshot::Sender<WriteResponse>,
}

/// Keeps one queue for each leader that this node has written to.
pub(super) struct Batcher {
    link: Link,
    lanes: Mutex<HashMap<NodeId, mpsc::Sender<PendingWrite>>>,
}

#[derive(Clone)]
struct Link {
    node: NodeId,
    raft: Raft,
    transport: Arc<dyn Transport>,
    /// How long to wait for the leader's response.
    timeout: Duration,
}

impl Batcher {
    pub(super) fn new(
        node: NodeId,
        raft: Raft,
        transport: Arc<dyn Transport>,
        timeout: Duration,
    ) -> Self {
        Self { link: Link { node, raft, transport, timeout }, lanes: Mutex::default() }
    }

    /// Proposes `op` to `leader`. If the future is dropped, the op may still be written.
    pub(super) async fn write(&self, leader: NodeId, op: Op) -> WriteResponse {
        let (done, response) = oneshot::channel();
        if self.lane(leader).send(PendingWrite { op, done }).await.is_err() {
            return WriteResponse::Unknown("the queue to the leader has ended".to_owned());
        }
        let broken = |_| WriteResponse::Unknown(format!("the call to node {leader} broke off"));
        response.await.unwrap_or_else(broken)
    }

    fn lane(&self, leader: NodeId) -> mpsc::Sender<PendingWrite> {
        let mut lanes = self.lanes.lock().unwrap_or_else(PoisonError::into_inner);
        // A lane ends with the runtime that its first writer ran on.
        lanes.retain(|_, lane| !lane.is_closed());
        let lane = lanes.entry(leader).or_insert_with(|| {
            let (lane, inbox) = mpsc::channel(1024);
            tokio::spawn(run(self.link.clone(), leader, inbox));
            lane
        });
        lane.clone()
    }
}

/// Ends when the batcher is dropped.
async fn run(link: Link, leader: NodeId, mut inbox: mpsc::Receiver<PendingWrite>) {
    let in_flight = Arc::new(Semaphore::new(MAX_IN_FLIGHT));
    while let Some(first) = inbox.recv().await {
        let Ok(permit) = Arc::clone(&in_flight).acquire_owned().await else { return };
        let batch = drain(first, &mut inbox);
        if batch.is_empty() {
            continue;
        }
        let link = link.clone();
        tokio::spawn(async move {
            if leader == link.node {
                link.propose(batch).await
            } else {
                link.forward(leader, batch).await
            }
            drop(permit);
        });
    }
}

/// Collects `first` and the writes queued behind it, skipping those whose caller has given up.
fn drain(first: PendingWrite, inbox: &mut mpsc::Receiver<PendingWrite>) -> Vec<PendingWrite> {
    let mut batch = Vec::new();
    let mut bytes = 0;
    let mut next = Some(first);
    while let Some(pending) = next.take() {
        if !pending.done.is_closed() {
            bytes += pending.op.body.len();
            batch.push(pending);
        }
        if bytes < BATCH_BYTES && batch.len() < BATCH_OPS {
            next = inbox.try_recv().ok();
        }
    }
    batch
}

impl Link {
    async fn propose(&self, batch: Vec<PendingWrite>) {
        let (ops, writers): (Vec<Op>, Vec<_>) =
            batch.into_iter().map(|pending| (pending.op, pending.done)).unzip();
        let responses = propose(&self.raft, ops).await;
        for (n, writer) in writers.into_iter().enumerate() {
            let response = match responses.get(n) {
                Some(Ok(done)) => WriteResponse::Done(done.clone()),
                Some(Err(_)) => WriteResponse::NotLeader,
                None => WriteResponse::Stopped,
            };
            let _ = writer.send(response);
        }
    }

    async fn forward(&self, leader: NodeId, batch: Vec<PendingWrite>) {
        let ops = batch.iter().map(|pending| OpWire::from(&pending.op)).collect();
        let body = encode(&WritesWire { ops }).into();
        let call = self.transport.call(leader, Lane::Bulk, WRITE, body, self.timeout);
        let responses = match call.await {
            Ok(response) => {
                decode::<WritesResponseWire>(&response).map_err(|error| error.to_string())
            }
            Err(error) => Err(error.to_string()),
        };
        match responses {
            Ok(WritesResponseWire { responses }) if responses.len() == batch.len() => {
                for (pending, response) in batch.into_iter().zip(responses) {
                    let _ = pending.done.send(match response {
                        ForwardedWire::Applied { index, outcome } => {
                            WriteResponse::Done((index, outcome.into()))
                        }
                        ForwardedWire::NotLeader { .. } => WriteResponse::NotLeader,
                    });
                }
            }
            unusable => {
                let reason = unusable.err().unwrap_or_else(|| {
                    format!("node {leader} answered another number of writes than it was asked")
                });
                for pending in batch {
                    let _ = pending.done.send(WriteResponse::Unknown(reason.clone()));
                }
            }
        }
    }
}

/// Proposes on this node only. Returns one result per op, in order, or fewer if Raft has stopped.
pub(super) async fn propose(raft: &Raft, ops: Vec<Op>) -> Vec<ProposalResult<(u64, Outcome)>> {
    let n_ops = ops.len();
    let Ok(mut results) = raft.client_write_many(ops, WriteOption::default()).await else {
        return Vec::new();
    };
    let mut responses = Vec::with_capacity(n_ops);
    while let Some(Ok(result)) = results.next().await {
        responses.push(match result {
            Ok(response) => Ok((response.log_id.index, response.response)),
            Err(
                ClientWriteError::ForwardToLeader(to) | ClientWriteError::LogEntryDiscarded(to),
            ) => Err(to.leader_id),
            Err(_) => Err(None),
        });
    }
    responses
}
