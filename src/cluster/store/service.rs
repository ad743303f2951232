//! Serves the calls of other members: Raft itself, forwarded writes, read indexes.

use super::{
    batch::{ProposalResult, StoppedError, propose},
    codec::{decode, encode},
    handle::Inner,
    network::{APPEND, SNAPSHOT, TRANSFER, VOTE},
    snapshot::{self, SnapshotFile},
    types::{Op, Outcome, Types, Vote},
    wire::raft::{
        AppendResponseWire, AppendWire, ForwardedWire, ReadIndexWire, SnapshotHeadWire,
        TransferResponseWire, TransferWire, VoteRequestWire, VoteResponseWire, VoteWire,
        WritesResponseWire, WritesWire, decode_entry,
    },
};
use bytes::Bytes;
use futures_util::future::BoxFuture;
use openraft::async_runtime::WatchReceiver as _;
use openraft::{
    Snapshot,
    raft::{
        AppendEntriesRequest, AppendError, TransferLeaderError, TransferLeaderRequest, VoteRequest,
    },
};
use std::{fmt::Display, path::PathBuf, sync::Arc};
use watchkeep_model::{
    NodeId,
    rpc::{Refusal, Service},
};

/// [`WritesWire`] → [`WritesResponseWire`].
pub(super) const WRITE: &str = "store/write";
/// Nothing → [`ReadIndexWire`].
pub(super) const READ_INDEX: &str = "store/read-index";

/// What `peer` mounts for `raft/` and `store/`.
pub(super) struct StoreService(pub(super) Arc<Inner>);

fn refusal(error: impl Display) -> Refusal {
    Refusal(error.to_string())
}

impl Service for StoreService {
    fn handle(
        &self,
        from: NodeId,
        method: &str,
        body: Bytes,
    ) -> BoxFuture<'static, Result<Bytes, Refusal>> {
        let inner = self.0.clone();
        let method = method.to_owned();
        Box::pin(async move {
            match method.as_str() {
                APPEND => append(&inner, &body).await,
                VOTE => vote(&inner, from, &body).await,
                TRANSFER => transfer(&inner, &body).await,
                WRITE => write(&inner, from, &body).await,
                READ_INDEX => read_index(&inner).await,
                _ => Err(Refusal(format!("the store does not serve {method}"))),
            }
        })
    }

    fn file_destination(&self, method: &str) -> Option<PathBuf> {
        (method == SNAPSHOT).then(|| snapshot::incoming(&self.0.snapshots).ok()).flatten()
    }

    fn handle_file(
        &self,
        _from: NodeId,
        method: &str,
        header: Bytes,
        path: PathBuf,
    ) -> BoxFuture<'static, Result<Bytes, Refusal>> {
        let inner = self.0.clone();
        let method = method.to_owned();
        Box::pin(async move {
            if method != SNAPSHOT {
                return Err(Refusal(format!("the store takes no file as {method}")));
            }
            let installed = install(&inner, &header, path.clone()).await;
            // An installed file was renamed. Any other is no longer needed.
            let _ = inner.work.blocking(move || std::fs::remove_file(path)).await;
            installed
        })
    }
}

async fn append(inner: &Inner, body: &[u8]) -> Result<Bytes, Refusal> {
    let wire: AppendWire = decode(body).map_err(refusal)?;
    let entries = wire.entries.iter().map(|entry| decode_entry(&entry.0));
    let request = AppendEntriesRequest::<Types> {
        vote: wire.vote.into(),
        prev_log_id: wire.prev.map(Into::into),
        entries: entries.collect::<Result<_, _>>().map_err(refusal)?,
        leader_commit: wire.commit.map(Into::into),
    };
    let last = request.entries.last().map(|entry| entry.log_id).or(request.prev_log_id);
    let has_all_committed = request.leader_commit.is_some() && last >= request.leader_commit;
    let response = inner.raft.append_entries(request).await.map_err(refusal)?;
    if has_all_committed && response == Ok(last) {
        inner.guard.mark_caught_up();
    }
    let response = match response {
        Ok(upto) if upto == last => AppendResponseWire::Success,
        Ok(upto) => AppendResponseWire::Partial { upto: upto.as_ref().map(Into::into) },
        Err(AppendError::Conflict { .. }) => AppendResponseWire::Conflict,
        Err(AppendError::HigherVote(vote)) => {
            AppendResponseWire::HigherVote { vote: (&vote).into() }
        }
    };
    if !matches!(response, AppendResponseWire::HigherVote { .. }) {
        inner.note_leader_contact();
    }
    Ok(encode(&response).into())
}

