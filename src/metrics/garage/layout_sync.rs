//! The leader's reconcile loop. Each round compares the declared state with Garage's and does what is missing, so
//! it can be interrupted anywhere.

use super::{
    api::{Garage, GarageError, Layout},
    keys::{AccessKey, access_key},
    plan,
};
use futures_util::future::join_all;
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};
use tokio::time::timeout;
use watchkeep_model::{Kind, NodeId, cluster::DeclaredState, spec::SitePlace};
use watchkeep_peer::{cluster::Cluster, data_key::DataKey};
use watchkeep_render::garage;
use watchkeep_store::Store;
use watchkeep_task::{RoundResult, Task, async_trait};

/// Interval while something is missing.
const RETRY_INTERVAL: Duration = Duration::from_secs(2);
/// Interval once it has been missing for long.
const SLOW_RETRY_INTERVAL: Duration = Duration::from_secs(15);
/// Interval otherwise. Long, because Garage's password check is slow.
const IDLE_INTERVAL: Duration = Duration::from_mins(1);
/// Incomplete rounds before a fault is reported: Garage takes a while to start.
const GRACE_ROUNDS: u32 = 15;

/// Reports a fault, or clears it with `None`.
pub type FaultReporter = Arc<dyn Fn(Option<String>) + Send + Sync>;

/// On the leader, joins the Garage nodes into one object store.
pub struct LayoutSync {
    pub store: Store,
    pub cluster: Arc<dyn Cluster>,
    /// The bucket's access key is derived from it.
    pub key: DataKey,
    pub report_fault: FaultReporter,
}

enum Round {
    Complete,
    /// Continued in the next round.
    Incomplete(&'static str),
}

/// What the leader keeps between rounds.
#[derive(Default)]
pub struct Progress {
    /// The declared state of the last round.
    state: Option<Arc<DeclaredState>>,
    unfilled: BTreeSet<String>,
    incomplete_rounds: u32,
}

#[async_trait]
impl Task for LayoutSync {
    type State = Progress;
    const STARTS_AT_ONCE: bool = true;

    async fn wait(&mut self, progress: &mut Progress) {
        let pause = match progress.incomplete_rounds {
            0 => IDLE_INTERVAL,
            1..=GRACE_ROUNDS => RETRY_INTERVAL,
            _ => SLOW_RETRY_INTERVAL,
        };
        if let Some(state) = &progress.state {
            let _ = timeout(pause, until_changed(&self.store, state)).await;
        }
    }

    async fn round(&mut self, progress: &mut Progress) -> RoundResult {
        let state = progress.state.insert(self.store.state());
        let storage = state.settings().storage.clone();
        let missing = match garage::place(storage.as_ref()) {
            None => None,
            Some(place) => match self.join(state, place, &mut progress.unfilled).await {
                Ok(Round::Complete) => None,
                Ok(Round::Incomplete(what)) => Some(what.to_owned()),
                Err(error) => Some(error.to_string()),
            },
        };
        progress.incomplete_rounds =
            if missing.is_some() { progress.incomplete_rounds + 1 } else { 0 };
        // What is missing has a fault of its own, so the round does not fail.
        if !(1..=GRACE_ROUNDS).contains(&progress.incomplete_rounds) {
            (self.report_fault)(missing);
        }
        Ok(())
    }

    async fn stop(&mut self, _: Progress) {
        (self.report_fault)(None);
    }
}

impl LayoutSync {
    /// `unfilled` holds the Garage nodes that got a role and have yet to fetch their data.
    async fn join(
        &self,
        state: &DeclaredState,
        place: &SitePlace,
        unfilled: &mut BTreeSet<String>,
    ) -> Result<Round, GarageError> {
        let garages = self.garages(state).await;
        let first = garages.iter().find(|(_, id)| id.is_some());
        let Some((node, _)) = first else {
            return Ok(Round::Incomplete("no node has a Garage that answers"));
        };
        let garage = Garage { cluster: &*self.cluster, node: *node };
        connect_peers(garage, state, &garages).await?;
        let layout = garage.layout().await?;
        let changes = plan::changes(place, &garages, &layout.roles);
        if !changes.is_empty() {
            tracing::info!(version = layout.version + 1, ?changes, "Garage gets another layout");
            garage.apply_layout(&layout, &changes).await?;
            unfilled.extend(garages.into_values().flatten().filter(|id| !has_role(&layout, id)));
            return Ok(Round::Incomplete("the nodes have just got their parts"));
        }
        if layout.roles.is_empty() {
            return Ok(Round::Incomplete(
                "too few nodes have a Garage that answers for all copies",
            ));
        }
        self.ensure_bucket(garage, plan::quota(place, &layout.roles)).await?;
        finish_layout_change(garage, &layout, unfilled).await
    }

