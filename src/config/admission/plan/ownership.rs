//! Checks that no object refers to a secret, channel, receiver or the like that belongs to another project.
//!
//! The rule applies to admins too. Otherwise the members of the owning project could edit the object, and so decide
//! where another project's messages or passwords go.

use super::{
    super::{code::Code, field_error::FieldError, request::Put},
    selection::locate,
};
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    reference::{Reference, references},
    resource::Key,
};
use watchkeep_scope::{Owner, owner};

/// The references in `put` to objects that it may not use. `candidate` is the state as it would be after the request.
pub(super) fn misuses(put: &Put, candidate: &DeclaredState) -> Vec<Reference> {
    let declared = &put.declared;
    owner::misused(declared.kind, declared.name.as_str(), &declared.spec, candidate)
}

/// The error for one of [`misuses`].
pub(super) fn error(put: &Put, reference: &Reference) -> FieldError {
    let path = format!("{}/spec/{}", put.key(), reference.path);
    let message = match reference.kind {
        Kind::Secret => {
            format!(
                "secret/{} belongs to a different project than the object that uses it",
                reference.name
            )
        }
        Kind::Receiver if put.declared.kind == Kind::Team => format!(
            "receiver/{} belongs to one project, but a team can serve several: use a shared receiver, or name \
             this one in a policy of that project",
            reference.name
        ),
        kind => format!("{kind}/{} belongs to a different project", reference.name),
    };
    let mut error = FieldError::new(path, Code::OthersObject, message);
    locate(&mut error, put);
    error
}

/// Finds the puts that move an object to another project while objects that may then no longer use it still refer to
/// it. Returns the errors by the key of the moved object.
pub(super) fn broken_references(
    puts: &[&Put],
    before: &DeclaredState,
    candidate: &DeclaredState,
) -> BTreeMap<Key, Vec<FieldError>> {
    let moved = puts.iter().map(|put| put.key()).filter(|key| {
        let owner = |state| Owner::of_declared(state, key.kind, key.name.as_str());
        // A new object counts as a change of owner too, because a reference may have outlived an old one.
        owner::has_optional_owner(key.kind) && owner(before) != owner(candidate)
    });
    let moved: BTreeSet<Key> = moved.collect();
    let mut broken_references: BTreeMap<Key, Vec<FieldError>> = BTreeMap::new();
    if moved.is_empty() {
        return broken_references;
    }
    for resource in Kind::ALL.iter().flat_map(|kind| candidate.of(*kind)) {
        // Most objects refer to none of these, so skip the ownership check for them.
        let outgoing = references(resource.kind, &resource.spec);
        if !outgoing.iter().filter_map(Reference::key).any(|key| moved.contains(&key)) {
            continue;
        }
        let name = resource.name.as_str();
        for reference in owner::misused(resource.kind, name, &resource.spec, candidate) {
            let Some(key) = reference.key().filter(|key| moved.contains(key)) else { continue };
            let path = format!("{}/spec/{}", resource.key(), reference.path);
            let message = format!("refers to {key}, which it could no longer use");
            let error = FieldError::new(path, Code::OthersObject, message);
            broken_references.entry(key).or_default().push(error);
        }
    }
    broken_references
}
