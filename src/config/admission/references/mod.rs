//! Keeps thresholds, maintenances, dependencies, status pages and pauses with their monitors, in the write that edits
//! or moves these. Pure.
//!
//! | the monitor | its reference | needs |
//! | --- | --- | --- |
//! | keeps its id, but its name or address no longer selects it alone | becomes that id | no right: it means the same |
//! | gets another id | becomes the new id | the right to change the object |
//! | leaves the object's project | moves along, in a copy if others stay | the same, in both projects |
//!
//! Whatever loses a monitor all the same is warned of.

mod pauses;
mod rewrite;

use crate::{
    Code, Expect, Put, Request,
    authorize::{may_change, may_touch},
    field_error::some_of,
    succession::{Succession, state_after},
    validate::validate,
};
use rewrite::{Rewriter, Rewritten};
use std::collections::{BTreeMap, BTreeSet, HashSet};
use watchkeep_model::{
    Kind, Resource,
    cluster::DeclaredState,
    dependency,
    maintenance::DeclaredMaintenance,
    monitor::{self, Monitor, Monitors},
    resource::{Declared, Key},
    spec::{Dependency, Maintenance, StatusPage, Threshold},
};
use watchkeep_scope::declared::is_shown;

/// The kinds that name monitors, besides pauses.
pub const KINDS: [Kind; 4] =
    [Kind::Threshold, Kind::Maintenance, Kind::Dependency, Kind::StatusPage];

/// What the author may know of the result.
#[derive(Default)]
pub(crate) struct Followed {
    pub(crate) warnings: Vec<String>,
    /// Objects that were added to the request, and that its author cannot see.
    pub(crate) hidden: BTreeSet<Key>,
}

pub(crate) fn follow(
    state: &DeclaredState,
    request: &mut Request,
    succession: &Succession,
) -> Followed {
    pauses::follow(state, request, succession);
    let mut followed = Followed::default();
    let objects: Vec<&Resource> = KINDS.into_iter().flat_map(|kind| state.of(kind)).collect();
    if objects.is_empty()
        || succession.steps.is_empty() && !shadows_a_name(state, &succession.added)
    {
        return followed;
    }
    let mut after = state_after(state, request);
    let rewriter =
        Rewriter { before: &monitor::all(state), after: &monitor::all(&after), succession };
    let mut puts = BTreeMap::new();
    for object in objects {
        // The request may decide on the object itself, as an undo does.
        let kept = after.get(object.kind, object.name.as_str()).filter(|it| it.spec == object.spec);
        let Some(kept) = kept.cloned() else { continue };
        let rewritten = rewriter.rewrite(&kept, &after);
        let mut keys = vec![object.key()];
        let is_permitted = is_permitted(state, request, &rewritten);
        if is_permitted && let Some(next) = with_valid(&after, &rewritten.documents) {
            after = next;
            for put in rewritten.documents.into_iter().map(Put::new) {
                keys.push(put.key());
                followed.hidden.extend((!is_visible(state, request, object)).then(|| put.key()));
                puts.insert(put.key(), Put { expect: Expect::current(state, &put.key()), ..put });
            }
        }
        let versions = keys.iter().filter_map(|key| after.get(key.kind, key.name.as_str()));
        let selected: HashSet<&String> =
            versions.flat_map(|it| selected_by(it, rewriter.after)).map(|it| &it.id).collect();
        let staying =
            selected_by(object, rewriter.before).into_iter().filter_map(|it| succession.after(it));
        let lost: Vec<&Monitor> = staying.filter(|it| !selected.contains(&it.id)).collect();
        followed.warnings.extend(warning(state, request, object, &lost, is_permitted));
    }
    replace(request, puts);
    followed.warnings.dedup();
    followed
}

/// An exported file also has these objects, as they are.
fn replace(request: &mut Request, puts: BTreeMap<Key, Put>) {
    request.puts.retain(|put| !puts.contains_key(&put.key()));
    request.puts.extend(puts.into_values());
}