    /// The Garage id of each member; `None` if its Garage does not respond.
    async fn garages(&self, state: &DeclaredState) -> BTreeMap<NodeId, Option<String>> {
        let requests = state.members.keys().map(|node| async move {
            let garage = Garage { cluster: &*self.cluster, node: *node };
            (*node, garage.id().await.ok())
        });
        join_all(requests).await.into_iter().collect()
    }

    async fn ensure_bucket(&self, garage: Garage<'_>, quota: u64) -> Result<(), GarageError> {
        let AccessKey { id, secret } = access_key(&self.key);
        let bucket = garage.bucket().await?;
        if bucket.keys.iter().all(|key| key.access_key_id != id) {
            if !garage.has_key(&id).await? {
                garage.import_key(&id, secret.expose()).await?;
            }
            garage.allow(&bucket, &id).await?;
        }
        if bucket.quotas.max_size != Some(quota) {
            garage.set_quota(&bucket, quota).await?;
        }
        Ok(())
    }
}

/// Connects `garage` to the nodes that it does not see. Gossip does the rest.
async fn connect_peers(
    garage: Garage<'_>,
    state: &DeclaredState,
    garages: &BTreeMap<NodeId, Option<String>>,
) -> Result<(), GarageError> {
    let peers = garage.peers().await?;
    let is_connected = |id: &String| peers.iter().any(|peer| peer.is_up && peer.id == *id);
    let unconnected = garages.iter().filter_map(|(node, id)| {
        let id = id.as_ref()?;
        let member = state.members.get(node)?;
        (!is_connected(id)).then(|| format!("{id}@{}", garage::rpc_of(member)))
    });
    let unconnected: Vec<String> = unconnected.collect();
    if unconnected.is_empty() {
        return Ok(());
    }
    match garage.connect(&unconnected).await?.into_iter().next() {
        Some(why) => Err(GarageError::Unreachable(format!(
            "the Garage of node {} does not reach {why}; open that port between the nodes",
            garage.node
        ))),
        None => Ok(()),
    }
}

/// After a layout change, skips nodes that are permanently gone and fills the new ones.
async fn finish_layout_change(
    garage: Garage<'_>,
    layout: &Layout,
    unfilled: &mut BTreeSet<String>,
) -> Result<Round, GarageError> {
    if garage.is_draining().await? {
        let down = garage.peers().await?.into_iter().filter(|peer| !peer.is_up);
        let down: Vec<_> = down.collect();
        // A node that is only restarting will report its own progress.
        if !down.is_empty() && !down.iter().any(|peer| has_role(layout, &peer.id)) {
            garage.skip_dead_nodes(layout).await?;
        }
        return Ok(Round::Incomplete("what changed its place is still on the way"));
    }
    while let Some(id) = unfilled.first().cloned() {
        garage.refill(&id).await?;
        unfilled.remove(&id);
    }
    Ok(Round::Complete)
}

fn has_role(layout: &Layout, id: &str) -> bool {
    layout.roles.iter().any(|role| role.id == id)
}

/// Returns when the members or the settings differ from those of `before`.
async fn until_changed(store: &Store, before: &DeclaredState) {
    let mut changes = store.changes();
    loop {
        let now = store.state();
        if now.members != before.members || !now.shares(before, &[Kind::Settings]) {
            return;
        }
        if changes.changed().await.is_err() {
            return std::future::pending().await;
        }
    }
}
