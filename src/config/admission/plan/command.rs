//! The write that carries a plan out.

use super::{
    super::request::{Expect, Put, Request},
    Action, ObjectPlan,
    selection::Selection,
};
use std::collections::BTreeSet;
use watchkeep_access::session::disabled_row;
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    reference::references,
    resource::{Declared, Key},
};
use watchkeep_store::command::{Change, Command, Precondition, Space};

/// The changes, sorted by kind. Preconditions guard the request's expectations, the existence of
/// referenced objects, and a remaining admin if one is removed.
pub(super) fn command(
    state: &DeclaredState,
    request: &Request,
    selected: &Selection<'_>,
    objects: &[ObjectPlan],
) -> Option<Command> {
    let puts = &selected.puts;
    let deletes = &selected.deletes;
    let changed: BTreeSet<&Key> = objects
        .iter()
        .filter(|object| object.action != Action::Unchanged)
        .map(|object| &object.key)
        .collect();
    if changed.is_empty() {
        return None;
    }
    let expectations = puts.iter().map(|put| (put.key(), put.expect));
    let expectations =
        expectations.chain(deletes.iter().map(|delete| (delete.key.clone(), delete.expect)));
    let mut preconditions: Vec<Precondition> = expectations
        .filter_map(|(key, expect)| match expect {
            Expect::Any => None,
            Expect::Absent => Some(Precondition::Absent(key)),
            Expect::Revision(revision) => Some(Precondition::Revision(key, revision)),
        })
        .collect();
    let mut puts: Vec<&&Put> = puts.iter().filter(|put| changed.contains(&put.key())).collect();
    puts.sort_by_key(|put| put.key());
    let referred: BTreeSet<Key> = puts
        .iter()
        .flat_map(|put| references(put.declared.kind, &put.declared.spec))
        .filter_map(|reference| reference.key())
        .filter(|key| !changed.contains(key) && state.get(key.kind, key.name.as_str()).is_some())
        .collect();
    preconditions.extend(referred.into_iter().map(Precondition::Exists));
    // Two admins could remove each other concurrently.
    let remaining_admin = selected.remaining_admin.clone();
    preconditions
        .extend(remaining_admin.map(|(key, revision)| Precondition::Revision(key, revision)));
    let mut changes: Vec<Change> = puts.into_iter().map(|put| change(&put.declared)).collect();
    let deleted = deletes.iter().filter(|delete| changed.contains(&delete.key));
    changes.extend(deleted.map(|delete| Change::Delete(delete.key.clone())));
    let disabled = objects.iter().filter(|object| is_disabled(object));
    changes.extend(disabled.map(|object| {
        let key = disabled_row(object.key.name.as_str());
        Change::PutRow(Space::Credential, key, request.at.to_string().into())
    }));
    let is_created =
        |key: &Key| changed.contains(key) && state.get(key.kind, key.name.as_str()).is_none();
    let records = request.source_records.iter().filter(|it| is_created(&it.object));
    changes.extend(records.map(|it| it.clone().put()));
    changes.extend(request.rows.iter().cloned());
    Some(Command {
        request: request.request,
        actor: request.actor.clone(),
        why: request.why.clone(),
        at: request.at,
        preconditions,
        changes,
    })
}

/// Whether an enabled account becomes disabled.
fn is_disabled(object: &ObjectPlan) -> bool {
    let disabled = |spec: &serde_json::Value| spec["disabled"] == true;
    let before = object.before.as_deref().is_some_and(|user| disabled(&user.spec));
    let after = object.after.as_ref().is_some_and(|user| disabled(&user.spec));
    object.key.kind == Kind::User && after && !before
}

fn change(declared: &Declared) -> Change {
    Change::Put {
        kind: declared.kind,
        name: declared.name.clone(),
        labels: declared.labels.clone(),
        spec: declared.spec.clone(),
    }
}
