//! Once a day a receiver is told what was critical since the day before, for how long, and who took it.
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
mod words;

use due::{Due, due};
pub use incidents::taken_by;
use incidents::{HandledFiring, Incident, incidents};
use jiff::civil::Date;
use std::{sync::Arc, time::Duration};
use watchkeep_base::clock::now;
use watchkeep_base::{error_chain::ErrorChain, shutdown::Shutdown};
use watchkeep_channel::alert::Severity;
use watchkeep_model::{
    Kind, PRODUCT, UnixMs,
    label::Labels,
    spec::{DailySummary, Settings},
};
use watchkeep_notify::{
    people::handling,
    sending::push::{Push, PushError, Pushes},
};
use watchkeep_observe::rules::AlertLog;
use watchkeep_store::{Store, StoreError};

/// From one look at the clock to the next.
const EVERY: Duration = Duration::from_secs(20);
/// For a new leader to have applied everything.
const CATCH_UP: Duration = Duration::from_secs(5);

/// Tells the summaries, while this node leads.
pub struct Summaries {
    /// What is declared, and what happened.
    pub store: Store,
    /// Takes the message.
    pub pushes: Pushes,
    /// As whom it is told: what the product is called here.
    pub sender: Arc<str>,
}

impl Summaries {
    /// Runs until `shutdown`.
    pub async fn run(self, shutdown: Shutdown) {
        let mut done = None;
        loop {
            tokio::select! {
                () = shutdown.cancelled() => return,
                () = tokio::time::sleep(EVERY) => {}
            }
            if self.store.raft().borrow().is_leader {
                self.look(now(), &mut done).await;
            }
        }
    }

    /// Tells what is due, unless that is the summary of the day that is `done`.
    async fn look(&self, now: UnixMs, done: &mut Option<Date>) {
        let state = self.store.state();
        let settings = state.get(Kind::Settings, "default");
        let settings: Option<Settings> = settings.and_then(|it| it.spec_as().ok());
        let Some(wanted) = settings.as_ref().and_then(wanted) else { return };
        let Some(due) = due(&wanted, now).filter(|due| *done != Some(due.day)) else { return };
        let portal = settings.as_ref().and_then(|it| it.public_url.clone());
        match self.tell(&wanted, due, portal, now).await {
            Ok(()) => *done = Some(due.day),
            Err(error) => {
                let error = ErrorChain(&*error).to_string();
                tracing::warn!(error, "the daily summary was not sent; it is tried again");
            }
        }
    }

    async fn tell(
        &self,
        wanted: &DailySummary,
        due: Due,
        portal: Option<String>,
        now: UnixMs,
    ) -> Result<(), Box<dyn std::error::Error + Send + Sync>> {
        self.store.barrier(CATCH_UP).await?;
        let store = self.store.clone();
        let incidents = tokio::task::spawn_blocking(move || happened(&store, due, now)).await??;
        if incidents.is_empty() && !wanted.always {
            return Ok(());
        }
        let zone = Some(wanted.location.as_str()).filter(|it| !it.is_empty()).unwrap_or("UTC");
        let since = format!("{} {} {zone}", due.day_before, wanted.time);
        let push = Push {
            receiver: wanted.receiver.clone(),
            title: words::title(wanted.language, &incidents),
            text: words::text(wanted.language, &since, &incidents),
            // Also decides for how long it is tried.
            severity: if incidents.is_empty() { "info" } else { "warning" },
            links: portal.map(|portal| (String::new(), portal)).into_iter().collect(),
            sender: self.sender.to_string(),
            key: Some(format!("daily-summary/{}", due.day)),
        };
        // A product that gets another name has told the day already.
        match self.pushes.push_of(PRODUCT, &push).await {
            // A leader before has told it, and alerts went on since.
            Ok(_) | Err(PushError::Reused) => Ok(()),
            Err(error @ (PushError::Missing(_) | PushError::Nobody(_))) => {
                tracing::warn!(%error, "today's summary is left out");
                Ok(())
            }
            Err(error) => Err(error.into()),
        }
    }
}

/// The summary as it is declared, in the site's time zone where it names none.
fn wanted(settings: &Settings) -> Option<DailySummary> {
    let mut wanted = settings.daily_summary.clone()?;
    if wanted.location.is_empty() {
        wanted.location.clone_from(&settings.time_zone);
    }
    Some(wanted)
}

/// What was critical in the day before it is due.
fn happened(store: &Store, due: Due, now: UnixMs) -> Result<Vec<Incident>, StoreError> {
    let is_critical = |labels: &Labels| Severity::of(labels) == Severity::Critical;
    let firings = AlertLog::new(store.clone()).firings(due.since, is_critical)?.into_iter();
    let before_it = firings.filter(|firing| firing.from < due.at);
    let taken = before_it.map(|firing| -> Result<HandledFiring, StoreError> {
        let done = handling::read(store, firing.fingerprint)?.map(|(_, care)| care.done);
        let by = taken_by(&done.unwrap_or_default(), &firing);
        Ok((firing, by))
    });
    Ok(incidents(taken.collect::<Result<_, StoreError>>()?, now))
}

#[cfg(test)]
mod tests;
