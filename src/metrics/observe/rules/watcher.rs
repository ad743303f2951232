//! Runs the rounds on the leader: queries the replicas, stores the changes, and publishes the table.

use super::{
    AlertLog,
    cause::{reader::Reader, readings::Readings},
    definitions::{Definitions, RemovedMonitors},
    ending::{Evidence, ReplicaRules},
    log::{Draft, LogState},
    missed::{self, Gap},
    observed::{self, ExternalLabels},
    origins::Origins,
    orphans::SuspectsByReplica,
    paused::PauseFilter,
    queries::{QUERY_TIMEOUT, RoundQueries, rule_filter},
    round::{Round, Rounds},
    snapshot::{Coverage, Gaps, Snapshot},
    track::{self, AlertChange},
    unreadable::UnreadableReplicas,
};
use crate::prometheus::Prometheus;
use futures_util::future::join_all;
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::{Duration, Instant},
};
use watchkeep_base::clock::now;
use watchkeep_model::{Kind, NodeId, Revision, UnixMs, cluster::DeclaredState};
use watchkeep_store::{Store, StoreError, WriteError, command::Command};
use watchkeep_task::{RoundResult, Task, async_trait};

/// Between two rounds: twenty times as long as the last one took, or four times while alerts are leaving, within
/// these limits.
const PAUSE: [Duration; 2] = [Duration::from_secs(2), Duration::from_secs(20)];
/// For a write.
const TIMEOUT: Duration = Duration::from_secs(5);
/// A change of rules or thresholds is not the cause of an end that comes this much later.
const CHANGE_TAKES_EFFECT: Duration = Duration::from_mins(5);
/// While alerts are active, the time of the last round is stored at least this often.
const MARK_MS: u64 = 60_000;
/// Between two removals of old transitions.
const SWEEP: Duration = Duration::from_mins(10);
/// Alerts in one write.
const BATCH: usize = 300;

/// The leader's task that keeps the table of firings current.
pub struct FiringTracker {
    pub node: NodeId,
    pub store: Store,
    pub prometheus: Arc<dyn Prometheus>,
    pub rounds: Rounds,
    /// Sets or clears the fault about replicas that cannot be read.
    pub report_fault: Box<dyn Fn(Option<String>) + Send + Sync>,
}

