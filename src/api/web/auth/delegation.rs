//! Delegated credentials: a client's token or session, sealed and valid for a few minutes, so that a program (Grafana)
//! can query on the client's behalf. The rights are looked up again on each use.

use super::Credential;
use crate::{AppState, error::Problem};
use axum::http::request::Parts;
use watchkeep_access::Identity;
use watchkeep_base::clock::now;
use watchkeep_base::redact::Secret;
use watchkeep_model::UnixMs;

/// Longer than any query takes, and than the clock skew between nodes.
const VALID_FOR_MS: u64 = 10 * 60_000;
/// The purpose label of the seal.
pub const PURPOSE: &str = "handed";

const TOKEN: &str = "token";
const SESSION: &str = "session";

/// Seals the request's credential as text that fits in a cookie.
///
/// # Errors
/// 401: the request has no token or session.
pub fn seal(state: &AppState, parts: &Parts) -> Result<String, Problem> {
    let (kind, secret) = match Credential::of(state, parts)? {
        Some(Credential::Token(secret)) => (TOKEN, secret),
        Some(Credential::Session(id)) => (SESSION, id),
        Some(Credential::Socket(_)) | None => return Err(Problem::sign_in("sign in first")),
    };
    let until = now().0 + VALID_FOR_MS;
    let plain = Secret::new(format!("{kind} {until} {}", secret.expose()));
    let sealed = state.deps()?.data_key.seal(PURPOSE, plain.expose().as_bytes());
    sealed.map_err(|error| Problem::internal(error.to_string()))
}

/// The identity behind a sealed credential, with its current rights.
///
/// # Errors
/// 401: the seal is invalid or expired, or the credential has ended.
pub fn open(state: &AppState, sealed: &str) -> Result<Identity, Problem> {
    let invalid = || Problem::sign_in("whoever this is asked for has to sign in again");
    let plain = state.deps()?.data_key.unseal(PURPOSE, sealed).map_err(|_| invalid())?;
    let text = std::str::from_utf8(plain.expose()).map_err(|_| invalid())?;
    let mut fields = text.splitn(3, ' ');
    let (Some(kind), Some(until), Some(secret)) = (fields.next(), fields.next(), fields.next())
    else {
        return Err(invalid());
    };
    if !until.parse().is_ok_and(|until| now() < UnixMs(until)) {
        return Err(invalid());
    }
    let secret = Secret::new(secret.to_owned());
    let proof = match kind {
        TOKEN => Credential::Token(secret),
        SESSION => Credential::Session(secret),
        _ => return Err(invalid()),
    };
    proof.verify(state)?.map(|holder| holder.identity).ok_or_else(invalid)
}
