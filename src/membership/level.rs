//! The way back after an upgrade, and its end: the cluster's feature level.
//!
//! While the level is that of the older binaries, every node can return to them, and nobody writes
//! what they could not read. It rises one step at a time, by a write that any node may make once all
//! members can follow ([`raise`]): when an admin says so, or some time after a binary was last
//! exchanged, a day unless it is set. Up to the first release there is nothing to return to, and it
//! rises by itself.
//!
//! Invariant: when a binary was last exchanged is a row, so a new leader waits no longer and no
//! shorter than the one before.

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
use watchkeep_task::{RoundResult, Task};

/// Between two looks.
const LOOK: Duration = Duration::from_secs(5);
const DEADLINE: Duration = Duration::from_secs(5);
const META: &[u8] = b"meta";
const PACE: &[u8] = b"level";
const DAY_S: u64 = 24 * 3600;

/// What the binary of a node is, as far as levels go.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Binary {
    /// Highest feature level that it can apply. Level 2.
    pub level: u32,
    /// Its version. Level 2.
    pub version: String,
}

/// The binary of every node that was heard of just now, this one included.
pub type Binaries = BTreeMap<NodeId, Binary>;
/// Asks for them.
pub type Levels = Arc<dyn Fn() -> Binaries + Send + Sync>;

/// How long the way back stays open. Row `level` of the cluster space, which the first release passes
/// over.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Pace {
    /// Seconds from the last exchange of a binary until the level rises by itself; none = only when
    /// somebody says so. Level 2.
    pub wait_s: Option<u64>,
    /// When a binary was last exchanged; none = not seen yet. Level 2.
    pub exchanged: Option<UnixMs>,
    /// The binaries of then. Level 2.
    pub binaries: BTreeMap<NodeId, Binary>,
}

impl Default for Pace {
    fn default() -> Self {
        Self { wait_s: Some(DAY_S), exchanged: None, binaries: Binaries::new() }
    }
}

/// A step that the cluster could take.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Step {
    /// The level after it.
    pub level: u32,
    /// Members that could not follow, with what they know; none = not heard of just now.
    pub behind: Vec<(NodeId, Option<u32>)>,
    /// When it comes by itself, if nobody is behind then.
    pub rises: Option<UnixMs>,
}

/// The next step that this binary knows of: to the highest level that all members can follow to at once.
/// None while the cluster is not formed.
#[must_use]
pub fn next(state: &DeclaredState, heard: &Binaries, pace: &Pace) -> Option<Step> {
    let next = state.meta.feature_level + 1;
    if next == 1 || next > FEATURE_LEVEL || state.members.is_empty() {
        return None;
    }
    let known = |node: &NodeId| heard.get(node).map(|binary| binary.level);
    let all_know = state.members.keys().map(known).min().flatten().unwrap_or(next);
    let level = if next <= FIRST_RELEASE { next } else { all_know.clamp(next, FEATURE_LEVEL) };
    let behind = state.members.keys().map(|node| (*node, known(node)));
    let behind = behind.filter(|(_, known)| known.is_none_or(|known| known < level)).collect();
    let rises = match (pace.wait_s, pace.exchanged) {
        _ if level <= FIRST_RELEASE => Some(UnixMs(0)),
        (Some(wait), Some(exchanged)) => {
            Some(UnixMs(exchanged.0.saturating_add(wait.saturating_mul(1000))))
        }
        _ => None,
    };
    Some(Step { level, behind, rises })
}

/// The pace as it is set, with the condition that nobody has changed it since.
///
/// # Errors
/// [`StoreError::Storage`].
pub fn pace(store: &Store) -> Result<(Precondition, Pace), StoreError> {
    let row = store.row(Space::Cluster, PACE)?;
    let same = Precondition::Row(
        Space::Cluster,
        Bytes::from_static(PACE),
        row.as_ref().map(|(revision, _)| *revision),
    );
    let pace = row.and_then(|(_, row)| serde_json::from_slice(&row).ok());
    Ok((same, pace.unwrap_or_default()))
}

