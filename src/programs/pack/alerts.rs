//! A pack's alerts, independent of its form: which monitors they are for, and which of them a cluster lacks.

use super::{MonitorType, PACK, Pack, Packs, SERVICE, requests::REQUESTS};
use serde_json::{Value, json};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};
use watchkeep_model::{
    Kind, Resource,
    cluster::DeclaredState,
    job,
    language::Language,
    level::MONITOR_LEVEL,
    monitor::job_label,
    name::NameError,
    resource::Declared,
    spec::{Fallback, HOST_EXPORTER},
};

/// The pack for targets and probes whose job belongs to no other.
pub const ENDPOINT: &str = "endpoint";
/// The kinds that declare monitors.
pub const MONITOR_KINDS: [Kind; 4] = [Kind::Host, Kind::Target, Kind::Exporter, Kind::Job];

/// The label `job` of an object's monitors, and whether they are endpoints if no pack has that job. An exporter that
/// is scraped itself has `WatchkeepExporterDown`.
fn job_of(kind: Kind, spec: &Value) -> Option<(&str, bool)> {
    match kind {
        Kind::Host => Some((HOST_EXPORTER, false)),
        Kind::Target => Some((spec["labels"]["job"].as_str().or(spec["job"].as_str())?, true)),
        Kind::Exporter => Some((
            spec["asks"]["job"].as_str().or(spec["program"].as_str())?,
            spec["asks"].is_object(),
        )),
        Kind::Job => Some((job::pool(spec), false)),
        _ => None,
    }
}

impl Packs {
    /// The pack whose alerts are meant for the monitors that an object declares.
    #[must_use]
    pub fn of_object(&self, kind: Kind, spec: &Value) -> Option<&Arc<Pack>> {
        let (job, is_endpoint) = job_of(kind, spec)?;
        self.of_job(job).or_else(|| self.get(ENDPOINT).filter(|_| is_endpoint))
    }

    fn of_target_job(&self, job: &str) -> Option<&Arc<Pack>> {
        self.of_job(job).or_else(|| self.get(ENDPOINT))
    }

    /// The packs whose alerts a monitor of `pack` gets.
    fn with_requests<'p>(&'p self, pack: &'p Arc<Pack>) -> impl Iterator<Item = &'p Arc<Pack>> {
        std::iter::once(pack).chain(self.get(REQUESTS).filter(|_| pack.is_application()))
    }

    /// Whether the alerts of `pack` are meant for the monitors that an object declares, as in [`PacksInUse`].
    #[must_use]
    pub fn is_meant_for(&self, pack: &Pack, object: &Resource, state: &DeclaredState) -> bool {
        let job = object.spec["job"].as_str().filter(|_| object.kind == Kind::Target);
        let by_label = job.and_then(|it| self.of_target_job(&job_label(state, it)));
        self.of_object(object.kind, &object.spec)
            .into_iter()
            .chain(by_label)
            .flat_map(|it| self.with_requests(it))
            .any(|it| it.name == pack.name)
    }

    /// By name, the packs that any of these objects declares a monitor of.
    pub fn in_use<'o>(
        &self,
        objects: impl IntoIterator<Item = (Kind, &'o Value)>,
    ) -> BTreeMap<&str, &Arc<Pack>> {
        // There are far fewer jobs than targets.
        let mut by_job = BTreeMap::new();
        for (kind, spec) in objects {
            by_job.entry(job_of(kind, spec)).or_insert_with(|| self.of_object(kind, spec));
        }
        let own = by_job.into_values().flatten();
        own.flat_map(|it| self.with_requests(it)).map(|pack| (pack.name.as_str(), pack)).collect()
    }
}

/// By name, the packs of which a state has a monitor.
pub struct PacksInUse(pub BTreeMap<String, Arc<Pack>>);

impl PacksInUse {
    #[must_use]
    pub fn of(state: &DeclaredState) -> Arc<Self> {
        state.cached(
            &[&MONITOR_KINDS[..], &[Kind::PackDefinition, Kind::ScrapeJob]].concat(),
            |_| {
                let objects = MONITOR_KINDS.into_iter().flat_map(|kind| state.of(kind));
                let packs = Packs::of(state);
                let by_name = packs.in_use(objects.map(|it| (it.kind, &*it.spec))).into_values();
                // Rules select by the label, which a scrape job can set to something else than its name.
                let jobs: BTreeSet<&str> =
                    state.of(Kind::Target).filter_map(|it| it.spec["job"].as_str()).collect();
                let by_label =
                    jobs.into_iter().filter_map(|it| packs.of_target_job(&job_label(state, it)));
                Self(
                    by_name
                        .chain(by_label)
                        .map(|pack| (pack.name.to_string(), Arc::clone(pack)))
                        .collect(),
                )
            },
        )
    }
}

/// By pack, the names of the critical alerts that its rule groups lack, such as those of a newer release.
pub struct OfferedAlerts(pub BTreeMap<String, Vec<String>>);

impl OfferedAlerts {
    #[must_use]
    pub fn of(state: &DeclaredState) -> Arc<Self> {
        state.cached(&[Kind::RuleGroup, Kind::PackDefinition], |_| {
            let packs = Packs::of(state);
            let all = packs.iter().map(|it| (it.name.to_string(), it.absent_alerts(state)));
            Self(all.filter(|it| !it.1.is_empty()).collect())
        })
    }
}

