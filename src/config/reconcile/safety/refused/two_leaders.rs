//! A refused change is undone exactly once, also if the leader changes meanwhile. Three stores run on an in-memory
//! network. The nodes' statuses still show the refusal after the undo, which is the hardest case for the next leader.

use super::*;
use crate::{checker::Checkers, safety::Fleet};
use bytes::Bytes;
use futures_util::future::BoxFuture;
use serde_json::{Value, json};
use tokio::{sync::watch, time::timeout};
use watchkeep_admission::{Admission, CheckFailure, Checker};
use watchkeep_base::http_client::RequestError;
use watchkeep_model::{
    Kind, UnixMs,
    label::Labels,
    observed::{NodeStatus, RefusedBy},
    shard::Shard,
};
use watchkeep_render::{Placement, fixture};
use watchkeep_store::{
    Store,
    command::{Change as Write, Command, Space},
    testing::{MemoryNetwork, PATIENCE, member},
};
use watchkeep_supervise::Runner;

const IDS: [NodeId; 3] = [NodeId(1), NodeId(2), NodeId(3)];

/// Nodes whose statuses never change.
struct FixedStatuses(Vec<NodeStatus>);

impl Fleet for FixedStatuses {
    fn nodes(&self) -> Vec<NodeObservation> {
        self.0.iter().map(|status| NodeObservation { status: status.clone(), age_ms: 1 }).collect()
    }

    fn changed(&self) -> watch::Receiver<u64> {
        watch::channel(0).1
    }

    fn get(&self, _: NodeId, _: Shard, path: String) -> BoxFuture<'_, Result<Bytes, RequestError>> {
        Box::pin(async move { Err(RequestError::new(path)) })
    }
}

/// A checker that accepts everything, but blocks while `held` is set.
struct Gate {
    node: NodeId,
    held: watch::Sender<bool>,
    /// Set once a check has started.
    reached: watch::Sender<bool>,
}

impl Gate {
    fn new(node: NodeId) -> Arc<Self> {
        Arc::new(Self { node, held: watch::channel(false).0, reached: watch::channel(false).0 })
    }
}

impl Checker for Gate {
    fn node_facts(&self) -> Option<(NodeId, NodeFacts)> {
        Some((self.node, fixture::facts()))
    }

    fn check<'a>(&'a self, _: &'a Component) -> BoxFuture<'a, Result<(), CheckFailure>> {
        Box::pin(async move {
            self.reached.send_replace(true);
            let _ = self.held.subscribe().wait_for(|held| !held).await;
            Ok(())
        })
    }
}

struct Node {
    safety: Safety,
    gate: Arc<Gate>,
}

impl Node {
    /// One round of [`watch`]. Returns whether something was undone.
    async fn round(&self) -> bool {
        let mut settled = BTreeSet::new();
        for case in cases(self.safety.fleet.nodes()) {
            if case.judge(&self.safety, &mut settled).await {
                return true;
            }
        }
        false
    }
}

struct Cluster {
    _dir: tempfile::TempDir,
    network: MemoryNetwork,
    nodes: Vec<Arc<Node>>,
    good: Value,
}

async fn write(store: &Store, actor: &str, changes: Vec<Write>) -> u64 {
    let command = Command {
        request: super::super::random(),
        actor: actor.into(),
        why: String::new(),
        at: now(),
        preconditions: Vec::new(),
        changes,
    };
    store.write(command, PATIENCE).await.unwrap().index
}

fn put(kind: Kind, name: &str, spec: Value) -> Write {
    Write::Put { kind, name: name.parse().unwrap(), labels: Labels::new(), spec }
}

fn shop_changes() -> Vec<Write> {
    let members = fixture::cluster(3).members;
    let members = members.values().map(|member| {
        let row = serde_json::to_vec(member).unwrap();
        Write::PutRow(Space::Member, member.id.to_string().into(), row.into())
    });
    let objects = fixture::shop_resources();
    members.chain(objects.into_iter().map(|(kind, name, spec)| put(kind, name, spec))).collect()
}