/// The change that sets the pace.
///
/// # Errors
/// Never for plain data; for JSON's sake.
pub fn put_pace(pace: &Pace) -> serde_json::Result<Change> {
    let row = serde_json::to_vec(pace)?.into();
    Ok(Change::PutRow(Space::Cluster, Bytes::from_static(PACE), row))
}

/// The change that raises the level to `level`, with the condition that the cluster is still what it
/// was when all members were found able to follow.
///
/// # Errors
/// The store cannot be read, or the cluster has no `meta` row.
pub fn raise(store: &Store, level: u32) -> anyhow::Result<(Precondition, Change)> {
    let row = store.row(Space::Cluster, META)?;
    let (revision, row) = row.ok_or_else(|| anyhow::anyhow!("the cluster is not formed yet"))?;
    // The row as it is: fields of a newer binary stay.
    let mut meta: serde_json::Value = serde_json::from_slice(&row)?;
    let before = meta["feature_level"].as_u64();
    let is_higher = before.is_some_and(|before| before < u64::from(level));
    anyhow::ensure!(is_higher, "the feature level has just changed");
    meta["feature_level"] = level.into();
    let same = Precondition::Row(Space::Cluster, Bytes::from_static(META), Some(revision));
    let meta = serde_json::to_vec(&meta)?.into();
    Ok((same, Change::PutRow(Space::Cluster, Bytes::from_static(META), meta)))
}

/// A task of the leader.
pub struct Raiser {
    store: Store,
    levels: Levels,
    able_since: Option<Instant>,
}

impl Raiser {
    /// For this node.
    #[must_use]
    pub fn new(store: Store, levels: Levels) -> Self {
        Self { store, levels, able_since: None }
    }

    async fn look(&mut self) -> anyhow::Result<()> {
        let (state, heard) = (self.store.state(), (self.levels)());
        let (same, mut known) = pace(&self.store)?;
        let step = next(&state, &heard, &known);
        let all_heard = state.members.keys().all(|node| heard.contains_key(node));
        let Some(step) = step.filter(|_| all_heard) else {
            self.able_since = None;
            return Ok(());
        };
        if known.note(&state, &heard, UnixMs(now_unix_ms())) {
            self.able_since = None;
            let why = "a binary was exchanged".to_owned();
            let write = command("system".to_owned(), why, vec![same], vec![put_pace(&known)?])?;
            self.store.write(write, DEADLINE).await?;
            return Ok(());
        }
        if !step.behind.is_empty() {
            self.able_since = None;
            return Ok(());
        }
        let steady = is_steady(*self.able_since.get_or_insert_with(Instant::now), Instant::now());
        if !steady || step.rises.is_none_or(|at| at.0 > now_unix_ms()) {
            return Ok(());
        }
        let (unchanged, put) = raise(&self.store, step.level)?;
        let why = format!("feature level {}: every member can follow", step.level);
        let note = Note::done(UnixMs(now_unix_ms()), "system", Verb::LevelRaise);
        let note = Note { why: why.clone(), ..note }.about(format!("level/{}", step.level));
        let changes = vec![put, (&note).into()];
        let write = command("system".to_owned(), why, vec![same, unchanged], changes)?;
        self.store.write(write, DEADLINE).await?;
        self.able_since = None;
        tracing::info!(level = step.level, "the cluster's feature level was raised");
        Ok(())
    }
}

impl Task for Raiser {
    type State = ();

    async fn wait(&mut self, _: &mut ()) {
        tokio::time::sleep(LOOK).await;
    }

    async fn round(&mut self, _: &mut ()) -> RoundResult {
        Ok(self.look().await?)
    }

    async fn stop(&mut self, _: ()) {
        self.able_since = None;
    }
}

/// Whether all members have supported the next level for long enough.
fn is_steady(able_since: Instant, now: Instant) -> bool {
    now.duration_since(able_since) >= Timings::get().level_steady
}

