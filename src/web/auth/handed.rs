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
const PURPOSE: &str = "handed";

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
    let sealed = front.deps()?.key()?.seal(PURPOSE, plain.expose().as_bytes());
    sealed.map_err(|error| Problem::internal(error.to_string()))
}

/// Who showed it, with the rights that they have by now.
///
/// # Errors
/// 401: it is none of ours or too old, or counts no longer.
pub fn open(front: &AppState, sealed: &str) -> Result<Identity, Problem> {
    let over = || Problem::sign_in("whoever this is asked for has to sign in again");
    let plain = front.deps()?.key()?.unseal(PURPOSE, sealed).map_err(|_| over())?;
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::site::bare_site;
    use axum::http::{Request, StatusCode};
    use serde_json::Value;

    fn parts(header: &str, value: &str) -> Parts {
        Request::get("/").header(header, value).body(()).unwrap().into_parts().0
    }

    #[tokio::test]
    async fn what_was_handed_on_ends_with_the_session() {
        let site = bare_site().await;
        let cookie = site.cookie("vera").await;
        let sealed = seal(&site.front, &parts("cookie", &cookie)).unwrap();
        assert!(!sealed.contains(cookie.split('=').nth(1).unwrap()));
        assert_eq!(open(&site.front, &sealed).unwrap().actor, "vera");
        let signed_out = site.call(&cookie, "DELETE", "/api/v1/session", Value::Null).await;
        assert!(signed_out.status.is_success());
        let over = open(&site.front, &sealed).unwrap_err();
        assert_eq!(over.status, StatusCode::UNAUTHORIZED);
    }

    #[tokio::test]
    async fn nobody_makes_one_but_us() {
        let site = bare_site().await;
        assert!(seal(&site.front, &parts("accept", "*/*")).is_err(), "nothing is shown");
        let key = site.front.deps().unwrap().key().unwrap();
        let cookie = site.cookie("vera").await;
        let id = cookie.split('=').nth(1).unwrap();
        let of = |purpose: &str, until: u64| {
            key.seal(purpose, format!("session {until} {id}").as_bytes()).unwrap()
        };
        let soon = now().0 + 60_000;
        assert!(open(&site.front, &of(PURPOSE, soon)).is_ok());
        for bad in [of("device", soon), of(PURPOSE, now().0 - 1), id.to_owned(), String::new()] {
            assert!(open(&site.front, &bad).is_err(), "{bad}");
        }
    }
}
