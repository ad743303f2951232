//! A job's target groups → `target` objects, with their addresses as they are written.

use super::{Reader, TargetGroup, constant, rules};
use crate::{names, targets};
use serde_json::{Map, Value, json};
use std::{
    collections::{BTreeMap, BTreeSet, HashSet},
    rc::Rc,
};
use watchkeep_admission::code::Code;
use watchkeep_model::{Kind, Name, Resource, cluster::DeclaredState, spec::Target};

/// Labels that a job's relabelling can set only if a target declares them, too.
const DIMENSIONS: [&str; 5] = ["department", "owner", "system", "module", "environment"];

impl Reader<'_> {
    /// Returns the objects that have the groups' addresses.
    pub(super) fn declare_targets(
        &mut self,
        job: &Name,
        settings: &Map<String, Value>,
        groups: Vec<TargetGroup>,
    ) -> Vec<Name> {
        let stored = StoredTargets::of(&self.state, job);
        let (mut names, mut numbers) = (Vec::new(), names::Numbers::default());
        for group in groups.into_iter().filter(|group| !group.targets.is_empty()) {
            let TargetGroup { mut targets, mut labels, line, check } = group;
            let Some(project) = self.project(labels.remove("project"), line) else { continue };
            for rule in rules(settings) {
                let name = rule["target_label"].as_str().filter(|it| DIMENSIONS.contains(it));
                if let Some((name, value)) = name.zip(constant(rule)) {
                    labels.entry(name.to_owned()).or_insert_with(|| value.to_owned());
                }
            }
            let of_project = self.state.project_labels(project.as_str());
            labels.retain(|name, value| of_project.get(name) != Some(value));
            let mut seen = HashSet::new();
            targets.retain(|address| seen.insert(address.clone()));
            let (job, project) = (job.to_string(), project.to_string());
            let mut target =
                Target { title: String::new(), job, project, targets, labels, shard: None, check };
            let name = match stored.counterpart(&target, &self.declared_targets) {
                Some((name, same)) => {
                    target = same;
                    name
                }
                None => {
                    let first = target.targets[0].replace(['.', ':'], "-");
                    let candidates = [first.clone(), format!("{}-{first}", target.job)];
                    numbers.free(&candidates.map(|text| names::slug(&text)), |text| {
                        self.options.is_free(&self.state, Kind::Target, text)
                            && !self.declared_targets.contains(text)
                    })
                }
            };
            if self.declared_targets.insert(name.clone()) {
                self.file.declare(Kind::Target, name.clone(), json!(target), (line, 1));
            }
            names.push(name);
        }
        names
    }

    /// The project that a label names, else that of the request, else the only one.
    pub(super) fn project(&mut self, label: Option<String>, line: u32) -> Option<Name> {
        let text = label.or_else(|| self.options.project.clone());
        if let Some(known) = self.projects.get(&text) {
            return known.clone();
        }
        let found = targets::project(text.as_deref(), line, self.options, &self.state, self.file);
        let found = found.map_err(|why| self.file.problem(line, Code::TargetAddress, why)).ok();
        if let Some(new) = self.file.puts.last().filter(|it| it.declared.kind == Kind::Project) {
            self.state.suppose(&new.declared);
        }
        self.projects.insert(text, found.clone());
        found
    }
}

/// The targets that a job has already, by address.
struct StoredTargets(BTreeMap<String, Vec<Rc<(Name, Target)>>>);

impl StoredTargets {
    fn of(state: &DeclaredState, job: &Name) -> Self {
        let read = |it: &Resource| Some((it.name.clone(), it.parse_spec::<Target>().ok()?));
        let of_job = state.of(Kind::Target).filter(|it| it.spec["job"] == job.as_str());
        let mut by_address: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for stored in of_job.filter_map(read).map(Rc::new) {
            for address in &stored.1.targets {
                by_address.entry(address.clone()).or_default().push(stored.clone());
            }
        }
        Self(by_address)
    }

    /// The stored target that corresponds to `new`, with its new spec. One that has further addresses is never changed.
    fn counterpart(&self, new: &Target, taken: &BTreeSet<Name>) -> Option<(Name, Target)> {
        let addresses: HashSet<&String> = new.targets.iter().collect();
        let overlapping = new.targets.iter().filter_map(|it| self.0.get(it)).flatten();
        let overlapping: BTreeMap<_, _> = overlapping.map(|it| (&it.0, &it.1)).collect();
        let of_project = || overlapping.iter().filter(|(_, it)| it.project == new.project);
        let has_all = |stored: &Target| {
            (&stored.labels, &stored.check) == (&new.labels, &new.check)
                && stored.targets.iter().filter(|it| addresses.contains(it)).count()
                    >= addresses.len()
        };
        if let Some((name, stored)) = of_project().find(|(_, stored)| has_all(stored)) {
            return Some(((*name).clone(), (*stored).clone()));
        }
        let (name, stored) = of_project().find(|(name, stored)| {
            !taken.contains(**name) && stored.targets.iter().all(|it| addresses.contains(it))
        })?;
        Some((
            (*name).clone(),
            Target { title: stored.title.clone(), shard: stored.shard, ..new.clone() },
        ))
    }
}
