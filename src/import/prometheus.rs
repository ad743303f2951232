//! A `prometheus.yml` → scrape jobs, their targets and sources, and storage elsewhere. What has no
//! counterpart is named with its line, and never dropped in silence.

mod discovery;
mod logins;
mod remote;

use super::{
    ImportOptions,
    form::{find, get},
    names,
    report::FileRead,
    targets,
};
use logins::Holder;
use serde_json::{Map, Value, json};
use sha2::{Digest as _, Sha256};
use std::collections::BTreeSet;
use watchkeep_admission::{
    code::Code,
    document::{
        Positions,
        raw::{Raw, RawValue},
    },
    request::{Expect, Put},
};
use watchkeep_model::{
    Kind, Name, cluster::DeclaredState, label::Labels, resource::Declared, spec::Settings,
};

/// Files that a job has its targets in: pattern and job.
pub(super) type Links = Vec<(String, String)>;

/// Parts of the file that are Watchkeep's own matter.
const OWN: [(&str, &str); 5] = [
    ("alerting", "alerts go to Watchkeep's own Alertmanager"),
    ("rule_files", "rule files are imported like any other file"),
    ("scrape_config_files", "files with more jobs are imported like any other file"),
    ("storage", "how long data is kept is in the settings"),
    ("runtime", "Prometheus' runtime settings are not imported"),
];

/// Reads one document: a whole file, or jobs alone.
pub(super) fn read(
    document: Raw,
    options: &ImportOptions,
    state: &DeclaredState,
    file: &mut FileRead,
) {
    let mut reader =
        Reader { options, state: state.clone(), file, global: Map::new(), given: BTreeSet::new() };
    match document.value {
        RawValue::List(jobs) => reader.jobs(jobs),
        RawValue::Map(pairs) if pairs.iter().any(|(key, _)| key == "job_name") => {
            reader.job(Raw { value: RawValue::Map(pairs), place: document.place });
        }
        RawValue::Map(pairs) => reader.whole(pairs),
        _ => {}
    }
}

/// The files that the jobs of a document read their targets from.
pub(super) fn links(document: &Raw) -> Links {
    let jobs = match &document.value {
        RawValue::List(jobs) => jobs.as_slice(),
        _ => list(document, "scrape_configs"),
    };
    let mut links = Vec::new();
    for job in jobs {
        let Some(name) = get(job, "job_name") else { continue };
        let files = list(job, "file_sd_configs").iter().flat_map(|sd| list(sd, "files"));
        links.extend(files.filter_map(text).map(|pattern| (pattern, name.clone())));
    }
    links
}

/// Whether a file that was sent is one of those that a pattern means: its folder may be another
/// place now, but not another folder.
pub(super) fn is_meant(pattern: &str, file: &str) -> bool {
    let parts = |path: &str| {
        let mut parts = path.rsplit('/').map(str::to_owned);
        let last = parts.next().unwrap_or_default();
        (parts.next().filter(|folder| !["", ".", "prometheus"].contains(&folder.as_str())), last)
    };
    let ((pattern_folder, pattern), (folder, file)) = (parts(pattern), parts(file));
    let is_there = pattern_folder.is_none() || folder.is_none() || folder == pattern_folder;
    is_there
        && match pattern.split_once('*') {
            Some((head, tail)) => {
                file.len() >= head.len() + tail.len()
                    && file.starts_with(head)
                    && file.ends_with(tail)
            }
            None => pattern == file,
        }
}

/// The object that a job of this name becomes. What is left of other letters than ASCII's would be the
/// same for many, or nothing: a hash tells them apart, the same in every import.
pub(super) fn job_name(text: &str) -> Option<Name> {
    if let Ok(name) = text.parse() {
        return Some(name);
    }
    let slug = names::slug(text);
    if text.chars().all(|c| c.is_ascii() || !c.is_alphanumeric()) {
        return slug.parse().ok();
    }
    let hash = data_encoding::HEXLOWER.encode(&Sha256::digest(text)[..3]);
    let stem = if slug.is_empty() { "job" } else { slug.as_str() };
    format!("{stem}-{hash}").parse().ok()
}

struct Reader<'a> {
    options: &'a ImportOptions,
    /// With the jobs of this file.
    state: DeclaredState,
    file: &'a mut FileRead,
    global: Map<String, Value>,
    given: BTreeSet<Name>,
}

