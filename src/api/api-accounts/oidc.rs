//! `GET /api/v1/session/oidc` and its callback: sends the browser to the OpenID provider and takes it back. Both always
//! respond with a redirect; the sign-in page shows any error.

use super::{
    session::{add_cookies, set_cookie, set_named_cookie},
    sign_in::signed_in,
};
use axum::{
    extract::{Extension, State},
    http::{HeaderMap, HeaderValue, StatusCode, Uri, header},
    response::{IntoResponse as _, Response},
};
use serde::Deserialize;
use std::sync::Arc;
use watchkeep_access::{Origin, Policy, external, session};
use watchkeep_model::audit::{Note, Verb};
use watchkeep_oidc::{self as oidc, Oidc, OidcError, Pending};
use watchkeep_web::{
    AppState,
    auth::cookie,
    deps::Deps,
    error::Problem,
    extract::{Query, ScopedDeps},
    own_url::own_url,
    proxies::Scheme,
    router::GuardedRouter,
    routes,
};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Open, routes!(begin_oidc)).add(Policy::Open, routes!(finish_oidc))
}

/// The path to return to after the sign-in.
#[derive(Deserialize)]
pub(crate) struct StartQuery {
    #[serde(default)]
    next: Option<String>,
}

/// Sign in at the declared OpenID provider.
#[utoipa::path(get, path = "/api/v1/session/oidc", tag = "session",
    params(("next" = Option<String>, Query, description = "Path of the portal to go on with")),
    responses((status = 303, description = "To the provider, or to the sign-in page with `refused=WK-…`")))]
async fn begin_oidc(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    Query(query): Query<StartQuery>,
    scheme: Option<Extension<Scheme>>,
    uri: Uri,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let scheme = scheme.map(|Extension(scheme)| scheme);
    let base = state.settings().base_path.as_str();
    let next = query.next.filter(|next| oidc::is_local(next)).unwrap_or_else(|| base.to_owned());
    let begun = async {
        let oidc = client(&state, &deps).await?;
        let redirect = callback(&state, &deps, scheme, &uri, &headers)?;
        let pending = Pending::new(oidc.issuer(), redirect, next);
        Ok((oidc.begin(&pending)?, pending))
    };
    let (to, pending) = match begun.await {
        Ok(begun) => begun,
        Err(error) => return Ok(refused(&state, &error)),
    };
    let sealed =
        pending.seal(&deps.data_key).map_err(|error| Problem::internal(error.to_string()))?;
    let name = state.settings().oidc_cookie_name();
    let cookie = set_named_cookie(&state, name, &sealed, oidc::LIFETIME_MS / 1000);
    Ok((cookie, see_other(&to)?).into_response())
}

/// The provider's callback: opens the session.
#[utoipa::path(get, path = "/api/v1/session/oidc/callback", tag = "session",
    params(("code" = Option<String>, Query, description = "Of the provider"),
           ("state" = Option<String>, Query, description = "Of the sign-in that was begun"),
           ("iss" = Option<String>, Query, description = "The provider"),
           ("error" = Option<String>, Query, description = "Why the provider refused")),
    responses((status = 303, description = "To the page that was asked for, with the session cookie, or to the sign-in page with `refused=WK-…`")))]
async fn finish_oidc(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    Extension(origin): Extension<Arc<Origin>>,
    query: Result<Query<oidc::CallbackQuery>, Problem>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let key = deps.data_key.clone();
    let sealed = cookie(&headers, state.settings().oidc_cookie_name());
    let pending = sealed.and_then(|sealed| Pending::open(&key, sealed));
    let finished = async {
        let unfinished = |why: &str| OidcError::Unfinished(why.to_owned());
        let pending = pending.ok_or_else(|| unfinished("this browser began none"))?;
        let Query(query) = query.map_err(|problem| unfinished(&problem.detail))?;
        let oidc = client(&state, &deps).await?;
        let person = oidc.finish(&pending, &query).await?;
        Ok((person, pending.next))
    };
    let (person, next) = match finished.await {
        Ok(finished) => finished,
        Err(error) => {
            // Anybody can call this without having begun a sign-in, so that is not audited.
            if !matches!(error, OidcError::Unfinished(_)) {
                let note = origin.note("", Verb::SignIn);
                state.refusals().add(note, code(&error), "GET /api/v1/session/oidc/callback");
            }
            return Ok(refused(&state, &error));
        }
    };
    let actor = person.actor();
    let proof = person.audit_text();
    crate::own_contact::record_sign_in(&deps, &person, &origin).await;
    let (id, open) = session::open_external(Arc::new(person), &origin);
    let note = Note { why: proof.clone(), ..signed_in(&origin, &actor, &id) };
    deps.write(&actor, "signed in", Vec::new(), vec![open, (&note).into()]).await?;
    tracing::info!(actor, proof, "signed in by the OpenID provider");
    let lifetime_ms = session::lifetime_ms(&deps.unconfined_state(), true);
    let cookies = set_cookie(&state, &id, lifetime_ms / 1000);
    let mut response = (clear_pending(&state), see_other(&next)?).into_response();
    add_cookies(response.headers_mut(), &cookies);
    Ok(response)
}

async fn client(state: &AppState, deps: &Deps) -> Result<Oidc, OidcError> {
    let cache = state.cache::<oidc::Cache>();
    Oidc::new(&deps.unconfined_state(), &deps.lookup, &deps.secret_value, &cache).await
}

/// Clears the cookie of the pending sign-in.
fn clear_pending(state: &AppState) -> HeaderMap {
    set_named_cookie(state, state.settings().oidc_cookie_name(), "", 0)
}

/// The redirect URI: the configured public URL, else the portal as the browser addresses it.
fn callback(
    state: &AppState,
    deps: &Deps,
    scheme: Option<Scheme>,
    uri: &Uri,
    headers: &HeaderMap,
) -> Result<String, OidcError> {
    const PATH: &str = "api/v1/session/oidc/callback";
    let settings = external::settings(&deps.unconfined_state()).clone();
    if let Some(url) = settings.oidc.and_then(|oidc| oidc.public_url) {
        return Ok(format!("{}/{PATH}", url.trim_end_matches('/')));
    }
    let own = own_url(state, scheme, uri, headers);
    let own = own.ok_or_else(|| OidcError::Unfinished("the request names no host".into()))?;
    Ok(format!("{own}{PATH}"))
}

const fn code(error: &OidcError) -> &'static str {
    match error {
        OidcError::Unmapped { .. } => "WK-2027",
        OidcError::Unfinished(_) => "WK-2029",
        _ => "WK-2028",
    }
}

/// Redirects to the sign-in page with the error's code. The details go to the log.
fn refused(state: &AppState, error: &OidcError) -> Response {
    let code = code(error);
    // Anybody can call this without having begun a sign-in, which must not fill the log.
    if matches!(error, OidcError::Unfinished(_)) {
        tracing::debug!(code, %error, "sign-in by the OpenID provider not finished");
    } else {
        tracing::warn!(code, %error, "sign-in by the OpenID provider refused");
    }
    let page = format!("{}?refused={code}", state.settings().base_path);
    match see_other(&page) {
        Ok(page) => (clear_pending(state), page).into_response(),
        Err(problem) => problem.into_response(),
    }
}

fn see_other(to: &str) -> Result<Response, Problem> {
    let to = HeaderValue::from_str(to).map_err(|error| Problem::internal(error.to_string()))?;
    Ok((StatusCode::SEE_OTHER, [(header::LOCATION, to)]).into_response())
}
