//! Password sign-in: a local account with its password and, if it has one, its second factor; else a user of the LDAP
//! directory.

use super::session::SignIn;
use axum::http::StatusCode;
use std::{
    net::IpAddr,
    sync::Arc,
    time::{Duration, Instant},
};
use watchkeep_access::{
    Identity, Origin, Via, account, device::KnownDevice, external, password,
    second_factor::SecondFactor, session, throttle,
};
use watchkeep_base::redact::Secret;
use watchkeep_ldap::{Directory, LdapError, LoginResult};
use watchkeep_model::{
    Kind,
    audit::{Note, Verb},
};
use watchkeep_scope::Access;
use watchkeep_store::{
    WriteError,
    command::{Change, Precondition, Space},
};
use watchkeep_web::{deps::Deps, error::Problem};

/// With a directory, refusals are delayed to a multiple of this.
const REFUSAL_STEP: Duration = Duration::from_secs(1);

/// Opens a session, and returns the identity and the id for the cookie. `from` is the source address, and the device
/// if the browser is known for this name.
///
/// # Errors
/// 401 for a wrong password or code, or a missing code; 403 if none of the user's groups has a role; 429 for too many
/// attempts.
pub(super) async fn open_session(
    deps: &Deps,
    form: SignIn,
    from: (IpAddr, Option<KnownDevice>),
    origin: &Origin,
) -> Result<(Identity, String), Problem> {
    let began = Instant::now();
    let result = authenticate_user(deps, form, from, origin).await;
    let refused = result.as_ref().err().is_some_and(|it| {
        [StatusCode::UNAUTHORIZED, StatusCode::SERVICE_UNAVAILABLE].contains(&it.status)
    });
    if refused && external::settings(&deps.unconfined_state()).ldap.is_some() {
        // The directory verifies the password only for names without a local account. The timing must not reveal which
        // names those are.
        let steps = 1 + began.elapsed().as_millis() / REFUSAL_STEP.as_millis();
        let steps = u32::try_from(steps).unwrap_or(u32::MAX);
        tokio::time::sleep_until((began + REFUSAL_STEP.saturating_mul(steps)).into()).await;
    }
    result
}

async fn authenticate_user(
    deps: &Deps,
    form: SignIn,
    (from, known): (IpAddr, Option<KnownDevice>),
    origin: &Origin,
) -> Result<(Identity, String), Problem> {
    let password = Secret::new(form.password);
    let attempt = throttle::count(&deps.store, &form.user.to_lowercase(), from, known).await?;
    // Read before the account, so that the session is invalid if the account is disabled meanwhile.
    let grounds = session::Grounds::of(&deps.store, &form.user)?;
    let stored = deps.store.row(Space::Credential, form.user.as_bytes())?;
    // `token/…` rows share this space. They are not valid names, so nobody can sign in as one.
    let stored = stored.filter(|_| form.user.parse::<watchkeep_model::Name>().is_ok());
    let revision = stored.as_ref().map(|(revision, _)| *revision);
    let grounds = grounds.filter(|grounds| Some(grounds.credential) == revision);
    let hash = stored.and_then(|(_, bytes)| String::from_utf8(bytes.into()).ok());
    let is_correct = password::verify(hash, password.clone()).await;
    let state = deps.unconfined_state();
    if state.get(Kind::User, &form.user).is_none() {
        return by_directory(deps, &form.user, &password, &attempt, origin).await;
    }
    let user = account(&state, &form.user);
    let (true, Some(user), Some(grounds)) = (is_correct, user, grounds) else {
        directory(deps).decoy_lookup(&form.user, &password).await.map_err(directory_unavailable)?;
        return Err(wrong_password());
    };
    let (unchanged, used) = second_factor(deps, &form.user, form.totp, &attempt).await?;
    let (id, open) = session::open(&form.user, grounds, origin);
    let note = signed_in(origin, &form.user, &id);
    let changes = used.into_iter().chain([attempt.reset_account(), open, (&note).into()]).collect();
    match deps.write(&form.user, "signed in", unchanged, changes).await {
        // A concurrent sign-in, on any node, has used the same code.
        Err(WriteError::Precondition(_)) => return Err(wrong_code()),
        written => written?,
    };
    attempt.refund_source(&deps.store).await;
    let access = Access::of_user(&deps.unconfined_state(), &user);
    Ok((Identity::new(form.user, access, Via::Session), id))
}

