//! openraft's calls to other members, carried by [`Transport`].
//!
//! Heartbeats and votes, the log, and snapshots take lanes of their own, so that none waits for
//! another. Every openraft request type is converted to our own wire type here. openraft does not cancel a call
//! that is late, so each one gets its timeout from the transport.

use super::{
    codec::{Blob, CodecError, decode, encode},
    snapshot::SnapshotFile,
    types::{Types, Vote},
    vote_guard::VoteGuard,
    wire::raft::{
        AppendResponseWire, AppendWire, SnapshotHeadWire, TransferResponseWire, TransferWire,
        VoteRequestWire, VoteResponseWire, VoteWire, encode_entry,
    },
};
use bytes::Bytes;
use openraft::{
    EmptyNode, OptionalSend, RPCTypes, RaftNetworkFactory, RaftNetworkV2,
    errors::{NetworkError, RPCError, ReplicationClosed, StreamingError, Timeout, Unreachable},
    network::RPCOption,
    raft::{
        AppendEntriesRequest, AppendError, AppendResult, SnapshotResponse, TransferLeaderError,
        TransferLeaderRequest, TransferLeaderResponse, VoteRequest, VoteResponse,
    },
};
use serde::{Serialize, de::DeserializeOwned};
use std::{future::Future, pin::pin, sync::Arc, time::Duration};
use watchkeep_model::{
    NodeId,
    rpc::{CallError, Lane, Transport},
};

/// RPC method names.
pub(super) const APPEND: &str = "raft/append";
pub(super) const VOTE: &str = "raft/vote";
pub(super) const TRANSFER: &str = "raft/transfer";
pub(super) const SNAPSHOT: &str = "raft/snapshot";

/// Makes a [`Peer`] for each member.
pub(super) struct Network {
    pub(super) node: NodeId,
    pub(super) transport: Arc<dyn Transport>,
    pub(super) guard: Arc<VoteGuard>,
}

/// One member, over one lane.
pub(super) struct Peer {
    node: NodeId,
    target: NodeId,
    lane: Lane,
    transport: Arc<dyn Transport>,
    guard: Arc<VoteGuard>,
}

impl Network {
    fn peer(&self, target: u64, lane: Lane) -> Peer {
        let transport = self.transport.clone();
        Peer { node: self.node, target: NodeId(target), lane, transport, guard: self.guard.clone() }
    }
}

impl RaftNetworkFactory<Types> for Network {
    type Network = Peer;

    async fn new_client(&mut self, target: u64, _node: &EmptyNode) -> Peer {
        self.peer(target, Lane::Log)
    }

    async fn new_heartbeat_client(&mut self, target: u64, _node: &EmptyNode) -> Peer {
        self.peer(target, Lane::Heartbeat)
    }

    async fn new_snapshot_client(&mut self, target: u64, _node: &EmptyNode) -> Peer {
        self.peer(target, Lane::Bulk)
    }
}

impl Peer {
    async fn call<Q: Serialize, A: DeserializeOwned>(
        &self,
        lane: Lane,
        method: &'static str,
        action: RPCTypes,
        message: &Q,
        timeout: Duration,
    ) -> Result<A, RPCError<Types>> {
        let body = Bytes::from(encode(message));
        let response = self
            .transport
            .call(self.target, lane, method, body, timeout)
            .await
            .map_err(|error| self.rpc_error(action, timeout, &error))?;
        decode(&response).map_err(|error: CodecError| NetworkError::new(&error).into())
    }

    /// openraft backs off from an unreachable peer, but retries a timeout at once.
    fn rpc_error(&self, action: RPCTypes, timeout: Duration, error: &CallError) -> RPCError<Types> {
        match error {
            CallError::Timeout { .. } => {
                let id = self.node.0;
                let target = self.target.0;
                Timeout { action, id, target, timeout }.into()
            }
            _ => Unreachable::new(error).into(),
        }
    }
}

impl RaftNetworkV2<Types> for Peer {
    type SnapshotData = SnapshotFile;

