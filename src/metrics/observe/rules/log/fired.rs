//! How often rules fired.

use crate::rules::{observed::State, track::Transition};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use watchkeep_model::UnixMs;

/// How often a rule fired, and how long.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Fired {
    /// Firings that began.
    pub times: u64,
    /// Firings that ended.
    pub ended: u64,
    /// How long those lasted together.
    pub lasted_ms: u64,
    /// `times` by the project of the alert. Older nodes pass over it. Level 4.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub projects: BTreeMap<String, u64>,
}

impl Fired {
    pub(super) fn add(&mut self, other: Self) {
        self.times += other.times;
        self.ended += other.ended;
        self.lasted_ms += other.lasted_ms;
        for (project, times) in other.projects {
            *self.projects.entry(project).or_default() += times;
        }
    }

    /// The counts that a transition adds. `since` is when the alert entered the state that it now leaves.
    pub(super) fn of(transition: &Transition, since: UnixMs) -> Self {
        match (transition.from, transition.to) {
            (_, State::Firing) => {
                let project = transition.labels.get("project").map(|name| (name.clone(), 1));
                Self { times: 1, projects: project.into_iter().collect(), ..Self::default() }
            }
            (State::Firing, _) => {
                Self { ended: 1, lasted_ms: transition.at.since(since), ..Self::default() }
            }
            _ => Self::default(),
        }
    }

    /// Firings by project. Those that were counted without one belong to the project of the rule, `own`.
    pub fn by_project<'a>(&'a self, own: &'a str) -> impl Iterator<Item = (&'a str, u64)> {
        let rest = self.times.saturating_sub(self.projects.values().sum());
        self.projects.iter().map(|(name, times)| (name.as_str(), *times)).chain([(own, rest)])
    }
}

/// By group and name of the rule.
pub type FiredByRule = BTreeMap<(String, String), Fired>;
