//! `PUT /api/v1/session/language` and `/home`: an account's preferences, which apply in every browser.

use crate::{
    deps::Deps,
    error::Problem,
    extract::{Json, ScopedDeps},
    language,
    router::GuardedRouter,
    routes,
};
use axum::http::{HeaderMap, StatusCode};
use serde::{Deserialize, Serialize};
use watchkeep_access::{Identity, Policy, account_data::Owner};
use watchkeep_model::language::Language;

const DATA_KEY: &str = "preferences";

pub fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::SignedIn, routes!(set_language)).add(Policy::SignedIn, routes!(set_home))
}

/// The focus of the home page.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum Home {
    /// Departments and projects.
    Manager,
    /// One's own projects and rules.
    Developer,
    /// Targets and the cluster.
    Operations,
}

/// The stored form.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Preferences {
    pub language: Option<Language>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub home: Option<Home>,
}

impl Preferences {
    /// An account's preferences; the defaults if they cannot be read.
    pub fn of(deps: &Deps, identity: &Identity) -> Self {
        let owner = Owner::of(&deps.unconfined_state(), identity);
        let stored = owner.and_then(|owner| owner.read::<Self>(&deps.store, DATA_KEY).ok()?);
        stored.map(|stored| stored.value).unwrap_or_default()
    }

    /// Read, modify, write, without a precondition. Of two concurrent changes one may be lost, which is fine, since a
    /// person changes one thing at a time.
    async fn change(
        deps: &Deps,
        identity: &Identity,
        why: &str,
        change: impl FnOnce(&mut Self),
    ) -> Result<StatusCode, Problem> {
        let owner = Owner::require(&deps.unconfined_state(), identity)?;
        let stored = owner.read::<Self>(&deps.store, DATA_KEY)?;
        let mut preferences = stored.map(|stored| stored.value).unwrap_or_default();
        change(&mut preferences);
        let put = owner.put(DATA_KEY, preferences, None);
        deps.write(&identity.actor, why, Vec::new(), vec![put]).await?;
        Ok(StatusCode::NO_CONTENT)
    }
}

/// The language to use.
#[derive(Debug, Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct LanguageChoice {
    /// `en` or `zh`; null = what the browser asks for.
    #[schema(value_type = Option<String>)]
    language: Option<Language>,
}

/// Choose one's own language of the portal.
#[utoipa::path(put, path = "/api/v1/session/language", tag = "session",
    request_body = LanguageChoice, responses((status = 204, description = "Chosen")))]
async fn set_language(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Json(LanguageChoice { language }): Json<LanguageChoice>,
) -> Result<StatusCode, Problem> {
    let change = |it: &mut Preferences| it.language = language;
    Preferences::change(&deps, &identity, "language chosen", change).await
}

/// The first page to show.
#[derive(Debug, Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct HomeChoice {
    /// `manager`, `developer` or `operations`; null = by role.
    #[schema(value_type = Option<String>)]
    home: Option<Home>,
}

/// Choose one's own first page of the portal.
#[utoipa::path(put, path = "/api/v1/session/home", tag = "session",
    request_body = HomeChoice, responses((status = 204, description = "Chosen")))]
async fn set_home(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Json(HomeChoice { home }): Json<HomeChoice>,
) -> Result<StatusCode, Problem> {
    let change = |it: &mut Preferences| it.home = home;
    Preferences::change(&deps, &identity, "first page chosen", change).await
}

/// The language for a client: `wanted` if given, else that of the portal's page (see [`language::of`]).
pub fn language(
    deps: &Deps,
    identity: &Identity,
    headers: &HeaderMap,
    wanted: Option<Language>,
) -> Language {
    let chosen = || Preferences::of(deps, identity).language;
    wanted.unwrap_or_else(|| language::of(chosen(), language::of_site(deps), headers))
}
