//! The leader's check that every outage was notified, or has a named reason why not.
//!
//! A monitor that is down must have an alert in the table of firings, and a firing must have a message. The states of the
//! monitors come from scrapes, so this finds what a rule, the table, Alertmanager or the notifier has lost.

mod expected;
mod firings;
mod monitors;

use crate::monitor::{Freshness, Observation, Observer};
use expected::Expectations;
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};
use watchkeep_base::clock::now;
use watchkeep_model::{
    UnixMs, cluster::DeclaredState, fingerprint::Fingerprint, label::Labels, language::Language,
};
use watchkeep_notify::{Pushes, cluster::Rows, sending::push::NoticeText};
use watchkeep_observe::{
    prometheus::Prometheus as _,
    rules::{
        AlertLog, State,
        observed::{self, ExternalLabels},
        track::Active,
    },
};
use watchkeep_render::routing;
use watchkeep_replica::{self as replica, Replicas};
use watchkeep_store::{Store, StoreError};
use watchkeep_task::{RoundResult, Task, async_trait};
use watchkeep_text::t;

/// Between two checks.
const PAUSE: Duration = Duration::from_secs(30);
/// The most monitors and alerts that a message names.
const MAX_NAMED: usize = 10;
/// Between two messages to the admins.
const NOTICE_PAUSE_MS: u64 = 3_600_000;

/// The leader's task that looks for outages without a notification.
pub struct OutageCheck {
    pub store: Store,
    pub replicas: Replicas,
    pub observer: Arc<Observer>,
    pub pushes: Pushes,
    /// Sets the fault's message, or clears it.
    pub report: Box<dyn Fn(Option<String>) + Send + Sync>,
    /// The same for monitors that are down and have no rule. Nobody is notified of these: an upgrade must not page.
    pub report_missing_rules: Box<dyn Fn(Option<String>) + Send + Sync>,
}

/// Names, by the id of a monitor or the fingerprint of an alert.
type Faults = BTreeMap<String, String>;

/// The inputs of one check.
struct Facts<'a> {
    state: &'a Arc<DeclaredState>,
    table: &'a Active,
    rows: &'a dyn Rows,
    /// `None` if the monitors were not read this time.
    monitors: Option<&'a Observation>,
    /// The alerts that Prometheus sends to Alertmanager; `None` if it was not asked, or did not respond.
    sent: Option<&'a BTreeSet<Fingerprint>>,
    now: UnixMs,
}

#[derive(Default)]
struct Suspects {
    monitors: monitors::Suspects,
    firings: firings::Suspects,
}

impl Suspects {
    fn check(&mut self, facts: &Facts<'_>) -> Result<Faults, StoreError> {
        let tree = routing::tree(facts.state).unwrap_or_default();
        let expectations = Expectations::new(facts, &tree);
        let mut faults = self.firings.check(facts, &expectations)?;
        faults.extend(self.monitors.check(facts, &expectations));
        Ok(faults)
    }
}

fn label<'l>(labels: &'l Labels, name: &str) -> &'l str {
    labels.get(name).map_or("", String::as_str)
}

#[derive(Default)]
pub struct LastCheck {
    suspects: Suspects,
    /// The faults that the admins have been notified of.
    reported: BTreeSet<String>,
}

#[async_trait]
impl Task for OutageCheck {
    type State = LastCheck;

    async fn wait(&mut self, _: &mut LastCheck) {
        tokio::time::sleep(PAUSE).await;
    }

    async fn round(&mut self, last: &mut LastCheck) -> RoundResult {
        let faults = self.check(&mut last.suspects).await?;
        (self.report)((!faults.is_empty()).then(|| text(&faults, Language::En).title));
        let without_rule = Some(&last.suspects.monitors.without_rule).filter(|it| !it.is_empty());
        (self.report_missing_rules)(
            without_rule.map(|it| format!("Down, and no alert is set up: {}", names(it))),
        );
        last.reported.retain(|id| faults.contains_key(id));
        if last.reported.len() < faults.len() {
            let text = |language| text(&faults, language);
            if self.pushes.notify_admins("unnotified", NOTICE_PAUSE_MS, "/", &text).await? {
                last.reported.extend(faults.into_keys());
            }
        }
        Ok(())
    }

    async fn stop(&mut self, _: LastCheck) {
        (self.report)(None);
        (self.report_missing_rules)(None);
    }
}

impl OutageCheck {
    async fn check(&self, suspects: &mut Suspects) -> Result<Faults, StoreError> {
        let mut next = std::mem::take(suspects);
        let replicas = &self.replicas;
        let all = replicas.replicas();
        let has_current_data = all
            .iter()
            .all(|it| all.iter().any(|twin| twin.component == it.component && twin.has_caught_up));
        // Without an Alertmanager of the cluster, the site's own notifies, and its messages are not known here.
        if !has_current_data || replica::candidates(replicas, "alertmanager").is_empty() {
            return Ok(BTreeMap::new());
        }
        let store = self.store.clone();
        let state = self.store.state();
        let monitors = match next.monitors.is_due(&state, now()) {
            true => self.observer.observe(replicas, &state, Freshness::Current).await.ok(),
            false => None,
        };
        let sent =
            if next.firings.is_waiting(now()) { self.sent_alerts(&state).await } else { None };
        let compare = move || {
            let table = AlertLog::new(store.clone()).active()?;
            let monitors = monitors.as_ref();
            let sent = sent.as_ref();
            let facts =
                Facts { state: &state, table: &table, rows: &store, monitors, sent, now: now() };
            next.check(&facts).map(|faults| (next, faults))
        };
        let compared = tokio::task::spawn_blocking(compare).await;
        let (next, faults) = compared.map_err(|error| StoreError::Storage(error.to_string()))??;
        *suspects = next;
        Ok(faults)
    }

    async fn sent_alerts(&self, state: &DeclaredState) -> Option<BTreeSet<Fingerprint>> {
        let external = ExternalLabels::of(state);
        let (alerts, responders) = observed::alerts(&self.replicas, &external, PAUSE / 3).await;
        let firing = alerts.into_iter().filter(|(_, alert)| alert.state == State::Firing);
        (!responders.is_empty()).then(|| firing.map(|(id, _)| id).collect())
    }
}

fn names(faults: &Faults) -> String {
    let mut names = faults.values().take(MAX_NAMED).cloned().collect::<Vec<_>>().join(", ");
    if faults.len() > MAX_NAMED {
        names += &format!(" (+{})", faults.len() - MAX_NAMED);
    }
    names
}

fn text(faults: &Faults, language: Language) -> NoticeText {
    NoticeText {
        title: t!(language, notice.unnotified_title, names = names(faults)),
        text: t!(language, notice.unnotified).to_owned(),
    }
}

#[cfg(test)]
mod tests;
