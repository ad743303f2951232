//! Joining and leaving the cluster: join tokens, and the membership state of each node.
//!
//! ```text
//!   token shown ──► joining ──healthy for a while──► settled (no row) ──► leaving ──► removed
//!                   (learner)                         (voter)                        (for ever)
//! ```
//! The rows hold the desired state of a node; the leader changes Raft's membership to match.

use super::{NodeId, UnixMs};
use serde::{Deserialize, Serialize};
use std::net::IpAddr;
use subtle::ConstantTimeEq as _;

/// First part of every node token.
pub const NODE_TOKEN: &str = "wk1";
/// The role of tokens that let a machine join as a node.
pub const NODE_ROLE: &str = "node";
/// The role of tokens that let machines enrol as hosts.
pub const HOST_ROLE: &str = "host";
/// Key of the formation token's row.
pub const FORMATION_TOKEN_ID: &str = "formation";

/// `wk1.<base32 SHA-256 of the CA's public key>.<role>.<id>.<secret>`
#[must_use]
pub fn token_text(ca_hash: &str, role: &str, id: &str, secret: &str) -> String {
    format!("{NODE_TOKEN}.{ca_hash}.{role}.{id}.{secret}")
}

/// Splits the output of [`token_text`] into CA hash, role, id and secret, none of which may be empty.
#[must_use]
pub fn split_token(text: &str) -> Option<[&str; 4]> {
    let mut parts = text.trim().split('.');
    if parts.next() != Some(NODE_TOKEN) {
        return None;
    }
    let fields = [parts.next()?, parts.next()?, parts.next()?, parts.next()?];
    (parts.next().is_none() && fields.iter().all(|part| !part.is_empty())).then_some(fields)
}

/// The stored record of a join token. Its key is the token's id.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct JoinToken {
    /// What its holder becomes: `node` or `host`.
    pub role: String,
    /// SHA-256 of the secret, lower-case hex.
    pub hash: String,
    /// Only machines with these addresses; empty = any.
    #[serde(default)]
    pub addresses: Vec<IpAddr>,
    /// When it was created.
    pub created: UnixMs,
    /// Who created it.
    pub by: String,
    /// When it expires.
    pub expires: UnixMs,
    /// Remaining uses; `None` = unlimited.
    #[serde(default)]
    pub uses_left: Option<u32>,
    /// The project that its hosts join. Level 7.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub project: Option<String>,
}

/// A join token that cannot be used. The message is for the machine that presented it.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("the token {id} {reason}: create a new one with `watchkeep token new --role {role}`")]
pub struct TokenRefused {
    id: String,
    reason: String,
    /// The role that the machine needs.
    role: String,
}

impl JoinToken {
    /// Verifies a presented token, given as id and hash of its secret, against the record `known` under that id.
    pub fn verify<'t>(
        known: Option<&'t Self>,
        (id, hash): (&str, &str),
        role: &str,
    ) -> Result<&'t Self, TokenRefused> {
        let matches = |token: &&Self| bool::from(token.hash.as_bytes().ct_eq(hash.as_bytes()));
        let reason = match known.filter(matches) {
            Some(token) if token.role == role => return Ok(token),
            Some(token) => format!("is for role {}", token.role),
            None => "is unknown or revoked, or its secret is wrong".to_owned(),
        };
        Err(TokenRefused { id: id.to_owned(), reason, role: role.to_owned() })
    }

    /// Checks that it admits one more machine, which advertises `address` and connects from `from`.
    pub fn admits(
        &self,
        id: &str,
        now: UnixMs,
        address: IpAddr,
        from: IpAddr,
    ) -> Result<(), TokenRefused> {
        let reason = if self.expires <= now {
            format!("has expired at {}", self.expires)
        } else if self.uses_left == Some(0) {
            "is used up".to_owned()
        } else if let Some(reason) = self.address_mismatch(address, from) {
            reason
        } else {
            return Ok(());
        };
        Err(TokenRefused { id: id.to_owned(), reason, role: self.role.clone() })
    }

    /// Why the token is not valid for these addresses; `None` if it is.
    fn address_mismatch(&self, address: IpAddr, from: IpAddr) -> Option<String> {
        let address = address.to_canonical();
        let from = from.to_canonical();
        let is_listed =
            |it: IpAddr| self.addresses.iter().any(|listed| listed.to_canonical() == it);
        let listed: Vec<String> = self.addresses.iter().map(ToString::to_string).collect();
        let listed = listed.join(", ");
        if self.addresses.is_empty() {
            None
        } else if !is_listed(address) {
            Some(format!("is only for {listed}, not for {address}"))
        } else if !from.is_loopback() && !is_listed(from) {
            // The advertised address is only a claim, so check the source too. Loopback connections are exempt:
            // they come from this machine, whose nodes may all connect from one address.
            Some(format!("is only for {listed}, and this machine connects from {from}"))
        } else {
            None
        }
    }
}

/// Membership state of a node. A node without a row is a settled member, or unknown.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", tag = "state")]
pub enum Standing {
    /// Admitted; a learner until it has proven healthy.
    Joining {
        /// Since when.
        since: UnixMs,
        /// Id of the token that it joined with.
        token: String,
        /// The dead member at its address, whose vote it takes over.
        #[serde(default)]
        replaces: Option<NodeId>,
    },
    /// To be removed.
    Leaving {
        /// Since when.
        since: UnixMs,
        /// Who requested it.
        by: String,
    },
    /// Removed. The row is kept for ever, so that the id is never reused.
    Removed {
        at: UnixMs,
        /// Who requested it.
        by: String,
        /// Its former name.
        name: String,
    },
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_well_formed_tokens_split_into_their_fields() {
        let text = token_text("abc", NODE_ROLE, "k7", "s3cret");
        assert_eq!(split_token(&format!(" {text}\n")), Some(["abc", "node", "k7", "s3cret"]));
        for bad in ["", "wk1", "wk1.a.node.b", "wk1.a.node.b.c.d", "wka1.a.node.b.c", "wk1..n.b.c"]
        {
            assert_eq!(split_token(bad), None, "{bad}");
        }
    }

    #[test]
    fn standing_survives_serialization() {
        let joining = Standing::Joining { since: UnixMs(1), token: "t".into(), replaces: None };
        let text = serde_json::to_string(&joining).unwrap();
        assert!(text.contains(r#""state":"joining""#), "{text}");
        assert_eq!(serde_json::from_str::<Standing>(&text).unwrap(), joining);
    }
}