impl Reader<'_> {
    fn whole(&mut self, pairs: Vec<(String, Raw)>) {
        let (mut jobs, mut rest) = (Vec::new(), Vec::new());
        let (mut writes, mut reads) = (Vec::new(), Vec::new());
        for (key, value) in pairs {
            match (key.as_str(), value) {
                ("global", global) => self.global(&global),
                ("scrape_configs", Raw { value: RawValue::List(found), .. }) => jobs = found,
                ("remote_write", Raw { value: RawValue::List(found), .. }) => writes = found,
                ("remote_read", Raw { value: RawValue::List(found), .. }) => reads = found,
                (_, other) => rest.push((key, other)),
            }
        }
        self.jobs(jobs);
        self.storages(writes, reads);
        for (key, value) in rest.into_iter().filter(|(_, value)| value.value != RawValue::Null) {
            let line = value.place.0;
            match OWN.iter().find(|(own, _)| *own == key) {
                Some((_, why)) => self.file.note(line, format!("{key}: {why}")),
                None => {
                    self.file.problem(line, Code::NotSupported, format!("{key}: not supported yet"))
                }
            }
        }
    }

    fn global(&mut self, global: &Raw) {
        let RawValue::Map(pairs) = &global.value else { return };
        for (key, value) in pairs {
            match key.as_str() {
                "scrape_interval" | "scrape_timeout" => {
                    self.global.insert(key.clone(), plain(value));
                }
                "external_labels" => {
                    let RawValue::Map(labels) = &value.value else { continue };
                    let own = ["cluster", "replica", "prometheus", "prometheus_replica"];
                    let others: Vec<&str> = labels
                        .iter()
                        .map(|(name, _)| name.as_str())
                        .filter(|name| !own.contains(name))
                        .collect();
                    if !others.is_empty() {
                        let message = format!(
                            "external_labels: not supported yet: {}; put them on the project or \
                             the targets",
                            others.join(", ")
                        );
                        self.file.problem(value.place.0, Code::NotSupported, message);
                    }
                }
                _ => self
                    .file
                    .note(value.place.0, format!("global/{key} is in the settings of the cluster")),
            }
        }
    }

    fn jobs(&mut self, jobs: Vec<Raw>) {
        for job in jobs {
            self.job(job);
        }
    }

    fn job(&mut self, job: Raw) {
        let line = job.place.0;
        let Some(called) = get(&job, "job_name") else {
            self.file.problem(line, Code::Malformed, "this job has no `job_name`");
            return;
        };
        let Some(name) = job_name(&called).filter(|name| self.given.insert(name.clone())) else {
            self.file.problem(
                line,
                Code::BadName,
                format!("job `{called}`: this cannot be the name of an object; rename it"),
            );
            return;
        };
        let RawValue::Map(pairs) = job.value else { return };
        let (mut spec, mut places, mut statics) = (Map::new(), Positions::default(), Vec::new());
        let (mut logins, mut discovery) = (Vec::new(), Vec::new());
        places.set("", job.place);
        for (key, value) in pairs {
            places.set(&format!("spec/{key}"), value.place);
            match key.as_str() {
                "job_name" => {}
                "static_configs" => statics.push(value),
                "file_sd_configs" => self.files(&called, &value),
                sd if sd.ends_with("_sd_configs") => discovery.push((key, value)),
                "basic_auth" | "authorization" | "bearer_token" | "bearer_token_file" => {
                    logins.push((key, value));
                }
                _ => drop(spec.insert(key, plain(&value))),
            }
        }
        let holder = Holder { kind: Kind::ScrapeJob, name: &name, called: &called };
        for (key, value) in logins {
            let (key, login) = self.login(&holder, key, value);
            places.set(&format!("spec/{key}"), login.1);
            spec.insert(key, login.0);
        }
        self.hushed(&called, &mut spec, &places);
        let chooses = self.without_meta(&called, &mut spec, &places);
        self.intervals(&mut spec);
        if name.as_str() != called {
            keep_label(&mut spec, &called);
            self.file.note(line, format!("scrape-job/{name} keeps `{called}` as the label `job`"));
        }
        let declared = Declared {
            kind: Kind::ScrapeJob,
            name: name.clone(),
            labels: Labels::new(),
            spec: Value::Object(spec),
        };
        let put = Put { declared, expect: Expect::Any, places };
        self.state.suppose(&put.declared);
        let is_https = put.declared.spec["scheme"] == "https";
        self.file.puts.push(put);
        for value in statics {
            self.statics(&name, &called, is_https, value);
        }
        self.sources((&name, &called), discovery, chooses);
    }

    /// The intervals that the file has for all jobs, where those of the cluster are others.
    fn intervals(&self, spec: &mut Map<String, Value>) {
        let settings = self.state.get(Kind::Settings, "default");
        let settings: Settings = settings.and_then(|it| it.spec_as().ok()).unwrap_or_default();
        let ours = &settings.prometheus;
        for (field, ours) in
            [("scrape_interval", &ours.scrape_interval), ("scrape_timeout", &ours.scrape_timeout)]
        {
            let theirs = self.global.get(field).filter(|theirs| theirs.as_str() != Some(ours));
            if let Some(theirs) = theirs {
                spec.entry(field).or_insert_with(|| theirs.clone());
            }
        }
    }

    fn files(&mut self, job: &str, value: &Raw) {
        let RawValue::List(configs) = &value.value else { return };
        for pattern in configs.iter().flat_map(|it| list(it, "files")).filter_map(text) {
            if !self.options.upload.names.iter().any(|file| is_meant(&pattern, file)) {
                let message = format!(
                    "job {job}: its targets are in {pattern}, which was not included: import it \
                     together with this file"
                );
                self.file.problem(value.place.0, Code::NotSupported, message);
            }
        }
    }

    fn statics(&mut self, name: &Name, called: &str, is_https: bool, value: Raw) {
        let Some(targets::List::Entries(entries, notes)) = targets::of_value(&value) else {
            return;
        };
        let usual = if is_https { 443 } else { 80 };
        let mut kept = Vec::new();
        for mut entry in entries {
            if entry.takes_job().is_some_and(|job| job != called) {
                let message = format!(
                    "job {called}: a label `job` on targets is not supported yet; give them a job \
                     of their own"
                );
                self.file.problem(entry.line(), Code::NotSupported, message);
                continue;
            }
            let gone = entry.without(is_old_self);
            if !gone.is_empty() {
                let message = format!(
                    "{} was the old monitoring system itself: Watchkeep monitors its own programs",
                    gone.join(", ")
                );
                self.file.note(entry.line(), message);
                if entry.is_empty() {
                    continue;
                }
            }
            if let Some(local) = entry.addresses().find(|it| is_local(it)) {
                let message = format!(
                    "job {called}: {local} is the machine that the old Prometheus runs on: write \
                     its address"
                );
                self.file.problem(entry.line(), Code::TargetAddress, message);
                continue;
            }
            kept.push(entry);
        }
        let options = ImportOptions {
            job: Some(name.to_string()),
            port: Some(usual),
            ..self.options.clone()
        };
        targets::of_list(targets::List::Entries(kept, notes), &options, &self.state, self.file);
    }
}

