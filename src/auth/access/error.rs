//! Errors of authentication and authorization.

use std::error::Error;
use watchkeep_store::{StoreError, WriteError};

/// Why a client is refused, or could not be checked. The texts of refusals are shown to the client.
#[derive(Debug, thiserror::Error)]
pub enum AccessError {
    /// A wrong secret or an unknown id; the client must not learn which.
    #[error("the token is not valid, or was revoked")]
    UnknownToken,
    #[error("the token {id} has expired")]
    ExpiredToken { id: String },
    /// A wall link, used for something other than its page.
    #[error("the link of a screen opens its own page and nothing else")]
    ScreenOnly,
    /// The client does not have the role in any project.
    #[error("{what} needs the role {wanted}, {actor} is {highest}")]
    Role {
        /// The requested action.
        what: String,
        /// The lowest role that allows it.
        wanted: &'static str,
        actor: String,
        /// Their highest role, or `nothing`.
        highest: &'static str,
    },
    /// The role is held for some projects, and is needed for all.
    #[error("{what} needs the role {wanted} everywhere, {actor} has it for some projects only")]
    NotEverywhere {
        /// The requested action.
        what: String,
        /// The lowest role that allows it.
        wanted: &'static str,
        actor: String,
    },
    /// A token or the node's own socket, where an account is needed.
    #[error("{actor} is not an account of this site and has no settings here")]
    NoAccount { actor: String },
    /// Too many wrong passwords or codes.
    #[error("too many failed sign-ins; try again in {seconds} s")]
    TooManyAttempts {
        /// Until the next attempt is allowed.
        seconds: u64,
    },
    /// Sealing or unsealing failed, which is a bug.
    #[error("{what} cannot be used")]
    Sealed {
        /// Describes the value and its owner.
        what: String,
        source: Box<dyn Error + Send + Sync>,
    },
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error(transparent)]
    Write(#[from] WriteError),
}

impl AccessError {
    pub(super) fn sealed(what: String, source: impl Into<Box<dyn Error + Send + Sync>>) -> Self {
        Self::Sealed { what, source: source.into() }
    }
}
