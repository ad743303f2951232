//! Undoing what was written, as a new request like any other: checked, guarded, in the history.

use super::request::{Delete, Expect, Put, Request};
use watchkeep_model::{Kind, Resource, cluster::DeclaredState, resource::Declared};
use watchkeep_store::HistoryEntry;

/// A request that restores every object of `entries` to its previous version, with the actor and reason
/// of `base`. Unless `force`, an object that has changed again since is a conflict.
#[must_use]
pub fn request(entries: &[HistoryEntry], force: bool, base: Request) -> Request {
    let mut request = Request { is_undo: true, ..base };
    for entry in entries {
        let expect = match &entry.after {
            _ if force => Expect::Any,
            Some(_) => Expect::Revision(entry.revision),
            None => Expect::Absent,
        };
        match &entry.before {
            Some(before) => request.puts.push(Put { expect, ..Put::new(declared(before)) }),
            None => request.deletes.push(Delete { key: entry.key.clone(), expect }),
        }
    }
    request
}

/// The entries, with the current revision of each object that is again as its entry left it. So several changes can
/// be undone, newest first.
#[must_use]
pub fn rebased(entries: &[HistoryEntry], state: &DeclaredState) -> Vec<HistoryEntry> {
    let mut entries = entries.to_vec();
    // A secret or an account that looks the same may have another value.
    for entry in entries
        .iter_mut()
        .filter(|it| !matches!(it.key.kind, Kind::Secret | Kind::User | Kind::Token))
    {
        if let Some(current) = state.get(entry.key.kind, entry.key.name.as_str())
            && entry.after.as_deref().map(declared) == Some(declared(current))
        {
            entry.revision = current.revision;
        }
    }
    entries
}

/// An object without the server's fields.
#[must_use]
pub fn declared(object: &Resource) -> Declared {
    Declared {
        kind: object.kind,
        name: object.name.clone(),
        labels: object.labels.clone(),
        spec: (*object.spec).clone(),
    }
}
