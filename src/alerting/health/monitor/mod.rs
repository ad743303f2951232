//! The state of every monitor. Lists, projects, walls, reports and the command line all get it from here.
//!
//! ```text
//! declared ─► catalog ─┐
//! scrapes ─────────────┤
//! signals ─────────────┼─► Observation::statuses ─► state::decide
//! alerts ──────────────┘
//! ```

mod catalog;
pub mod day;
mod down_since;
mod failed_share;
pub mod history;
mod job_text;
pub mod load;
pub mod missing_alerts;
mod observer;
mod outages;
mod reason_text;
pub mod record;
mod removed;
mod rules;
mod samples;
mod selected;
mod series;
mod server_error;
mod signals;
mod state;
#[cfg(test)]
mod tests;
pub mod uptime;

pub use catalog::{Catalog, Entry};
pub use job_text::job_detail;
pub(crate) use job_text::refusal;
pub use observer::{Freshness, Observer, site_staleness};
pub use outages::{Measured, OutageLine, outage_lines};
pub use reason_text::with_detail;
pub use rules::{OutageAlert, Rules, WatchingRule};
pub use samples::MetricsError;
pub use selected::Selected;
pub use server_error::{exit_error, server_error};
pub use signals::Signals;
pub use state::{ProbeFailure, Reason, State};
pub use watchkeep_pack::MonitorType;

use crate::{
    alert::{AlertState, KnownAlert},
    count::severity,
    targets::{ObservedScrape, ObservedScrapes},
};
use state::Facts;
use std::{collections::HashMap, sync::Arc};
use watchkeep_model::{Kind, UnixMs, dependency, label::Labels};
use watchkeep_observe::prometheus::Health;
use watchkeep_pack::{FailedScrape, PROBE_SUCCESS, Pack, signal_of};

/// The inputs from which the states of monitors are decided.
#[derive(Clone)]
pub struct Observation {
    pub catalog: Arc<Catalog>,
    pub scrapes: Arc<ObservedScrapes>,
    pub signals: Arc<Signals>,
    /// Identifies the pack of a monitor whose job has a custom name, also while the monitor is down.
    pub past_signals: Arc<Signals>,
}

/// The current status of one monitor.
#[derive(Debug, Clone)]
pub struct Status<'o> {
    pub entry: &'o Entry,
    pub pack: Option<&'o Pack>,
    /// The metric that is 1 while it is up; `None` if a successful scrape is enough.
    up_metric: Option<&'o str>,
    pub scrape: Option<&'o ObservedScrape>,
    /// The worst first.
    pub alerts: Vec<&'o KnownAlert>,
    /// The result of its checks, also during maintenance.
    pub reason: Reason<'o>,
    /// The name of the maintenance that it is in, and when that ends.
    pub maintenance: Option<(&'o str, UnixMs)>,
}

