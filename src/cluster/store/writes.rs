//! The write path: check, encode, stage if large, find the leader, retry until the deadline.
//!
//! Every attempt carries the same request id, so an attempt whose outcome is unknown can be
//! repeated. A forwarded write is never forwarded again.

use super::{
    WriteError,
    batch::{ProposalResult, StoppedError, WriteResponse},
    check::{COMMAND_MAX, check, for_level, too_large},
    codec::{Blob, decode},
    command::{Command, Written},
    handle::Inner,
    service::READ_INDEX,
    types::{Op, Outcome},
    wire::{
        command::{CommitWire, StageWire, command_op, commit_op, request_blob, stage_op},
        raft::ReadIndexWire,
    },
};
use bytes::Bytes;
use openraft::{
    ReadPolicy,
    errors::{LinearizableReadError, RaftError},
};
use std::time::Duration;
use tokio::time::{Instant, timeout_at};
use watchkeep_base::{backoff::Backoff, random};
use watchkeep_model::{NodeId, rpc::Lane};

/// An entry's body is at most this large; a larger command is staged.
const ENTRY_MAX: usize = 1 << 20;
/// Size of a staged piece.
const PIECE: usize = 768 << 10;

impl Inner {
    /// See [`super::Store::write`].
    pub(super) async fn write(
        &self,
        command: Command,
        deadline: Duration,
    ) -> Result<Written, WriteError> {
        let until = Instant::now() + deadline;
        check(&command)?;
        let command = for_level(command, self.view.state().meta.feature_level)?;
        let request = command.request;
        let at = command.at.0;
        let op = command_op(command);
        if op.body.len() > COMMAND_MAX {
            return Err(too_large(op.body.len()));
        }
        let (index, outcome) = if op.body.len() <= ENTRY_MAX {
            self.commit(op, until).await?
        } else {
            self.commit_staged(op, request, at, until).await?
        };
        if !self.wait_applied(index, until).await {
            if self.closing.is_cancelled() {
                return Err(WriteError::Closed);
            }
            return Err(WriteError::NoQuorum(format!(
                "index {index} is committed, but this node has not applied it in time"
            )));
        }
        match outcome {
            Outcome::Written(written) => Ok(written),
            Outcome::Failed(failed) => Err(failed.into()),
            Outcome::Nothing | Outcome::StageLost => {
                Err(WriteError::Refused("the log holds no command under this request".to_owned()))
            }
        }
    }

    async fn commit_staged(
        &self,
        Op { body, v, .. }: Op,
        request: u128,
        at: u64,
        until: Instant,
    ) -> Result<(u64, Outcome), WriteError> {
        loop {
            let mut transaction = [0; 16];
            random::fill(&mut transaction)
                .map_err(|error| WriteError::Refused(format!("no randomness: {error}")))?;
            let transaction = Blob(Bytes::copy_from_slice(&transaction));
            let mut parts = 0;
            for start in (0..body.len()).step_by(PIECE) {
                let bytes = Blob(body.slice(start..body.len().min(start + PIECE)));
                let stage = StageWire { transaction: transaction.clone(), part: parts, at, bytes };
                self.commit(stage_op(&stage), until).await?;
                parts += 1;
            }
            let commit = CommitWire { transaction, parts, at, request: request_blob(request) };
            match self.commit(commit_op(&commit, v), until).await? {
                (_, Outcome::StageLost) => {}
                done => return Ok(done),
            }
        }
    }

    /// Has the current leader commit and apply `op`.
    async fn commit(&self, op: Op, until: Instant) -> Result<(u64, Outcome), WriteError> {
        Box::pin(self.with_leader(&LeaderRequest::Write(op), until)).await
    }

    /// See [`super::Store::barrier`].
    pub(super) async fn barrier(&self, deadline: Duration) -> Result<u64, WriteError> {
        let until = Instant::now() + deadline;
        let index = self.leader_index(deadline).await?;
        if self.wait_applied(index, until).await {
            Ok(index)
        } else {
            Err(WriteError::NoQuorum(format!("this node has not applied index {index} in time")))
        }
    }

    /// The index that a read started now must have seen, as the leader says.
    pub(super) async fn leader_index(&self, deadline: Duration) -> Result<u64, WriteError> {
        let until = Instant::now() + deadline;
        Ok(Box::pin(self.with_leader(&LeaderRequest::ReadIndex, until)).await?.0)
    }