/// The status of a node that runs revision `good` and refuses revision `bad`.
fn refusing(node: NodeId, good: u64, bad: u64) -> NodeStatus {
    let config = ConfigStatus {
        component: "prometheus".into(),
        rendered_index: bad,
        live_index: good,
        live_hash: String::new(),
        refused: Some("unable to load specified CA cert /etc/shop-ca.pem: no such file".into()),
        refusal: Some(ConfigRefusal { by: RefusedBy::Program, since_index: bad, since: UnixMs(1) }),
        caught_up: None,
        failed_build: None,
    };
    NodeStatus {
        id: node,
        version: String::new(),
        commit: None,
        level: 1,
        pid: 1,
        started: UnixMs(1),
        at: UnixMs(1),
        applied_index: bad,
        state_hashes: Vec::new(),
        components: Vec::new(),
        configs: vec![config],
        faults: Vec::new(),
        unreached: Vec::new(),
        downloads: Default::default(),
    }
}

impl Cluster {
    /// Three nodes, of which one refuses the newest change.
    async fn refusing() -> Self {
        let dir = tempfile::tempdir().unwrap();
        let network = MemoryNetwork::default();
        let mut stores = Vec::new();
        for id in IDS {
            stores.push(member(dir.path(), id, &network).await);
        }
        let all = stores.iter().map(|store| store.initialize(IDS.to_vec()));
        for initialized in futures_util::future::join_all(all).await {
            initialized.unwrap();
        }
        let good = write(&stores[0], "ann", shop_changes()).await;
        let spec = json!({"tls_config": {"ca_file": "/etc/shop-ca.pem"}});
        let bad = write(&stores[0], "bob", vec![put(Kind::ScrapeJob, "web", spec)]).await;
        let prometheus_node = Placement::of(&stores[0].state()).prometheus.into_values().next();
        let fleet = Arc::new(FixedStatuses(vec![refusing(prometheus_node.unwrap(), good, bad)]));
        let mut nodes = Vec::new();
        for (store, id) in stores.into_iter().zip(IDS) {
            assert!(store.wait_applied(bad, PATIENCE).await);
            let gate = Gate::new(id);
            let (_, facts) = watch::channel(Some(Arc::new(fixture::facts())));
            let safety = Safety {
                admission: Admission::new(store.clone(), gate.clone()),
                checkers: Checkers::new(Runner::default(), id, facts),
                store,
                fleet: fleet.clone(),
            };
            nodes.push(Arc::new(Node { safety, gate }));
        }
        let shop = fixture::shop_resources();
        let good = shop.into_iter().find(|it| (it.0, it.1) == (Kind::ScrapeJob, "web")).unwrap().2;
        Self { _dir: dir, network, nodes, good }
    }

    /// Waits until a node other than `except` leads.
    async fn leader(&self, except: Option<NodeId>) -> Arc<Node> {
        let others = self.nodes.iter().filter(|node| Some(node.gate.node) != except);
        let leads = others.map(|node| {
            Box::pin(async move {
                let mut raft = node.safety.store.raft();
                raft.wait_for(|status| status.is_leader).await.unwrap();
                node.clone()
            })
        });
        timeout(PATIENCE, futures_util::future::select_all(leads)).await.expect("a leader").0
    }

    /// Asserts that every node has the good object again, by exactly one undo, and undoes nothing more.
    async fn assert_undone_once(&self) {
        for node in &self.nodes {
            let store = &node.safety.store;
            store.barrier(PATIENCE).await.unwrap();
            assert!(!node.round().await, "undone again");
        }
        for node in &self.nodes {
            let store = &node.safety.store;
            store.barrier(PATIENCE).await.unwrap();
            let history = store.history_since(Revision(0)).unwrap();
            let undos: Vec<_> = history.iter().filter(|it| it.actor == UNDO_ACTOR).collect();
            assert_eq!(undos.len(), 1, "{undos:?}");
            assert!(undos[0].why.contains("by bob undone"), "{}", undos[0].why);
            let state = store.state();
            assert_eq!(*state.get(Kind::ScrapeJob, "web").unwrap().spec, self.good);
        }
    }

