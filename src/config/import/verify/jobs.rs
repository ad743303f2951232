//! Compares the targets of each imported job with those of the configuration that is rendered for it.

use super::{
    Section, ToolError, Tools,
    scrapes::{self, FIELDS, Run, Scrape},
    tools::CONCURRENCY,
};
use crate::{
    FileRead,
    form::{flow, get, pairs},
    prometheus::{
        Globals, TargetGroup, is_secret_param,
        old_host::{is_local, relocated},
    },
};
use futures_util::{StreamExt as _, stream};
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_admission::document::raw::Raw;
use watchkeep_model::{
    Kind, Name,
    cluster::DeclaredState,
    label::{Labels, exported, of_target},
    resource::Declared,
};
use watchkeep_render::{
    ENCODED_ADDRESS,
    scrape_pools::{ScrapePool, scrape_pools},
    website_checks::{MODULE_LABEL, MODULE_PREFIX},
};

/// Runs of promtool for one import; each takes about 0.2 s of processor time.
const MAX_RUNS: usize = 240;
/// Differences that are listed for one job.
const MAX_LISTED: usize = 10;
/// A placeholder for the targets of a service discovery, which is not queried.
const SAMPLE_ADDRESS: &str = "sample.invalid:9100";
const ADDRESS: &str = "__address__";

/// The internal labels that make up a request, and what people call them.
const REQUEST: [(&str, &str); 5] = [
    (ADDRESS, "address"),
    ("__metrics_path__", "path"),
    ("__scheme__", "scheme"),
    ("__scrape_interval__", "interval"),
    ("__scrape_timeout__", "timeout"),
];

/// A job as its file has it, and the objects that it became.
#[derive(Clone, Default)]
pub(crate) struct JobBaseline {
    name: String,
    line: u32,
    global: String,
    fields: Vec<String>,
    groups: Vec<TargetGroup>,
    pub(crate) jobs: Vec<Name>,
    pub(crate) targets: Vec<Name>,
    /// Its source, and `__meta_*` labels that a target of it could have.
    pub(crate) sample: Option<(Name, Labels)>,
    pub(crate) old_host: Option<String>,
    /// Their module → ours, if the nodes' prober replaces theirs.
    pub(crate) prober_modules: Option<BTreeMap<String, String>>,
}

/// Address in the list → how it is scraped, once or more.
type Targets = BTreeMap<String, BTreeSet<Labels>>;

impl JobBaseline {
    pub(crate) fn new(job: &Raw, globals: &Globals, groups: Vec<TargetGroup>) -> Self {
        let fields = pairs(job).iter().filter(|(key, _)| FIELDS.contains(&key.as_str()));
        Self {
            name: get(job, "job_name").unwrap_or_default(),
            line: job.place.0,
            global: json!(globals.timing).to_string(),
            fields: fields
                .map(|(key, it)| format!("{key}: {}", flow(it, is_secret_param)))
                .collect(),
            groups,
            ..Self::default()
        }
    }

    fn runs_before(&self) -> Vec<Run> {
        let mut groups = self.groups.clone();
        groups.extend(self.sample.iter().map(|(_, labels)| TargetGroup {
            targets: vec![SAMPLE_ADDRESS.to_owned()],
            labels: labels.clone(),
            ..TargetGroup::default()
        }));
        scrapes::runs(&self.name, &self.global, &self.fields, &groups)
    }

    fn runs_after(&self, pools: &[ScrapePool], global: &str) -> Vec<Run> {
        let listed = self.groups.iter().flat_map(|group| &group.targets);
        let listed: BTreeSet<String> = listed.map(|address| self.relocated(address)).collect();
        let of_job = pools.iter().filter(|pool| self.jobs.iter().any(|it| it.as_str() == pool.job));
        let runs = |pool: &ScrapePool| {
            let mut groups: Vec<TargetGroup> =
                serde_json::from_slice(&pool.targets).unwrap_or_default();
            // An object that was there may have more addresses.
            for group in &mut groups {
                group
                    .targets
                    .retain(|it| it == SAMPLE_ADDRESS || listed.contains(&self.relocated(it)));
            }
            let fields =
                FIELDS.iter().filter_map(|key| Some(format!("{key}: {}", pool.config.get(*key)?)));
            let name = pool.config["job_name"].as_str().unwrap_or_default();
            scrapes::runs(name, global, &fields.collect::<Vec<_>>(), &groups)
        };
        of_job.flat_map(runs).collect()
    }

    fn relocated(&self, text: &str) -> String {
        relocated(text, self.old_host.as_deref()).unwrap_or_else(|| text.to_owned())
    }

