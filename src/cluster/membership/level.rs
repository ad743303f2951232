//! The cluster's feature level, which determines whether an upgrade can be rolled back.
//!
//! While the level is that of the older binaries, every node can return to them, and nothing is written that they
//! could not read. Any node may [`raise`] it once all members support the new level: on an admin's request, or some
//! time after the last binary change (a day by default). Up to the first release there is nothing to roll back to, so
//! it rises automatically.
//!
//! Invariant: the time of the last binary change is stored in a row, so a change of leader does not affect the wait.

use super::command;
use bytes::Bytes;
use serde::{Deserialize, Serialize};
use std::{
    collections::BTreeMap,
    sync::Arc,
    time::{Duration, Instant},
};
use watchkeep_base::{clock::now_unix_ms, timings::Timings};
use watchkeep_model::{
    NodeId, UnixMs,
    audit::{Note, Verb},
    cluster::DeclaredState,
    level::{FEATURE_LEVEL, FIRST_RELEASE},
};
use watchkeep_store::{
    Store, StoreError,
    command::{Change, Precondition, Space},
};
use watchkeep_task::{RoundResult, Task, async_trait};

const INTERVAL: Duration = Duration::from_secs(5);
const DEADLINE: Duration = Duration::from_secs(5);
const META: &[u8] = b"meta";
const WINDOW: &[u8] = b"level";
const DAY_S: u64 = 24 * 3600;

/// A node's binary.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Binary {
    /// Highest feature level that it can apply. Level 2.
    pub level: u32,
    /// Level 2.
    pub version: String,
}

/// The binary of every node that currently responds, including this one.
pub type Binaries = BTreeMap<NodeId, Binary>;
pub type Levels = Arc<dyn Fn() -> Binaries + Send + Sync>;

/// How long a rollback stays possible. Stored as the row `level` of the cluster space, which the first release
/// ignores.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct RollbackWindow {
    /// Seconds from the last binary change until the level rises automatically; `None` = only on request.
    /// Level 2.
    pub wait_s: Option<u64>,
    /// When a binary last changed; `None` = not observed yet. Level 2.
    pub exchanged: Option<UnixMs>,
    /// The binaries at that time. Level 2.
    pub binaries: BTreeMap<NodeId, Binary>,
}

impl Default for RollbackWindow {
    fn default() -> Self {
        Self { wait_s: Some(DAY_S), exchanged: None, binaries: Binaries::new() }
    }
}

/// A possible raise of the level.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Step {
    /// The new level.
    pub level: u32,
    /// Members that do not support it, with their level; `None` = currently not responding.
    pub behind: Vec<(NodeId, Option<u32>)>,
    /// When it happens automatically, if no member is behind by then.
    pub rises: Option<UnixMs>,
}

/// The next raise that this binary knows: to the highest level that all members support. `None` while the cluster is
/// not formed.
#[must_use]
pub fn next(state: &DeclaredState, reported: &Binaries, window: &RollbackWindow) -> Option<Step> {
    let next = state.meta.feature_level + 1;
    if next == 1 || next > FEATURE_LEVEL || state.members.is_empty() {
        return None;
    }
    let known = |node: &NodeId| reported.get(node).map(|binary| binary.level);
    let common_level = state.members.keys().map(known).min().flatten().unwrap_or(next);
    let level = if next <= FIRST_RELEASE { next } else { common_level.clamp(next, FEATURE_LEVEL) };
    let behind = state.members.keys().map(|node| (*node, known(node)));
    let behind = behind.filter(|(_, known)| known.is_none_or(|known| known < level)).collect();
    let rises = match (window.wait_s, window.exchanged) {
        _ if level <= FIRST_RELEASE => Some(UnixMs(0)),
        (Some(wait), Some(exchanged)) => {
            Some(UnixMs(exchanged.0.saturating_add(wait.saturating_mul(1000))))
        }
        _ => None,
    };
    Some(Step { level, behind, rises })
}

/// The stored rollback window, and a precondition that it is unchanged.
pub fn rollback_window(store: &Store) -> Result<(Precondition, RollbackWindow), StoreError> {
    let row = store.row(Space::Cluster, WINDOW)?;
    let unchanged = Precondition::Row(
        Space::Cluster,
        Bytes::from_static(WINDOW),
        row.as_ref().map(|(revision, _)| *revision),
    );
    let window = row.and_then(|(_, row)| serde_json::from_slice(&row).ok());
    Ok((unchanged, window.unwrap_or_default()))
}

