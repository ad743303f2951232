//! Signing in with an LDAP directory: searches for the user, reads their groups, and binds as them with the password
//! that was typed. Only over TLS. Sources: RFC 4511, 4513 (5.1.2: a bind with a name and no password succeeds without
//! proving anything, so it is never made), 4515 (escaping in filters).

pub(super) mod connection_test;
mod session;

use session::LdapSession;
use std::{
    net::{IpAddr, SocketAddr},
    time::Duration,
};
use watchkeep_access::external::{ExternalIdentity, Person, is_name, settings};
use watchkeep_base::redact::Secret;
use watchkeep_egress::outgoing::Guard;
use watchkeep_model::spec::LdapSettings;
use watchkeep_web::deps::Deps;

/// For the whole exchange with the directory.
const TIMEOUT: Duration = Duration::from_secs(10);
/// Longest password that is tried, in bytes.
const MAX_PASSWORD: usize = 1024;

/// Why the directory could not be reached. For the log and the admin; never holds a password.
#[derive(Debug, thiserror::Error)]
pub(crate) enum LdapError {
    /// The settings or the secret cannot be used.
    #[error("settings.sign_in.ldap: {0}")]
    Settings(String),
    /// No connection, no TLS, or no answer in time.
    #[error("the directory {url} does not answer: {why}")]
    Unreachable {
        url: String,
        /// In words.
        why: String,
    },
    /// It refused what is not about the person.
    #[error("the directory refused {what}: {why}")]
    Refused {
        /// What was asked.
        what: &'static str,
        /// In words.
        why: String,
    },
}

/// The result of a sign-in.
#[derive(Debug)]
pub(crate) enum LoginResult {
    /// No directory is declared, or the name or the password is wrong.
    Rejected,
    /// The password is right, but none of the user's groups is mapped to a role.
    Unmapped,
    /// The user is signed in.
    Accepted(Box<Person>),
}

/// Checks a name and a password against the declared directory.
pub(crate) async fn authenticate(
    deps: &Deps,
    user: &str,
    password: &Secret<String>,
) -> Result<LoginResult, LdapError> {
    let identity = look_up(deps, user, password, Mode::Verify).await?;
    let Some(identity) = identity else { return Ok(LoginResult::Rejected) };
    let (name, groups) = (identity.name.clone(), identity.groups.join(", "));
    Ok(match Person::of(&settings(&deps.unconfined_state()), identity) {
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

/// Does everything that [`authenticate`] does, except sending the password. This is for a wrong password of a local
/// account: neither the directory's errors nor its timing may reveal which names have one.
pub(crate) async fn decoy_lookup(
    deps: &Deps,
    user: &str,
    password: &Secret<String>,
) -> Result<(), LdapError> {
    look_up(deps, user, password, Mode::Decoy).await.map(drop)
}

/// Whether a lookup verifies the password.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Mode {
    Verify,
    Decoy,
}

async fn look_up(
    deps: &Deps,
    user: &str,
    password: &Secret<String>,
    mode: Mode,
) -> Result<Option<ExternalIdentity>, LdapError> {
    let state = deps.unconfined_state();
    let Some(settings) = settings(&state).ldap else { return Ok(None) };
    let typed = password.expose();
    if typed.is_empty() || typed.len() > MAX_PASSWORD || !is_name(user) {
        return Ok(None);
    }
    let bind = settings.bind_password.as_deref().map(|name| (deps.secret_value)(name));
    let bind = bind.transpose().map_err(LdapError::Settings)?;
    let to = address(deps, &settings, &Guard::of(&state)).await?;
    let url = settings.url.clone();
    let (user, password) = (user.to_owned(), password.clone());
    // A task of its own, since the library panics on an entry that it cannot parse.
    let session = tokio::spawn(async move {
        let session = LdapSession { settings, bind };
        session.person(to, &user, (mode == Mode::Verify).then_some(&password)).await
    });
    let lost = |why: &str| LdapError::Unreachable { url: url.clone(), why: why.to_owned() };
    match tokio::time::timeout(TIMEOUT, session).await {
        Err(_) => Err(lost("no answer within ten seconds")),
        Ok(Err(_)) => Err(lost("its answer cannot be read")),
        Ok(Ok(identity)) => identity,
    }
}

/// Resolves the directory's address, and checks it against the guard for outgoing connections.
async fn address(
    deps: &Deps,
    settings: &LdapSettings,
    guard: &Guard,
) -> Result<SocketAddr, LdapError> {
    let bad = |why: &str| LdapError::Settings(format!("url: {why}"));
    let url: http::Uri = settings.url.parse().map_err(|_| bad("is not an address"))?;
    let host = url.host().ok_or_else(|| bad("has no host"))?.trim_matches(['[', ']']);
    let default_port = match url.scheme_str() {
        Some("ldaps") => 636,
        Some("ldap") => 389,
        _ => return Err(bad("must be ldaps:// or ldap://")),
    };
    let port = url.port_u16().unwrap_or(default_port);
    let lost = |why: String| LdapError::Unreachable { url: settings.url.clone(), why };
    let found = match host.parse::<IpAddr>() {
        Ok(ip) => vec![ip],
        Err(_) => (deps.lookup)(host.to_owned()).await.map_err(lost)?,
    };
    let first = found.first().ok_or_else(|| lost("the name has no address".into()))?;
    let to = SocketAddr::new(*first, port);
    guard.check(to).map_err(|error| LdapError::Settings(error.to_string()))?;
    Ok(to)
}
