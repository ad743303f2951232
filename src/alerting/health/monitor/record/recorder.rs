//! The leader's task that extends the record, hour by hour.
//!
//! The rows of a slice of time and the mark behind it are one write, on the condition that the mark has not moved. So a
//! crash or a second leader can neither skip a slice nor count it twice.

use super::{
    HOUR_MS, full_hour, kept,
    page::Page,
    rows::{self, IMPORTED, Mark, RESCAN, WATERMARK},
    spans::{self, Span},
};
use crate::monitor::{
    Catalog, Freshness, MetricsError, Observation, Observer, Status,
    history::{History, lookback_ms},
    uptime::{MAX_STEP_MS, Steps},
};
use bytes::Bytes;
use std::{collections::BTreeMap, sync::Arc, time::Duration};
use tokio::task::spawn_blocking;
use watchkeep_base::{clock::now, timings::Timings};
use watchkeep_model::{
    UnixMs, cluster::DeclaredState, maintenance::Window, shard::Shard, wall_clock,
};
use watchkeep_observe::prometheus::Prometheus as _;
use watchkeep_render::Placement;
use watchkeep_replica::Replicas;
use watchkeep_store::{
    Store,
    command::{Change, Command, Space},
};
use watchkeep_task::{RoundResult, Task, async_trait};

const WRITE_TIMEOUT: Duration = Duration::from_secs(30);
/// Samples can arrive this late.
const SETTLE_MS: u64 = HOUR_MS / 6;
/// Prometheus and long-term storage find new blocks within this time.
const IMPORT_SETTLE_MS: u64 = HOUR_MS / 3;
const MONITORS_PER_QUERY: usize = 1_000;
/// Few enough for an hour in short steps.
const TIMELINES_PER_QUERY: usize = 250;

/// The change that makes the recorder read the past again. `None` while the cluster can have no record.
#[must_use]
pub fn history_imported(state: &DeclaredState) -> Option<Change> {
    has_level(state).then(|| rows::set(IMPORTED, Some(now())))
}

fn has_level(state: &DeclaredState) -> bool {
    state.meta.feature_level >= Space::Availability.since_level()
}

pub struct Recorder {
    pub store: Store,
    pub replicas: Replicas,
    pub observer: Arc<Observer>,
}

#[async_trait]
impl Task for Recorder {
    /// The inputs of the last successful round. With the same ones there is nothing to do.
    type State = Option<(UnixMs, bool, bool)>;

    async fn wait(&mut self, _: &mut Self::State) {
        tokio::time::sleep(Timings::get().availability_check).await;
    }

    async fn round(&mut self, done: &mut Self::State) -> RoundResult {
        let state = self.store.state();
        if !has_level(&state) || !self.readiness(&state).contains(&true) {
            return Ok(());
        }
        let watermark = Mark::read(&self.store, WATERMARK)?;
        let imported = Mark::read(&self.store, IMPORTED)?;
        // The demo has its history before its monitors.
        if watermark.at.is_none() && watchkeep_model::monitor::all(&state).shared().is_empty() {
            return Ok(());
        }
        let are_ready = self.are_replicas_ready(&state);
        // A replica that restarts may be the only one with some minutes, so it gets an hour to return.
        let delay_ms = if are_ready { SETTLE_MS } else { SETTLE_MS + HOUR_MS };
        let target = full_hour(UnixMs(now().0.saturating_sub(delay_ms)));
        let has_import = imported.at.is_some_and(|at| now().since(at) > IMPORT_SETTLE_MS);
        let inputs = Some((target, are_ready, has_import));
        if *done == inputs {
            return Ok(());
        }
        if watermark.at.is_none() {
            let (start, is_complete) = self.metrics_start(&state, target).await?;
            if start < target {
                let mut changes = vec![rows::set(WATERMARK, Some(start))];
                // The missing source may reach further back.
                changes.extend(history_imported(&state).filter(|_| !is_complete));
                self.write(&[watermark], changes).await?;
            }
        } else if watermark.at > Some(now()) {
            // A clock that was ahead has left it there.
            self.write(&[watermark], vec![rows::set(WATERMARK, Some(target))]).await?;
        }
        Box::pin(self.advance(&state, WATERMARK, target)).await?;
        if has_import {
            let (start, is_complete) = self.metrics_start(&state, target).await?;
            if is_complete {
                let changes = vec![rows::set(IMPORTED, None), rows::set(RESCAN, Some(start))];
                self.write(&[imported], changes).await?;
            }
        }
        if are_ready {
            Box::pin(self.advance(&state, RESCAN, target)).await?;
        }
        *done = inputs;
        Ok(())
    }
}

