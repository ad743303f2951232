//! How each task is doing: for the log, the status, the metrics and readiness.

use super::TaskSpec;
use std::{
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::Duration,
};
use tokio::time::Instant;
use watchkeep_base::clock::now;
use watchkeep_model::{UnixMs, observed::Fault};
use watchkeep_telemetry::metrics::{Family, to_f64};

const CODE: &str = "WK-3081";
/// Rounds that have failed for this long, or for their limit, make a task stuck.
const FAILING: Duration = Duration::from_mins(5);
/// After a crash, a task is down until it has run for this long again.
const STABLE: Duration = Duration::from_secs(10);
/// A crash stays in the status for this long.
const CRASH_SHOWN: Duration = Duration::from_hours(1);
const MAX_REASON_CHARS: usize = 300;

/// Of all tasks of a node. Cheap to clone.
#[derive(Debug, Clone, Default)]
pub struct TaskHealth(Arc<Mutex<Vec<Recorder>>>);

/// Writes the record of one task.
#[derive(Debug, Clone)]
pub(crate) struct Recorder(Arc<Mutex<Record>>);

/// Durations come from the monotonic clock, and people read the other.
#[derive(Debug, Clone, Copy)]
struct Moment {
    instant: Instant,
    unix: UnixMs,
}

impl Moment {
    fn now() -> Self {
        Self { instant: Instant::now(), unix: now() }
    }

    fn elapsed(self) -> Duration {
        self.instant.elapsed()
    }
}

#[derive(Debug, Clone)]
struct Record {
    spec: TaskSpec,
    round_began: Option<Moment>,
    last_success: Option<UnixMs>,
    last_duration: Option<Duration>,
    failures: u64,
    crashes: u64,
    streak: Option<FailureStreak>,
    last_crash: Option<Crash>,
}

#[derive(Debug, Clone)]
struct FailureStreak {
    since: Moment,
    count: u64,
    last_error: String,
}

