//! `/api/v1/session/totp`: one's own second factor, and its removal by an admin.

use super::users::verify_current_password;
use axum::{
    extract::{Request, State},
    http::{StatusCode, request::Parts},
};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use watchkeep_access::{
    Identity, Policy, Via, account_data::Owner, second_factor, throttle, totp::TotpSecret,
};
use watchkeep_base::clock::now;
use watchkeep_model::{Kind, audit::Verb, spec::RoleName};
use watchkeep_store::{
    WriteError,
    command::{Change, Precondition},
};
use watchkeep_web::{
    deps::Deps,
    error::Problem,
    extract::{Path, ScopedDeps, media_type, parse_name, secret_object, unsupported},
    router::GuardedRouter,
    routes,
};

/// The key in the account's data under which a new secret waits for its first code.
const DATA_KEY: &str = "totp";
const PENDING_LIFETIME_MS: u64 = 10 * 60_000;

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router
        .add(
            Policy::SignedIn,
            routes!(show_second_factor, begin_second_factor, confirm_second_factor),
        )
        .add(Policy::SignedIn, routes!(turn_off_second_factor))
        .add(Policy::Role(RoleName::Admin), routes!(reset_second_factor))
}

/// Whether a code is asked for at sign-in.
#[derive(Serialize, utoipa::ToSchema)]
pub(crate) struct SecondFactor {
    enabled: bool,
    /// RFC 3339; null = not enabled.
    since: Option<String>,
}

/// The password is required again, so that a session that was left open is not enough.
#[derive(Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct Password {
    password: String,
}

/// A secret for an authenticator app. It is not shown again.
#[derive(Serialize, utoipa::ToSchema)]
pub(crate) struct NewFactor {
    /// Base32, to type.
    secret: String,
    /// `otpauth://…`, to be shown as a QR code.
    uri: String,
}

/// A code that the app shows.
#[derive(Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct Code {
    code: String,
}

/// The password, and a code of the app.
#[derive(Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct PasswordAndCode {
    password: String,
    code: String,
}

/// Whether one's own account has a second factor.
#[utoipa::path(get, path = "/api/v1/session/totp", tag = "session",
    responses((status = 200, description = "Whether it has", body = SecondFactor)))]
async fn show_second_factor(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
) -> Result<axum::Json<SecondFactor>, Problem> {
    let second = second_factor::SecondFactor::of(
        &deps.store,
        &deps.data_key,
        &deps.unconfined_state(),
        &identity.actor,
    )?;
    let since = second.map(|second| second.since().to_string());
    Ok(axum::Json(SecondFactor { enabled: since.is_some(), since }))
}

/// Start the setup: returns a new secret, which takes effect if one of its codes is confirmed within ten minutes.
#[utoipa::path(post, path = "/api/v1/session/totp", tag = "session", request_body = Password,
    responses((status = 201, description = "The secret", body = NewFactor)))]
async fn begin_second_factor(
    State(state): State<watchkeep_web::AppState>,
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    request: Request,
) -> Result<(StatusCode, axum::Json<NewFactor>), Problem> {
    let (parts, form) = read::<Password>(request).await?;
    let owner = account(&deps, &identity)?;
    let user = identity.actor.as_str();
    verify_current_password(&deps, user, Some(form.password), &parts).await?;
    let declared = deps.unconfined_state();
    if second_factor::SecondFactor::of(&deps.store, &deps.data_key, &declared, user)?.is_some() {
        return Err(already_enabled());
    }
    let totp_secret = TotpSecret::generate();
    let sealed = deps.data_key.seal(&purpose(user), totp_secret.bytes());
    let sealed = sealed.map_err(|error| Problem::internal(error.to_string()))?;
    let put = owner.put(DATA_KEY, sealed, Some(PENDING_LIFETIME_MS));
    deps.write(user, "second factor begun", Vec::new(), vec![put]).await?;
    let site = Some(declared.settings().site.clone()).filter(|site| !site.is_empty());
    let uri =
        totp_secret.uri(&site.unwrap_or_else(|| state.settings().brand.name.to_string()), user);
    let secret = totp_secret.to_base32().expose().clone();
    let uri = uri.expose().clone();
    Ok((StatusCode::CREATED, axum::Json(NewFactor { secret, uri })))
}

/// Confirm: from now on sign-in asks for a code.
#[utoipa::path(put, path = "/api/v1/session/totp", tag = "session", request_body = Code,
    responses((status = 204, description = "It counts")))]
