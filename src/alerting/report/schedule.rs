//! The leader's task that sends the daily summary and the periodic reports when they are due.
//!
//! It stores nothing. The queue accepts one message for each key, so a new leader can try again without knowing what the
//! previous one has sent.

use crate::{
    due::{Due, due, due_period},
    incidents::critical_incidents,
    periodic, summary_text,
};
use serde_json::json;
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};
use watchkeep_base::clock::now;
use watchkeep_base::error_chain::ErrorChain;
use watchkeep_model::{
    PRODUCT, UnixMs,
    maintenance::Window,
    spec::{DailySummary, ScheduledReport, Settings},
    wall_clock,
};
use watchkeep_notify::sending::push::{Push, PushError, Pushes};
use watchkeep_replica::Replicas;
use watchkeep_store::Store;
use watchkeep_task::{RoundResult, Task, async_trait};

/// How often the task checks whether a message is due.
const INTERVAL: Duration = Duration::from_secs(20);
/// How long a new leader waits to have applied the whole log.
const CATCH_UP_TIMEOUT: Duration = Duration::from_secs(5);

type Failure = Box<dyn std::error::Error + Send + Sync>;

/// A message that is due.
enum Job {
    Summary(DailySummary, Due),
    Report(ScheduledReport, Window),
}

/// The leader's task that sends summaries and reports.
pub struct ScheduledMessages {
    pub store: Store,
    /// For the metrics in reports.
    pub replicas: Replicas,
    /// Queues the messages.
    pub pushes: Pushes,
    /// The sender that the messages show: the product's name on this site.
    pub sender: Arc<str>,
}

#[async_trait]
impl Task for ScheduledMessages {
    type State = BTreeSet<String>;

    async fn wait(&mut self, _: &mut BTreeSet<String>) {
        tokio::time::sleep(INTERVAL).await;
    }

    async fn round(&mut self, sent: &mut BTreeSet<String>) -> RoundResult {
        self.send_due(now(), sent).await;
        Ok(())
    }
}

impl ScheduledMessages {
    /// Sends the messages that are due, except those whose keys are in `sent`.
    async fn send_due(&self, now: UnixMs, sent: &mut BTreeSet<String>) {
        let state = self.store.state();
        let settings = state.settings();
        let jobs = jobs(settings, now);
        sent.retain(|key| jobs.contains_key(key));
        for (key, job) in jobs {
            if sent.contains(&key) {
                continue;
            }
            match self.send(&key, job, settings, now).await {
                Ok(()) => drop(sent.insert(key)),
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
        self.store.barrier(CATCH_UP_TIMEOUT).await?;
        let push = match job {
            Job::Summary(spec, due) => self.summary(&spec, due, settings, now).await?,
            Job::Report(spec, period) => {
                Some(periodic::message(&self.store, &self.replicas, &spec, period).await?)
            }
        };
        let Some(push) = push else { return Ok(()) };
        let push = Push { sender: self.sender.to_string(), key: Some(key.to_owned()), ..push };
        // Scope the key to `PRODUCT` and not to the sender, so that rebranding the site does not send a message twice.
        match self.pushes.push_with_key_scope(PRODUCT, &push).await {
            // An earlier leader has sent it, and the data has changed since.
            Ok(_) | Err(PushError::Reused) => Ok(()),
            // The receiver does not exist or has no destination. Retrying would not help, so the message is skipped.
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
        spec: &DailySummary,
        due: Due,
        settings: &Settings,
        now: UnixMs,
    ) -> Result<Option<Push>, Failure> {
        let (store, day) = (self.store.clone(), Window { start: due.since, end: due.at });
        let read = move || critical_incidents(&store, day, &[], now);
        let incidents = tokio::task::spawn_blocking(read).await??;
        let zone = Some(spec.location.as_str()).filter(|it| !it.is_empty()).unwrap_or("UTC");
        let since = format!("{} {} {zone}", due.day_before, spec.time);
        Ok((spec.always || !incidents.is_empty()).then(|| Push {
            receiver: spec.receiver.clone(),
            title: summary_text::title(spec.language, &incidents),
            text: summary_text::text(spec.language, &since, &incidents),
            // The severity also decides for how long delivery is retried.
            severity: if incidents.is_empty() { "info" } else { "warning" },
            links: settings.public_url.iter().map(|url| (String::new(), url.clone())).collect(),
            sender: String::new(),
            key: None,
        }))
    }
}

/// The messages that are due, by their deduplication keys.
fn jobs(settings: &Settings, now: UnixMs) -> BTreeMap<String, Job> {
    let summary = summary_spec(settings).and_then(|spec| {
        let due = due(&spec, now)?;
        Some((format!("daily-summary/{}", due.day), Job::Summary(spec, due)))
    });
    let reports = settings.reports.iter().filter_map(|spec| {
        let zone = periodic::zone(spec, settings).ok()?;
        let period = due_period(spec, &zone, now)?;
        let (day, _) = wall_clock::to_local(&zone, period.end);
        let ScheduledReport { receiver, schedule, projects, group_by, language, .. } = spec;
        let key =
            json!(["report", day.to_string(), receiver, schedule, projects, group_by, language]);
        Some((key.to_string(), Job::Report(spec.clone(), period)))
    });
    summary.into_iter().chain(reports).collect()
}

/// The declared summary, with the site's time zone if it names none.
fn summary_spec(settings: &Settings) -> Option<DailySummary> {
    let mut spec = settings.daily_summary.clone()?;
    if spec.location.is_empty() {
        spec.location.clone_from(&settings.time_zone);
    }
    Some(spec)
}

#[cfg(test)]
#[path = "schedule_tests.rs"]
mod tests;
