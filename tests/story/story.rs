//! What happens to the monitors and to the cluster, and when.

use crate::{Ms, seconds};
use std::fmt;

/// At time 0 every monitor is declared and healthy, and everything runs.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Story {
    pub monitors: Vec<Monitor>,
    /// In the order in which they happen.
    pub events: Vec<Event>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Monitor {
    pub kind: Kind,
    pub project: Project,
    /// Its policy has a step, to [`crate::Receiver::Escalation`].
    pub escalates: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    /// The nodes probe it.
    Site,
    /// An agent runs it, so there is no data while that is stopped.
    Check { agent: usize },
    /// It fails and recovers by a report to the cluster.
    Job,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Project {
    Shop,
    Bank,
}

impl Project {
    pub const ALL: [Self; 2] = [Self::Shop, Self::Bank];

    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Shop => "shop",
            Self::Bank => "bank",
        }
    }
}

/// The action took place at some moment from `at` to `done`. A plan has the same time in both.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Event {
    pub at: Ms,
    pub done: Ms,
    pub action: Action,
}

impl Event {
    #[must_use]
    pub const fn new(at: Ms, action: Action) -> Self {
        Self { at, done: at, action }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Suppression {
    Maintenance,
    Silence,
}

/// Numbers are indexes into [`Story::monitors`], except those of agents and nodes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Action {
    Fail(usize),
    Recover(usize),
    /// In the monitor's project, and for this monitor alone.
    Suppress(usize, Suppression),
    Unsuppress(usize, Suppression),
    /// A parent is a site that has no parent itself, and is never relabelled or removed.
    AddDependency {
        child: usize,
        parent: usize,
    },
    RemoveDependency {
        child: usize,
        parent: usize,
    },
    /// A threshold under which the monitor's alert does not fire.
    SetThreshold(usize),
    RemoveThreshold(usize),
    /// Acknowledges the monitor's alert, if it fires.
    Acknowledge(usize),
    /// Raises the monitor's revision by one. That is a label of its alert, and begins at 0.
    Relabel(usize),
    Remove(usize),
    /// Declares a removed monitor again, as it was.
    Restore(usize),
    StopAgent(usize),
    StartAgent(usize),
    /// One of three, with its programs; the other two run meanwhile.
    StopNode(usize),
    StartNode(usize),
    StopCluster,
    StartCluster,
}

impl Action {
    /// The monitor that it happens to.
    #[must_use]
    pub const fn monitor(self) -> Option<usize> {
        match self {
            Self::Fail(monitor)
            | Self::Recover(monitor)
            | Self::Suppress(monitor, _)
            | Self::Unsuppress(monitor, _)
            | Self::AddDependency { child: monitor, .. }
            | Self::RemoveDependency { child: monitor, .. }
            | Self::SetThreshold(monitor)
            | Self::RemoveThreshold(monitor)
            | Self::Acknowledge(monitor)
            | Self::Relabel(monitor)
            | Self::Remove(monitor)
            | Self::Restore(monitor) => Some(monitor),
            Self::StopAgent(_)
            | Self::StartAgent(_)
            | Self::StopNode(_)
            | Self::StartNode(_)
            | Self::StopCluster
            | Self::StartCluster => None,
        }
    }

    /// Whether it is a change that a user makes through the API.
    #[must_use]
    pub const fn is_change(self) -> bool {
        self.monitor().is_some() && !matches!(self, Self::Fail(_) | Self::Recover(_))
    }
}

impl Story {
    /// Whether the action is a request to the cluster, and so cannot happen while that is stopped.
    #[must_use]
    pub fn needs_cluster(&self, action: Action) -> bool {
        action.is_change() || action.monitor().is_some_and(|it| self.monitors[it].kind == Kind::Job)
    }

    /// When the last event was done.
    #[must_use]
    pub fn end(&self) -> Ms {
        self.events.iter().map(|event| event.done).max().unwrap_or(0)
    }
}

impl fmt::Display for Event {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {:?}", seconds(self.at), self.action)?;
        if self.done >= self.at + 500 {
            write!(f, " (until {})", seconds(self.done))?;
        }
        Ok(())
    }
}
