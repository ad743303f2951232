//! Finds what an earlier import of a set-up has created, and its files no longer have.

use super::{FileRead, set_up::SetUp};
use std::collections::BTreeSet;
use watchkeep_admission::Put;
use watchkeep_model::{Kind, cluster::DeclaredState, reference::references, resource::Key};

/// Objects that a note names.
const MAX_NAMED: usize = 10;

/// The kinds of which a file has all objects of its set-up.
#[derive(Debug, Clone, Default)]
pub(crate) struct Coverage {
    pub(crate) set_up: SetUp,
    pub(crate) kinds: Vec<Kind>,
}

/// With `prune`, these objects become the deletes of their file. Otherwise a note says that they stay. Routes and
/// inhibitions are always deleted: they are named by their position, and one that is left would take alerts from the new ones.
pub(super) fn report(files: &mut [FileRead], state: &DeclaredState, prune: bool) {
    // A file with problems does not show what is gone.
    if files.iter().all(|it| it.coverage.is_empty())
        || files.iter().any(|it| !it.problems.is_empty())
    {
        return;
    }
    let puts = || files.iter().flat_map(|file| &file.puts);
    let mut known: BTreeSet<Key> = puts().map(Put::key).collect();
    let mut by_file: Vec<Vec<Key>> = Vec::new();
    for file in &*files {
        let objects = file.coverage.iter().flat_map(|Coverage { set_up, kinds }| {
            kinds.iter().flat_map(|kind| state.of(*kind)).filter(|it| set_up.owns(it))
        });
        by_file.push(objects.map(|it| it.key()).filter(|key| known.insert(key.clone())).collect());
    }
    let mut after = state.clone();
    puts().for_each(|put| after.suppose(&put.declared));
    let unused = unused(by_file.iter().flatten().cloned().collect(), &after);
    for (file, mut gone) in files.iter_mut().zip(by_file) {
        gone.retain(|key| unused.contains(key));
        let is_routing =
            |key: &Key| [Kind::Route, Kind::Policy, Kind::Inhibition].contains(&key.kind);
        file.deletes = gone.extract_if(.., |key| prune || is_routing(key)).collect();
        if !gone.is_empty() {
            let mut names: Vec<String> = gone.iter().take(MAX_NAMED).map(Key::to_string).collect();
            names.extend(
                (gone.len() > MAX_NAMED).then(|| format!("{} more", gone.len() - MAX_NAMED)),
            );
            let note = format!(
                "left from an earlier import, and still in effect: {}; `watchkeep import --prune` removes what the \
                 files no longer have",
                names.join(", ")
            );
            file.note(0, note);
        }
    }
}

/// Those of `gone` to which nothing refers that stays.
fn unused(mut gone: BTreeSet<Key>, state: &DeclaredState) -> BTreeSet<Key> {
    if gone.is_empty() {
        return gone;
    }
    let objects = state.resources.values().flat_map(|of_kind| of_kind.values());
    let mut staying: Vec<_> =
        objects.filter(|it| !gone.contains(&it.key())).map(|it| &**it).collect();
    while let Some(object) = staying.pop() {
        let used = references(object.kind, &object.spec).into_iter().filter_map(|it| it.key());
        staying.extend(
            used.filter(|key| gone.remove(key))
                .filter_map(|key| state.get(key.kind, key.name.as_str())),
        );
    }
    gone
}
