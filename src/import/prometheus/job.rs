//! One `scrape_config` → a scrape job, and one more for each `job` label that its targets have.

use super::{
    MetaLabels, Reader, TargetGroup, constant, field, logins::Holder, old_host, pairs, rules,
};
use crate::{form::get, names, verify::JobBaseline};
use serde_json::{Map, Value, json};
use sha2::{Digest as _, Sha256};
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_admission::{
    Put,
    code::Code,
    document::{
        Positions,
        raw::{Raw, RawValue},
    },
};
use watchkeep_model::{Kind, Name, label::Labels, resource::Declared};
use watchkeep_render::OWN_JOB;

/// A job during its conversion.
pub(super) struct Job {
    /// Its `job_name`.
    pub(super) job_name: String,
    pub(super) name: Name,
    pub(super) line: u32,
    pub(super) spec: Map<String, Value>,
    pub(super) groups: Vec<TargetGroup>,
    /// Its `*_sd_configs`, other than files.
    pub(super) discovery: Vec<(String, Raw)>,
}

impl Reader<'_> {
    pub(super) fn jobs(&mut self, jobs: &[Raw]) {
        self.job_names = jobs.iter().filter_map(|job| get(job, "job_name")).collect();
        let mut seen = BTreeSet::new();
        for job in jobs {
            let message = match get(job, "job_name").filter(|name| !name.is_empty()) {
                Some(job_name) if seen.insert(job_name.clone()) => {
                    self.job(job, job_name);
                    continue;
                }
                Some(job_name) => format!("there are two jobs named `{job_name}`"),
                None => "this job has no `job_name`".to_owned(),
            };
            self.file.problem(job.place.0, Code::Malformed, message);
        }
    }

    fn job(&mut self, raw: &Raw, job_name: String) {
        let name = self.object_name(&default_name(&job_name), &job_name);
        let (spec, positions) = self.settings(raw, &name, &job_name);
        let meta = MetaLabels::read_by(&Value::Object(spec.clone()));
        let groups = self.groups(raw, &job_name, &meta);
        let is_discovery = |key: &str| key.ends_with("_sd_configs") && key != "file_sd_configs";
        let discovery = pairs(raw).iter().filter(|(key, _)| is_discovery(key)).cloned().collect();
        let mut job = Job { job_name, name, line: raw.place.0, spec, groups, discovery };
        self.without_old_self(&mut job);
        let mut baseline = JobBaseline::new(raw, &self.globals, job.groups.clone());
        baseline.old_host.clone_from(&self.options.old_host);
        if let Err(why) = self.relocate(&mut job, &mut baseline.prober_modules) {
            self.file.problem(job.line, Code::NotSupported, format!("job {}: {why}", job.job_name));
        } else {
            self.declare_job(job, &meta, &positions, &mut baseline);
        }
        self.file.baseline.jobs.push(baseline);
    }

    fn declare_job(
        &mut self,
        mut job: Job,
        meta: &MetaLabels,
        positions: &Positions,
        baseline: &mut JobBaseline,
    ) {
        let probes = rules(&job.spec).iter().any(|rule| rule["target_label"] == "__address__");
        let mut addresses = job.groups.iter().flat_map(|group| &group.targets);
        if !probes && addresses.any(|address| old_host::host(address) == address) {
            // A target may leave out its port only in a job with a scheme.
            job.spec.entry("scheme").or_insert(json!("http"));
        }
        let mut by_label = BTreeMap::from([(job.job_name.clone(), Vec::new())]);
        for mut group in std::mem::take(&mut job.groups) {
            let label = group.labels.remove("job").unwrap_or_else(|| job.job_name.clone());
            by_label.entry(label).or_default().push(group);
        }
        for (label, groups) in by_label {
            let name = match label == job.job_name {
                true => job.name.clone(),
                false => {
                    self.object_name(&format!("{}-{}", job.name, default_name(&label)), &label)
                }
            };
            let mut spec = job.spec.clone();
            if name.as_str() != label {
                // First, so that the job's own rules read and may replace it, as they did.
                let rules = [label_rule(&label)].into_iter().chain(rules(&spec).iter().cloned());
                let rules = rules.collect();
                spec.insert("relabel_configs".to_owned(), rules);
                let note = format!("scrape-job/{name} keeps `{label}` as the label `job`");
                self.file.note(job.line, note);
            }
            let (kind, spec) = (Kind::ScrapeJob, Value::Object(spec));
            let declared = Declared { kind, name: name.clone(), labels: Labels::new(), spec };
            self.state.suppose(&declared);
            self.file.puts.push(Put { places: positions.clone(), ..Put::new(declared) });
            baseline.targets.extend(self.declare_targets(&name, &job.spec, groups));
            baseline.jobs.push(name);
        }
        baseline.sample = self.sources(&job, meta);
    }

    /// The job's scrape settings, with their positions.
    fn settings(
        &mut self,
        job: &Raw,
        name: &Name,
        job_name: &str,
    ) -> (Map<String, Value>, Positions) {
        let (mut spec, mut positions) = (Map::new(), Positions::default());
        positions.set("", job.place);
        let holder = Holder { kind: Kind::ScrapeJob, name, original_name: job_name };
        for (key, value) in pairs(job).iter().filter(|(_, it)| it.value != RawValue::Null) {
            let (key, read) = match key.as_str() {
                "job_name" | "static_configs" => continue,
                discovery if discovery.ends_with("_sd_configs") => continue,
                "basic_auth" | "authorization" | "bearer_token" | "bearer_token_file" => {
                    let (key, (login, _)) = self.login(&holder, key.clone(), value.clone());
                    (key, login)
                }
                "tls_config" => (key.clone(), self.client_tls(&holder, value)),
                _ => (key.clone(), field(key, value)),
            };
            positions.set(&format!("spec/{key}"), value.place);
            spec.insert(key, read);
        }
        self.remove_forbidden(job_name, &mut spec, &positions);
        self.globals.apply_to_job(&mut spec);
        (spec, positions)
    }

    /// A name for the job whose series have `label` as `job`. A derived name is never that of another job.
    fn object_name(&mut self, preferred: &str, label: &str) -> Name {
        let is_free = |text: &str| {
            let is_same = || {
                self.state.get(Kind::ScrapeJob, text).is_none_or(|stored| {
                    let rules = stored.spec["relabel_configs"].as_array();
                    rules.is_some_and(|rules| rules.contains(&label_rule(label)))
                })
            };
            text != OWN_JOB
                && !self.declared_jobs.contains(text)
                && (text == label || (!self.job_names.contains(text) && is_same()))
        };
        let name = names::free(&[preferred.to_owned()], is_free);
        self.declared_jobs.insert(name.clone());
        name
    }

    fn without_old_self(&mut self, job: &mut Job) {
        let mut addresses =
            rules(&job.spec).iter().filter(|it| it["target_label"] == "__address__");
        let is_application = job.spec.get("metrics_path").is_some_and(|path| path != "/metrics");
        if is_application || addresses.any(|rule| constant(rule).is_some()) {
            return;
        }
        for group in &mut job.groups {
            let removed: Vec<_> =
                group.targets.extract_if(.., |it| old_host::is_old_self(it)).collect();
            if !removed.is_empty() {
                let message = format!(
                    "{} was the old monitoring system itself: Watchkeep monitors its own programs",
                    removed.join(", ")
                );
                self.file.note(group.line, message);
            }
        }
    }
}

/// Rules and graphs select a job by the label that it had.
fn label_rule(label: &str) -> Value {
    json!({"target_label": "job", "replacement": label.replace('$', "$$")})
}

/// The default object name of a job. Non-ASCII names would often have the same slug, or an empty one,
/// so they get a hash, which is the same in every import.
fn default_name(text: &str) -> String {
    if text.parse::<Name>().is_ok() {
        return text.to_owned();
    }
    let slug = names::slug(text);
    if !slug.is_empty() && text.chars().all(|c| c.is_ascii() || !c.is_alphanumeric()) {
        return slug;
    }
    let hash = data_encoding::HEXLOWER.encode(&Sha256::digest(text)[..3]);
    let stem = if slug.is_empty() { "job" } else { slug.as_str() };
    format!("{stem}-{hash}")
}
