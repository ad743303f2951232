//! How an attempt ended, and what follows from that.

use crate::{alert::cut, cause::Cause};
use serde::{Deserialize, Serialize};
use watchkeep_model::wording::Fault;

/// How an attempt ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Class {
    /// The other side has it.
    Delivered,
    /// The other side queued it.
    Accepted,
    /// Not taken; try again.
    Retry,
    /// Held back by a limit of the other side; does not count against the schedule.
    Limited,
    /// Refused for good.
    Rejected,
    /// It may have been taken; sent again under the same id.
    Unknown,
}

impl Class {
    /// Every class, for counters.
    pub const ALL: [Self; 6] = [
        Self::Delivered,
        Self::Accepted,
        Self::Retry,
        Self::Limited,
        Self::Rejected,
        Self::Unknown,
    ];

    /// As in JSON.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Delivered => "delivered",
            Self::Accepted => "accepted",
            Self::Retry => "retry",
            Self::Limited => "limited",
            Self::Rejected => "rejected",
            Self::Unknown => "unknown",
        }
    }

    /// The other side has it.
    #[must_use]
    pub const fn is_success(self) -> bool {
        matches!(self, Self::Delivered | Self::Accepted)
    }
}

/// How an attempt ended, in words.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outcome {
    /// What follows from it.
    pub class: Class,
    /// For people: short, without addresses or secrets.
    pub reason: String,
    /// What it comes down to; none where it was taken, or `reason` alone says it. Level 3.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cause: Option<Cause>,
    /// The part of `reason` that is the other side's, or the system's: a code and its words. Level 3.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub said: String,
    /// HTTP or SMTP status, where there was one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub status: Option<u16>,
    /// The other side asked to wait this long, in milliseconds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub wait_ms: Option<u64>,
    /// How long the attempt took, in milliseconds.
    #[serde(default)]
    pub took_ms: u64,
    /// What the service calls the message, where it can be changed there. Level 4.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub message: Option<String>,
    /// What is wrong with the channel's own template, where the message went without it. Not kept.
    #[serde(skip)]
    pub template: Option<Fault>,
}

/// Longest text of somebody else that is kept.
const SAID: usize = 400;

impl Outcome {
    /// Without anything but its reason.
    pub fn new(class: Class, reason: impl Into<String>) -> Self {
        Self {
            class,
            reason: reason.into(),
            cause: None,
            said: String::new(),
            status: None,
            wait_ms: None,
            took_ms: 0,
            message: None,
            template: None,
        }
    }

    /// What `cause` means, with the other side's own words.
    pub fn with_cause(class: Class, cause: Cause, said: impl Into<String>) -> Self {
        Self::new(class, "").because(cause, said).in_full()
    }

    /// A refusal that is not known to be permanent. No list of a vendor's codes is complete, so it is retried.
    pub fn unrecognized(said: impl Into<String>) -> Self {
        Self::with_cause(Class::Retry, Cause::Refused, said)
    }

    /// The service works, and refused this message or could not reach this recipient. That gets a few retries, the
    /// fallback starts at once, and the channel's other messages do not wait.
    #[must_use]
    pub fn is_soft_refusal(&self) -> bool {
        self.class == Class::Retry && matches!(self.cause, Some(Cause::Refused | Cause::Recipient))
    }

    /// Says what its reason comes down to, and which part of it is somebody else's.
    #[must_use]
    pub fn because(self, cause: Cause, said: impl Into<String>) -> Self {
        let mut said = said.into();
        cut(&mut said, SAID);
        Self { cause: Some(cause), said, ..self }
    }

    /// The same cause in better words of the other side.
    #[must_use]
    pub fn in_words(self, said: impl Into<String>) -> Self {
        match self.cause {
            Some(cause) => self.because(cause, said).in_full(),
            None => self,
        }
    }

    fn in_full(self) -> Self {
        let words = self.cause.map_or("", Cause::words);
        let reason = match self.said.as_str() {
            "" => words.to_owned(),
            said => format!("{words} ({said})"),
        };
        Self { reason, ..self }
    }
}
