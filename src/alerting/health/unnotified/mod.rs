//! The leader's check that every outage was notified, or has a named reason why not.
//!
//! It starts from the states of the monitors, which come from scrapes and not from alerts. So it also finds an outage
//! that a rule, the table of firings or the notifier has lost.

use crate::{
    monitor::{Catalog, Observation, Rules, Signals, State, Status, WatchingRule},
    targets::observe_scrapes,
    why::{self, Evidence},
};
use std::{
    collections::{BTreeMap, BTreeSet, HashMap},
    sync::Arc,
    time::{Duration, Instant},
};
use watchkeep_base::clock::now;
use watchkeep_model::{
    UnixMs, cluster::DeclaredState, dependency, fingerprint::Fingerprint, label::Labels,
    language::Language,
};
use watchkeep_notify::{
    Pushes,
    cluster::Rows,
    record::{episode::latest_episode, handling::is_open},
};
use watchkeep_observe::{
    prometheus::Prometheus as _,
    rules::{AlertLog, Transition, track::Active},
};
use watchkeep_replica::{self as replica, Replicas};
use watchkeep_store::{Store, StoreError};
use watchkeep_task::{RoundResult, Task, async_trait};

/// Between two checks: two hundred times as long as the last one took, within these limits.
const PAUSE: [Duration; 2] = [Duration::from_secs(30), Duration::from_mins(5)];
/// After an alert's delay, an outage has to be without a reason twice, this far apart.
const MARGIN_MS: u64 = 90_000;
/// The most explanations in one check; each reads all routes.
const MAX_EXPLANATIONS: usize = 200;
/// The most monitors that a message names.
const MAX_NAMED: usize = 10;
/// Between two messages to the admins.
const NOTICE_PAUSE_MS: u64 = 3_600_000;
/// This alert stands for the alerts of everything that runs on its machine.
const HOST_DOWN: &str = "HostDown";

/// The leader's task that looks for outages without a notification.
pub struct OutageCheck {
    pub store: Store,
    pub replicas: Replicas,
    pub pushes: Pushes,
    /// Sets the fault's message, or clears it.
    pub report: Box<dyn Fn(Option<String>) + Send + Sync>,
}

/// A monitor that is down, and for which no message was queued.
#[derive(Debug, Clone, Copy)]
struct Suspect {
    /// When it is explained next.
    due: UnixMs,
    /// Explanations in a row that found no reason.
    n_unexplained: u32,
}

/// By the id of the monitor.
#[derive(Debug, Default)]
struct Suspects(HashMap<String, Suspect>);

/// The inputs of one check, besides the monitors.
struct Notifications<'a> {
    state: &'a Arc<DeclaredState>,
    table: &'a Active,
    rows: &'a dyn Rows,
    now: UnixMs,
}

impl Suspects {
    /// Returns the names of the monitors that are a fault, by id.
    fn check(
        &mut self,
        statuses: &[Status<'_>],
        notifications: &Notifications<'_>,
    ) -> Result<BTreeMap<String, String>, StoreError> {
        let (before, rules, now) = (
            std::mem::take(&mut self.0),
            Rules::of(notifications.state.clone()),
            notifications.now,
        );
        let history: Vec<Transition> =
            notifications.table.iter().map(|(id, it)| it.last_transition(*id)).collect();
        let mut by_instance: HashMap<&str, Vec<&Transition>> = HashMap::new();
        for alert in &history {
            by_instance.entry(label(&alert.labels, "instance")).or_default().push(alert);
        }
        let (mut faults, mut n_explanations) = (BTreeMap::new(), 0);
        for status in statuses.iter().filter(|it| it.state() == State::Down) {
            let mut down_rules = rules.reporting_down(status);
            down_rules.retain(|rule| !rule.never);
            let Some(delay_ms) = down_rules.iter().map(|rule| rule.for_ms).max() else { continue };
            let alerts = alerts_about(status, &down_rules, &by_instance);
            if notifications.has_message(&alerts)? {
                continue;
            }
            let monitor = &status.entry.monitor;
            let first = Suspect { due: UnixMs(now.0 + delay_ms + MARGIN_MS), n_unexplained: 0 };
            let mut suspect = before.get(&monitor.id).copied().unwrap_or(first);
            if suspect.due <= now && n_explanations < MAX_EXPLANATIONS {
                n_explanations += 1;
                let mut labels = alerts
                    .iter()
                    .map(|it| &it.labels)
                    .chain(down_rules.iter().map(|it| &it.labels));
                let has_reason = labels.any(|labels| notifications.has_reason(labels, &history));
                let n_unexplained = if has_reason { 0 } else { suspect.n_unexplained + 1 };
                suspect = Suspect { due: UnixMs(now.0 + MARGIN_MS), n_unexplained };
            }
            if suspect.n_unexplained >= 2 {
                faults.insert(monitor.id.clone(), monitor.title.clone());
            }
            self.0.insert(monitor.id.clone(), suspect);
        }
        Ok(faults)
    }
}

fn label<'l>(labels: &'l Labels, name: &str) -> &'l str {
    labels.get(name).map_or("", String::as_str)
}

