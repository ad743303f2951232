//! `POST /api/v1/sign-in/check`: tests the providers in draft settings.

use crate::outside::connection_test::{self, Step};
use serde::Serialize;
use watchkeep_access::Policy;
use watchkeep_model::spec::{RoleName, SignInSettings};
use watchkeep_web::{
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
    Ok(axum::Json(SignInChecked { steps: connection_test::attempt(&deps, &settings).await }))
}
