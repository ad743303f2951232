//! Undoes a revision after which healthy targets go down.
//!
//! Each revision that affects scraping is watched for a while. What was up just before is read from
//! Prometheus, so a new leader can continue the watch. Each shard is judged by its own targets. Revisions
//! from before a change of the number of shards are no longer judged, since healthy targets then
//! disappear from one Prometheus by moving to another.

use super::{
    MAX_STATUS_AGE_MS, NodeObservation, Safety,
    culprit::UNDO_ACTOR,
    failed_targets::{Baseline, Fallen, Id, is_node_failure},
    now,
    previous_state::{self, Change},
    scope::{self, Scope},
    target_query::Prometheus,
    undo::Undone,
};
use std::{
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
    sync::Arc,
    time::Duration,
};
use tokio::time::Instant;
use watchkeep_base::error_chain::ErrorChain;
use watchkeep_model::{
    NodeId, Revision,
    cluster::DeclaredState,
    observed::ProcessState,
    shard::{Shard, Spread},
    spec::SafetySettings,
};
use watchkeep_render::surely_same;

/// One Prometheus: where it runs, and whose targets it scrapes.
type Replica = (NodeId, Shard);

/// Between two checks of the targets; longer if there are very many.
const CHECK_INTERVAL: Duration = Duration::from_secs(2);
/// How long a drop must last if another replica does not see it. The node may have lost its network, which its
/// other targets show only after their next scrape.
const CONFIRM_AFTER: Duration = Duration::from_secs(20);
/// After an undo, older revisions of the same jobs are not judged until its effect can be seen.
const RECOVERY: Duration = Duration::from_secs(40);
/// The baseline is taken this many seconds before a revision.
const JUST_BEFORE: f64 = 1.0;
/// How far back a new leader looks for revisions it must watch.
const MAX_HISTORY_ENTRIES: usize = 2000;

/// Runs for ever; acts only while this node leads.
pub(super) async fn watch(safety: &Safety) {
    let mut changes = safety.store.changes();
    let mut watches = Watches::default();
    loop {
        changes.mark_unchanged();
        let settings = safety.settings();
        if !safety.is_leader() || !settings.undo {
            watches = Watches::default();
        } else {
            watches.add_new_revisions(safety, &settings);
            watches.check(safety, &settings).await;
        }
        tokio::select! {
            changed = changes.changed() => if changed.is_err() { return },
            () = tokio::time::sleep(CHECK_INTERVAL) => {}
        }
    }
}

#[derive(Default)]
struct Watches {
    /// Newest revision known; `None` right after this node began to lead.
    known: Option<Revision>,
    /// When that was: what is newer was written after it.
    known_at: Option<Instant>,
    /// The state as of then.
    known_state: Option<Arc<DeclaredState>>,
    /// Newest first.
    all: Vec<Watch>,
    /// Targets that some revision removed explicitly, and since when that is known. They do not count
    /// as lost for any revision.
    removed_targets: Vec<(Instant, Id)>,
    next_check: Option<Instant>,
}

/// The inputs that all revisions share in one check.
struct CheckContext {
    replicas: Vec<Replica>,
    /// Addresses of members without a fresh status.
    dead: BTreeSet<IpAddr>,
    /// Paused, or removed explicitly of late and not declared again.
    removed_targets: BTreeSet<Id>,
}

/// One revision that is watched.
struct Watch {
    change: Change,
    scope: Scope,
    /// When it was written at the earliest, by our own monotonic clock.
    written: Instant,
    until: Instant,
    /// Not judged before this time, because a newer revision was undone.
    paused_until: Option<Instant>,
    /// By replica: the moment just before by its clock, and what was up then.
    before: BTreeMap<Replica, (f64, Baseline)>,
    /// Since when its targets are seen to have fallen.
    fallen_since: Option<Instant>,
}

/// The worst drop that a replica sees, and whether the other replicas of its shard agree.
struct ObservedDrop {
    fallen: Fallen,
    unanimous: bool,
}

