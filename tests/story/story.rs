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
    /// It is a group of its own, with a long group interval. Only for sites that do not escalate.
    pub is_slow: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    /// The nodes probe it.
    Site,
    /// An agent runs it, so there is no data while that is stopped.
    Check { agent: usize },
    /// It fails and recovers by a report to the cluster.
    Job,
    /// A rule of its own watches it. It has no maintenances, dependencies or thresholds, and is never relabelled or
    /// removed.
    Rule(Shape),
}

/// How a monitor's own rule differs from a plain one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Shape {
    /// It reads what a slower group records.
    Recorded,
    /// Its series comes through a relay, with the job and instance of something that is no target.
    Federated,
    /// Its series comes by remote write.
    Pushed,
    /// Its group has a query offset.
    Offset,
    /// It is a sum over the monitor and a bystander that is always healthy.
    Aggregated,
    /// `probe_success == 1`: the monitor fails by being reachable. It has no source that could stop.
    WantedDown,
    /// All such rules of a project have one name and one group, and differ in a label. They are never edited.
    SharedName,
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

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Damage {
    FlippedBit,
    CutFile,
    EmptyFile,
    /// None on a node without a Prometheus.
    Wal,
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
    /// Gives the monitor's own rule another expression with the same meaning.
    EditRule(usize),
    /// The exporter, relay or sender from which the monitor's own rule has its data.
    StopSource(usize),
    StartSource(usize),
    /// [`crate::Receiver::Team`] responds with an error.
    BreakChannel(Project),
    MendChannel(Project),
    /// The team's receiver gets [`crate::Receiver::SecondChannel`] instead of its channel.
    SwapChannel(Project),
    SwapBack(Project),
    /// The policy sends what does not escalate to [`crate::Receiver::Deputy`].
    Reroute(Project),
    RouteBack(Project),
    StopAgent(usize),
    StartAgent(usize),
    /// One of three, with its programs; the other two run meanwhile.
    StopNode(usize),
    StartNode(usize),
    /// Of a node that is stopped. It excuses no late or missing message, whatever the status says.
    Damage(usize, Damage),
    /// The node's clock goes two days ahead.
    StepClock(usize),
    ReturnClock(usize),
    /// A target of a third project exports more series than it may.
    Flood,
    EndFlood,
    StopCluster,
    StartCluster,
    /// Two nodes stop. The third has a Prometheus, and goes on.
    LoseQuorum,
    RegainQuorum,
    /// No request follows until the restore, which would undo it.
    BackUp,
    /// Starts the stopped cluster from the last backup, on empty disks.
    RestoreBackup,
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
            | Self::Restore(monitor)
            | Self::EditRule(monitor)
            | Self::StopSource(monitor)
            | Self::StartSource(monitor) => Some(monitor),
            Self::BreakChannel(_)
            | Self::MendChannel(_)
            | Self::SwapChannel(_)
            | Self::SwapBack(_)
            | Self::Reroute(_)
            | Self::RouteBack(_)
            | Self::StopAgent(_)
            | Self::StartAgent(_)
            | Self::StopNode(_)
            | Self::StartNode(_)
            | Self::Damage(..)
            | Self::StepClock(_)
            | Self::ReturnClock(_)
            | Self::Flood
            | Self::EndFlood
            | Self::StopCluster
            | Self::StartCluster
            | Self::LoseQuorum
            | Self::RegainQuorum
            | Self::BackUp
            | Self::RestoreBackup => None,
        }
    }

    /// Whether it is a change that a user makes through the API.
    #[must_use]
    pub const fn is_change(self) -> bool {
        match self {
            Self::SwapChannel(_) | Self::SwapBack(_) | Self::Reroute(_) | Self::RouteBack(_) => {
                true
            }
            Self::Fail(_) | Self::Recover(_) | Self::StopSource(_) | Self::StartSource(_) => false,
            _ => self.monitor().is_some(),
        }
    }
}

impl Story {
    /// Whether the action is a request to the cluster, and so cannot happen while that is stopped.
    #[must_use]
    pub fn needs_cluster(&self, action: Action) -> bool {
        action.is_change() || action.monitor().is_some_and(|it| self.monitors[it].kind == Kind::Job)
    }

    #[must_use]
    pub fn has_dependencies(&self) -> bool {
        self.events.iter().any(|it| matches!(it.action, Action::AddDependency { .. }))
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