async fn vote(inner: &Inner, from: NodeId, body: &[u8]) -> Result<Bytes, Refusal> {
    let wire: VoteRequestWire = decode(body).map_err(refusal)?;
    let vote = Vote::from(wire.vote);
    let own = inner.raft.metrics().borrow_watched().vote;
    // The message does not name the leader that hands over, as in the releases. It is the one of the term before.
    let is_transfer = wire.transfer && own.leader_id.term + 1 == vote.leader_id.term;
    let request = VoteRequest::<Types> {
        vote,
        last_log_id: wire.last.map(Into::into),
        leadership_transfer_from: is_transfer.then_some(own),
    };
    // Term 0 is the guard's own query.
    if wire.pre && request.vote.leader_id.term > 0 {
        inner.guard.check(from, request.last_log_id.as_ref()).await.map_err(refusal)?;
    }
    let response =
        if wire.pre { inner.raft.pre_vote(request).await } else { inner.raft.vote(request).await };
    let response = response.map_err(refusal)?;
    let response = VoteResponseWire {
        vote: (&response.vote).into(),
        granted: response.vote_granted,
        last: response.last_log_id.as_ref().map(Into::into),
    };
    Ok(encode(&response).into())
}

async fn transfer(inner: &Inner, body: &[u8]) -> Result<Bytes, Refusal> {
    let wire: TransferWire = decode(body).map_err(refusal)?;
    let request =
        TransferLeaderRequest::<Types>::new(wire.from.into(), wire.to, wire.last.map(Into::into));
    let response = match inner.raft.handle_transfer_leader(request).await.map_err(refusal)? {
        Ok(()) => TransferResponseWire::Done,
        Err(TransferLeaderError::VoteChanged { expected, actual }) => {
            TransferResponseWire::VoteChanged {
                expected: (&expected).into(),
                actual: (&actual).into(),
            }
        }
        Err(TransferLeaderError::LogNotFlushed { expected, actual }) => {
            TransferResponseWire::LogNotFlushed {
                expected: expected.as_ref().map(Into::into),
                actual: actual.as_ref().map(Into::into),
            }
        }
    };
    Ok(encode(&response).into())
}

async fn install(inner: &Inner, header: &[u8], path: PathBuf) -> Result<Bytes, Refusal> {
    let head: SnapshotHeadWire = decode(header).map_err(refusal)?;
    let arrived = path.clone();
    let file = inner.file.clone();
    let check = move || snapshot::check(&arrived, &file);
    let meta = inner.work.blocking(check).await.map_err(refusal)?;
    let snapshot = Snapshot { meta, snapshot: SnapshotFile(path) };
    let response =
        inner.raft.install_full_snapshot(head.vote.into(), snapshot).await.map_err(refusal)?;
    inner.note_leader_contact();
    Ok(encode(&VoteWire::from(&response.vote)).into())
}

/// One hop only: a node that does not lead says so instead of forwarding again.
async fn write(inner: &Inner, from: NodeId, body: &[u8]) -> Result<Bytes, Refusal> {
    let WritesWire { ops } = decode(body).map_err(refusal)?;
    tracing::debug!(%from, n = ops.len(), "forwarded writes");
    let n_ops = ops.len();
    let proposed = propose(&inner.raft, ops.into_iter().map(Op::from).collect()).await;
    if proposed.len() < n_ops {
        return Err(refusal(StoppedError));
    }
    let response = |proposed: &ProposalResult<(u64, Outcome)>| match proposed {
        Ok((index, outcome)) => ForwardedWire::Applied { index: *index, outcome: outcome.into() },
        Err(leader) => ForwardedWire::NotLeader { leader: *leader },
    };
    Ok(encode(&WritesResponseWire { responses: proposed.iter().map(response).collect() }).into())
}

async fn read_index(inner: &Inner) -> Result<Bytes, Refusal> {
    let response = match inner.read_index().await.map_err(refusal)? {
        Ok(index) => ReadIndexWire::Index { index },
        Err(leader) => ReadIndexWire::NotLeader { leader },
    };
    Ok(encode(&response).into())
}
