//! Which monitors are behind a parent that is down.

use std::collections::{HashMap, HashSet};
use watchkeep_health::monitor::{State, Status};
use watchkeep_model::{cluster::DeclaredState, dependency::Graph, monitor::Monitor};

#[derive(Default)]
pub(super) struct Behind<'o> {
    /// By the id of each monitor: the first parent on the way to it that is down.
    parents: HashMap<&'o str, &'o Monitor>,
    counts: HashMap<&'o str, usize>,
}

impl<'o> Behind<'o> {
    /// Only `statuses` count, so this names nothing that the client may not see.
    pub(super) fn among(statuses: &[Status<'o>], state: &DeclaredState) -> Self {
        let failing =
            statuses.iter().filter(|it| matches!(it.state(), State::Down | State::Unknown));
        let failing: HashMap<&str, &Status<'o>> =
            failing.map(|it| (it.entry.monitor.id.as_str(), it)).collect();
        let graph = Graph::of(state);
        let mut behind = Self::default();
        let mut parents = if failing.is_empty() { Vec::new() } else { graph.parents() };
        // A parent covers more than any parent behind it.
        parents.sort_by_key(|it| std::cmp::Reverse(it.inhibited.len()));
        let mut roots = HashSet::new();
        for parent in &parents {
            let own =
                failing.get(parent.monitor.id.as_str()).filter(|it| it.state() == State::Down);
            let Some(own) = own.map(|it| &*it.entry.monitor) else { continue };
            if behind.parents.contains_key(own.id.as_str()) {
                continue;
            }
            roots.insert(own.id.as_str());
            for child in parent.inhibited.iter().filter_map(|it| failing.get(it.id.as_str())) {
                let id = child.entry.monitor.id.as_str();
                if !roots.contains(id) && !behind.parents.contains_key(id) {
                    behind.parents.insert(id, own);
                    *behind.counts.entry(&own.id).or_default() += 1;
                }
            }
        }
        behind
    }

    pub(super) fn parent(&self, id: &str) -> Option<&'o Monitor> {
        self.parents.get(id).copied()
    }

    pub(super) fn count(&self, id: &str) -> usize {
        self.counts.get(id).copied().unwrap_or_default()
    }
}