#[derive(Debug, Clone)]
struct Crash {
    at: Moment,
    reason: String,
    /// Until the next start.
    pause: Duration,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Condition {
    Down,
    Hanging,
    Failing,
    Restarted,
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

fn shorten(text: &str) -> String {
    text.chars().take(MAX_REASON_CHARS).collect()
}

impl Recorder {
    pub(crate) fn round_began(&self) {
        lock(&self.0).round_began = Some(Moment::now());
    }

    /// Returns how long it took.
    pub(crate) fn round_ended(&self, error: Option<String>) -> Duration {
        let mut record = lock(&self.0);
        let took = record.round_began.take().map_or(Duration::ZERO, Moment::elapsed);
        record.last_duration = Some(took);
        let task = record.spec.name;
        let streak = record.streak.take();
        let Some(error) = error else {
            record.last_success = Some(now());
            return took;
        };
        let (since, count) =
            streak.map_or_else(|| (Moment::now(), 1), |it| (it.since, it.count + 1));
        // One failure is common during an election. A long streak must not fill the log.
        match count {
            1 => tracing::info!(task, error, "a round failed, and is retried"),
            5 | 25 => tracing::warn!(task, error, count, "rounds keep failing"),
            _ if count % 250 == 0 => tracing::warn!(task, error, count, "rounds keep failing"),
            _ => {}
        }
        record.failures += 1;
        record.streak = Some(FailureStreak { since, count, last_error: shorten(&error) });
        took
    }

    pub(crate) fn stopped(&self) {
        let mut record = lock(&self.0);
        (record.round_began, record.streak) = (None, None);
    }

    pub(crate) fn crashed(&self, reason: &str, pause: Duration) {
        let mut record = lock(&self.0);
        tracing::error!(
            task = record.spec.name,
            reason,
            ?pause,
            "a task crashed, and is restarted"
        );
        record.crashes += 1;
        record.last_crash = Some(Crash { at: Moment::now(), reason: shorten(reason), pause });
    }
}

impl Record {
    /// The worst that is wrong with it, since when, and a message. Without a quorum every write fails, and that has a
    /// fault of its own.
    fn problem(&self, has_quorum: bool) -> Option<(Condition, Moment, String)> {
        let limit = self.spec.round_limit;
        let crash = self.last_crash.as_ref().filter(|it| it.at.elapsed() < CRASH_SHOWN);
        if let Some(crash) = crash.filter(|it| it.at.elapsed() < it.pause + STABLE) {
            let message = format!("is down, and is being restarted: {}", crash.reason);
            return Some((Condition::Down, crash.at, message));
        }
        if let Some(began) = self.round_began.filter(|it| it.elapsed() > limit) {
            let message = format!("hangs: a round has taken more than {} s", limit.as_secs());
            return Some((Condition::Hanging, began, message));
        }
        let is_long = |it: &&FailureStreak| has_quorum && it.since.elapsed() > FAILING.min(limit);
        if let Some(streak) = self.streak.as_ref().filter(is_long) {
            let message = format!("keeps failing: {}", streak.last_error);
            return Some((Condition::Failing, streak.since, message));
        }
        crash.map(|it| (Condition::Restarted, it.at, format!("was restarted: {}", it.reason)))
    }

    fn condition(&self, has_quorum: bool) -> Option<Condition> {
        self.problem(has_quorum).map(|(condition, ..)| condition)
    }
}

impl TaskHealth {
    pub(crate) fn add(&self, spec: TaskSpec) -> Recorder {
        let recorder = Recorder(Arc::new(Mutex::new(Record {
            spec,
            round_began: None,
            last_success: None,
            last_duration: None,
            failures: 0,
            crashes: 0,
            streak: None,
            last_crash: None,
        })));
        lock(&self.0).push(recorder.clone());
        recorder
    }

    fn records(&self) -> Vec<Record> {
        lock(&self.0).iter().map(|it| lock(&it.0).clone()).collect()
    }

    /// The name of a vital task that is down or hangs.
    #[must_use]
    pub fn vital_task_down(&self) -> Option<&'static str> {
        let is_down =
            |it: &Record| matches!(it.condition(false), Some(Condition::Down | Condition::Hanging));
        self.records().into_iter().find(|it| it.spec.is_vital && is_down(it)).map(|it| it.spec.name)
    }

    #[must_use]
    pub fn faults(&self, has_quorum: bool) -> Vec<Fault> {
        let fault = |record: Record| {
            let (_, since, message) = record.problem(has_quorum)?;
            let object = format!("task/{}", record.spec.name);
            Some(Fault { code: CODE.to_owned(), object, message, since: since.unix })
        };
        self.records().into_iter().filter_map(fault).collect()
    }

    /// A task with a loop of its own has no rounds, and so no last success or duration.
    #[must_use]
    pub fn metrics(&self, has_quorum: bool) -> Vec<Family> {
        let records = self.records();
        let family = |name, help, counter, value: &dyn Fn(&Record) -> Option<f64>| {
            let sample = |it: &Record| Some((vec![("task", it.spec.name.to_owned())], value(it)?));
            Family { name, help, counter, samples: records.iter().filter_map(sample).collect() }
        };
        let is_stuck =
            |it: &Record| it.condition(has_quorum).is_some_and(|it| it != Condition::Restarted);
        vec![
            family(
                "watchkeep_task_stuck",
                "1 while a background task is down, hangs or keeps failing",
                false,
                &|it| Some(f64::from(u8::from(is_stuck(it)))),
            ),
            family("watchkeep_task_failures", "Rounds that failed", true, &|it| {
                Some(to_f64(it.failures))
            }),
            family("watchkeep_task_crashes", "Panics and early returns", true, &|it| {
                Some(to_f64(it.crashes))
            }),
            family(
                "watchkeep_task_last_success_timestamp_seconds",
                "When the last successful round ended",
                false,
                &|it| it.last_success.map(|at| to_f64(at.0) / 1000.0),
            ),
            family(
                "watchkeep_task_last_duration_seconds",
                "Duration of the last round",
                false,
                &|it| it.last_duration.map(|it| it.as_secs_f64()),
            ),
        ]
    }
}
