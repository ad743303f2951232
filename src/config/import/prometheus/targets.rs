//! A job's target groups → `target` objects, with their addresses as they are written.

use super::{Reader, TargetGroup, constant, rules};
use crate::{Upload, names, set_up::PROJECT, targets};
use serde_json::{Map, Value, json};
use std::{
    collections::{BTreeMap, BTreeSet, HashSet},
    rc::Rc,
};
use watchkeep_admission::code::Code;
use watchkeep_model::{
    Kind, Name, Resource,
    address_login::{Login, masked, without_login},
    cluster::DeclaredState,
    spec::Target,
};
use watchkeep_render::website_checks::is_website_job;

/// Labels that a job's relabelling can set only if a target declares them, too.
const DIMENSIONS: [&str; 5] = ["department", "owner", "system", "module", "environment"];

impl Reader<'_> {
    /// Returns the objects that have the groups' addresses.
    pub(super) fn declare_targets(
        &mut self,
        job: &Name,
        settings: &Map<String, Value>,
        mut groups: Vec<TargetGroup>,
    ) -> Vec<Name> {
        if is_website_job(&json!(settings)) {
            separate_logins(&mut groups);
        }
        let stored = StoredTargets::of(&self.state, job, &self.options.upload);
        let mut names = Vec::new();
        let mut numbers = names::Numbers::default();
        for group in groups.into_iter().filter(|group| !group.targets.is_empty()) {
            let TargetGroup { mut targets, mut labels, line, check } = group;
            for (old, new) in self.options.upload.set_up.renamed_in_targets() {
                let own = labels.remove(old);
                labels.extend(own.map(|own| (new.clone(), own)));
            }
            let Some(project) = self.project(labels.remove(PROJECT), line) else { continue };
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
            let job = job.to_string();
            let project = project.to_string();
            let mut target = Target { job, project, targets, labels, check, ..Target::default() };
            let name = match stored.counterpart(&target, &self.declared_targets) {
                Some((name, same)) => {
                    if let Some(more) = same.targets.iter().find(|it| !seen.contains(*it))
                        && self.options.upload.has_prometheus()
                    {
                        let more = masked(more);
                        let note = format!(
                            "target/{name} exists with further addresses, such as {more}: they stay"
                        );
                        self.file.note(line, note);
                    }
                    target = same;
                    name
                }
                None => {
                    let first = without_login(&target.targets[0]).replace(['.', ':'], "-");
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

/// Gives each address with a login a group of its own. Admission would split the target, and the plan not show it.
fn separate_logins(groups: &mut Vec<TargetGroup>) {
    let mut separate = Vec::new();
    for TargetGroup { targets, labels, line, check } in groups.iter_mut() {
        for address in targets.extract_if(.., |it| Login::in_clear(it).is_some()) {
            separate.push(TargetGroup {
                targets: vec![address],
                labels: labels.clone(),
                line: *line,
                check: check.clone(),
            });
        }
    }
    groups.append(&mut separate);
}

/// The targets that a job has already, by address.
struct StoredTargets {
    by_address: BTreeMap<String, Vec<Rc<(Name, Target)>>>,
    /// Those that an earlier import of this set-up has created.
    own: BTreeSet<Name>,
}

impl StoredTargets {
    fn of(state: &DeclaredState, job: &Name, upload: &Upload) -> Self {
        let read = |it: &Resource| Some((it.name.clone(), it.parse_spec::<Target>().ok()?));
        let of_job = state.of(Kind::Target).filter(|it| it.spec["job"] == job.as_str());
        let is_whole = upload.has_prometheus();
        let of_job: Vec<_> = of_job.filter(|it| !upload.set_up.is_foreign(it)).collect();
        let own = of_job
            .iter()
            .filter(|it| is_whole && upload.set_up.owns(it))
            .map(|it| it.name.clone())
            .collect();
        let mut by_address: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for stored in of_job.into_iter().filter_map(read).map(Rc::new) {
            for address in &stored.1.targets {
                by_address.entry(address.clone()).or_default().push(stored.clone());
            }
        }
        Self { by_address, own }
    }

    /// The stored target in which the login of this address has become that of its check.
    fn with_moved_login(&self, new: &Target, taken: &BTreeSet<Name>) -> Option<(&Name, &Target)> {
        let login = Login::in_clear(new.targets.first()?)?;
        self.by_address.get(&login.address())?.iter().map(|it| (&it.0, &it.1)).find(
            |(name, stored)| {
                let moved = stored.check.as_ref().and_then(|it| it.basic_auth.as_ref());
                moved.is_some_and(|it| it.username == login.user())
                    && stored.project == new.project
                    && (self.own.contains(*name) || stored.targets.len() == 1)
                    && !taken.contains(*name)
            },
        )
    }

    /// The stored target that corresponds to `new`, with its new spec. Only one of this set-up can lose addresses.
    fn counterpart(&self, new: &Target, taken: &BTreeSet<Name>) -> Option<(Name, Target)> {
        let addresses: HashSet<&String> = new.targets.iter().collect();
        let overlapping = new.targets.iter().filter_map(|it| self.by_address.get(it)).flatten();
        let overlapping: BTreeMap<_, _> = overlapping.map(|it| (&it.0, &it.1)).collect();
        let of_project = || overlapping.iter().filter(|(_, it)| it.project == new.project);
        let has_all = |stored: &Target| {
            (&stored.labels, &stored.check) == (&new.labels, &new.check)
                && stored.targets.iter().filter(|it| addresses.contains(it)).count()
                    >= addresses.len()
        };
        let has_no_other = |stored: &Target| stored.targets.iter().all(|it| addresses.contains(it));
        let is_same = |name: &Name, stored: &Target| {
            has_all(stored)
                && (!self.own.contains(name) || (has_no_other(stored) && !taken.contains(name)))
        };
        if let Some((name, stored)) = of_project().find(|(name, stored)| is_same(name, stored)) {
            return Some(((*name).clone(), (*stored).clone()));
        }
        let free = of_project().filter(|(name, _)| !taken.contains(**name));
        let changeable =
            free.filter(|(name, stored)| self.own.contains(**name) || has_no_other(stored));
        let (name, stored) = changeable
            .min_by_key(|(_, stored)| stored.labels != new.labels)
            .map(|(name, stored)| (*name, *stored))
            .or_else(|| self.with_moved_login(new, taken))?;
        Some((
            name.clone(),
            Target {
                title: stored.title.clone(),
                titles: stored.titles.clone(),
                shard: stored.shard,
                ..new.clone()
            },
        ))
    }
}
