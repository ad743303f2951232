//! Links of screens on a wall: tokens that open one page, for reading, and nothing else.
//!
//! A screen sees what whoever made its link may show by now, within the scope that the link was given.
//! So it ends with their account, their role and the mapping of their groups, at the next request.
//! Every other way in refuses such a token (`super::token`).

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

/// What a link may show in the name of who made it; `None` = nothing. Whoever only reads lets nobody
/// else look.
pub fn lent(state: &DeclaredState, spec: &spec::Token, maker: &Access) -> Option<Projects> {
    let own = maker.within(RoleName::Developer);
    let projects = Access::of_token(state, spec).visible().intersection(&own);
    Some(projects).filter(|projects| projects.names().is_none_or(|names| !names.is_empty()))
}

/// As [`lent`], by whoever made the link `id`.
///
/// # Errors
/// The storage failed.
pub fn shown(
    store: &Store,
    state: &DeclaredState,
    id: &str,
    spec: &spec::Token,
    wall: &Wall,
) -> Result<Option<Projects>, StoreError> {
    if made(state, &wall.maker) != wall.since {
        return Ok(None);
    }
    let maker = match wall.maker.split_once('/') {
        None => account(state, &wall.maker).map(|user| Access::of_user(state, &user)),
        Some(("local", _)) => Some(Access::everywhere(RoleName::Admin)),
        Some(("token", name)) => {
            let token = state.get(Kind::Token, name);
            let token = token.and_then(|token| token.spec_as::<spec::Token>().ok());
            let holds = |token: &spec::Token| token::end(token).is_none_or(|end| now() < end);
            token.filter(holds).map(|token| Access::of_token(state, &token))
        }
        Some(_) => vouched(store, id)?.and_then(|person| person.access(state)),
    };
    Ok(maker.and_then(|maker| lent(state, spec, &maker)))
}

/// Whether a link still opens its page.
///
/// # Errors
/// The storage failed.
pub fn is_live(
    store: &Store,
    state: &DeclaredState,
    id: &str,
    spec: &spec::Token,
) -> Result<bool, StoreError> {
    let Some(wall) = &spec.wall else { return Ok(false) };
    let in_time = token::end(spec).is_none_or(|end| now() < end);
    Ok(in_time && shown(store, state, id, spec, wall)?.is_some())
}

/// When an account or a token was made; `None` for who has neither, or is gone.
pub fn made(state: &DeclaredState, actor: &str) -> Option<UnixMs> {
    let object = match actor.split_once('/') {
        None => state.get(Kind::User, actor),
        Some(("token", name)) => state.get(Kind::Token, name),
        Some(_) => None,
    };
    object.map(|object| object.created)
}

/// Row of the person from outside who made a link, within [`Space::Credential`].
pub fn row_key(id: &str) -> Bytes {
    Bytes::from(format!("vouched/{id}"))
}

/// Keeps who made a link, where they have no account here.
pub fn vouch(id: &str, person: &external::Person) -> Change {
    let row = serde_json::to_vec(person).unwrap_or_default();
    Change::PutRow(Space::Credential, row_key(id), row.into())
}

fn vouched(store: &Store, id: &str) -> Result<Option<external::Person>, StoreError> {
    let row = store.row(Space::Credential, &row_key(id))?;
    Ok(row.and_then(|(_, row)| serde_json::from_slice(&row).ok()))
}
