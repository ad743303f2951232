//! Who set the value of a secret.

use serde::{Deserialize, Serialize};

/// Who knows a value, and may therefore decide where it is sent.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Giver {
    /// Who set it; empty where that was not written down yet.
    #[serde(default)]
    pub actor: String,
    /// The project that the secret was of.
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
