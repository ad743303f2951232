//! `POST /api/v1/users/NAME/password`: set a password, one's own or as admin.

use crate::{session, sign_in::signed_in};
use axum::{
    body::Bytes,
    extract::{Request, State},
    http::{StatusCode, request::Parts},
    response::{IntoResponse as _, Response},
};
use serde::{Deserialize, Serialize};
use watchkeep_access::{
    self as access, Identity, Policy, Via, password, session::Grounds, throttle,
};
use watchkeep_base::{redact::Secret, unguessable};
use watchkeep_model::{Kind, Revision, audit::Verb, resource::Key, spec::RoleName};
use watchkeep_protocol::problem::ProblemItem;
use watchkeep_store::{
    WriteError,
    command::{Change, Precondition, Space},
};
use watchkeep_web::{
    AppState,
    deps::Deps,
    error::Problem,
    extract::{Path, ScopedDeps, parse_name, secret_object},
    router::GuardedRouter,
    routes,
};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::SignedIn, routes!(set_password))
}

/// The new password.
#[derive(Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct SetPassword {
    /// 10 to 1024 characters, not based on the user's name, and not a common password. None = a random one is generated
    /// and shown once.
    #[serde(default)]
    password: Option<String>,
    /// The current password; needed for one's own.
    #[serde(default)]
    current: Option<String>,
}

/// A generated password.
#[derive(Serialize, Deserialize, utoipa::ToSchema)]
pub struct MadePassword {
    /// The account.
    pub user: String,
    /// It is not shown again.
    pub password: String,
}

/// Set a password. All sessions of the account end; one's own goes on with a new cookie.
#[utoipa::path(post, path = "/api/v1/users/{name}/password", tag = "users",
    params(("name" = String, Path, description = "The account")), request_body = SetPassword,
    responses((status = 200, description = "A random one was made", body = MadePassword),
              (status = 204, description = "Set")))]
async fn set_password(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Path(name): Path<String>,
    request: Request,
) -> Result<Response, Problem> {
    let (parts, body) = request.into_parts();
    let own = identity.via == Via::Session && identity.actor == name;
    // Read first, so that the new session is invalid if the account is disabled meanwhile.
    let before = Grounds::of(&deps.store, &name)?;
    if !own {
        identity.must_be(RoleName::Admin, "setting somebody else's password")?;
    }
    let form: SetPassword = read(&parts, body).await?;
    let user = parse_name(Kind::User, &name)?;
    if own {
        verify_current_password(&deps, &name, form.current, &parts).await?;
    }
    let generated = form.password.is_none().then(random_password);
    let new = form.password.map(Secret::new).or_else(|| generated.clone()).unwrap_or_default();
    let hash = checked_hash(&name, new).await?;
    let exists = Precondition::Exists(Key { kind: Kind::User, name: user });
    let change = Change::PutRow(Space::Credential, name.clone().into(), hash.into());
    let note = identity.note(Verb::PasswordSet).about(format!("user/{name}"));
    let changes = vec![change, (&note).into()];
    let written = deps.write(&identity.actor, "password set", vec![exists], changes).await;
    let written = written.map_err(|error| match error {
        WriteError::Precondition(_) => Problem::missing(format!("user {name}")),
        other => other.into(),
    })?;
    let response = match generated {
        Some(generated) => {
            let generated =
                MadePassword { user: name.clone(), password: generated.expose().clone() };
            axum::Json(generated).into_response()
        }
        None => StatusCode::NO_CONTENT.into_response(),
    };
    if !own {
        return Ok(response);
    }
    let disabled = before.and_then(|before| before.disabled);
    let grounds = Grounds { credential: Revision(written.index), disabled };
    renew(&state, &deps, &identity, grounds, response).await
}

async fn read(parts: &Parts, body: axum::body::Body) -> Result<SetPassword, Problem> {
    let mime = watchkeep_web::extract::media_type(&parts.headers);
    if mime != "application/json" {
        return Err(watchkeep_web::extract::unsupported(&mime, "application/json"));
    }
    let bytes: Bytes = axum::body::to_bytes(body, 64 * 1024)
        .await
        .map_err(|error| Problem::malformed(error.to_string()))?;
    secret_object(&bytes)
}

/// Verifies the user's current password, so that a session that was left open is not enough.
pub(crate) async fn verify_current_password(
    deps: &Deps,
    name: &str,
    current: Option<String>,
    parts: &Parts,
) -> Result<(), Problem> {
    let known = session::known_browser(deps, &parts.headers, name)?;
    let from = session::source(&parts.extensions);
    let attempt = throttle::count(&deps.store, name, from, known).await?;
    let stored = deps.store.row(Space::Credential, name.as_bytes())?;
    let hash = stored.and_then(|(_, bytes)| String::from_utf8(bytes.into()).ok());
    if !password::verify(hash, Secret::new(current.unwrap_or_default())).await {
        let detail = "`current` is not the current password";
        return Err(Problem::new(StatusCode::FORBIDDEN, "WK-2021", detail));
    }
    deps.write(name, "password proven", Vec::new(), vec![attempt.reset_account()]).await?;
    attempt.refund_source(&deps.store).await;
    Ok(())
}

async fn checked_hash(user: &str, password: Secret<String>) -> Result<String, Problem> {
    password::check_strength(user, &password).map_err(|weak| {
        let item = ProblemItem::new("password", "WK-2025", weak.to_string());
        let problem = Problem::new(StatusCode::UNPROCESSABLE_ENTITY, "WK-2025", weak.to_string());
        Problem { errors: vec![item], ..problem }
    })?;
    password::hash_off_thread(password).await.map_err(|error| Problem::internal(error.to_string()))
}

/// Opens a new session for a user who has just changed their own password.
async fn renew(
    state: &AppState,
    deps: &Deps,
    identity: &Identity,
    grounds: Grounds,
    mut response: Response,
) -> Result<Response, Problem> {
    let name = &identity.actor;
    let (id, open) = access::session::open(name, grounds, &identity.origin);
    let note = signed_in(&identity.origin, name, &id);
    deps.write(name, "signed in", Vec::new(), vec![open, (&note).into()]).await?;
    let mut cookies = session::set_cookie(state, &id, access::session::LIFETIME_MS / 1000);
    session::remember_browser(state, deps, name, &mut cookies)?;
    session::add_cookies(response.headers_mut(), &cookies);
    Ok(response)
}

/// A random password that is easy to copy: 120 bits.
#[must_use]
pub(crate) fn random_password() -> Secret<String> {
    Secret::new(unguessable::text::<15>())
}
