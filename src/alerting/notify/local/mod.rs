//! Notifying without quorum: the node acts as a cluster of its own over its spool, until the quorum returns.
//!
//! While there is no quorum, the node's second [`crate::sending::sender::Sender`] sends from the spool. When the quorum
//! returns, it finishes the attempts that are under way, and the spooled alerts are handed to the leader.

pub(crate) mod reachability;
pub mod spool;

use crate::{
    cluster::{Cluster, Leadership, RowChange, Rows},
    local::spool::Spool,
    record::delivery::ALONE,
};
use bytes::Bytes;
use futures_util::future::BoxFuture;
use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::{Duration, Instant},
};
use tokio::sync::{mpsc, watch};
use watchkeep_egress::outgoing::{Lookup, SecretValue};
use watchkeep_model::{NodeId, Revision, cluster::DeclaredState, rpc::CallError};
use watchkeep_store::{
    StoreError, WriteError,
    command::{Change, Precondition, Space},
};

/// How often quorum is looked at.
pub(super) const TICK: Duration = Duration::from_millis(200);
/// How long a successful reachability check is cached.
const REACHED_TTL: Duration = Duration::from_secs(10);
/// A node that reaches a majority of the others waits this many times longer for the quorum to return.
const MAJORITY_WAIT_FACTOR: u32 = 6;

/// Rows of the spool, and below them the episodes of the cluster as last applied here.
pub(super) struct Overlay<'a> {
    pub(super) spool: &'a Spool,
    pub(super) main: &'a dyn Cluster,
}

impl Rows for Overlay<'_> {
    fn row(&self, space: Space, key: &[u8]) -> Result<Option<(Revision, Bytes)>, StoreError> {
        match self.spool.row(space, key)? {
            None if matches!(space, Space::Episode | Space::Care) => self.main.row(space, key),
            row => Ok(row),
        }
    }

    fn rows(
        &self,
        space: Space,
        start: &[u8],
        limit: usize,
    ) -> Result<Vec<(Bytes, Revision, Bytes)>, StoreError> {
        let own = self.spool.rows(space, start, limit)?;
        if space != Space::Episode {
            return Ok(own);
        }
        let below = self.main.rows(space, start, limit)?;
        let mut all: BTreeMap<Bytes, (Revision, Bytes)> = BTreeMap::new();
        for (key, revision, value) in below.into_iter().chain(own) {
            all.insert(key, (revision, value));
        }
        Ok(all.into_iter().take(limit).map(|(key, (rev, value))| (key, rev, value)).collect())
    }
}

/// [`Overlay`] as a one-node cluster. [`Local::lead`] sets whether it leads.
pub(super) struct Local {
    pub(super) spool: Arc<Spool>,
    pub(super) main: Arc<dyn Cluster>,
    leadership: watch::Sender<Leadership>,
    lookup: Lookup,
    secrets: SecretValue,
    /// How long a channel must be in reach without quorum.
    hold: Duration,
    /// When each channel was last reachable.
    reached: Mutex<BTreeMap<String, Instant>>,
}

impl Local {
    pub(super) fn new(
        spool: Arc<Spool>,
        main: Arc<dyn Cluster>,
        lookup: Lookup,
        secrets: SecretValue,
        hold: Duration,
    ) -> Arc<Self> {
        let leadership = watch::Sender::default();
        let reached = Mutex::default();
        Arc::new(Self { spool, main, leadership, lookup, secrets, hold, reached })
    }

    fn is_leading(&self) -> bool {
        self.leadership.borrow().is_leader
    }

    fn reached(&self) -> MutexGuard<'_, BTreeMap<String, Instant>> {
        self.reached.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// See [`reachability`].
    async fn reaches(&self, channel: &str) -> bool {
        let mut open_since = None;
        while self.is_leading() {
            let at = self.reached().get(channel).copied();
            if at.is_some_and(|at| at.elapsed() < REACHED_TTL) {
                return true;
            }
            if !reachability::is_open(&self.main.state(), &self.lookup, &self.secrets, channel)
                .await
            {
                open_since = None;
                tokio::time::sleep(TICK).await;
                continue;
            }
            let open_since = *open_since.get_or_insert_with(Instant::now);
            let mut leadership = self.leadership.subscribe();
            let quorum = leadership.wait_for(|now| !now.is_leader);
            if tokio::time::timeout(self.hold, quorum).await.is_err()
                && (open_since.elapsed() >= self.hold * MAJORITY_WAIT_FACTOR
                    || !reachability::reaches_majority(&*self.main).await)
            {
                self.reached().insert(channel.to_owned(), Instant::now());
            }
        }
        false
    }

    fn overlay(&self) -> Overlay<'_> {
        Overlay { spool: &self.spool, main: &*self.main }
    }

    pub(super) fn lead(&self, leads: bool) {
        let node = leads.then(|| self.main.node());
        self.leadership.send_if_modified(|now| {
            let changed = now.is_leader != leads;
            *now = Leadership { leader: node, is_leader: leads, term: ALONE };
            changed
        });
    }
}

impl Rows for Local {
    fn row(&self, space: Space, key: &[u8]) -> Result<Option<(Revision, Bytes)>, StoreError> {
        self.overlay().row(space, key)
    }

    fn rows(
        &self,
        space: Space,
        start: &[u8],
        limit: usize,
    ) -> Result<Vec<(Bytes, Revision, Bytes)>, StoreError> {
        self.overlay().rows(space, start, limit)
    }
}

impl Cluster for Local {
    fn node(&self) -> NodeId {
        self.main.node()
    }

    fn leadership(&self) -> watch::Receiver<Leadership> {
        self.leadership.subscribe()
    }

    fn quorum_lost_for(&self) -> Option<Duration> {
        None
    }

    fn state(&self) -> Arc<DeclaredState> {
        self.main.state()
    }

    fn rows_under_spool(&self) -> Option<&dyn Rows> {
        Some(&*self.main)
    }

    fn barrier(&self, _: Duration) -> BoxFuture<'_, Result<(), WriteError>> {
        Box::pin(async { Ok(()) })
    }

    fn write(
        &self,
        _: &'static str,
        preconditions: Vec<Precondition>,
        changes: Vec<Change>,
        _: Duration,
    ) -> BoxFuture<'_, Result<Revision, WriteError>> {
        let written = self.spool.clone().apply(preconditions, changes);
        Box::pin(async move {
            let applied = written.await.map_err(|error| WriteError::Refused(error.to_string()))?;
            Ok(applied?)
        })
    }

    fn watch_rows(&self, space: Space) -> mpsc::Receiver<RowChange> {
        self.spool.watch_rows(space)
    }

    fn may_send<'a>(&'a self, channel: &'a str) -> BoxFuture<'a, bool> {
        Box::pin(self.reaches(channel))
    }

    fn call(
        &self,
        to: NodeId,
        _: &'static str,
        _: Bytes,
        _: Duration,
    ) -> BoxFuture<'_, Result<Bytes, CallError>> {
        let reason = "there is no quorum".to_owned();
        Box::pin(async move { Err(CallError::Unreachable { to, reason, sent: false }) })
    }
}
