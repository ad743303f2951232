//! What the receivers got: one [`Message`] for each alert in a notification.

use crate::{Ms, Project, seconds};
use std::fmt;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Message {
    pub at: Ms,
    pub receiver: Receiver,
    pub subject: Subject,
    pub status: Status,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Receiver {
    /// Gets all alerts of the project.
    Team(Project),
    /// The step of the project's policy.
    Escalation(Project),
    Admins,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Subject {
    /// The monitor's own alert. `revision` counts how often it has been relabelled.
    Monitor { monitor: usize, revision: usize },
    /// The one alert for a parent and all behind it.
    Dependency { parent: usize },
    /// Anything else is about Watchkeep itself; with its name.
    Watchkeep(String),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Status {
    Firing,
    /// A "resolved" without a reason claims [`EndReason::Recovered`].
    Resolved(EndReason),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum EndReason {
    Recovered,
    Replaced,
    Removed,
    Changed,
}

impl EndReason {
    /// From `endReason` in a webhook.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        match text {
            "recovered" => Some(Self::Recovered),
            "replaced" => Some(Self::Replaced),
            "removed" => Some(Self::Removed),
            "changed" => Some(Self::Changed),
            _ => None,
        }
    }
}

impl Subject {
    #[must_use]
    pub const fn monitor(&self) -> Option<usize> {
        match *self {
            Self::Monitor { monitor, .. } | Self::Dependency { parent: monitor } => Some(monitor),
            Self::Watchkeep(_) => None,
        }
    }
}

impl fmt::Display for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { at, receiver, subject, status } = self;
        write!(f, "{} {receiver:?} got {status:?} of {subject:?}", seconds(*at))
    }
}
