//! Once a day a receiver is told what was critical since the day before, for how long, and who took it.
//! Weekly and monthly [reports](crate::report) are sent in the same way.
//!
//! ```text
//! settings ──► due ──────────┐
//! history of alerts ─────────┼─► incidents ─► words ─► the notifier's queue, under the day as key
//! who took what ─────────────┘
//! ```
//!
//! The leader does it, and remembers nothing: the queue takes one message a day, so the next leader may
//! try again whatever became of the one before.

mod due;
mod incidents;
pub(crate) mod words;

use crate::{Replicas, report};
use due::{Due, due, due_period};
pub(crate) use incidents::Incident;
pub use incidents::taken_by;
use incidents::{HandledFiring, incidents};
use serde_json::json;
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};
use watchkeep_base::clock::now;
use watchkeep_base::error_chain::ErrorChain;
use watchkeep_channel::alert::Severity;
use watchkeep_model::{
    PRODUCT, UnixMs,
    label::Labels,
    maintenance::Window,
    spec::{DailySummary, ScheduledReport, Settings},
    wall_clock,
};
use watchkeep_notify::{
    record::handling,
    sending::push::{Push, PushError, Pushes},
};
use watchkeep_observe::rules::AlertLog;
use watchkeep_store::{Store, StoreError};
use watchkeep_task::{RoundResult, Task};

/// From one look at the clock to the next.
const EVERY: Duration = Duration::from_secs(20);
/// For a new leader to have applied everything.
const CATCH_UP: Duration = Duration::from_secs(5);

type Failure = Box<dyn std::error::Error + Send + Sync>;

/// A message that is due.
enum Job {
    Summary(DailySummary, Due),
    Report(ScheduledReport, Window),
}

/// Sends summaries and reports, while this node leads.
pub struct Summaries {
    /// What is declared, and what happened.
    pub store: Store,
    /// For the metrics in reports.
    pub replicas: Replicas,
    /// Takes the message.
    pub pushes: Pushes,
    /// As whom it is told: what the product is called here.
    pub sender: Arc<str>,
}

impl Task for Summaries {
    type State = BTreeSet<String>;

    async fn wait(&mut self, _: &mut BTreeSet<String>) {
        tokio::time::sleep(EVERY).await;
    }

    async fn round(&mut self, done: &mut BTreeSet<String>) -> RoundResult {
        self.send_due(now(), done).await;
        Ok(())
    }
}

impl Summaries {
    /// Sends what is due, unless its key is among those that this node has `done`.
    async fn send_due(&self, now: UnixMs, done: &mut BTreeSet<String>) {
        let state = self.store.state();
        let settings = state.settings();
        let jobs = jobs(settings, now);
        done.retain(|key| jobs.contains_key(key));
        for (key, job) in jobs {
            if done.contains(&key) {
                continue;
            }
            match self.send(&key, job, settings, now).await {
                Ok(()) => drop(done.insert(key)),
                // The round does not fail: the runner would repeat a report's heavy queries within seconds.
                Err(error) => {
                    let error = ErrorChain(&*error).to_string();
                    tracing::warn!(
                        error,
                        key,
                        "a summary or report was not sent; it is tried again"
                    );
                }
            }
        }
    }

    async fn send(
        &self,
        key: &str,
        job: Job,
        settings: &Settings,
        now: UnixMs,
    ) -> Result<(), Failure> {
        self.store.barrier(CATCH_UP).await?;
        let push = match job {
            Job::Summary(wanted, due) => self.summary(&wanted, due, settings, now).await?,
            Job::Report(spec, period) => {
                Some(report::message(&self.store, &self.replicas, &spec, period).await?)
            }
        };
        let Some(push) = push else { return Ok(()) };
        let push = Push { sender: self.sender.to_string(), key: Some(key.to_owned()), ..push };
        // The keys stay the same when the product gets another name.
        match self.pushes.push_of(PRODUCT, &push).await {
            // An earlier leader has sent it, and the data has changed since.
            Ok(_) | Err(PushError::Reused) => Ok(()),
            Err(error @ (PushError::Missing(_) | PushError::Nobody(_))) => {
                tracing::warn!(%error, key, "a summary or report is left out");
                Ok(())
            }
            Err(error) => Err(error.into()),
        }
    }

    /// `None` if there is nothing to report.
    async fn summary(
        &self,
        wanted: &DailySummary,
        due: Due,
        settings: &Settings,
        now: UnixMs,
    ) -> Result<Option<Push>, Failure> {
        let (store, day) = (self.store.clone(), Window { start: due.since, end: due.at });
        let read = move || critical_incidents(&store, day, &[], now);
        let incidents = tokio::task::spawn_blocking(read).await??;
        let zone = Some(wanted.location.as_str()).filter(|it| !it.is_empty()).unwrap_or("UTC");
        let since = format!("{} {} {zone}", due.day_before, wanted.time);
        Ok((wanted.always || !incidents.is_empty()).then(|| Push {
            receiver: wanted.receiver.clone(),
            title: words::title(wanted.language, &incidents),
            text: words::text(wanted.language, &since, &incidents),
            // Also decides for how long it is tried.
            severity: if incidents.is_empty() { "info" } else { "warning" },
            links: settings.public_url.iter().map(|url| (String::new(), url.clone())).collect(),
            sender: String::new(),
            key: None,
        }))
    }
}

/// What is due, by the key under which the queue takes it once.
fn jobs(settings: &Settings, now: UnixMs) -> BTreeMap<String, Job> {
    let summary = wanted(settings).and_then(|wanted| {
        let due = due(&wanted, now)?;
        Some((format!("daily-summary/{}", due.day), Job::Summary(wanted, due)))
    });
    let reports = settings.reports.iter().filter_map(|spec| {
        let zone = report::zone(spec, settings).ok()?;
        let period = due_period(spec, &zone, now)?;
        let (day, _) = wall_clock::shown(&zone, period.end);
        let ScheduledReport { receiver, schedule, projects, group_by, language, .. } = spec;
        let key =
            json!(["report", day.to_string(), receiver, schedule, projects, group_by, language]);
        Some((key.to_string(), Job::Report(spec.clone(), period)))
    });
    summary.into_iter().chain(reports).collect()
}

/// The summary as it is declared, in the site's time zone where it names none.
fn wanted(settings: &Settings) -> Option<DailySummary> {
    let mut wanted = settings.daily_summary.clone()?;
    if wanted.location.is_empty() {
        wanted.location.clone_from(&settings.time_zone);
    }
    Some(wanted)
}

/// What was critical during `period` in `projects`; in all, if there are none.
pub(crate) fn critical_incidents(
    store: &Store,
    period: Window,
    projects: &[String],
    now: UnixMs,
) -> Result<Vec<Incident>, StoreError> {
    let is_critical = |labels: &Labels| {
        let project = labels.get("project").map_or("", String::as_str);
        Severity::of(labels) == Severity::Critical && report::covers(projects, project)
    };
    let firings = AlertLog::new(store.clone()).firings(period.start, is_critical)?.into_iter();
    let before_it = firings.filter(|firing| firing.from < period.end);
    let taken = before_it.map(|firing| -> Result<HandledFiring, StoreError> {
        let done = handling::read(store, firing.fingerprint)?.map(|(_, care)| care.done);
        let by = taken_by(&done.unwrap_or_default(), &firing);
        Ok((firing, by))
    });
    Ok(incidents(taken.collect::<Result<_, StoreError>>()?, now))
}

#[cfg(test)]
mod tests;
