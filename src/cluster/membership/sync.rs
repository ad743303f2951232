//! On the leader, reconciles Raft's membership with the rows.

use super::{
    Timeouts, command,
    decide::{LeaderView, Step, decide},
    rows,
};
use std::{
    collections::{BTreeMap, BTreeSet},
    time::{Duration, Instant},
};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_model::{
    NodeId, UnixMs,
    audit::{Note, Verb},
    cluster::DeclaredState,
    standing::Standing,
};
use watchkeep_store::{Progress, Store, command::Change};
use watchkeep_task::{RoundResult, Task, async_trait};

const INTERVAL: Duration = Duration::from_millis(500);
/// A learner at most this many entries behind is up to date: under load the lag never reaches zero.
const MAX_LAG: u64 = 1000;
const DEADLINE: Duration = Duration::from_secs(5);

/// The leader's task that adds learners, promotes them to voters, and removes nodes.
pub struct MembershipSync {
    store: Store,
    me: NodeId,
    timeouts: Timeouts,
    /// Since when each member has been continuously responsive and up to date.
    healthy: BTreeMap<NodeId, Instant>,
    leader_since: Option<Instant>,
}

#[async_trait]
impl Task for MembershipSync {
    type State = ();
    const STARTS_AT_ONCE: bool = true;

    async fn wait(&mut self, _: &mut ()) {
        tokio::time::sleep(INTERVAL).await;
    }

    async fn round(&mut self, _: &mut ()) -> RoundResult {
        // Cancel safe: the next leader finishes or repeats what a step has begun.
        Ok(self.advance().await?)
    }

    async fn stop(&mut self, _: ()) {
        self.healthy.clear();
        self.leader_since = None;
    }
}

impl MembershipSync {
    #[must_use]
    pub fn new(store: Store, me: NodeId, timeouts: Timeouts) -> Self {
        Self { store, me, timeouts, healthy: BTreeMap::new(), leader_since: None }
    }

    async fn advance(&mut self) -> anyhow::Result<()> {
        let Some(progress) = self.store.progress() else { return Ok(()) };
        let leader_since = *self.leader_since.get_or_insert_with(Instant::now);
        self.update_health(&progress);
        let standings = rows::standings(&self.store)?;
        let raft = self.store.membership();
        let is_removed = |standing: &Standing| matches!(standing, Standing::Removed { .. });
        if !raft.joint && standings.values().all(is_removed) {
            return Ok(());
        }
        let state = self.store.state();
        let silent = |node: NodeId| {
            let silence = progress.get(&node).and_then(|progress| progress.silent);
            silence.unwrap_or_else(|| leader_since.elapsed())
        };
        let fresh = |(node, progress): (&NodeId, &Progress)| {
            progress.silent.is_some_and(|silent| silent < self.timeouts.fresh).then_some(*node)
        };
        let responding = progress.iter().filter_map(fresh).chain([self.me]).collect();
        let stable = |(_, since): &(&NodeId, &Instant)| since.elapsed() >= self.timeouts.stable;
        let promotable = self.healthy.iter().filter(stable).map(|(node, _)| *node).collect();
        let step = decide(&LeaderView {
            me: self.me,
            raft: &raft,
            members: &state.members,
            standings: &standings,
            responding: &responding,
            promotable: &promotable,
            silent: &silent,
            dead: self.timeouts.dead,
        });
        let Some(step) = step else { return Ok(()) };
        tracing::info!(?step, "membership");
        match step {
            Step::Finish => self.store.change_voters(&raft, &Default::default()).await?,
            Step::HandOver => self.store.hand_over(DEADLINE).await?,
            Step::AddLearner(node) => self.store.add_learner(node).await?,
            Step::Change(change) => self.store.change_voters(&raft, &change).await?,
            Step::RemoveLearner(node) => self.store.remove_learner(&raft, node).await?,
            Step::RecordRemoval(node, by) => {
                let changes = record_removal(&state, node, by)?;
                self.write(changes, node, standings.get(&node)).await?;
            }
            Step::CompleteJoin(node, old) => {
                let mut changes = vec![rows::put_standing(node, None)?];
                if let Some(old) = old {
                    changes.extend(record_removal(&state, old, format!("node/{node}"))?);
                }
                self.write(changes, node, standings.get(&node)).await?;
            }
        }
        Ok(())
    }

    fn update_health(&mut self, progress: &BTreeMap<NodeId, Progress>) {
        let fresh = self.timeouts.fresh;
        let healthy: BTreeSet<NodeId> = progress
            .iter()
            .filter(|(_, progress)| {
                progress.silent.is_some_and(|silent| silent < fresh)
                    && progress.behind.is_some_and(|behind| behind <= MAX_LAG)
            })
            .map(|(node, _)| *node)
            .collect();
        self.healthy.retain(|node, _| healthy.contains(node));
        for node in healthy {
            self.healthy.entry(node).or_insert_with(Instant::now);
        }
    }

    /// Writes only if the standing of `node` is still `expected`.
    async fn write(
        &self,
        changes: Vec<Change>,
        node: NodeId,
        expected: Option<&Standing>,
    ) -> anyhow::Result<()> {
        let unchanged = rows::standing_unchanged(&self.store, node)?;
        if rows::standing(&self.store, node)?.as_ref() != expected {
            return Ok(());
        }
        let actor = format!("node/{}", self.me);
        let why = "membership".to_owned();
        self.store.write(command(actor, why, vec![unchanged], changes)?, DEADLINE).await?;
        Ok(())
    }
}

/// Removes the member and retires its id.
fn record_removal(
    state: &DeclaredState,
    node: NodeId,
    by: String,
) -> serde_json::Result<Vec<Change>> {
    let name = state.members.get(&node).map(|member| member.name.clone()).unwrap_or_default();
    let at = UnixMs(now_unix_ms());
    let note =
        Note::done(at, by.clone(), Verb::MemberRemove).about(format!("node/{node} ({name})"));
    let note = Note { why: "out of the cluster".into(), ..note };
    let removed = Standing::Removed { at, by, name };
    Ok(vec![(&note).into(), rows::delete_member(node), rows::put_standing(node, Some(&removed))?])
}
