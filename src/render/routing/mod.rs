//! The route tree, built from settings, routes, policies and teams. `alertmanager.yml`, the portal and the explanations
//! of who would be notified all use this one tree. Pure.
//!
//! ```text
//! default receiver ─┬─ routes and policies, by order and name
//!                   │     └─ lines of a policy, in their order
//!                   └─ one branch a project whose team has a receiver
//! ```
//!
//! A reference to a deleted object is left out: two nodes can accept a route and the deletion of its receiver at the
//! same moment, and Alertmanager would refuse the whole file. A reference to an object that has moved to another project
//! is left out, too, so that no alerts go there by accident.

mod build;
pub mod explain;
mod inhibition;
mod matching;
mod shift;
mod words;

#[cfg(test)]
mod tests;

pub use build::tree;
pub use explain::{Explanation, HeldBack, MatchedRoute, explain, is_silenced, notifies_at};
pub use inhibition::equal;
pub use matching::Matching;
pub use shift::{Notified, Shift, shifts};
pub use words::{matchers_in_words, phrase};

use watchkeep_model::{Kind, Name, spec::PolicyStep};

/// Takes alerts that no branch takes when there is no default receiver; no declared receiver can
/// have this name.
pub const NOBODY: &str = "_nobody";

/// One branch of the tree with what is below it.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Branch {
    /// The declared object that it comes from.
    pub source: Source,
    /// Gets the alerts that no child takes; `None` = nobody.
    pub receiver: Option<String>,
    /// Who is notified next, while nobody acknowledges the alert.
    pub steps: Vec<PolicyStep>,
    /// As written to Alertmanager; all must hold.
    pub matchers: Vec<String>,
    /// Matching goes on with the next branch after this one has taken an alert.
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
    pub fn or(&self, above: &Self) -> Self {
        let or = |own: &Option<String>, above: &Option<String>| own.clone().or(above.clone());
        Self {
            group_by: self.group_by.clone().or_else(|| above.group_by.clone()),
            group_wait: or(&self.group_wait, &above.group_wait),
            group_interval: or(&self.group_interval, &above.group_interval),
            repeat_interval: or(&self.repeat_interval, &above.repeat_interval),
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
        /// For people; may be empty.
        title: String,
    },
    /// A policy.
    Policy {
        name: Name,
        /// For people; may be empty.
        title: String,
    },
    /// A line of a policy.
    Line {
        /// The policy.
        policy: Name,
        /// Place in the policy, from 0.
        number: usize,
        /// For people; may be empty.
        title: String,
    },
    /// The team that looks after a project.
    Team {
        name: Name,
        /// For people; may be empty.
        title: String,
        /// The project.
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
