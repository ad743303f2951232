//! When a replica may be restarted: while the others of its kind stand in for it, and not for a
//! version that one of them could not be started with. A replica that is gone is waited for, but
//! not for ever: a dead machine must not hold up every change.

use super::safety::{Fleet, HEARD_MS, NodeObservation};
use std::{sync::Arc, time::Duration};
use tokio::time::{Instant, sleep};
use watchkeep_model::{
    NodeId,
    cluster::DeclaredState,
    observed::{NodeStatus, ProcessState},
};
use watchkeep_store::Store;

/// For a replica that is on its way: the log of a large Prometheus takes minutes to replay.
const COMING: Duration = Duration::from_mins(15);
/// For one that is down, or whose node is.
const DOWN: Duration = Duration::from_mins(3);
/// For the first word of a node after our own start.
const UNHEARD: Duration = Duration::from_secs(10);
/// Another look although nobody said anything: silence is not told.
const LOOK: Duration = Duration::from_secs(1);

/// Whether a replica may go down now.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Verdict {
    Go,
    /// That node's is missing; it is waited for this long.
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

    /// Returns once `n` replicas elsewhere have caught up, so that the one here is of no use any
    /// more; or after a while. Cancel safe.
    pub(super) async fn take_over(&self, component: &str, n: usize) {
        let mut changed = self.fleet.changed();
        let there = |seen: &NodeObservation| {
            seen.status.id != self.me
                && of_one(component, "", seen) == Verdict::Go
                && seen.status.components.iter().any(|theirs| theirs.name == component)
        };
        let taking_over = async {
            while self.fleet.nodes().iter().filter(|seen| there(seen)).count() < n {
                tokio::select! {
                    _ = changed.changed() => {}
                    () = sleep(LOOK) => {}
                }
            }
        };
        if tokio::time::timeout(COMING, taking_over).await.is_err() {
            tracing::warn!(component, "stopped although no other replica has taken over");
        }
    }

    /// Returns once the replica of `component` here may be restarted for `version`; one without state
    /// is not missed. Cancel safe.
    pub(super) async fn stand_in(&self, component: &str, version: &str, has_state: bool) {
        let mut changed = self.fleet.changed();
        let began = Instant::now();
        let mut said = None;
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
                Verdict::Wait(node, _) if said != Some(verdict) => {
                    tracing::info!(component, %node, "waits for the replica there before it restarts");
                }
                Verdict::Refused(node) if said != Some(verdict) => {
                    tracing::warn!(component, version, %node, "not restarted: that node could not start this version");
                }
                _ => {}
            }
            said = Some(verdict);
            tokio::select! {
                _ = changed.changed() => {}
                () = sleep(LOOK) => {}
            }
        }
    }
}

/// The worst that any other node has to say.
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
            return Verdict::Wait(member.id, UNHEARD);
        };
        of_one(component, version, seen)
    });
    verdicts.max_by_key(rank).unwrap_or(Verdict::Go)
}

fn of_one(component: &str, version: &str, seen: &NodeObservation) -> Verdict {
    let NodeObservation { status: NodeStatus { id, components, configs, .. }, age_ms } = seen;
    let Some(theirs) = components.iter().find(|theirs| theirs.name == component) else {
        return Verdict::Go;
    };
    let config = configs.iter().find(|config| config.component == component);
    let failed = config.and_then(|config| config.failed_build.as_ref());
    let caught_up = config.and_then(|config| config.caught_up);
    match theirs.state {
        _ if *age_ms >= HEARD_MS => Verdict::Wait(*id, DOWN),
        _ if failed.is_some_and(|failed| failed.version == version) => Verdict::Refused(*id),
        ProcessState::Ready if caught_up.is_none_or(|pid| theirs.pid == Some(pid)) => Verdict::Go,
        ProcessState::Ready | ProcessState::Starting | ProcessState::Stopping => {
            Verdict::Wait(*id, COMING)
        }
        _ => Verdict::Wait(*id, DOWN),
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

    /// What three nodes mean for the first, by what the second one says.
    fn if_the_second(components: &[Value], configs: &[Value], age_ms: u64) -> Verdict {
        let second = seen(2, components, configs, age_ms);
        let all = [seen(1, &[], &[], 0), second, seen(3, &[], &[], 0)];
        judge("prometheus", "2", ME, &fixture::cluster(3), &all)
    }

    #[test]
    fn one_goes_while_the_other_is_there_with_its_state() {
        use ProcessState::{BackOff, Ready, Starting};
        let (two, is) = (NodeId(2), |state| [prometheus(state)]);
        assert_eq!(if_the_second(&[], &[], 0), Verdict::Go, "it has none");
        assert_eq!(if_the_second(&is(Ready), &[], 0), Verdict::Go);
        let config = |caught_up: u32| {
            [json!({"component": "prometheus", "rendered_index": 1, "live_index": 1,
                "live_hash": "", "refused": null, "caught_up": caught_up})]
        };
        assert_eq!(if_the_second(&is(Ready), &config(7), 0), Verdict::Go);
        assert_eq!(if_the_second(&is(Ready), &config(6), 0), Verdict::Wait(two, COMING));
        assert_eq!(if_the_second(&is(Starting), &[], 0), Verdict::Wait(two, COMING));
        assert_eq!(if_the_second(&is(BackOff), &[], 0), Verdict::Wait(two, DOWN));
        assert_eq!(if_the_second(&is(Ready), &[], HEARD_MS), Verdict::Wait(two, DOWN));
    }

    #[test]
    fn a_node_that_was_not_heard_of_yet_is_waited_for_a_moment() {
        let two = fixture::cluster(2);
        assert_eq!(judge("prometheus", "2", ME, &two, &[]), Verdict::Wait(NodeId(2), UNHEARD));
        assert_eq!(judge("prometheus", "2", ME, &fixture::cluster(1), &[]), Verdict::Go);
    }

    #[test]
    fn what_one_could_not_start_the_others_do_not_try() {
        let (ready, failed) = ([prometheus(ProcessState::Ready)], |version: &str| {
            [json!({"component": "prometheus", "rendered_index": 1, "live_index": 1,
                "live_hash": "", "refused": "ended",
                "failed_build": {"version": version, "reason": "ended", "since": UnixMs(0)}})]
        });
        assert_eq!(if_the_second(&ready, &failed("2"), 0), Verdict::Refused(NodeId(2)));
        assert_eq!(if_the_second(&ready, &failed("3"), 0), Verdict::Go, "another one");
        let silent = if_the_second(&ready, &failed("2"), HEARD_MS);
        assert_eq!(silent, Verdict::Wait(NodeId(2), DOWN));
    }
}
