//! HTTP basic authentication: the header that a client sends, and the password hash that a server checks it against.
//! Neither reveals the password when it is logged.

use super::redact::Secret;
use data_encoding::BASE64;
use http::HeaderValue;
use sha2::{Digest as _, Sha256};
use zeroize::Zeroizing;

/// bcrypt's lowest cost. A slow hash protects passwords that people choose. Ours are random and cannot
/// be guessed, and the server has to hash them again whenever its cache misses.
const COST: u32 = 4;

/// The value of `Authorization`, marked as sensitive: its `Debug` does not show it. `None` where
/// the password has bytes that no header may have.
#[must_use]
pub fn header(user: &str, password: &Secret<String>) -> Option<HeaderValue> {
    let credentials = Zeroizing::new(format!("{user}:{}", password.expose()));
    let text = Zeroizing::new(format!("Basic {}", BASE64.encode(credentials.as_bytes())));
    let mut value = HeaderValue::from_str(&text).ok()?;
    value.set_sensitive(true);
    Some(value)
}

/// The `Authorization` header for a server that takes the password as a bearer token.
#[must_use]
pub fn token(password: &Secret<String>) -> Option<HeaderValue> {
    let text = Zeroizing::new(format!("Bearer {}", password.expose()));
    let mut value = HeaderValue::from_str(&text).ok()?;
    value.set_sensitive(true);
    Some(value)
}

/// A deterministic bcrypt hash of a random password, so that files which contain it do not change from
/// start to start. `None` if the password is longer than 72 bytes.
#[must_use]
pub fn hash(password: &Secret<String>) -> Option<String> {
    let mut digest = Sha256::new_with_prefix(b"salt of ");
    digest.update(password.expose());
    let digest: [u8; 32] = digest.finalize().into();
    let salt = *digest.first_chunk()?;
    let hashed = bcrypt::non_truncating_hash_with_salt(password.expose(), COST, salt).ok()?;
    Some(hashed.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn password() -> Secret<String> {
        Secret::new("open sesame".to_owned())
    }

    #[test]
    fn headers_have_the_standard_format_and_are_hidden_from_debug_output() {
        let value = header("aladdin", &password()).unwrap();
        assert_eq!(value, "Basic YWxhZGRpbjpvcGVuIHNlc2FtZQ==");
        assert_eq!(format!("{value:?}"), "Sensitive");
        let token = token(&password()).unwrap();
        assert_eq!((token.as_bytes(), token.is_sensitive()), (&b"Bearer open sesame"[..], true));
    }

    #[test]
    fn the_hash_is_deterministic_and_verifies_only_its_password() {
        let hashed = hash(&password()).unwrap();
        assert_eq!(Some(&hashed), hash(&password()).as_ref());
        assert!(hashed.starts_with("$2b$04$"), "{hashed}");
        assert!(bcrypt::verify("open sesame", &hashed).unwrap());
        assert!(!bcrypt::verify("open sesam", &hashed).unwrap());
        assert_eq!(hash(&Secret::new("x".repeat(80))), None);
    }
}
