//! What the receivers got: one [`Message`] for each alert in a notification.

use crate::{Ms, Project, seconds};
use std::fmt;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Message {
    pub at: Ms,
    pub receiver: Receiver,
    pub subject: Subject,
    /// Which firing of the alert it is about, as the product counts.
    pub episode: u64,
    pub status: Status,
}

/// Where a message arrives. Each is a channel of its own.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Receiver {
    /// Gets all alerts of the project.
    Team(Project),
    /// Takes the team's place after [`crate::Action::SwapChannel`].
    SecondChannel(Project),
    /// Takes the team's place after [`crate::Action::Reroute`].
    Deputy(Project),
    /// The step of the project's policy.
    Escalation(Project),
    Admins,
}

impl Receiver {
    pub fn all() -> impl Iterator<Item = Self> {
        Project::ALL.into_iter().flat_map(Self::of).chain([Self::Admins])
    }

    pub(crate) const fn of(project: Project) -> [Self; 4] {
        [
            Self::Team(project),
            Self::SecondChannel(project),
            Self::Deputy(project),
            Self::Escalation(project),
        ]
    }

    /// The name of its channel.
    #[must_use]
    pub fn name(self) -> String {
        match self {
            Self::Team(project) => project.name().to_owned(),
            Self::SecondChannel(project) => format!("{}-second", project.name()),
            Self::Deputy(project) => format!("{}-deputy", project.name()),
            Self::Escalation(project) => format!("{}-step", project.name()),
            Self::Admins => "admins".to_owned(),
        }
    }

    #[must_use]
    pub fn named(name: &str) -> Option<Self> {
        Self::all().find(|it| it.name() == name)
    }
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
    /// Never true in a story: a series is lost only with its source or its monitor.
    Gone,
    /// Never true in a story: no rule has a side condition.
    Unmatched,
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
            "gone" => Some(Self::Gone),
            "unmatched" => Some(Self::Unmatched),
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
        let Self { at, receiver, subject, episode, status } = self;
        write!(f, "{} {receiver:?} got {status:?} #{episode} of {subject:?}", seconds(*at))
    }
}
