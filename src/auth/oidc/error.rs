//! Why a sign-in failed. The texts are for the log and for admins, and include their causes.

use crate::{claims::ClaimError, http::MAX_BYTES, jws::JwsError};
use reqwest::{StatusCode, Url};
use std::str::FromStr;
use watchkeep_base::error_chain::ErrorChain;
use watchkeep_egress::outgoing::BlockedAddress;
use watchkeep_model::secret::ReadSecretError;

/// Why a user was not signed in.
#[derive(Debug, thiserror::Error)]
pub enum OidcError {
    #[error("no OpenID provider is declared in settings.sign_in.oidc")]
    NotConfigured,
    /// The CA cannot be used.
    #[error("settings.sign_in.oidc: {0}")]
    Settings(String),
    /// The client secret cannot be read.
    #[error("settings.sign_in.oidc: {0}")]
    Secret(ReadSecretError),
    /// No HTTP client can be built with these settings.
    #[error("settings.sign_in.oidc: {0}")]
    Client(#[source] reqwest::Error),
    /// No connection, or no response in time.
    #[error("{endpoint} of the provider is not responding: {}", ErrorChain(.source))]
    Unreachable { endpoint: &'static str, source: reqwest::Error },
    /// The text of the error with which a concurrent sign-in has just failed to read the discovery document.
    #[error("{0}")]
    DiscoveryJustFailed(String),
    #[error("{endpoint} of the provider cannot be used: {source}")]
    Endpoint { endpoint: &'static str, source: EndpointError },
    #[error("the ID token is refused: {0}")]
    Signature(#[from] JwsError),
    #[error("the ID token is refused: {0}")]
    Claims(#[from] ClaimError),
    /// The callback does not belong to a sign-in that this browser has begun, came too late, or reports an error.
    #[error("the sign-in was not finished: {0}")]
    Unfinished(String),
    #[error("no group of {name} is mapped to a role (groups: {groups})")]
    Unmapped { name: String, groups: String },
}

/// Why the URL or the response of an endpoint cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum EndpointError {
    #[error(transparent)]
    Url(<Url as FromStr>::Err),
    #[error(transparent)]
    Blocked(BlockedAddress),
    #[error("its address is not https://")]
    NotHttps,
    #[error("more than {MAX_BYTES} bytes")]
    TooLarge,
    /// `suffix` is the response's error code in parentheses, or empty.
    #[error("status {status}{suffix}")]
    Status { status: StatusCode, suffix: String },
    #[error(transparent)]
    Json(serde_json::Error),
    #[error("it says that it is {found}, but {declared} is declared")]
    OtherIssuer { found: String, declared: String },
    #[error("`sub` is not that of the ID token")]
    OtherSubject,
}
