//! Deletes the rows of deleted jobs, and resets timestamps that a fast clock has put in the future to the present.

use crate::{
    report::{PREFIX, Report, key},
    runs::declared_row,
};
use std::time::Duration;
use watchkeep_model::{Kind, UnixMs, cluster::DeclaredState};
use watchkeep_store::{
    Store,
    command::{Change, Command, Precondition, Space},
};

const MAX_ROWS: usize = 1_000_000;
const WRITE_DEADLINE: Duration = Duration::from_secs(10);
/// The clocks of the nodes may differ by so much.
const SKEW_MS: u64 = 60_000;

pub(crate) async fn run(store: &Store, now: UnixMs) -> anyhow::Result<()> {
    // Read the rows before the state: a job is declared before it gets a row, so a new job's rows are not deleted.
    let rows = store.rows(Space::Job, PREFIX.as_bytes(), MAX_ROWS)?;
    let state = store.state();
    let mut unchanged = Vec::new();
    let mut changes = Vec::new();
    for (key, revision, value) in &rows {
        if let Some(change) = correction(&state, key, value, now) {
            unchanged.push(Precondition::Row(Space::Job, key.clone(), Some(*revision)));
            changes.push(change);
        }
    }
    for job in state.of(Kind::Job).filter(|job| job.created.since(now) > SKEW_MS) {
        let name = job.name.as_str();
        let row = declared_row(job);
        if store.row(Space::Job, key(name, &row).as_bytes())?.is_none() {
            changes.push(Report::at(now).put(name, &row)?);
        }
    }
    if !changes.is_empty() {
        let command = Command::new("system", "sweeping the reports of jobs", unchanged, changes)?;
        store.write(command, WRITE_DEADLINE).await?;
    }
    Ok(())
}

pub(crate) fn correction(
    state: &DeclaredState,
    key: &[u8],
    value: &[u8],
    now: UnixMs,
) -> Option<Change> {
    let (job, row) = str::from_utf8(key).ok()?.strip_prefix(PREFIX)?.split_once('/')?;
    if state.get(Kind::Job, job).is_none() {
        return Some(Change::DeleteRow(Space::Job, key.to_vec().into()));
    }
    // The groups of a sender are no reports, and do not parse.
    let report: Report = serde_json::from_slice(value).ok()?;
    (report.at.since(now) > SKEW_MS).then(|| Report { at: now, ..report }.put(job, row).ok())?
}
