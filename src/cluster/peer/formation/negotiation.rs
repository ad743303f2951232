//! The state of this node's formation, and its transitions, each persisted before it takes effect. The listener and
//! the `drive` loop share it, one transition at a time.

use super::{
    FormationError, FormationStatus, Plan,
    message::{Hello, HelloPhase, Offer},
    record::{OnDisk, Record, list_hash},
};
use crate::{
    data_key::KeyFile,
    identity::{IdentityError, NodeDir},
    join::{Gatekeeper, JoinRequest},
};
use std::{
    collections::BTreeMap,
    net::IpAddr,
    sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError},
};
use tokio::sync::{Notify, watch};
use tracing::info;
use watchkeep_base::clock;
use watchkeep_model::{NodeId, UnixMs, cluster::FEATURE_LEVEL};

/// Listed members that lost their record may ask for it this long after formation.
pub(super) const HAND_OVER_MILLIS: u64 = 24 * 3600 * 1000;

/// This node's phase of formation.
#[derive(Debug, Clone)]
pub(super) enum Phase {
    Blank,
    Prepared(Record),
    Committed(Record),
}

/// Why a transition did not happen.
#[derive(Debug, thiserror::Error)]
pub(super) enum NegotiationError {
    /// It is not valid in this state. The text is sent to the other node.
    #[error("{0}")]
    Refused(String),
    /// A problem with this node's files or keys.
    #[error(transparent)]
    Failed(#[from] FormationError),
}

fn refused<T>(reason: impl Into<String>) -> Result<T, NegotiationError> {
    Err(NegotiationError::Refused(reason.into()))
}

pub(super) struct Negotiation {
    pub(super) plan: Plan,
    pub(super) dir: NodeDir,
    pub(super) keys: KeyFile,
    pub(super) status: watch::Sender<FormationStatus>,
    /// Wakes the `drive` loop.
    pub(super) changed: Notify,
    /// Decides who may join, once the cluster exists.
    pub(super) gatekeeper: OnceLock<Arc<dyn Gatekeeper>>,
    phase: Mutex<Phase>,
    /// Held through a whole transition; `phase` only for an instant.
    transition: Mutex<()>,
    seen: Mutex<BTreeMap<String, NodeId>>,
    #[cfg(test)]
    pub(super) crash: super::tests::CrashPoint,
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Negotiation {
    pub(super) fn open(plan: Plan, dir: NodeDir, keys: KeyFile) -> Result<Self, FormationError> {
        let plan =
            Plan { me: watchkeep_model::cluster::Member { id: dir.node_id(), ..plan.me }, ..plan };
        let phase = match dir.formation::<OnDisk>()? {
            None => Phase::Blank,
            Some(OnDisk { record, .. }) if !record.lists(dir.node_id()) => {
                return Err(FormationError::NotListed { node: dir.node_id() });
            }
            Some(OnDisk { record, committed: true }) => Phase::Committed(record),
            Some(OnDisk { record, .. }) if record.list_hash != list_hash(&plan) => {
                let of =
                    |m: &watchkeep_model::cluster::Member| format!("{} ({})", m.name, m.address);
                let members = record.members.iter().map(of).collect::<Vec<_>>().join(", ");
                return Err(FormationError::OtherCommand { members });
            }
            Some(OnDisk { record, .. }) => Phase::Prepared(record),
        };
        let status = FormationStatus { text: "starting".to_owned(), ..FormationStatus::default() };
        Ok(Self {
            plan,
            dir,
            keys,
            status: watch::Sender::new(status),
            changed: Notify::new(),
            gatekeeper: OnceLock::new(),
            phase: Mutex::new(phase),
            transition: Mutex::new(()),
            seen: Mutex::default(),
            #[cfg(test)]
            crash: super::tests::CrashPoint::default(),
        })
    }

    pub(super) fn phase(&self) -> Phase {
        lock(&self.phase).clone()
    }

    pub(super) fn own_entry(&self) -> String {
        self.plan.entries[self.plan.own].to_string()
    }

    /// The addresses for this node's certificates.
    pub(super) fn addresses(&self) -> Vec<IpAddr> {
        let me = &self.plan.me;
        if me.address == me.loopback { vec![me.address] } else { vec![me.address, me.loopback] }
    }

    pub(super) fn hello(&self) -> Hello {
        let mut cluster_name = self.plan.cluster_name.clone();
        let phase = match self.phase() {
            Phase::Blank => HelloPhase::Blank,
            Phase::Prepared(Record { cluster_id, proposer, .. }) => {
                HelloPhase::Prepared { cluster_id, proposer }
            }
            Phase::Committed(record) => {
                // The actual name, not the one that this process was started with.
                cluster_name = record.cluster_name;
                HelloPhase::Committed { cluster_id: record.cluster_id }
            }
        };
        Hello {
            entry: self.own_entry(),
            list: self.plan.entries.iter().map(ToString::to_string).collect(),
            cluster_name,
            list_hash: list_hash(&self.plan),
            member: self.plan.me.clone(),
            phase,
            sees: lock(&self.seen).clone(),
            level: FEATURE_LEVEL,
            founding_obstacle: self.plan.founding_obstacle.clone(),
        }
    }

    pub(super) fn join_request(&self) -> JoinRequest {
        let member = self.plan.me.clone();
        JoinRequest { member, version: env!("CARGO_PKG_VERSION").to_owned(), level: FEATURE_LEVEL }
    }

    /// Records the entries that the last round reached and found blank. Returns whether they have changed.
    pub(super) fn note_seen(&self, seen: BTreeMap<String, NodeId>) -> bool {
        let mut known = lock(&self.seen);
        let has_changed = *known != seen;
        *known = seen;
        has_changed
    }

    /// The record and its key for a listed member that asks in time.
    pub(super) fn offer_to(&self, node: NodeId) -> Option<Offer> {
        let Phase::Committed(record) = self.phase() else { return None };
        let age = UnixMs(clock::now_unix_ms()).since(record.formed);
        if !record.lists(node) || age > HAND_OVER_MILLIS {
            return None;
        }
        let data_key = self.keys.get(&record.cluster_id).ok()?;
        Some(Offer { record, data_key })
    }

    /// Stores a record that its proposer may commit later. Blocking.
    pub(super) fn prepare(&self, offer: &Offer) -> Result<(), NegotiationError> {
        let _transition = lock(&self.transition);
        self.check(offer)?;
        if offer.record.list_hash != list_hash(&self.plan) {
            return refused("this node was given another --cluster list or cluster name");
        }
        match self.phase() {
            Phase::Committed(own) | Phase::Prepared(own) if own == offer.record => return Ok(()),
            Phase::Committed(own) => {
                return refused(format!("this node is in cluster {}", own.cluster_id));
            }
            // A proposer that proposes anew has abandoned what it proposed before.
            Phase::Prepared(own) if own.proposer != offer.record.proposer => {
                return refused(format!("this node holds a proposal of node {}", own.proposer));
            }
            Phase::Prepared(_) | Phase::Blank => {}
        }
        self.store(offer, false)
    }

    /// Commits the prepared record, once its proposer has every acknowledgement. Blocking.
    pub(super) fn commit(&self, cluster_id: &str) -> Result<(), NegotiationError> {
        let _transition = lock(&self.transition);
        match self.phase() {
            Phase::Committed(record) if record.cluster_id == cluster_id => Ok(()),
            Phase::Prepared(record) if record.cluster_id == cluster_id => {
                self.save(record, true)?;
                Ok(())
            }
            _ => refused(format!("this node holds no proposal for cluster {cluster_id}")),
        }
    }

    /// Stores the record of a committed cluster that lists this node or has admitted it. Blocking.
    pub(super) fn adopt(&self, offer: &Offer) -> Result<(), NegotiationError> {
        let _transition = lock(&self.transition);
        self.check(offer)?;
        if let Phase::Committed(own) = self.phase() {
            return refused(format!("this node is in cluster {}", own.cluster_id));
        }
        self.store(offer, true)
    }

    /// Gives up a proposal that can never commit. Blocking.
    pub(super) fn abandon(&self, cluster_id: &str) -> Result<(), NegotiationError> {
        let _transition = lock(&self.transition);
        if !matches!(self.phase(), Phase::Prepared(own) if own.cluster_id == cluster_id) {
            return Ok(());
        }
        self.persist(|| self.dir.save_formation::<OnDisk>(None)).map_err(FormationError::from)?;
        *lock(&self.phase) = Phase::Blank;
        info!(cluster_id, "formation starts over: the proposal can never be completed");
        Ok(())
    }

    fn check(&self, offer: &Offer) -> Result<(), NegotiationError> {
        offer.record.check().map_err(NegotiationError::Refused)?;
        if !offer.record.lists(self.plan.me.id) {
            return refused(format!("the record does not list node {}", self.plan.me.id));
        }
        match offer.record.authority(&offer.data_key) {
            Ok(_) => Ok(()),
            Err(error) => refused(format!("the record does not open: {error}")),
        }
    }

    /// Writes the key first, since a record without its key is useless.
    fn store(&self, offer: &Offer, committed: bool) -> Result<(), NegotiationError> {
        let key = || self.keys.add(&offer.record.cluster_id, &offer.data_key);
        self.persist(|| key().map_err(FormationError::from))?;
        self.save(offer.record.clone(), committed)?;
        Ok(())
    }

    fn save(&self, record: Record, committed: bool) -> Result<(), FormationError> {
        let on_disk = OnDisk { record, committed };
        self.persist(|| self.dir.save_formation(Some(&on_disk)))?;
        let record = on_disk.record;
        info!(cluster_id = record.cluster_id, committed, "formation record written");
        *lock(&self.phase) =
            if committed { Phase::Committed(record) } else { Phase::Prepared(record) };
        self.changed.notify_one();
        Ok(())
    }

    /// Runs one write. Tests let the node die just before or just after any of them.
    #[cfg_attr(not(test), expect(clippy::unused_self, reason = "tests count writes here"))]
    pub(super) fn persist<T, E: From<IdentityError>>(
        &self,
        write: impl FnOnce() -> Result<T, E>,
    ) -> Result<T, E> {
        #[cfg(test)]
        self.crash.pass()?;
        let written = write()?;
        #[cfg(test)]
        self.crash.pass()?;
        Ok(written)
    }
}
