//! Values of secrets: who set one, and why one cannot be read.

use serde::{Deserialize, Serialize};
use std::error::Error;

/// Why the value of a secret cannot be read. The text is for users, and never holds the value.
#[derive(Debug, thiserror::Error)]
pub enum ReadSecretError {
    /// No secret of this name is declared.
    #[error("there is no secret `{0}`")]
    Missing(String),
    /// It is declared, but no value has been set.
    #[error("secret `{0}` has no value yet")]
    NoValue(String),
    /// The value is not UTF-8.
    #[error("the value of secret `{0}` is not text")]
    NotText(String),
    /// The store failed, or the value does not decrypt.
    #[error(transparent)]
    Unreadable(Box<dyn Error + Send + Sync>),
}

/// Who set a secret's value. They know it, and so may decide where it is sent.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Giver {
    /// Empty for a value that was set before this was recorded.
    #[serde(default)]
    pub actor: String,
    /// The secret's project at that time.
    #[serde(default)]
    pub project: Option<String>,
}

impl Giver {
    /// From the row of a secret, which has these fields beside the sealed value. A damaged row has no giver.
    #[must_use]
    pub fn of(row: &[u8]) -> Self {
        serde_json::from_slice(row).unwrap_or_default()
    }
}
