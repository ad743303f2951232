//! One run: a cluster, its clients, the injected faults, and the verdict.

use super::{
    check::{self, Verdict, finals::Snapshot},
    client::{Client, seen},
    history::{End, Op},
    invariants::Invariants,
    nemesis::{self, Count},
    net::{HEALTHY, Net},
    node::Node,
    rejoin,
    rng::Rng,
    trace::Trace,
    world::World,
};
use crate::tests::{command, put_row};
use std::{
    collections::BTreeMap,
    path::Path,
    sync::{Arc, Mutex},
    time::Duration,
};
use tokio::time::{Instant, sleep};
use watchkeep_base::random;
use watchkeep_model::NodeId;

const N_CLIENTS: u32 = 4;
/// How long faults are injected.
const FAULT_PHASE: Duration = Duration::from_secs(6);
/// How long the healed cluster may take until every node serves again.
const RECOVERY: Duration = Duration::from_secs(15);

/// The parameters of a run.
#[derive(Debug, Clone, Copy)]
pub(super) struct Plan {
    pub(super) seed: u64,
    /// The disks acknowledge syncs without performing them.
    pub(super) disks_lie: bool,
}

/// The result of a run.
#[derive(Debug, Default)]
pub(super) struct Outcome {
    pub(super) violations: Vec<String>,
    pub(super) undecided: Vec<String>,
    pub(super) n_ops: usize,
    pub(super) n_answered: usize,
    pub(super) n_leaders: usize,
    pub(super) faults: BTreeMap<&'static str, u64>,
    /// The log of all events.
    pub(super) trace: Vec<String>,
}

/// Runs it on this thread, in simulated time.
pub(super) fn run(plan: Plan) -> Outcome {
    let _seeded = random::seeded(plan.seed);
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_time()
        .start_paused(true)
        .build()
        .unwrap();
    let memory = Path::new("/dev/shm");
    let dir = if memory.is_dir() { tempfile::tempdir_in(memory) } else { tempfile::tempdir() };
    runtime.block_on(simulate(plan, dir.unwrap().path()))
}

async fn simulate(plan: Plan, dir: &Path) -> Outcome {
    let trace = Trace::begin();
    let invariants = Invariants::new(trace.clone());
    let part = |n| Rng::part(plan.seed, n);
    let net = Net::new(part(1), trace.clone(), invariants.clone());
    let n_nodes: u64 = if part(2).chance(20) { 5 } else { 3 };
    let node = |n: u64| Node::new(NodeId(n * 11), dir, part(100 + n), plan.disks_lie);
    let world = Arc::new(World {
        trace,
        invariants,
        net,
        nodes: (1..=n_nodes).map(node).collect(),
        history: Mutex::default(),
        watched: Mutex::default(),
    });
    form(&world).await;
    let faults = inject_faults(&world, plan.seed).await;
    let shown = recover(&world).await;
    judge(&world, &shown, &faults)
}

/// Starts and initializes all nodes together, as cluster formation does.
async fn form(world: &World) {
    for node in &world.nodes {
        node.start(world).await;
    }
    let ids = world.ids();
    for node in &world.nodes {
        node.incarnation().unwrap().store.initialize(ids.clone()).await.unwrap();
    }
}

async fn inject_faults(world: &Arc<World>, seed: u64) -> Count {
    let part = |n| Rng::part(seed, n);
    let until = Instant::now() + FAULT_PHASE;
    let faults = Count::default();
    let clients = (0..N_CLIENTS).map(|id| {
        tokio::spawn(Client::new(id, world.clone(), part(10 + u64::from(id))).run(until))
    });
    let clients: Vec<_> = clients.collect();
    let all = [
        tokio::spawn(nemesis::node_faults(world.clone(), part(3), until, faults.clone())),
        tokio::spawn(nemesis::node_faults(world.clone(), part(4), until, faults.clone())),
        tokio::spawn(nemesis::network_faults(world.clone(), part(5), until, faults.clone())),
        tokio::spawn(nemesis::network_faults(world.clone(), part(6), until, faults.clone())),
        // The members admit no rejoin during another change of voters.
        match part(8).chance(25) {
            true => {
                tokio::spawn(rejoin::damage_nodes(world.clone(), part(7), until, faults.clone()))
            }
            false => tokio::spawn(nemesis::membership_changes(
                world.clone(),
                part(7),
                until,
                faults.clone(),
            )),
        },
    ];
    for task in clients.into_iter().chain(all) {
        task.await.unwrap();
    }
    faults
}

/// Ends all faults. Every node must then accept writes and show the same state.
async fn recover(world: &World) -> Vec<Snapshot> {
    world.trace.note(format_args!("all is mended"));
    world.net.set_conditions(HEALTHY);
    let until = Instant::now() + RECOVERY;
    if !nemesis::restore_voters(world, until).await {
        world.invariants.violated("the membership is not mended in time".to_owned());
    }
    let mut last = 0;
    for node in &world.nodes {
        let incarnation = node.incarnation().unwrap();
        match incarnation.store.write(command_of(node.id()), RECOVERY).await {
            Ok(written) => last = written.index,
            Err(error) => {
                world.invariants.violated(format!("node {} is not served: {error}", node.id()))
            }
        }
    }
    let mut shown = Vec::new();
    for node in &world.nodes {
        let store = &node.incarnation().unwrap().store;
        if !store.wait_applied(last, RECOVERY).await {
            world.invariants.violated(format!("node {} does not catch up", node.id()));
        }
        let keys = (0..3).map(|n| format!("k{n}"));
        shown.push(keys.filter_map(|key| Some((key.clone(), seen(store, &key)?))).collect());
    }
    // Let the watcher tasks receive their events.
    sleep(Duration::from_millis(100)).await;
    shown
}

fn command_of(node: NodeId) -> crate::command::Command {
    let request = u128::from(node.0);
    crate::command::Command { request, ..command(vec![put_row("last", b"v")]) }
}

fn judge(world: &World, shown: &[Snapshot], faults: &Count) -> Outcome {
    let history = world.history.lock().unwrap();
    let mut verdict = check::operations(&history);
    verdict.add(check::finals::check(&history, shown));
    for watched in world.watched.lock().unwrap().iter() {
        verdict.add(check_watcher(&history, &watched.lock().unwrap()));
    }
    verdict.violations.extend(world.invariants.violations());
    let Verdict { violations, undecided } = verdict;
    Outcome {
        violations,
        undecided,
        n_ops: history.len(),
        n_answered: history.iter().filter(|op| op.end == End::Ok).count(),
        n_leaders: world.invariants.n_leaders(),
        faults: faults.lock().unwrap().clone(),
        trace: world.trace.lines(),
    }
}

/// A watcher must have received every change up to the last one it saw.
fn check_watcher(history: &[Op], watched: &check::watch::Watched) -> Verdict {
    let upto = watched.heard.last().map_or(0, |heard| heard.upto);
    let until_then: Vec<Op> = history
        .iter()
        .filter(|op| op.acknowledged().is_some_and(|(_, at)| at <= upto))
        .cloned()
        .collect();
    check::watch::check(&until_then, watched)
}
