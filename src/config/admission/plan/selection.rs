//! Selects the valid part of a request: invalid objects are dropped, then those that refer to them.

use super::{
    super::{
        code::Code,
        field_error::FieldError,
        project_hint,
        request::{Delete, Put, Request},
        validate::{new_title, validate},
    },
    ownership,
};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};
use watchkeep_model::{
    Kind, Name, Resource, Revision,
    cluster::DeclaredState,
    reference::{Reference, references},
    resource::Key,
    spec::{RoleName, User},
};

/// A hint compares a name with all projects, and a request can have any number of errors.
const MAX_HINTS: usize = 20;
/// Of a missing object that the request itself declares.
const REFUSED: &str = "cannot be used until its own error is corrected";

/// The valid part of a request.
pub(super) struct Selection<'a> {
    pub(super) puts: Vec<&'a Put>,
    pub(super) deletes: Vec<&'a Delete>,
    pub(super) errors: Vec<FieldError>,
    pub(super) candidate: DeclaredState,
    /// If the request removes an admin: another one who remains, with their current revision.
    pub(super) remaining_admin: Option<(Key, Revision)>,
}

impl<'a> Selection<'a> {
    /// Drops invalid objects, then those that refer to dropped ones, until nothing changes. Without
    /// `partial`, only the first round of errors matters.
    pub(super) fn of(state: &DeclaredState, request: &'a Request) -> Self {
        let mut selection = Self {
            puts: request.puts.iter().collect(),
            deletes: request.deletes.iter().collect(),
            errors: Vec::new(),
            candidate: state.clone(),
            remaining_admin: None,
        };
        selection.drop_repeated();
        selection.candidate = candidate(state, &selection, request);
        selection.drop_invalid(state, request);
        let requested: BTreeSet<Key> = request.puts.iter().map(Put::key).collect();
        loop {
            selection.candidate = candidate(state, &selection, request);
            let dropped = selection.drop_dangling(&requested)
                | selection.drop_misusing(state)
                | selection.drop_referenced();
            if !dropped && !selection.drop_last_admin(state, request) {
                selection.remaining_admin = remaining_admin(state, &selection.candidate, request);
                selection.hint_at_projects(request);
                return selection;
            }
        }
    }

    /// Adds the author's projects to the errors about one that does not exist.
    fn hint_at_projects(&mut self, request: &Request) {
        let Some(visible) = &request.visible_projects else { return };
        let mut unknown = BTreeMap::new();
        for put in request.puts.iter().filter(|_| !self.errors.is_empty()) {
            let fields = references(put.declared.kind, &put.declared.spec).into_iter();
            let fields = fields.filter(|it| it.kind == Kind::Project);
            let fields = fields.map(|it| (format!("spec/{}", it.path), it.name));
            let label = put.declared.labels.get("project");
            let named = fields.chain(label.map(|it| ("labels/project".to_owned(), it.clone())));
            let named = named.filter(|(_, name)| self.candidate.get(Kind::Project, name).is_none());
            unknown.extend(named.map(|(path, name)| (format!("{}/{path}", put.key()), name)));
        }
        let errors = self.errors.iter_mut().filter(|it| !it.message.ends_with(REFUSED));
        let errors = errors.filter_map(|it| Some((unknown.get(&it.path)?, it)));
        for (name, error) in errors.take(MAX_HINTS) {
            let hint = project_hint(name, &self.candidate, visible);
            error.message = format!("{}; {hint}", error.message);
        }
    }

    fn drop_repeated(&mut self) {
        let mut seen = BTreeSet::new();
        let errors = &mut self.errors;
        let mut first = |key: Key, place| {
            let is_first = seen.insert(key.clone());
            if !is_first {
                let message = "is declared twice in the same request";
                errors.push(located(key.to_string(), Code::Malformed, message.to_owned(), place));
            }
            is_first
        };
        self.puts.retain(|put| first(put.key(), put.places.at("")));
        self.deletes.retain(|delete| first(delete.key.clone(), None));
    }