/// The pending and firing alerts that report this outage.
fn alerts_about<'t>(
    status: &Status<'_>,
    rules: &[WatchingRule],
    by_instance: &HashMap<&str, Vec<&'t Transition>>,
) -> Vec<&'t Transition> {
    let reports_it = |alert: &&Transition| match label(&alert.labels, "alertname") {
        HOST_DOWN => true,
        name => {
            (name == dependency::ALERT || rules.iter().any(|rule| rule.alert == name))
                && status.entry.owns(status.labels(), &alert.labels)
        }
    };
    // A rule may aggregate the instance away, and then reports all its monitors at once.
    let is_aggregate = |alert: &&Transition| {
        rules.iter().any(|rule| rule.alert == label(&alert.labels, "alertname"))
    };
    let of = |instance| by_instance.get(instance).into_iter().flatten().copied();
    of(label(status.labels(), "instance"))
        .filter(reports_it)
        .chain(of("").filter(is_aggregate))
        .collect()
}

impl Notifications<'_> {
    /// Whether a message about the present firing of one of the alerts was queued. A failed delivery has its own fault.
    fn has_message(&self, alerts: &[&Transition]) -> Result<bool, StoreError> {
        for alert in alerts {
            let episode = latest_episode(self.rows, alert.fingerprint)?.filter(is_open);
            if episode.is_some_and(|it| {
                it.notified.values().any(|it| it.firing.0 + why::SKEW_MS >= alert.at.0)
            }) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Whether `alert why` would name a reason for the missing notification. That the alert has not fired is no reason.
    fn has_reason(&self, labels: &Labels, history: &[Transition]) -> bool {
        let evidence = Evidence {
            labels,
            at: self.now,
            now: self.now,
            state: self.state,
            visible: self.state,
            history,
            since: UnixMs(0),
            ended: None,
            no_data: self.table.get(&Fingerprint::of(labels)).is_some_and(|it| it.no_data),
            has_alertmanager: true,
            episodes: &[],
            receipts: &[],
            actions: &[],
        };
        let Ok(why) = why::explain(&evidence) else { return false };
        let has = |names: &[&str]| why.steps.iter().any(|step| names.contains(&step.what));
        has(&[
            "silenced",
            "maintenance",
            "inhibited",
            "parent_down",
            "pending",
            "grouping",
            "no_data",
        ]) || !has(&["route"])
    }
}

#[derive(Default)]
pub struct LastCheck {
    took: Duration,
    suspects: Suspects,
    /// The monitors that the admins have been notified of.
    reported: BTreeSet<String>,
}

#[async_trait]
impl Task for OutageCheck {
    type State = LastCheck;

    async fn wait(&mut self, last: &mut LastCheck) {
        tokio::time::sleep((last.took * 200).clamp(PAUSE[0], PAUSE[1])).await;
    }

    async fn round(&mut self, last: &mut LastCheck) -> RoundResult {
        let began = Instant::now();
        let faults = self.check(&mut last.suspects).await?;
        last.took = began.elapsed();
        (self.report)((!faults.is_empty()).then(|| text(&faults, Language::En).0));
        last.reported.retain(|id| faults.contains_key(id));
        if last.reported.len() < faults.len() {
            let text = |language| text(&faults, language);
            if self.pushes.notify_admins("unnotified", NOTICE_PAUSE_MS, "/monitors", &text).await? {
                last.reported.extend(faults.into_keys());
            }
        }
        Ok(())
    }

    async fn stop(&mut self, _: LastCheck) {
        (self.report)(None);
    }
}

impl OutageCheck {
    async fn check(&self, suspects: &mut Suspects) -> Result<BTreeMap<String, String>, StoreError> {
        let (mut next, replicas) = (std::mem::take(suspects), &self.replicas);
        let all = replicas.replicas();
        let has_current_data = all
            .iter()
            .all(|it| all.iter().any(|twin| twin.component == it.component && twin.has_caught_up));
        // Without an Alertmanager of the cluster, the site's own notifies, and its messages are not known here.
        if !has_current_data || replica::candidates(replicas, "alertmanager").is_empty() {
            return Ok(BTreeMap::new());
        }
        let (store, state) = (self.store.clone(), self.store.state());
        let (scrapes, signals, past) = tokio::join!(
            observe_scrapes(replicas, &state),
            Signals::current(replicas, &state),
            Signals::past(replicas, &state)
        );
        let compare = move || {
            let catalog = Catalog::cached(&state);
            let observation = Observation {
                catalog,
                scrapes: scrapes.into(),
                signals: signals.into(),
                past_signals: past.into(),
            };
            let (table, now) = (AlertLog::new(store.clone()).active()?, now());
            let notifications = Notifications { state: &state, table: &table, rows: &store, now };
            next.check(&observation.statuses(None, now), &notifications)
                .map(|faults| (next, faults))
        };
        let compared = tokio::task::spawn_blocking(compare).await;
        let (next, faults) = compared.map_err(|error| StoreError::Storage(error.to_string()))??;
        *suspects = next;
        Ok(faults)
    }
}

/// Title and text.
fn text(faults: &BTreeMap<String, String>, language: Language) -> (String, String) {
    let mut names = faults.values().take(MAX_NAMED).cloned().collect::<Vec<_>>().join(", ");
    if faults.len() > MAX_NAMED {
        names += &format!(" (+{})", faults.len() - MAX_NAMED);
    }
    match language {
        Language::En => (
            format!("Down, and nobody was notified: {names}"),
            "No maintenance, silence, dependency or route explains this. `watchkeep manual WK-3080` says what to check.".to_owned(),
        ),
        Language::Zh => (
            format!("故障未通知任何人：{names}"),
            "没有维护、静默、依赖或路由可以解释。排查方法见 `watchkeep manual WK-3080`。".to_owned(),
        ),
    }
}

#[cfg(test)]
mod tests;
