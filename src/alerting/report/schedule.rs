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
use std::{collections::BTreeSet, sync::Arc, time::Duration};
use watchkeep_base::clock::now;
use watchkeep_base::error_chain::ErrorChain;
use watchkeep_health::monitor::Observer;
use watchkeep_model::{
    PRODUCT, UnixMs,
    cluster::DeclaredState,
    language::Language,
    maintenance::Window,
    spec::{DailySummary, ReportGrouping, ScheduledReport, Settings, Subscriptions},
    wall_clock,
};
use watchkeep_notify::{
    audience::subscribers::{self, Subscriber},
    sending::push::{Push, PushError, Pushes},
};
use watchkeep_replica::Replicas;
use watchkeep_store::Store;
use watchkeep_task::{RoundResult, Task, async_trait};
use watchkeep_text::t;

/// How often the task checks whether a message is due.
const INTERVAL: Duration = Duration::from_secs(20);
/// How long a new leader waits to have applied the whole log.
const CATCH_UP_TIMEOUT: Duration = Duration::from_secs(5);
/// When subscribers get their mail, unless the site has a daily summary at another time.
const MORNING: &str = "08:00";
/// How long before their subscriptions expire a person is asked to sign in.
const REMINDER_MS: u64 = 7 * 24 * 3_600_000;

type Failure = Box<dyn std::error::Error + Send + Sync>;

/// The content of a message that is due.
#[derive(PartialEq)]
enum Job {
    /// With the names of its projects; none = all.
    Summary(DailySummary, Due, Vec<String>),
    Report(ScheduledReport, Window),
    Reminder(Language),
}

/// A message that is due.
struct Scheduled {
    /// The queue accepts one message with this key.
    key: String,
    receiver: String,
    job: Job,
}

/// The leader's task that sends summaries and reports.
pub struct ScheduledMessages {
    pub store: Store,
    /// For the metrics in reports.
    pub replicas: Replicas,
    pub observer: Arc<Observer>,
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
        let mut waiting = scheduled(&state, now);
        sent.retain(|key| waiting.iter().any(|it| it.key == *key));
        waiting.retain(|it| !sent.contains(&it.key));
        while !waiting.is_empty() {
            let first = waiting.remove(0);
            // Subscribers with the same projects and language share a report's queries.
            let mut same: Vec<_> = waiting.extract_if(.., |it| it.job == first.job).collect();
            same.push(first);
            match self.send(&same, state.settings(), now).await {
                Ok(()) => sent.extend(same.into_iter().map(|it| it.key)),
                // The round does not fail: the runner would repeat a report's heavy queries within seconds.
                Err(error) => {
                    let error = ErrorChain(&*error).to_string();
                    let key = same[0].key.as_str();
                    tracing::warn!(
                        error,
                        key,
                        "a summary or report was not sent; it is tried again"
                    );
                }
            }
        }
    }

    /// Sends one or more messages with the same content.
    async fn send(
        &self,
        messages: &[Scheduled],
        settings: &Settings,
        now: UnixMs,
    ) -> Result<(), Failure> {
        self.store.barrier(CATCH_UP_TIMEOUT).await?;
        let push = match &messages[0].job {
            Job::Summary(spec, due, projects) => {
                self.summary(spec, *due, projects.clone(), settings, now).await?
            }
            Job::Report(spec, period) => Some(
                periodic::message(&self.store, &self.replicas, &self.observer, spec, *period)
                    .await?,
            ),
            Job::Reminder(language) => Some(reminder(*language, settings)),
        };
        let Some(push) = push else { return Ok(()) };
        for Scheduled { key, receiver, .. } in messages {
            self.queue(key, Push { receiver: receiver.clone(), ..push.clone() }).await?;
        }
        Ok(())
    }

    async fn queue(&self, key: &str, push: Push) -> Result<(), Failure> {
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
        projects: Vec<String>,
        settings: &Settings,
        now: UnixMs,
    ) -> Result<Option<Push>, Failure> {
        let store = self.store.clone();
        let day = Window { start: due.since, end: due.at };
        let read = move || critical_incidents(&store, day, &projects, now);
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

/// The messages that are due, whether or not they were sent.
fn scheduled(state: &DeclaredState, now: UnixMs) -> Vec<Scheduled> {
    let settings = state.settings();
    let summary = summary_spec(settings).and_then(|spec| {
        let due = due(&spec, now)?;
        let key = format!("daily-summary/{}", due.day);
        let receiver = spec.receiver.clone();
        Some(Scheduled { key, receiver, job: Job::Summary(spec, due, Vec::new()) })
    });
    let reports = settings.reports.iter().filter_map(|spec| {
        let (day, job) = due_report(spec.clone(), settings, now)?;
        let ScheduledReport { receiver, schedule, projects, group_by, language, .. } = spec;
        let key = json!(["report", day, receiver, schedule, projects, group_by, language]);
        Some(Scheduled { key: key.to_string(), receiver: receiver.clone(), job })
    });
    let personal = subscribers::all(state, now).flat_map(|it| subscribed(&it, settings, now));
    summary.into_iter().chain(reports).chain(personal).collect()
}

/// The report if it is due, with the day after its period.
fn due_report(spec: ScheduledReport, settings: &Settings, now: UnixMs) -> Option<(String, Job)> {
    let zone = periodic::zone(&spec, settings).ok()?;
    let period = due_period(&spec, &zone, now)?;
    let (day, _) = wall_clock::to_local(&zone, period.end);
    Some((day.to_string(), Job::Report(spec, period)))
}

/// What is due for a subscriber. The keys leave out the projects, so that a change of rights repeats nothing.
fn subscribed(subscriber: &Subscriber, settings: &Settings, now: UnixMs) -> Vec<Scheduled> {
    let Subscriptions { daily_summary, report, language, .. } = subscriber.subscriptions;
    let projects: Vec<String> =
        subscriber.projects.names().unwrap_or_default().iter().cloned().collect();
    let (time, location) = summary_spec(settings).map_or_else(
        || (MORNING.to_owned(), settings.time_zone.clone()),
        |it| (it.time, it.location),
    );
    let report = report.and_then(|schedule| {
        let spec = ScheduledReport {
            receiver: String::new(),
            schedule,
            time: time.clone(),
            location: location.clone(),
            projects: projects.clone(),
            group_by: ReportGrouping::default(),
            language,
        };
        due_report(spec, settings, now).map(|(day, job)| (format!("report/{day}"), job))
    });
    let spec = DailySummary { receiver: String::new(), time, location, always: false, language };
    let summary = due(&spec, now).filter(|_| daily_summary);
    let summary = summary
        .map(|due| (format!("daily-summary/{}", due.day), Job::Summary(spec, due, projects)));
    let receiver = &subscriber.receiver;
    let expiring = subscriber.expires.filter(|at| at.since(now) <= REMINDER_MS);
    let expiring = expiring.map(|at| (format!("reminder/{at}"), Job::Reminder(language)));
    let jobs = summary.into_iter().chain(report).chain(expiring);
    jobs.map(|(key, job)| Scheduled {
        key: format!("{receiver}/{key}"),
        receiver: receiver.clone(),
        job,
    })
    .collect()
}

fn reminder(language: Language, settings: &Settings) -> Push {
    Push {
        receiver: String::new(),
        title: t!(language, notice.sign_in_title).to_owned(),
        text: t!(language, notice.sign_in).to_owned(),
        severity: "warning",
        links: settings.public_url.iter().map(|url| (String::new(), url.clone())).collect(),
        sender: String::new(),
        key: None,
    }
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
