//! Who set the value of a secret.

use serde::{Deserialize, Serialize};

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
