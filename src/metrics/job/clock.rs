//! The clock against which jobs count as late. The leader writes it to the store, so it stops while no report can be
//! stored, and a gap in it is an outage.

use crate::{pause, read, sweep};
use serde::{Deserialize, Serialize};
use std::time::{Duration, Instant};
use watchkeep_base::clock::now;
use watchkeep_model::{Kind, UnixMs, maintenance::Window};
use watchkeep_store::{
    Store, StoreError,
    command::{Change, Command, Precondition, Space},
};
use watchkeep_task::{RoundResult, Task, async_trait};

const ROW: &str = "clock";
pub(crate) const TICK_MS: u64 = 10_000;
const TICK: Duration = Duration::from_millis(TICK_MS);
/// A report waits longer than this for a new leader, so none is lost in a shorter gap.
const OUTAGE_MS: u64 = 20_000;
const MAX_OUTAGES: usize = 100;
/// The rows of all jobs are swept at every so many ticks.
const SWEEP_TICKS: u64 = 60;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Clock {
    /// Level 5.
    pub(crate) now: UnixMs,
    /// Start and end, the oldest first. Level 5.
    pub(crate) outages: Vec<(UnixMs, UnixMs)>,
}

impl Clock {
    pub(crate) fn read(store: &Store) -> Result<Self, StoreError> {
        Ok(read(store, ROW)?.unwrap_or(Self { now: UnixMs(0), outages: Vec::new() }))
    }

    pub(crate) fn outages(&self) -> Vec<Window> {
        self.outages.iter().map(|&(start, end)| Window { start, end }).collect()
    }

    /// A long gap since the last tick is an outage. So is a leader whose process `started` after that tick, since no
    /// node may have been listening. Before the first tick, the creation of `first_job` counts as the last one.
    fn advanced(mut self, now: UnixMs, started: UnixMs, first_job: UnixMs) -> Self {
        let last = if self.now.0 > 0 { self.now } else { first_job };
        // Outages that a fast clock has put in the future are cut off at the present.
        self.outages.retain_mut(|(start, end)| {
            *end = now.min(*end);
            start < end
        });
        if now.since(last) > OUTAGE_MS || started > last {
            self.outages.push((last, now));
            self.outages.drain(..self.outages.len().saturating_sub(MAX_OUTAGES));
        }
        Self { now, ..self }
    }
}

/// On the leader, advances the clock while there are jobs.
pub struct JobClock {
    store: Store,
    started: Instant,
}

impl JobClock {
    #[must_use]
    pub fn new(store: Store) -> Self {
        Self { store, started: Instant::now() }
    }

    fn uptime_ms(&self) -> u64 {
        u64::try_from(self.started.elapsed().as_millis()).unwrap_or(u64::MAX)
    }
}

#[async_trait]
impl Task for JobClock {
    type State = u64;

    async fn wait(&mut self, _: &mut u64) {
        // In a fixed rhythm: a new leader that waited for a whole tick would make each failover an outage.
        tokio::time::sleep(Duration::from_millis(TICK_MS - self.uptime_ms() % TICK_MS)).await;
    }

    async fn round(&mut self, ticks: &mut u64) -> RoundResult {
        // From the monotonic clock, since the wall clock may have been wrong at the start.
        let started = UnixMs(now().0.saturating_sub(self.uptime_ms()));
        tick(&self.store, started, ticks.is_multiple_of(SWEEP_TICKS)).await?;
        *ticks += 1;
        Ok(())
    }
}

async fn tick(store: &Store, started: UnixMs, sweeps: bool) -> anyhow::Result<()> {
    let revision = store.row(Space::Job, ROW.as_bytes())?.map(|(revision, _)| revision);
    let first_job = store.state().of(Kind::Job).map(|job| job.created).min();
    let has_jobs = first_job.is_some();
    if !has_jobs && revision.is_none() {
        return Ok(());
    }
    let clock = Clock::read(store)?;
    let now = now();
    let change = match first_job {
        Some(first_job) => {
            let advanced = clock.clone().advanced(now, started, first_job);
            Change::PutRow(Space::Job, ROW.into(), serde_json::to_vec(&advanced)?.into())
        }
        None => Change::DeleteRow(Space::Job, ROW.into()),
    };
    let mut changes = pause::skip_due_runs(store, &(clock.now..=now))?;
    changes.push(change);
    let unchanged = vec![Precondition::Row(Space::Job, ROW.into(), revision)];
    store.write(Command::new("system", "the clock of jobs", unchanged, changes)?, TICK).await?;
    if sweeps || !has_jobs || clock.now > now {
        sweep::run(store, now).await?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_gap_and_a_restart_are_outages_and_an_election_is_none() {
        let outages = |now: u64, started: u64| {
            let clock = Clock { now: UnixMs(100_000), outages: Vec::new() };
            clock.advanced(UnixMs(now), UnixMs(started), UnixMs(50_000)).outages
        };
        assert_eq!(outages(115_000, 1), []);
        assert_eq!(outages(125_000, 1), [(UnixMs(100_000), UnixMs(125_000))]);
        assert_eq!(outages(112_000, 102_000), [(UnixMs(100_000), UnixMs(112_000))]);
    }

    #[test]
    fn a_clock_that_was_ahead_leaves_no_outage_in_the_future() {
        const AHEAD: u64 = 8 * 3_600_000;
        let tick = |clock: Clock, now| clock.advanced(UnixMs(now), UnixMs(1), UnixMs(1));
        let clock = Clock { now: UnixMs(100_000), outages: Vec::new() };
        let clock =
            [AHEAD + 110_000, AHEAD + 150_000, 160_000, 170_000].into_iter().fold(clock, tick);
        assert_eq!(clock.outages, [(UnixMs(100_000), UnixMs(160_000))]);
    }

    #[test]
    fn an_outage_before_the_first_tick_begins_with_the_first_job() {
        let outages = |now: u64| {
            let clock = Clock { now: UnixMs(0), outages: Vec::new() };
            clock.advanced(UnixMs(now), UnixMs(1), UnixMs(100_000)).outages
        };
        assert_eq!(outages(109_000), []);
        assert_eq!(outages(400_000), [(UnixMs(100_000), UnixMs(400_000))]);
    }
}
