//! Whom a message is for in person, and why others are not told.

use serde::{Deserialize, Serialize};
use watchkeep_channel::alert::Severity;
use watchkeep_model::UnixMs;

/// Kept with a delivery and its receipt.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct InPerson {
    /// Name of the contact. Level 3.
    pub contact: String,
    /// Name of the rotation that has them on call; empty = a channel names them. Level 3.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub rotation: String,
    /// Others who take turns with them, as far as there is room. Level 3.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub not_told: Vec<NotNotified>,
    /// End of the quiet hours for which it waits, or has waited. Level 3.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub quiet_until: Option<UnixMs>,
}

/// Somebody who could have been told.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NotNotified {
    /// Name of the contact. Level 3.
    pub contact: String,
    /// What kept them from it. Level 3.
    pub why: WhyNot,
}

/// Why somebody is not told.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum WhyNot {
    /// It is another one's turn. Level 3.
    NotOnCall,
    /// They said that they cannot. Level 3.
    Away,
    /// It would have been theirs, but none of their channels worked. Level 3.
    Unreachable,
}

impl WhyNot {
    /// As in JSON.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::NotOnCall => "not_on_call",
            Self::Away => "away",
            Self::Unreachable => "unreachable",
        }
    }
}

/// Somebody is left in peace.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Quiet {
    /// When what waits is told.
    pub until: UnixMs,
    /// The worst that waits.
    pub up_to: Severity,
}

impl Quiet {
    /// Until when a message about alerts that are at worst so severe waits.
    #[must_use]
    pub fn holds(self, worst: Severity) -> Option<UnixMs> {
        // What is worse comes first.
        (worst >= self.up_to).then_some(self.until)
    }
}
