//! The pending and firing alerts of all replicas at one moment, and how far each replica is trusted. Pure.

use super::observed::{SeenAlert, State, merge};
use crate::prometheus::Replica;
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_model::{NodeId, UnixMs, fingerprint::Fingerprint};

/// How long a gap in a replica's data can affect its rules. After that it is trusted even against its partner.
pub(super) const LOOKBACK_MS: u64 = 300_000;

/// By fingerprint.
pub type Alerts = BTreeMap<Fingerprint, SeenAlert>;

/// How much of the site the replicas that have caught up can see, from worst to best.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Coverage {
    /// No replica of some shard responds.
    Missing,
    /// Some shard has only replicas that are catching up.
    CatchingUp,
    /// Every shard has a replica that has caught up.
    Complete,
    /// Every replica responds, and is trusted with everything.
    Steady,
}

/// When each replica was last seen down or catching up. The leader keeps it between rounds.
#[derive(Debug, Default)]
pub struct Gaps(BTreeMap<(NodeId, &'static str), UnixMs>);

impl Gaps {
    fn end(&self, replica: &Replica) -> Option<UnixMs> {
        self.0.get(&(replica.node, replica.component)).copied()
    }
}

#[derive(Debug, Clone, PartialEq)]
pub struct Snapshot {
    /// When the replicas were queried.
    pub at: UnixMs,
    pub coverage: Coverage,
    /// The replicas that responded and have caught up.
    pub replicas: Vec<Replica>,
    /// Their pending and firing alerts.
    pub alerts: Alerts,
    /// Fired only by replicas that are catching up, or since before the end of a gap that their twin does not have.
    pub doubtful: BTreeSet<Fingerprint>,
}

impl Snapshot {
    /// `shards` are the components that scrape. A response of `None` is from a replica that is down.
    #[must_use]
    pub fn new(
        at: UnixMs,
        shards: &[&str],
        responses: Vec<(Replica, Option<Alerts>)>,
        gaps: &mut Gaps,
    ) -> Self {
        let mut replicas = Vec::new();
        let mut responding = BTreeSet::new();
        gaps.0.retain(|_, end| at.since(*end) < LOOKBACK_MS);
        for (replica, alerts) in &responses {
            responding.extend(alerts.as_ref().map(|_| replica.component));
            if alerts.is_some() && replica.has_caught_up {
                replicas.push(*replica);
            } else {
                gaps.0.insert((replica.node, replica.component), at);
            }
        }
        let is_covered = |shard: &&str| replicas.iter().any(|it| it.component == *shard);
        let coverage = match shards.iter().all(is_covered) {
            true if gaps.0.is_empty() => Coverage::Steady,
            true => Coverage::Complete,
            false if shards.iter().all(|it| responding.contains(it)) => Coverage::CatchingUp,
            false => Coverage::Missing,
        };

        let mut alerts = Alerts::new();
        let mut trusted = BTreeSet::new();
        let mut doubtful = BTreeSet::new();
        for (replica, response) in responses {
            let gap = gaps.end(&replica);
            // A rule that looks back can fire because of a gap in the data. A twin with an older gap, or none, knows better.
            let has_older_gap =
                |twin: &Replica| twin.component == replica.component && gaps.end(twin) < gap;
            let doubted_until = gap.filter(|_| replicas.iter().any(has_older_gap));
            for (fingerprint, alert) in response.unwrap_or_default() {
                if alert.state == State::Firing {
                    let is_trusted = replica.has_caught_up && Some(alert.active_at) > doubted_until;
                    if is_trusted { &mut trusted } else { &mut doubtful }.insert(fingerprint);
                }
                if replica.has_caught_up {
                    merge(&mut alerts, fingerprint, alert);
                }
            }
        }
        Self { at, coverage, replicas, alerts, doubtful: &doubtful - &trusted }
    }

    /// The state in which `alert`, one of [`Self::alerts`], enters the table.
    pub(super) fn state(&self, fingerprint: Fingerprint, alert: &SeenAlert) -> State {
        if self.doubtful.contains(&fingerprint) { State::Pending } else { alert.state }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const X: Fingerprint = Fingerprint(7);

    /// A node, its shard, whether it has caught up, and its response: since which second it fires `X`.
    type Response = (u64, &'static str, bool, Option<Option<u64>>);

    fn take(second: u64, gaps: &mut Gaps, responses: &[Response]) -> Snapshot {
        let alert = |since: u64| SeenAlert {
            is_kept: false,
            labels: BTreeMap::new(),
            annotations: BTreeMap::new(),
            state: State::Firing,
            active_at: UnixMs(since * 1_000),
            value: None,
        };
        let response = |&(node, component, has_caught_up, fires): &Response| {
            let replica =
                Replica { node: NodeId(node), component, ready_since: None, has_caught_up };
            (replica, fires.map(|since| since.map(|it| (X, alert(it))).into_iter().collect()))
        };
        let shards: BTreeSet<&str> = responses.iter().map(|it| it.1).collect();
        let shards: Vec<&str> = shards.into_iter().collect();
        Snapshot::new(
            UnixMs(second * 1_000),
            &shards,
            responses.iter().map(response).collect(),
            gaps,
        )
    }

    #[test]
    fn coverage_is_that_of_the_worst_shard() {
        let coverage = |second: [Response; 2]| {
            let all = [&[(1, "a", true, Some(None))], &second[..]].concat();
            take(100, &mut Gaps::default(), &all).coverage
        };
        let ready = (2, "b", true, Some(None));
        let fresh = (3, "b", false, Some(None));
        let down = (4, "b", true, None);
        assert_eq!(coverage([ready, (3, "b", true, Some(None))]), Coverage::Steady);
        assert_eq!(coverage([ready, down]), Coverage::Complete);
        assert_eq!(coverage([fresh, down]), Coverage::CatchingUp);
        assert_eq!(coverage([down, down]), Coverage::Missing);
        let nobody = Snapshot::new(UnixMs(0), &["a"], Vec::new(), &mut Gaps::default());
        assert_eq!(nobody.coverage, Coverage::Missing, "a shard whose nodes were never heard of");
    }

    #[test]
    fn what_began_in_the_gap_of_one_replica_needs_its_twin_for_five_minutes() {
        let mut gaps = Gaps::default();
        let mut is_doubtful = |second, twin, has_caught_up, since| {
            let responses = [(1, "a", true, twin), (2, "a", has_caught_up, Some(Some(since)))];
            take(second, &mut gaps, &responses).doubtful.contains(&X)
        };
        assert!(is_doubtful(100, Some(None), false, 90), "it is catching up");
        assert!(is_doubtful(110, Some(None), true, 90), "its rule may look back on the gap");
        assert!(!is_doubtful(120, Some(Some(115)), true, 90), "the twin agrees");
        assert!(!is_doubtful(130, Some(None), true, 125), "it began after the gap");
        assert!(!is_doubtful(400, Some(None), true, 90), "the gap is out of view");
    }

    #[test]
    fn a_replica_without_a_twin_is_trusted_once_it_has_caught_up() {
        let mut gaps = Gaps::default();
        let fresh = take(100, &mut gaps, &[(1, "a", false, Some(Some(90))), (2, "a", true, None)]);
        assert!(fresh.doubtful.contains(&X) && fresh.alerts.is_empty());
        let ready = take(110, &mut gaps, &[(1, "a", true, Some(Some(90))), (2, "a", true, None)]);
        assert!(ready.doubtful.is_empty() && ready.alerts.contains_key(&X));
    }
}
