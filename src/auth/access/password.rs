//! Password hashes: argon2id with the crate's default cost (19 MiB, two passes).

use argon2::{
    Argon2, Params,
    password_hash::{PasswordHasher as _, PasswordVerifier as _, phc::PasswordHash},
};
use std::{collections::BTreeSet, sync::LazyLock};
use tokio::sync::Semaphore;
use watchkeep_base::redact::Secret;

/// Two at a time: each costs 19 MiB for some tens of milliseconds.
static HASHING_SLOTS: LazyLock<Semaphore> = LazyLock::new(|| Semaphore::new(2));

/// Matches no password and costs as much to check as a real one, so that unknown users take the
/// same time as known ones.
const DECOY_HASH: &str = "$argon2id$v=19$m=19456,t=2,p=1$bm9ib2R5LW5vYm9keQ\
                      $AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA";

/// The shortest password, in characters. The portal's page passes it to the forms.
pub const MIN_CHARS: usize = 10;
/// The longest password, so that hashing stays cheap.
const MAX_CHARS: usize = 1024;
/// Rules out passwords like `aaaaaaaaaa`.
const MIN_DISTINCT_CHARS: usize = 5;

/// The most common passwords of at least [`MIN_CHARS`] characters, one per line, in lower case.
const COMMON: &str = include_str!("common_passwords.txt");

/// Why a password is rejected.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum TooWeak {
    /// Shorter than ten characters, or longer than 1024.
    #[error("a password must have {MIN_CHARS} to {MAX_CHARS} characters")]
    Length,
    /// It is mostly the user's name.
    #[error("a password must not be made of the user's name")]
    Name,
    /// Few characters over and over.
    #[error("a password must have at least {MIN_DISTINCT_CHARS} different characters")]
    Repeated,
    /// It is in the list of common passwords.
    #[error("this password is too common")]
    Common,
}

/// Checks that a new password is strong enough.
pub fn check_strength(user: &str, password: &Secret<String>) -> Result<(), TooWeak> {
    let text = password.expose();
    let n_chars = text.chars().count();
    if !(MIN_CHARS..=MAX_CHARS).contains(&n_chars) {
        return Err(TooWeak::Length);
    }
    // Also a secret, so that it is wiped on drop.
    let lower = Secret::new(text.to_lowercase());
    let lower = lower.expose().trim();
    let name = user.to_lowercase();
    if is_mostly_name(&name, lower) {
        return Err(TooWeak::Name);
    }
    if text.chars().collect::<BTreeSet<char>>().len() < MIN_DISTINCT_CHARS {
        return Err(TooWeak::Repeated);
    }
    if COMMON.lines().any(|common| common == lower) {
        return Err(TooWeak::Common);
    }
    Ok(())
}

/// Whether the password is the user's name with little added, such as a year or an exclamation mark.
fn is_mostly_name(name: &str, lower: &str) -> bool {
    let is_short = |rest: &str| rest.chars().count() < MIN_CHARS / 2;
    let letters = |text: &str| text.chars().filter(|c| c.is_alphabetic()).collect::<String>();
    let bare = letters(name);
    let password = Secret::new(letters(lower));
    let password = password.expose();
    // A name of one or two letters would match almost anything.
    let contains_name = bare.chars().count() > 2 && password.contains(&bare);
    (!name.is_empty() && is_short(&lower.replace(name, "")))
        || (contains_name && is_short(&password.replace(&bare, "")))
}

/// Why a password was not hashed.
#[derive(Debug, thiserror::Error)]
pub enum HashError {
    /// The system is out of memory or randomness.
    #[error(transparent)]
    Argon2(#[from] argon2::password_hash::Error),
    /// The thread panicked, or the runtime is shutting down.
    #[error(transparent)]
    Thread(#[from] tokio::task::JoinError),
}

/// Hashes a password into a PHC string. Blocks for tens of milliseconds.
pub fn hash(password: &Secret<String>) -> Result<String, HashError> {
    let hash = Argon2::default().hash_password(password.expose().as_bytes())?;
    Ok(hash.to_string())
}

/// The most memory that a hash may require, in KiB, since every sign-in allocates it.
const MAX_HASH_KIB: u32 = 256 << 10;

/// Why a text cannot be used as a password hash.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum InvalidHash {
    /// Another algorithm, an incomplete hash, or the password itself.
    #[error("this is not an argon2id hash; `watchkeep user hash-password` makes one")]
    Malformed,
    /// It requires too much memory.
    #[error("this hash takes more than {} MiB of memory at every sign-in", MAX_HASH_KIB >> 10)]
    Costly,
}

/// Checks that a text is a hash like those from [`hash`]. The error does not repeat the text.
pub fn check_hash(text: &str) -> Result<(), InvalidHash> {
    let hash = PasswordHash::new(text).map_err(|_| InvalidHash::Malformed)?;
    let is_argon2id_with_salt = hash.algorithm.as_str() == "argon2id" && hash.salt.is_some();
    let params = Params::try_from(&hash).map_err(|_| InvalidHash::Malformed)?;
    if !is_argon2id_with_salt || hash.hash.is_none() {
        return Err(InvalidHash::Malformed);
    }
    if params.m_cost() > MAX_HASH_KIB { Err(InvalidHash::Costly) } else { Ok(()) }
}

/// [`hash`] on a thread for blocking work, a few at a time.
pub async fn hash_off_thread(password: Secret<String>) -> Result<String, HashError> {
    // This cannot fail, since the semaphore is never closed.
    let _permit = HASHING_SLOTS.acquire().await;
    tokio::task::spawn_blocking(move || hash(&password)).await?
}

/// Whether the password matches the stored hash. Takes as long when there is no hash.
pub async fn verify(stored: Option<String>, password: Secret<String>) -> bool {
    let Ok(_permit) = HASHING_SLOTS.acquire().await else { return false };
    let known = stored.is_some();
    let checked = tokio::task::spawn_blocking(move || {
        let text = stored.as_deref().unwrap_or(DECOY_HASH);
        PasswordHash::new(text).is_ok_and(|hash| {
            Argon2::default().verify_password(password.expose().as_bytes(), &hash).is_ok()
        })
    });
    checked.await.unwrap_or(false) && known
}

#[cfg(test)]
mod tests {
    use super::*;

