//! A node loses its files, with its vote and all that it has acknowledged, and rejoins under a new id. These are the
//! steps that `membership` takes on the store, amid all other faults.

use super::{
    disk::End,
    nemesis::{Count, count},
    rng::Rng,
    world::World,
};
use crate::{Store, VoterChange};
use std::{sync::Arc, time::Duration};
use tokio::time::{Instant, sleep, timeout};
use watchkeep_model::NodeId;

pub(super) const FAULT: &str = "rejoin";
const ATTEMPT: Duration = Duration::from_secs(1);
/// All other faults have ended long before.
const PATIENCE: Duration = Duration::from_mins(1);

/// One node at a time.
pub(super) async fn damage_nodes(world: Arc<World>, mut rng: Rng, until: Instant, counts: Count) {
    while Instant::now() < until {
        sleep(rng.millis(100..1500)).await;
        let node = &world.nodes[rng.index(world.nodes.len())];
        let Some(incarnation) = node.incarnation().filter(|_| is_settled(&world)) else { continue };
        count(&counts, FAULT);
        let old = node.id();
        assert!(node.end(&world, incarnation.n, End::PowerCut));
        let rejoin = async {
            while leader(&world).await.barrier(ATTEMPT).await.is_err() {}
            node.set_files_aside();
            node.start(&world).await;
            while timeout(ATTEMPT, is_swapped(&leader(&world).await, old, node.id())).await
                != Ok(true)
            {}
        };
        timeout(PATIENCE, rejoin).await.expect("the node rejoins");
    }
}

/// Whether every node knows that all are voters. Before that, the loss of one can be the loss of a majority.
fn is_settled(world: &World) -> bool {
    let mut memberships =
        world.nodes.iter().map(|it| it.incarnation().map(|it| it.store.membership()));
    memberships.all(|it| {
        it.is_some_and(|it| !it.joint && world.ids().iter().all(|id| it.voters.contains(id)))
    })
}

async fn leader(world: &World) -> Store {
    loop {
        sleep(Duration::from_millis(100)).await;
        if let Some((_, incarnation)) = world.leader() {
            return incarnation.store.clone();
        }
    }
}

/// Takes the next step. One that fails is repeated by the next leader.
async fn is_swapped(leader: &Store, old: NodeId, new: NodeId) -> bool {
    let membership = leader.membership();
    let _ = if membership.joint {
        leader.change_voters(&membership, &VoterChange::default()).await
    } else if membership.voters.contains(&new) {
        return leader.barrier(ATTEMPT).await.is_ok();
    } else if membership.learners.contains(&new) {
        leader
            .change_voters(&membership, &VoterChange { add: [new].into(), remove: [old].into() })
            .await
    } else {
        leader.add_learner(new).await
    };
    false
}
