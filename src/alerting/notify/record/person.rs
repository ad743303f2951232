//! The person a message is for, and why others on the rotation were not notified.

use serde::{Deserialize, Serialize};
use watchkeep_channel::alert::Severity;
use watchkeep_model::{UnixMs, person::SUBSCRIBERS};

/// The person that a delivery is for. Stored with the delivery and its receipt.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct InPerson {
    /// Name of the contact. Level 3.
    pub contact: String,
    /// Name of the rotation that has them on call; empty = none. Level 3.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub rotation: String,
    /// The rotation's other members, as far as there is room. Level 3.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub not_told: Vec<NotNotified>,
    /// End of the quiet hours for which it waits, or has waited. Level 3.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub quiet_until: Option<UnixMs>,
    /// The receiver names them, or one of their teams. Level 7.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub named: bool,
}

impl InPerson {
    /// Whether they are reached over their own channel, and not as a recipient of the receiver's.
    pub(crate) fn is_direct(&self) -> bool {
        self.named || !self.rotation.is_empty()
    }
}

/// In place of a receiver's name, a subscription has this and the name of its contact.
pub(crate) const SUBSCRIBER: &str = "subscriber/";

/// Whether a receiver's name stands for one subscriber or for all.
#[must_use]
pub fn is_subscription(receiver: &str) -> bool {
    receiver == SUBSCRIBERS || receiver.starts_with(SUBSCRIBER)
}

/// A member of the rotation who was not notified.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NotNotified {
    /// Name of the contact. Level 3.
    pub contact: String,
    /// The reason. Level 3.
    pub why: WhyNot,
}

/// Why a member was not notified.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum WhyNot {
    /// Another member is on call. Level 3.
    NotOnCall,
    /// They are marked as away. Level 3.
    Away,
    /// They are on call, but none of their channels worked. Level 3.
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

/// A person's current quiet hours.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Quiet {
    /// When they end.
    pub until: UnixMs,
    /// The highest severity that is delayed.
    pub up_to: Severity,
}

impl Quiet {
    /// Until when a message with this worst severity is delayed, if at all.
    #[must_use]
    pub fn holds(self, worst: Severity) -> Option<UnixMs> {
        // A worse severity sorts first.
        (worst >= self.up_to).then_some(self.until)
    }
}
