//! Somebody who is signed in, and what they are refused.

use super::{
    AccessError, Origin, external,
    policy::{self, Belonging},
};
use std::sync::Arc;
use watchkeep_model::{
    Kind, UnixMs,
    cluster::DeclaredState,
    spec::{self, RoleName},
};
use watchkeep_scope::Access;

/// How somebody proved who they are.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Via {
    /// Session cookie: changes need a proof of same origin.
    Session,
    /// `Authorization: Bearer`.
    Token,
    /// The node's own Unix socket.
    Socket,
}

/// Somebody who is signed in.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Identity {
    /// As the history shows it: `alice`, `token/ci`, `local/0`.
    pub actor: String,
    /// What they may do where.
    pub access: Access,
    /// How they proved it.
    pub via: Via,
    /// Where the request comes from; put there by who reads it.
    pub origin: Arc<Origin>,
    /// Who vouched for somebody who has no account here.
    pub outside: Option<Arc<external::Person>>,
}

/// Somebody, for as long as nothing about them changes.
pub struct Holder {
    pub identity: Identity,
    /// What they showed counts no longer then.
    pub until: Option<UnixMs>,
}

/// The account behind a name, while it may sign in.
pub fn account(state: &DeclaredState, name: &str) -> Option<spec::User> {
    let user: spec::User = state.get(Kind::User, name)?.spec_as().ok()?;
    (!user.disabled).then_some(user)
}

impl Identity {
    /// Somebody who has proven who they are.
    #[must_use]
    pub fn new(actor: impl Into<String>, access: Access, via: Via) -> Self {
        Self { actor: actor.into(), access, via, origin: Arc::default(), outside: None }
    }

    /// Somebody for whom a provider or a directory vouches.
    #[must_use]
    pub fn vouched(self, outside: Option<Arc<external::Person>>) -> Self {
        Self { outside, ..self }
    }
}

impl Identity {
    /// Refuses those who do not have the role `wanted` everywhere.
    ///
    /// # Errors
    /// [`AccessError::Role`], [`AccessError::NotEverywhere`].
    pub fn must_be(&self, wanted: RoleName, what: &str) -> Result<(), AccessError> {
        if self.access.is_everywhere(wanted) {
            return Ok(());
        }
        self.must_be_somewhere(wanted, what)?;
        Err(AccessError::NotEverywhere {
            what: what.to_owned(),
            wanted: role_text(wanted),
            actor: self.actor.clone(),
        })
    }

    /// Refuses those who have the role `wanted` nowhere. A scope that selects no project yet is
    /// somewhere: it is empty, not forbidden.
    ///
    /// # Errors
    /// [`AccessError::Role`].
    pub fn must_be_somewhere(&self, wanted: RoleName, what: &str) -> Result<(), AccessError> {
        let highest = self.access.highest();
        if highest >= Some(wanted) {
            return Ok(());
        }
        Err(AccessError::Role {
            what: what.to_owned(),
            wanted: role_text(wanted),
            actor: self.actor.clone(),
            highest: highest.map_or("nothing", role_text),
        })
    }

    /// Refuses those who may change no object of a kind at all.
    ///
    /// # Errors
    /// As [`Self::must_be`].
    pub fn must_change(&self, kind: Kind, what: &str) -> Result<(), AccessError> {
        if policy::writes_somewhere(&self.access, kind) {
            return Ok(());
        }
        self.must_have(policy::write_role(kind, Belonging::Projects), kind, what)
    }

    /// Refuses those who may see no object of a kind at all.
    ///
    /// # Errors
    /// As [`Self::must_be`].
    pub fn must_read(&self, kind: Kind, what: &str) -> Result<(), AccessError> {
        if policy::reads_somewhere(&self.access, kind) {
            return Ok(());
        }
        self.must_have(policy::read_role(kind, Belonging::Projects), kind, what)
    }

    /// Refuses those who may change nothing at all.
    ///
    /// # Errors
    /// [`AccessError::Role`].
    pub fn must_change_something(&self, what: &str) -> Result<(), AccessError> {
        if Kind::ALL.iter().any(|kind| policy::writes_somewhere(&self.access, *kind)) {
            return Ok(());
        }
        self.must_be_somewhere(RoleName::Developer, what)
    }

    /// The refusal of those who lack a role for a kind.
    fn must_have(&self, role: RoleName, kind: Kind, what: &str) -> Result<(), AccessError> {
        if policy::is_written_in_scope(kind) {
            return self.must_be_somewhere(role, what);
        }
        self.must_be(role, what)
    }
}

/// A role as people write it.
#[must_use]
pub const fn role_text(role: RoleName) -> &'static str {
    role.as_str()
}
