//! Observes the cluster from outside and checks Raft's safety invariants.

use super::trace::Trace;
use crate::{
    codec::decode,
    log_store::LogStore,
    network::{APPEND, VOTE},
    types::{LogId, Vote},
    wire::raft::{AppendResponseWire, AppendWire, VoteRequestWire, VoteResponseWire, decode_entry},
};
use openraft::{RaftLogReader, storage::RaftLogStorage};
use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex, MutexGuard},
};
use watchkeep_model::NodeId;

/// Which run of a node's process, from 1.
pub(super) type IncarnationId = u32;

/// Shared by all tasks of a run.
#[derive(Clone)]
pub(super) struct Invariants {
    trace: Trace,
    known: Arc<Mutex<Known>>,
}

#[derive(Default)]
struct Known {
    violations: Vec<String>,
    /// Term and node of a leader → the incarnation in which it led.
    leaders: BTreeMap<(u64, u64), IncarnationId>,
    /// Index → the entry that some node has applied there.
    applied: BTreeMap<u64, (LogId, String)>,
    /// Index → the state's hash after it, on some node.
    hashes: BTreeMap<u64, String>,
    /// The newest vote that each node has acknowledged.
    promised: BTreeMap<NodeId, Vote>,
    /// The last entry that each node has acknowledged, and the leader's vote.
    stored: BTreeMap<NodeId, (Vote, LogId)>,
}

impl Invariants {
    pub(super) fn new(trace: Trace) -> Self {
        Self { trace, known: Arc::default() }
    }

    fn known(&self) -> MutexGuard<'_, Known> {
        self.known.lock().unwrap()
    }

    /// Records a violated invariant.
    pub(super) fn violated(&self, what: String) {
        self.trace.note(format_args!("VIOLATION {what}"));
        self.known().violations.push(what);
    }

    pub(super) fn violations(&self) -> Vec<String> {
        self.known().violations.clone()
    }

    /// Leaders so far.
    pub(super) fn n_leaders(&self) -> usize {
        self.known().leaders.len()
    }

    /// A call has reached `to`.
    pub(super) fn on_request(
        &self,
        from: NodeId,
        incarnation: IncarnationId,
        to: NodeId,
        method: &str,
        body: &[u8],
    ) {
        if method != APPEND {
            return;
        }
        let append: AppendWire = decode(body).unwrap();
        let vote = Vote::from(append.vote);
        let term = vote.leader_id.term;
        let leader = vote.leader_id.node_id;
        let led = *self.known().leaders.entry((term, leader)).or_insert(incarnation);
        if leader != from.0 || led != incarnation {
            self.violated(format!(
                "node {from} in its life {incarnation} acts as leader {term}-{leader} of life {led}"
            ));
        }
        // A newer leader may truncate entries that the node acknowledged to an older one.
        let mut known = self.known();
        if known.stored.get(&to).is_some_and(|(older, _)| *older < vote) {
            known.stored.remove(&to);
        }
    }

    /// `by` has responded to a call.
    pub(super) fn on_response(&self, by: NodeId, method: &str, body: &[u8], response: &[u8]) {
        if method == VOTE {
            let (request, voted): (VoteRequestWire, VoteResponseWire) =
                (decode(body).unwrap(), decode(response).unwrap());
            if voted.granted && !request.pre {
                self.promised(by, request.vote.into());
            }
        }
        if method == APPEND {
            let append: AppendWire = decode(body).unwrap();
            let last = match decode(response).unwrap() {
                AppendResponseWire::Success => match append.entries.last() {
                    Some(entry) => Some(decode_entry(&entry.0).unwrap().log_id),
                    None => append.prev.map(LogId::from),
                },
                AppendResponseWire::Partial { upto } => upto.map(LogId::from),
                AppendResponseWire::Conflict | AppendResponseWire::HigherVote { .. } => return,
            };
            let vote = Vote::from(append.vote);
            self.promised(by, vote);
            let mut known = self.known();
            let older = known.stored.get(&by).copied();
            if let Some(last) = last
                && older.is_none_or(|(of, at)| (of, at) < (vote, last))
            {
                known.stored.insert(by, (vote, last));
            }
        }
    }

    fn promised(&self, by: NodeId, vote: Vote) {
        let mut known = self.known();
        let newest = known.promised.entry(by).or_insert(vote);
        if *newest < vote {
            *newest = vote;
        }
    }

    /// Checks that a restarted node's disk holds everything it has acknowledged.
    pub(super) async fn reopened(&self, node: NodeId, log: &mut LogStore) {
        let vote = log.read_vote().await.unwrap();
        let state = log.get_log_state().await.unwrap();
        let (promised, stored) = {
            let known = self.known();
            (known.promised.get(&node).copied(), known.stored.get(&node).copied())
        };
        self.trace.note(format_args!("{node} reads {vote:?} {:?}", state.last_log_id));
        if promised > vote {
            self.violated(format!("node {node} answered for {promised:?}, and has {vote:?}"));
        }
        let Some((_, stored)) = stored else { return };
        if state.last_purged_log_id >= Some(stored) {
            return;
        }
        let range = stored.index..=stored.index;
        let entries = log.try_get_log_entries(range).await.unwrap();
        if entries.first().map(|entry| entry.log_id) != Some(stored) {
            let has = state.last_log_id;
            self.violated(format!("node {node} said it had {stored}, and its log ends at {has:?}"));
        }
    }

    /// `node` has applied this entry.
    pub(super) fn applied(&self, node: NodeId, id: LogId, content: String) {
        let first = self.known().applied.entry(id.index).or_insert((id, content.clone())).clone();
        if first != (id, content.clone()) {
            self.violated(format!("node {node} applies {id} {content}; it was {first:?} before"));
        }
    }

    /// `node` shows this hash of its state as of `index`.
    pub(super) fn hashed(&self, node: NodeId, index: u64, hash: &str) {
        let first = self.known().hashes.entry(index).or_insert(hash.to_owned()).clone();
        if first != hash {
            self.violated(format!("node {node} has {hash} at {index}, and another had {first}"));
        }
    }
}