/// The change that stores the rollback window.
pub fn put_rollback_window(window: &RollbackWindow) -> serde_json::Result<Change> {
    let row = serde_json::to_vec(window)?.into();
    Ok(Change::PutRow(Space::Cluster, Bytes::from_static(WINDOW), row))
}

/// The change that raises the level, and a precondition that the `meta` row is unchanged.
///
/// # Errors
/// The store cannot be read, or the cluster has no `meta` row.
pub fn raise(store: &Store, level: u32) -> anyhow::Result<(Precondition, Change)> {
    let row = store.row(Space::Cluster, META)?;
    let (revision, row) = row.ok_or_else(|| anyhow::anyhow!("the cluster is not formed yet"))?;
    // Edit the raw JSON, to preserve fields written by a newer binary.
    let mut meta: serde_json::Value = serde_json::from_slice(&row)?;
    let before = meta["feature_level"].as_u64();
    let is_higher = before.is_some_and(|before| before < u64::from(level));
    anyhow::ensure!(is_higher, "the feature level has just changed");
    meta["feature_level"] = level.into();
    let unchanged = Precondition::Row(Space::Cluster, Bytes::from_static(META), Some(revision));
    let meta = serde_json::to_vec(&meta)?.into();
    Ok((unchanged, Change::PutRow(Space::Cluster, Bytes::from_static(META), meta)))
}

/// The leader's task that records changes of binaries, and raises the level when that is due.
pub struct LevelRaiser {
    store: Store,
    levels: Levels,
    supported_since: Option<Instant>,
}

impl LevelRaiser {
    #[must_use]
    pub fn new(store: Store, levels: Levels) -> Self {
        Self { store, levels, supported_since: None }
    }

    async fn check(&mut self) -> anyhow::Result<()> {
        let state = self.store.state();
        let reported = (self.levels)();
        let (window_unchanged, mut window) = rollback_window(&self.store)?;
        let step = next(&state, &reported, &window);
        let all_reported = state.members.keys().all(|node| reported.contains_key(node));
        let Some(step) = step.filter(|_| all_reported) else {
            self.supported_since = None;
            return Ok(());
        };
        if window.record(&state, &reported, UnixMs(now_unix_ms())) {
            self.supported_since = None;
            let why = "a binary was exchanged".to_owned();
            let write = command(
                "system".to_owned(),
                why,
                vec![window_unchanged],
                vec![put_rollback_window(&window)?],
            )?;
            self.store.write(write, DEADLINE).await?;
            return Ok(());
        }
        if !step.behind.is_empty() {
            self.supported_since = None;
            return Ok(());
        }
        let steady =
            is_steady(*self.supported_since.get_or_insert_with(Instant::now), Instant::now());
        if !steady || step.rises.is_none_or(|at| at.0 > now_unix_ms()) {
            return Ok(());
        }
        let (unchanged, put) = raise(&self.store, step.level)?;
        let why = format!("feature level {}: every member can follow", step.level);
        let note = Note::done(UnixMs(now_unix_ms()), "system", Verb::LevelRaise);
        let note = Note { why: why.clone(), ..note }.about(format!("level/{}", step.level));
        let changes = vec![put, (&note).into()];
        let write = command("system".to_owned(), why, vec![window_unchanged, unchanged], changes)?;
        self.store.write(write, DEADLINE).await?;
        self.supported_since = None;
        tracing::info!(level = step.level, "the cluster's feature level was raised");
        Ok(())
    }
}

#[async_trait]
impl Task for LevelRaiser {
    type State = ();

    async fn wait(&mut self, _: &mut ()) {
        tokio::time::sleep(INTERVAL).await;
    }

    async fn round(&mut self, _: &mut ()) -> RoundResult {
        Ok(self.check().await?)
    }

    async fn stop(&mut self, _: ()) {
        self.supported_since = None;
    }
}

/// Whether all members have supported the next level for long enough.
fn is_steady(supported_since: Instant, now: Instant) -> bool {
    now.duration_since(supported_since) >= Timings::get().level_steady
}

