//! One replica at a time: who restarts a running component for a change first takes the turn of
//! that component, a lease row in the store, and gives it back once the program is ready again.
//!
//! ```text
//! take ──► held (renewed every few seconds) ──► give back
//!   ▲         │ holder died: not renewed for a while
//!   └─────────┘ the next one takes over
//! ```
//! Whether a lease has lapsed is judged by each waiting node on its own monotonic clock, from the
//! revision of the row standing still; so clocks that disagree do no harm. Taking over is guarded
//! by that revision. A holder that could not renew in time says so ([`Lease::is_mine`]) before it
//! touches anything. Without quorum nobody gets a turn: what runs goes on as it is.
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

/// Wait for a row that moved to arrive here.
const SOON: Duration = Duration::from_millis(100);
/// Wait after a store that could not be asked.
const AGAIN: Duration = Duration::from_secs(1);

/// Gives out leases. Cheap to clone.
#[derive(Clone)]
pub struct Leases {
    store: Store,
    node: NodeId,
    lapse: Duration,
}

/// The turn of one component; let go of by [`Lease::give_back`], else it lapses.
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
    /// For people who look at the rows.
    at: UnixMs,
}

/// The row of somebody else, as it stands.
struct Standing {
    revision: Revision,
    since: Instant,
}

impl Leases {
    /// For this node.
    #[must_use]
    pub fn new(store: Store, node: NodeId) -> Self {
        Self::lapsing(store, node, Timings::get().lease_lapse)
    }

    /// The same, for leases that lapse sooner or later than others.
    pub(super) const fn lapsing(store: Store, node: NodeId, lapse: Duration) -> Self {
        Self { store, node, lapse }
    }

    /// Waits for the turn of `component`. Cancel safe: a turn taken by a dropped call lapses, or
    /// is taken again by this node at once.
    pub async fn take(&self, component: &str) -> Lease {
        self.take_row(Bytes::from(format!("restart/{component}"))).await
    }

    /// Waits for the lease of `component` itself, which runs on one node at a time. Cancel safe, as
    /// [`Leases::take`].
    pub(super) async fn lead(&self, component: &str) -> Lease {
        self.take_row(lead_key(component)).await
    }

    /// Whether the lease of `component` was this node's last, as far as it knows.
    pub(super) fn led(&self, component: &str) -> bool {
        let row = self.store.row(Space::Lease, &lead_key(component)).ok().flatten();
        let row = row.and_then(|(_, row)| serde_json::from_slice::<Row>(&row).ok());
        row.is_some_and(|row| row.node == self.node)
    }

    /// How long a holder that could not renew may try to have its lease back, before it must let go.
    pub(super) fn moment(&self) -> Duration {
        self.lapse / 10
    }

    /// Returns once the declared state is such.
    pub(super) async fn until(&self, is_such: impl Fn(&DeclaredState) -> bool) {
        let mut changes = self.store.changes();
        while !is_such(&self.store.state()) {
            if changes.changed().await.is_err() {
                // The store is closing.
                return std::future::pending().await;
            }
        }
    }

    /// For how long after a renewal began a lease is surely ours: others wait for longer.
    fn lasts(&self) -> Duration {
        self.lapse * 4 / 5
    }

    async fn take_row(&self, key: Bytes) -> Lease {
        let mut events = self.store.subscribe(self.store.state().index);
        let mut standing = None;
        loop {
            match self.try_take(&key, &mut standing).await {
                Ok(Some((revision, since))) => return self.held(key, revision, since),
                Ok(None) => self.wait(&mut events, standing.as_ref()).await,
                Err(error) => {
                    let lease = String::from_utf8_lossy(&key);
                    tracing::warn!(%lease, %error, "cannot be taken yet");
                    sleep(AGAIN).await;
                }
            }
        }
    }

    /// `None`: it is somebody else's now.
    async fn try_take(
        &self,
        key: &Bytes,
        standing: &mut Option<Standing>,
    ) -> Result<Option<(Revision, Instant)>, StoreError> {
        let found = self.store.row(Space::Lease, key)?;
        if let Some((revision, row)) = &found
            && serde_json::from_slice::<Row>(row).is_ok_and(|row| row.node != self.node)
        {
            let now = Instant::now();
            let same = standing.take().filter(|known| known.revision == *revision);
            let known = same.unwrap_or(Standing { revision: *revision, since: now });
            let lapsed = now.duration_since(known.since) >= self.lapse;
            *standing = Some(known);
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

    /// Until the row moves, or the lease of a holder that stands still lapses.
    async fn wait(&self, events: &mut mpsc::Receiver<Event>, standing: Option<&Standing>) {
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
        let lapses = standing.map_or(Instant::now() + SOON, |known| known.since + self.lapse);
        tokio::select! {
            () = moved => {}
            () = sleep_until(lapses) => {}
        }
    }

    fn held(&self, key: Bytes, revision: Revision, since: Instant) -> Lease {
        let mine = Arc::new(AtomicBool::new(true));
        let (tell, renewed) = watch::channel(since);
        let renewing = self.clone().renew(key.clone(), revision, tell, Arc::clone(&mine));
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
        let (actor, why) = (format!("node/{}", self.node), "one replica at a time");
        let command = Command::new(actor, why, vec![precondition], vec![change])
            .map_err(|error| WriteError::Refused(error.to_string()))?;
        Ok(Revision(self.store.write(command, self.lapse / 4).await?.index))
    }
}

impl Lease {
    /// Whether it is still ours. Once it is not it stays so.
    #[must_use]
    pub fn is_mine(&self) -> bool {
        self.mine.load(Ordering::SeqCst)
    }

    /// For how long it is surely ours.
    pub(super) fn left(&self) -> Duration {
        let since = *self.renewed.borrow();
        (since + self.leases.lasts()).saturating_duration_since(Instant::now())
    }

    /// Returns when it was renewed, and `false` once it is not ours any more. Cancel safe.
    pub(super) async fn renewed(&mut self) -> bool {
        self.renewed.changed().await.is_ok()
    }

    /// Says in the file `lease` for how long it is surely ours: its program may run until then.
    pub(super) async fn extend(&self, lease: &Path) {
        let left = self.left();
        let file = lease.to_owned();
        let written = tokio::task::spawn_blocking(move || lease::extend(&file, left)).await;
        if let Ok(Err(error)) = written {
            tracing::warn!(lease = %lease.display(), %error, "a lease cannot be extended here");
        }
    }

    /// Returns once it is not ours any more, and extends `lease` until then. Dropped before, it lapses.
    pub(super) async fn kept(mut self, lease: &Path) {
        while self.renewed().await {
            self.extend(lease).await;
        }
    }

    /// Lets the next one go on.
    pub async fn give_back(self) {
        let Self { leases, key, mine, renewing, .. } = self;
        renewing.abort();
        let _ = renewing.await;
        if !mine.load(Ordering::SeqCst) {
            return;
        }
        // What was renewed last is read again: the renewal may have been cut off in the middle.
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
