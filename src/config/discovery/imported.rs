//! Reads the list of a source that was imported from a `prometheus.yml`. Pure. Nothing is guessed: its targets get the
//! addresses, labels and projects that the import gives to static ones, but no project that the source does not name.

#[cfg(test)]
mod tests;

use super::list::{List, SOURCE_LABEL, is_blocked, missing};
use serde::Deserialize;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_admission::{steers_scrape, sync::SourceObject};
use watchkeep_egress::outgoing::Guard;
use watchkeep_import::{LISTED_JOB, MetaLabels, OldSystem, WRITTEN_HOST, host, relocated, slug};
use watchkeep_model::{
    Kind, Name,
    cluster::DeclaredState,
    label::{Labels, of_target},
    spec::{ImportedDiscovery, Source, SourceType},
};

#[derive(Deserialize)]
struct TargetGroup {
    targets: Option<Vec<String>>,
    labels: Option<BTreeMap<String, Option<String>>>,
}

/// Makes a target of each address. `others` is the state without the source's own targets.
pub(super) fn read(
    name: &Name,
    (source, options): (&Source, &ImportedDiscovery),
    bytes: &[u8],
    guard: &Guard,
    others: &DeclaredState,
) -> Result<List, String> {
    // The parser's message would quote the response, which may repeat a token.
    let groups: Vec<TargetGroup> = serde_json::from_slice(bytes).map_err(|error| {
        let line = error.line();
        let column = error.column();
        format!("line {line}, column {column}: expected a JSON list of entries with `targets` and `labels`")
    })?;
    let [job, project] = [&source.job, &source.project].map(|it| it.as_deref().unwrap_or_default());
    let stored = others.get(Kind::ScrapeJob, job);
    let settings = stored.map(|it| Value::clone(&it.spec)).unwrap_or_default();
    let meta = MetaLabels::read_by(&settings);
    let converter = Converter { source, options, job: settings, meta };
    let mut list = List::default();
    let mut targets = BTreeSet::new();
    for group in groups {
        let listed = group.labels.into_iter().flatten().filter_map(|(name, it)| Some((name, it?)));
        let listed: Labels = listed.collect();
        let chosen = options.projects.iter().find(|it| listed.get("project") == Some(*it));
        let chosen = chosen.filter(|it| others.get(Kind::Project, it).is_some());
        let project = chosen.map_or(project, String::as_str);
        let labels = converter.labels(listed, &others.project_labels(project), &mut list.reserved);
        let addresses = group.targets.into_iter().flatten();
        targets.extend(addresses.map(|it| (converter.target(it, labels.clone()), project)));
    }
    let mut numbers = BTreeMap::<String, u32>::new();
    let old = OldSystem::new(options.old_host.as_deref(), options.old_system.clone());
    for ((address, labels), project) in targets {
        if converter.job.as_object().is_some_and(|it| old.is_target((job, it), &address, &labels)) {
            list.notes
                .push(format!("{address} is left out: it was the old monitoring system itself"));
            continue;
        }
        if is_blocked(&address, guard) {
            list.blocked.push(address);
            continue;
        }
        let stem = format!("{name}-{}", slug(&address.replace('.', "-")));
        let number = numbers.entry(stem.clone()).or_default();
        let free = loop {
            *number += 1;
            let text = if *number == 1 { stem.clone() } else { format!("{stem}-{number}") };
            if others.get(Kind::Target, &text).is_none()
                && !list.targets.contains_key(text.as_str())
            {
                break text;
            }
        };
        let Ok(own) = free.parse::<Name>() else {
            list.errors.push(format!("no target can be named after {address}"));
            continue;
        };
        let spec =
            [("job", json!(job)), ("project", json!(project)), ("targets", json!([address]))];
        let spec = spec.into_iter().chain((!labels.is_empty()).then(|| ("labels", json!(labels))));
        let spec = spec.map(|(field, value)| (field.to_owned(), value)).collect();
        let labels = Labels::from([(SOURCE_LABEL.to_owned(), name.to_string())]);
        list.targets.insert(own, SourceObject { labels, spec });
    }
    if stored.is_none() {
        list.dependencies.extend(missing((Kind::ScrapeJob, job.to_owned()), &[]));
    }
    Ok(list)
}

struct Converter<'a> {
    source: &'a Source,
    options: &'a ImportedDiscovery,
    job: Value,
    meta: MetaLabels,
}

impl Converter<'_> {
    /// Adds to `reserved` the labels that get a name which the imported rules do not know.
    fn labels(
        &self,
        mut listed: Labels,
        dimensions: &Labels,
        reserved: &mut BTreeSet<String>,
    ) -> Labels {
        if self.source.system == SourceType::HttpSd {
            listed.extend(self.source.url.clone().map(|url| ("__meta_url".to_owned(), url)));
        } else {
            listed.retain(|name, _| name.starts_with("__meta_"));
        }
        let mut labels = Labels::new();
        for (name, value) in listed.into_iter().filter(|it| !it.1.is_empty()) {
            let name = match self.options.renamed.get(&name) {
                Some(new) => new.clone(),
                None if name == "job" => LISTED_JOB.to_owned(),
                None if dimensions.get(&name) == Some(&value) => continue,
                None if dimensions.contains_key(&name) || name == "replica" => {
                    reserved.insert(name.clone());
                    of_target(&name)
                }
                None => name,
            };
            if !name.starts_with("__") || steers_scrape(&name) || self.meta.contains(&name) {
                labels.insert(name, value);
            }
        }
        labels
    }

    /// The address as the nodes reach it. One on the old machine keeps the labels that it had.
    fn target(&self, mut address: String, mut labels: Labels) -> (String, Labels) {
        if host(&address) == address {
            let scheme =
                labels.get("__scheme__").map(String::as_str).or(self.job["scheme"].as_str());
            let of_scheme = if scheme == Some("https") { 443 } else { 80 };
            if let Some(port) = self.source.port.or(self.options.default_ports.then_some(of_scheme))
            {
                address = format!("{address}:{port}");
            }
        }
        let moved = relocated(&address, self.options.old_host.as_deref());
        let Some(moved) = moved.filter(|it| *it != address) else { return (address, labels) };
        if self.meta.contains(WRITTEN_HOST) {
            labels.insert(WRITTEN_HOST.to_owned(), host(&address).to_owned());
        }
        let mut steps = self.job["relabel_configs"].as_array().into_iter().flatten();
        if !steps.any(|it| matches!(it["target_label"].as_str(), Some("instance" | "__address__")))
        {
            labels.entry("instance".to_owned()).or_insert(address);
        }
        (moved, labels)
    }
}
