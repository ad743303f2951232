//! Computes the state of one job from its reports, and renders it as metrics.

use crate::{
    clock::{Clock, TICK_MS},
    report::Report,
    runs::Rows,
};
use std::fmt::Write as _;
use watchkeep_base::clock::now;
use watchkeep_model::{
    Kind, Resource, UnixMs,
    cluster::DeclaredState,
    dependency::start_delay_ms,
    duration::duration_ms,
    job::{EXIT_CODE, LATE, REPORT_LOST, Runs, Schedule, Timing, UP, scrape_name},
    spec::Settings,
};
use watchkeep_store::{Store, StoreError};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct JobState {
    pub timing: Timing,
    /// The start of the oldest run that has not ended.
    pub running_since: Option<UnixMs>,
    pub last: Option<Report>,
    /// The duration of the last run, if it reported its start.
    pub duration_ms: Option<u64>,
    pub last_success: Option<UnixMs>,
    pub last_failure: Option<Report>,
    pub log: Option<Report>,
    /// The exit code of the last run, or of a failure just before it; 0 if there is none.
    pub(crate) exit_code: u8,
    /// A pause has skipped a run since the last report, so that report no longer shows that it works.
    has_skipped: bool,
}

/// The schedule, the clock and the delays against which the reports of a job are evaluated.
pub(crate) struct Criteria {
    pub(crate) schedule: Schedule,
    pub(crate) clock: Clock,
    /// A failed or hung run stays visible for at least this long, even if a success follows.
    pub(crate) hold_ms: u64,
    /// For this long after an outage of the cluster, its programs may not be able to notify yet.
    pub(crate) warm_up_ms: u64,
}

#[derive(Clone, Copy)]
struct Delays {
    hold_ms: u64,
    warm_up_ms: u64,
}

impl Criteria {
    /// `None` if the schedule cannot be read.
    pub(crate) fn read(store: &Store, job: &Resource) -> Result<Option<Self>, StoreError> {
        let schedule = job.spec().and_then(|spec| Schedule::parse(spec).ok());
        let Some(schedule) = schedule else { return Ok(None) };
        let state = store.state();
        let kinds = [Kind::Settings, Kind::Dependency];
        let Delays { hold_ms, warm_up_ms } =
            *state.cached(&kinds, |_: Option<&Delays>| delays(&state));
        Ok(Some(Self { schedule, clock: Clock::read(store)?, hold_ms, warm_up_ms }))
    }

    /// Whether a failure is still shown after a success. An outage of the cluster restarts its `hold_ms`.
    fn is_still_shown(&self, failure: UnixMs, now: UnixMs) -> bool {
        let mut since = failure;
        for (start, end) in &self.clock.outages {
            // The cluster may have run for up to a tick after `start`.
            let is_interrupted = since >= *start || since.0 + self.hold_ms > start.0 + TICK_MS;
            if is_interrupted {
                since = since.max(UnixMs(end.0 + self.warm_up_ms));
            }
        }
        failure.since(now) < self.hold_ms && now.since(since) < self.hold_ms
    }
}

/// `hold_ms` is long enough for two scrapes, an evaluation and the notification. Only then is a failure certain to
/// appear in the history and in the availability.
fn delays(state: &DeclaredState) -> Delays {
    let Settings { prometheus, alertmanager, .. } = state.settings();
    let ms = |text: &str| duration_ms(text).unwrap_or(0);
    let scrape = ms(&prometheus.scrape_interval);
    let evaluation = ms(&prometheus.evaluation_interval);
    // An alert that joins an existing group, such as that of another failed job, waits for the group's interval.
    let notification = ms(&alertmanager.group_wait).max(ms(&alertmanager.group_interval));
    Delays {
        hold_ms: 2 * scrape + evaluation + notification,
        warm_up_ms: (scrape + 3 * evaluation).max(start_delay_ms(state)),
    }
}

impl JobState {
    /// `None` if its schedule cannot be read.
    ///
    /// # Errors
    /// The store cannot be read.
    pub fn read(store: &Store, job: &Resource) -> Result<Option<Self>, StoreError> {
        // Read the clock before the reports, so that a report that arrives in between cannot make the job look late.
        let Some(criteria) = Criteria::read(store, job)? else { return Ok(None) };
        Ok(Some(Self::of(Rows::read(store, job)?, &criteria, now())))
    }

    pub(crate) fn of(rows: Rows, criteria: &Criteria, now: UnixMs) -> Self {
        let Criteria { schedule, clock, .. } = criteria;
        let last_end = rows.end.as_ref().map_or(rows.declared, |it| it.at);
        let skipped = rows.skipped.filter(|at| *at > last_end);
        let last_end = skipped.unwrap_or(last_end);
        let running_since = rows.running_since(criteria);
        let recent = rows.failure.iter().filter(|it| criteria.is_still_shown(it.at, now));
        let exit_code = rows.end.iter().chain(recent).map(|it| it.exit_code).find(|it| *it > 0);
        Self {
            timing: schedule.timing(Runs { last_end, running_since }, &clock.outages(), clock.now),
            running_since,
            duration_ms: rows.duration_ms(),
            exit_code: exit_code.unwrap_or(0),
            has_skipped: skipped.is_some(),
            last: rows.end,
            last_success: rows.success.map(|it| it.at),
            last_failure: rows.failure,
            log: rows.log,
        }
    }

    /// Neither failed nor late, but an outage of the cluster may have lost a report.
    #[must_use]
    pub const fn is_unknown(&self) -> bool {
        self.timing.report_may_be_lost && !self.timing.is_late && self.exit_code == 0
    }

    pub(crate) fn metrics(&self) -> String {
        let is_late = self.timing.is_late;
        let is_up = if is_late || self.exit_code > 0 {
            Some(false)
        } else {
            (self.last.is_some() && !self.has_skipped && !self.is_unknown()).then_some(true)
        };
        let values = [
            (UP, "Whether the last run succeeded, and none is overdue.", is_up.map(u64::from)),
            (LATE, "Whether a report is overdue.", Some(is_late.into())),
            (
                EXIT_CODE,
                "Exit code of the last run, or of a failure just before it.",
                Some(self.exit_code.into()),
            ),
            (
                REPORT_LOST,
                "Whether an outage of the cluster may have lost its report.",
                Some(self.is_unknown().into()),
            ),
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

/// The metrics page of a job, for the scrape port. `None` if `name` is not the scrape name of a job.
#[must_use]
pub fn metrics(store: &Store, name: &str) -> Option<String> {
    let state = store.state();
    let job = state.get(Kind::Job, name.strip_prefix(&scrape_name(""))?)?;
    let read = JobState::read(store, job)
        .inspect_err(|error| tracing::warn!(%error, "a job cannot be read"));
    Some(read.ok()??.metrics())
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use watchkeep_model::fixture;

    #[test]
    fn a_failure_is_held_until_a_new_or_an_existing_group_is_notified() {
        let hold_s = |alertmanager| {
            let mut state = fixture::empty();
            fixture::put(
                &mut state,
                Kind::Settings,
                "default",
                json!({"alertmanager": alertmanager}),
            );
            delays(&state).hold_ms / 1_000
        };
        assert_eq!(hold_s(json!({})), 105);
        assert_eq!(hold_s(json!({"group_wait": "2m"})), 165);
    }
}
