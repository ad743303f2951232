//! An import with alerting rules keeps to these: from packs, its monitors get only the outage alert.

use super::{Record, decides_by_monitor};
use crate::{Put, undo};
use serde::Deserialize as _;
use serde_json::json;
use std::collections::BTreeSet;
use watchkeep_model::{
    Kind, Resource,
    cluster::DeclaredState,
    label::Labels,
    monitor::{self, job_label},
    resource::Declared,
    spec::{JobsByProject, RuleGroup},
};
use watchkeep_pack::{PACK, Packs};
use watchkeep_store::{Store, StoreError, command::Change};

fn alerting_group(object: &Declared) -> Option<RuleGroup> {
    let group =
        (object.kind == Kind::RuleGroup).then(|| RuleGroup::deserialize(&object.spec).ok())??;
    group.rules.iter().any(|it| it.alert.is_some()).then_some(group)
}

/// Names the import's jobs in the first of its rule groups that reads their project. That makes it a part of the
/// plan, and of an undo. Jobs in which a project has monitors already keep the alerts that they have.
pub fn replace_packs(state: &DeclaredState, puts: &mut [Put]) {
    let groups = || puts.iter().map(|it| &it.declared).filter(|it| it.kind == Kind::RuleGroup);
    let is_export =
        groups().any(|it| it.labels.contains_key(PACK) || it.spec.get("replaces_packs").is_some());
    if !decides_by_monitor(state) || is_export || groups().next().is_none() {
        return;
    }
    let mut jobs = new_jobs(state, puts);
    for Put { declared, .. } in puts {
        let Some(group) = alerting_group(declared) else { continue };
        let mut own: JobsByProject = match group.confined_to() {
            Some(project) => jobs.remove_entry(project).into_iter().collect(),
            None => std::mem::take(&mut jobs),
        };
        if own.is_empty() {
            continue;
        }
        // An earlier import may have brought the rules, with other jobs or with none.
        let stored = state.spec::<RuleGroup>(declared.name.as_str());
        for (project, earlier) in
            stored.and_then(|it| it.replaces_packs.clone()).unwrap_or_default()
        {
            own.entry(project).or_default().extend(earlier);
        }
        declared.spec["replaces_packs"] = json!(own);
    }
}

fn new_jobs(state: &DeclaredState, puts: &[Put]) -> JobsByProject {
    let objects = || puts.iter().map(|it| &it.declared);
    let mut with_jobs = state.clone();
    objects().filter(|it| it.kind == Kind::ScrapeJob).for_each(|it| with_jobs.suppose(it));
    let mut jobs = JobsByProject::new();
    // A source has no targets yet, but names their job as they will.
    for Declared { spec, .. } in
        objects().filter(|it| matches!(it.kind, Kind::Target | Kind::Source))
    {
        if let Some((project, job)) = spec["project"].as_str().zip(spec["job"].as_str()) {
            jobs.entry(project.to_owned()).or_default().insert(job_label(&with_jobs, job));
        }
    }
    for monitor in monitor::all(state).iter() {
        if let Some(own) = jobs.get_mut(monitor.project()) {
            own.remove(monitor.label("job"));
        }
    }
    jobs.retain(|_, own| !own.is_empty());
    jobs
}

/// The rows for an import below level 8, where a pack's alerts can only be withheld as a whole.
///
/// # Errors
/// The store cannot be read.
pub fn offer_for_import(store: &Store, puts: &[Put]) -> Result<Vec<Change>, StoreError> {
    let state = store.state();
    let objects = || puts.iter().map(|put| &put.declared);
    let mut rows = Vec::new();
    if !decides_by_monitor(&state) && objects().any(|it| alerting_group(it).is_some()) {
        let monitors = objects()
            .map(|it| (if it.kind == Kind::Source { Kind::Target } else { it.kind }, &it.spec));
        for pack in Packs::of(&state).in_use(monitors).into_values() {
            rows.extend(Record::read(store, pack)?.is_none().then(|| Record::Offered.put(pack)));
        }
    }
    Ok(rows)
}

/// The rule groups to write so that the monitors with these labels get all alerts of packs.
pub fn admit_packs<'l>(
    state: &DeclaredState,
    monitors: impl Iterator<Item = &'l Labels>,
) -> Vec<Declared> {
    let admitted: BTreeSet<_> =
        monitors.filter_map(|it| it.get("project").zip(it.get("job"))).collect();
    let changed = |object: &Resource| {
        let stored = object.spec::<RuleGroup>()?.replaces_packs.as_ref()?;
        let mut rest = stored.clone();
        rest.retain(|project, jobs| {
            jobs.retain(|job| !admitted.contains(&(project, job)));
            !jobs.is_empty()
        });
        let mut group = undo::declared(object);
        group.spec["replaces_packs"] = json!((!rest.is_empty()).then_some(&rest));
        (rest != *stored).then_some(group)
    };
    state.of(Kind::RuleGroup).filter_map(changed).collect()
}