    fn drop_invalid(&mut self, state: &DeclaredState, request: &Request) {
        let candidate = &self.candidate;
        let errors = &mut self.errors;
        self.puts.retain(|put| {
            let mut found = validate(&put.declared, candidate);
            found.extend(new_title(put, state).filter(|_| !request.is_undo));
            found.retain(|error| {
                let expr = (error.code == Code::PromQl).then(|| expression(put, error)).flatten();
                expr.is_none_or(|expr| !request.newer_promql.contains(expr))
            });
            for error in &mut found {
                locate(error, put);
            }
            let valid = found.is_empty();
            errors.append(&mut found);
            valid
        });
    }

    /// Drops puts that refer to missing objects. Returns whether it dropped any.
    fn drop_dangling(&mut self, requested: &BTreeSet<Key>) -> bool {
        let before = self.puts.len();
        let candidate = &self.candidate;
        let errors = &mut self.errors;
        self.puts.retain(|put| {
            let mut missing: Vec<FieldError> = references(put.declared.kind, &put.declared.spec)
                .into_iter()
                .filter(|reference| candidate.get(reference.kind, &reference.name).is_none())
                .map(|reference| missing(put, &reference, candidate, requested))
                .collect();
            let complete = missing.is_empty();
            errors.append(&mut missing);
            complete
        });
        self.puts.len() != before
    }

    /// Drops puts that refer to another project's objects, or that give a referenced object to another
    /// project. Returns whether it dropped any.
    fn drop_misusing(&mut self, state: &DeclaredState) -> bool {
        let before = self.puts.len();
        let candidate = &self.candidate;
        let errors = &mut self.errors;
        self.puts.retain(|put| {
            let found = ownership::misuses(put, candidate);
            errors.extend(found.iter().map(|reference| ownership::error(put, reference)));
            found.is_empty()
        });
        let broken_references = ownership::broken_references(&self.puts, state, candidate);
        self.puts.retain(|put| {
            let of_it = broken_references.get(&put.key());
            errors.extend(of_it.into_iter().flatten().cloned());
            of_it.is_none()
        });
        self.puts.len() != before
    }

    /// Drops all changes of accounts if no admin would remain. Returns whether it did.
    fn drop_last_admin(&mut self, state: &DeclaredState, request: &Request) -> bool {
        let has_admin = |state: &DeclaredState| admins(state, request).next().is_some();
        if !has_admin(state) || has_admin(&self.candidate) {
            return false;
        }
        let is_user = |key: &Key| key.kind == Kind::User;
        let puts = self.puts.iter().map(|put| put.key());
        let users =
            puts.chain(self.deletes.iter().map(|delete| delete.key.clone())).filter(is_user);
        let message = "this would leave no account with the role admin and a password";
        self.errors
            .extend(users.map(|key| FieldError::new(key.to_string(), Code::BadValue, message)));
        self.puts.retain(|put| put.declared.kind != Kind::User);
        self.deletes.retain(|delete| delete.key.kind != Kind::User);
        true
    }

    /// Drops deletions of objects that are still referenced. Returns whether it dropped any.
    fn drop_referenced(&mut self) -> bool {
        let deleted: BTreeSet<&Key> = self.deletes.iter().map(|delete| &delete.key).collect();
        if deleted.is_empty() {
            return false;
        }
        let referrers = referrers(&self.candidate, &deleted);
        let errors = &mut self.errors;
        let before = self.deletes.len();
        self.deletes.retain(|delete| {
            let Some(of_it) = referrers.get(&delete.key) else { return true };
            for (from, path) in of_it {
                let message = format!("refers to {}, which is to be deleted", delete.key);
                errors.push(FieldError::new(
                    format!("{from}/spec/{path}"),
                    Code::StillReferenced,
                    message,
                ));
            }
            false
        });
        self.deletes.len() != before
    }
}

/// The expression that an error is about.
fn expression<'p>(put: &'p Put, error: &FieldError) -> Option<&'p str> {
    let (_, below) = error.path.split_once("/spec/")?;
    put.declared.spec.pointer(&format!("/{below}"))?.as_str()
}

/// Local accounts that may change everything and can sign in. External users do not count, whatever
/// their role, because their provider may be down in an emergency.
fn admins<'s>(
    state: &'s DeclaredState,
    request: &'s Request,
) -> impl Iterator<Item = &'s Resource> {
    state.of(Kind::User).filter(|user| {
        let is_admin =
            |user: &User| user.role.built_in() == Some(RoleName::Admin) && user.scope.is_empty();
        !request.without_password.contains(&user.name)
            && user.spec::<User>().is_some_and(|user| !user.disabled && is_admin(user))
    })
}

