//! What somebody showed, in the hands of a program that asks in their name: sealed, and good for a while.
//! It is looked at anew with each use, so that their rights are those of that moment.

use super::Proof;
use crate::{AppState, error::Problem};
use axum::http::request::Parts;
use watchkeep_access::Identity;
use watchkeep_base::clock::now;
use watchkeep_base::redact::Secret;
use watchkeep_model::UnixMs;

/// Longer than any query takes, and than clocks of nodes differ.
const GOOD_FOR_MS: u64 = 10 * 60_000;
/// What it is sealed for.
pub const PURPOSE: &str = "handed";

const TOKEN: &str = "token";
const SESSION: &str = "session";

/// What a request shows, as text that a cookie can carry.
///
/// # Errors
/// 401: it shows nothing that can be handed on.
pub fn seal(front: &AppState, parts: &Parts) -> Result<String, Problem> {
    let (kind, secret) = match Proof::of(front, parts)? {
        Some(Proof::Token(secret)) => (TOKEN, secret),
        Some(Proof::Session(id)) => (SESSION, id),
        Some(Proof::Socket(_)) | None => return Err(Problem::sign_in("sign in first")),
    };
    let until = now().0 + GOOD_FOR_MS;
    let plain = Secret::new(format!("{kind} {until} {}", secret.expose()));
    let sealed = front.deps()?.data_key.seal(PURPOSE, plain.expose().as_bytes());
    sealed.map_err(|error| Problem::internal(error.to_string()))
}

/// Who showed it, with the rights that they have by now.
///
/// # Errors
/// 401: it is none of ours or too old, or counts no longer.
pub fn open(front: &AppState, sealed: &str) -> Result<Identity, Problem> {
    let over = || Problem::sign_in("whoever this is asked for has to sign in again");
    let plain = front.deps()?.data_key.unseal(PURPOSE, sealed).map_err(|_| over())?;
    let text = std::str::from_utf8(plain.expose()).map_err(|_| over())?;
    let mut words = text.splitn(3, ' ');
    let (Some(kind), Some(until), Some(secret)) = (words.next(), words.next(), words.next()) else {
        return Err(over());
    };
    if !until.parse().is_ok_and(|until| now() < UnixMs(until)) {
        return Err(over());
    }
    let secret = Secret::new(secret.to_owned());
    let proof = match kind {
        TOKEN => Proof::Token(secret),
        SESSION => Proof::Session(secret),
        _ => return Err(over()),
    };
    proof.holder(front)?.map(|holder| holder.identity).ok_or_else(over)
}
