//! `POST /api/v1/sign-in/check`: tests the providers in draft settings step by step, before anybody signs in with them.
//! A secret is sent only to where the declared settings send it anyway, so the history shows every server that ever got
//! one.

use crate::sign_in::directory;
use serde::Serialize;
use watchkeep_access::{Policy, external::Provider};
use watchkeep_egress::outgoing::Guard;
use watchkeep_ldap::connection_test::{self, Outcome, Stage};
use watchkeep_model::spec::{LdapSettings, OidcSettings, RoleName, SignInSettings};
use watchkeep_web::{
    deps::Deps,
    error::Problem,
    extract::{Json, ScopedDeps},
    router::GuardedRouter,
    routes,
};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Role(RoleName::Admin), routes!(check_sign_in))
}

/// The steps of each provider's test.
#[derive(Serialize, utoipa::ToSchema)]
pub(crate) struct SignInChecked {
    /// In the order in which they ran; steps that depend on a failed one are left out.
    steps: Vec<Step>,
}

/// Test the providers in `settings.sign_in`, saved or not: an OpenID provider's discovery document, a directory's
/// connection and search. Writes nothing. The password of `bind_dn` is sent only to where the declared settings send it.
#[utoipa::path(post, path = "/api/v1/sign-in/check", tag = "session",
    request_body(content = serde_json::Value, description = "As `sign_in` of the settings"),
    responses((status = 200, description = "How it went", body = SignInChecked)))]
async fn check_sign_in(
    ScopedDeps(deps): ScopedDeps,
    Json(settings): Json<SignInSettings>,
) -> Result<axum::Json<SignInChecked>, Problem> {
    Ok(axum::Json(SignInChecked { steps: test_providers(&deps, &settings).await }))
}

/// A step of the test.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, utoipa::ToSchema)]
#[serde(rename_all = "kebab-case")]
#[schema(as = Tried)]
pub(crate) enum StepKind {
    /// Reading the OpenID provider's discovery document.
    Document,
    /// Reading its signing keys.
    Keys,
    /// Whether the secret has a value.
    Secret,
    /// A connection to the directory, with TLS.
    Connect,
    /// Binding as `bind_dn`.
    Bind,
    /// Searching for any user below `base`.
    Search,
}

/// The result of a step.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, utoipa::ToSchema)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Went {
    /// It passed.
    Good,
    /// It failed, and sign-ins would fail too.
    Bad,
    /// Skipped until these settings are saved.
    Later,
}

/// One step.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, utoipa::ToSchema)]
#[schema(as = SignInStep)]
pub(crate) struct Step {
    /// `oidc` or `ldap`.
    #[schema(value_type = String)]
    provider: Provider,
    step: StepKind,
    went: Went,
    /// Why it failed; holds no secret.
    why: String,
}

impl Step {
    fn of<T>(provider: Provider, step: StepKind, result: Result<T, impl ToString>) -> Self {
        match result {
            Ok(_) => Self::good(provider, step),
            Err(error) => Self::bad(provider, step, &error),
        }
    }

    const fn good(provider: Provider, step: StepKind) -> Self {
        Self { provider, step, went: Went::Good, why: String::new() }
    }

    fn bad(provider: Provider, step: StepKind, why: &impl ToString) -> Self {
        Self { provider, step, went: Went::Bad, why: why.to_string() }
    }

    const fn later(provider: Provider, step: StepKind) -> Self {
        Self { provider, step, went: Went::Later, why: String::new() }
    }
}

/// Tries every provider that `settings` name.
async fn test_providers(deps: &Deps, settings: &SignInSettings) -> Vec<Step> {
    let mut steps = Vec::new();
    if let Some(settings) = &settings.oidc {
        steps.extend(test_oidc(deps, settings).await);
    }
    if let Some(settings) = &settings.ldap {
        steps.extend(test_ldap(deps, settings).await);
    }
    steps
}

async fn test_ldap(deps: &Deps, settings: &LdapSettings) -> Vec<Step> {
    let step = |(stage, outcome)| {
        let step = match stage {
            Stage::Secret => StepKind::Secret,
            Stage::Connect => StepKind::Connect,
            Stage::Bind => StepKind::Bind,
            Stage::Search => StepKind::Search,
        };
        match outcome {
            Outcome::Passed => Step::good(Provider::Ldap, step),
            Outcome::Failed(error) => Step::bad(Provider::Ldap, step, &error),
            Outcome::Skipped => Step::later(Provider::Ldap, step),
        }
    };
    connection_test::run(&directory(deps), settings).await.into_iter().map(step).collect()
}

async fn test_oidc(deps: &Deps, settings: &OidcSettings) -> Vec<Step> {
    let guard = Guard::of(&deps.unconfined_state());
    let discovered =
        match watchkeep_oidc::connection_test::discover(settings, guard, &deps.lookup).await {
            Ok(discovered) => discovered,
            Err(error) => return vec![Step::bad(Provider::Oidc, StepKind::Document, &error)],
        };
    let mut steps = vec![
        Step::good(Provider::Oidc, StepKind::Document),
        Step::of(Provider::Oidc, StepKind::Keys, discovered.check_keys().await),
    ];
    if let Some(name) = &settings.client_secret {
        steps.push(Step::of(Provider::Oidc, StepKind::Secret, (deps.secret_value)(name)));
    }
    steps
}