impl Observation {
    /// In the order of the catalog. `alerts` is `None` if no Alertmanager responds.
    #[must_use]
    pub fn statuses<'o>(
        &'o self,
        alerts: Option<&'o [KnownAlert]>,
        now: UnixMs,
    ) -> Vec<Status<'o>> {
        self.statuses_of(&mut self.catalog.entries.iter(), alerts, now)
    }

    /// The same for the monitors with these ids.
    #[must_use]
    pub fn select<'o>(
        &'o self,
        ids: &[String],
        alerts: Option<&'o [KnownAlert]>,
        now: UnixMs,
    ) -> Vec<Status<'o>> {
        self.statuses_of(&mut ids.iter().filter_map(|id| self.catalog.entry(id)), alerts, now)
    }

    fn statuses_of<'o>(
        &'o self,
        entries: &mut dyn Iterator<Item = &'o Entry>,
        alerts: Option<&'o [KnownAlert]>,
        now: UnixMs,
    ) -> Vec<Status<'o>> {
        let mut by_instance: HashMap<&str, Vec<&KnownAlert>> = HashMap::new();
        for alert in alerts.unwrap_or_default() {
            if let Some(instance) = alert.labels.get("instance") {
                by_instance.entry(instance).or_default().push(alert);
            }
        }
        for alerts in by_instance.values_mut() {
            alerts.sort_by_key(|&alert| {
                let is_critical = severity(&alert.severity) == Some("critical");
                (!degrades(alert), !is_critical, &alert.name, &alert.fingerprint)
            });
        }
        let open = self.catalog.open_windows(now);
        let packs = &*self.catalog.packs;
        let status = |entry: &'o Entry| {
            let scrape = self.scrape(entry);
            let labels = entry.series_labels(scrape);
            let candidates = labels.get("instance").and_then(|it| by_instance.get(it.as_str()));
            let own = candidates
                .into_iter()
                .flatten()
                .filter(|it| entry.monitor.owns_as(labels, &it.labels));
            let own: Vec<&KnownAlert> = own.copied().collect();
            let signal = self.signals.of(entry, labels, packs);
            let any_signal = signal.or_else(|| self.past_signals.of(entry, labels, packs));
            let pack = entry.pack.as_deref().or_else(|| any_signal?.pack);
            let is_probed = any_signal.is_some_and(|it| it.pack.is_none());
            let up_metric =
                signal_of(&entry.monitor, pack).or_else(|| is_probed.then_some(PROBE_SUCCESS));
            if self.catalog.is_paused(&entry.monitor.id) {
                let alerts = Vec::new();
                let is_dormant = self.catalog.dormant.contains(&entry.monitor.id);
                let reason = if is_dormant { Reason::Dormant } else { Reason::Paused };
                return Status {
                    entry,
                    pack,
                    up_metric,
                    scrape,
                    alerts,
                    reason,
                    maintenance: None,
                };
            }
            // A program that has not come back after a reboot has no signal, but its alert fires.
            let has_down_alert =
                |pack: &Pack| own.iter().any(|it| it.name == pack.monitor.alert && degrades(it));
            // The alert of a parent outlasts its outage, so that the monitors behind it can recover.
            let is_of_parent = |alert: &&KnownAlert| alert.name == dependency::ALERT;
            let mut firing = own.iter().copied().filter(|alert| degrades(alert));
            let reason = state::decide(&Facts {
                prometheus: self.scrapes.as_of.is_some(),
                scrape,
                is_probe: self.is_failed_scrape_unknown(entry, up_metric),
                needs_signal: up_metric.is_some() && !pack.is_some_and(has_down_alert),
                signal: signal.filter(|it| !it.is_stale()),
                is_recovering: firing.clone().any(|it| is_of_parent(&it)),
                alert: firing.find(|it| !is_of_parent(it)),
                alertmanager: alerts.is_some(),
            });
            let windows = entry.maintenances.iter().filter_map(|at| open[*at]);
            let maintenance = windows.max_by_key(|(_, end)| *end);
            Status { entry, pack, up_metric, scrape, alerts: own, reason, maintenance }
        };
        entries.map(status).collect()
    }

    fn is_failed_scrape_unknown(&self, entry: &Entry, up_metric: Option<&str>) -> bool {
        match FailedScrape::of(&entry.monitor, up_metric) {
            FailedScrape::Unknown => true,
            FailedScrape::DownUnlessPollerIs(poller) => {
                let labels = || [("exporter".to_owned(), poller.exporter.to_owned())].into();
                let scrape = self.scrapes.find(&entry.scrape_job, poller.instance, labels);
                scrape.is_some_and(|it| it.health != Health::Up)
            }
            FailedScrape::Down => false,
        }
    }

    fn scrape(&self, entry: &Entry) -> Option<&ObservedScrape> {
        let monitor = &entry.monitor;
        let is_target = monitor.source.kind == Kind::Target;
        let address = if is_target { &monitor.address } else { monitor.label("instance") };
        // The job may have rewritten `instance`.
        let declared = || {
            entry
                .labels()
                .clone()
                .into_iter()
                .filter(|(name, value)| name != "instance" || value != address)
        };
        let found = self.scrapes.find(&entry.scrape_job, address, || declared().collect())?;
        // Another project or exporter may have the same address, and be the only one that is scraped so far.
        let names: &[&str] = if is_target { &["project"] } else { &["project", "exporter", "via"] };
        let is_own = |name: &&str| found.labels.get(*name) == entry.labels().get(*name);
        names.iter().all(is_own).then_some(found)
    }
}

/// Whether an alert makes its monitor degraded. A silenced one does, too.
fn degrades(alert: &KnownAlert) -> bool {
    alert.state != AlertState::Pending && severity(&alert.severity) != Some("info")
}

impl<'o> Status<'o> {
    /// What is known of a monitor without asking any program.
    #[must_use]
    pub fn unchecked(entry: &'o Entry) -> Self {
        let pack = entry.pack.as_deref();
        Self {
            entry,
            pack,
            up_metric: signal_of(&entry.monitor, pack),
            scrape: None,
            alerts: Vec::new(),
            reason: Reason::NotChecked,
            maintenance: None,
        }
    }

    #[must_use]
    pub const fn state(&self) -> State {
        if self.maintenance.is_some() { State::Maintenance } else { self.reason.state() }
    }

    #[must_use]
    pub fn monitor_type(&self) -> MonitorType {
        match self.pack {
            Some(pack) => pack.monitor.monitor_type,
            None if self.up_metric.is_none() => MonitorType::Application,
            None if self.entry.monitor.address.contains("://") => MonitorType::Website,
            None => MonitorType::Port,
        }
    }

    /// The labels that all of its series have.
    #[must_use]
    pub fn labels(&self) -> &Labels {
        self.entry.series_labels(self.scrape)
    }
}
