//! Decides which node runs which Prometheus. That depends only on the member list and the number of shards, so every
//! node computes the same result without communication.
//!
//! Each replica of each shard has a *home*, chosen among all members, gone ones too. It is the member with the fewest
//! replicas so far; then the one that joined first; then, among founders, the one with the highest hash of (shard,
//! replica, node id). A replica that moves leaves its series behind, so a new member must not attract one by its hash.
//!
//! A replica runs elsewhere only while its home is gone, chosen by the same rule among the remaining members. So the
//! loss of one node never moves or renames another replica, and a node that returns gets back exactly what it had.
//! A node that has a new id after a repair is placed as under its first one.
//! Shards are placed in order, so adding one moves none of the earlier ones.

use sha2::{Digest, Sha256};
use std::{cmp::Reverse, collections::BTreeMap};
use watchkeep_model::{
    NodeId,
    cluster::{DeclaredState, Member},
    shard::Shard,
};

/// One of the two identical Prometheus of a pair; the `replica` external label.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Replica {
    /// `a`; the only one on a single node.
    A,
    /// `b`
    B,
}

impl Replica {
    /// Value of the `replica` label.
    #[must_use]
    pub const fn label(self) -> &'static str {
        match self {
            Self::A => "a",
            Self::B => "b",
        }
    }
}

/// Which nodes run which component.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Placement {
    /// A node has at most one replica of a shard. A shard has two replicas if there are two nodes or more.
    pub prometheus: Placed,
}

type Placed = BTreeMap<(Shard, Replica), NodeId>;

impl Placement {
    /// Where everything runs in this state.
    #[must_use]
    pub fn of(state: &DeclaredState) -> Self {
        let all: Vec<NodeId> = machines(state).map(|member| member.id).collect();
        let live: Vec<NodeId> =
            machines(state).filter(|member| !member.gone).map(|member| member.id).collect();
        let home = pairs(state, &all, Placed::new());
        let at_home = home.into_iter().filter(|(_, node)| live.contains(node)).collect();
        Self { prometheus: pairs(state, &live, at_home) }
    }

    /// The Prometheus of `node`, the first shard first.
    pub fn on(&self, node: NodeId) -> impl Iterator<Item = (Shard, Replica)> {
        self.prometheus.iter().filter(move |(_, at)| **at == node).map(|(which, _)| *which)
    }

    /// Whether `node` runs a replica of a shard.
    #[must_use]
    pub fn has(&self, node: NodeId, shard: Shard) -> bool {
        self.on(node).any(|(of, _)| of == shard)
    }

    /// The number of replicas of a shard; 0 if the shard no longer exists.
    #[must_use]
    pub fn n_replicas(&self, shard: Shard) -> usize {
        self.prometheus.keys().filter(|(of, _)| *of == shard).count()
    }
}

/// The most Prometheus instances that one node runs after another node is lost. Memory and disk limits are derived from
/// it, so it must not change with that loss: that would restart the remaining instances.
#[must_use]
pub fn most_on_one(state: &DeclaredState) -> u64 {
    let n_shards = u64::from(Shard::count(state));
    let n_others = machines(state).count().saturating_sub(1).max(1) as u64;
    (2 * n_shards).div_ceil(n_others).min(n_shards)
}

/// The members, without the former id of a node that is rejoining.
fn machines(state: &DeclaredState) -> impl Iterator<Item = &Member> {
    state
        .members
        .values()
        .filter(|member| state.members.values().all(|it| !it.former_ids.contains(&member.id)))
}

/// Keeps what is `placed` and adds the other replicas of all shards.
fn pairs(state: &DeclaredState, nodes: &[NodeId], mut placed: Placed) -> Placed {
    for which in Shard::all(state).flat_map(|shard| [(shard, Replica::A), (shard, Replica::B)]) {
        if placed.contains_key(&which) {
            continue;
        }
        let n_here = |node: NodeId| placed.values().filter(|at| **at == node).count();
        let has_twin =
            |node: NodeId| placed.iter().any(|((of, _), at)| *of == which.0 && *at == node);
        let free = nodes.iter().copied().filter(|node| !has_twin(*node));
        let rank = |node: NodeId| Reverse((n_here(node), state.members[&node].join_order));
        let first_id =
            |node: NodeId| state.members[&node].former_ids.first().copied().unwrap_or(node);
        let best = free.max_by_key(|node| (rank(*node), weight(which, first_id(*node)), *node));
        if let Some(best) = best {
            placed.insert(which, best);
        }
    }
    placed
}