async fn confirm_second_factor(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    request: Request,
) -> Result<StatusCode, Problem> {
    let (_, form) = read::<Code>(request).await?;
    let owner = account(&deps, &identity)?;
    let user = identity.actor.as_str();
    let attempt = throttle::count_code(&deps.store, user).await?;
    let state = deps.unconfined_state();
    if second_factor::SecondFactor::of(&deps.store, &deps.data_key, &state, user)?.is_some() {
        return Err(already_enabled());
    }
    let pending = owner.read::<String>(&deps.store, DATA_KEY)?;
    let pending = pending.ok_or_else(|| Problem::missing("pending second factor; start again"))?;
    let key = deps.data_key.clone();
    let plain = key.unseal(&purpose(user), &pending.value);
    let totp_secret =
        TotpSecret::from_bytes(plain.map_err(|error| Problem::internal(error.to_string()))?);
    let Some(last) = totp_secret.step_of(&form.code, now(), None) else { return Err(wrong_code()) };
    let created = state.get(Kind::User, user).map(|user| user.created);
    let created = created.ok_or_else(|| Problem::missing(format!("user {user}")))?;
    let (unchanged, add) =
        second_factor::SecondFactor::add(&deps.store, &key, user, created, &totp_secret, last)?;
    let changes = vec![add, owner.delete(DATA_KEY), attempt.reset()];
    write(&deps, &identity, Verb::FactorSet, unchanged, changes).await
}

/// Turn one's own second factor off.
#[utoipa::path(post, path = "/api/v1/session/totp/off", tag = "session",
    request_body = PasswordAndCode, responses((status = 204, description = "Off")))]
async fn turn_off_second_factor(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    request: Request,
) -> Result<StatusCode, Problem> {
    let (parts, form) = read::<PasswordAndCode>(request).await?;
    account(&deps, &identity)?;
    let user = identity.actor.as_str();
    verify_current_password(&deps, user, Some(form.password), &parts).await?;
    let attempt = throttle::count_code(&deps.store, user).await?;
    let second = second_factor::SecondFactor::of(
        &deps.store,
        &deps.data_key,
        &deps.unconfined_state(),
        user,
    )?;
    let second = second.ok_or_else(|| Problem::missing("second factor of this account"))?;
    if second.take(&form.code).is_none() {
        return Err(wrong_code());
    }
    let (unchanged, remove) = second.remove();
    let changes = vec![remove, attempt.reset()];
    write(&deps, &identity, Verb::FactorRemove, unchanged, changes).await
}

/// Remove an account's second factor, for example when its device is lost.
#[utoipa::path(delete, path = "/api/v1/users/{name}/totp", tag = "users",
    params(("name" = String, Path, description = "The account")),
    responses((status = 204, description = "Taken away, or there was none")))]
async fn reset_second_factor(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Path(name): Path<String>,
) -> Result<StatusCode, Problem> {
    parse_name(Kind::User, &name)?;
    if identity.via == Via::Session && identity.actor == name {
        // A session left open must not be enough.
        let detail = "one's own second factor is turned off with password and code: \
                      POST /api/v1/session/totp/off";
        return Err(Problem::forbidden(detail));
    }
    let state = deps.unconfined_state();
    if state.get(Kind::User, &name).is_none() {
        return Err(Problem::missing(format!("user {name}")));
    }
    let note = identity.note(Verb::FactorRemove).about(format!("user/{name}"));
    let changes = vec![second_factor::SecondFactor::removal(&name), (&note).into()];
    deps.write(&identity.actor, "second factor taken away", Vec::new(), changes).await?;
    tracing::info!(actor = identity.actor, name, "second factor of an account was taken away");
    Ok(StatusCode::NO_CONTENT)
}

/// Only a local account has a second factor, and manages it only in a session.
fn account(deps: &Deps, identity: &Identity) -> Result<Owner, Problem> {
    if identity.via != Via::Session || identity.external.is_some() {
        let detail = "a second factor belongs to an account of this site, signed in with a session";
        return Err(Problem::forbidden(detail));
    }
    Ok(Owner::require(&deps.unconfined_state(), identity)?)
}

async fn read<T: DeserializeOwned>(request: Request) -> Result<(Parts, T), Problem> {
    let (parts, body) = request.into_parts();
    let mime = media_type(&parts.headers);
    if mime != "application/json" {
        return Err(unsupported(&mime, "application/json"));
    }
    let bytes = axum::body::to_bytes(body, 64 * 1024).await;
    let bytes = bytes.map_err(|error| Problem::malformed(error.to_string()))?;
    Ok((parts, secret_object(&bytes)?))
}

async fn write(
    deps: &Deps,
    identity: &Identity,
    verb: Verb,
    unchanged: Precondition,
    mut changes: Vec<Change>,
) -> Result<StatusCode, Problem> {
    let user = identity.actor.as_str();
    changes.push((&identity.note(verb).about(format!("user/{user}"))).into());
    match deps.write(user, "second factor", vec![unchanged], changes).await {
        Ok(_) => Ok(StatusCode::NO_CONTENT),
        // A concurrent request has used or changed it.
        Err(WriteError::Precondition(_)) => Err(wrong_code()),
        Err(error) => Err(error.into()),
    }
}

fn purpose(user: &str) -> String {
    format!("totp waits/{user}")
}

fn already_enabled() -> Problem {
    let detail = "the account already has a second factor: turn it off first";
    Problem::new(StatusCode::CONFLICT, "WK-2008", detail)
}

/// 403, not 401: the session is still valid.
fn wrong_code() -> Problem {
    Problem {
        status: StatusCode::FORBIDDEN,
        ..Problem::code_needed("the code is wrong or was already used")
    }
}
