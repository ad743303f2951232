//! What the Prometheus replicas fire now, each by itself. An Alertmanager cannot say it: it holds
//! one state an alert, that of the replica it heard last.

use super::{absence::Whereabouts, replicas::says_unsettled};
use bytes::Bytes;
use futures_util::future::{BoxFuture, join_all};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::{Duration, Instant},
};
use tokio::sync::Mutex;
use watchkeep_channel::alert::Fingerprint;
use watchkeep_model::{NodeId, UnixMs, cluster::DeclaredState};
use watchkeep_observe::{
    prometheus::{Prometheus, QueryRequest, Replica},
    rules::{
        State,
        observed::{self, ExternalLabels},
    },
};
use watchkeep_render::Placement;

/// A replica that takes longer has no say.
const PATIENCE: Duration = Duration::from_secs(2);
/// Prometheus drops it from what it sends to Alertmanager.
const DROPPED: &str = "replica";

/// Since when each alert has been active, by replica. Only those that answered.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ReplicaAlerts {
    /// By node.
    pub replicas: BTreeMap<NodeId, Fires>,
    /// Alerts whose condition holds on some replica, but not yet for their `for`; the earliest start.
    pub pending: Fires,
    /// Replicas that have just started or were cut off, and have not caught up: what they fire may be
    /// wrong, and what they do not fire may be so all the same.
    pub unsettled: BTreeSet<NodeId>,
    /// For some of the targets no replica has responded that has caught up.
    pub is_blind: bool,
}

/// Since when each alert has been active.
type Fires = BTreeMap<Fingerprint, UnixMs>;

impl ReplicaAlerts {
    /// Whether its condition has held on any replica since before `end`. A replica that has lost its history is
    /// pending for an alert that has fired all along.
    #[must_use]
    pub fn goes_on(&self, alert: Fingerprint, end: UnixMs) -> bool {
        let mut active = self.replicas.values().chain([&self.pending]);
        active.any(|alerts| alerts.get(&alert).is_some_and(|since| *since <= end))
    }

    /// Whether any replica fires it.
    #[must_use]
    pub fn fires(&self, alert: Fingerprint) -> bool {
        self.replicas.values().any(|fires| fires.contains_key(&alert))
    }

    /// Whether a replica fires it that has caught up.
    #[must_use]
    pub fn settled_fires(&self, alert: Fingerprint) -> bool {
        self.replicas
            .iter()
            .any(|(of, fires)| !self.unsettled.contains(of) && fires.contains_key(&alert))
    }

    /// Whether a replica fires it whose word counts, other than that of `node`.
    #[must_use]
    pub fn confirmed(&self, alert: Fingerprint, node: NodeId) -> bool {
        let counts = |of: &NodeId| *of != node && !self.unsettled.contains(of);
        self.replicas.iter().any(|(of, fires)| counts(of) && fires.contains_key(&alert))
    }
}

/// Whether some shard has no replica that responds and has caught up. A shard that is not `known` has never run, and
/// is not missed.
fn is_blind(
    placement: &Placement,
    known: &BTreeSet<String>,
    replicas: &BTreeMap<NodeId, Fires>,
    unsettled: &BTreeSet<NodeId>,
) -> bool {
    let mut sees = BTreeMap::new();
    for ((shard, _), node) in &placement.prometheus {
        let responds = replicas.contains_key(node);
        if responds || known.contains(shard.prometheus()) {
            *sees.entry(shard).or_insert(false) |= responds && !unsettled.contains(node);
        }
    }
    sees.into_values().any(|sees| !sees)
}

/// Looks at the replicas; whoever asks while one looks shares the next look.
pub(crate) struct ReplicaSource {
    node: NodeId,
    prometheus: Arc<dyn Prometheus>,
    whereabouts: Arc<Whereabouts>,
    latest: Mutex<Option<(Instant, Arc<ReplicaAlerts>)>>,
}

