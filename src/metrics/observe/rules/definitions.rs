//! Looks up the declarations behind an alert: its monitor, its rule and its threshold. Pure.

use super::cause::lookback_ms;
use serde_json::{Value, json};
use std::{cell::OnceCell, collections::HashMap, sync::Arc};
use watchkeep_model::{
    Kind, UnixMs,
    cluster::DeclaredState,
    fingerprint::Fingerprint,
    label::Labels,
    monitor::{self, Monitor, Monitors, Paused, PausedAlerts},
};
use watchkeep_render::{exemptions::Exemptions, scrape_timing, thresholds::Thresholds};

/// The monitors that were removed or got other labels a moment ago, by instance. Their last samples can still raise an alert. The leader
/// keeps them between rounds.
#[derive(Default)]
pub struct RemovedMonitors {
    declared: Option<Arc<Monitors>>,
    by_instance: HashMap<String, (Vec<Arc<Monitor>>, UnixMs)>,
}

impl RemovedMonitors {
    pub fn update(&mut self, state: &DeclaredState, now: UnixMs) {
        self.by_instance.retain(|_, (_, at)| now.since(*at) < lookback_ms());
        let declared = monitor::all(state);
        let before = self.declared.replace(declared.clone());
        let Some(before) = before.filter(|it| !Arc::ptr_eq(it, &declared)) else { return };
        let by_id: HashMap<&String, &Monitor> = declared.iter().map(|it| (&it.id, it)).collect();
        let is_gone =
            |old: &&Arc<Monitor>| !by_id.get(&old.id).is_some_and(|it| it.owns(&old.labels));
        for monitor in before.shared().iter().filter(is_gone) {
            let (all, at) =
                self.by_instance.entry(monitor.label("instance").to_owned()).or_default();
            all.retain(|it| it != monitor);
            all.push(monitor.clone());
            *at = now;
        }
    }
}

/// Reads a state only as far as it is needed: most rounds need nothing.
pub struct Definitions<'s> {
    state: &'s DeclaredState,
    removed: Option<&'s RemovedMonitors>,
    monitors: OnceCell<Arc<Monitors>>,
    paused: OnceCell<Arc<Paused>>,
    by_id: OnceCell<HashMap<String, Arc<Monitor>>>,
    thresholds: OnceCell<Arc<Thresholds>>,
}

impl<'s> Definitions<'s> {
    #[must_use]
    pub fn new(state: &'s DeclaredState) -> Self {
        let (monitors, paused, by_id, thresholds) = Default::default();
        Self { state, removed: None, monitors, paused, by_id, thresholds }
    }

    #[must_use]
    pub fn with_removed(self, removed: &'s RemovedMonitors) -> Self {
        Self { removed: Some(removed), ..self }
    }

    /// The id of the monitor that owns an alert with these labels, or did until a moment ago.
    pub(super) fn owner_id(&self, labels: &Labels) -> Option<String> {
        let removed = || {
            self.removed?
                .by_instance
                .get(labels.get("instance")?)?
                .0
                .iter()
                .find(|it| it.owns(labels))
        };
        self.owner(labels).or_else(|| removed().map(|it| &**it)).map(|it| it.id.clone())
    }

    pub(super) fn is_paused(&self, labels: &Labels) -> bool {
        PausedAlerts::of(self.state).contains(labels)
    }

    pub(super) fn feature_level(&self) -> u32 {
        self.state.meta.feature_level
    }

    fn monitors(&self) -> &Monitors {
        self.monitors.get_or_init(|| monitor::all(self.state))
    }

    /// The monitor that owns an alert with these labels.
    pub(super) fn owner(&self, labels: &Labels) -> Option<&Monitor> {
        let paused = self.paused.get_or_init(|| Paused::of(self.state));
        self.monitors().of_alert(labels, paused)
    }