    async fn close(self) {
        for node in &self.nodes {
            node.safety.store.close().await.unwrap();
        }
    }
}

/// Starts an undo on the leader, which blocks before its write until the gate is opened.
async fn start_blocked_undo(leader: &Arc<Node>) -> tokio::task::JoinHandle<bool> {
    leader.gate.held.send_replace(true);
    let undoing = tokio::spawn({
        let leader = leader.clone();
        async move { leader.round().await }
    });
    let mut reached = leader.gate.reached.subscribe();
    timeout(PATIENCE, reached.wait_for(|reached| *reached)).await.expect("an undo").unwrap();
    undoing
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_leader_that_is_replaced_in_the_middle_of_an_undo_finds_it_done() {
    let cluster = Cluster::refusing().await;
    let old = cluster.leader(None).await;
    let undoing = start_blocked_undo(&old).await;
    old.safety.store.hand_over(PATIENCE).await.unwrap();
    let new = cluster.leader(Some(old.gate.node)).await;
    assert!(new.round().await, "the new leader comes to the same verdict");
    old.gate.held.send_replace(false);
    assert!(!undoing.await.unwrap(), "the old one has nothing left to undo");
    cluster.assert_undone_once().await;
    cluster.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_leader_that_is_cut_off_in_the_middle_of_an_undo_does_not_do_it_later() {
    let cluster = Cluster::refusing().await;
    let old = cluster.leader(None).await;
    let undoing = start_blocked_undo(&old).await;
    let others: Vec<NodeId> = IDS.into_iter().filter(|id| *id != old.gate.node).collect();
    cluster.network.isolate(old.gate.node, &others);
    let new = cluster.leader(Some(old.gate.node)).await;
    assert!(new.round().await, "the new leader comes to the same verdict");
    old.gate.held.send_replace(false);
    cluster.network.heal();
    assert!(!undoing.await.unwrap(), "the old one has nothing left to undo");
    cluster.assert_undone_once().await;
    cluster.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nodes_that_all_act_as_leader_undo_a_change_once() {
    let cluster = Cluster::refusing().await;
    let rounds = cluster.nodes.iter().map(|node| node.round());
    let undone = futures_util::future::join_all(rounds).await;
    assert_eq!(undone.into_iter().filter(|undone| *undone).count(), 1);
    cluster.assert_undone_once().await;
    cluster.close().await;
}

#[tokio::test]
async fn a_refusal_is_never_blamed_on_the_deletion_of_a_rule_group() {
    let dir = tempfile::tempdir().unwrap();
    let store = watchkeep_store::testing::single(dir.path()).await;
    let start = write(&store, "ann", shop_changes()).await;
    let blamed = |good, bad| {
        let state = store.state();
        let node = Placement::of(&state).prometheus.into_values().next().unwrap();
        let mut config = refusing(node, good, bad).configs.remove(0);
        config.refused = Some("the reload has failed".into());
        let entries = store.history_since(Revision(good)).unwrap();
        to_blame(&state, entries, &config, Revision(bad), node, &fixture::facts())
            .map(|it| it.revision)
    };
    let group = json!({"rules": [{"alert": "Harmful", "expr": "orders > 0"}]});
    let added = write(&store, "bob", vec![put(Kind::RuleGroup, "harmful", group)]).await;
    assert_eq!(blamed(start, added), Some(Revision(added)));
    let key = store.state().get(Kind::RuleGroup, "harmful").unwrap().key();
    let deleted = write(&store, "bob", vec![Write::Delete(key)]).await;
    assert_eq!(blamed(added, deleted), None);
    store.close().await.unwrap();
}
