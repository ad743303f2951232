//! One replica restarts at a time: a node that restarts a running component for a change first takes
//! that component's lease, a row in the store, and releases it once the program is ready again.
//!
//! ```text
//! take ──► held (renewed every few seconds) ──► give back
//!   ▲         │ holder died: not renewed for a while
//!   └─────────┘ the next one takes over
//! ```
//! Each waiting node decides on its own monotonic clock that a lease has expired, when the row's
//! revision has not changed for long enough; so clock skew does no harm. That revision is the
//! precondition of the takeover. A holder that could not renew in time learns so ([`Lease::is_mine`])
//! before it touches anything. Without quorum no node gets a lease, and programs run on unchanged.
//!
//! A component that runs on one node at a time has a lease of the same kind, which its node keeps
//! (see `singleton`).

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use std::{
    path::Path,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};
use tokio::{
    sync::{mpsc, watch},
    time::{Instant, sleep, sleep_until},
};
use tokio_util::task::AbortOnDropHandle;
use watchkeep_base::{clock::now_unix_ms, timings::Timings};
use watchkeep_model::{NodeId, Revision, UnixMs, cluster::DeclaredState};
use watchkeep_store::{
    Event, Store, StoreError, WriteError,
    command::{Change, Command, Precondition, Space},
};
use watchkeep_supervise::lease;

/// How long to wait for another node's write to be replicated here.
const REPLICATION_WAIT: Duration = Duration::from_millis(100);
const RETRY_INTERVAL: Duration = Duration::from_secs(1);

/// Gives out leases. Cheap to clone.
#[derive(Clone)]
pub struct Leases {
    store: Store,
    node: NodeId,
    lapse: Duration,
}

/// The lease of one component. It expires unless it is renewed; [`Lease::give_back`] releases it.
pub struct Lease {
    leases: Leases,
    key: Bytes,
    mine: Arc<AtomicBool>,
    renewing: AbortOnDropHandle<()>,
    /// When it was renewed last.
    renewed: watch::Receiver<Instant>,
}

#[derive(Debug, Serialize, Deserialize)]
struct Row {
    node: NodeId,
    /// Only informational, for those who inspect the rows.
    at: UnixMs,
}

/// Another node's lease: its revision, and since when that has not changed.
struct ForeignLease {
    revision: Revision,
    since: Instant,
}

impl Leases {
    /// For this node.
    #[must_use]
    pub fn new(store: Store, node: NodeId) -> Self {
        Self::lapsing(store, node, Timings::get().lease_lapse)
    }

    /// With another expiry time than the default.
    pub(super) const fn lapsing(store: Store, node: NodeId, lapse: Duration) -> Self {
        Self { store, node, lapse }
    }

    /// Waits for the restart lease of `component`. Cancel safe: a lease taken by a dropped call expires,
    /// or is taken again by this node at once.
    pub async fn take(&self, component: &str) -> Lease {
        self.take_row(Bytes::from(format!("restart/{component}"))).await
    }

    /// Waits for the lease of `component` itself, which runs on one node at a time. Cancel safe, as
    /// [`Leases::take`].
    pub(super) async fn lead(&self, component: &str) -> Lease {
        self.take_row(lead_key(component)).await
    }

    /// Whether this node was the last holder of the lease of `component`, as far as it knows.
    pub(super) fn led(&self, component: &str) -> bool {
        let row = self.store.row(Space::Lease, &lead_key(component)).ok().flatten();
        let row = row.and_then(|(_, row)| serde_json::from_slice::<Row>(&row).ok());
        row.is_some_and(|row| row.node == self.node)
    }

    /// How long a holder that could not renew may try to take its lease again, before it must give up.
    pub(super) fn moment(&self) -> Duration {
        self.lapse / 10
    }

    /// Returns once the declared state meets `condition`.
    pub(super) async fn until(&self, condition: impl Fn(&DeclaredState) -> bool) {
        let mut changes = self.store.changes();
        while !condition(&self.store.state()) {
            if changes.changed().await.is_err() {
                // The store is closing.
                return std::future::pending().await;
            }
        }
    }

    /// How long a lease is certainly ours after a renewal began. Other nodes wait longer than that.
    fn lasts(&self) -> Duration {
        self.lapse * 4 / 5
    }

    async fn take_row(&self, key: Bytes) -> Lease {
        let mut events = self.store.subscribe(self.store.state().index);
        let mut foreign = None;
        loop {
            match self.try_take(&key, &mut foreign).await {
                Ok(Some((revision, since))) => return self.held(key, revision, since),
                Ok(None) => self.wait(&mut events, foreign.as_ref()).await,
                Err(error) => {
                    let lease = String::from_utf8_lossy(&key);
                    tracing::warn!(%lease, %error, "cannot be taken yet");
                    sleep(RETRY_INTERVAL).await;
                }
            }
        }
    }

    /// `None` if another node holds it.
    async fn try_take(
        &self,
        key: &Bytes,
        foreign: &mut Option<ForeignLease>,
    ) -> Result<Option<(Revision, Instant)>, StoreError> {
        let found = self.store.row(Space::Lease, key)?;
        if let Some((revision, row)) = &found
            && serde_json::from_slice::<Row>(row).is_ok_and(|row| row.node != self.node)
        {
            let now = Instant::now();
            let same = foreign.take().filter(|known| known.revision == *revision);
            let known = same.unwrap_or(ForeignLease { revision: *revision, since: now });
            let lapsed = now.duration_since(known.since) >= self.lapse;
            *foreign = Some(known);
            if !lapsed {
                return Ok(None);
            }
        }
        let began = Instant::now();
        match self.write(key, found.map(|(revision, _)| revision)).await {
            Ok(revision) => Ok(Some((revision, began))),
            Err(WriteError::Precondition(_)) => Ok(None),
            Err(error) => Err(StoreError::Storage(error.to_string())),
        }
    }