impl Watches {
    /// Begins to watch what was written since the last time.
    fn add_new_revisions(&mut self, safety: &Safety, settings: &SafetySettings) {
        let state = safety.store.state();
        let window = Duration::from_secs(settings.watch_seconds.into());
        let since = self.known.unwrap_or_else(|| first_to_watch(safety, state.index, window));
        let known_at = self.known_at.replace(Instant::now());
        // Most writes touch no target; their history is not read.
        let untouched = self.known_state.as_ref().is_some_and(|before| surely_same(before, &state));
        if untouched || since.0 >= state.index {
            self.known = Some(since.max(Revision(state.index)));
            self.known_state = Some(state);
            return;
        }
        let Ok(mut entries) = safety.store.history_since(since) else { return };
        entries.retain(|entry| entry.revision.0 <= state.index);
        // What goes to another shard has not fallen.
        let spread = Spread::of(&state);
        if self.known_state.as_ref().is_some_and(|before| Spread::of(before) != spread) {
            self.all.clear();
        }
        let has_same_shards = |change: &Change| Shard::wanted(&change.before) == spread.wanted;
        self.all.retain(|watch| has_same_shards(&watch.change));
        let mut new = Vec::new();
        for change in previous_state::changes(&state, entries).into_iter().filter(has_same_shards) {
            let scope = Scope::of(&change);
            let removed = scope.removed.iter().cloned();
            self.removed_targets.extend(removed.map(|target| (Instant::now(), target)));
            if scope.jobs.is_empty() || change.actor == UNDO_ACTOR {
                continue;
            }
            // Rather a little too early than too late: it must be before what the change did.
            let age = known_at.map_or(Duration::from_millis(now().since(change.at)), |known_at| {
                known_at.elapsed()
            });
            let written = Instant::now().checked_sub(age.min(window)).unwrap_or_else(Instant::now);
            tracing::debug!(revision = %change.revision, jobs = scope.jobs.len(), "watching targets");
            new.push(Watch {
                change,
                scope,
                written,
                until: written + window,
                paused_until: None,
                before: BTreeMap::new(),
                fallen_since: None,
            });
        }
        new.append(&mut self.all);
        self.all = new;
        self.known = Some(Revision(state.index));
        self.known_state = Some(state);
    }

    async fn check(&mut self, safety: &Safety, settings: &SafetySettings) {
        let now = Instant::now();
        self.all.retain(|watch| watch.until > now);
        let window = Duration::from_secs(settings.watch_seconds.into()) + RECOVERY;
        self.removed_targets.retain(|(since, _)| since.elapsed() < window);
        if self.all.is_empty() || self.next_check.is_some_and(|at| at > now) {
            return;
        }
        let nodes = safety.fleet.nodes();
        let context = CheckContext {
            replicas: replicas(&nodes),
            dead: dead_hosts(safety, &nodes),
            removed_targets: self.removed_targets(safety),
        };
        let mut n_targets = 0;
        let mut undone = None;
        for (position, watch) in self.all.iter_mut().enumerate() {
            watch.read_baselines(safety, &context.replicas).await;
            n_targets += watch.before.values().map(|(_, it)| it.known.len()).max().unwrap_or(0);
            if watch.paused_until.is_some_and(|until| until > now) {
                continue;
            }
            if let Some(reason) = watch.verdict(safety, settings, &context).await
                && watch.undo(safety, &reason).await
            {
                undone = Some(position);
                break;
            }
        }
        if let Some(position) = undone {
            self.pause_overlapping(position);
        }
        self.next_check = Some(now + CHECK_INTERVAL.max(Duration::from_millis(n_targets as u64)));
    }

    fn removed_targets(&self, safety: &Safety) -> BTreeSet<Id> {
        let mut removed_targets: BTreeSet<Id> =
            self.removed_targets.iter().map(|(_, target)| target.clone()).collect();
        if !removed_targets.is_empty() {
            for declared in scope::declared(&safety.store.state()) {
                removed_targets.remove(&declared);
            }
        }
        removed_targets.extend(scope::paused(&safety.store.state()));
        removed_targets
    }

    /// After an undo, pauses the older watches on the same jobs until its effect can be seen.
    fn pause_overlapping(&mut self, undone: usize) {
        let undone = self.all.remove(undone);
        let until = Instant::now() + RECOVERY;
        for watch in self.all.iter_mut().filter(|watch| watch.scope.overlaps(&undone.scope)) {
            watch.paused_until = Some(until);
            watch.until += RECOVERY;
            watch.fallen_since = None;
        }
    }
}

impl Watch {
    fn jobs(&self) -> Vec<&str> {
        self.scope.jobs.keys().map(String::as_str).collect()
    }

    /// Reads what was up just before from replicas that were not asked yet.
    async fn read_baselines(&mut self, safety: &Safety, replicas: &[Replica]) {
        for replica in replicas {
            if self.before.contains_key(replica) {
                continue;
            }
            let (node, shard) = *replica;
            let prometheus = Prometheus { fleet: &*safety.fleet, node, shard };
            let queried_at = Instant::now();
            let Ok(time) = prometheus.time().await else { continue };
            let at = time - queried_at.duration_since(self.written).as_secs_f64() - JUST_BEFORE;
            match prometheus.baseline(&self.jobs(), at).await {
                Ok(baseline) => {
                    self.before.insert(*replica, (at, baseline));
                }
                Err(reason) => tracing::debug!(%node, reason, "its targets are asked for later"),
            }
        }
    }

