//! Why a bucket could not be used. The texts are shown to users, and never hold the secret key.

use reqwest::StatusCode;
use std::error::Error;
use watchkeep_base::http_client::CaError;
use watchkeep_egress::outgoing::BlockedAddress;

#[derive(Debug, thiserror::Error)]
pub enum S3Error {
    /// The endpoint and the bucket make no URL.
    #[error("endpoint: {0}")]
    Endpoint(#[source] Box<dyn Error + Send + Sync>),
    #[error(transparent)]
    Blocked(#[from] BlockedAddress),
    /// The declared CA cannot be used.
    #[error(transparent)]
    Ca(CaError),
    /// The HTTP client could not be built.
    #[error(transparent)]
    Client(reqwest::Error),
    /// The connection failed or timed out.
    #[error("{message}")]
    NoResponse { message: String, source: reqwest::Error },
    /// The service responded with an error.
    #[error("{message}")]
    Refused { status: StatusCode, message: String },
}
