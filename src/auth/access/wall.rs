//! Wall links: read-only tokens that open one page, for a screen on a wall.
//!
//! A screen sees what the link's creator may currently share, within the link's scope. So it stops working at the next
//! request once the creator loses their account, role or group mapping. All other routes refuse such a token
//! (`super::token`).

use super::{account, external, token};
use bytes::Bytes;
use watchkeep_base::clock::now;
use watchkeep_model::{
    Kind, UnixMs,
    cluster::DeclaredState,
    spec::{self, RoleName, Wall},
};
use watchkeep_scope::{Access, Projects};
use watchkeep_store::{
    Store, StoreError,
    command::{Change, Space},
};

/// The projects that a link may show with its creator's access; `None` = none. Viewers cannot share anything.
pub fn shareable_projects(
    state: &DeclaredState,
    spec: &spec::Token,
    creator: &Access,
) -> Option<Projects> {
    let own = creator.within(RoleName::Developer);
    let projects = Access::of_token(state, spec).visible().intersection(&own);
    Some(projects).filter(|projects| projects.names().is_none_or(|names| !names.is_empty()))
}

/// Like [`shareable_projects`], with the current access of the creator of the link `id`.
pub fn visible_projects(
    store: &Store,
    state: &DeclaredState,
    id: &str,
    spec: &spec::Token,
    wall: &Wall,
) -> Result<Option<Projects>, StoreError> {
    if created_at(state, &wall.maker) != wall.since {
        return Ok(None);
    }
    let creator = match wall.maker.split_once('/') {
        None => account(state, &wall.maker).map(|user| Access::of_user(state, &user)),
        Some(("local", _)) => Some(Access::everywhere(RoleName::Admin)),
        Some(("token", name)) => {
            let is_valid = |token: &&spec::Token| token::end(token).is_none_or(|end| now() < end);
            state.spec(name).filter(is_valid).map(|token| Access::of_token(state, token))
        }
        Some(_) => external_creator(store, id)?.and_then(|person| person.access(state)),
    };
    Ok(creator.and_then(|creator| shareable_projects(state, spec, &creator)))
}

/// Whether a link still opens its page.
pub fn is_live(
    store: &Store,
    state: &DeclaredState,
    id: &str,
    spec: &spec::Token,
) -> Result<bool, StoreError> {
    let Some(wall) = &spec.wall else { return Ok(false) };
    let is_valid = token::end(spec).is_none_or(|end| now() < end);
    Ok(is_valid && visible_projects(store, state, id, spec, wall)?.is_some())
}

/// When an account or a token was created; `None` for other actors, and if it is gone.
pub fn created_at(state: &DeclaredState, actor: &str) -> Option<UnixMs> {
    let object = match actor.split_once('/') {
        None => state.get(Kind::User, actor),
        Some(("token", name)) => state.get(Kind::Token, name),
        Some(_) => None,
    };
    object.map(|object| object.created)
}

/// The row within [`Space::Credential`] for the external user who created a link.
pub fn row_key(id: &str) -> Bytes {
    Bytes::from(format!("vouched/{id}"))
}

/// The change that stores the external user who created a link.
pub fn put_external_creator(id: &str, person: &external::Person) -> Change {
    let row = serde_json::to_vec(person).unwrap_or_default();
    Change::PutRow(Space::Credential, row_key(id), row.into())
}

fn external_creator(store: &Store, id: &str) -> Result<Option<external::Person>, StoreError> {
    let row = store.row(Space::Credential, &row_key(id))?;
    Ok(row.and_then(|(_, row)| serde_json::from_slice(&row).ok()))
}
