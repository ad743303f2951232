//! The route tree, built from settings, routes, policies and teams. `alertmanager.yml`, the portal and the explanations
//! of who would be notified all use this one tree. Pure.
//!
//! ```text
//! default receiver ─┬─ routes and policies, by order and name
//!                   │     └─ lines of a policy, in their order
//!                   └─ one branch for each project whose team has a receiver
//! ```
//!
//! A reference to a deleted object is left out: two nodes can accept a route and the deletion of its receiver at the
//! same moment, and Alertmanager would refuse the whole file. A reference to an object that has moved to another project
//! is left out, too, so that no alerts go there by accident.

mod build;
mod describe;
pub mod explain;
mod index;
mod inhibition;
mod matching;
mod shift;

#[cfg(test)]
mod tests;

pub use build::tree;
pub use describe::{describe_matchers, phrase};
pub use explain::{
    Explanation, MatchedInhibition, MatchedRoute, explain, matched_routes, notifies_at,
};
pub use inhibition::equal;
pub(crate) use inhibition::{Declaration, InhibitRule, inhibit_rules};
pub use matching::{Assumed, Matching, PossibleRoute};
pub use shift::{Notified, Shift, shifts};

use watchkeep_model::{Kind, Name, spec::PolicyStep};

/// The receiver for alerts that match no branch, if there is no default receiver. No declared receiver can have
/// this name.
pub const NOBODY: &str = "_nobody";

/// A node of the route tree, with its children.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Branch {
    /// The declared object that it comes from.
    pub source: Source,
    /// Gets the alerts that match no child; `None` = nobody.
    pub receiver: Option<String>,
    /// Who is notified next, while nobody acknowledges the alert.
    pub steps: Vec<PolicyStep>,
    /// As written to Alertmanager; all must hold.
    pub matchers: Vec<String>,
    /// Alertmanager's `continue`: an alert that matches this branch is also tried against the next one.
    pub continue_: bool,
    /// What this branch declares; the rest is inherited.
    pub timing: Timing,
    /// It notifies only within one of these. Not inherited.
    pub active_time_intervals: Vec<String>,
    /// It does not notify within any of these. Not inherited.
    pub mute_time_intervals: Vec<String>,
    /// Matched in this order, before the branch itself.
    pub children: Vec<Self>,
}

/// How alerts are grouped and repeated; `None` = inherited.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Timing {
    /// Labels that make a group.
    pub group_by: Option<Vec<String>>,
    /// Alertmanager duration.
    pub group_wait: Option<String>,
    /// Alertmanager duration.
    pub group_interval: Option<String>,
    /// Alertmanager duration.
    pub repeat_interval: Option<String>,
}

impl Timing {
    /// Fills what is not set from the parent's timing.
    #[must_use]
    pub fn or(&self, parent: &Self) -> Self {
        let or = |own: &Option<String>, parent: &Option<String>| own.clone().or(parent.clone());
        Self {
            group_by: self.group_by.clone().or_else(|| parent.group_by.clone()),
            group_wait: or(&self.group_wait, &parent.group_wait),
            group_interval: or(&self.group_interval, &parent.group_interval),
            repeat_interval: or(&self.repeat_interval, &parent.repeat_interval),
        }
    }
}

/// Where a branch comes from.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub enum Source {
    /// The root: the settings' default receiver.
    #[default]
    Default,
    /// A route.
    Route {
        name: Name,
        /// Display name; may be empty.
        title: String,
    },
    /// A policy.
    Policy {
        name: Name,
        /// Display name; may be empty.
        title: String,
    },
    /// A line of a policy.
    Line {
        /// The policy.
        policy: Name,
        /// Position in the policy, from 0.
        number: usize,
        /// Display name; may be empty.
        title: String,
    },
    /// The team that owns a project.
    Team {
        name: Name,
        /// Display name; may be empty.
        title: String,
        project: Name,
    },
}

impl Source {
    /// The object that declares it.
    #[must_use]
    pub fn object(&self) -> Option<(Kind, &Name)> {
        match self {
            Self::Default => None,
            Self::Route { name, .. } => Some((Kind::Route, name)),
            Self::Policy { name, .. } | Self::Line { policy: name, .. } => {
                Some((Kind::Policy, name))
            }
            Self::Team { name, .. } => Some((Kind::Team, name)),
        }
    }
}
