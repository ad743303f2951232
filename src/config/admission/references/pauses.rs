//! Changes or deletes a pause in the same write that moves, readdresses or removes its monitor. Pure.

use crate::{Delete, Expect, Put, Request, succession::Succession, undo};
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet, HashSet};
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    monitor::Paused,
    resource::{Declared, Key},
    spec::Pause,
};

/// Needs no rights of its own: the same monitors are paused afterwards.
pub(super) fn follow(state: &DeclaredState, request: &mut Request, succession: &Succession) {
    // The request may decide on a pause itself, as an undo does.
    let changes_pause = |Put { declared, .. }: &&Put| {
        declared.kind == Kind::Pause
            && state
                .get(Kind::Pause, declared.name.as_str())
                .is_none_or(|it| *it.spec != declared.spec)
    };
    let deleted = request.deletes.iter().map(|it| it.key.clone());
    let decided: HashSet<Key> =
        request.puts.iter().filter(changes_pause).map(Put::key).chain(deleted).collect();
    let mut unused = if request.partial { Vec::new() } else { orphans(state, request) };
    let mut puts = BTreeMap::new();
    for object in state.of(Kind::Pause).filter(|it| !decided.contains(&it.key())) {
        let Some(pause) = object.spec::<Pause>() else { continue };
        let Some(step) =
            succession.steps.get(&pause.monitor).filter(|it| it.old.is_paused_by(pause))
        else {
            continue;
        };
        match &step.new {
            Some(new) if new.pause() != step.old.pause() => {
                puts.insert(
                    object.key(),
                    Put::new(Declared { spec: json!(new.pause()), ..undo::declared(object) }),
                );
            }
            None if !request.is_discovery => unused.push(object.key()),
            _ => {}
        }
    }
    super::replace(request, puts);
    let unused: BTreeSet<Key> = unused.into_iter().filter(|key| !decided.contains(key)).collect();
    request.puts.retain(|put| !unused.contains(&put.key()));
    request.deletes.extend(unused.into_iter().map(|key| Delete { key, expect: Expect::Any }));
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