/// If the request removes an admin: another one who remains, with their current revision.
fn remaining_admin(
    state: &DeclaredState,
    candidate: &DeclaredState,
    request: &Request,
) -> Option<(Key, Revision)> {
    let after: BTreeSet<&Name> = admins(candidate, request).map(|admin| &admin.name).collect();
    let removes_admin = admins(state, request).any(|admin| !after.contains(&admin.name));
    let mut stored = after.iter().filter_map(|name| state.get(Kind::User, name.as_str()));
    let left = stored.next().filter(|_| removes_admin)?;
    Some((left.key(), left.revision))
}

fn missing(
    put: &Put,
    reference: &Reference,
    candidate: &DeclaredState,
    requested: &BTreeSet<Key>,
) -> FieldError {
    let message = match reference.key() {
        Some(key) if requested.contains(&key) => format!("{key} {REFUSED}"),
        _ if reference.kind == Kind::Role => no_role(&reference.name, candidate),
        Some(key) => format!("{key} does not exist"),
        None => format!("`{}` is not the name of a {}", reference.name, reference.kind),
    };
    let mut error = FieldError::new(
        format!("{}/spec/{}", put.key(), reference.path),
        Code::MissingReference,
        message,
    );
    locate(&mut error, put);
    error
}

/// The error for an unknown role, which lists the existing ones.
#[must_use]
pub fn no_role(name: &str, state: &DeclaredState) -> String {
    let mut all: Vec<&str> = RoleName::ALL.into_iter().map(RoleName::as_str).collect();
    all.extend(state.of(Kind::Role).map(|role| role.name.as_str()));
    let all = all.join(", ");
    format!("there is no role `{name}`; roles are {all}")
}

/// The objects that refer to each of `targets`, with the path of the field.
fn referrers(state: &DeclaredState, targets: &BTreeSet<&Key>) -> BTreeMap<Key, Vec<(Key, String)>> {
    let mut referrers: BTreeMap<Key, Vec<(Key, String)>> = BTreeMap::new();
    for kind in Kind::ALL {
        for resource in state.of(*kind) {
            for reference in references(*kind, &resource.spec) {
                if let Some(key) = reference.key().filter(|key| targets.contains(key)) {
                    referrers.entry(key).or_default().push((resource.key(), reference.path));
                }
            }
        }
    }
    referrers
}

/// Sets an error's line and column from its path.
pub(crate) fn locate(error: &mut FieldError, put: &Put) {
    let below = error.path.strip_prefix(&put.key().to_string()).unwrap_or_default();
    if let Some((line, column)) = put.places.at(below.trim_start_matches('/')) {
        (error.line, error.column) = (Some(line), Some(column));
    }
}

fn located(path: String, code: Code, message: String, place: Option<(u32, u32)>) -> FieldError {
    FieldError {
        line: place.map(|at| at.0),
        column: place.map(|at| at.1),
        ..FieldError::new(path, code, message)
    }
}

/// The state after applying the selection.
fn candidate(state: &DeclaredState, selection: &Selection<'_>, request: &Request) -> DeclaredState {
    let mut candidate = state.clone();
    let revision = Revision(state.index + 1);
    for put in &selection.puts {
        let declared = &put.declared;
        let of_kind = candidate.resources.entry(declared.kind).or_default();
        let created = of_kind.get(&declared.name).map_or(request.at, |old| old.created);
        let resource = Resource {
            kind: declared.kind,
            name: declared.name.clone(),
            labels: declared.labels.clone(),
            spec: declared.spec.clone().into(),
            revision,
            created,
            updated: request.at,
            by: request.actor.clone(),
        };
        of_kind.insert(declared.name.clone(), Arc::new(resource));
    }
    for delete in &selection.deletes {
        if let Some(of_kind) = candidate.resources.get_mut(&delete.key.kind) {
            of_kind.remove(&delete.key.name);
        }
    }
    candidate.index += 1;
    candidate
}
