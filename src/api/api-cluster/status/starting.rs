//! A node that has just started has had no time to hear from the others, and does not blame them.

use super::{NodeLine, NodeState, SILENT_AGE_MS, Status};
use watchkeep_base::clock::now;
use watchkeep_web::deps::ObservedNode;

/// Faults that are concluded from missing reports.
const OF_SILENCE: [&str; 3] = ["WK-3001", "WK-3003", "WK-3052"];

/// `own` is the report of the responding node.
pub(super) fn mark(mut status: Status, own: Option<&ObservedNode>) -> Status {
    let is_recent = own.is_none_or(|it| now().0.abs_diff(it.status.started.0) < SILENT_AGE_MS);
    let is_awaited = |node: &NodeLine| node.state == NodeState::Silent && node.last_seen.is_none();
    if is_recent && (!status.cluster.quorum || status.nodes.iter().any(is_awaited)) {
        status.cluster.starting = true;
        status.faults.retain(|it| !OF_SILENCE.contains(&it.code.as_str()));
    }
    status
}