impl RollbackWindow {
    /// Records the members' current binaries, which must all be in `reported`. Returns whether they changed.
    fn record(&mut self, state: &DeclaredState, reported: &Binaries, now: UnixMs) -> bool {
        let members = reported.iter().filter(|(node, _)| state.members.contains_key(node));
        let binaries: Binaries = members.map(|(node, it)| (*node, it.clone())).collect();
        let is_changed = self.exchanged.is_none() || self.binaries != binaries;
        if is_changed {
            (self.exchanged, self.binaries) = (Some(now), binaries);
        }
        is_changed
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_model::fixture;

    const DAY: u64 = DAY_S * 1000;

    fn cluster(level: u32) -> DeclaredState {
        let mut state = fixture::cluster(3);
        state.meta.feature_level = level;
        state
    }

    fn reported(state: &DeclaredState, levels: &[u32]) -> Binaries {
        let binary = |level: &u32| Binary { level: *level, version: "1".to_owned() };
        state.members.keys().copied().zip(levels.iter().map(binary)).collect()
    }

    #[test]
    fn a_step_lists_lagging_members_and_never_exceeds_this_binary() {
        let state = cluster(FIRST_RELEASE);
        let ids: Vec<NodeId> = state.members.keys().copied().collect();
        let behind = |levels: &[u32]| {
            let step = next(&state, &reported(&state, levels), &RollbackWindow::default()).unwrap();
            assert_eq!(step.level, FIRST_RELEASE + 1);
            step.behind
        };
        assert!(behind(&[3, 3, 3]).is_empty());
        assert_eq!(behind(&[3, 2, 3]), [(ids[1], Some(2))], "an older binary");
        assert_eq!(behind(&[3, 3]), [(ids[2], None)], "one is not heard of");
        let common_level = reported(&state, &[FEATURE_LEVEL, FEATURE_LEVEL, FEATURE_LEVEL + 1]);
        let far = next(&state, &common_level, &RollbackWindow::default()).unwrap();
        assert_eq!((far.level, far.behind.len()), (FEATURE_LEVEL, 0), "nobody confirms twice");
        for none in [FEATURE_LEVEL, 0] {
            let state = cluster(none);
            assert_eq!(next(&state, &reported(&state, &[99; 3]), &RollbackWindow::default()), None);
        }
    }

    #[test]
    fn rollback_stays_possible_for_a_day_after_the_last_binary_change() {
        let state = cluster(FIRST_RELEASE);
        let old = reported(&state, &[3, 3, 2]);
        let new = reported(&state, &[3, 3, 3]);
        let mut window = RollbackWindow::default();
        let rises =
            |window: &RollbackWindow| next(&state, &new, window).unwrap().rises.map(|at| at.0);
        assert_eq!(rises(&window), None, "nothing is known of exchanges yet");
        assert!(window.record(&state, &old, UnixMs(1)));
        assert!(window.record(&state, &new, UnixMs(5)));
        assert!(!window.record(&state, &new, UnixMs(9)), "the same binaries");
        assert_eq!(rises(&window), Some(5 + DAY));
        let mut patched = new.clone();
        patched.values_mut().next_back().unwrap().version = "1.0.1".to_owned();
        assert!(window.record(&state, &patched, UnixMs(7)), "a version that knows the same level");
        assert_eq!(rises(&window), Some(7 + DAY));
        window.wait_s = None;
        assert_eq!(rises(&window), None, "only when somebody says so");
    }

    #[test]
    fn up_to_the_first_release_nothing_is_waited_for() {
        let state = cluster(1);
        let never = RollbackWindow { wait_s: None, ..RollbackWindow::default() };
        let step = next(&state, &reported(&state, &[2, 3, 3]), &never).unwrap();
        assert_eq!((step.level, step.behind.len(), step.rises), (2, 0, Some(UnixMs(0))));
    }

    #[test]
    fn the_level_rises_by_itself_only_after_a_steady_minute() {
        let since = Instant::now();
        let after = |seconds| is_steady(since, since + Duration::from_secs(seconds));
        assert_eq!([after(59), after(60)], [false, true]);
    }

    #[test]
    fn missing_fields_of_the_window_get_defaults() {
        let window: RollbackWindow = serde_json::from_str("{}").unwrap();
        assert_eq!(window, RollbackWindow::default());
        let never: RollbackWindow = serde_json::from_str(r#"{"wait_s": null}"#).unwrap();
        assert_eq!(never.wait_s, None);
    }
}