/// Signs in a name without a local account against the directory, if one is declared.
async fn by_directory(
    deps: &Deps,
    user: &str,
    password: &Secret<String>,
    attempt: &throttle::SignInAttempt,
    origin: &Origin,
) -> Result<(Identity, String), Problem> {
    let person = match directory(deps).authenticate(user, password).await {
        Ok(LoginResult::Accepted(person)) => Arc::from(person),
        Ok(LoginResult::Rejected) => return Err(wrong_password()),
        Ok(LoginResult::Unmapped) => {
            let detail = "the directory knows you, but none of your groups has a role here";
            return Err(Problem::new(StatusCode::FORBIDDEN, "WK-2027", detail));
        }
        Err(error) => return Err(directory_unavailable(error)),
    };
    let (id, open) = session::open_external(Arc::clone(&person), origin);
    let actor = person.actor();
    let note = Note { why: person.audit_text(), ..signed_in(origin, &actor, &id) };
    let changes = vec![attempt.reset_account(), open, (&note).into()];
    deps.write(&actor, "signed in", Vec::new(), changes).await?;
    attempt.refund_source(&deps.store).await;
    crate::own_contact::record_sign_in(deps, &person, origin).await;
    let access = person.access(&deps.unconfined_state()).ok_or_else(wrong_password)?;
    Ok((Identity::new(actor, access, Via::Session).with_external(Some(person)), id))
}

pub(super) fn directory(deps: &Deps) -> Directory {
    Directory {
        state: deps.unconfined_state(),
        lookup: deps.lookup.clone(),
        secret_value: deps.secret_value.clone(),
    }
}

/// The audit note for a new session.
pub(super) fn signed_in(origin: &Origin, actor: &str, id: &str) -> Note {
    origin.note(actor, Verb::SignIn).about(format!("session/{}", session::handle(id)))
}

/// The same error for every name, so that it does not reveal which have a local account.
fn directory_unavailable(error: LdapError) -> Problem {
    tracing::warn!(%error, "the directory could not be reached");
    let detail = "wrong username or password for an account of this site, and the directory could \
                  not be reached; accounts of this site can still sign in";
    Problem::new(StatusCode::SERVICE_UNAVAILABLE, "WK-2028", detail).retry(5)
}

fn wrong_password() -> Problem {
    let detail = "wrong username or password";
    Problem::new(StatusCode::UNAUTHORIZED, "WK-2021", detail)
}

/// If the account has a second factor: verifies the code, and returns the preconditions and changes that use it up.
async fn second_factor(
    deps: &Deps,
    user: &str,
    code: Option<String>,
    attempt: &throttle::SignInAttempt,
) -> Result<(Vec<Precondition>, Vec<Change>), Problem> {
    let Some(second) =
        SecondFactor::of(&deps.store, &deps.data_key, &deps.unconfined_state(), user)?
    else {
        return Ok(Default::default());
    };
    let Some(code) = code.filter(|code| !code.is_empty()) else {
        // The password was right, so this attempt does not count against it. Codes are throttled separately.
        deps.write(user, "code asked for", Vec::new(), vec![attempt.reset_account()]).await?;
        attempt.refund_source(&deps.store).await;
        return Err(Problem::code_needed("the account requires the code of its second factor"));
    };
    let attempt = throttle::count_code(&deps.store, user).await?;
    let (unchanged, used) = second.take(&code).ok_or_else(wrong_code)?;
    Ok((vec![unchanged], vec![used, attempt.reset()]))
}

fn wrong_code() -> Problem {
    Problem::code_needed("the code is wrong or was already used")
}
