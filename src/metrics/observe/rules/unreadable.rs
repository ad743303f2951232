//! Tracks the replicas that are ready, but whose alerts cannot be read. Nothing else would report them: their probes
//! succeed, and their alerts still reach Alertmanager.

use crate::prometheus::QueryError;
use std::{
    collections::BTreeMap,
    time::{Duration, Instant},
};
use watchkeep_model::NodeId;

/// Longer than a replica that has died still counts as ready.
const TOLERANCE: Duration = Duration::from_secs(30);

/// The reads of one round that failed, by node and component.
pub(super) type ReadFailures = BTreeMap<(NodeId, &'static str), QueryError>;

/// Since when every round has failed to read a replica, and the last error.
#[derive(Default)]
pub(super) struct UnreadableReplicas(BTreeMap<(NodeId, &'static str), (Instant, QueryError)>);

impl UnreadableReplicas {
    pub(super) fn update(&mut self, failures: ReadFailures, now: Instant) {
        let since = |replica| self.0.get(&replica).map_or(now, |(since, _)| *since);
        self.0 = failures.into_iter().map(|(it, error)| (it, (since(it), error))).collect();
    }

    pub(super) fn fault(&self, now: Instant, name_of: impl Fn(NodeId) -> String) -> Option<String> {
        let lasting = self.0.iter().filter(|(_, (since, _))| now - *since >= TOLERANCE);
        let lines = lasting.map(|((node, component), (_, error))| {
            let (QueryError::NoReplica(reason)
            | QueryError::Refused(reason)
            | QueryError::Unreadable { reason, .. }) = error;
            format!(
                "{component} on {} is ready, but its alerts cannot be read: {reason}",
                name_of(*node)
            )
        });
        lines.reduce(|all, line| format!("{all}; {line}"))
    }
}