    /// Without what is different on purpose: the old host, and the prober with its names of modules.
    fn targets(&self, scrapes: Vec<Scrape>, is_before: bool) -> Targets {
        let mut targets = Targets::new();
        for Scrape { discovered, mut labels } in
            scrapes.into_iter().filter(|it| !it.labels.is_empty())
        {
            let address = discovered.get(ADDRESS).cloned().unwrap_or_default();
            if labels.contains_key(ENCODED_ADDRESS)
                && labels.get(ENCODED_ADDRESS) == labels.get("__param_target")
            {
                labels.insert("__param_target".to_owned(), address.clone());
            }
            if let Some(modules) = &self.prober_modules {
                labels.remove(ADDRESS);
                let module = labels.entry(MODULE_LABEL.to_owned()).or_insert("http_2xx".to_owned());
                if let Some(ours) = modules.get(module.as_str()).filter(|_| is_before) {
                    module.clone_from(ours);
                } else if module.starts_with(MODULE_PREFIX) {
                    module.truncate(MODULE_PREFIX.len());
                }
            }
            labels.retain(|name, _| meaning(name).is_some());
            for value in labels.values_mut() {
                *value = self.relocated(value);
            }
            targets.entry(self.relocated(&address)).or_default().insert(labels);
        }
        targets
    }

    fn section(&self, before: Targets, mut after: Targets, added: &mut AddedLabels<'_>) -> Section {
        let mut section = Section::default();
        let mut messages = Vec::new();
        for (address, scrapes) in before {
            let is_sample = address == SAMPLE_ADDRESS;
            let candidates = after.entry(address.clone()).or_default();
            let count = usize::from(!is_sample);
            section.total += count * scrapes.len();
            let mut unmatched = Vec::new();
            // One without a project matches any project, so those that name theirs choose first.
            let mut scrapes = Vec::from_iter(scrapes);
            scrapes.sort_by_key(|labels| std::cmp::Reverse(labels.len()));
            for old in scrapes {
                let same = candidates.iter().find(|new| added.changes(&old, new).is_empty());
                match same.cloned() {
                    Some(same) => section.same += count * usize::from(candidates.remove(&same)),
                    None => unmatched.push(old),
                }
            }
            for old in unmatched {
                let effect = match candidates.pop_first() {
                    Some(new) => format!("will have {}", added.changes(&old, &new).join(", ")),
                    None => "will no longer be scraped".to_owned(),
                };
                messages.push(format!(
                    "{} {effect}",
                    if is_sample { "a discovered target" } else { &address }
                ));
            }
        }
        let new = after.iter().filter(|(_, scrapes)| !scrapes.is_empty());
        messages.extend(new.map(|(address, _)| format!("{address} will be scraped, and was not")));
        let more = messages.len().saturating_sub(MAX_LISTED);
        messages.truncate(MAX_LISTED);
        messages.extend((more > 0).then(|| format!("{more} more targets differ")));
        for message in messages {
            section.differs(self.line, format!("job {}: {message}", self.name));
        }
        section
    }
}

/// The labels that projects add to their targets.
struct AddedLabels<'a> {
    state: &'a DeclaredState,
    seen: BTreeSet<String>,
    moved: BTreeSet<String>,
}

impl AddedLabels<'_> {
    /// The differences between two label sets, apart from labels that the project adds.
    fn changes(&mut self, old: &Labels, new: &Labels) -> Vec<String> {
        let of_project =
            new.get("project").map(|it| self.state.project_labels(it)).unwrap_or_default();
        let mut old = old.clone();
        for name in of_project.keys() {
            let moved = [exported(name), of_target(name)]
                .into_iter()
                .find(|it| !old.contains_key(it) && new.contains_key(it));
            if let Some(moved) = moved
                && let Some(own) = old.remove(name)
            {
                self.moved.insert(format!("the label {name} of targets becomes {moved}"));
                old.insert(moved, own);
            }
        }
        let names: BTreeSet<&String> = old.keys().chain(new.keys()).collect();
        let mut changes = Vec::new();
        for name in names {
            let what = meaning(name).unwrap_or_default();
            match (old.get(name), new.get(name)) {
                (None, Some(value)) if of_project.get(name) == Some(value) => {
                    self.seen.insert(name.clone());
                }
                (None, Some(new)) => changes.push(format!("a new {what} `{new}`")),
                (Some(old), None) => changes.push(format!("no {what} (it was `{old}`)")),
                (Some(old), Some(new)) if old != new => {
                    changes.push(format!("the {what} `{new}` instead of `{old}`"));
                }
                _ => {}
            }
        }
        changes
    }
}