impl ReplicaSource {
    /// `whereabouts` are those of this `node`.
    pub(crate) fn new(
        node: NodeId,
        prometheus: Arc<dyn Prometheus>,
        whereabouts: Arc<Whereabouts>,
    ) -> Self {
        Self { node, prometheus, whereabouts, latest: Mutex::default() }
    }

    /// What they fire at a moment after this call. `known` is [`crate::heartbeat::known`].
    pub(crate) async fn look(
        &self,
        state: &DeclaredState,
        known: &BTreeSet<String>,
    ) -> Arc<ReplicaAlerts> {
        let asked = Instant::now();
        let mut latest = self.latest.lock().await;
        if let Some((begun, sight)) = &*latest
            && *begun >= asked
        {
            return sight.clone();
        }
        let begun = Instant::now();
        let external = ExternalLabels::of(state);
        let all = self.prometheus.replicas();
        let ready: Vec<_> = all.iter().filter(|it| it.ready_since.is_some()).copied().collect();
        // Right after its start a node knows of none that it is ready.
        let asked = if ready.is_empty() { all } else { ready };
        let looks = asked.into_iter().map(|replica| self.one(replica, &external));
        let mut replicas = BTreeMap::new();
        let (mut pending, mut unsettled) = (Fires::new(), BTreeSet::new());
        for look in join_all(looks).await.into_iter().flatten() {
            for (alert, since) in look.pending {
                let earliest = pending.entry(alert).or_insert(since);
                *earliest = since.min(*earliest);
            }
            if look.unsettled {
                unsettled.insert(look.node);
            }
            replicas.insert(look.node, look.fires);
        }
        if replicas.contains_key(&self.node) && self.whereabouts.are_unsettled(state) {
            unsettled.insert(self.node);
        }
        let is_blind = is_blind(&Placement::of(state), known, &replicas, &unsettled);
        let sight = Arc::new(ReplicaAlerts { replicas, pending, unsettled, is_blind });
        *latest = Some((begun, sight.clone()));
        sight
    }

    async fn one(&self, replica: Replica, external: &ExternalLabels) -> Option<ReplicaResponse> {
        let alone =
            Alone { prometheus: &*self.prometheus, replica, unsettled: AtomicBool::default() };
        let (seen, answered) = observed::alerts(&alone, external, PATIENCE).await;
        let (node, mut fires, mut pending) = (replica.node, Fires::new(), Fires::new());
        for mut alert in seen.into_values() {
            alert.labels.remove(DROPPED);
            let alerts = if alert.state == State::Firing { &mut fires } else { &mut pending };
            alerts.insert(Fingerprint::of(&alert.labels), alert.active_at);
        }
        let unsettled = alone.unsettled.into_inner();
        answered.contains(&node).then_some(ReplicaResponse { node, fires, pending, unsettled })
    }
}

/// What one replica said.
struct ReplicaResponse {
    node: NodeId,
    fires: Fires,
    pending: Fires,
    unsettled: bool,
}

/// One replica as if there were no other.
struct Alone<'a> {
    prometheus: &'a dyn Prometheus,
    replica: Replica,
    /// Its node says that it has just come back.
    unsettled: AtomicBool,
}