    /// When a job was declared; `None` for other monitors.
    pub(super) fn job_created(&self, monitor: &Monitor) -> Option<UnixMs> {
        let job = self.state.get(Kind::Job, monitor.source.name.as_str())?;
        (monitor.source.kind == Kind::Job).then_some(job.created)
    }

    /// The monitor with this id. Below level 8, also the one that checks the same address of its service from elsewhere now.
    pub(super) fn monitor(&self, id: &str) -> Option<&Monitor> {
        let keys = |id: &str| std::iter::once(id.to_owned()).chain(monitor::id_without_place(id));
        let entries =
            |it: &Arc<Monitor>| keys(&it.id).map(|key| (key, it.clone())).collect::<Vec<_>>();
        let index =
            self.by_id.get_or_init(|| self.monitors().shared().iter().flat_map(entries).collect());
        keys(id).find_map(|key| index.get(&key)).map(|it| &**it)
    }

    pub(super) fn scrape_interval_ms(&self, monitor: Option<&Monitor>) -> u64 {
        scrape_timing::interval_ms(self.state, monitor)
    }

    /// Below level 8, where an edit changes the id: whether the service of this monitor still exists, with one address.
    pub(super) fn has_new_address(&self, id: &str) -> bool {
        let name = id.strip_prefix("target:").and_then(|it| it.split(':').next());
        name.and_then(|name| self.state.get(Kind::Target, name)).is_some_and(|target| {
            target.labels.contains_key("service")
                && target.spec["targets"].as_array().is_some_and(|it| it.len() == 1)
        })
    }

    /// The expressions of the enabled rules of `group` that have the alert's name.
    pub(super) fn expressions(&self, group: &str, labels: &Labels) -> Vec<&'s str> {
        let rules =
            self.state.get(Kind::RuleGroup, group).and_then(|it| it.spec["rules"].as_array());
        let name = labels.get("alertname").map(String::as_str);
        let own = rules.into_iter().flatten().filter(|rule| rule["alert"].as_str() == name);
        own.filter(|rule| rule["disabled"] != true)
            .filter_map(|rule| rule["expr"].as_str())
            .collect()
    }

    fn threshold(&self, labels: &Labels) -> Option<Option<f64>> {
        let thresholds = self.thresholds.get_or_init(|| Thresholds::cached(self.state));
        thresholds.applying_to(labels).map(|threshold| threshold.value)
    }

    /// Whether a "never" threshold applies to the alert, or its pack leaves its monitor out.
    pub(super) fn is_switched_off(&self, group: &str, labels: &Labels) -> bool {
        self.threshold(labels) == Some(None)
            || Exemptions::of(self.state).find(group, super::ending::name(labels), labels).is_some()
    }

    /// A hash of what decides whether the alert fires.
    pub(super) fn hash(&self, group: &str, labels: &Labels) -> Fingerprint {
        let threshold = match self.threshold(labels) {
            Some(Some(value)) => value.to_string(),
            Some(None) => "never".to_owned(),
            None => String::new(),
        };
        let expressions = self.expressions(group, labels).join("\n");
        let parts = [("expr", expressions), ("threshold", threshold)].into_iter();
        let parts = parts.chain(self.criteria(labels).map(|it| ("criteria", it)));
        Fingerprint::of(&parts.map(|(name, text)| (name.to_owned(), text)).collect())
    }

    /// The criteria of the alert's monitor: a job's schedule, or the response that a website must give.
    fn criteria(&self, labels: &Labels) -> Option<String> {
        let source = &self.owner(labels)?.source;
        let spec = &self.state.get(source.kind, source.name.as_str())?.spec;
        let (spec, fields): (&Value, &[&str]) = match source.kind {
            Kind::Job => (spec, &["schedule", "zone", "grace"]),
            _ => (
                monitor::check_of(spec),
                &["status", "contains", "excludes", "json", "insecure_skip_verify"],
            ),
        };
        let values: Vec<&Value> = fields.iter().map(|field| &spec[field]).collect();
        values.iter().any(|it| !it.is_null()).then(|| json!(values).to_string())
    }
}