impl Recorder {
    /// For each Prometheus that should run, whether it has caught up.
    fn readiness(&self, state: &DeclaredState) -> Vec<bool> {
        let mut ready = self.replicas.replicas();
        ready.retain(|it| it.has_caught_up);
        let placed = Placement::of(state).prometheus.into_iter().map(|((shard, _), node)| {
            ready.iter().any(|it| it.node == node && it.component == shard.prometheus())
        });
        placed.collect()
    }

    fn are_replicas_ready(&self, state: &DeclaredState) -> bool {
        !self.readiness(state).contains(&false)
    }

    async fn metrics_start(
        &self,
        state: &DeclaredState,
        target: UnixMs,
    ) -> Result<(UnixMs, bool), MetricsError> {
        let catalog = Catalog::default();
        let history = History { replicas: &self.replicas, state, catalog: &catalog };
        let (start, is_complete) = history.metrics_start(kept(target)).await?;
        Ok((start, is_complete && self.are_replicas_ready(state)))
    }

    /// Records the time from the mark `name` up to `target`, at most a day at once. What was recorded without a
    /// source is read again when that is back.
    async fn advance(
        &self,
        state: &Arc<DeclaredState>,
        name: &'static str,
        target: UnixMs,
    ) -> RoundResult {
        let Some(since) = Mark::read(&self.store, name)?.at.filter(|at| *at < target) else {
            return Ok(());
        };
        let (current, removed) = self.observe(state, since).await?;
        let statuses = [current.statuses(None, target), removed.statuses(None, target)].concat();
        let history = History { replicas: &self.replicas, state, catalog: &current.catalog };
        let midnight = midnights(&state.settings().time_zone)?;
        loop {
            let marks = [
                Mark::read(&self.store, name)?,
                Mark::read(&self.store, WATERMARK)?,
                Mark::read(&self.store, RESCAN)?,
            ];
            let (Some(start), Some(watermark)) =
                (marks[0].at.filter(|at| *at < target), marks[1].at)
            else {
                return Ok(());
            };
            let page = Page::at(start);
            let end = page.until(target).end.min(midnight(start));
            let (measured, is_complete) =
                measure(&history, &statuses, Window { start, end }).await?;
            let is_complete = is_complete && self.are_replicas_ready(state);
            if name == RESCAN && !is_complete {
                return Ok(());
            }
            let store = self.store.clone();
            let midnight = midnight.clone();
            let catalog = Arc::clone(&current.catalog);
            let changes = spawn_blocking(move || {
                let mut changes = rows::extend(
                    &store,
                    page,
                    measured,
                    (watermark, watermark.max(end)),
                    midnight,
                )?;
                let expired = rows::prune(&store, watermark.min(store.pruning_time()?))?;
                changes.extend(rows::note_owners(
                    &store,
                    &catalog.entries,
                    watermark,
                    !expired.is_empty(),
                )?);
                changes.extend(expired);
                changes.push(rows::set(name, (name == WATERMARK || end < target).then_some(end)));
                Ok::<_, MetricsError>(changes)
            });
            let mut changes = changes.await??;
            if !is_complete && marks[2].at.is_none() {
                changes.push(rows::set(RESCAN, Some(start)));
            }
            self.write(&marks, changes).await?;
            if end == target && start > since {
                tracing::info!(%since, "the record of availability has caught up");
            }
        }
    }

