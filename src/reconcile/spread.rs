//! The end of a change of the number of shards. While it changes, targets that move are scraped by their
//! old shard and by their new one (`render::share`); the leader says when the new ones know enough.
//!
//! Invariant: that is a row, written when every Prometheus has had its configuration for the whole
//! overlap without a break, as this leader saw it. So rendering reads no clock, and a new leader waits
//! longer, never shorter.

use super::safety::{Fleet, HEARD_MS, NodeObservation};
use bytes::Bytes;
use std::{
    sync::Arc,
    time::{Duration, Instant},
};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_model::duration::duration_ms;
use watchkeep_model::{
    Kind, UnixMs,
    cluster::DeclaredState,
    observed::ProcessState,
    shard::{SETTLED_LEVEL, Settled, Shard, Spread},
    spec::{RuleGroup, Settings},
};
use watchkeep_render::{self as render, Placement};
use watchkeep_store::{
    Store,
    command::{Change, Command, Precondition, Space},
};
use watchkeep_task::{RoundResult, Task};

const LOOK: Duration = Duration::from_secs(1);
const DEADLINE: Duration = Duration::from_secs(5);
const META: &[u8] = b"meta";
/// How far back Prometheus looks for the value of a series.
const LOOK_BACK_MS: u64 = 5 * 60 * 1000;
/// What a replica that is gone or stuck may hold up.
const LIMIT: Duration = Duration::from_hours(1);

/// Runs on every node; acts on the leader.
pub struct Settler {
    /// Where the number is.
    pub store: Store,
    /// How the Prometheus are.
    pub fleet: Arc<dyn Fleet>,
}

/// What this leader has seen of a change.
pub struct Moving {
    spread: Spread,
    /// Index at which it was seen first: a configuration of then has the new number.
    index: u64,
    seen: Instant,
    /// Since when all Prometheus have it.
    complete: Option<Instant>,
}

impl Moving {
    /// The change that `spread` is, if it is one. What was taken back half-way begins anew when it comes again.
    fn known(before: Option<Self>, spread: Spread, index: u64, now: Instant) -> Option<Self> {
        spread.before?;
        let new = Self { spread, index, seen: now, complete: None };
        Some(before.filter(|known| known.spread == spread).unwrap_or(new))
    }
}

impl Task for Settler {
    type State = Option<Moving>;

    async fn wait(&mut self, _: &mut Option<Moving>) {
        tokio::time::sleep(LOOK).await;
    }

    async fn round(&mut self, change: &mut Option<Moving>) -> RoundResult {
        Ok(self.look(change).await?)
    }
}

impl Settler {
    async fn look(&self, change: &mut Option<Moving>) -> anyhow::Result<()> {
        let state = self.store.state();
        if state.meta.feature_level < SETTLED_LEVEL {
            return Ok(());
        }
        let spread = Spread::of(&state);
        let now = Instant::now();
        *change = Moving::known(change.take(), spread, state.index, now);
        let lasts = change.as_mut().map(|known| {
            let all_have = have_all(&state, &self.fleet.nodes(), known.index);
            let is_late = known.seen.elapsed() >= LIMIT;
            known.complete = known.complete.or(Some(now)).filter(|_| all_have || is_late);
            known.complete.map_or(Duration::ZERO, |since| since.elapsed())
        });
        match next(&state, lasts, UnixMs(now_unix_ms())) {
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

/// What is to be noted now. `lasts`: for how long all Prometheus have scraped what moves.
fn next(state: &DeclaredState, lasts: Option<Duration>, now: UnixMs) -> Option<Settled> {
    let wanted = Shard::wanted(state);
    let Some(settled) = state.meta.settled else {
        return Some(Settled { shards: wanted, running: wanted, since: now });
    };
    if settled.shards != wanted {
        let is_over = lasts.is_some_and(|lasts| lasts >= overlap(state));
        return is_over.then(|| Settled {
            shards: wanted,
            running: Shard::count(state),
            since: now,
        });
    }
    let settings = render::settings(state).unwrap_or_default();
    let past = duration_ms(&settings.prometheus.retention_time)?;
    let is_past = now.0 >= settled.since.0.saturating_add(past);
    (settled.running > settled.shards && is_past)
        .then_some(Settled { running: settled.shards, ..settled })
}

/// For how long both shards scrape what moves: the new one has to find what the old one has found, and
/// to fire what it fires.
fn overlap(state: &DeclaredState) -> Duration {
    let settings: Settings = render::settings(state).unwrap_or_default();
    let declared = settings.prometheus.shard_overlap.as_deref().and_then(duration_ms);
    let longest = || {
        let groups = state.of(Kind::RuleGroup).filter_map(|it| it.spec_as::<RuleGroup>().ok());
        let rules = groups.flat_map(|group| group.rules).filter(|rule| !rule.disabled);
        let pending = rules.filter_map(|rule| duration_ms(rule.for_.as_deref()?));
        LOOK_BACK_MS + pending.max().unwrap_or(0)
    };
    // Both have scraped within that, whatever is declared.
    let scraped = duration_ms(&settings.prometheus.scrape_interval).unwrap_or(0) * 2;
    Duration::from_millis(declared.unwrap_or_else(longest) + scraped)
}

/// Whether every Prometheus that is placed has caught up after its start, with what was declared at
/// `index`.
fn have_all(state: &DeclaredState, nodes: &[NodeObservation], index: u64) -> bool {
    Placement::of(state).prometheus.into_iter().all(|((shard, _), node)| {
        let seen = nodes.iter().find(|seen| seen.status.id == node && seen.age_ms < HEARD_MS);
        let find = |seen: &NodeObservation| {
            let (name, status) = (shard.prometheus(), &seen.status);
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

    fn numbers(state: &DeclaredState, lasts: Option<Duration>, now: u64) -> Option<(u16, u16)> {
        next(state, lasts, UnixMs(now)).map(|it| (it.shards, it.running))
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
        let (now, moves) = (Instant::now(), Spread { wanted: 2, before: Some(1) });
        let known = |before, spread, index| Moving::known(before, spread, index, now);
        let first = known(None, moves, 7);
        let same = known(first, moves, 8);
        assert_eq!(same.as_ref().map(|it| it.index), Some(7));
        let taken_back = known(same, Spread { wanted: 1, before: None }, 9);
        assert_eq!(known(taken_back, moves, 10).map(|it| it.index), Some(10));
    }

    #[test]
    fn what_was_given_up_ends_with_what_it_knows() {
        let day = 24 * 3600 * 1000;
        assert_eq!(numbers(&state(1, Some((3, 3))), Some(6 * MINUTE), 5), Some((1, 3)));
        let given_up = state(1, Some((1, 3)));
        assert_eq!(numbers(&given_up, None, day), None);
        assert_eq!(numbers(&given_up, None, day + 1000), Some((1, 1)));
    }
}
