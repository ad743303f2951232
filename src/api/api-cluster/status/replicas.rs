//! The effect of an unresponsive node on its replicas of Prometheus.

use super::{FaultLine, has_quorum};
use std::time::Duration;
use watchkeep_base::clock::now;
use watchkeep_membership::relocation;
use watchkeep_model::{NodeId, cluster::DeclaredState, shard::Shard};
use watchkeep_render::{cross_target, thanos};
use watchkeep_replica::complete;
use watchkeep_web::deps::{Deps, ObservedNode};

/// Adds to the fault of each silent node when its Prometheus moves, and a fault for shards that have none left.
pub(super) fn explain(
    deps: &Deps,
    state: &DeclaredState,
    reports: &[ObservedNode],
    faults: &mut Vec<FaultLine>,
) {
    let report_of = |id: NodeId| reports.iter().find(|node| node.status.id == id);
    let uptime_ms =
        report_of(deps.node).map_or(0, |own| now().0.saturating_sub(own.status.started.0));
    let silence = |id| Duration::from_millis(report_of(id).map_or(uptime_ms, |node| node.age_ms));
    let quorum = has_quorum(&deps.store.raft().borrow());
    for member in state.members.values() {
        let outlook = match relocation::moves_in(state, member.id, &silence) {
            _ if member.gone => {
                "Its Prometheus has moved to another node, and returns with it".to_owned()
            }
            Some(_) if !quorum => {
                "Its Prometheus cannot move to another node without a quorum".to_owned()
            }
            Some(wait) => format!("Its Prometheus moves to another node {}", in_words(wait)),
            None => continue,
        };
        let object = format!("node/{}", member.name);
        if let Some(fault) =
            faults.iter_mut().find(|it| it.code == "WK-3001" && it.object == object)
        {
            fault.message = format!("{}. {outlook}", fault.message);
        }
    }
    let unmonitored = relocation::unmonitored(state, &silence);
    let is_all = unmonitored.len() == usize::from(Shard::count(state));
    let what =
        if is_all { "nothing is monitored" } else { "the targets of its shard are not monitored" };
    let next =
        if quorum { "another starts within a minute" } else { "none can start without a quorum" };
    // A node that only the others cannot reach may well be running.
    let is_down =
        faults.iter().any(|fault| fault.code == "WK-3001" || fault.code == super::STORAGE_FAILED);
    faults.extend(unmonitored.iter().filter(|_| is_down).map(|shard| FaultLine {
        node: None,
        code: "WK-3003".into(),
        object: format!("component/{}", shard.prometheus()),
        message: format!(
            "no node with this Prometheus responds: as far as this node knows, {what}, and {next}"
        ),
        since: now().to_string(),
    }));
    faults.extend(unevaluated_rules(deps, state));
}

fn unevaluated_rules(deps: &Deps, state: &DeclaredState) -> Option<FaultLine> {
    if !cross_target::has_evaluator(state) {
        return None;
    }
    let missing = complete::missing(&deps.replicas(), state);
    (!missing.is_empty()).then(|| FaultLine {
        node: None,
code: "WK-3052".into(),
        object: format!("component/{}", thanos::RULE),
        message: format!(
            "rules across targets are not evaluated, and their alerts neither fire nor resolve: no replica of {} is ready",
            missing.join(" or ")
        ),
        since: now().to_string(),
    })
}

fn in_words(wait: Duration) -> String {
    match wait.as_secs().div_ceil(60) {
        0 | 1 => "within a minute".to_owned(),
        minutes => format!("in {minutes} minutes"),
    }
}
