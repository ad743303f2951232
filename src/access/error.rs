//! Why somebody is refused, or nothing can be said of them.

use std::error::Error;
use watchkeep_store::{StoreError, WriteError};

/// Why somebody is refused, or nothing can be said of them. The texts of refusals are for whoever asked.
#[derive(Debug, thiserror::Error)]
pub enum AccessError {
    /// A wrong secret, or an id that nobody has: not to be told apart.
    #[error("the token is not valid, or was revoked")]
    UnknownToken,
    /// Right, but over.
    #[error("the token {id} has expired")]
    ExpiredToken { id: String },
    /// The link of a screen, shown elsewhere than at its page.
    #[error("the link of a screen opens its own page and nothing else")]
    ScreenOnly,
    /// Nowhere a role that is high enough.
    #[error("{what} needs the role {wanted}, {actor} is {highest}")]
    Role {
        /// What was asked for.
        what: String,
        /// Lowest role for it.
        wanted: &'static str,
        /// Who asked.
        actor: String,
        /// Their highest role, or `nothing`.
        highest: &'static str,
    },
    /// The role is held for some projects, and is needed for all.
    #[error("{what} needs the role {wanted} everywhere, {actor} has it for some projects only")]
    NotEverywhere {
        /// What was asked for.
        what: String,
        /// Lowest role for it.
        wanted: &'static str,
        /// Who asked.
        actor: String,
    },
    /// A token or the node's own socket, where an account is needed.
    #[error("{actor} is not an account of this site and has no settings here")]
    NoAccount {
        /// Who asked.
        actor: String,
    },
    /// Too many wrong passwords or codes.
    #[error("too many failed sign-ins; try again in {seconds} s")]
    TooManyTries {
        /// Until the next try counts.
        seconds: u64,
    },
    /// What is kept sealed does not open, or cannot be sealed: a bug.
    #[error("{what} cannot be used")]
    Sealed {
        /// Whose, and what of it.
        what: String,
        source: Box<dyn Error + Send + Sync>,
    },
    /// The storage failed.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// What had to be written first was not.
    #[error(transparent)]
    Write(#[from] WriteError),
}

impl AccessError {
    pub(super) fn sealed(what: String, source: impl Into<Box<dyn Error + Send + Sync>>) -> Self {
        Self::Sealed { what, source: source.into() }
    }
}
