//! Completes a change of the number of shards. During the change, targets that move are scraped by both
//! their old and their new shard (`render::share`); the leader decides when the new ones have enough data.
//!
//! Invariant: the decision is a row, written once this leader has seen every Prometheus run its new
//! configuration for the whole overlap without a break. So rendering reads no clock, and a new leader
//! waits longer, never shorter.

use super::safety::{Fleet, MAX_STATUS_AGE_MS, NodeObservation};
use bytes::Bytes;
use std::{
    sync::Arc,
    time::{Duration, Instant},
};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_model::duration::duration_ms;
use watchkeep_model::{
    UnixMs,
    cluster::DeclaredState,
    observed::ProcessState,
    shard::{SETTLED_LEVEL, Settled, Shard, Spread},
    spec::RuleGroup,
};
use watchkeep_render::Placement;
use watchkeep_store::{
    Store,
    command::{Change, Command, Precondition, Space},
};
use watchkeep_task::{RoundResult, Task, async_trait};

const POLL_INTERVAL: Duration = Duration::from_secs(1);
const DEADLINE: Duration = Duration::from_secs(5);
const META: &[u8] = b"meta";
/// How far back Prometheus looks for the value of a series.
const LOOK_BACK_MS: u64 = 5 * 60 * 1000;
/// How long a missing or stuck replica can delay the overlap.
const MAX_WAIT: Duration = Duration::from_hours(1);

/// The leader's task that records when a change of the number of shards is complete.
pub struct ShardTransition {
    pub store: Store,
    pub fleet: Arc<dyn Fleet>,
}

/// This leader's observations of a change of the number of shards.
pub struct ShardChange {
    spread: Spread,
    /// Index at which it was first seen; a configuration from then on has the new number.
    index: u64,
    seen: Instant,
    /// Since when all Prometheus have it.
    complete: Option<Instant>,
}

impl ShardChange {
    /// The change in progress, if any. One that was reverted half-way starts over when it is made again.
    fn known(before: Option<Self>, spread: Spread, index: u64, now: Instant) -> Option<Self> {
        spread.before?;
        let new = Self { spread, index, seen: now, complete: None };
        Some(before.filter(|known| known.spread == spread).unwrap_or(new))
    }
}

#[async_trait]
impl Task for ShardTransition {
    type State = Option<ShardChange>;

    async fn wait(&mut self, _: &mut Option<ShardChange>) {
        tokio::time::sleep(POLL_INTERVAL).await;
    }

    async fn round(&mut self, change: &mut Option<ShardChange>) -> RoundResult {
        Ok(self.advance(change).await?)
    }
}

impl ShardTransition {
    async fn advance(&self, change: &mut Option<ShardChange>) -> anyhow::Result<()> {
        let state = self.store.state();
        if state.meta.feature_level < SETTLED_LEVEL {
            return Ok(());
        }
        let spread = Spread::of(&state);
        let now = Instant::now();
        *change = ShardChange::known(change.take(), spread, state.index, now);
        let overlapped = change.as_mut().map(|known| {
            let all_have = all_are_live(&state, &self.fleet.nodes(), known.index);
            let is_late = known.seen.elapsed() >= MAX_WAIT;
            known.complete = known.complete.or(Some(now)).filter(|_| all_have || is_late);
            known.complete.map_or(Duration::ZERO, |since| since.elapsed())
        });
        let at = match state.meta.settled {
            // All that is left is to stop the removed shards when their data has expired.
            Some(settled) if settled.shards == Shard::wanted(&state) => {
                self.store.pruning_time()?
            }
            _ => UnixMs(now_unix_ms()),
        };
        match next(&state, overlapped, at) {
            Some(settled) => self.write(settled).await,
            None => Ok(()),
        }
    }

    async fn write(&self, settled: Settled) -> anyhow::Result<()> {
        let row = self.store.row(Space::Cluster, META)?;
        let (revision, row) =
            row.ok_or_else(|| anyhow::anyhow!("the cluster is not formed yet"))?;
        // The row as it is: fields of a newer binary stay.
        let mut meta: serde_json::Value = serde_json::from_slice(&row)?;
        meta["settled"] = serde_json::to_value(settled)?;
        let key = Bytes::from_static(META);
        let why = format!("targets are spread over {} shards", settled.shards);
        let as_read = Precondition::Row(Space::Cluster, key.clone(), Some(revision));
        let change = Change::PutRow(Space::Cluster, key, serde_json::to_vec(&meta)?.into());
        let command = Command::new("system", why, vec![as_read], vec![change])?;
        self.store.write(command, DEADLINE).await?;
        let Settled { shards, running, .. } = settled;
        tracing::info!(shards, running, "the number of shards is settled");
        Ok(())
    }
}