    /// Why it must be undone, if it must.
    async fn verdict(
        &mut self,
        safety: &Safety,
        settings: &SafetySettings,
        context: &CheckContext,
    ) -> Option<String> {
        let Some(observed) = self.worst_drop(safety, settings, context).await else {
            self.fallen_since = None;
            return None;
        };
        let first = *self.fallen_since.get_or_insert_with(Instant::now);
        let duration = first.elapsed();
        // Seen twice at least; longer where the replicas disagree.
        let enough = if observed.unanimous { CHECK_INTERVAL / 2 } else { CONFIRM_AFTER };
        (duration >= enough).then(|| self.reason(&observed.fallen))
    }

    /// The worst drop among the replicas, ignoring those whose unrelated targets are down too.
    async fn worst_drop(
        &self,
        safety: &Safety,
        settings: &SafetySettings,
        context: &CheckContext,
    ) -> Option<ObservedDrop> {
        let mut worst = None::<(Shard, Fallen)>;
        let mut unaffected = BTreeSet::new();
        for replica in &context.replicas {
            let Some((at, baseline)) = self.before.get(replica) else { continue };
            let (node, shard) = *replica;
            let prometheus = Prometheus { fleet: &*safety.fleet, node, shard };
            let Ok(now) = prometheus.now(&self.jobs()).await else { continue };
            let judge = |now| {
                Fallen::of(baseline, &now, &self.scope, &context.removed_targets, &context.dead)
            };
            let mut fallen = judge(now);
            if fallen.is_a_drop(settings) {
                // Targets of other pools can have the same label `job`.
                let Ok(all) = prometheus.all_now().await else { continue };
                fallen = judge(all);
            }
            if !fallen.is_a_drop(settings) {
                unaffected.insert(shard);
                continue;
            }
            let Ok((n_before, n_lost)) = prometheus.others(&self.jobs(), *at).await else {
                continue;
            };
            if is_node_failure(n_before, n_lost, settings) {
                tracing::info!(%node, n_before, n_lost, "targets fell everywhere: not the change");
                continue;
            }
            if worst.as_ref().is_none_or(|(_, worst)| worst.n_lost() < fallen.n_lost()) {
                worst = Some((shard, fallen));
            }
        }
        let observed =
            |(shard, fallen)| ObservedDrop { fallen, unanimous: !unaffected.contains(&shard) };
        worst.map(observed)
    }

    fn reason(&self, fallen: &Fallen) -> String {
        let jobs = self.jobs().into_iter().take(3).collect::<Vec<_>>().join(", ");
        let examples = fallen.lost.iter().take(5).map(|(_, instance)| instance.as_str());
        let mut examples: Vec<&str> = examples.collect();
        if fallen.lost.len() > examples.len() {
            examples.push("…");
        }
        format!(
            "{} of {} healthy targets of {jobs} fell within {} s: {}",
            fallen.n_lost(),
            fallen.n_healthy,
            self.written.elapsed().as_secs(),
            examples.join(", ")
        )
    }

    /// Returns `false` if it has to be retried.
    async fn undo(&self, safety: &Safety, reason: &str) -> bool {
        match safety.undo(&self.change, reason).await {
            Ok(Undone::At(_) | Undone::Nothing | Undone::Cannot) => true,
            Err(error) => {
                let error = ErrorChain(&error);
                tracing::warn!(%error, "a change that lost targets is undone later");
                false
            }
        }
    }
}

/// The revision after which everything is still young enough to be watched.
fn first_to_watch(safety: &Safety, index: u64, window: Duration) -> Revision {
    let newest = safety.store.history(None, None, MAX_HISTORY_ENTRIES).unwrap_or_default();
    let young = |at| u128::from(now().since(at)) < window.as_millis();
    let oldest = newest.iter().take_while(|entry| young(entry.at)).last();
    Revision(oldest.map_or(index, |entry| entry.revision.0.saturating_sub(1)))
}

/// The ready Prometheus replicas on nodes with a fresh status.
fn replicas(nodes: &[NodeObservation]) -> Vec<Replica> {
    let fresh = nodes.iter().filter(|node| node.age_ms <= MAX_STATUS_AGE_MS);
    let ready = fresh.flat_map(|node| {
        let ready = node.status.components.iter().filter(|it| it.state == ProcessState::Ready);
        ready.filter_map(|it| Some((node.status.id, Shard::of_prometheus(&it.name)?)))
    });
    ready.collect()
}

/// Addresses of members without a fresh status.
fn dead_hosts(safety: &Safety, nodes: &[NodeObservation]) -> BTreeSet<IpAddr> {
    let alive: BTreeSet<NodeId> =
        nodes.iter().filter(|it| it.age_ms <= MAX_STATUS_AGE_MS).map(|it| it.status.id).collect();
    let state = safety.store.state();
    let silent = state.members.values().filter(|member| !alive.contains(&member.id));
    silent.map(|member| member.address).collect()
}