/// Whether a new monitor has a name that must select just one.
fn shadows_a_name(state: &DeclaredState, added: &[Monitor]) -> bool {
    let services = state.specs::<StatusPage>().flat_map(StatusPage::services).map(|it| &it.monitor);
    let names: HashSet<&String> =
        services.chain(state.specs::<Dependency>().map(|it| &it.parent)).collect();
    added.iter().any(|it| names.contains(&it.name) || names.contains(&it.address))
}

fn is_permitted(state: &DeclaredState, request: &Request, rewritten: &Rewritten) -> bool {
    let Some(author) = request.author.as_ref().filter(|_| rewritten.needs_right) else {
        return true;
    };
    rewritten.documents.iter().all(|Declared { kind, name, spec, .. }| {
        may_touch(state, &Key { kind: *kind, name: name.clone() }, author).is_ok()
            && may_change(*kind, name.as_str(), spec, state, author).is_ok()
    })
}

/// `None` without documents, and if one would refuse the whole write, as a threshold for another project's rule does.
fn with_valid(state: &DeclaredState, documents: &[Declared]) -> Option<DeclaredState> {
    documents.first()?;
    let mut next = state.clone();
    documents.iter().for_each(|it| next.suppose(it));
    documents.iter().all(|it| validate(it, &next).is_empty()).then_some(next)
}

/// The monitors that an object has an effect on.
fn selected_by<'m>(object: &Resource, all: &'m Monitors) -> Vec<&'m Monitor> {
    let selected = match object.kind {
        Kind::Threshold => {
            object.spec::<Threshold>().map(|it| all.select(it.project.as_deref(), &it.monitors))
        }
        Kind::Maintenance => {
            object.spec::<Maintenance>().map(|it| all.covered(it.project.as_deref(), &it.monitors))
        }
        Kind::Dependency => object.spec::<Dependency>().and_then(|it| {
            Some(
                [
                    vec![dependency::parent(all, it)?],
                    all.covered(it.project.as_deref(), &it.monitors),
                ]
                .concat(),
            )
        }),
        _ => object
            .spec::<StatusPage>()
            .map(|page| page.services().filter_map(|it| page.monitor(it, all)).collect()),
    };
    selected.unwrap_or_default()
}

fn is_visible(state: &DeclaredState, request: &Request, object: &Resource) -> bool {
    let projects = request.visible_projects.as_ref().filter(|it| !it.is_all());
    projects.is_none_or(|it| is_shown(object.kind, object.name.as_str(), &object.spec, state, it))
}

fn warning(
    state: &DeclaredState,
    request: &Request,
    object: &Resource,
    lost: &[&Monitor],
    is_permitted: bool,
) -> Option<String> {
    let is_seen = |it: &&&Monitor| {
        request.visible_projects.as_ref().is_none_or(|seen| seen.holds(it.project()))
    };
    let titles: Vec<&str> = lost.iter().filter(is_seen).map(|it| it.title.as_str()).collect();
    let is_over = || {
        object.kind == Kind::Maintenance
            && DeclaredMaintenance::of(object)
                .is_none_or(|it| it.schedule.next(request.at).is_none())
    };
    if titles.is_empty() || is_over() {
        return None;
    }
    let subject = match is_visible(state, request, object) {
        true => object.key().to_string(),
        false => format!("a {} outside your scope", object.kind.singular().replace('-', " ")),
    };
    let advice = match object.spec["project"].as_str() {
        _ if !is_permitted || !is_visible(state, request, object) => {
            "you may not change it, so ask an operator".to_owned()
        }
        Some(own) if lost.iter().any(|it| it.project() != own) => {
            format!("it belongs to project {own}; an operator can make one for all projects")
        }
        _ => "edit it if it should".to_owned(),
    };
    Some(format!(
        "{subject} no longer applies to {}: {advice} ({})",
        some_of(&titles),
        Code::Detached.as_str()
    ))
}
