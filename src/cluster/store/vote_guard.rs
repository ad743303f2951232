//! Keeps a node that was rolled back to a snapshot from electing a leader that lacks acknowledged writes.
//!
//! Raft relies on each voter to refuse a candidate whose log is behind its own. A node that has forgotten entries no longer
//! does, and it cannot tell a rollback from a power cut. So from every start until it has caught up with a leader, it
//! compares a candidate with all voters that respond, and not only with itself. The most advanced of them can always be
//! elected, so nodes that were rolled back together still start.
//!
//! Only pre-votes are checked, since every election begins with them.

use super::{
    RaftStatus,
    codec::{decode, encode},
    network::VOTE,
    types::{LogId, Vote},
    watched,
    wire::raft::{VoteRequestWire, VoteResponseWire},
};
use bytes::Bytes;
use futures_util::future::join_all;
use std::{
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};
use tokio::time::Instant;
use watchkeep_model::{
    NodeId,
    rpc::{Lane, Transport},
};

/// A voter that responds but cannot win, as behind a one-way firewall, holds up elections for this long.
const MAX_WAIT: Duration = Duration::from_mins(5);

pub(super) struct VoteGuard {
    node: NodeId,
    transport: Arc<dyn Transport>,
    status: watched::Receiver<RaftStatus>,
    /// Candidate and voter each wait this long for a dead machine, within one pre-vote.
    timeout: Duration,
    has_caught_up: AtomicBool,
    started: Instant,
}

/// A voter has entries that the candidate lacks.
#[derive(Debug, thiserror::Error)]
#[error("node {0} has a newer log than the candidate")]
pub(super) struct OutdatedCandidate(NodeId);

impl VoteGuard {
    pub(super) fn new(
        node: NodeId,
        transport: Arc<dyn Transport>,
        status: watched::Receiver<RaftStatus>,
        election_timeout: Duration,
    ) -> Self {
        Self {
            node,
            transport,
            status,
            timeout: election_timeout / 3,
            has_caught_up: false.into(),
            started: Instant::now(),
        }
    }

    /// This node leads, or has all that a leader has committed.
    pub(super) fn mark_caught_up(&self) {
        self.has_caught_up.store(true, Ordering::Relaxed);
    }

    /// `last` is the end of the candidate's log.
    pub(super) async fn check(
        &self,
        candidate: NodeId,
        last: Option<&LogId>,
    ) -> Result<(), OutdatedCandidate> {
        if self.has_caught_up.load(Ordering::Relaxed) || self.started.elapsed() > MAX_WAIT {
            return Ok(());
        }
        let voters = self.status.borrow().voters.clone();
        let others = voters.into_iter().filter(|it| ![self.node, candidate].contains(it));
        let is_ahead =
            async |voter| (self.last_log_of(voter).await.as_ref() > last).then_some(voter);
        let ahead = join_all(others.map(is_ahead)).await.into_iter().flatten().next();
        ahead.map_or(Ok(()), |voter| Err(OutdatedCandidate(voter)))
    }

    /// A pre-vote for term 0 changes nothing, and every release responds to it with the end of its log.
    async fn last_log_of(&self, voter: NodeId) -> Option<LogId> {
        let vote = (&Vote::new(0, self.node.0)).into();
        let body =
            Bytes::from(encode(&VoteRequestWire { vote, last: None, transfer: false, pre: true }));
        let response = self.transport.call(voter, Lane::Heartbeat, VOTE, body, self.timeout).await;
        decode::<VoteResponseWire>(&response.ok()?).ok()?.last.map(Into::into)
    }
}