    /// The current monitors, and those removed `since` then. Scrapes and signals say which series are theirs.
    async fn observe(
        &self,
        state: &Arc<DeclaredState>,
        since: UnixMs,
    ) -> Result<(Observation, Observation), MetricsError> {
        let current = self.observer.observe(&self.replicas, state, Freshness::Complete).await?;
        let Observation { scrapes, signals, past_signals, .. } = &current;
        // A shard that is up must say what its monitors are, or the wrong series would be recorded for good.
        let n_shards = if self.are_replicas_ready(state) { Shard::count(state) } else { 1 };
        if scrapes.n_shards < n_shards || !signals.0.has_succeeded || !past_signals.0.has_succeeded
        {
            return Err(MetricsError::Incomplete);
        }
        let store = self.store.clone();
        let state = Arc::clone(state);
        let both = spawn_blocking(move || {
            current.of_removed(&store, &state, since).map(|removed| (current, removed))
        });
        Ok(both.await??)
    }

    async fn write(&self, read: &[Mark], changes: Vec<Change>) -> RoundResult {
        let unchanged = read.iter().copied().map(Mark::unchanged).collect();
        let command =
            Command::new("system", "", unchanged, changes).map_err(|it| it.to_string())?;
        let written = self.store.write(command, WRITE_TIMEOUT).await?;
        self.store.wait_applied(written.index, WRITE_TIMEOUT).await;
        Ok(())
    }
}

/// A function that returns the end of the day of a time.
pub(super) fn midnights(
    zone: &str,
) -> Result<impl Fn(UnixMs) -> UnixMs + Clone + Send + Sync + use<>, wall_clock::InvalidZone> {
    let zone = wall_clock::zone(zone)?;
    Ok(move |at: UnixMs| {
        let tomorrow = wall_clock::to_local(&zone, at).0.tomorrow();
        tomorrow
            .map_or(UnixMs(u64::MAX), |day| wall_clock::to_instant(&zone, day, Default::default()))
    })
}

/// Times in maintenance are recorded too. Readers leave them out, by what is declared then. Also returns whether
/// all sources have responded.
async fn measure(
    history: &History<'_>,
    statuses: &[Status<'_>],
    slice: Window,
) -> Result<(BTreeMap<Bytes, Vec<Span>>, bool), MetricsError> {
    let mut measured = BTreeMap::new();
    let mut is_complete = true;
    let mut by_lookback: BTreeMap<Option<u64>, Vec<&Status<'_>>> = BTreeMap::new();
    for status in statuses {
        by_lookback.entry(lookback_ms(history.state, &[status])).or_default().push(status);
    }
    let batches: Vec<_> =
        by_lookback.values().flat_map(|it| it.chunks(MONITORS_PER_QUERY)).collect();
    for monitors in batches {
        let found = history.steps(monitors, slice, MAX_STEP_MS).await?;
        // The sums are those of one replica. Where they show a gap, its partner may have checks, also failed ones.
        // And a minute in which a monitor was paused or moved would count in full.
        let has_gaps = |steps: &Steps| (1..spans::length(slice)).contains(&steps.observed_ms);
        let with_gaps: Vec<_> =
            monitors.iter().zip(&found).filter(|it| has_gaps(it.1)).map(|it| *it.0).collect();
        let mut timelines = Vec::new();
        for some in with_gaps.chunks(TIMELINES_PER_QUERY) {
            timelines.extend(history.timelines(some, slice).await?);
        }
        let mut timelines = timelines.into_iter();
        for (status, mut steps) in monitors.iter().zip(found) {
            let mut observed = Vec::from_iter((steps.observed_ms > 0).then_some(slice));
            if has_gaps(&steps)
                && let Some(timeline) = timelines.next()
            {
                is_complete &= timeline.is_complete;
                steps.down_ms = timeline.down_ms;
                observed = timeline.observed;
                let start = observed.first().map_or(slice.start, |it| it.start);
                steps.first = steps.first.filter(|at| at.since(start) <= MAX_STEP_MS);
            }
            is_complete &= steps.is_complete;
            let key = rows::key(Page::at(slice.start), rows::owner(&status.entry.monitor));
            measured.insert(key, spans::of_steps(steps, &observed, slice));
        }
    }
    Ok((measured, is_complete))
}
