//! A `prometheus.yml` → scrape jobs, their targets and sources, and remote storage. Anything unsupported
//! is reported with its line.

mod discovery;
mod external_labels;
mod globals;
mod groups;
mod job;
mod logins;
mod meta_labels;
mod modules;
pub(super) mod old_host;
mod old_system;
mod prober;
mod remote;
mod same_series;
mod targets;

pub use discovery::LISTED_JOB;
pub(super) use globals::Globals;
pub(super) use groups::TargetGroup;
pub(super) use logins::is_secret_param;
pub use meta_labels::MetaLabels;
pub use old_system::OldSystem;
pub use prober::WRITTEN_HOST;

use super::{
    ImportOptions,
    form::{Form, find, get, items, list, pairs, text},
    gone::Coverage,
    report::FileRead,
    upload::FileUse,
};
use serde_json::{Map, Value, json};
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_admission::{
    code::Code,
    document::raw::{Raw, RawValue},
};
use watchkeep_model::{Kind, Name, cluster::DeclaredState};

/// The way that works where the targets are containers.
pub(super) const USE_AN_AGENT: &str = "Keep a Prometheus in agent mode there, and let it send: `remote_write: [{url: \
    \"https://NODE:8420/push/write\", authorization: {credentials_file: TOKEN_FILE}}]`. `watchkeep manual push` has the steps";

/// Sections that Watchkeep manages itself, with the note for each.
const OWN: [(&str, &str); 5] = [
    ("alerting", "alerts go to Watchkeep's own Alertmanager"),
    ("otlp", "Watchkeep's Prometheus does not receive OTLP"),
    ("runtime", "Prometheus' runtime settings are not imported"),
    ("storage", "how long data is kept is in the settings"),
    ("tracing", "Prometheus' traces of itself are not sent"),
];

/// Fields that Prometheus reads by YAML 1.1, where `yes` and `off` are truth values.
const BOOLEANS: [&str; 7] = [
    "enable_compression",
    "enable_http2",
    "follow_redirects",
    "honor_labels",
    "honor_timestamps",
    "insecure_skip_verify",
    "track_timestamps_staleness",
];

/// Reads one document: a whole file, or jobs alone.
pub(super) fn read(
    document: &Raw,
    options: &ImportOptions,
    state: &DeclaredState,
    file: &mut FileRead,
) {
    let jobs = match &document.value {
        RawValue::List(jobs) => Some(jobs.as_slice()),
        _ => find(document, "job_name").map(|_| std::slice::from_ref(document)),
    };
    let globals = options.upload.globals.clone().unwrap_or_else(|| {
        // Other defaults than the cluster's are settings of a job, which only operators may declare.
        let has_defaults = jobs.is_none() && options.may_share;
        let mut globals = Globals::read(find(document, "global"), has_defaults, state, file);
        globals.old_system = OldSystem::of(document, options.old_host.as_deref());
        globals
    });
    let mut reader = Reader {
        options,
        state: state.clone(),
        file,
        globals,
        job_names: BTreeSet::new(),
        declared_jobs: BTreeSet::new(),
        declared_targets: BTreeSet::new(),
        projects: BTreeMap::new(),
        n_addresses: 0,
        missing: Vec::new(),
    };
    match jobs {
        Some(jobs) => reader.jobs(jobs),
        None => reader.whole(document),
    }
    if options.upload.has_prometheus() {
        options.upload.set_up.mark(file, state);
    }
}

struct Reader<'a> {
    options: &'a ImportOptions,
    /// With the objects of this file.
    state: DeclaredState,
    file: &'a mut FileRead,
    globals: Globals,
    /// Each `job_name` of the file; no derived name may take one.
    job_names: BTreeSet<String>,
    declared_jobs: BTreeSet<Name>,
    declared_targets: BTreeSet<Name>,
    /// Projects as the file or the request calls them; `None` where that was reported as a problem.
    projects: BTreeMap<Option<String>, Option<Name>>,
    n_addresses: usize,
    /// The kinds of objects in files that this one names, and the import lacks.
    missing: Vec<Kind>,
}

