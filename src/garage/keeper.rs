//! The loop on the Raft leader. It takes no hints: each round reads what is declared and what the Garages
//! say, and does what is missing, so it can end anywhere and begin again.

use super::{
    api::{Garage, Layout, Trouble},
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
use watchkeep_render::{self as render, garage};
use watchkeep_store::Store;
use watchkeep_task::{RoundResult, Task};

/// Between two rounds while something is missing.
const SOON: Duration = Duration::from_secs(2);
/// The same once it has been missing for long.
const SLOWLY: Duration = Duration::from_secs(15);
/// Otherwise: Garage thinks for a while before it believes a password.
const LATER: Duration = Duration::from_mins(1);
/// So many rounds may leave something missing before it is said: Garages take a while to start.
const ROUNDS: u32 = 15;

/// Tells people what keeps it from being in shape; `None` = nothing does.
pub type Say = Arc<dyn Fn(Option<String>) + Send + Sync>;

/// Makes one store of the Garages of all nodes while this node leads.
pub struct Keeper {
    /// What is declared.
    pub store: Store,
    /// The way to them.
    pub cluster: Arc<dyn Cluster>,
    /// The key of the bucket is made from it.
    pub key: DataKey,
    /// See there.
    pub say: Say,
}

/// What a round leaves.
enum Round {
    Complete,
    /// The next one goes on.
    More(&'static str),
}

/// What the leader keeps between rounds.
#[derive(Default)]
pub struct Progress {
    /// Of the last round.
    state: Option<Arc<DeclaredState>>,
    new: BTreeSet<String>,
    incomplete_rounds: u32,
}

impl Task for Keeper {
    type State = Progress;
    const STARTS_AT_ONCE: bool = true;

    async fn wait(&mut self, progress: &mut Progress) {
        let pause = match progress.incomplete_rounds {
            0 => LATER,
            1..=ROUNDS => SOON,
            _ => SLOWLY,
        };
        if let Some(state) = &progress.state {
            let _ = timeout(pause, until_changed(&self.store, state)).await;
        }
    }

    async fn round(&mut self, progress: &mut Progress) -> RoundResult {
        let state = progress.state.insert(self.store.state());
        let storage = render::settings(state).ok().and_then(|settings| settings.storage);
        let missing = match garage::place(storage.as_ref()) {
            None => None,
            Some(place) => match self.join(state, place, &mut progress.new).await {
                Ok(Round::Complete) => None,
                Ok(Round::More(what)) => Some(what.to_owned()),
                Err(trouble) => Some(trouble.to_string()),
            },
        };
        progress.incomplete_rounds =
            if missing.is_some() { progress.incomplete_rounds + 1 } else { 0 };
        // What is missing has a fault of its own, so the round does not fail.
        if !(1..=ROUNDS).contains(&progress.incomplete_rounds) {
            (self.say)(missing);
        }
        Ok(())
    }

    async fn stop(&mut self, _: Progress) {
        (self.say)(None);
    }
}

impl Keeper {
    /// `new` are Garages that have got a part and have to fetch what belongs to it.
    async fn join(
        &self,
        state: &DeclaredState,
        place: &SitePlace,
        new: &mut BTreeSet<String>,
    ) -> Result<Round, Trouble> {
        let garages = self.garages(state).await;
        let first = garages.iter().find(|(_, id)| id.is_some());
        let Some((node, _)) = first else {
            return Ok(Round::More("no node has a Garage that answers"));
        };
        let garage = Garage { cluster: &*self.cluster, node: *node };
        introduce(garage, state, &garages).await?;
        let layout = garage.layout().await?;
        let changes = plan::changes(place, &garages, &layout.roles);
        if !changes.is_empty() {
            tracing::info!(version = layout.version + 1, ?changes, "Garage gets another layout");
            garage.lay_out(&layout, &changes).await?;
            new.extend(garages.into_values().flatten().filter(|id| !has(&layout, id)));
            return Ok(Round::More("the nodes have just got their parts"));
        }
        if layout.roles.is_empty() {
            return Ok(Round::More("too few nodes have a Garage that answers for all copies"));
        }
        self.open_bucket(garage, plan::room(place, &layout.roles)).await?;
        settle(garage, &layout, new).await
    }

    /// Those of all members, by their ids where they answer.
    async fn garages(&self, state: &DeclaredState) -> BTreeMap<NodeId, Option<String>> {
        let asked = state.members.keys().map(|node| async move {
            let garage = Garage { cluster: &*self.cluster, node: *node };
            (*node, garage.id().await.ok())
        });
        join_all(asked).await.into_iter().collect()
    }

    async fn open_bucket(&self, garage: Garage<'_>, room: u64) -> Result<(), Trouble> {
        let AccessKey { id, secret } = access_key(&self.key);
        let bucket = garage.bucket().await?;
        if bucket.keys.iter().all(|key| key.access_key_id != id) {
            if !garage.has_key(&id).await? {
                garage.import_key(&id, secret.expose()).await?;
            }
            garage.allow(&bucket, &id).await?;
        }
        if bucket.quotas.max_size != Some(room) {
            garage.limit(&bucket, room).await?;
        }
        Ok(())
    }
}

/// Makes known to `garage` whom it does not see; they tell each other.
async fn introduce(
    garage: Garage<'_>,
    state: &DeclaredState,
    garages: &BTreeMap<NodeId, Option<String>>,
) -> Result<(), Trouble> {
    let seen = garage.peers().await?;
    let is_seen = |id: &String| seen.iter().any(|peer| peer.is_up && peer.id == *id);
    let strangers = garages.iter().filter_map(|(node, id)| {
        let (id, member) = (id.as_ref()?, state.members.get(node)?);
        (!is_seen(id)).then(|| format!("{id}@{}", garage::rpc_of(member)))
    });
    let strangers: Vec<String> = strangers.collect();
    if strangers.is_empty() {
        return Ok(());
    }
    match garage.connect(&strangers).await?.into_iter().next() {
        Some(why) => Err(Trouble::Silent(format!(
            "the Garage of node {} does not reach {why}; open that port between the nodes",
            garage.node
        ))),
        None => Ok(()),
    }
}

/// After a change of parts: nobody waits for who is gone for good, and who is new is filled.
async fn settle(
    garage: Garage<'_>,
    layout: &Layout,
    new: &mut BTreeSet<String>,
) -> Result<Round, Trouble> {
    if garage.is_moving().await? {
        let silent = garage.peers().await?.into_iter().filter(|peer| !peer.is_up);
        let silent: Vec<_> = silent.collect();
        // One that only restarts will say itself what it has.
        if !silent.is_empty() && !silent.iter().any(|peer| has(layout, &peer.id)) {
            garage.forget_dead(layout).await?;
        }
        return Ok(Round::More("what changed its place is still on the way"));
    }
    while let Some(id) = new.first().cloned() {
        garage.refill(&id).await?;
        new.remove(&id);
    }
    Ok(Round::Complete)
}

fn has(layout: &Layout, id: &str) -> bool {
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