impl Pace {
    /// Notes the binaries of now, of members that were all heard of; says whether that is news.
    fn note(&mut self, state: &DeclaredState, heard: &Binaries, now: UnixMs) -> bool {
        let members = heard.iter().filter(|(node, _)| state.members.contains_key(node));
        let binaries: Binaries = members.map(|(node, it)| (*node, it.clone())).collect();
        let news = self.exchanged.is_none() || self.binaries != binaries;
        if news {
            (self.exchanged, self.binaries) = (Some(now), binaries);
        }
        news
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

    fn heard(state: &DeclaredState, levels: &[u32]) -> Binaries {
        let binary = |level: &u32| Binary { level: *level, version: "1".to_owned() };
        state.members.keys().copied().zip(levels.iter().map(binary)).collect()
    }

    #[test]
    fn a_step_names_who_is_behind_and_none_is_beyond_what_this_binary_knows() {
        let state = cluster(FIRST_RELEASE);
        let ids: Vec<NodeId> = state.members.keys().copied().collect();
        let behind = |levels: &[u32]| {
            let step = next(&state, &heard(&state, levels), &Pace::default()).unwrap();
            assert_eq!(step.level, FIRST_RELEASE + 1);
            step.behind
        };
        assert!(behind(&[3, 3, 3]).is_empty());
        assert_eq!(behind(&[3, 2, 3]), [(ids[1], Some(2))], "an older binary");
        assert_eq!(behind(&[3, 3]), [(ids[2], None)], "one is not heard of");
        let all_know = heard(&state, &[FEATURE_LEVEL, FEATURE_LEVEL, FEATURE_LEVEL + 1]);
        let far = next(&state, &all_know, &Pace::default()).unwrap();
        assert_eq!((far.level, far.behind.len()), (FEATURE_LEVEL, 0), "nobody confirms twice");
        for none in [FEATURE_LEVEL, 0] {
            let state = cluster(none);
            assert_eq!(next(&state, &heard(&state, &[99; 3]), &Pace::default()), None);
        }
    }

    #[test]
    fn the_way_back_stays_open_for_a_day_after_the_last_exchange() {
        let state = cluster(FIRST_RELEASE);
        let (old, new) = (heard(&state, &[3, 3, 2]), heard(&state, &[3, 3, 3]));
        let mut pace = Pace::default();
        let rises = |pace: &Pace| next(&state, &new, pace).unwrap().rises.map(|at| at.0);
        assert_eq!(rises(&pace), None, "nothing is known of exchanges yet");
        assert!(pace.note(&state, &old, UnixMs(1)));
        assert!(pace.note(&state, &new, UnixMs(5)));
        assert!(!pace.note(&state, &new, UnixMs(9)), "the same binaries");
        assert_eq!(rises(&pace), Some(5 + DAY));
        let mut patched = new.clone();
        patched.values_mut().next_back().unwrap().version = "1.0.1".to_owned();
        assert!(pace.note(&state, &patched, UnixMs(7)), "a version that knows the same level");
        assert_eq!(rises(&pace), Some(7 + DAY));
        pace.wait_s = None;
        assert_eq!(rises(&pace), None, "only when somebody says so");
    }

    #[test]
    fn up_to_the_first_release_nothing_is_waited_for() {
        let state = cluster(1);
        let never = Pace { wait_s: None, ..Pace::default() };
        let step = next(&state, &heard(&state, &[2, 3, 3]), &never).unwrap();
        assert_eq!((step.level, step.behind.len(), step.rises), (2, 0, Some(UnixMs(0))));
    }

    #[test]
    fn the_level_rises_by_itself_only_after_a_steady_minute() {
        let since = Instant::now();
        let after = |seconds| is_steady(since, since + Duration::from_secs(seconds));
        assert_eq!([after(59), after(60)], [false, true]);
    }

    #[test]
    fn a_row_of_the_pace_may_say_little() {
        let pace: Pace = serde_json::from_str("{}").unwrap();
        assert_eq!(pace, Pace::default());
        let never: Pace = serde_json::from_str(r#"{"wait_s": null}"#).unwrap();
        assert_eq!(never.wait_s, None);
    }
}