impl Reader<'_> {
    fn whole(&mut self, document: &Raw) {
        self.external_labels(document);
        self.jobs(list(document, "scrape_configs"));
        self.storages(list(document, "remote_write").to_vec(), list(document, "remote_read"));
        for (key, value) in pairs(document).iter().filter(|(_, it)| it.value != RawValue::Null) {
            let line = value.place.0;
            match key.as_str() {
                "global" | "scrape_configs" | "remote_write" | "remote_read" => {}
                "rule_files" => self.include(key, value, Form::Rules),
                "scrape_config_files" => self.include(key, value, Form::Prometheus),
                _ => match OWN.iter().find(|(own, _)| own == key) {
                    Some((_, why)) => self.file.note(line, format!("{key}: {why}")),
                    None => {
                        let message = format!("{key}: not supported yet");
                        self.file.problem(line, Code::NotSupported, message);
                    }
                },
            }
        }
        if self.options.upload.has_prometheus() {
            let mut kinds = vec![Kind::ScrapeJob, Kind::Target, Kind::Source, Kind::RuleGroup];
            // What is in files that were not included is not gone.
            kinds.retain(|kind| !self.missing.contains(kind));
            self.file.coverage.push(Coverage { set_up: self.options.upload.set_up.clone(), kinds });
        }
        let relabeling = find(document, "alerting").map(|it| list(it, "alert_relabel_configs"));
        let drops_replica = |rule: &Raw| {
            get(rule, "action").is_some_and(|it| it == "labeldrop")
                && get(rule, "regex").is_some_and(|it| it.contains("replica"))
        };
        if let Some(rule) = relabeling.into_iter().flatten().find(|rule| !drops_replica(rule)) {
            let message = "alerting/alert_relabel_configs: not supported yet: alerts keep the \
                           labels that their rules give them";
            self.file.problem(rule.place.0, Code::NotSupported, message);
        }
    }

    /// Marks the files that `key` names as in use.
    fn include(&mut self, key: &str, patterns: &Raw, form: Form) {
        let mut used = BTreeSet::new();
        for entry in items(patterns) {
            let pattern = text(entry).unwrap_or_default();
            let named = self.options.upload.named_by(&pattern, form);
            if named.is_empty() {
                self.note_unmatched(entry.place.0, key, &pattern);
            }
            used.extend(named);
        }
        if used.is_empty() && !items(patterns).is_empty() {
            match form {
                Form::Rules => self.missing.push(Kind::RuleGroup),
                _ => self.missing.extend([Kind::ScrapeJob, Kind::Target, Kind::Source]),
            }
        }
        let included =
            used.into_iter().map(|at| (at, FileUse::Included(Box::new(self.globals.clone()))));
        self.file.uses.extend(included);
    }

    /// Prometheus accepts a pattern that matches nothing.
    fn note_unmatched(&mut self, line: u32, subject: &str, pattern: &str) {
        let message = format!("{subject}: no file of this import matches {pattern}");
        let advice = "if the old server has such files, include them, or correct the pattern";
        self.file.note(line, format!("{message}; {advice}"));
        self.file.baseline.not_compared.push(message);
    }
}

/// A value as JSON. A number stays one only if JSON spells it the same: Prometheus reads `1.50` as that text.
pub(super) fn plain(value: &Raw) -> Value {
    match &value.value {
        RawValue::Null => Value::Null,
        RawValue::Text(text) => json!(text),
        RawValue::Bare(text) => {
            let read = serde_json::from_str::<Value>(text).ok();
            let spelled = read.as_ref().map(Value::to_string);
            read.filter(|_| spelled.as_ref() == Some(text)).unwrap_or_else(|| json!(text))
        }
        RawValue::List(items) => items.iter().map(plain).collect(),
        RawValue::Map(pairs) => {
            let fields = pairs.iter().map(|(key, value)| (key.clone(), field(key, value)));
            fields.collect::<Map<_, _>>().into()
        }
    }
}

/// As [`plain`], for the value of the field `key`.
fn field(key: &str, value: &Raw) -> Value {
    let word = text(value).filter(|_| BOOLEANS.contains(&key)).map(|it| it.to_lowercase());
    match word.as_deref() {
        Some("true" | "yes" | "y" | "on") => true.into(),
        Some("false" | "no" | "n" | "off") => false.into(),
        _ => plain(value),
    }
}

/// The relabelling rules of a job's spec.
fn rules(spec: &Map<String, Value>) -> &[Value] {
    spec.get("relabel_configs").and_then(Value::as_array).map_or(&[], Vec::as_slice)
}

/// The fixed address to which a job sends the requests for all its targets.
fn exporter(spec: &Map<String, Value>) -> Option<&str> {
    rules(spec).iter().rfind(|it| it["target_label"] == "__address__").and_then(constant)
}

fn is_replace(rule: &Value) -> bool {
    rule["action"].as_str().is_none_or(|action| action.eq_ignore_ascii_case("replace"))
        && rule["regex"].as_str().is_none_or(|regex| ["(.*)", ".*", "(.+)"].contains(&regex))
}

/// The value that a relabelling rule gives to every target.
fn constant(rule: &Value) -> Option<&str> {
    rule["replacement"].as_str().filter(|value| is_replace(rule) && !value.contains('$'))
}

/// The label that a relabelling rule copies unchanged.
fn copied_label(rule: &Value) -> Option<&str> {
    let is_copy = rule["replacement"].as_str().is_none_or(|it| ["$1", "${1}"].contains(&it));
    match rule["source_labels"].as_array()?.as_slice() {
        [label] if is_copy && is_replace(rule) => label.as_str(),
        _ => None,
    }
}
