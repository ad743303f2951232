//! Tests the providers in draft settings step by step, before anybody signs in with them. A secret is sent only to
//! where the declared settings send it anyway, so the history shows every server that ever got one.

use super::ldap;
use serde::Serialize;
use watchkeep_access::external::Provider;
use watchkeep_model::spec::{OidcSettings, SignInSettings};
use watchkeep_egress::outgoing::Guard;
use watchkeep_web::deps::Deps;

/// A step of the test.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, utoipa::ToSchema)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Tried {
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
    step: Tried,
    went: Went,
    /// Why it failed; holds no secret.
    why: String,
}

impl Step {
    fn of<T>(provider: Provider, step: Tried, result: Result<T, impl ToString>) -> Self {
        match result {
            Ok(_) => Self::good(provider, step),
            Err(error) => Self::bad(provider, step, &error),
        }
    }

    pub(super) const fn good(provider: Provider, step: Tried) -> Self {
        Self { provider, step, went: Went::Good, why: String::new() }
    }

    pub(super) fn bad(provider: Provider, step: Tried, why: &impl ToString) -> Self {
        Self { provider, step, went: Went::Bad, why: why.to_string() }
    }

    pub(super) const fn later(provider: Provider, step: Tried) -> Self {
        Self { provider, step, went: Went::Later, why: String::new() }
    }
}

/// Tries every provider that `settings` name.
pub(crate) async fn attempt(deps: &Deps, settings: &SignInSettings) -> Vec<Step> {
    let mut steps = Vec::new();
    if let Some(settings) = &settings.oidc {
        steps.extend(test_oidc(deps, settings).await);
    }
    if let Some(settings) = &settings.ldap {
        steps.extend(ldap::connection_test::attempt(deps, settings).await);
    }
    steps
}

async fn test_oidc(deps: &Deps, settings: &OidcSettings) -> Vec<Step> {
    let guard = Guard::of(&deps.unconfined_state());
    let discovered = match watchkeep_oidc::connection_test::discover(settings, guard, &deps.lookup).await {
        Ok(discovered) => discovered,
        Err(error) => return vec![Step::bad(Provider::Oidc, Tried::Document, &error)],
    };
    let mut steps = vec![
        Step::good(Provider::Oidc, Tried::Document),
        Step::of(Provider::Oidc, Tried::Keys, discovered.check_keys().await),
    ];
    if let Some(name) = &settings.client_secret {
        steps.push(Step::of(Provider::Oidc, Tried::Secret, (deps.secret_value)(name)));
    }
    steps
}
