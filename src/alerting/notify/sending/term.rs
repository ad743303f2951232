//! The sender's state during one term of leadership: the in-memory queue, and the attempts that were begun.

use super::{
    daily_limit::DailyCounts,
    dead_host::SharedHosts,
    group_commit::GroupCommit,
    queue::{Priority, Queue},
    related_deliveries::FailoverLock,
    schedule::Tuning,
    sender::Sender,
};
use crate::content::describe::Describer;
use crate::{
    cluster::{Cluster, after, decode},
    content::{graph::Graphs, link::Signer},
    metrics::Metrics,
    receipt::episodes,
    record::delivery::{Attempt, Delivery, DeliveryId},
};
use std::{
    collections::HashSet,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::Duration,
};
use tokio::sync::Notify;
use watchkeep_base::clock::now_unix_ms;
use watchkeep_channel::{
    Channels,
    alert::Severity,
    rate_limit::{Quota, Side},
    {self as channel},
};
use watchkeep_model::{Revision, UnixMs};
use watchkeep_store::{
    StoreError,
    command::{Precondition, Space},
};

/// Rows read at once.
const PAGE_ROWS: usize = 500;

/// The state that all attempts of one term share.
pub(crate) struct SendingTerm {
    pub(crate) cluster: Arc<dyn Cluster>,
    pub(crate) channels: Arc<Channels>,
    pub(crate) metrics: Arc<Metrics>,
    pub(crate) tuning: Tuning,
    pub(crate) signer: Signer,
    pub(crate) graphs: Arc<Graphs>,
    pub(crate) describer: Describer,
    pub(crate) term: u64,
    /// Holds as long as no other leader has taken over.
    pub(crate) fence: Precondition,
    /// Batches the writes of single deliveries.
    pub(crate) group_commit: GroupCommit,
    pub(crate) failover: FailoverLock,
    pub(crate) daily: DailyCounts,
    queue: Mutex<Queue>,
    /// Deliveries whose first attempt was written with them and not made yet.
    begun: Mutex<HashSet<DeliveryId>>,
    /// Signalled when a delivery is added to the queue.
    pub(crate) fresh: Notify,
}

impl SendingTerm {
    /// The state of `sender` for `term`. Its writes succeed only while `fence` holds.
    pub(crate) fn new(sender: &Sender, term: u64, fence: Precondition) -> Self {
        Self {
            cluster: sender.cluster.clone(),
            channels: sender.channels.clone(),
            metrics: sender.metrics.clone(),
            tuning: sender.tuning.clone(),
            signer: sender.signer.clone(),
            graphs: sender.graphs.clone(),
            describer: sender.describer.clone(),
            term,
            fence,
            group_commit: GroupCommit::new(sender.cluster.clone()),
            failover: FailoverLock::default(),
            daily: DailyCounts::default(),
            queue: Mutex::default(),
            begun: Mutex::default(),
            fresh: Notify::new(),
        }
    }

    pub(crate) fn queue(&self) -> MutexGuard<'_, Queue> {
        self.queue.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn begun(&self) -> MutexGuard<'_, HashSet<DeliveryId>> {
        self.begun.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn note_begun(&self, ids: &[DeliveryId]) {
        self.begun().extend(ids);
    }

    /// Enqueues what this node has just written at `revision`, without waiting for the watch to deliver it.
    pub(crate) fn enqueue_written(
        &self,
        new: Vec<Delivery>,
        revision: Revision,
    ) -> Result<(), StoreError> {
        for delivery in new {
            self.enqueue(delivery, revision)?;
        }
        self.fresh.notify_one();
        Ok(())
    }

    /// Forgets begun attempts whose write failed or has an unknown outcome.
    pub(crate) fn forget(&self, ids: &[DeliveryId]) {
        let mut begun = self.begun();
        for id in ids {
            begun.remove(id);
        }
    }

    /// Removes and returns the attempt that was written together with `delivery` but not made yet. Only the first call
    /// returns it.
    pub(crate) fn withdraw(&self, delivery: &mut Delivery) -> Option<Attempt> {
        let is_begun = self.begun().remove(&delivery.id);
        is_begun.then(|| delivery.withdraw()).flatten()
    }

    /// This sender's share of each service's rate limit.
    pub(crate) fn quota(&self) -> Quota {
        let side = if self.cluster.is_spool() { Side::Alone } else { Side::Together };
        Quota { side, n_nodes: self.cluster.state().members.len() }
    }