/// Rules and graphs ask for a job by the name that it had.
fn keep_label(spec: &mut Map<String, Value>, called: &str) {
    let relabel = json!({"target_label": "job", "replacement": called.replace('$', "$$")});
    let rules = spec.entry("relabel_configs").or_insert_with(|| json!([]));
    if let Value::Array(rules) = rules {
        rules.push(relabel);
    }
}

fn is_local(address: &str) -> bool {
    ["localhost", "127.", "[::1]"].iter().any(|start| address.starts_with(start))
}

/// The old Prometheus and Alertmanager, as every example has them.
fn is_old_self(address: &str) -> bool {
    is_local(address) && [":9090", ":9093"].iter().any(|port| address.ends_with(port))
}

/// A value as JSON, texts and numbers as Prometheus reads them.
fn plain(value: &Raw) -> Value {
    match &value.value {
        RawValue::Null => Value::Null,
        RawValue::Text(text) => json!(text),
        RawValue::Bare(text) => serde_json::from_str(text).unwrap_or_else(|_| json!(text)),
        RawValue::List(items) => items.iter().map(plain).collect(),
        RawValue::Map(pairs) => pairs
            .iter()
            .map(|(key, value)| (key.clone(), plain(value)))
            .collect::<Map<_, _>>()
            .into(),
    }
}

fn list<'r>(value: &'r Raw, key: &str) -> &'r [Raw] {
    match find(value, key).map(|it| &it.value) {
        Some(RawValue::List(items)) => items,
        _ => &[],
    }
}

fn text(value: &Raw) -> Option<String> {
    match &value.value {
        RawValue::Text(text) | RawValue::Bare(text) => Some(text.clone()),
        _ => None,
    }
}