    fn secret(text: &str) -> Secret<String> {
        Secret::new(text.into())
    }

    #[tokio::test]
    async fn only_the_right_password_passes() {
        let stored = hash(&secret("correct horse battery")).unwrap();
        assert!(verify(Some(stored.clone()), secret("correct horse battery")).await);
        assert!(!verify(Some(stored), secret("correct horse batterz")).await);
        assert!(!verify(None, secret("correct horse battery")).await);
    }

    #[test]
    fn only_a_complete_argon2id_hash_is_accepted() {
        assert_eq!(check_hash(&hash(&secret("correct horse battery")).unwrap()), Ok(()));
        for bad in [
            "",
            "correct horse battery",
            "$2b$04$4Qn6wXn1f0ZVgPtv7tJTeuAw8DbNR2xgqVHf8hYy3mJSkeF9t2p4i",
            "$argon2id$v=19$m=19456,t=2,p=1",
            "$argon2i$v=19$m=19456,t=2,p=1$bm9ib2R5LW5vYm9keQ$AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA",
        ] {
            assert_eq!(check_hash(bad), Err(InvalidHash::Malformed), "{bad}");
        }
        let costly = DECOY_HASH.replace("m=19456", "m=4194304");
        assert_eq!(check_hash(&costly), Err(InvalidHash::Costly));
    }

    #[test]
    fn the_decoy_costs_as_much_as_a_real_hash() {
        let real = hash(&secret("correct horse battery")).unwrap();
        let real = PasswordHash::new(&real).unwrap();
        let decoy = PasswordHash::new(DECOY_HASH).unwrap();
        assert_eq!(real.params, decoy.params);
        assert_eq!(real.algorithm, decoy.algorithm);
        assert_eq!(real.hash.unwrap().len(), decoy.hash.unwrap().len());
    }

    #[test]
    fn a_weak_password_is_refused_with_the_rule_that_it_breaks() {
        let long = "ab cd ef ".repeat(200);
        for (user, text, rule) in [
            ("alice", "short", TooWeak::Length),
            ("alice", "nine char", TooWeak::Length),
            ("alice", long.as_str(), TooWeak::Length),
            ("alice-the-great", "Alice-the-Great", TooWeak::Name),
            ("aliceliddell", "AliceLiddell1!", TooWeak::Name),
            ("alice", "alicealice", TooWeak::Name),
            ("alice", "alice2024!", TooWeak::Name),
            ("alice", "2024-Alice-2025", TooWeak::Name),
            ("ann-lee", "annlee#2024", TooWeak::Name),
            ("alice", "aaaaaaaaaaaa", TooWeak::Repeated),
            ("alice", "1212121212", TooWeak::Repeated),
            ("alice", "Password123", TooWeak::Common),
            ("alice", "1234567890", TooWeak::Common),
            ("alice", " qwertyuiop ", TooWeak::Common),
        ] {
            assert_eq!(check_strength(user, &secret(text)), Err(rule), "{text}");
        }
        for (user, good) in [
            ("alice", "twelve chars"),
            ("alice", "corr3ct hrs"),
            ("alice", "alice has a white rabbit"),
            ("alice", "正确的马电池订书钉和月亮"),
            ("alice", "83-40-17-95-26"),
            ("al", "al83-40-17-95"),
        ] {
            assert_eq!(check_strength(user, &secret(good)), Ok(()), "{good}");
        }
    }

    #[test]
    fn the_list_of_common_passwords_is_small_and_normalized() {
        assert!(COMMON.len() <= 10_000);
        for common in COMMON.lines() {
            assert!(common.chars().count() >= MIN_CHARS, "{common}");
            assert_eq!(common, common.trim().to_lowercase());
        }
    }
}
