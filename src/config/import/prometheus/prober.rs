//! Jobs that lead to the old machine: its `blackbox_exporter` is replaced by the nodes' own, and its other addresses
//! by `--old-host`.

use super::{
    Reader, TargetGroup, constant, copied_label, exporter,
    job::Job,
    modules::{self, Module},
    old_host::{advice, host, is_local, relocated},
    rules,
};
use crate::upload::UploadedFile;
use serde_json::{Map, Value, json};
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_admission::{code::Code, document::raw::Raw};
use watchkeep_model::{label::is_label_name, re2};
use watchkeep_render::{
    PROBER,
    website_checks::{MODULE_LABEL, MODULE_PREFIX},
};

/// The label of a moved target with its host as it was written, such as `localhost`.
pub const WRITTEN_HOST: &str = "__meta_written_host";
/// What `blackbox_exporter` uses when a request names no module.
const DEFAULT_MODULE: &str = "http_2xx";

impl Reader<'_> {
    /// Sets `replaced` (their module → ours) if the job uses the nodes' prober from now on.
    ///
    /// # Errors
    /// Why the job cannot work from the nodes.
    pub(super) fn relocate(
        &mut self,
        job: &mut Job,
        replaced: &mut Option<BTreeMap<String, String>>,
    ) -> Result<(), String> {
        let old_host = self.options.old_host.as_deref();
        if let Some(exporter) = exporter(&job.spec).map(str::to_owned) {
            let mut obstacle = String::new();
            if self.is_replaceable(job, &exporter) {
                match self.use_own_prober(job) {
                    Ok(modules) => *replaced = Some(modules),
                    Err(why) => obstacle = format!("{why}; "),
                }
            }
            let address = match replaced {
                Some(_) => PROBER.to_owned(),
                None => relocated(&exporter, old_host)
                    .ok_or_else(|| format!("{obstacle}its exporter at {}", advice(&exporter)))?,
            };
            if !obstacle.is_empty() {
                let note = format!("job {}: {obstacle}it keeps its own at {address}", job.job_name);
                self.file.note(job.line, note);
            }
            if replaced.is_none() && !is_local(&exporter) {
                // For an exporter on another machine, `localhost` is that machine.
                return Ok(());
            }
            if let Some(rule) = address_rule(&mut job.spec) {
                *rule = json!({"target_label": "__address__", "replacement": address});
            }
            if !sets_instance(job) && address != exporter {
                let replacement = exporter.replace('$', "$$");
                add_rule(
                    job,
                    json!({"source_labels": ["instance"], "regex": "^$", "target_label": "instance", "replacement": replacement}),
                );
            }
        }
        if let Some(old_host) = old_host.filter(|it| self.options.may_share && !is_local(it)) {
            for group in job.groups.iter().filter(|it| it.check.is_some()) {
                let moved = group.targets.iter().filter(|it| is_local(it));
                moved.for_each(|it| {
                    self.file.note(
                        group.line,
                        format!("the check of {it} gets {old_host} in its label `instance`"),
                    )
                });
            }
            let discovers = self.converts_discovered(job);
            keep_labels(job, old_host, discovers);
        }
        for group in &mut job.groups {
            let mut local = None;
            group.targets.retain_mut(|address| match relocated(address, old_host) {
                Some(new) => {
                    *address = new;
                    true
                }
                None => {
                    local = Some(advice(address));
                    false
                }
            });
            if let Some(local) = local {
                let message = format!("job {}: {local}", job.job_name);
                self.file.problem(group.line, Code::TargetAddress, message);
            }
        }
        Ok(())
    }

    fn prober_config(&self) -> Option<&Raw> {
        self.options.upload.files().iter().find_map(UploadedFile::prober_modules)
    }

    /// Whether the exporter is a prober next to the old Prometheus. One elsewhere may have been placed there to reach
    /// other networks. A name without a dot is taken to be a container on the same machine.
    fn is_replaceable(&self, job: &Job, exporter: &str) -> bool {
        let has_config = self.prober_config().is_some();
        job.spec.get("metrics_path").is_some_and(|path| path == "/probe")
            && job.spec.get("scheme").is_none_or(|scheme| scheme == "http")
            && (has_config || exporter.ends_with(":9115"))
            && (is_local(exporter) || (has_config && !host(exporter).contains(['.', ':'])))
    }

    /// Changes the job only if all of its modules are supported.
    fn use_own_prober(&mut self, job: &mut Job) -> Result<BTreeMap<String, String>, String> {
        let (of_job, label) = module_choice(&job.spec)?;
        let of_group = |group: &TargetGroup| group.labels.get(&label).unwrap_or(&of_job).clone();
        let of_groups: Vec<String> = job.groups.iter().map(of_group).collect();
        let mut used: BTreeSet<&String> = of_groups.iter().collect();
        if used.is_empty() || !job.discovery.is_empty() {
            used.insert(&of_job);
        }
        let mut modules = BTreeMap::new();
        let scrape_ms = self.globals.timeout_ms(&job.spec);
        let level = self.state.meta.feature_level;
        for name in used {
            modules.insert(
                name.clone(),
                modules::translate(name, self.prober_config(), scrape_ms, level)?,
            );
        }
        if modules.values().any(|it| it.check.is_some()) && !is_plain_probe(job) {
            return Err(
                "a website check would lose its further parameters or relabelling".to_owned()
            );
        }
        if !job.discovery.is_empty() && modules[&of_job].check.is_some() {
            return Err(format!("the nodes' prober has no module {of_job} for discovered targets"));
        }
        Ok(self.apply_modules(job, &of_job, &of_groups, &modules))
    }

    fn apply_modules(
        &mut self,
        job: &mut Job,
        of_job: &str,
        of_groups: &[String],
        modules: &BTreeMap<String, Module>,
    ) -> BTreeMap<String, String> {
        // The modules get other names, so the labels that showed them are set on the targets.
        let shows_module = |rule: &Value| copied_label(rule) == Some(MODULE_LABEL);
        let shown = rules(&job.spec).iter().filter(|rule| shows_module(rule));
        let shown: Vec<String> =
            shown.filter_map(|rule| Some(rule["target_label"].as_str()?.to_owned())).collect();
        if let Some(Value::Array(rules)) = job.spec.get_mut("relabel_configs") {
            rules.retain(|rule| rule["target_label"] != MODULE_LABEL && !shows_module(rule));
        }
        let has_checks = modules.values().any(|module| module.check.is_some());
        let default_module =
            modules.get(of_job).filter(|_| !has_checks).map_or(DEFAULT_MODULE, |it| &it.name);
        if let Value::Object(params) = job.spec.entry("params").or_insert(json!({})) {
            params.insert("module".to_owned(), json!([default_module]));
        }
        for (group, name) in job.groups.iter_mut().zip(of_groups) {
            let module = &modules[name];
            group.labels.remove(MODULE_LABEL);
            group.labels.extend(shown.iter().map(|label| (label.clone(), name.clone())));
            group.labels.extend(
                (module.name != default_module).then(|| (MODULE_LABEL.into(), module.name.clone())),
            );
            group.check.clone_from(&module.check);
        }
        for note in modules.values().filter_map(|module| module.note.as_ref()) {
            self.file.note(job.line, format!("job {}: {note}", job.job_name));
        }
        let ours = |module: &Module| match module.check {
            Some(_) => MODULE_PREFIX.to_owned(),
            None => module.name.clone(),
        };
        modules.iter().map(|(name, module)| (name.clone(), ours(module))).collect()
    }
}

