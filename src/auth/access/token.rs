//! API tokens `wka1.<CA hash>.<id>.<secret>`: the id is the name of a `token` object, the secret
//! 256 random bits of which only the SHA-256 is stored. A slow hash would add nothing to a random
//! secret of that length.

use super::{AccessError, Authenticated, Identity, Via};
use bytes::Bytes;
use sha2::{Digest as _, Sha256};
use subtle::ConstantTimeEq as _;
use watchkeep_base::clock::now;
use watchkeep_base::{redact::Secret, unguessable};
pub use watchkeep_model::api_token::{PREFIX, split};
use watchkeep_model::{UnixMs, cluster::DeclaredState, spec};
use watchkeep_scope::Access;
use watchkeep_store::{
    Store,
    command::{Change, Space},
};

/// Row of a token's hash within [`Space::Credential`].
pub fn row_key(id: &str) -> Bytes {
    Bytes::from(format!("token/{id}"))
}

/// A new token: its text, and the change that stores its hash.
pub fn mint(ca_hash: &str, id: &str) -> (Secret<String>, Change) {
    let secret = unguessable::text::<32>();
    let hash = Sha256::digest(secret.as_bytes());
    let change =
        Change::PutRow(Space::Credential, row_key(id), Bytes::copy_from_slice(hash.as_slice()));
    (Secret::new(format!("{PREFIX}.{ca_hash}.{id}.{secret}")), change)
}

/// A token whose secret is right and that has not expired.
pub struct VerifiedToken {
    pub id: String,
    pub spec: spec::Token,
    /// When it ends.
    pub until: Option<UnixMs>,
}

/// Authenticates a token. A wall link is refused with [`AccessError::ScreenOnly`], since it opens only its own page.
pub fn find(store: &Store, token: &str) -> Result<Authenticated, AccessError> {
    let state = store.state();
    let VerifiedToken { id, spec, until } = verify(store, &state, token)?;
    if spec.wall.is_some() {
        return Err(AccessError::ScreenOnly);
    }
    let access = Access::of_token(&state, &spec);
    let identity = Identity::new(format!("token/{id}"), access, Via::Token);
    Ok(Authenticated { identity, until })
}

/// Verifies a token's secret and expiry. It may be a wall link.
pub fn verify(
    store: &Store,
    state: &DeclaredState,
    token: &str,
) -> Result<VerifiedToken, AccessError> {
    let refused = || AccessError::UnknownToken;
    let (_, id, secret) = split(token).ok_or_else(refused)?;
    let stored = store.row(Space::Credential, &row_key(id))?;
    let stored = stored.map_or_else(|| Bytes::from_static(&[0; 32]), |(_, bytes)| bytes);
    let hash = Sha256::digest(secret.as_bytes());
    if !bool::from(hash.as_slice().ct_eq(&stored)) {
        return Err(refused());
    }
    let spec: &spec::Token = state.spec(id).ok_or_else(refused)?;
    let until = end(spec);
    if until.is_some_and(|until| now() >= until) {
        return Err(AccessError::ExpiredToken { id: id.to_owned() });
    }
    Ok(VerifiedToken { id: id.to_owned(), spec: spec.clone(), until })
}

/// When a token expires. A time that cannot be parsed counts as past, so that the token is not valid for ever.
pub(super) fn end(spec: &spec::Token) -> Option<UnixMs> {
    spec.expires.as_deref().map(|text| UnixMs::parse(text).unwrap_or(UnixMs(0)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_minted_token_splits_into_its_parts_whatever_its_id() {
        for id in ["ci", "ci.eu-1.prod"] {
            let (token, _) = mint("abc", id);
            let (ca_hash, got, secret) = split(token.expose()).unwrap();
            assert_eq!((ca_hash, got), ("abc", id));
            assert_eq!(secret.len(), 43);
        }
    }
}