/// The user-facing name of a label that has an effect; `None` for one that Prometheus drops after relabelling.
fn meaning(label: &str) -> Option<String> {
    if let Some(name) = label.strip_prefix("__param_") {
        return (!is_secret_param(name)).then(|| format!("parameter {name}"));
    }
    let of_request =
        REQUEST.iter().find(|(name, _)| *name == label).map(|(_, it)| (*it).to_owned());
    of_request.or_else(|| (!label.starts_with("__")).then(|| format!("label {label}")))
}

pub(super) async fn compare(
    files: &[FileRead],
    after: &DeclaredState,
    tools: &Tools<'_>,
    intended: &mut BTreeSet<String>,
) -> Section {
    let jobs = files.iter().enumerate();
    let jobs: Vec<_> =
        jobs.flat_map(|(at, it)| it.baseline.jobs.iter().map(move |job| (at, job))).collect();
    if jobs.is_empty() {
        return Section::default();
    }
    let (pools, global) = match rendered(&jobs, after, tools) {
        Ok(rendered) => rendered,
        Err(why) => return Section::not_compared(format!("targets: {why}")),
    };
    let mut section = Section::default();
    let mut runs = Vec::new();
    let mut planned = Vec::new();
    for (file, job) in jobs {
        let before = job.runs_before();
        let after = job.runs_after(&pools, &global);
        if runs.len() + before.len() + after.len() > MAX_RUNS {
            section
                .not_compared
                .push(format!("job {}: this import has too many targets", job.name));
            continue;
        }
        planned.push((file, job, before.len(), after.len()));
        runs.extend(before.into_iter().chain(after));
    }
    let mut pending = Vec::new();
    for run in &runs {
        pending.push(run.scrapes(tools));
    }
    let mut results =
        stream::iter(pending).buffered(CONCURRENCY).collect::<Vec<_>>().await.into_iter();
    let mut added = AddedLabels { state: after, seen: BTreeSet::new(), moved: BTreeSet::new() };
    for (file, job, n_before, n_after) in planned {
        let mut side = |count, is_before| -> Result<Targets, ToolError> {
            let results: Vec<_> = results.by_ref().take(count).collect();
            let scrapes = results.into_iter().collect::<Result<Vec<_>, _>>()?;
            Ok(job.targets(scrapes.into_iter().flatten().collect(), is_before))
        };
        let part = match (side(n_before, true), side(n_after, false)) {
            (Ok(before), Ok(after)) => job.section(before, after, &mut added),
            (Err(why), _) | (_, Err(why)) => {
                Section::not_compared(format!("job {}: {why}", job.name))
            }
        };
        section.add(part, file);
        if job.prober_modules.is_some() {
            intended
                .insert("the nodes' own prober takes the place of blackbox_exporter".to_owned());
        }
        intended.extend(job.old_host.iter().map(|host| match is_local(host) {
            true => "local addresses stay as they are: each node scrapes itself there".to_owned(),
            false => format!("localhost becomes {host}"),
        }));
    }
    intended.append(&mut added.moved);
    if !added.seen.is_empty() {
        let labels = added.seen.into_iter().collect::<Vec<_>>().join(", ");
        intended.insert(format!("targets get these labels of their project: {labels}"));
    }
    section
}

/// The pools with only the imported targets and the samples, and the cluster's `global` section.
fn rendered(
    jobs: &[(usize, &JobBaseline)],
    after: &DeclaredState,
    tools: &Tools<'_>,
) -> Result<(Vec<ScrapePool>, String), String> {
    let (node, facts) = tools.node.as_ref().ok_or("promtool is not installed on this node")?;
    let imported: BTreeSet<&Name> = jobs.iter().flat_map(|(_, job)| &job.targets).collect();
    let others = after.of(Kind::Target).filter(|it| !imported.contains(&it.name));
    let mut state = after.without(&others.map(watchkeep_model::Resource::key).collect::<Vec<_>>());
    for (number, (source, labels)) in
        jobs.iter().filter_map(|(_, job)| job.sample.as_ref()).enumerate()
    {
        let Some(source) = after.get(Kind::Source, source.as_str()) else { continue };
        let Ok(name) = format!("sample.invalid-{number}").parse() else { continue };
        let spec = json!({"job": source.spec["job"], "project": source.spec["project"],
            "targets": [SAMPLE_ADDRESS], "labels": labels});
        state.suppose(&Declared { kind: Kind::Target, name, labels: Labels::new(), spec });
    }
    let settings = &state.settings().prometheus;
    let global = json!({"scrape_interval": settings.scrape_interval, "scrape_timeout": settings.scrape_timeout});
    let pools = scrape_pools(&state, *node, facts).map_err(|error| error.to_string())?;
    Ok((pools, global.to_string()))
}
