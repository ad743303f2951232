//! The state of a sign-in while the browser is at the provider. It is kept in a cookie, sealed so that only the cluster
//! can read or forge it.

use super::OidcError;
use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};
use subtle::ConstantTimeEq as _;
use watchkeep_base::clock::now;
use watchkeep_base::unguessable;
use watchkeep_model::UnixMs;
use watchkeep_peer::data_key::{DataKey, KeyError};

const PURPOSE: &str = "oidc sign-in";
/// How long the user may stay on the provider's page.
pub const LIFETIME_MS: u64 = 10 * 60_000;
/// The longest path to return to, in bytes.
const MAX_NEXT: usize = 1024;

/// Why the cookie cannot be made.
#[derive(Debug, thiserror::Error)]
pub enum SealError {
    #[error(transparent)]
    Encode(#[from] serde_json::Error),
    #[error(transparent)]
    Key(#[from] KeyError),
}

/// A sign-in that has begun.
#[derive(Serialize, Deserialize)]
pub struct Pending {
    pub(super) state: String,
    pub(super) nonce: String,
    verifier: String,
    /// The path to return to after the sign-in.
    pub next: String,
    /// The redirect URI; it is sent again when the code is redeemed.
    pub(super) redirect: String,
    issuer: String,
    until: UnixMs,
}

impl Pending {
    /// `next` must be [`is_local`].
    pub fn new(issuer: &str, redirect: String, next: String) -> Self {
        Self {
            state: unguessable::text::<32>(),
            nonce: unguessable::text::<32>(),
            verifier: unguessable::text::<32>(),
            next,
            redirect,
            issuer: issuer.to_owned(),
            until: UnixMs(now().0 + LIFETIME_MS),
        }
    }

    /// The value of the cookie.
    pub fn seal(&self, key: &DataKey) -> Result<String, SealError> {
        Ok(key.seal(PURPOSE, &serde_json::to_vec(self)?)?)
    }

    /// Reads the cookie; `None` unless this cluster has sealed it.
    pub fn open(key: &DataKey, sealed: &str) -> Option<Self> {
        let plain = key.unseal(PURPOSE, sealed).ok()?;
        serde_json::from_slice(plain.expose()).ok()
    }

    pub(super) fn challenge(&self) -> String {
        URL_SAFE_NO_PAD.encode(Sha256::digest(self.verifier.as_bytes()))
    }

    pub(super) fn verifier(&self) -> &str {
        &self.verifier
    }

    /// Checks that a callback with this `state` belongs to this sign-in, and is in time.
    pub(super) fn check(&self, state: Option<&str>, issuer: &str) -> Result<(), OidcError> {
        let refused = |why: &str| Err(OidcError::Unfinished(why.to_owned()));
        if now() >= self.until {
            return refused("it took longer than ten minutes");
        }
        if self.issuer != issuer {
            return refused("the provider has been changed since");
        }
        let same = state.is_some_and(|state| state.as_bytes().ct_eq(self.state.as_bytes()).into());
        if same { Ok(()) } else { refused("the answer belongs to another sign-in") }
    }
}

/// Whether a path is safe to redirect to: it cannot lead to another site.
pub fn is_local(path: &str) -> bool {
    let mut bytes = path.bytes();
    bytes.next() == Some(b'/')
        && !matches!(bytes.next(), Some(b'/' | b'\\'))
        && path.len() <= MAX_NEXT
        && path.bytes().all(|byte| byte.is_ascii_graphic() && byte != b'\\')
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pending() -> Pending {
        Pending::new("https://id.example", "https://mon/cb".into(), "/targets".into())
    }

    #[test]
    fn only_the_clusters_key_opens_the_cookie() {
        let key = DataKey::mint().unwrap();
        let other = DataKey::mint().unwrap();
        let sealed = pending().seal(&key).unwrap();
        assert_eq!(Pending::open(&key, &sealed).unwrap().next, "/targets");
        assert!(Pending::open(&other, &sealed).is_none());
        let mut tampered = sealed.into_bytes();
        tampered[60] = if tampered[60] == b'A' { b'B' } else { b'A' };
        assert!(Pending::open(&key, std::str::from_utf8(&tampered).unwrap()).is_none());
    }

    #[test]
    fn a_callback_needs_its_state_in_time_and_the_same_provider() {
        let mut pending = pending();
        let state = pending.state.clone();
        assert!(pending.check(Some(&state), "https://id.example").is_ok());
        assert!(pending.check(Some(&state), "https://other.example").is_err());
        assert!(pending.check(Some("guess"), "https://id.example").is_err());
        assert!(pending.check(None, "https://id.example").is_err());
        pending.until = now();
        assert!(pending.check(Some(&state), "https://id.example").is_err());
    }

    #[test]
    fn only_local_paths_are_redirected_to() {
        for good in ["/", "/targets?q=a&b=%2F%2F", "/a//b", "/wk/alerts"] {
            assert!(is_local(good), "{good}");
        }
        let long = format!("/{}", "a".repeat(2000));
        for bad in [
            "",
            "targets",
            "//evil.example",
            "/\\evil.example",
            "\\/evil",
            "https://evil.example",
            "/a\\b",
            "/a\r\nSet-Cookie: x=y",
            "/\tx",
            "/ä",
            &long,
        ] {
            assert!(!is_local(bad), "{bad}");
        }
    }
}
