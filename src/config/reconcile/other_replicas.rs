//! Decides when a replica may restart: while the other replicas can cover for it, and not into a
//! version that one of them failed to start. The wait for a missing replica is limited, so that a dead
//! machine does not block every change.

use super::safety::{Fleet, MAX_STATUS_AGE_MS, NodeObservation};
use std::{sync::Arc, time::Duration};
use tokio::time::{Instant, sleep};
use watchkeep_model::{
    NodeId,
    cluster::DeclaredState,
    observed::{NodeStatus, ProcessState},
};
use watchkeep_store::Store;

/// For a replica that is starting: the log of a large Prometheus takes minutes to replay.
const STARTING_TIMEOUT: Duration = Duration::from_mins(15);
/// For one that is down, or whose node is.
const DOWN_TIMEOUT: Duration = Duration::from_mins(3);
/// For the first status of a node after this one has started.
const FIRST_STATUS_TIMEOUT: Duration = Duration::from_secs(10);
/// Needed because a node that goes silent causes no event.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// Whether a replica may go down now.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Verdict {
    Go,
    /// That node's replica is missing; wait at most this long.
    Wait(NodeId, Duration),
    /// That node could not start the same version.
    Refused(NodeId),
}

/// The replicas on other nodes. Cheap to clone.
#[derive(Clone)]
pub struct OtherReplicas {
    fleet: Arc<dyn Fleet>,
    store: Store,
    me: NodeId,
}

impl OtherReplicas {
    /// As the node `me` sees them.
    #[must_use]
    pub fn new(fleet: Arc<dyn Fleet>, store: Store, me: NodeId) -> Self {
        Self { fleet, store, me }
    }

    /// Returns once `n` replicas elsewhere have caught up, so that this one is no longer needed, or after
    /// a timeout. Cancel safe.
    pub(super) async fn wait_for_takeover(&self, component: &str, n: usize) {
        let mut changed = self.fleet.changed();
        let has_caught_up = |seen: &NodeObservation| {
            seen.status.id != self.me
                && verdict_of_node(component, "", seen) == Verdict::Go
                && seen.status.components.iter().any(|theirs| theirs.name == component)
        };
        let taking_over = async {
            while self.fleet.nodes().iter().filter(|seen| has_caught_up(seen)).count() < n {
                tokio::select! {
                    _ = changed.changed() => {}
                    () = sleep(POLL_INTERVAL) => {}
                }
            }
        };
        if tokio::time::timeout(STARTING_TIMEOUT, taking_over).await.is_err() {
            tracing::warn!(component, "stopped although no other replica has taken over");
        }
    }

    /// Returns once this node's replica of `component` may restart into `version`. One without state does
    /// not wait for missing replicas. Cancel safe.
    pub(super) async fn wait_until_covered(&self, component: &str, version: &str, has_state: bool) {
        let mut changed = self.fleet.changed();
        let began = Instant::now();
        let mut logged = None;
        loop {
            let verdict =
                judge(component, version, self.me, &self.store.state(), &self.fleet.nodes());
            match verdict {
                Verdict::Go => return,
                Verdict::Wait(..) if !has_state => return,
                Verdict::Wait(node, limit) if began.elapsed() >= limit => {
                    tracing::warn!(component, %node, "restarted although the replica there is missing");
                    return;
                }
                Verdict::Wait(node, _) if logged != Some(verdict) => {
                    tracing::info!(component, %node, "waits for the replica there before it restarts");
                }
                Verdict::Refused(node) if logged != Some(verdict) => {
                    tracing::warn!(component, version, %node, "not restarted: that node could not start this version");
                }
                _ => {}
            }
            logged = Some(verdict);
            tokio::select! {
                _ = changed.changed() => {}
                () = sleep(POLL_INTERVAL) => {}
            }
        }
    }
}

/// The most restrictive verdict of all other nodes.
fn judge(
    component: &str,
    version: &str,
    me: NodeId,
    state: &DeclaredState,
    seen: &[NodeObservation],
) -> Verdict {
    let others = state.members.values().filter(|member| member.id != me && !member.gone);
    let verdicts = others.map(|member| {
        let Some(seen) = seen.iter().find(|seen| seen.status.id == member.id) else {
            return Verdict::Wait(member.id, FIRST_STATUS_TIMEOUT);
        };
        verdict_of_node(component, version, seen)
    });
    verdicts.max_by_key(rank).unwrap_or(Verdict::Go)
}

