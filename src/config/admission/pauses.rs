//! Changes or deletes a pause in the same write that moves, readdresses or removes its monitor. Pure.

use crate::{Delete, Expect, Put, Request, plan, recipients::supposed};
use serde_json::json;
use std::collections::{HashMap, HashSet};
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    monitor::{self, Monitor, Paused},
    resource::{Declared, Key},
    spec::Pause,
};
use watchkeep_pack::MONITOR_KINDS;

/// Needs no rights of its own: the same monitors are paused afterwards.
pub(crate) fn follow(state: &DeclaredState, request: &mut Request) {
    let deleted = request.deletes.iter().map(|it| it.key.clone());
    let keys: HashSet<Key> = request.puts.iter().map(Put::key).chain(deleted).collect();
    if !request.partial {
        let orphans = orphans(state, request).into_iter().filter(|key| !keys.contains(key));
        request.deletes.extend(orphans.map(|key| Delete { key, expect: Expect::Any }));
    }
    if state.of(Kind::Pause).next().is_none()
        || !keys.iter().any(|it| MONITOR_KINDS.contains(&it.kind))
    {
        return;
    }
    let has_host = keys.iter().any(|it| it.kind == Kind::Host);
    let paused = Paused::of(state);
    let affected: HashMap<&str, &Monitor> = paused
        .monitors()
        .filter(|it| keys.contains(&it.source) || has_host && it.source.kind == Kind::Exporter)
        .map(|it| (it.id.as_str(), it))
        .collect();
    if affected.is_empty() {
        return;
    }
    let after =
        if request.partial { plan(state, request).candidate } else { supposed(state, request) };
    let mut by_source = HashMap::new();
    for object in state.of(Kind::Pause) {
        // The request may decide on the pause itself, as an undo does.
        let is_kept = |it: &&Pause| after.spec::<Pause>(object.name.as_str()) == Some(*it);
        let Some(pause) = object.spec::<Pause>().filter(is_kept) else { continue };
        let Some(&old) = affected.get(pause.monitor.as_str()) else { continue };
        if pause.project.as_deref().is_some_and(|it| it != old.project()) {
            continue;
        }
        let next = by_source
            .entry(&old.source)
            .or_insert_with(|| successors(state, &after, &old.source))
            .get(&old.id);
        if next.map_or(request.is_discovery, |it| it.id == old.id && it.project() == old.project())
        {
            continue;
        }
        let key = object.key();
        if keys.contains(&key) {
            request.puts.retain(|put| put.key() != key);
        }
        match next {
            Some(next) => {
                let (labels, spec) = (object.labels.clone(), json!(next.pause()));
                request.puts.push(Put::new(Declared {
                    kind: key.kind,
                    name: key.name,
                    labels,
                    spec,
                }));
            }
            None => request.deletes.push(Delete { key, expect: Expect::Any }),
        }
    }
}

/// The pauses without a monitor in the projects that the request deletes. No page shows them, and they would block that.
fn orphans(state: &DeclaredState, request: &Request) -> Vec<Key> {
    let mut found = Vec::new();
    for project in request.deletes.iter().filter(|it| it.key.kind == Kind::Project) {
        let paused = Paused::of(state);
        let is_orphan = |it: &Pause| {
            it.project.as_deref() == Some(project.key.name.as_str())
                && !paused.contains(&it.monitor)
        };
        let orphans = state.of(Kind::Pause).filter(|it| it.spec::<Pause>().is_some_and(is_orphan));
        found.extend(orphans.map(|it| it.key()));
    }
    found
}

/// What the monitors of an object are after the change, by their old ids.
pub(crate) fn successors(
    before: &DeclaredState,
    after: &DeclaredState,
    source: &Key,
) -> HashMap<String, Monitor> {
    let mut current = monitor::of_source(after, source);
    // A check that moves between the nodes and a host changes its kind.
    let other = match source.kind {
        Kind::Target => Kind::Exporter,
        Kind::Exporter => Kind::Target,
        same => same,
    };
    if current.is_empty() && before.get(other, source.name.as_str()).is_none() {
        current = monitor::of_source(after, &Key { kind: other, name: source.name.clone() });
    }
    let mut gone: HashMap<String, String> =
        monitor::of_source(before, source).into_iter().map(|it| (it.id, it.address)).collect();
    let was_single = gone.len() == 1;
    let (kept, added): (Vec<_>, Vec<_>) =
        current.into_iter().partition(|it| gone.remove(&it.id).is_some());
    let by_address: HashMap<&str, &Monitor> =
        added.iter().map(|it| (it.address.as_str(), it)).collect();
    let only = added.first().filter(|_| was_single && added.len() == 1);
    let moved = gone.into_iter().filter_map(|(id, address)| {
        Some((id, by_address.get(address.as_str()).copied().or(only)?.clone()))
    });
    kept.into_iter().map(|it| (it.id.clone(), it)).chain(moved).collect()
}
