//! A host's key, which is generated on the host and never leaves it.

use crate::ca::CaError;
use data_encoding::BASE64;
use rcgen::{KeyPair, PKCS_ECDSA_P256_SHA256, PublicKeyData as _};
use sha2::{Digest as _, Sha256};
use watchkeep_base::redact::Secret;
use watchkeep_model::HostId;

/// A host's key pair.
pub struct HostKey {
    pem: Secret<String>,
    public: Vec<u8>,
}

impl HostKey {
    /// Generates a key.
    pub fn mint() -> Result<Self, CaError> {
        let pair = KeyPair::generate_for(&PKCS_ECDSA_P256_SHA256)?;
        Ok(Self { pem: Secret::new(pair.serialize_pem()), public: pair.subject_public_key_info() })
    }

    /// Parses a stored key.
    pub fn open(pem: Secret<String>) -> Result<Self, CaError> {
        let public = KeyPair::from_pem(pem.expose())?.subject_public_key_info();
        Ok(Self { pem, public })
    }

    /// The private key, PKCS#8: for the one file that holds it.
    #[must_use]
    pub fn pem(&self) -> &Secret<String> {
        &self.pem
    }

    /// The public key as it is sent.
    #[must_use]
    pub fn public(&self) -> String {
        BASE64.encode(&self.public)
    }

    /// The host's ID, which is derived from the public key.
    #[must_use]
    pub fn id(&self) -> HostId {
        id_of(&self.public)
    }
}

/// Decodes a public key that a host has sent, and derives its ID; `None` if it is not base64. The key itself is
/// validated when its certificate is issued.
#[must_use]
pub fn received(text: &str) -> Option<(Vec<u8>, HostId)> {
    let key = BASE64.decode(text.as_bytes()).ok()?;
    let id = id_of(&key);
    Some((key, id))
}

pub(super) fn id_of(key: &[u8]) -> HostId {
    let hash: [u8; 32] = Sha256::digest(key).into();
    let mut half = [0u8; 16];
    half.copy_from_slice(&hash[..16]);
    HostId(u128::from_be_bytes(half))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_reads_back_as_the_same_host_and_another_is_another() {
        let key = HostKey::mint().unwrap();
        let again = HostKey::open(key.pem().clone()).unwrap();
        assert_eq!(again.id(), key.id());
        assert_eq!(received(&key.public()).unwrap().1, key.id());
        assert_ne!(HostKey::mint().unwrap().id(), key.id());
        assert!(HostKey::open(Secret::new("no key".into())).is_err());
        assert_eq!(received("no base64!"), None);
    }
}