fn verdict_of_node(component: &str, version: &str, seen: &NodeObservation) -> Verdict {
    let NodeObservation { status: NodeStatus { id, components, configs, .. }, age_ms } = seen;
    let Some(theirs) = components.iter().find(|theirs| theirs.name == component) else {
        return Verdict::Go;
    };
    let config = configs.iter().find(|config| config.component == component);
    let failed = config.and_then(|config| config.failed_build.as_ref());
    let caught_up = config.and_then(|config| config.caught_up);
    match theirs.state {
        _ if *age_ms >= MAX_STATUS_AGE_MS => Verdict::Wait(*id, DOWN_TIMEOUT),
        _ if failed.is_some_and(|failed| failed.version == version) => Verdict::Refused(*id),
        ProcessState::Ready if caught_up.is_none_or(|pid| theirs.pid == Some(pid)) => Verdict::Go,
        ProcessState::Ready | ProcessState::Starting | ProcessState::Stopping => {
            Verdict::Wait(*id, STARTING_TIMEOUT)
        }
        _ => Verdict::Wait(*id, DOWN_TIMEOUT),
    }
}

const fn rank(verdict: &Verdict) -> (u8, Duration) {
    match verdict {
        Verdict::Go => (0, Duration::ZERO),
        Verdict::Wait(_, limit) => (1, *limit),
        Verdict::Refused(_) => (2, Duration::ZERO),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};
    use watchkeep_model::{UnixMs, fixture};

    const ME: NodeId = NodeId(1);

    fn prometheus(state: ProcessState) -> Value {
        json!({"node": NodeId(2), "name": "prometheus", "version": "1", "state": state, "pid": 7,
            "restarts": 0, "since": UnixMs(0), "error": null})
    }

    fn seen(node: u64, components: &[Value], configs: &[Value], age_ms: u64) -> NodeObservation {
        let status = json!({"id": NodeId(node), "version": "1", "pid": 1, "started": UnixMs(0), "at": UnixMs(0),
            "applied_index": 0, "components": components, "configs": configs, "faults": []});
        NodeObservation { status: serde_json::from_value(status).unwrap(), age_ms }
    }

    /// The result for the first of three nodes, if the second reports these components and configurations.
    fn if_the_second(components: &[Value], configs: &[Value], age_ms: u64) -> Verdict {
        let second = seen(2, components, configs, age_ms);
        let all = [seen(1, &[], &[], 0), second, seen(3, &[], &[], 0)];
        judge("prometheus", "2", ME, &fixture::cluster(3), &all)
    }

    #[test]
    fn a_replica_restarts_only_while_the_other_has_caught_up() {
        use ProcessState::{BackOff, Ready, Starting};
        let two = NodeId(2);
        let is = |state| [prometheus(state)];
        assert_eq!(if_the_second(&[], &[], 0), Verdict::Go, "it has none");
        assert_eq!(if_the_second(&is(Ready), &[], 0), Verdict::Go);
        let config = |caught_up: u32| {
            [json!({"component": "prometheus", "rendered_index": 1, "live_index": 1,
                "live_hash": "", "refused": null, "caught_up": caught_up})]
        };
        assert_eq!(if_the_second(&is(Ready), &config(7), 0), Verdict::Go);
        assert_eq!(if_the_second(&is(Ready), &config(6), 0), Verdict::Wait(two, STARTING_TIMEOUT));
        assert_eq!(if_the_second(&is(Starting), &[], 0), Verdict::Wait(two, STARTING_TIMEOUT));
        assert_eq!(if_the_second(&is(BackOff), &[], 0), Verdict::Wait(two, DOWN_TIMEOUT));
        assert_eq!(
            if_the_second(&is(Ready), &[], MAX_STATUS_AGE_MS),
            Verdict::Wait(two, DOWN_TIMEOUT)
        );
    }

    #[test]
    fn a_node_that_was_not_heard_of_yet_is_waited_for_a_moment() {
        let two = fixture::cluster(2);
        assert_eq!(
            judge("prometheus", "2", ME, &two, &[]),
            Verdict::Wait(NodeId(2), FIRST_STATUS_TIMEOUT)
        );
        assert_eq!(judge("prometheus", "2", ME, &fixture::cluster(1), &[]), Verdict::Go);
    }

    #[test]
    fn a_version_that_failed_on_one_node_is_not_tried_on_the_others() {
        let ready = [prometheus(ProcessState::Ready)];
        let failed = |version: &str| {
            [json!({"component": "prometheus", "rendered_index": 1, "live_index": 1,
                "live_hash": "", "refused": "ended",
                "failed_build": {"version": version, "reason": "ended", "since": UnixMs(0)}})]
        };
        assert_eq!(if_the_second(&ready, &failed("2"), 0), Verdict::Refused(NodeId(2)));
        assert_eq!(if_the_second(&ready, &failed("3"), 0), Verdict::Go, "another one");
        let silent = if_the_second(&ready, &failed("2"), MAX_STATUS_AGE_MS);
        assert_eq!(silent, Verdict::Wait(NodeId(2), DOWN_TIMEOUT));
    }
}
