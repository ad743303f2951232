//! Why a directory could not be used. The texts are for the log and for admins, include their causes, and never hold a
//! password.

use std::error::Error;
use watchkeep_base::error_chain::ErrorChain;
use watchkeep_egress::outgoing::BlockedAddress;
use watchkeep_model::secret::ReadSecretError;

/// `invalidCredentials`; a directory also hides "no such object" behind it.
pub(crate) const INVALID_CREDENTIALS: u32 = 49;

#[derive(Debug, thiserror::Error)]
pub enum LdapError {
    /// The URL or the CA cannot be used.
    #[error("settings.sign_in.ldap: {0}")]
    Settings(String),
    /// The password of `bind_dn` cannot be read.
    #[error("settings.sign_in.ldap: {0}")]
    Secret(ReadSecretError),
    #[error("settings.sign_in.ldap: {0}")]
    Blocked(#[from] BlockedAddress),
    #[error("the directory {url} does not answer: {reason}")]
    Unresolved { url: String, reason: String },
    /// TCP, TLS or the protocol failed.
    #[error("the directory {url} does not answer: {}", ErrorChain(&**.source))]
    Connection { url: String, source: Box<dyn Error + Send + Sync> },
    #[error("the directory {url} does not answer: no answer within ten seconds")]
    Timeout { url: String },
    /// The library panicked on a response.
    #[error("the directory {url} does not answer: its answer cannot be read")]
    Unreadable { url: String, source: tokio::task::JoinError },
    /// It refused an operation other than the user's own bind. Only the result code is kept: the directory's message
    /// could repeat the request, with the password of `bind_dn`.
    #[error("the directory refused {operation}: result code {code}{}", meaning(*.code))]
    Refused { operation: &'static str, code: u32 },
}

const fn meaning(code: u32) -> &'static str {
    match code {
        INVALID_CREDENTIALS => " (wrong name or password)",
        8 | 13 => " (it requires a stronger sign-in)",
        50 => " (the account may not do this)",
        51 | 52 => " (it is busy or not available)",
        53 => " (it is unwilling)",
        _ => "",
    }
}
