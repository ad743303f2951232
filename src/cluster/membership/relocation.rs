//! Moves the Prometheus of a silent node to another one, and back: the leader sets and clears `Member::gone`, which
//! placement follows.
//!
//! A replica that moves starts without data, so a reboot is waited out while its partner runs. It returns as soon as
//! its node does, since the longer history is there.

use super::{command, rows};
use std::{
    sync::Arc,
    time::{Duration, Instant},
};
use watchkeep_base::timings::Timings;
use watchkeep_model::{
    NodeId,
    cluster::{DeclaredState, Member},
    shard::Shard,
};
use watchkeep_peer::cluster::Cluster;
use watchkeep_render::Placement;
use watchkeep_store::{
    Store,
    command::{Precondition, Space},
};
use watchkeep_task::{RoundResult, Task, async_trait};

/// A node whose last status is more recent than this counts as responding.
pub const SILENT: Duration = Duration::from_secs(10);
/// The wait if a shard has no replica left.
const WITHOUT_PARTNER: Duration = Duration::from_secs(30);
/// Earlier releases follow `gone`, but would never clear it.
const LEVEL: u32 = 5;
const INTERVAL: Duration = Duration::from_secs(2);
const DEADLINE: Duration = Duration::from_secs(5);

/// How long ago a node last sent its status.
pub type Silence<'a> = &'a dyn Fn(NodeId) -> Duration;

/// The shards whose Prometheus are all on silent nodes.
#[must_use]
pub fn unmonitored(state: &DeclaredState, silence: Silence<'_>) -> Vec<Shard> {
    let placement = Placement::of(state);
    let has_replica = |shard: Shard| {
        placement.prometheus.iter().any(|((of, _), node)| *of == shard && silence(*node) < SILENT)
    };
    Shard::all(state).filter(|shard| !has_replica(*shard)).collect()
}

/// How long until the Prometheus of a silent member moves; `None` = it has none, or no node could take it.
#[must_use]
pub fn moves_in(state: &DeclaredState, node: NodeId, silence: Silence<'_>) -> Option<Duration> {
    if state.meta.feature_level < LEVEL || silence(node) < SILENT {
        return None;
    }
    let placement = Placement::of(state);
    let unmonitored = unmonitored(state, silence);
    let responding = || state.members.keys().filter(|other| silence(**other) < SILENT);
    let shards = placement.on(node).map(|(shard, _)| shard);
    let movable = shards.filter(|shard| responding().any(|other| !placement.has(*other, *shard)));
    let usual = Timings::get().replica_moves;
    let wait =
        |shard| if unmonitored.contains(&shard) { WITHOUT_PARTNER.min(usual) } else { usual };
    Some(movable.map(wait).min()?.saturating_sub(silence(node)))
}

/// The next member whose row has to change, with the change applied.
fn next(state: &DeclaredState, silence: Silence<'_>) -> Option<Member> {
    let changes = |member: &&Member| match member.gone {
        true => silence(member.id) < SILENT,
        false => moves_in(state, member.id, silence) == Some(Duration::ZERO),
    };
    state.members.values().find(changes).map(|it| Member { gone: !it.gone, ..it.clone() })
}

/// The leader's task that sets and clears `Member::gone`.
pub struct Relocation {
    store: Store,
    cluster: Arc<dyn Cluster>,
    started: Instant,
}

impl Relocation {
    #[must_use]
    pub fn new(store: Store, cluster: Arc<dyn Cluster>) -> Self {
        Self { store, cluster, started: Instant::now() }
    }
}

#[async_trait]
impl Task for Relocation {
    type State = ();

    async fn wait(&mut self, _: &mut ()) {
        tokio::time::sleep(INTERVAL).await;
    }

    async fn round(&mut self, _: &mut ()) -> RoundResult {
        // Until then no node counts as silent, and one that is gone would count as back.
        if self.started.elapsed() >= SILENT {
            relocate(&self.store, &*self.cluster, self.started.elapsed()).await?;
        }
        Ok(())
    }
}

async fn relocate(store: &Store, cluster: &dyn Cluster, uptime: Duration) -> anyhow::Result<()> {
    let state = store.state();
    let nodes = cluster.nodes();
    let member = next(&state, &|id| {
        let observed = nodes.iter().find(|node| node.status.id == id);
        observed.map_or(uptime, |node| Duration::from_millis(node.age_ms))
    });
    let Some(member) = member else { return Ok(()) };
    let key = bytes::Bytes::from(member.id.to_string());
    let Some((revision, row)) = store.row(Space::Member, &key)? else { return Ok(()) };
    // It may have got another address since `state` was read.
    let member = Member { gone: member.gone, ..serde_json::from_slice(&row)? };
    let why = match member.gone {
        true => format!("{} stays silent: its Prometheus moves to another node", member.name),
        false => format!("{} is back: its Prometheus returns", member.name),
    };
    let unchanged = Precondition::Row(Space::Member, key, Some(revision));
    let write = command(
        "system".to_owned(),
        why.clone(),
        vec![unchanged],
        vec![rows::put_member(&member)?],
    );
    store.write(write?, DEADLINE).await?;
    tracing::warn!("{why}");
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_model::fixture;

    fn cluster(n_nodes: u8) -> (DeclaredState, Vec<NodeId>) {
        let mut state = fixture::cluster(n_nodes);
        state.meta.feature_level = LEVEL;
        let replicas = Placement::of(&state).prometheus.into_values().collect();
        (state, replicas)
    }

    fn silent(nodes: &[NodeId], seconds: u64) -> impl Fn(NodeId) -> Duration {
        move |node| Duration::from_secs(if nodes.contains(&node) { seconds } else { 0 })
    }

    #[test]
    fn a_replica_moves_after_a_quarter_of_an_hour_and_returns_with_its_node() {
        let (mut state, replicas) = cluster(3);
        let lost = &replicas[..1];
        assert_eq!(moves_in(&state, lost[0], &silent(lost, 300)), Some(Duration::from_mins(10)));
        assert_eq!(next(&state, &silent(lost, 899)), None);
        let member = next(&state, &silent(lost, 900)).unwrap();
        assert!(member.gone && member.id == lost[0]);
        state.members.insert(member.id, member);
        assert_eq!(next(&state, &silent(lost, 1000)), None);
        assert!(next(&state, &silent(lost, 2)).is_some_and(|member| !member.gone));
    }

    #[test]
    fn without_any_replica_one_starts_after_half_a_minute() {
        let (mut state, replicas) = cluster(5);
        assert_eq!(unmonitored(&state, &silent(&replicas, 10)), [Shard::FIRST]);
        assert_eq!(next(&state, &silent(&replicas, 29)), None);
        let member = next(&state, &silent(&replicas, 30)).unwrap();
        state.members.insert(member.id, member);
        assert_eq!(unmonitored(&state, &silent(&replicas, 30)), []);
        assert_eq!(next(&state, &silent(&replicas, 60)), None, "the second has a partner again");
    }

    #[test]
    fn nothing_moves_where_it_has_no_place_or_an_older_binary_may_return() {
        let (mut state, replicas) = cluster(3);
        let spare: Vec<NodeId> =
            state.members.keys().copied().filter(|it| !replicas.contains(it)).collect();
        assert_eq!(next(&state, &silent(&spare, 9000)), None);
        state.meta.feature_level = 4;
        assert_eq!(next(&state, &silent(&replicas[..1], 9000)), None);
        let (pair, replicas) = cluster(2);
        assert_eq!(next(&pair, &silent(&replicas[..1], 9000)), None);
    }
}