/// The row to write now, if any. `overlapped`: for how long every Prometheus has scraped the moving targets.
fn next(state: &DeclaredState, overlapped: Option<Duration>, now: UnixMs) -> Option<Settled> {
    let wanted = Shard::wanted(state);
    let Some(settled) = state.meta.settled else {
        return Some(Settled { shards: wanted, running: wanted, since: now });
    };
    if settled.shards != wanted {
        let is_over = overlapped.is_some_and(|overlapped| overlapped >= overlap(state));
        return is_over.then(|| Settled {
            shards: wanted,
            running: Shard::count(state),
            since: now,
        });
    }
    let settings = state.settings();
    let past = duration_ms(&settings.prometheus.retention_time)?;
    let is_past = now.0 >= settled.since.0.saturating_add(past);
    (settled.running > settled.shards && is_past)
        .then_some(Settled { running: settled.shards, ..settled })
}

/// For how long both shards scrape what moves: the new one has to find what the old one has found, and
/// to fire what it fires.
fn overlap(state: &DeclaredState) -> Duration {
    let settings = state.settings();
    let declared = settings.prometheus.shard_overlap.as_deref().and_then(duration_ms);
    let longest = || {
        let rules =
            state.specs::<RuleGroup>().flat_map(|group| &group.rules).filter(|rule| !rule.disabled);
        let pending = rules.filter_map(|rule| duration_ms(rule.for_.as_deref()?));
        LOOK_BACK_MS + pending.max().unwrap_or(0)
    };
    // Within this time both old and new shards have scraped, whatever intervals are declared.
    let scraped = duration_ms(&settings.prometheus.scrape_interval).unwrap_or(0) * 2;
    Duration::from_millis(declared.unwrap_or_else(longest) + scraped)
}

/// Whether every Prometheus that is placed has caught up after its start, with what was declared at
/// `index`.
fn all_are_live(state: &DeclaredState, nodes: &[NodeObservation], index: u64) -> bool {
    Placement::of(state).prometheus.into_iter().all(|((shard, _), node)| {
        let seen =
            nodes.iter().find(|seen| seen.status.id == node && seen.age_ms < MAX_STATUS_AGE_MS);
        let find = |seen: &NodeObservation| {
            let name = shard.prometheus();
            let status = &seen.status;
            let program = status.components.iter().find(|it| it.name == name)?;
            let config = status.configs.iter().find(|it| it.component == name)?;
            let is_ready = program.state == ProcessState::Ready && program.pid == config.caught_up;
            Some(is_ready && config.live_index >= index)
        };
        seen.and_then(find).unwrap_or(false)
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use watchkeep_model::Kind;
    use watchkeep_model::fixture::{cluster, put};

    const MINUTE: Duration = Duration::from_mins(1);

    fn state(wanted: u16, settled: Option<(u16, u16)>) -> DeclaredState {
        let mut state = cluster(3);
        let settings = json!({"prometheus": {"shards": wanted, "retention_time": "1d"}});
        put(&mut state, Kind::Settings, "default", settings);
        let at = |(shards, running)| Settled { shards, running, since: UnixMs(1000) };
        state.meta.settled = settled.map(at);
        state
    }

    fn numbers(
        state: &DeclaredState,
        overlapped: Option<Duration>,
        now: u64,
    ) -> Option<(u16, u16)> {
        next(state, overlapped, UnixMs(now)).map(|it| (it.shards, it.running))
    }

    #[test]
    fn a_new_number_counts_once_all_have_scraped_for_long_enough() {
        assert_eq!(numbers(&state(2, None), None, 5), Some((2, 2)), "nothing is known of before");
        assert_eq!(numbers(&state(2, Some((2, 2))), None, 5), None);
        let mut moving = state(2, Some((1, 1)));
        assert_eq!(numbers(&moving, Some(5 * MINUTE), 5), None);
        assert_eq!(numbers(&moving, Some(6 * MINUTE), 5), Some((2, 2)));
        let rules =
            json!({"project": "x", "rules": [{"alert": "A", "expr": "up == 0", "for": "10m"}]});
        put(&mut moving, Kind::RuleGroup, "x", rules);
        assert_eq!(numbers(&moving, Some(6 * MINUTE), 5), None, "it would be pending once more");
        assert_eq!(numbers(&moving, Some(16 * MINUTE), 5), Some((2, 2)));
    }

    #[test]
    fn a_change_that_was_taken_back_begins_anew_when_it_comes_again() {
        let now = Instant::now();
        let moves = Spread { wanted: 2, before: Some(1) };
        let known = |before, spread, index| ShardChange::known(before, spread, index, now);
        let first = known(None, moves, 7);
        let same = known(first, moves, 8);
        assert_eq!(same.as_ref().map(|it| it.index), Some(7));
        let taken_back = known(same, Spread { wanted: 1, before: None }, 9);
        assert_eq!(known(taken_back, moves, 10).map(|it| it.index), Some(10));
    }

    #[test]
    fn a_removed_shard_runs_until_its_data_has_expired() {
        let day = 24 * 3600 * 1000;
        assert_eq!(numbers(&state(1, Some((3, 3))), Some(6 * MINUTE), 5), Some((1, 3)));
        let given_up = state(1, Some((1, 3)));
        assert_eq!(numbers(&given_up, None, day), None);
        assert_eq!(numbers(&given_up, None, day + 1000), Some((1, 1)));
    }
}
