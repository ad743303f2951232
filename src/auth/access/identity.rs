//! An authenticated client, and checks of its roles.

use super::{
    AccessError, Origin, external,
    policy::{self, Ownership},
};
use std::sync::Arc;
use watchkeep_model::{
    Kind, UnixMs,
    cluster::DeclaredState,
    spec::{self, RoleName},
};
use watchkeep_scope::Access;

/// How a client authenticated.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Via {
    /// Session cookie: changes need a proof of same origin.
    Session,
    /// `Authorization: Bearer`.
    Token,
    /// The node's own Unix socket.
    Socket,
}

/// An authenticated client.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Identity {
    /// The name in the history and the audit: `alice`, `token/ci`, `local/0`.
    pub actor: String,
    /// Its roles, and their scopes.
    pub access: Access,
    pub via: Via,
    /// Where the request comes from. The web layer sets it.
    pub origin: Arc<Origin>,
    /// Set for a user who signed in through OIDC or LDAP.
    pub external: Option<Arc<external::Person>>,
}

/// The result of checking a credential. It is valid until the declared state changes, or `until`.
pub struct Authenticated {
    pub identity: Identity,
    /// When the credential expires.
    pub until: Option<UnixMs>,
}

/// The account behind a name, while it may sign in.
pub fn account(state: &DeclaredState, name: &str) -> Option<spec::User> {
    state.spec::<spec::User>(name).filter(|user| !user.disabled).cloned()
}

impl Identity {
    #[must_use]
    pub fn new(actor: impl Into<String>, access: Access, via: Via) -> Self {
        Self { actor: actor.into(), access, via, origin: Arc::default(), external: None }
    }

    #[must_use]
    pub fn with_external(self, external: Option<Arc<external::Person>>) -> Self {
        Self { external, ..self }
    }
}

impl Identity {
    /// Fails unless the client has the role `wanted` for all projects.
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

    /// Fails unless the client has the role `wanted` in some scope. A scope that selects no project yet counts: it is
    /// empty, not forbidden.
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

    /// Fails unless the client may change some object of this kind.
    pub fn must_change(&self, kind: Kind, what: &str) -> Result<(), AccessError> {
        if policy::writes_somewhere(&self.access, kind) {
            return Ok(());
        }
        self.must_have(policy::write_role(kind, Ownership::Projects), kind, what)
    }

    /// Fails unless the client may read some object of this kind.
    pub fn must_read(&self, kind: Kind, what: &str) -> Result<(), AccessError> {
        if policy::reads_somewhere(&self.access, kind) {
            return Ok(());
        }
        self.must_have(policy::read_role(kind, Ownership::Projects), kind, what)
    }

    /// Fails unless the client may change some object.
    pub fn must_change_something(&self, what: &str) -> Result<(), AccessError> {
        if Kind::ALL.iter().any(|kind| policy::writes_somewhere(&self.access, *kind)) {
            return Ok(());
        }
        self.must_be_somewhere(RoleName::Developer, what)
    }

    /// Requires `role` in some scope if the kind can be written within one, and otherwise everywhere.
    fn must_have(&self, role: RoleName, kind: Kind, what: &str) -> Result<(), AccessError> {
        if policy::is_written_in_scope(kind) {
            return self.must_be_somewhere(role, what);
        }
        self.must_be(role, what)
    }
}

/// A role's name.
#[must_use]
pub const fn role_text(role: RoleName) -> &'static str {
    role.as_str()
}