    /// One attempt with `leader`, here or over the network.
    async fn attempt(&self, leader: NodeId, request: &LeaderRequest, until: Instant) -> Attempt {
        match request {
            LeaderRequest::Write(op) => match self.batcher.write(leader, op.clone()).await {
                WriteResponse::Done(done) => Attempt::Done(done),
                WriteResponse::NotLeader => {
                    Attempt::Retry(format!("node {leader} leads no quorum"))
                }
                WriteResponse::Unknown(reason) => Attempt::Retry(reason),
                WriteResponse::Stopped => Attempt::Closed,
            },
            LeaderRequest::ReadIndex => self.attempt_read(leader, until).await,
        }
    }

    async fn attempt_read(&self, leader: NodeId, until: Instant) -> Attempt {
        let done = |index| Attempt::Done((index, Outcome::Nothing));
        if leader == self.node {
            return match self.read_index().await {
                Ok(Ok(index)) => done(index),
                Ok(Err(_)) => Attempt::Retry("this node leads, but has no quorum".to_owned()),
                Err(StoppedError) => Attempt::Closed,
            };
        }
        match self.call_leader(leader, READ_INDEX, Bytes::new(), until).await {
            Ok(ReadIndexWire::Index { index }) => done(index),
            Ok(ReadIndexWire::NotLeader { .. }) => {
                Attempt::Retry(format!("node {leader} does not lead any more"))
            }
            Err(reason) => Attempt::Retry(reason),
        }
    }

    /// The index that a read started now must have seen, if this node leads.
    pub(super) async fn read_index(&self) -> Result<ProposalResult<u64>, StoppedError> {
        match self.raft.get_read_linearizer(ReadPolicy::ReadIndex).await {
            Ok(linearizer) => Ok(Ok(linearizer.read_log_id().log_id().index)),
            Err(RaftError::APIError(LinearizableReadError::ForwardToLeader(to))) => {
                Ok(Err(to.leader_id))
            }
            Err(RaftError::APIError(_)) => Ok(Err(None)),
            Err(RaftError::Fatal(_)) => Err(StoppedError),
        }
    }

    /// True once `index` is applied here; false at the deadline.
    pub(super) async fn wait_applied(&self, index: u64, until: Instant) -> bool {
        let reached = timeout_at(until, self.view.reached(index));
        tokio::select! {
            biased;
            reached = reached => reached.is_ok(),
            () = self.closing.cancelled() => false,
        }
    }

    async fn call_leader<A: serde::de::DeserializeOwned>(
        &self,
        leader: NodeId,
        method: &'static str,
        body: Bytes,
        until: Instant,
    ) -> Result<A, String> {
        // A leader that hangs must not eat the whole deadline: another one may be elected.
        let attempt = Duration::from_millis(self.tuning.election_max_ms * 2);
        let timeout = until.saturating_duration_since(Instant::now()).min(attempt);
        let response = self
            .transport
            .call(leader, Lane::Bulk, method, body, timeout)
            .await
            .map_err(|error| error.to_string())?;
        decode(&response).map_err(|error| error.to_string())
    }

    /// Retries with the current leader until it succeeds or the deadline passes. Callers must box
    /// this future, or theirs get too deeply nested for the compiler.
    async fn with_leader(
        &self,
        request: &LeaderRequest,
        until: Instant,
    ) -> Result<(u64, Outcome), WriteError> {
        let mut backoff = Backoff::new(Duration::from_millis(20), Duration::from_millis(300));
        let mut leaders = self.leader.subscribe();
        let mut reason = "no leader is known".to_owned();
        loop {
            if self.closing.is_cancelled() || self.failed.borrow().is_some() {
                return Err(WriteError::Closed);
            }
            let leader = *leaders.borrow_and_update();
            if let Some(leader) = leader {
                let attempt = timeout_at(until, self.attempt(leader, request, until));
                let deposed = leaders.wait_for(|now| now.is_some_and(|now| now != leader));
                let attempt = tokio::select! {
                    biased;
                    attempt = attempt => attempt,
                    // Retrying with the new leader is safe, and the old one will not succeed.
                    Ok(_) = deposed => continue,
                };
                match attempt {
                    Ok(Attempt::Done(done)) => return Ok(done),
                    Ok(Attempt::Closed) => return Err(WriteError::Closed),
                    Ok(Attempt::Retry(why)) => reason = why,
                    Err(_) => reason = format!("node {leader} leads, but has no quorum in time"),
                }
            }
            let pause = (Instant::now() + backoff.next_wait()).min(until);
            let other_leader = leaders.wait_for(|now| *now != leader);
            if timeout_at(pause, other_leader).await.is_ok_and(|waited| waited.is_err()) {
                return Err(WriteError::Closed);
            }
            if Instant::now() >= until {
                return Err(WriteError::NoQuorum(reason));
            }
        }
    }
}

enum LeaderRequest {
    Write(Op),
    ReadIndex,
}

enum Attempt {
    Done((u64, Outcome)),
    /// Not done, or outcome unknown.
    Retry(String),
    Closed,
}