    /// Waits until a lease row changes, or the holder's lease expires.
    async fn wait(&self, events: &mut mpsc::Receiver<Event>, foreign: Option<&ForeignLease>) {
        let moved = async {
            loop {
                match events.recv().await {
                    Some(Event::Changed { rows, .. })
                        if !rows.iter().any(|(space, _)| *space == Space::Lease) => {}
                    Some(_) => return,
                    // The store is closing.
                    None => std::future::pending().await,
                }
            }
        };
        let lapses =
            foreign.map_or(Instant::now() + REPLICATION_WAIT, |known| known.since + self.lapse);
        tokio::select! {
            () = moved => {}
            () = sleep_until(lapses) => {}
        }
    }

    fn held(&self, key: Bytes, revision: Revision, since: Instant) -> Lease {
        let mine = Arc::new(AtomicBool::new(true));
        let (renewed_sender, renewed) = watch::channel(since);
        let renewing = self.clone().renew(key.clone(), revision, renewed_sender, Arc::clone(&mine));
        let renewing = AbortOnDropHandle::new(tokio::spawn(renewing));
        Lease { leases: self.clone(), key, mine, renewing, renewed }
    }

    async fn renew(
        self,
        key: Bytes,
        mut revision: Revision,
        renewed: watch::Sender<Instant>,
        mine: Arc<AtomicBool>,
    ) {
        loop {
            sleep(self.lapse / 5).await;
            let began = Instant::now();
            match self.write(&key, Some(revision)).await {
                Ok(now) => {
                    revision = now;
                    renewed.send_replace(began);
                }
                Err(WriteError::Precondition(_)) => break,
                Err(error) => tracing::debug!(%error, "turn not renewed"),
            }
            if renewed.borrow().elapsed() >= self.lasts() {
                break;
            }
        }
        mine.store(false, Ordering::SeqCst);
    }

    async fn write(&self, key: &Bytes, found: Option<Revision>) -> Result<Revision, WriteError> {
        let at = UnixMs(now_unix_ms());
        let row = serde_json::to_vec(&Row { node: self.node, at }).unwrap_or_default();
        let change = Change::PutRow(Space::Lease, key.clone(), row.into());
        self.propose(Precondition::Row(Space::Lease, key.clone(), found), change).await
    }

    async fn propose(
        &self,
        precondition: Precondition,
        change: Change,
    ) -> Result<Revision, WriteError> {
        let actor = format!("node/{}", self.node);
        let why = "one replica at a time";
        let command = Command::new(actor, why, vec![precondition], vec![change])
            .map_err(|error| WriteError::Refused(error.to_string()))?;
        Ok(Revision(self.store.write(command, self.lapse / 4).await?.index))
    }
}

impl Lease {
    /// Whether this node still holds it. Once `false`, it stays so.
    #[must_use]
    pub fn is_mine(&self) -> bool {
        self.mine.load(Ordering::SeqCst)
    }

    /// The time for which this node is certain to hold it.
    pub(super) fn left(&self) -> Duration {
        let since = *self.renewed.borrow();
        (since + self.leases.lasts()).saturating_duration_since(Instant::now())
    }

    /// Returns `true` after the next renewal, and `false` once the lease is lost. Cancel safe.
    pub(super) async fn renewed(&mut self) -> bool {
        self.renewed.changed().await.is_ok()
    }

    /// Writes the remaining time to the file `lease`, which limits how long its program may run.
    pub(super) async fn extend(&self, lease: &Path) {
        let left = self.left();
        let file = lease.to_owned();
        let written = tokio::task::spawn_blocking(move || lease::extend(&file, left)).await;
        if let Ok(Err(error)) = written {
            tracing::warn!(lease = %lease.display(), %error, "a lease cannot be extended here");
        }
    }

    /// Keeps extending the expiry in the file `lease`, and returns once the lease is lost. If dropped earlier, it lapses.
    pub(super) async fn kept(mut self, lease: &Path) {
        while self.renewed().await {
            self.extend(lease).await;
        }
    }

    /// Releases the lease for the next node.
    pub async fn give_back(self) {
        let Self { leases, key, mine, renewing, .. } = self;
        renewing.abort();
        let _ = renewing.await;
        if !mine.load(Ordering::SeqCst) {
            return;
        }
        // Read the revision again: a renewal may have been committed before it was aborted.
        let Ok(Some((revision, row))) = leases.store.row(Space::Lease, &key) else { return };
        if serde_json::from_slice::<Row>(&row).is_ok_and(|row| row.node == leases.node) {
            let holds = Precondition::Row(Space::Lease, key.clone(), Some(revision));
            if let Err(error) = leases.propose(holds, Change::DeleteRow(Space::Lease, key)).await {
                tracing::debug!(%error, "turn not given back, it lapses by itself");
            }
        }
    }
}

fn lead_key(component: &str) -> Bytes {
    Bytes::from(format!("lead/{component}"))
}

#[cfg(test)]
#[path = "lease_tests.rs"]
mod tests;
