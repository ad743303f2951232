//! `GET /api/v1/people`: contacts and accounts as one list, and who cannot be reached.

use serde::Serialize;
use watchkeep_access::{Identity, Policy};
use watchkeep_model::{
    Kind, Resource,
    cluster::DeclaredState,
    person::{self, account_of, contact_of},
    spec::Contact,
};
use watchkeep_web::{extract::ScopedDeps, router::GuardedRouter, routes};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Read(Kind::Contact), routes!(list_people))
}

/// The people whom the client may see.
#[derive(Serialize, utoipa::ToSchema)]
pub(crate) struct PeopleList {
    /// Sorted by title.
    items: Vec<PersonLine>,
}

/// A contact, an account, or both.
#[derive(Serialize, utoipa::ToSchema)]
pub(crate) struct PersonLine {
    /// The display name; defaults to the name.
    title: String,
    /// Name of their contact; none = they have only an account.
    contact: Option<String>,
    /// Their account. Only admins see it.
    user: Option<String>,
    /// Why they cannot be notified; none = they can.
    unreachable: Option<UnreachableReason>,
}

/// Why a person cannot be notified.
#[derive(Serialize, utoipa::ToSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum UnreachableReason {
    /// They have neither a mail address nor channels.
    NoAddress,
    /// They have a mail address, but the cluster has no shared mail channel.
    NoMailChannel,
    /// None of their own channels reaches them.
    UnusableChannels,
}

/// Contacts, joined with their accounts.
#[utoipa::path(get, path = "/api/v1/people", tag = "users",
    responses((status = 200, description = "The people", body = PeopleList)))]
async fn list_people(ScopedDeps(deps): ScopedDeps, identity: Identity) -> axum::Json<PeopleList> {
    let state = deps.unconfined_state();
    let visibility = deps.visibility(&identity);
    let visible = visibility.state_for(Kind::Contact);
    let sees_accounts = visibility.sees_all(Kind::User);
    let contacts = visible.of(Kind::Contact).map(|it| PersonLine {
        title: title(it),
        contact: Some(it.name.to_string()),
        user: account_of(&state, it.name.as_str()).filter(|_| sees_accounts).map(str::to_owned),
        unreachable: why_unreachable(&state, it.name.as_str()),
    });
    let accounts = state
        .of(Kind::User)
        .filter(|it| sees_accounts && contact_of(&state, it.name.as_str()).is_none());
    let accounts = accounts.map(|it| PersonLine {
        title: title(it),
        contact: None,
        user: Some(it.name.to_string()),
        unreachable: Some(UnreachableReason::NoAddress),
    });
    let mut items: Vec<PersonLine> = contacts.chain(accounts).collect();
    items.sort_by_cached_key(|it| it.title.to_lowercase());
    axum::Json(PeopleList { items })
}

fn title(object: &Resource) -> String {
    let title = object.spec["title"].as_str().filter(|title| !title.is_empty());
    title.unwrap_or(object.name.as_str()).to_owned()
}

fn why_unreachable(state: &DeclaredState, name: &str) -> Option<UnreachableReason> {
    let contact: &Contact = state.spec(name)?;
    let reason = match (contact.channels.is_empty(), contact.mail.is_some()) {
        (false, _) => UnreachableReason::UnusableChannels,
        (true, true) => UnreachableReason::NoMailChannel,
        (true, false) => UnreachableReason::NoAddress,
    };
    person::channels(state, contact).is_empty().then_some(reason)
}
