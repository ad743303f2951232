//! Joining a formed cluster: what a machine with a token says, and what it is answered.
//!
//! A node token carries the hash of the cluster CA's public key, so the machine knows whom it
//! speaks to before it sends the secret; a formation token is proven on its own channel (see
//! `formation`). Both lead to the same [`Gatekeeper`], which decides and writes; this module only
//! carries. Who is let in gets the cluster's record with the sealed CA key and the data key, as
//! every node has them, and makes its own certificate: no private key travels.
//!
//! ```text
//!   machine ── TLS, ALPN wk-join/1, CA checked by hash ──► any member
//!           ── {token id, secret, who I am} ──►              │ Gatekeeper: token, id, address
//!           ◄── welcome(record, keys) · wait(why) · refused(why)
//! ```

mod client;
mod listener;
mod token;

pub use listener::JoinListener;
pub use token::{NodeToken, hash as token_hash};

pub(crate) use client::{JoinClient, OfTheCluster, exchange, towards};
pub(crate) use listener::converse;

use super::formation::Offer;
use futures_util::future::BoxFuture;
use serde::{Deserialize, Serialize};
use std::net::{IpAddr, SocketAddr};
use watchkeep_base::redact::Secret;
use watchkeep_model::cluster::Member;

/// ALPN name of the join protocol.
pub const JOIN_ALPN: &[u8] = b"wk-join/1";

/// Who wants to join.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct JoinRequest {
    /// As the others would know it.
    pub member: Member,
    /// Version of its binary.
    pub version: String,
    /// Highest feature level it can apply.
    pub level: u32,
}

/// What it shows to be let in.
#[derive(Debug, Clone)]
pub enum Credential {
    /// A node token.
    Token {
        id: String,
        /// Not checked yet.
        secret: Secret<String>,
    },
    /// It has proven on this very connection to hold the formation token.
    Formation {
        /// The token's hash.
        hash: String,
    },
}

/// The connection it came over.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct JoinConnection {
    /// From where.
    pub from: SocketAddr,
    /// At which address of ours: one at which others reach us.
    pub at: Option<IpAddr>,
}

/// What it is told.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum JoinResponse {
    /// A member now, as learner.
    Welcome(Box<Offer>),
    /// Not now; asking again later may help.
    Wait {
        /// Why, for people.
        reason: String,
    },
    /// Asking again does not help.
    Refused {
        /// Why, and what to do.
        reason: String,
    },
}

/// Decides who joins. Implemented where the store is.
pub trait Gatekeeper: Send + Sync + 'static {
    /// Lets in or not. Asked again by a node that it has let in already, the answer is the same.
    fn admit(
        &self,
        ask: JoinRequest,
        credential: Credential,
        way: JoinConnection,
    ) -> BoxFuture<'_, JoinResponse>;
}

/// A question under a token: the one message of those who want to get in.
#[derive(Serialize, Deserialize)]
pub(crate) struct Knock<T> {
    id: String,
    secret: String,
    ask: T,
}

impl<T> Knock<T> {
    pub(crate) fn new(token: &NodeToken, ask: T) -> Self {
        Self { id: token.id.clone(), secret: token.secret.expose().clone(), ask }
    }

    /// What is asked, and what was shown for it.
    pub(crate) fn open(self) -> (T, Credential) {
        let Self { id, secret, ask } = self;
        (ask, Credential::Token { id, secret: Secret::new(secret) })
    }
}
