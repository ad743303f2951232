//! Whether an author's roles and scope cover an object.

use super::Denial;
use crate::project_hint;
use serde_json::Value;
use watchkeep_access::{
    Identity,
    policy::{self, Ownership},
    role_text,
};
use watchkeep_model::{Kind, cluster::DeclaredState, resource::Key};
use watchkeep_scope::{Owner, Projects, declared};

/// The projects in which an author may write objects of a kind.
pub(super) fn own_projects(kind: Kind, identity: &Identity) -> Projects {
    policy::writable(&identity.access, kind, Ownership::Projects)
}

/// Whether an author may write objects of a kind in some projects only.
pub fn is_confined(kind: Kind, identity: &Identity) -> bool {
    !own_projects(kind, identity).is_all()
}

/// Whether an author's right to write an object of a kind depends on who owns it.
pub(super) fn depends_on_owner(kind: Kind, identity: &Identity) -> bool {
    !policy::writable(&identity.access, kind, Ownership::Shared).is_all()
}

/// Whether the author may change the object that is stored under `key`, if there is one.
///
/// # Errors
/// The role or the scope that the author lacks.
pub fn may_touch(state: &DeclaredState, key: &Key, identity: &Identity) -> Result<(), Denial> {
    match state.get(key.kind, key.name.as_str()) {
        Some(object) => may_change(key.kind, key.name.as_str(), &object.spec, state, identity),
        None => may_change_some(key.kind, identity),
    }
}

pub(super) fn may_change_some(kind: Kind, identity: &Identity) -> Result<(), Denial> {
    Ok(identity.must_change(kind, &format!("changing objects of kind {kind}"))?)
}

/// An object of a project needs the role in that project; a shared one needs it everywhere.
///
/// # Errors
/// The role or the scope that the author lacks.
pub fn may_change(
    kind: Kind,
    name: &str,
    spec: &Value,
    state: &DeclaredState,
    identity: &Identity,
) -> Result<(), Denial> {
    may_change_some(kind, identity)?;
    let writable = |ownership| policy::writable(&identity.access, kind, ownership);
    if writable(Ownership::Shared).is_all() {
        return Ok(());
    }
    let own = writable(Ownership::Projects);
    let is_shared = Owner::of(kind, name, spec, state) == Owner::Shared;
    if !is_shared && declared::lies_within(kind, name, spec, state, &own) {
        return Ok(());
    }
    if is_shared && own.is_all() {
        let role = role_text(policy::write_role(kind, Ownership::Shared));
        let detail = format!(
            "{kind}/{name} belongs to no project: changing it requires the role {role} \
             everywhere{}",
            scope_hint(kind)
        );
        return Err(Denial::Forbidden(detail));
    }
    let hint = spec["project"].as_str().map(|project| project_hint(project, state, &own));
    let hint = hint.map(|hint| format!("; {hint}")).unwrap_or_default();
    Err(Denial::Forbidden(format!(
        "{kind}/{name} is not within your scope{}{hint}",
        scope_hint(kind)
    )))
}

/// A hint on how to make an object of this kind belong to a project.
const fn scope_hint(kind: Kind) -> &'static str {
    match kind {
        Kind::Silence => "; a silence needs a matcher that names projects in your scope",
        Kind::Policy => "; `projects` must be in your scope, and `departments` empty",
        Kind::RuleTest => "; its rule groups must be those of projects in your scope",
        kind if policy::is_written_in_scope(kind) => "; `project` must be one in your scope",
        _ => "",
    }
}
