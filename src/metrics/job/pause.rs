//! Skips the runs that fall due while a job is paused, so that it is not late when it is resumed.

use crate::{JobState, Report};
use watchkeep_model::{Kind, UnixMs, monitor::Paused};
use watchkeep_store::{Store, command::Change};

/// The row with the time of the last skipped run. Level 7, as pauses are.
pub(crate) const SKIPPED: &str = "skipped";

/// To be written with the tick that advances the clock to `now`, which would make these jobs late.
pub(crate) fn skip_due_runs(store: &Store, now: UnixMs) -> anyhow::Result<Vec<Change>> {
    let state = store.state();
    let (paused, mut changes) = (Paused::of(&state), Vec::new());
    for job in state.of(Kind::Job).filter(|it| paused.contains(&format!("job:{}", it.name))) {
        if let Some(current) = JobState::read(store, job)? {
            changes.extend(skip(job.name.as_str(), &current, now)?);
        }
    }
    Ok(changes)
}

pub(crate) fn skip(job: &str, state: &JobState, now: UnixMs) -> serde_json::Result<Option<Change>> {
    let is_due = state.timing.due.min(state.timing.deadline) <= now;
    is_due.then(|| Report::at(now).put(job, SKIPPED)).transpose()
}