fn weight((shard, replica): (Shard, Replica), node: NodeId) -> [u8; 32] {
    let mut hasher = Sha256::new();
    hasher.update(replica.label());
    hasher.update(node.0.to_be_bytes());
    if shard != Shard::FIRST {
        hasher.update(shard.number().to_be_bytes());
    }
    hasher.finalize().into()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixture;
    use proptest::prelude::*;
    use serde_json::json;
    use watchkeep_model::Kind;

    fn state(ids: &[u64], gone: &[u64]) -> DeclaredState {
        let mut state = fixture::empty();
        state.members = ids
            .iter()
            .map(|id| {
                let mut member = fixture::member(*id, "node", [10, 0, 0, 1].into());
                member.gone = gone.contains(id);
                (member.id, member)
            })
            .collect();
        state
    }

    fn sharded(ids: &[u64], gone: &[u64], n_shards: u16) -> DeclaredState {
        let mut state = state(ids, gone);
        let settings = json!({"prometheus": {"shards": n_shards}});
        fixture::put(&mut state, Kind::Settings, "default", settings);
        state
    }

    #[test]
    fn a_single_node_runs_replica_a_alone() {
        let placement = Placement::of(&state(&[7], &[]));
        assert_eq!(placement.prometheus, BTreeMap::from([((Shard::FIRST, Replica::A), NodeId(7))]));
    }

    #[test]
    fn a_node_has_room_for_what_comes_together_when_another_is_lost() {
        let most = |n_nodes: u64, n_shards| {
            let ids: Vec<u64> = (1..=n_nodes).collect();
            most_on_one(&sharded(&ids, &[], n_shards))
        };
        assert_eq!([most(1, 1), most(3, 1), most(9, 1)], [1; 3]);
        assert_eq!([most(1, 2), most(2, 2), most(3, 2), most(4, 2), most(5, 2)], [2, 2, 2, 2, 1]);
        assert_eq!([most(3, 3), most(4, 3), most(7, 3)], [3, 2, 1]);
    }

    #[test]
    fn no_live_member_places_nothing() {
        assert!(Placement::of(&state(&[7], &[7])).prometheus.is_empty());
    }

    proptest! {
        /// With one shard nothing moves at all. Further shards move to even out the load.
        #[test]
        fn a_join_leaves_the_series_of_the_first_shard_in_place(
            ids in proptest::collection::btree_set(any::<u64>(), 2..8)
                .prop_map(Vec::from_iter).prop_shuffle(),
            n_founders in 1_usize..4,
            n_shards in 1_u16..9,
        ) {
            let placed = |n_members: usize| {
                let mut state = sharded(&ids[..n_members], &[], n_shards);
                for (order, id) in (1..).zip(ids[..n_members].iter().skip(n_founders)) {
                    state.members.get_mut(&NodeId(*id)).unwrap().join_order = Some(order);
                }
                Placement::of(&state)
            };
            for n_members in n_founders..ids.len() {
                let before = placed(n_members);
                let after = placed(n_members + 1);
                let stays = |((shard, _), node): (&(Shard, Replica), &NodeId)| after.has(*node, *shard).then_some(*shard);
                let kept: Vec<Shard> = before.prometheus.iter().filter_map(stays).collect();
                prop_assert!(kept.contains(&Shard::FIRST));
                if n_shards == 1 {
                    prop_assert_eq!(kept.len(), before.prometheus.len());
                }
            }
        }

        #[test]
        fn loss_of_one_node_never_moves_another_replica(
            ids in proptest::collection::btree_set(any::<u64>(), 3..8),
            pick in any::<proptest::sample::Index>(),
            n_shards in 1_u16..5,
        ) {
            let ids: Vec<u64> = ids.into_iter().collect();
            let lost = ids[pick.index(ids.len())];
            let before = Placement::of(&sharded(&ids, &[], n_shards)).prometheus;
            let after = Placement::of(&sharded(&ids, &[lost], n_shards));
            for shard in Shard::any().take(n_shards.into()) {
                let at = |replica| after.prometheus[&(shard, replica)];
                prop_assert_ne!(at(Replica::A), at(Replica::B));
            }
            prop_assert_eq!(after.prometheus.len(), 2 * usize::from(n_shards));
            for (which, node) in before {
                if node != NodeId(lost) {
                    prop_assert_eq!(after.prometheus[&which], node);
                }
            }
            prop_assert_eq!(after.on(NodeId(lost)).count(), 0);
        }

        #[test]
        fn shards_are_spread_evenly_and_another_one_moves_none(
            ids in proptest::collection::btree_set(any::<u64>(), 2..8),
            n_shards in 1_u16..5,
        ) {
            let ids: Vec<u64> = ids.into_iter().collect();
            let fewer = Placement::of(&sharded(&ids, &[], n_shards));
            let more = Placement::of(&sharded(&ids, &[], n_shards + 1));
            prop_assert!(fewer.prometheus.iter().all(|(which, at)| more.prometheus[which] == *at));
            let on_each: Vec<usize> = ids.iter().map(|id| fewer.on(NodeId(*id)).count()).collect();
            let most = on_each.iter().max().unwrap();
            let fewest = on_each.iter().min().unwrap();
            prop_assert!(most - fewest <= 1, "{:?}", on_each);
        }
    }
}
