//! The store's public handle.

use super::{
    Event, Options, RaftStatus, StoreError, WriteError,
    applier::Applier,
    batch::Batcher,
    command::{Command, Space, Written},
    database::File,
    log_store::LogStore,
    membership::best_successor,
    open::{self, Tuning},
    raft_runtime::RaftRuntime,
    service::StoreService,
    types::Raft,
    view::View,
    vote_guard::VoteGuard,
    watch, watched,
    work::Work,
};
use futures_util::future::BoxFuture;
use openraft::{
    EmptyNode,
    async_runtime::watch::WatchReceiver,
    errors::{InitializeError, RaftError},
};
use std::{
    collections::BTreeMap,
    path::PathBuf,
    sync::{Arc, Mutex},
    time::Duration,
};
use tokio::{
    sync::{mpsc, watch as tokio_watch},
    time::Instant,
};
use watchkeep_base::shutdown::Shutdown;
use watchkeep_model::{
    Kind, NodeId,
    cluster::DeclaredState,
    observed::StateHash,
    rpc::{Service, Transport},
};
use watchkeep_telemetry::metrics::Latency;

/// Handle to the store. Cheap to clone.
#[derive(Clone)]
pub struct Store {
    inner: Arc<Inner>,
}

/// What all handles and the service share.
pub(super) struct Inner {
    pub(super) node: NodeId,
    pub(super) raft: Raft,
    pub(super) transport: Arc<dyn Transport>,
    pub(super) tuning: Tuning,
    pub(super) file: Arc<File>,
    pub(super) view: Arc<View>,
    pub(super) applier: Applier,
    pub(super) write_latency: Latency,
    pub(super) log: LogStore,
    pub(super) batcher: Batcher,
    pub(super) commits: tokio_watch::Receiver<u64>,
    pub(super) snapshots: PathBuf,
    pub(super) guard: Arc<VoteGuard>,
    pub(super) status: watched::Sender<RaftStatus>,
    /// The leader. Separate from `status`, which wakes its watchers on every entry.
    pub(super) leader: watched::Sender<Option<NodeId>>,
    pub(super) failed: tokio_watch::Sender<Option<String>>,
    /// Cancelled by `close`, to end all waits.
    pub(super) closing: Shutdown,
    /// When the leader last contacted this node.
    pub(super) last_leader_contact: Mutex<Option<Instant>>,
    pub(super) work: Work,
    pub(super) runtime: RaftRuntime,
}

