//! A delivery: one queued notification for one channel.
//!
//! ```text
//!            claim (durable)          response
//! waiting ───────────────────► sending ──────► delivered │ rejected ──► receipt, row removed
//!    ▲                           │ retry, limited, unknown
//!    └───────────────────────────┘ until `expires_at`; then receipt `failed`
//! ```

mod id;

pub use id::DeliveryId;

use super::person::InPerson;
use serde::{Deserialize, Serialize};
use watchkeep_channel::{
    alert::Status,
    message::{Item, NotificationKind},
    outcome::{Class, Outcome},
};
use watchkeep_model::{NodeId, UnixMs, label::Labels};

/// Stands in for the Raft term in the attempts of a node without quorum.
pub const ALONE: u64 = 0;

/// One attempt to send.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Attempt {
    /// Its number, starting at 1.
    pub n: u32,
    /// When it began.
    pub at: UnixMs,
    /// The node that sent.
    pub node: NodeId,
    /// In which Raft term; [`ALONE`] from a local spool.
    pub term: u64,
    /// How it ended; `None` = not known (yet).
    pub outcome: Option<Outcome>,
}

/// One notification to one channel.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Delivery {
    /// The same on every attempt.
    pub id: DeliveryId,
    /// When the alerts came in.
    pub created: UnixMs,
    /// The receiver's name.
    pub receiver: String,
    /// The channel's name.
    pub channel: String,
    /// `spec.type` of the channel when it was queued.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub kind: String,
    /// The recipient; empty for channels that have none.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub to: String,
    pub about: NotificationKind,
    /// Labels of Alertmanager's group.
    #[serde(default)]
    pub group_labels: Labels,
    /// The alerts; their content is in the episodes. At most [`MAX_ITEMS`].
    pub items: Vec<Item>,
    /// Alerts that Alertmanager left out.
    #[serde(default)]
    pub truncated_alerts: u64,
    /// Notifications merged into this one.
    #[serde(default)]
    pub merged: u32,
    /// Alerts of merged notifications that did not fit.
    #[serde(default)]
    pub omitted: u64,
    /// No attempt is made after this time.
    pub expires_at: UnixMs,
    /// The earliest time of the next attempt.
    pub next_at: UnixMs,
    /// Attempts so far.
    #[serde(default)]
    pub n_attempts: u32,
    /// The latest [`KEPT_ATTEMPTS`] of them.
    #[serde(default)]
    pub attempts: Vec<Attempt>,
    /// It comes from the spool of a node that had no quorum.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub local: bool,
    /// The person it is for, if the channel addresses individuals. Level 3.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub person: Option<Box<InPerson>>,
    /// If set, this delivery edits the service's existing message with this id and sends no new one.
    /// Level 4.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub changes: Option<String>,
}

/// Attempts kept for the receipt.
pub const KEPT_ATTEMPTS: usize = 30;

impl Delivery {
    /// The channel and the recipient, if it has several. Deliveries of one lane share limits, order and merging.
    #[must_use]
    pub fn lane(&self) -> (&str, &str) {
        (&self.channel, &self.to)
    }

    /// Begins the next attempt.
    pub fn begin(&mut self, at: UnixMs, node: NodeId, term: u64) {
        self.n_attempts = self.n_attempts.saturating_add(1);
        if self.attempts.len() >= KEPT_ATTEMPTS {
            self.attempts.remove(0);
        }
        self.attempts.push(Attempt { n: self.n_attempts, at, node, term, outcome: None });
    }

    /// Removes the latest attempt, which has not been made yet.
    pub fn withdraw(&mut self) -> Option<Attempt> {
        let attempt = self.attempts.pop()?;
        self.n_attempts = self.n_attempts.saturating_sub(1);
        Some(attempt)
    }

    /// Puts back an attempt that [`Self::withdraw`] removed.
    pub fn resume(&mut self, attempt: Attempt) {
        self.n_attempts = attempt.n;
        self.attempts.push(attempt);
    }

    /// Records the outcome of the latest attempt.
    pub fn end(&mut self, outcome: Outcome) {
        if let Some(attempt) = self.attempts.last_mut() {
            attempt.outcome = Some(outcome);
        }
    }

    /// Whether the latest attempt began, but its outcome is unknown.
    #[must_use]
    pub fn is_uncertain(&self) -> bool {
        self.attempts.last().is_some_and(|attempt| attempt.outcome.is_none())
    }

    /// The outcome of the latest attempt if it is a final rejection, which a service may report after accepting.
    #[must_use]
    pub fn refusal(&self) -> Option<&Outcome> {
        self.last_outcome().filter(|outcome| outcome.class == Class::Rejected)
    }

    /// How the latest attempt ended, if that is known.
    #[must_use]
    pub fn last_outcome(&self) -> Option<&Outcome> {
        self.attempts.last()?.outcome.as_ref()
    }

    /// Attempts that ended in [`Outcome::is_soft_refusal`].
    #[must_use]
    pub fn soft_refusals(&self) -> usize {
        let outcomes = self.attempts.iter().filter_map(|attempt| attempt.outcome.as_ref());
        outcomes.filter(|outcome| outcome.is_soft_refusal()).count()
    }

    /// Whether it had a soft refusal. It is still retried then, but its fallback has begun.
    #[must_use]
    pub fn was_soft_refused(&self) -> bool {
        self.soft_refusals() > 0
    }

    /// It waits for the end of a person's quiet hours or a route's muted hours, or comes right after it.
    #[must_use]
    pub fn is_delayed(&self) -> bool {
        let until = self.person.as_ref().and_then(|person| person.quiet_until);
        let is_muted = self.about == NotificationKind::Resolved && self.next_at > self.created;
        (until.is_some() || is_muted) && self.n_attempts == 0
    }

    /// The status of its alerts at the time it was queued.
    #[must_use]
    pub const fn status(&self) -> Status {
        match self.about {
            NotificationKind::Firing | NotificationKind::Repeat => Status::Firing,
            NotificationKind::Resolved => Status::Resolved,
        }
    }
}
