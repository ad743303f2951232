//! Node tokens as a machine holds them: `wk1.<CA hash>.node.<id>.<secret>`.

use crate::token::TokenError;
use data_encoding::HEXLOWER;
use sha2::{Digest, Sha256};
use watchkeep_base::redact::Secret;
use watchkeep_model::standing::{NODE_ROLE, NODE_TOKEN, split_token};

/// A token that lets a machine join as a node.
#[derive(Debug, Clone)]
pub struct NodeToken {
    /// Base32 SHA-256 of the CA's public key, which identifies the cluster.
    pub ca_hash: String,
    pub id: String,
    pub secret: Secret<String>,
}

impl NodeToken {
    /// Whether a text has the prefix of such a token.
    #[must_use]
    pub fn is_one(text: &str) -> bool {
        text.trim().strip_prefix(NODE_TOKEN).is_some_and(|rest| rest.starts_with('.'))
    }

    /// Parses one token; white space around it is ignored.
    pub fn parse(text: &str) -> Result<Self, TokenError> {
        Self::parse_for(NODE_ROLE, text)
    }

    /// Like [`Self::parse`], for a token of the role `wanted`.
    pub fn parse_for(wanted: &'static str, text: &str) -> Result<Self, TokenError> {
        let [ca_hash, role, id, secret] = split_token(text).ok_or(TokenError::NodeBody)?;
        if role != wanted {
            return Err(TokenError::Role { role: role.chars().take(20).collect(), wanted });
        }
        Ok(Self {
            ca_hash: ca_hash.to_owned(),
            id: id.to_owned(),
            secret: Secret::new(secret.to_owned()),
        })
    }
}

/// SHA-256 of a secret in lower-case hex, which is all that the cluster stores.
#[must_use]
pub fn hash(secret: &str) -> String {
    HEXLOWER.encode(&Sha256::digest(secret.as_bytes()))
}
