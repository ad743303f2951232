//! One `scrape_config` → a scrape job, and one more for each `job` label that its targets have.

use super::{MetaLabels, Reader, TargetGroup, field, logins::Holder, old_host, pairs, rules};
use crate::{form::get, names, report::put, verify::JobBaseline};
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
use watchkeep_model::{Kind, Name};
use watchkeep_render::{OWN_JOB, keep_dimensions, may_claim};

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
        let set_up = &self.options.upload.set_up;
        let usual = default_name(&job_name);
        let own = format!("{}-{usual}", set_up.home.as_deref().unwrap_or("imported"));
        // Going back to the usual name would scrape its targets in both jobs.
        let has_own = self.state.get(Kind::ScrapeJob, &own).is_some_and(|it| {
            set_up.owns(it) && it.spec["relabel_configs"][0] == label_rule(&job_name)
        });
        let preferred = if has_own || self.is_taken(&usual, raw) { own } else { usual };
        let name = self.object_name(&preferred, &job_name);
        let (spec, positions) = self.settings(raw, &name, &job_name);
        let meta = MetaLabels::read_by(&Value::Object(spec.clone()));
        let groups = self.groups(raw, &job_name, &meta);
        if self.exceeds_limit(&groups) {
            return;
        }
        let is_discovery = |key: &str| key.ends_with("_sd_configs") && key != "file_sd_configs";
        let discovery = pairs(raw).iter().filter(|(key, _)| is_discovery(key)).cloned().collect();
        let mut job = Job { job_name, name, line: raw.place.0, spec, groups, discovery };
        self.remove_old_system(&mut job);
        if self.adds_default_ports(&job) {
            self.add_default_ports(&mut job);
        }
        let mut baseline = JobBaseline::new(raw, &self.globals, job.groups.clone());
        baseline.old_host.clone_from(&self.options.old_host);
        if let Err(why) = self.relocate(&mut job, &mut baseline.prober_modules) {
            self.file.problem(job.line, Code::NotSupported, format!("job {}: {why}", job.job_name));
        } else {
            self.prepare_for_lists(&mut job);
            self.declare_job(job, &meta, &positions, &mut baseline);
        }
        self.file.baseline.jobs.push(baseline);
    }

    /// Whether another set-up uses a job of this name with other settings. With the same ones, both use it.
    fn is_taken(&self, name: &str, job: &Raw) -> bool {
        let stored = self.state.get(Kind::ScrapeJob, name);
        let set_up = &self.options.upload.set_up;
        let has_other_user = || {
            self.state.of(Kind::Target).any(|it| it.spec["job"] == name && set_up.is_foreign(it))
        };
        stored.filter(|it| set_up.is_foreign(it) || has_other_user()).is_some_and(|stored| {
            let mut spec =
                settings_of(job).map(|(key, value)| (key.clone(), field(key, value))).collect();
            self.globals.apply_to_job(&mut spec);
            self.adapt(name, &mut spec);
            *stored.spec != Value::Object(spec)
        })
    }

    fn exceeds_limit(&mut self, groups: &[TargetGroup]) -> bool {
        let Some(limit) = self.options.max_hosts else { return false };
        let before = self.n_addresses;
        self.n_addresses += groups.iter().map(|it| it.targets.len()).sum::<usize>();
        if before <= limit && self.n_addresses > limit {
            self.file.problem(0, Code::NotSupported, crate::targets::limit_text(limit));
        }
        self.n_addresses > limit
    }

    /// Prometheus 2 added the port of the scheme after relabelling, and so to `instance`. Prometheus 3 does not.
    pub(super) fn adds_default_ports(&self, job: &Job) -> bool {
        let address = json!("__address__");
        let uses_address = |rule: &Value| {
            rule["target_label"] == address
                || rule["source_labels"].as_array().is_some_and(|it| it.contains(&address))
        };
        let is_prometheus_2 = self.options.upload.has_prometheus() && !self.options.is_prometheus_3;
        is_prometheus_2 && !rules(&job.spec).iter().any(uses_address)
    }

    fn add_default_ports(&mut self, job: &mut Job) {
        // An address that is scraped already keeps its series.
        let stored = self.state.of(Kind::Target).filter(|it| it.spec["job"] == job.name.as_str());
        let stored = stored.filter_map(|it| it.spec["targets"].as_array()).flatten();
        let stored: BTreeSet<&str> = stored.filter_map(Value::as_str).collect();
        let mut first = None;
        for TargetGroup { targets, labels, .. } in &mut job.groups {
            let scheme = labels
                .get("__scheme__")
                .map(String::as_str)
                .or_else(|| job.spec.get("scheme")?.as_str());
            for address in targets
                .iter_mut()
                .filter(|it| old_host::host(it) == it.as_str() && !stored.contains(it.as_str()))
            {
                address.push_str(if scheme == Some("https") { ":443" } else { ":80" });
                first.get_or_insert_with(|| address.clone());
            }
        }
        if let Some(first) = first {
            let note = format!(
                "job {}: addresses get their port, as in `instance` of Prometheus 2 ({first}); for a Prometheus 3, \
                 give `--old-version 3`",
                job.job_name
            );
            self.file.note(job.line, note);
        }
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
        if !self.adapt(job.name.as_str(), &mut job.spec) {
            let note = format!(
                "job {}: it has series already, so it is not adapted: check metric names with dots, and relabelling of \
                 `le`, `quantile` or `project`",
                job.job_name
            );
            self.file.note(job.line, note);
        }
        if self.options.may_share
            && may_claim(&job.spec)
            && let Value::Array(steps) =
                job.spec.entry("metric_relabel_configs").or_insert(json!([]))
            && !steps.contains(&keep_dimensions())
        {
            steps.push(keep_dimensions());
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
            let put = put(Kind::ScrapeJob, name.clone(), spec.into());
            self.state.suppose(&put.declared);
            self.file.puts.push(Put { places: positions.clone(), ..put });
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
        let mut spec = Map::new();
        let mut positions = Positions::default();
        positions.set("", job.place);
        let holder = Holder { kind: Kind::ScrapeJob, name, original_name: job_name };
        for (key, value) in settings_of(job) {
            let (key, read) = match key.as_str() {
                "scrape_classic_histograms" => {
                    ("always_scrape_classic_histograms".to_owned(), field(key, value))
                }
                "basic_auth" | "authorization" | "bearer_token" | "bearer_token_file" => {
                    self.login(&holder, key.clone(), value.clone())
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
            let is_foreign = || {
                self.state
                    .get(Kind::ScrapeJob, text)
                    .is_some_and(|it| self.options.upload.set_up.is_foreign(it))
            };
            text != OWN_JOB
                && !self.declared_jobs.contains(text)
                && (text == label || (!self.job_names.contains(text) && is_same() && !is_foreign()))
        };
        let name = names::free(&[preferred.to_owned()], is_free);
        self.declared_jobs.insert(name.clone());
        name
    }
}

/// The fields of a job other than its name and targets.
fn settings_of(job: &Raw) -> impl Iterator<Item = &(String, Raw)> {
    pairs(job).iter().filter(|(key, value)| {
        value.value != RawValue::Null
            && !["job_name", "static_configs"].contains(&key.as_str())
            && !key.ends_with("_sd_configs")
    })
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
