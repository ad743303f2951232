//! Skips the runs that fall due while a job is paused, so that it is not late when it is resumed.

use crate::{JobState, Report};
use std::ops::RangeInclusive;
use watchkeep_model::{Kind, UnixMs, monitor::Paused};
use watchkeep_store::{Store, command::Change};

/// The row with the time of the last skipped run. Level 7, as pauses are.
pub(crate) const SKIPPED: &str = "skipped";

/// To be written with the tick that advances the clock over this time, which would make these jobs late.
pub(crate) fn skip_due_runs(
    store: &Store,
    tick: &RangeInclusive<UnixMs>,
) -> anyhow::Result<Vec<Change>> {
    let state = store.state();
    let paused = Paused::of(&state);
    let mut changes = Vec::new();
    for job in state.of(Kind::Job).filter(|it| paused.contains(&format!("job:{}", it.name))) {
        if let Some(current) = JobState::read(store, job)? {
            changes.extend(skip(job.name.as_str(), &current, tick)?);
        }
    }
    Ok(changes)
}

/// A job that was late before its pause stays late, or a moment of pause would hide that for a whole period.
pub(crate) fn skip(
    job: &str,
    state: &JobState,
    tick: &RangeInclusive<UnixMs>,
) -> serde_json::Result<Option<Change>> {
    let is_due = tick.contains(&state.timing.due) || tick.contains(&state.timing.deadline);
    is_due.then(|| Report::at(*tick.end()).put(job, SKIPPED)).transpose()
}
