//! The outcome of a delivery attempt.

use crate::{alert::cut, cause::Cause};
use serde::{Deserialize, Serialize};
use watchkeep_model::wording::Fault;

/// How an attempt ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Class {
    /// The service has delivered it.
    Delivered,
    /// The service has queued it.
    Accepted,
    /// Not accepted; try again.
    Retry,
    /// Rate limited by the service; does not count against the retry schedule.
    Limited,
    /// Rejected permanently.
    Rejected,
    /// It may have been accepted; it is sent again under the same ID.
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

    #[must_use]
    pub const fn is_success(self) -> bool {
        matches!(self, Self::Delivered | Self::Accepted)
    }
}

/// How an attempt ended, and why.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outcome {
    pub class: Class,
    /// For people: short, without addresses or secrets.
    pub reason: String,
    /// `None` on success, or if only `reason` explains the failure. Level 3.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cause: Option<Cause>,
    /// The part of `reason` that comes from the service or the operating system: a code and its text. Level 3.
    #[serde(rename = "said", default, skip_serializing_if = "String::is_empty")]
    pub detail: String,
    /// HTTP or SMTP status, where there was one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub status: Option<u16>,
    /// The service asked us to wait this long, in milliseconds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub wait_ms: Option<u64>,
    /// How long the attempt took, in milliseconds.
    #[serde(default)]
    pub took_ms: u64,
    /// The service's ID of the message, if it can be edited there. Level 4.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub message: Option<String>,
    /// The error in the channel's own template, if the message was sent without it. Not stored.
    #[serde(skip)]
    pub template: Option<Fault>,
}

/// Longest `detail` that is kept, in bytes.
const MAX_DETAIL: usize = 400;

impl Outcome {
    /// An outcome with only a reason.
    pub fn new(class: Class, reason: impl Into<String>) -> Self {
        Self {
            class,
            reason: reason.into(),
            cause: None,
            detail: String::new(),
            status: None,
            wait_ms: None,
            took_ms: 0,
            message: None,
            template: None,
        }
    }

    /// An outcome whose reason is the text of `cause`, followed by `detail`.
    pub fn with_cause(class: Class, cause: Cause, detail: impl Into<String>) -> Self {
        Self::new(class, "").because(cause, detail).with_reason_from_cause()
    }

    /// A refusal that is not known to be permanent. No list of a vendor's codes is complete, so it is retried.
    pub fn unrecognized(detail: impl Into<String>) -> Self {
        Self::with_cause(Class::Retry, Cause::Refused, detail)
    }

    /// The service works, and refused this message or could not reach this recipient. That gets a few retries, the
    /// fallback starts at once, and the channel's other messages do not wait.
    #[must_use]
    pub fn is_soft_refusal(&self) -> bool {
        self.class == Class::Retry && matches!(self.cause, Some(Cause::Refused | Cause::Recipient))
    }

    /// Sets the cause and the detail, and keeps the reason.
    #[must_use]
    pub fn because(self, cause: Cause, detail: impl Into<String>) -> Self {
        let mut detail = detail.into();
        cut(&mut detail, MAX_DETAIL);
        Self { cause: Some(cause), detail, ..self }
    }

    /// Replaces the detail and rebuilds the reason. Does nothing if there is no cause.
    #[must_use]
    pub fn with_detail(self, detail: impl Into<String>) -> Self {
        match self.cause {
            Some(cause) => self.because(cause, detail).with_reason_from_cause(),
            None => self,
        }
    }

    fn with_reason_from_cause(self) -> Self {
        let words = self.cause.map_or("", Cause::words);
        let reason = match self.detail.as_str() {
            "" => words.to_owned(),
            detail => format!("{words} ({detail})"),
        };
        Self { reason, ..self }
    }
}
