//! Tests the first steps of a sign-in with draft settings: the connection, the bind as `bind_dn`, and a search.

use crate::{Directory, LdapError, run_isolated, session::LdapSession};
use std::net::SocketAddr;
use watchkeep_access::external::settings;
use watchkeep_base::redact::Secret;
use watchkeep_model::{secret::ReadSecretError, spec::LdapSettings};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Stage {
    /// Reading the password of `bind_dn`; reported only if it fails.
    Secret,
    Connect,
    Bind,
    Search,
}

#[derive(Debug)]
pub enum Outcome {
    Passed,
    Failed(TestError),
    /// It needs the password of `bind_dn`, which is not sent to this server until the draft is saved.
    Skipped,
}

/// Why a stage failed.
#[derive(Debug, thiserror::Error)]
pub enum TestError {
    #[error(transparent)]
    Secret(ReadSecretError),
    #[error(transparent)]
    Directory(#[from] LdapError),
    #[error("nobody with `{attribute}` is found below {base}")]
    NoUsers { attribute: String, base: String },
}

fn failed(stage: Stage, error: impl Into<TestError>) -> (Stage, Outcome) {
    (stage, Outcome::Failed(error.into()))
}

/// Runs the stages in order, and stops at the first failure.
pub async fn run(directory: &Directory, draft: &LdapSettings) -> Vec<(Stage, Outcome)> {
    let bind = match bind_password(directory, draft) {
        Ok(bind) => bind,
        Err(error) => return vec![failed(Stage::Secret, error)],
    };
    let to = match directory.address(draft).await {
        Ok(to) => to,
        Err(error) => return vec![failed(Stage::Connect, error)],
    };
    let exchange = test_server(LdapSession { settings: draft.clone(), bind }, to);
    let stages = run_isolated(draft.url.clone(), exchange).await;
    stages.unwrap_or_else(|error| vec![failed(Stage::Connect, error)])
}

/// The password of `bind_dn`, but only if the declared settings send it to the same server.
fn bind_password(
    directory: &Directory,
    draft: &LdapSettings,
) -> Result<Option<Secret<String>>, TestError> {
    let Some(name) = &draft.bind_password else { return Ok(None) };
    let value = (directory.secret_value)(name).map_err(TestError::Secret)?;
    let destination = |ldap: &LdapSettings| {
        (ldap.url.clone(), ldap.ca.clone(), ldap.bind_dn.clone(), ldap.bind_password.clone())
    };
    let declared = settings(&directory.state).ldap.clone();
    Ok(declared.filter(|declared| destination(declared) == destination(draft)).map(|_| value))
}

async fn test_server(session: LdapSession, to: SocketAddr) -> Vec<(Stage, Outcome)> {
    let mut ldap = match session.connect(to).await {
        Ok(ldap) => ldap,
        Err(error) => return vec![failed(Stage::Connect, error)],
    };
    let mut stages = vec![(Stage::Connect, Outcome::Passed)];
    if session.bind.is_none() && session.settings.bind_dn.is_some() {
        stages.extend([Stage::Bind, Stage::Search].map(|stage| (stage, Outcome::Skipped)));
        return stages;
    }
    match session.bind_service_account(&mut ldap).await {
        Ok(true) => stages.push((Stage::Bind, Outcome::Passed)),
        Ok(false) => {}
        Err(error) => {
            stages.push(failed(Stage::Bind, error));
            return stages;
        }
    }
    let LdapSettings { base, user_attribute, filter, .. } = &session.settings;
    let users = format!("(&({user_attribute}=*){})", filter.as_deref().unwrap_or_default());
    let found = session.entries(&mut ldap, base, &users, &[user_attribute], 1).await;
    stages.push(match found {
        Ok(found) if found.is_empty() => failed(
            Stage::Search,
            TestError::NoUsers { attribute: user_attribute.clone(), base: base.clone() },
        ),
        Ok(_) => (Stage::Search, Outcome::Passed),
        Err(error) => failed(Stage::Search, error),
    });
    let _ = ldap.unbind().await;
    stages
}
