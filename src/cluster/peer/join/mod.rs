//! Joining an existing cluster with a token.
//!
//! A node token carries the hash of the cluster CA's public key, so the machine authenticates the member before it
//! sends the secret. A formation token is proven on its own channel (see `formation`). Both lead to the same
//! [`Gatekeeper`], which decides and writes; this module is only the transport. An admitted machine gets the cluster's
//! record with the sealed CA key, and the data key, as every node has them. It then issues its own certificate, so its
//! private key is never sent.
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

pub(crate) use client::{ClusterVerifier, JoinClient, anonymous_tls, exchange};
pub(crate) use listener::serve_one;

use super::formation::Offer;
use futures_util::future::BoxFuture;
use serde::{Deserialize, Serialize};
use std::net::{IpAddr, SocketAddr};
use watchkeep_base::redact::Secret;
use watchkeep_model::cluster::Member;

/// ALPN name of the join protocol.
pub const JOIN_ALPN: &[u8] = b"wk-join/1";

/// A machine's request to join.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct JoinRequest {
    /// Its future member entry.
    pub member: Member,
    /// Version of its binary.
    pub version: String,
    /// Highest feature level it can apply.
    pub level: u32,
}

/// A machine's proof that it may join.
#[derive(Debug, Clone)]
pub enum Credential {
    /// A node token.
    Token {
        id: String,
        /// Not checked yet.
        secret: Secret<String>,
    },
    /// It has proven on this connection that it holds the formation token.
    Formation {
        /// The token's hash.
        hash: String,
    },
}

/// The connection that a request arrived on.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct JoinConnection {
    pub from: SocketAddr,
    /// Our local address on that connection, which other machines can evidently reach.
    pub at: Option<IpAddr>,
}

/// The response to a [`JoinRequest`].
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum JoinResponse {
    /// It is a member now, as a learner.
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

/// Decides who may join. Implemented by a crate that has the store.
pub trait Gatekeeper: Send + Sync + 'static {
    /// Admits or refuses a machine. A node that was already admitted gets the same response again.
    fn admit(
        &self,
        request: JoinRequest,
        credential: Credential,
        connection: JoinConnection,
    ) -> BoxFuture<'_, JoinResponse>;
}

/// A request together with its token: the only message of a machine that joins or enrols.
#[derive(Serialize, Deserialize)]
pub(crate) struct TokenRequest<T> {
    id: String,
    secret: String,
    #[serde(rename = "ask")]
    request: T,
}

impl<T> TokenRequest<T> {
    pub(crate) fn new(token: &NodeToken, request: T) -> Self {
        Self { id: token.id.clone(), secret: token.secret.expose().clone(), request }
    }

    pub(crate) fn into_parts(self) -> (T, Credential) {
        let Self { id, secret, request } = self;
        (request, Credential::Token { id, secret: Secret::new(secret) })
    }
}
