//! Signing in with an LDAP directory: searches for the user, reads their groups, and binds as them with the password
//! that was typed. Only over TLS. Sources: RFC 4511, 4513 (5.1.2: a bind with a name and no password succeeds without
//! proving anything, so it is never made), 4515 (escaping in filters).

pub mod connection_test;
mod error;
mod session;

pub use error::LdapError;

use session::LdapSession;
use std::{
    net::{IpAddr, SocketAddr},
    sync::Arc,
    time::Duration,
};
use watchkeep_access::external::{ExternalIdentity, Person, is_name, settings};
use watchkeep_base::redact::Secret;
use watchkeep_egress::outgoing::{Guard, Lookup, SecretValue};
use watchkeep_model::{cluster::DeclaredState, spec::LdapSettings};

/// For the whole exchange with the directory.
const TIMEOUT: Duration = Duration::from_secs(10);
/// Longest password that is tried, in bytes.
const MAX_PASSWORD: usize = 1024;

/// The result of a sign-in.
#[derive(Debug)]
pub enum LoginResult {
    /// No directory is declared, or the name or the password is wrong.
    Rejected,
    /// The password is right, but none of the user's groups is mapped to a role.
    Unmapped,
    /// The user is signed in.
    Accepted(Box<Person>),
}

/// Whether a lookup verifies the password.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Mode {
    Verify,
    Decoy,
}

/// The client for the directory that `state` declares, if it declares one.
pub struct Directory {
    pub state: Arc<DeclaredState>,
    pub lookup: Lookup,
    pub secret_value: SecretValue,
}

impl Directory {
    /// Checks a name and a password against the declared directory.
    pub async fn authenticate(
        &self,
        user: &str,
        password: &Secret<String>,
    ) -> Result<LoginResult, LdapError> {
        let identity = self.look_up(user, password, Mode::Verify).await?;
        let Some(identity) = identity else { return Ok(LoginResult::Rejected) };
        let name = identity.name.clone();
        let groups = identity.groups.join(", ");
        Ok(match Person::of(settings(&self.state), identity) {
            Some(person) => LoginResult::Accepted(Box::new(person)),
            None => {
                tracing::warn!(
                    name,
                    groups,
                    "no group of somebody in the directory is mapped to a role"
                );
                LoginResult::Unmapped
            }
        })
    }

    /// Does everything that [`Self::authenticate`] does, except sending the password. This is for a wrong password of a local
    /// account: neither the directory's errors nor its timing may reveal which names have one.
    pub async fn decoy_lookup(
        &self,
        user: &str,
        password: &Secret<String>,
    ) -> Result<(), LdapError> {
        self.look_up(user, password, Mode::Decoy).await.map(drop)
    }

    async fn look_up(
        &self,
        user: &str,
        password: &Secret<String>,
        mode: Mode,
    ) -> Result<Option<ExternalIdentity>, LdapError> {
        let Some(settings) = settings(&self.state).ldap.clone() else { return Ok(None) };
        let typed = password.expose();
        if typed.is_empty() || typed.len() > MAX_PASSWORD || !is_name(user) {
            return Ok(None);
        }
        let bind = settings.bind_password.as_deref().map(|name| (self.secret_value)(name));
        let bind = bind.transpose().map_err(LdapError::Secret)?;
        let to = self.address(&settings).await?;
        let url = settings.url.clone();
        let user = user.to_owned();
        let password = password.clone();
        let exchange = async move {
            let session = LdapSession { settings, bind };
            session.person(to, &user, (mode == Mode::Verify).then_some(&password)).await
        };
        run_isolated(url, exchange).await?
    }

    /// Resolves the directory's address, and checks it against the guard for outgoing connections.
    async fn address(&self, settings: &LdapSettings) -> Result<SocketAddr, LdapError> {
        let bad = |why: &str| LdapError::Settings(format!("url: {why}"));
        let url: http::Uri = settings.url.parse().map_err(|_| bad("is not an address"))?;
        let host = url.host().ok_or_else(|| bad("has no host"))?.trim_matches(['[', ']']);
        let default_port = match url.scheme_str() {
            Some("ldaps") => 636,
            Some("ldap") => 389,
            _ => return Err(bad("must be ldaps:// or ldap://")),
        };
        let port = url.port_u16().unwrap_or(default_port);
        let unresolved =
            |reason: String| LdapError::Unresolved { url: settings.url.clone(), reason };
        let found = match host.parse::<IpAddr>() {
            Ok(ip) => vec![ip],
            Err(_) => (self.lookup)(host.to_owned())
                .await
                .map_err(|error| unresolved(error.to_string()))?,
        };
        let first = found.first().ok_or_else(|| unresolved("the name has no address".into()))?;
        let to = SocketAddr::new(*first, port);
        Guard::of(&self.state).check(to)?;
        Ok(to)
    }
}

/// Runs an exchange with the directory at `url` within [`TIMEOUT`]. It gets a task of its own, since the library panics on
/// an entry that it cannot parse.
async fn run_isolated<T: Send + 'static>(
    url: String,
    exchange: impl Future<Output = T> + Send + 'static,
) -> Result<T, LdapError> {
    match tokio::time::timeout(TIMEOUT, tokio::spawn(exchange)).await {
        Err(_) => Err(LdapError::Timeout { url }),
        Ok(Err(source)) => Err(LdapError::Unreadable { url, source }),
        Ok(Ok(result)) => Ok(result),
    }
}
