//! On the leader, advances the upgrade plan.

use super::{
    decide::{Step, UpgradeView, Wait, decide},
    rows::{self, Plan, PlanOutcome},
};
use std::{
    sync::Arc,
    time::{Duration, Instant},
};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_membership::command;
use watchkeep_model::{
    UnixMs,
    audit::{Note, Verb},
};
use watchkeep_peer::cluster::Cluster;
use watchkeep_store::{Store, StoreError};
use watchkeep_task::{RoundResult, Task, async_trait};

const INTERVAL: Duration = Duration::from_millis(500);
const DEADLINE: Duration = Duration::from_secs(5);
/// Longest reason in the audit, in characters.
const MAX_REASON_CHARS: usize = 1_000;

/// The next step of `plan`, based on this node's view of the cluster.
pub fn next(store: &Store, cluster: &dyn Cluster, plan: &Plan) -> Result<Step, StoreError> {
    let state = store.state();
    let raft = store.raft().borrow().clone();
    let reports = rows::reports(store, &plan.id)?;
    let statuses = cluster.nodes();
    Ok(decide(&UpgradeView {
        plan,
        reports: &reports,
        members: &state.members,
        voters: &raft.voters,
        leader: raft.leader,
        statuses: &statuses,
    }))
}

/// What the leader waits for. A new leader restarts the timer.
pub struct Waiting {
    plan: String,
    wait: Wait,
    since: Instant,
}

/// The leader's task that lets one node after the other switch, and ends the plan.
pub struct Coordinator {
    pub store: Store,
    pub cluster: Arc<dyn Cluster>,
}

#[async_trait]
impl Task for Coordinator {
    type State = Option<Waiting>;

    async fn wait(&mut self, _: &mut Option<Waiting>) {
        tokio::time::sleep(INTERVAL).await;
    }

    async fn round(&mut self, waiting: &mut Option<Waiting>) -> RoundResult {
        Ok(self.advance(waiting).await?)
    }
}

impl Coordinator {
    /// Turns a wait that has lasted too long into a failure; returns other steps unchanged.
    fn with_timeout(&self, step: Step, plan: &Plan, waiting: &mut Option<Waiting>) -> Step {
        let earlier = waiting.take();
        let Step::Wait(wait) = &step else { return step };
        let earlier = earlier.filter(|it| it.plan == plan.id && it.wait == *wait);
        let since = earlier.map_or_else(Instant::now, |it| it.since);
        *waiting = Some(Waiting { plan: plan.id.clone(), wait: wait.clone(), since });
        let state = self.store.state();
        let name = state.members.get(&wait.node).map_or("a node", |member| &member.name);
        wait.expired(since.elapsed(), plan.rehearsal, name).map_or(step.clone(), Step::Abort)
    }