#[derive(Debug, thiserror::Error)]
enum RoundError {
    #[error("reading the history")]
    Read(#[from] StoreError),
    #[error("writing the history")]
    Write(#[from] WriteError),
    #[error("no random bytes for a request id: {0}")]
    Random(getrandom::Error),
}

/// What a leader keeps between rounds.
#[derive(Default)]
pub struct Term {
    /// The duration of the last round.
    took: Duration,
    /// Ends are being confirmed, or more are likely to follow.
    is_ending: bool,
    swept: Option<Instant>,
    /// `None` at first and after a failure, when it is not known what was written.
    log: Option<LogState>,
    gaps: Gaps,
    removed: RemovedMonitors,
    paused: PauseFilter,
    suspects: SuspectsByReplica,
    /// By node and component.
    readings: BTreeMap<(NodeId, &'static str), Readings>,
    unreadable: UnreadableReplicas,
    /// The last round had complete coverage, so nothing was missed since.
    is_watching: bool,
    /// The rules and thresholds of the last round, and when they changed unless the firings have adopted that.
    definitions: Option<(Arc<DeclaredState>, Option<Instant>)>,
}

impl Term {
    /// True once, when the last change of rules, thresholds and checks has had the time to take effect.
    fn adopts(&mut self, state: &Arc<DeclaredState>) -> bool {
        let kinds = [Kind::RuleGroup, Kind::Threshold];
        let mut changed =
            match self.definitions.take().filter(|(known, _)| known.shares(state, &kinds)) {
                Some((known, changed)) if known.shares(state, &[Kind::Job, Kind::Target]) => {
                    changed
                }
                // Targets may change all the time, so they do not prolong the wait.
                Some((_, Some(changed))) => Some(changed),
                _ => Some(Instant::now()),
            };
        let adopts = changed.take_if(|at| at.elapsed() >= CHANGE_TAKES_EFFECT).is_some();
        self.definitions = Some((state.clone(), changed));
        adopts
    }
}

#[async_trait]
impl Task for FiringTracker {
    type State = Term;
    const STARTS_AT_ONCE: bool = true;

    async fn wait(&mut self, term: &mut Term) {
        let factor = match term.readings.values().any(|it| it.has_backlog) {
            true => 0,
            false if term.is_ending => 4,
            false => 20,
        };
        let pause = (term.took * factor).clamp(PAUSE[0], PAUSE[1]);
        // Requests start a round early, but rounds never take more than half of the time.
        tokio::time::sleep(term.took.min(PAUSE[0])).await;
        let _ = tokio::time::timeout(pause, self.rounds.requested()).await;
    }

    async fn round(&mut self, term: &mut Term) -> RoundResult {
        let began = Instant::now();
        self.reconcile(term).await?;
        term.took = began.elapsed();
        if term.swept.is_none_or(|at| at.elapsed() >= SWEEP) {
            term.swept = Some(Instant::now());
            self.sweep(term).await?;
        }
        self.report_unreadable(term, Instant::now())
    }

    async fn stop(&mut self, _: Term) {
        self.rounds.publish(None);
        (self.report_fault)(None);
    }
}

impl FiringTracker {
    async fn reconcile(&self, term: &mut Term) -> Result<(), RoundError> {
        let mut log = match term.log.take() {
            Some(log) => log,
            None => {
                // A new leader may not have applied yet what the old one wrote.
                self.store.barrier(TIMEOUT).await?;
                self.log().load()?
            }
        };
        let state = self.store.state();
        let external = ExternalLabels::of(&state);
        let watched = log.head.watched;
        term.removed.update(&state, now());
        let listed = self.prometheus.replicas();
        let queries =
            RoundQueries::begin(&*self.prometheus, &state, &external, &listed, &mut term.suspects)
                .await;
        let mut snapshot = queries.snapshot(listed, &mut term.gaps).await;
        term.paused.apply(&mut snapshot, &state, now());
        let names = track::needed_rules(&log.active, &snapshot, watched);
        let mut replicas = queries.rules(&mut snapshot, &names).await;
        let is_complete = snapshot.coverage >= Coverage::Complete;
        if is_complete && !term.is_watching {
            log = self.add_missed(log, &snapshot, &external).await?;
        }
        term.is_watching = is_complete;

        let departures =
            with_evidence(&state, &term.removed, &snapshot, &replicas, watched, |evidence| {
                track::departures(&log.active, &replicas, evidence)
            });
        let findings = term.readings.values().flat_map(Readings::findings);
        let known = findings.filter(|(_, it)| it.has_history).map(|it| it.0).collect();
        let mut previous = std::mem::take(&mut term.readings);
        let mut reads = Vec::new();
        for (&ReplicaRules { replica, .. }, departures) in replicas.iter().zip(departures) {
            let previous = previous.remove(&(replica.node, replica.component)).unwrap_or_default();
            reads.push(previous.renew(Reader { queries: &queries, replica }, departures, &known));
        }
        for (readings, it) in join_all(reads).await.into_iter().zip(&mut replicas) {
            it.findings = readings.findings().collect();
            term.readings.insert((it.replica.node, it.replica.component), readings);
        }
        term.unreadable.update(queries.into_failures(), Instant::now());
        let adopt = term.adopts(&state);
        let changes =
            with_evidence(&state, &term.removed, &snapshot, &replicas, watched, |evidence| {
                track::changes(&log.active, evidence, adopt)
            });

        term.is_ending = is_complete
            && log
                .active
                .iter()
                .any(|(alert, row)| !row.no_data && !snapshot.alerts.contains_key(alert));
        let watched = if is_complete { snapshot.at } else { watched };
        for batch in changes.chunks(BATCH) {
            log = self.write(log, batch, watched).await?;
        }
        if watched.since(log.stored_watched) >= MARK_MS && !log.active.is_empty() {
            log = self.write(log, &[], watched).await?;
        }
        log.head.watched = watched;
        let last = self.rounds.latest();
        let origins = Origins::new(last.as_ref().map(|it| &it.origins), &log.active, &state, now());
        self.rounds.publish(Some(Round { origins, ..Round::new(&log.active, snapshot) }));
        term.log = Some(log);
        Ok(())
    }

    /// If no twin covers for such a replica, no alert ends. The round then fails, so that `WatchkeepTaskStuck` fires.
    fn report_unreadable(&self, term: &Term, now: Instant) -> RoundResult {
        let state = self.store.state();
        let name_of = |node| {
            state.members.get(&node).map_or_else(|| node.to_string(), |it| it.name.to_string())
        };
        let fault = term.unreadable.fault(now, name_of);
        (self.report_fault)(fault.clone());
        fault.filter(|_| !term.is_watching).map_or(Ok(()), |fault| Err(fault.into()))
    }

    /// Adds to the history what began and ended since the last complete round. It is tried once.
    async fn add_missed(
        &self,
        mut log: LogState,
        snapshot: &Snapshot,
        external: &ExternalLabels,
    ) -> Result<LogState, RoundError> {
        let Some(gap) = Gap::since(log.head.watched, now()) else { return Ok(log) };
        let evaluations = match gap.read(&*self.prometheus, external, QUERY_TIMEOUT).await {
            Ok(evaluations) => evaluations,
            Err(error) => {
                tracing::warn!(%error, "the history lacks alerts that no leader saw");
                return Ok(log);
            }
        };
        let names: BTreeSet<String> =
            missed::names(&evaluations).into_iter().map(str::to_owned).collect();
        if names.is_empty() {
            return Ok(log);
        }
        let rules = observed::rules(
            &*self.prometheus,
            &rule_filter("alert", &names),
            external,
            QUERY_TIMEOUT,
        )
        .await;
        let found =
            gap.transitions(&evaluations, &log.active, &rules, &self.store.state(), snapshot);
        for batch in found.chunks(BATCH) {
            let (next, draft) = self.log().draft(log, batch, &[], snapshot.at)?;
            log = next;
            self.commit(&mut log, draft).await?;
        }
        Ok(log)
    }

    async fn write(
        &self,
        log: LogState,
        changes: &[AlertChange],
        watched: UnixMs,
    ) -> Result<LogState, RoundError> {
        let transitions: Vec<_> = changes.iter().flat_map(|it| it.transitions.clone()).collect();
        let rows: Vec<_> =
            changes.iter().filter_map(|it| Some((it.fingerprint, it.row.clone()?))).collect();
        let (mut log, draft) = self.log().draft(log, &transitions, &rows, watched)?;
        self.commit(&mut log, draft).await?;
        Ok(log)
    }

    async fn sweep(&self, term: &mut Term) -> Result<(), RoundError> {
        let Some(mut log) = term.log.take() else { return Ok(()) };
        while let Some(draft) = self.log().sweep(&mut log, self.store.pruning_time()?)? {
            self.commit(&mut log, draft).await?;
        }
        term.log = Some(log);
        Ok(())
    }

    async fn commit(&self, log: &mut LogState, draft: Draft) -> Result<(), RoundError> {
        let actor = format!("node/{}", self.node);
        let command = Command::new(actor, "alert states", vec![draft.condition], draft.changes)
            .map_err(RoundError::Random)?;
        log.revision = Some(Revision(self.store.write(command, TIMEOUT).await?.index));
        log.stored_watched = log.head.watched;
        Ok(())
    }

    fn log(&self) -> AlertLog {
        AlertLog::new(self.store.clone())
    }
}

fn with_evidence<T>(
    state: &DeclaredState,
    removed: &RemovedMonitors,
    snapshot: &Snapshot,
    replicas: &[ReplicaRules],
    watched: UnixMs,
    decide: impl FnOnce(&Evidence<'_>) -> T,
) -> T {
    decide(&Evidence {
        snapshot,
        replicas,
        definitions: &Definitions::new(state).with_removed(removed),
        watched,
        now: now(),
    })
}

#[cfg(test)]
mod tests;