    /// Tells the queue which robot or account is behind `channel`.
    pub(crate) fn note_account(&self, channel: &str) {
        if let Some(account) = self.channels.account(&self.cluster.state(), channel) {
            self.queue().set_account(channel, account);
        }
    }

    fn enqueue(&self, delivery: Delivery, revision: Revision) -> Result<(), StoreError> {
        let mut worst = None;
        let mut priority = Priority::Urgent;
        // Account, severity and priority matter only where messages compete for a rate limit.
        if channel::rate_limit(&delivery.kind).is_some() {
            self.note_account(&delivery.channel);
            let episodes = episodes(&*self.cluster, &delivery)?;
            worst = episodes.iter().map(|episode| Severity::of(&episode.alert.labels)).min();
            priority = Priority::of(&delivery, &episodes);
        }
        let id = delivery.id;
        let gathers_until = self.gathers_until(&delivery)?;
        let mut queue = self.queue();
        queue.put(delivery, revision, worst.unwrap_or(Severity::Warning));
        queue.set_priority(id, priority);
        if let Some(until) = gathers_until {
            queue.gather(id, until);
        }
        Ok(())
    }

    /// Whether [`Self::enqueue`] may hold it back for other messages about the same dead host.
    pub(crate) fn may_gather(&self, delivery: &Delivery) -> bool {
        let is_new = delivery.n_attempts == 0 && delivery.merged == 0 && delivery.changes.is_none();
        let hosts = || SharedHosts::of(&self.cluster.state());
        is_new && !delivery.is_delayed() && hosts().may_concern(&delivery.group_labels)
    }

    fn gathers_until(&self, delivery: &Delivery) -> Result<Option<UnixMs>, StoreError> {
        if !self.may_gather(delivery) {
            return Ok(None);
        }
        let state = self.cluster.state();
        let episodes = episodes(&*self.cluster, delivery)?;
        let alerts = episodes.iter().map(|episode| &episode.alert.labels);
        let wait_ms = SharedHosts::of(&state).wait_ms(&state, &delivery.receiver, alerts);
        Ok(wait_ms.map(|ms| UnixMs(delivery.created.0.saturating_add(ms))))
    }

    /// Delays a delivery whose attempt a previous leader began just now, since that may still be in progress.
    fn wait_for_previous_leader(&self, delivery: &mut Delivery) {
        let is_of_other_term = |it: &&Attempt| it.outcome.is_none() && it.term != self.term;
        if let Some(begun) = delivery.attempts.last().filter(is_of_other_term) {
            let grace = u64::try_from(self.tuning.grace.as_millis()).unwrap_or(u64::MAX);
            delivery.next_at = delivery.next_at.max(UnixMs(begun.at.0.saturating_add(grace)));
        }
    }

    /// Reloads one row into the queue. A delivery that is being sent is reloaded after its attempt instead.
    pub(crate) fn reload(&self, key: &[u8]) -> Result<(), StoreError> {
        let Some(id) = DeliveryId::from_key(key).filter(|id| !self.queue().is_busy(*id)) else {
            return Ok(());
        };
        let row = self.cluster.row(Space::Delivery, key)?;
        match row.and_then(|(rev, bytes)| Some((rev, decode::<Delivery>(&bytes, "delivery")?))) {
            Some((revision, mut delivery)) => {
                self.wait_for_previous_leader(&mut delivery);
                self.enqueue(delivery, revision)?;
            }
            None => self.queue().remove(id),
        }
        Ok(())
    }

    /// Loads the whole queue. Deliveries with an unfinished attempt wait for `grace`.
    pub(crate) fn reload_all(&self, grace: Duration) -> Result<(), StoreError> {
        let wait = u64::try_from(grace.as_millis()).unwrap_or(u64::MAX);
        let not_before = UnixMs(now_unix_ms().saturating_add(wait));
        let mut start = Vec::new();
        loop {
            let rows = self.cluster.rows(Space::Delivery, &start, PAGE_ROWS)?;
            let Some((last, ..)) = rows.last() else { return Ok(()) };
            start = after(last);
            for (_, revision, bytes) in rows {
                let Some(mut delivery) = decode::<Delivery>(&bytes, "delivery") else { continue };
                if delivery.is_uncertain() {
                    delivery.next_at = delivery.next_at.max(not_before);
                }
                self.enqueue(delivery, revision)?;
            }
        }
    }
}