    async fn append_entries(
        &mut self,
        request: AppendEntriesRequest<Types>,
        option: RPCOption,
    ) -> Result<AppendResult<Types>, RPCError<Types>> {
        let message = AppendWire {
            vote: (&request.vote).into(),
            prev: request.prev_log_id.as_ref().map(Into::into),
            commit: request.leader_commit.as_ref().map(Into::into),
            entries: request.entries.iter().map(|e| Blob(encode_entry(e).into())).collect(),
        };
        let response: AppendResponseWire = self
            .call(self.lane, APPEND, RPCTypes::AppendEntries, &message, option.hard_ttl())
            .await?;
        Ok(match response {
            AppendResponseWire::Success => {
                Ok(request.entries.last().map(|it| it.log_id).or(request.prev_log_id))
            }
            AppendResponseWire::Partial { upto } => Ok(upto.map(Into::into)),
            AppendResponseWire::Conflict => {
                let impossible =
                    || CodecError::Malformed("a conflict at the start of the log".into());
                let log_id = request.prev_log_id.ok_or_else(|| NetworkError::new(&impossible()))?;
                // Releases send no hint. The leader then finds the common entry by binary search.
                Err(AppendError::Conflict { log_id, hint: None })
            }
            AppendResponseWire::HigherVote { vote } => Err(AppendError::HigherVote(vote.into())),
        })
    }

    async fn vote(
        &mut self,
        request: VoteRequest<Types>,
        option: RPCOption,
    ) -> Result<VoteResponse<Types>, RPCError<Types>> {
        self.request_vote(request, false, option).await
    }

    async fn pre_vote(
        &mut self,
        request: VoteRequest<Types>,
        option: RPCOption,
    ) -> Result<VoteResponse<Types>, RPCError<Types>> {
        let checked = self.guard.check(self.node, request.last_log_id.as_ref()).await;
        checked.map_err(|error| Unreachable::new(&error))?;
        self.request_vote(request, true, option).await
    }

    async fn full_snapshot(
        &mut self,
        vote: Vote,
        snapshot: openraft::type_config::alias::SnapshotOf<Types, SnapshotFile>,
        cancel: impl Future<Output = ReplicationClosed> + OptionalSend + 'static,
        option: RPCOption,
    ) -> Result<SnapshotResponse<Types>, StreamingError<Types>> {
        let head = encode(&SnapshotHeadWire { vote: (&vote).into() }).into();
        let timeout = option.hard_ttl();
        let sending =
            self.transport.send_file(self.target, SNAPSHOT, head, snapshot.snapshot.0, timeout);
        let response = tokio::select! {
            biased;
            closed = pin!(cancel) => return Err(closed.into()),
            response = sending => response,
        };
        let response = response.map_err(|error| {
            StreamingError::from(self.rpc_error(RPCTypes::InstallSnapshot, timeout, &error))
        })?;
        let vote: VoteWire = decode(&response).map_err(|error| NetworkError::new(&error))?;
        Ok(SnapshotResponse::new(vote.into()))
    }

    async fn transfer_leader(
        &mut self,
        request: TransferLeaderRequest<Types>,
        option: RPCOption,
    ) -> Result<TransferLeaderResponse<Types>, RPCError<Types>> {
        let message = TransferWire {
            from: request.from_leader().into(),
            to: *request.to_node_id(),
            last: request.last_log_id().map(Into::into),
        };
        let ttl = option.hard_ttl();
        let response: TransferResponseWire =
            self.call(Lane::Heartbeat, TRANSFER, RPCTypes::TransferLeader, &message, ttl).await?;
        Ok(match response {
            TransferResponseWire::Done => Ok(()),
            TransferResponseWire::VoteChanged { expected, actual } => {
                Err(TransferLeaderError::VoteChanged {
                    expected: expected.into(),
                    actual: actual.into(),
                })
            }
            TransferResponseWire::LogNotFlushed { expected, actual } => {
                Err(TransferLeaderError::LogNotFlushed {
                    expected: expected.map(Into::into),
                    actual: actual.map(Into::into),
                })
            }
        })
    }
}

impl Peer {
    async fn request_vote(
        &self,
        request: VoteRequest<Types>,
        pre: bool,
        option: RPCOption,
    ) -> Result<VoteResponse<Types>, RPCError<Types>> {
        let message = VoteRequestWire {
            vote: (&request.vote).into(),
            last: request.last_log_id.as_ref().map(Into::into),
            transfer: request.leadership_transfer_from.is_some(),
            pre,
        };
        let response: VoteResponseWire =
            self.call(Lane::Heartbeat, VOTE, RPCTypes::Vote, &message, option.hard_ttl()).await?;
        let vote = Vote::from(response.vote);
        Ok(VoteResponse::new(vote, response.last.map(Into::into), response.granted))
    }
}