    /// Takes one step, without overwriting what another leader has written in the meantime.
    async fn advance(&self, waiting: &mut Option<Waiting>) -> anyhow::Result<()> {
        let (unchanged, plan) = rows::plan(&self.store)?;
        let Some(mut plan) = plan.filter(|plan| plan.end.is_none()) else { return Ok(()) };
        let at = UnixMs(now_unix_ms());
        let version = plan.to.version.clone();
        let mut audit_note = None;
        match self.with_timeout(next(&self.store, &*self.cluster, &plan)?, &plan, waiting) {
            Step::Wait(_) => return Ok(()),
            Step::Turn(turn) => plan.turn = turn,
            end @ (Step::Complete | Step::Abort(_)) => {
                let (done, why): (bool, String) = match end {
                    Step::Abort(why) => (false, why.chars().take(MAX_REASON_CHARS).collect()),
                    _ => (true, String::new()),
                };
                let note = Note::done(at, "system", Verb::Upgrade).about(format!("to {version}"));
                let summary = match (done, plan.rehearsal) {
                    (true, true) => "it can run on every node".to_owned(),
                    (true, false) => "it runs on every node".to_owned(),
                    (false, _) => format!("stopped: {why}"),
                };
                audit_note = Some(Note { why: summary, ..note });
                plan.end = Some(PlanOutcome { at, done, why });
            }
        }
        tracing::info!(version, turn = ?plan.turn, end = ?plan.end, "upgrade");
        let mut changes = vec![rows::put_plan(&plan)?];
        changes.extend(audit_note.as_ref().map(Into::into));
        let why = format!("upgrade to {version}");
        let write = command("system".to_owned(), why, vec![unchanged], changes)?;
        self.store.write(write, DEADLINE).await?;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::rows::{
        State,
        tests::{a_plan, report},
    };
    use bytes::Bytes;
    use futures_util::{future::BoxFuture, stream::BoxStream};
    use watchkeep_model::NodeId;
    use watchkeep_peer::{
        cluster::{ObservedNode, ReachError},
        testing::member,
    };
    use watchkeep_store::testing;

    const ME: NodeId = NodeId(1);

    /// A single responding node without components.
    struct Alone(tokio::sync::watch::Sender<u64>);

    impl Cluster for Alone {
        fn nodes(&self) -> Vec<ObservedNode> {
            let status = serde_json::json!({"id": ME, "version": "1", "pid": 1, "started": UnixMs(0),
                "at": UnixMs(1), "applied_index": 1, "components": [], "configs": [], "faults": []});
            vec![ObservedNode { status: serde_json::from_value(status).unwrap(), age_ms: 0 }]
        }

        fn changed(&self) -> tokio::sync::watch::Receiver<u64> {
            self.0.subscribe()
        }

        fn forward(
            &self,
            _: NodeId,
            component: &str,
            _: http::Request<Bytes>,
        ) -> BoxFuture<'_, Result<http::Response<Bytes>, ReachError>> {
            let missing = ReachError::Missing(component.to_owned());
            Box::pin(async move { Err(missing) })
        }

        fn log(
            &self,
            _: NodeId,
            component: &str,
            _: usize,
            _: bool,
        ) -> BoxFuture<'_, Result<BoxStream<'static, Result<Bytes, std::io::Error>>, ReachError>>
        {
            let missing = ReachError::Missing(component.to_owned());
            Box::pin(async move { Err(missing) })
        }
    }

    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn any_leader_continues_from_the_rows_alone() {
        let dir = tempfile::tempdir().unwrap();
        let store = testing::single(dir.path()).await;
        let put = async |changes| {
            let write = command("test".into(), String::new(), Vec::new(), changes).unwrap();
            store.write(write, testing::PATIENCE).await.unwrap();
        };
        let me = member(ME.0, "127.0.0.1:8421".parse().unwrap());
        put(vec![
            watchkeep_membership::rows::put_member(&me).unwrap(),
            rows::put_plan(&a_plan("a")).unwrap(),
        ])
        .await;
        // Each round simulates a new leader with no memory.
        let round = async || {
            let cluster = Arc::new(Alone(tokio::sync::watch::Sender::new(0)));
            Coordinator { store: store.clone(), cluster }.round(&mut None).await.unwrap();
            rows::plan(&store).unwrap().1.unwrap()
        };
        assert_eq!(round().await, a_plan("a"), "the node has said nothing yet");
        let cluster = Arc::new(Alone(tokio::sync::watch::Sender::new(0)));
        let coordinator = Coordinator { store: store.clone(), cluster };
        let wait = Wait { node: ME, on: crate::decide::WaitsOn::File };
        let after = |minutes, plan: &str| {
            let since = Instant::now().checked_sub(Duration::from_mins(minutes));
            let mut waiting =
                since.map(|since| Waiting { plan: plan.into(), wait: wait.clone(), since });
            coordinator.with_timeout(Step::Wait(wait.clone()), &a_plan("a"), &mut waiting)
        };
        assert_eq!(
            [after(14, "a"), after(15, "earlier")],
            [0, 1].map(|_| Step::Wait(wait.clone()))
        );
        assert!(matches!(after(15, "a"), Step::Abort(why) if why.contains("15 minutes")));
        put(vec![rows::put_report(ME, &report("a", State::Ready)).unwrap()]).await;
        assert_eq!(round().await.turn, Some(ME));
        assert_eq!(round().await.turn, Some(ME), "it is at it");
        put(vec![rows::put_report(ME, &report("a", State::Done)).unwrap()]).await;
        assert_eq!(round().await.turn, None);
        let end = round().await.end.unwrap();
        assert!(end.done && end.why.is_empty(), "{end:?}");
        let record = store.audit_before(None, 1).unwrap().remove(0);
        assert_eq!(round().await.end, Some(end), "it ends once");
        assert_eq!(store.audit_before(None, 1).unwrap().remove(0), record);
    }
}
