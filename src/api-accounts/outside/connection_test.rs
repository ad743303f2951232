//! Tests the providers in draft settings step by step, before anybody signs in with them. A secret is sent only to
//! where the declared settings send it anyway, so the history shows every server that ever got one.

use super::{ldap, oidc};
use serde::Serialize;
use watchkeep_access::external::Provider;
use watchkeep_model::spec::SignInSettings;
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
        steps.extend(oidc::connection_test::attempt(deps, settings).await);
    }
    if let Some(settings) = &settings.ldap {
        steps.extend(ldap::connection_test::attempt(deps, settings).await);
    }
    steps
}