/// Rules and stored series name a local target by the labels that it had, so it keeps them at its new address: its
/// `instance`, and what relabelling derives from the address.
fn keep_labels(job: &mut Job, old_host: &str, discovers: bool) {
    let has_own_instance = sets_instance(job)
        || rules(&job.spec).iter().any(|rule| rule["target_label"] == "__address__");
    let steps = rules(&job.spec).iter().filter(|rule| constant(rule).is_none());
    let derived = steps
        .filter_map(|rule| rule["target_label"].as_str())
        .filter(|it| is_label_name(it) && !it.starts_with("__"));
    let derived: BTreeSet<String> = derived.map(str::to_owned).collect();
    let mut local = Vec::new();
    for group in job.groups.iter_mut().filter(|it| it.check.is_none()) {
        for address in group.targets.extract_if(.., |it| is_local(it)) {
            let mut labels = group.labels.clone();
            if !has_own_instance {
                labels.entry("instance".to_owned()).or_insert_with(|| address.clone());
            }
            labels.extend(
                (!derived.is_empty()).then(|| (WRITTEN_HOST.to_owned(), host(&address).to_owned())),
            );
            local.push(TargetGroup {
                targets: vec![address],
                labels,
                line: group.line,
                check: None,
            });
        }
    }
    for label in derived.iter().filter(|_| discovers || !local.is_empty()) {
        let regex = format!("([^;]+);(.*){}(.*)", re2::quote(old_host));
        add_rule(
            job,
            json!({"source_labels": [WRITTEN_HOST, label], "regex": regex, "target_label": label, "replacement": "${2}${1}${3}"}),
        );
    }
    job.groups.extend(local);
}

fn sets_instance(job: &Job) -> bool {
    rules(&job.spec).iter().any(|rule| rule["target_label"] == "instance")
}

fn add_rule(job: &mut Job, rule: Value) {
    job.spec
        .get_mut("relabel_configs")
        .and_then(Value::as_array_mut)
        .into_iter()
        .for_each(|it| it.push(rule.clone()));
}

/// Whether the job does nothing but pass each address to the prober, which is all that the pool of checks does.
fn is_plain_probe(job: &Job) -> bool {
    let is_usual = |rule: &Value| match (rule["target_label"].as_str(), copied_label(rule)) {
        (Some("__address__" | MODULE_LABEL), _) | (_, Some(MODULE_LABEL)) => true,
        (Some("__param_target" | "instance"), source) => {
            matches!(source, Some("__address__" | "__param_target"))
        }
        _ => false,
    };
    let mut params =
        job.spec.get("params").and_then(Value::as_object).into_iter().flat_map(Map::keys);
    rules(&job.spec).iter().all(is_usual)
        && sets_instance(job)
        && params.all(|name| name == "module")
        && !job.spec.contains_key("metric_relabel_configs")
}

/// The last rule that sets the address.
fn address_rule(spec: &mut Map<String, Value>) -> Option<&mut Value> {
    let rules = spec.get_mut("relabel_configs")?.as_array_mut()?;
    rules.iter_mut().rfind(|rule| rule["target_label"] == "__address__")
}

/// The module of a job, and the label by which a target chooses another.
fn module_choice(spec: &Map<String, Value>) -> Result<(String, String), String> {
    let param = spec.get("params").and_then(|params| params["module"][0].as_str());
    let param = param.unwrap_or(DEFAULT_MODULE);
    let rules: Vec<_> =
        rules(spec).iter().filter(|it| it["target_label"] == MODULE_LABEL).collect();
    let choice = match rules[..] {
        [] => Some((param, MODULE_LABEL)),
        [rule] => constant(rule).map(|it| (it, "")).or(copied_label(rule).map(|it| (param, it))),
        _ => None,
    };
    let choice = choice.map(|(module, label)| (module.to_owned(), label.to_owned()));
    choice.ok_or_else(|| "its relabelling computes the module".to_owned())
}
