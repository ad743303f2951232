//! The `global` section: what jobs and rule groups inherit from it, with Prometheus' defaults.

use super::{OldSystem, field, pairs, text};
use crate::report::FileRead;
use serde_json::{Map, Value, json};
use watchkeep_admission::{
    code::Code,
    document::raw::{Raw, RawValue},
};
use watchkeep_model::{cluster::DeclaredState, duration::duration_ms, label::Labels};

const DEFAULT_INTERVAL: &str = "1m";
const DEFAULT_TIMEOUT: &str = "10s";

/// Global fields that apply to each job that does not set them.
const INHERITED: [&str; 14] = [
    "always_scrape_classic_histograms",
    "body_size_limit",
    "convert_classic_histograms_to_nhcb",
    "extra_scrape_metrics",
    "keep_dropped_targets",
    "label_limit",
    "label_name_length_limit",
    "label_value_length_limit",
    "metric_name_escaping_scheme",
    "metric_name_validation_scheme",
    "sample_limit",
    "scrape_native_histograms",
    "scrape_protocols",
    "target_limit",
];

#[derive(Debug, Clone, Default)]
pub(crate) struct Globals {
    /// `scrape_interval` and `scrape_timeout`, where they are not Prometheus' defaults.
    pub(crate) timing: Map<String, Value>,
    /// The cluster's scrape interval and timeout.
    cluster_timing: (String, String),
    of_jobs: Map<String, Value>,
    of_rule_groups: Map<String, Value>,
    pub(crate) external_labels: Labels,
    pub(super) old_system: OldSystem,
}

impl Globals {
    /// Without `has_defaults`, the cluster's settings stand in for Prometheus' defaults.
    pub(super) fn read(
        section: Option<&Raw>,
        has_defaults: bool,
        state: &DeclaredState,
        file: &mut FileRead,
    ) -> Self {
        let cluster = state.settings().prometheus.clone();
        let mut globals = Self::default();
        let mut evaluation = has_defaults.then(|| DEFAULT_INTERVAL.to_owned());
        if let Some(section) =
            section.filter(|it| !matches!(it.value, RawValue::Map(_) | RawValue::Null))
        {
            let message =
                "`global` is no list of settings: each colon needs a plain space after it";
            file.problem(section.place.0, Code::Malformed, message);
        }
        for (key, value) in section.map_or(&[][..], pairs) {
            match (key.as_str(), text(value)) {
                ("scrape_interval" | "scrape_timeout", Some(_)) => {
                    globals.timing.insert(key.clone(), field(key, value));
                }
                ("evaluation_interval", Some(interval)) => evaluation = Some(interval),
                ("rule_query_offset", Some(offset)) => {
                    globals.of_rule_groups.insert("query_offset".to_owned(), offset.into());
                }
                ("external_labels", _) => {
                    let labels = pairs(value)
                        .iter()
                        .filter_map(|(name, it)| Some((name.clone(), text(it)?)));
                    globals.external_labels = labels.collect();
                }
                (name, _) if INHERITED.contains(&name) => {
                    globals.of_jobs.insert(key.clone(), field(key, value));
                }
                _ => file.note(value.place.0, format!("global/{key} is not imported")),
            }
        }
        if !has_defaults {
            let interval = &cluster.scrape_interval;
            if !globals.timing.contains_key("scrape_interval") {
                let note = format!("jobs without a scrape_interval get the cluster's: {interval}");
                file.note(0, note);
            }
            let interval = globals.timing.entry("scrape_interval").or_insert(json!(interval));
            let timeout = shorter(&cluster.scrape_timeout, interval.as_str().unwrap_or_default());
            let timeout = json!(timeout);
            globals.timing.entry("scrape_timeout").or_insert(timeout);
        }
        if let Some(interval) = evaluation.filter(|it| differ(it, &cluster.evaluation_interval)) {
            globals.of_rule_groups.insert("interval".to_owned(), interval.into());
        }
        globals.cluster_timing = (cluster.scrape_interval, cluster.scrape_timeout);
        globals
    }

    /// Writes into a job what it inherited, where the cluster would give it something else.
    pub(super) fn apply_to_job(&self, spec: &mut Map<String, Value>) {
        let global =
            |key: &str, default: &str| self.timing.get(key).cloned().unwrap_or(json!(default));
        let as_text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
        let global_interval = global("scrape_interval", DEFAULT_INTERVAL);
        let global_timeout =
            global("scrape_timeout", shorter(DEFAULT_TIMEOUT, &as_text(&global_interval)));
        let (cluster_interval, cluster_timeout) = &self.cluster_timing;
        let interval = as_text(spec.get("scrape_interval").unwrap_or(&global_interval));
        if differ(&interval, cluster_interval) {
            spec.entry("scrape_interval").or_insert(global_interval);
        }
        // Prometheus shortens an inherited timeout to the job's interval.
        let global_timeout = as_text(&global_timeout);
        let timeout = shorter(&global_timeout, &interval);
        if differ(timeout, shorter(cluster_timeout, &interval)) {
            spec.entry("scrape_timeout").or_insert(json!(timeout));
        }
        inherit(spec, &self.of_jobs);
    }

    /// The timeout of a job to which [`Self::apply_to_job`] was applied, in milliseconds.
    pub(super) fn timeout_ms(&self, spec: &Map<String, Value>) -> u64 {
        let (interval, timeout) = &self.cluster_timing;
        let own = |field: &str| spec.get(field).and_then(Value::as_str);
        let timeout = shorter(
            own("scrape_timeout").unwrap_or(timeout),
            own("scrape_interval").unwrap_or(interval),
        );
        duration_ms(timeout).unwrap_or_default()
    }

    pub(crate) fn apply_to_rule_group(&self, spec: &mut Map<String, Value>) {
        inherit(spec, &self.of_rule_groups);
    }
}

fn inherit(spec: &mut Map<String, Value>, fields: &Map<String, Value>) {
    for (key, value) in fields {
        spec.entry(key).or_insert_with(|| value.clone());
    }
}

fn differ(a: &str, b: &str) -> bool {
    duration_ms(a) != duration_ms(b)
}

/// `timeout`, unless `interval` is a shorter duration.
fn shorter<'a>(timeout: &'a str, interval: &'a str) -> &'a str {
    match duration_ms(timeout).zip(duration_ms(interval)) {
        Some((of_timeout, of_interval)) if of_interval < of_timeout => interval,
        _ => timeout,
    }
}