impl Prometheus for Alone<'_> {
    fn replicas(&self) -> Vec<Replica> {
        vec![self.replica]
    }

    fn ask(
        &self,
        replica: Replica,
        question: &QueryRequest,
    ) -> BoxFuture<'_, Result<(u16, Bytes), String>> {
        let asked = self.prometheus.ask(replica, question);
        Box::pin(async move {
            let answer = asked.await;
            if let Ok((_, body)) = &answer {
                self.unsettled.store(says_unsettled(body), Ordering::Relaxed);
            }
            answer
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::episodes::{absence::Absence, replicas::unsettled};
    use serde_json::json;
    use watchkeep_model::{fixture::Declared, shard::Shard};
    use watchkeep_observe::prometheus::testing::Scripted;
    use watchkeep_render::Replica as Twin;

    #[tokio::test]
    async fn each_replica_speaks_for_itself_and_one_that_is_down_says_nothing() {
        let prometheus = Scripted::new(&[1, 2, 3], |node, _| {
            let alert = |name: &str, state: &str| {
                json!({"labels": {"alertname": name, "replica": "b"}, "state": state,
                       "activeAt": "1970-01-01T00:00:10Z", "value": "1"})
            };
            let alerts = match node {
                1 => vec![alert("X", "firing"), alert("Y", "pending")],
                2 => vec![],
                _ => return Err("down".to_owned()),
            };
            Ok((200, json!({"status": "success", "data": {"alerts": alerts}}).to_string()))
        });
        let looker = ReplicaSource::new(NodeId(1), Arc::new(prometheus), Arc::default());
        let state = Declared::new().state();
        let sight = looker.look(&state, &BTreeSet::new()).await;
        let fingerprint = |name: &str| {
            let cluster = ("cluster".to_owned(), state.meta.name.clone());
            Fingerprint::of(&[("alertname".to_owned(), name.to_owned()), cluster].into())
        };
        let (x, y) = (fingerprint("X"), fingerprint("Y"));
        assert_eq!(sight.replicas.keys().copied().collect::<Vec<_>>(), [NodeId(1), NodeId(2)]);
        assert!(sight.fires(x) && !sight.fires(y));
        assert!(sight.goes_on(x, UnixMs(10_000)) && !sight.goes_on(x, UnixMs(9_999)));
        assert!(sight.goes_on(y, UnixMs(10_000)), "pending since before the end");
        assert!(sight.confirmed(x, NodeId(2)) && !sight.confirmed(x, NodeId(1)));
        assert_eq!(sight.unsettled, BTreeSet::new());
    }

    #[tokio::test]
    async fn a_node_says_itself_that_it_has_just_come_back() {
        let prometheus = Scripted::new(&[1, 2, 3], |node, _| {
            let said = json!({"status": "success", "data": {"alerts": []}}).to_string();
            let said = if node == 2 { unsettled(said.into()) } else { said.into() };
            Ok((200, String::from_utf8(said.into()).unwrap()))
        });
        let whereabouts = Arc::new(Whereabouts::default());
        whereabouts.set(Absence::Away { since: UnixMs(0) });
        let looker = ReplicaSource::new(NodeId(3), Arc::new(prometheus), whereabouts);
        let sight = looker.look(&Declared::new().state(), &BTreeSet::new()).await;
        assert_eq!(sight.unsettled, [NodeId(2), NodeId(3)].into());
    }

    #[test]
    fn blind_is_who_has_none_but_unsettled_replicas_for_a_part_of_the_targets() {
        let nodes = |nodes: &[u64]| nodes.iter().copied().map(NodeId).collect::<BTreeSet<_>>();
        let shards: Vec<_> = Shard::any().take(2).collect();
        let two = [
            ((shards[0], Twin::A), NodeId(1)),
            ((shards[0], Twin::B), NodeId(2)),
            ((shards[1], Twin::A), NodeId(2)),
            ((shards[1], Twin::B), NodeId(3)),
        ];
        let placement = Placement { prometheus: two.into() };
        let known = shards.iter().map(|shard| shard.prometheus().to_owned()).collect();
        let blind = |answered: &[u64], unsettled: &[u64]| {
            let replicas = nodes(answered).into_iter().map(|node| (node, Fires::new())).collect();
            is_blind(&placement, &known, &replicas, &nodes(unsettled))
        };
        assert!(!blind(&[1, 2, 3], &[]) && !blind(&[1, 2, 3], &[2]));
        assert!(blind(&[1, 2, 3], &[2, 3]), "the second part");
        assert!(blind(&[1, 2], &[2]), "the second part: its other replica is down");
        assert!(!blind(&[2], &[]), "one replica of each part is enough");
        assert!(blind(&[1], &[]) && blind(&[], &[]), "all replicas of a part are down");
        let nobody = (BTreeSet::new(), BTreeMap::new(), BTreeSet::new());
        assert!(!is_blind(&placement, &nobody.0, &nobody.1, &nobody.2), "none has ever run");
    }
}