impl Store {
    /// Opens or creates the two files and starts Raft on its own runtime. Blocking work is done
    /// on threads of its own.
    ///
    /// # Errors
    /// [`StoreError::Open`] names the file and what to do about it.
    pub fn open(
        options: Options,
        transport: Arc<dyn Transport>,
    ) -> BoxFuture<'static, Result<Self, StoreError>> {
        Box::pin(async move {
            let tuning = Tuning::from(options.profile);
            Self::open_tuned(options, transport, tuning).await
        })
    }

    pub(super) async fn open_tuned(
        options: Options,
        transport: Arc<dyn Transport>,
        tuning: Tuning,
    ) -> Result<Self, StoreError> {
        Ok(Self { inner: open::open(options, transport, tuning).await? })
    }

    #[cfg(test)]
    pub(super) fn of(inner: Arc<Inner>) -> Self {
        Self { inner }
    }

    pub(super) fn inner(&self) -> &Inner {
        &self.inner
    }

    /// Serves `raft/…` and `store/…`.
    #[must_use]
    pub fn service(&self) -> Arc<dyn Service> {
        Arc::new(StoreService(self.inner.clone()))
    }

    /// First start of a cluster: the same `voters` on every member. Already initialized = Ok.
    ///
    /// # Errors
    /// [`StoreError::Storage`] when this node is no voter, or has stopped.
    pub fn initialize(&self, voters: Vec<NodeId>) -> BoxFuture<'_, Result<(), StoreError>> {
        Box::pin(async move {
            let members: BTreeMap<u64, EmptyNode> =
                voters.into_iter().map(|voter| (voter.0, EmptyNode {})).collect();
            match self.inner.raft.initialize(members).await {
                Ok(()) | Err(RaftError::APIError(InitializeError::NotAllowed(_))) => Ok(()),
                Err(error) => Err(StoreError::Storage(error.to_string())),
            }
        })
    }

    /// All declared resources as of the last applied index (may be stale; see [`Self::barrier`]).
    #[must_use]
    pub fn state(&self) -> Arc<DeclaredState> {
        self.inner.view.state()
    }

    /// Latest applied index that changed a resource, a member or the cluster's meta data.
    #[must_use]
    pub fn changes(&self) -> tokio_watch::Receiver<u64> {
        self.inner.view.changes.subscribe()
    }

    /// Events after `since` (exclusive), without gap or repetition, or a `Resync`. A `since`
    /// that this node has not reached yet waits. Ends when the receiver or the store is dropped.
    #[must_use]
    pub fn subscribe(&self, since: u64) -> mpsc::Receiver<Event> {
        let (to, events) = watch::queue();
        let view = self.inner.view.clone();
        drop(self.inner.runtime.spawn(async move { view.ring.feed(since, to).await }));
        events
    }

    /// Whether an object of `kind` or a row of `space` has changed after `since` (exclusive), going by
    /// the events published so far. Also true if `since` is older than the events that are kept.
    #[must_use]
    pub fn has_changed(&self, since: u64, kind: Kind, space: Space) -> bool {
        self.inner.view.ring.has_any(since, |changed| {
            changed.keys.iter().any(|key| key.kind == kind)
                || changed.rows.iter().any(|(of, _)| *of == space)
        })
    }

    /// Writes through the leader, wherever it is; returns once the entry is committed and
    /// applied *on this node*. Retries by itself (same request id) until `deadline`.
    ///
    /// Cancel safe in that nothing is half applied; a dropped write may still take effect.
    ///
    /// # Errors
    /// See [`WriteError`]; only `Precondition` and `Refused` say for sure that nothing changed.
    pub fn write(
        &self,
        command: Command,
        deadline: Duration,
    ) -> BoxFuture<'_, Result<Written, WriteError>> {
        Box::pin(async move {
            let began = Instant::now();
            let written = self.inner.write(command, deadline).await?;
            self.inner.write_latency.observe(began.elapsed());
            Ok(written)
        })
    }

    /// Of the writes that this node has made, from the request until they are committed and applied.
    #[must_use]
    pub fn write_latency(&self) -> &Latency {
        &self.inner.write_latency
    }

    /// Waits until this node has applied everything acknowledged before the call (linearizable).
    ///
    /// # Errors
    /// [`WriteError::NoQuorum`] at the deadline, [`WriteError::Closed`].
    pub fn barrier(&self, deadline: Duration) -> BoxFuture<'_, Result<u64, WriteError>> {
        Box::pin(async move { self.inner.barrier(deadline).await })
    }

    /// Waits until `index` is applied here; false at the deadline.
    pub async fn wait_applied(&self, index: u64, deadline: Duration) -> bool {
        self.inner.wait_applied(index, Instant::now() + deadline).await
    }

    /// Raft as this node sees it, updated as it changes.
    #[must_use]
    pub fn raft(&self) -> watched::Receiver<RaftStatus> {
        self.inner.status.subscribe()
    }

    /// Hashes of the state at some recent indexes, oldest first, ending with the current one. Nodes
    /// with different hashes for the same index and starting point have diverged.
    #[must_use]
    pub fn state_hashes(&self) -> Vec<StateHash> {
        self.inner.view.digests().state_hashes()
    }

    /// `Some` once storage has failed: nothing is acknowledged any more and the node must
    /// restart.
    #[must_use]
    pub fn failed(&self) -> tokio_watch::Receiver<Option<String>> {
        self.inner.failed.subscribe()
    }

    /// Durable commits of the log so far: far fewer than writes when many write at once.
    #[must_use]
    pub fn log_commits(&self) -> u64 {
        *self.inner.commits.borrow()
    }

    /// If this node leads, transfers leadership to the most up-to-date responsive voter. Retries,
    /// possibly with another voter, until the transfer has happened.
    ///
    /// # Errors
    /// [`WriteError::Refused`] when no other voter answers, [`WriteError::NoQuorum`] at the
    /// deadline.
    pub fn hand_over(&self, deadline: Duration) -> BoxFuture<'_, Result<(), WriteError>> {
        Box::pin(async move {
            let raft = &self.inner.raft;
            let until = Instant::now() + deadline;
            let attempt = Duration::from_millis(self.inner.tuning.election_max_ms);
            let give_up_at = (Instant::now() + attempt).min(until);
            let me = Some(self.inner.node);
            let mut status = self.raft();
            while raft.is_leader() {
                let successor =
                    best_successor(&raft.metrics().borrow_watched(), self.inner.node, attempt);
                let Some(to) = successor else {
                    // A busy machine may respond late, so wait for up to one election timeout.
                    let others = status.borrow().voters.iter().any(|voter| Some(*voter) != me);
                    let next = tokio::time::timeout_at(give_up_at, status.changed());
                    if others && next.await.is_ok_and(|changed| changed.is_ok()) {
                        continue;
                    }
                    return Err(WriteError::Refused("no other voter answers".to_owned()));
                };
                raft.trigger().transfer_leader(to).await.map_err(|_| WriteError::Closed)?;
                let elsewhere = status.wait_for(|now| now.leader.is_some() && now.leader != me);
                let end = (Instant::now() + attempt).min(until);
                match tokio::time::timeout_at(end, elsewhere).await {
                    Ok(Ok(_)) => return Ok(()),
                    Ok(Err(_)) => return Err(WriteError::Closed),
                    Err(_) if end == until => {
                        let reason = format!("node {to} has not taken over in time");
                        return Err(WriteError::NoQuorum(reason));
                    }
                    Err(_) => {}
                }
            }
            Ok(())
        })
    }

    /// Stops Raft, flushes, closes the files.
    ///
    /// # Errors
    /// [`StoreError::Storage`] when Raft could not be stopped.
    pub fn close(&self) -> BoxFuture<'_, Result<(), StoreError>> {
        Box::pin(async move {
            self.inner.closing.cancel();
            let stopped = self.inner.raft.shutdown().await;
            self.inner.log.close().await;
            self.inner.applier.close().await;
            stopped.map_err(|error| StoreError::Storage(error.to_string()))
        })
    }
}
