//! The state of one job, and its metrics.

use crate::{
    clock::Clock,
    read,
    report::{Report, key},
};
use std::fmt::Write as _;
use watchkeep_model::{
    Kind, Resource, UnixMs,
    job::{EXIT_CODE, LATE, Runs, Schedule, Timing, UP, scrape_name},
};
use watchkeep_store::{Store, StoreError};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct JobState {
    pub timing: Timing,
    pub running_since: Option<UnixMs>,
    pub last: Option<Report>,
    /// Of the last run, if it reported its start and no other has begun.
    pub duration_ms: Option<u64>,
    pub last_success: Option<UnixMs>,
    pub log: Option<Report>,
}

impl JobState {
    /// `None` if its schedule cannot be read.
    ///
    /// # Errors
    /// The store cannot be read.
    pub fn read(store: &Store, job: &Resource) -> Result<Option<Self>, StoreError> {
        let schedule = job.spec_as().ok().and_then(|spec| Schedule::parse(&spec).ok());
        let Some(schedule) = schedule else { return Ok(None) };
        // The clock first: a report that comes in between then makes the job no later.
        let clock = Clock::read(store)?;
        // Older ones are of a deleted job with the same name.
        let row = |row: &str| {
            let report: Option<Report> = read(store, &key(job.name.as_str(), row))?;
            Ok::<_, StoreError>(report.filter(|it| it.at >= job.created))
        };
        let (start, last) = (row("start")?.map(|it| it.at), row("end")?);
        let last_end = last.as_ref().map_or(job.created, |it| it.at);
        let running_since = start.filter(|at| *at > last_end);
        Ok(Some(Self {
            timing: schedule.timing(Runs { last_end, running_since }, &clock.outages(), clock.now),
            running_since,
            duration_ms: start.filter(|at| *at <= last_end).map(|at| last_end.since(at)),
            last,
            last_success: row("success")?.map(|it| it.at),
            log: row("log")?,
        }))
    }

    fn metrics(&self) -> String {
        let exit_code = self.last.as_ref().map(|it| u64::from(it.exit_code));
        let is_late = self.timing.is_late;
        let is_up = if is_late { Some(false) } else { exit_code.map(|code| code == 0) };
        let values = [
            (UP, "Whether the last run succeeded, and none is overdue.", is_up.map(u64::from)),
            (LATE, "Whether a report is overdue.", Some(is_late.into())),
            (EXIT_CODE, "Exit code of the last run.", Some(exit_code.unwrap_or(0))),
            (
                "watchkeep_job_running",
                "Whether a run has begun and not ended.",
                Some(self.running_since.is_some().into()),
            ),
        ];
        let times = [
            (
                "watchkeep_job_due_timestamp_seconds",
                "When the next run is due.",
                Some(self.timing.due.0),
            ),
            (
                "watchkeep_job_last_success_timestamp_seconds",
                "When it last succeeded.",
                self.last_success.map(|it| it.0),
            ),
            ("watchkeep_job_duration_seconds", "How long the last run took.", self.duration_ms),
        ];
        let values = values.map(|(name, help, value)| (name, help, value.map(|it| it.to_string())));
        let seconds = |ms: u64| format!("{}.{:03}", ms / 1000, ms % 1000);
        let times = times.map(|(name, help, ms)| (name, help, ms.map(seconds)));
        let mut text = String::new();
        for (name, help, value) in values.into_iter().chain(times) {
            if let Some(value) = value {
                let _ = writeln!(text, "# HELP {name} {help}\n# TYPE {name} gauge\n{name} {value}");
            }
        }
        text
    }
}

/// For the scrape port; `None` if `name` is not that of a job.
#[must_use]
pub fn metrics(store: &Store, name: &str) -> Option<String> {
    let state = store.state();
    let job = state.get(Kind::Job, name.strip_prefix(&scrape_name(""))?)?;
    let read = JobState::read(store, job)
        .inspect_err(|error| tracing::warn!(%error, "a job cannot be read"));
    Some(read.ok()??.metrics())
}