fn rules_of(spec: &Value) -> impl Iterator<Item = &Value> {
    spec["rules"].as_array().into_iter().flatten()
}

/// Lets a pack's new rule group yield to people's own rules, if all nodes can.
pub fn set_fallback(object: &mut Declared, fallback: Fallback, state: &DeclaredState) {
    if object.kind == Kind::RuleGroup && state.meta.feature_level >= MONITOR_LEVEL {
        object.spec["fallback"] = json!(fallback);
    }
}

impl Pack {
    /// Whether one of its alerts says that a monitor is down. Endpoints and jobs have several ways to be, and no other alerts.
    #[must_use]
    pub fn is_outage_alert(&self, alert: &str) -> bool {
        alert == self.monitor.alert && !self.is_requests()
            || self.name.as_str() == ENDPOINT
            || self.monitor.monitor_type == MonitorType::Job
    }

    /// The names of the alerts that it ships.
    pub fn alert_names(&self) -> impl Iterator<Item = &str> {
        self.rules().filter_map(|it| it["alert"].as_str())
    }

    fn absent_alerts(&self, state: &DeclaredState) -> Vec<String> {
        let present: Vec<&Value> =
            self.rule_groups(state).flat_map(|it| rules_of(&it.spec)).collect();
        if present.is_empty() {
            return Vec::new();
        }
        let shipped = self.alerts(Language::En).unwrap_or_default();
        let absent = shipped.iter().flat_map(|it| rules_of(&it.spec)).filter(|rule| {
            rule["labels"]["severity"] == "critical"
                && present.iter().all(|it| it["alert"] != rule["alert"])
        });
        absent.filter_map(|rule| rule["alert"].as_str().map(str::to_owned)).collect()
    }

    /// Its rule groups in a cluster, without those that are about one of several services.
    pub fn rule_groups<'s>(&self, state: &'s DeclaredState) -> impl Iterator<Item = &'s Resource> {
        state
            .of(Kind::RuleGroup)
            .filter(|it| self.owns(it) && (!it.labels.contains_key(SERVICE) || self.is_single()))
    }

    fn owns(&self, object: &Resource) -> bool {
        object.labels.get(PACK).is_some_and(|it| it == self.name.as_str())
    }

    /// Its rule groups and inhibitions, with the defaults of its form.
    ///
    /// # Errors
    /// An object of the pack has an invalid name.
    pub fn alerts(&self, language: Language) -> Result<Vec<Declared>, NameError> {
        let mut objects = self.shared(language)?;
        if self.own.iter().all(|it| it.kind == Kind::RuleGroup)
            && let Ok(defaults) = self.form_values(BTreeMap::new(), BTreeMap::new())
        {
            objects.extend(self.declare(&self.name, defaults, language)?.own);
        }
        objects.retain(|it| matches!(it.kind, Kind::RuleGroup | Kind::Inhibition));
        Ok(objects)
    }

    /// The objects to write so that its alerts run for all its monitors. In a group that exists, only the rules that report an outage are
    /// restored: the critical ones, and the pack's `monitor.alert`.
    ///
    /// # Errors
    /// An object of the pack has an invalid name.
    pub fn missing_alerts(
        &self,
        state: &DeclaredState,
        language: Language,
    ) -> Result<Vec<Declared>, NameError> {
        let mut missing = Vec::new();
        for mut wanted in self.alerts(language)? {
            // An imported rule file may have taken the name.
            while state.get(wanted.kind, wanted.name.as_str()).is_some_and(|it| !self.owns(it)) {
                wanted.name = format!("{}-alerts", wanted.name).parse()?;
            }
            let renamed = || {
                let is_named_by_form = self.is_single() && wanted.kind == Kind::RuleGroup;
                self.rule_groups(state).next().filter(|_| is_named_by_form)
            };
            match state.get(wanted.kind, wanted.name.as_str()).or_else(renamed) {
                None => {
                    set_fallback(&mut wanted, Fallback::default(), state);
                    missing.push(wanted);
                }
                Some(stored) if self.owns(stored) => missing.extend(self.restored(stored, &wanted)),
                Some(_) => {}
            }
        }
        Ok(missing)
    }

    fn restored(&self, stored: &Resource, wanted: &Declared) -> Option<Declared> {
        let mut spec = (*stored.spec).clone();
        if spec["fallback"].is_object() {
            spec["fallback"] = json!(Fallback::default());
        }
        let rules = spec.get_mut("rules")?.as_array_mut()?;
        let reports_outage = |rule: &&Value| {
            rule["alert"] == *self.monitor.alert || rule["labels"]["severity"] == "critical"
        };
        for rule in wanted.spec["rules"].as_array()?.iter().filter(reports_outage) {
            match rules.iter_mut().find(|it| it["alert"] == rule["alert"]) {
                None => rules.push(rule.clone()),
                Some(present) if present["disabled"] == true => {
                    present.as_object_mut()?.remove("disabled");
                }
                Some(_) => {}
            }
        }
        let name = stored.name.clone();
        let labels = stored.labels.clone();
        (spec != *stored.spec).then_some(Declared { kind: stored.kind, name, labels, spec })
    }
}
