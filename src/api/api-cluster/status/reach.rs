//! Faults of connectivity: distinguishes nodes that are down from nodes that only cannot be reached.

use super::{FaultLine, NodeLine, NodeState, SILENT_AGE_MS, STORAGE_FAILED};
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_base::clock::now;
use watchkeep_membership::status::ports::blocked_port;
use watchkeep_model::cluster::Member;
use watchkeep_web::deps::ObservedNode;

/// How rustls words a certificate that is refused for its dates, on either side.
const WRONG_DATES: [&str; 4] = ["not valid yet", "NotValidYet", "certificate expired", "Expired"];

/// The faults as `me`, the responding node, sees them.
pub(super) fn faults(
    me: Option<&Member>,
    reports: &[ObservedNode],
    nodes: &mut [NodeLine],
) -> Vec<FaultLine> {
    let (explained, own) = me.and_then(|me| own_unreachability(me, reports, nodes)).unzip();
    let mut explained: BTreeSet<String> = explained.unwrap_or_default();
    let has_stopped =
        |node: &&ObservedNode| node.status.faults.iter().any(|it| it.code == STORAGE_FAILED);
    explained.extend(reports.iter().filter(has_stopped).map(|node| node.status.id.to_string()));
    let silent = silent_faults(nodes, &explained, reports);
    let mut faults: Vec<FaultLine> = own.into_iter().chain(silent).collect();
    faults.extend(unreached_faults(reports, nodes));
    degrade_blocked(reports, nodes);
    faults
}

/// Only the other nodes notice a blocked port.
fn degrade_blocked(reports: &[ObservedNode], nodes: &mut [NodeLine]) {
    for node in nodes.iter_mut().filter(|it| it.state == NodeState::Ready) {
        let mut fresh = reports.iter().filter(|it| it.age_ms < SILENT_AGE_MS);
        if fresh.any(|it| blocked_port(&it.status.faults, &node.name).is_some()) {
            node.state = NodeState::Degraded.into();
        }
    }
}

/// A silent node cannot report its own fault. Those in `explained` are silent for a known reason.
fn silent_faults(
    nodes: &[NodeLine],
    explained: &BTreeSet<String>,
    reports: &[ObservedNode],
) -> Vec<FaultLine> {
    let silent = nodes.iter().filter(|node| !node.is_up());
    let silent = silent.filter(|node| !explained.contains(&node.id));
    let message = |node: &NodeLine| {
        let has_reason = |text: &str| {
            let mut unreached = reports.iter().flat_map(|by| &by.status.unreached);
            unreached.any(|it| it.node.to_string() == node.id && it.reason.contains(text))
        };
        if WRONG_DATES.into_iter().any(has_reason) {
            "is not responding: its clock is days from that of the others, so certificates are refused. Check \
             the date on all nodes"
        } else if has_reason("certificate") {
            "is not responding: a node with a certificate of another cluster answers at its address. Is its \
             data disk mounted?"
        } else {
            "is not responding; check the machine, its Watchkeep process and port 8421"
        }
    };
    let fault = |node: &NodeLine| FaultLine {
        node: None,
        code: "WK-3001".into(),
        object: format!("node/{}", node.name),
        message: message(node).into(),
        since: node.last_seen.clone().unwrap_or_else(|| now().to_string()),
    };
    silent.map(fault).collect()
}

/// Detects that nobody can reach this node: it gets no reports, although it can connect to some of the others. Returns
/// those, and the fault.
fn own_unreachability(
    me: &Member,
    reports: &[ObservedNode],
    nodes: &mut [NodeLine],
) -> Option<(BTreeSet<String>, FaultLine)> {
    let own = &reports.iter().find(|node| node.status.id == me.id)?.status;
    let id = me.id.to_string();
    let others = || nodes.iter().filter(|node| node.id != id && node.state != NodeState::Gone);
    if others().any(|node| node.state != NodeState::Silent) {
        return None;
    }
    let up_ms = own.at.0.saturating_sub(own.started.0);
    let is_reached = |node: &&NodeLine| {
        let report = reports.iter().find(|it| it.status.id.to_string() == node.id);
        // It takes a while until a failed connection to a node that is down is reported.
        report.map_or(up_ms, |it| it.age_ms) >= 2 * SILENT_AGE_MS
            && own.unreached.iter().all(|it| it.node.to_string() != node.id)
    };
    let reached: BTreeSet<String> =
        others().filter(is_reached).map(|node| node.id.clone()).collect();
    if reached.is_empty() {
        return None;
    }
    let last_heard = others().filter_map(|node| node.last_seen.clone()).max();
    let fault = FaultLine {
        node: None,
        code: "WK-3002".into(),
        object: format!("node/{}", me.name),
        // The message names no address: what this node knows of its own may be outdated.
        message: "does not hear from any other node, although it can connect to them: they cannot \
                  reach it. Open port 8421 on this machine, or start it with --advertise and an \
                  address that the others can reach"
            .into(),
        since: last_heard.unwrap_or_else(|| own.started.to_string()),
    };
    nodes
        .iter_mut()
        .filter(|node| node.id == id)
        .for_each(|node| node.state = NodeState::Degraded.into());
    Some((reached, fault))
}

/// Nodes that report, but that others cannot connect to, so that no change and no alert reaches them.
fn unreached_faults(reports: &[ObservedNode], nodes: &mut [NodeLine]) -> Vec<FaultLine> {
    let names: BTreeMap<String, String> =
        nodes.iter().map(|node| (node.id.clone(), node.name.clone())).collect();
    let fresh = reports.iter().filter(|node| node.age_ms < SILENT_AGE_MS);
    let failures: Vec<_> =
        fresh.flat_map(|by| by.status.unreached.iter().map(|it| (by.status.id, it))).collect();
    let mut faults = Vec::new();
    for node in nodes.iter_mut().filter(|node| node.is_up()) {
        let about: Vec<_> =
            failures.iter().filter(|(_, it)| it.node.to_string() == node.id).collect();
        let Some((_, first)) = about.iter().min_by_key(|(_, it)| it.since) else { continue };
        node.state = NodeState::Degraded.into();
        let by = about.iter().map(|(by, _)| by.to_string());
        let by: Vec<String> = by.map(|id| names.get(&id).cloned().unwrap_or(id)).collect();
        faults.push(FaultLine {
            node: None,
            code: "WK-3002".into(),
            object: format!("node/{}", node.name),
            message: format!(
                "{} cannot reach it at {}: {}. Open that port there, or start it with --advertise \
                 and an address that the others can reach",
                by.join(" and "),
                first.address,
                first.reason
            ),
            since: first.since.to_string(),
        });
    }
    faults
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_model::{
        NodeId, UnixMs,
        fixture::member,
        observed::{NodeStatus, UnreachableMember},
    };

    /// The faults on the second of three nodes, given the ages of the others' reports, and the nodes that it cannot
    /// connect to.
    fn codes_of_second(ages: [u64; 2], unreached: &[u64]) -> Vec<String> {
        let faults = faults_of_second(ages, unreached, "refused");
        faults.iter().map(|it| format!("{} {}", it.code, it.object)).collect()
    }

    fn faults_of_second(ages: [u64; 2], unreached: &[u64], reason: &str) -> Vec<FaultLine> {
        let status = |id: u64| NodeStatus {
            id: NodeId(id),
            version: "1".into(),
            commit: None,
            level: 1,
            pid: 1,
            started: UnixMs(0),
            at: UnixMs(600_000),
            applied_index: 1,
            state_hashes: Vec::new(),
            components: Vec::new(),
            configs: Vec::new(),
            faults: Vec::new(),
            unreached: Vec::new(),
            downloads: Default::default(),
        };
        let to = |id: &u64| UnreachableMember {
            node: NodeId(*id),
            address: "10.0.0.9:8421".into(),
            since: UnixMs(0),
            reason: reason.into(),
        };
        let own = NodeStatus { unreached: unreached.iter().map(to).collect(), ..status(2) };
        let reports = [(status(1), ages[0]), (own, 0), (status(3), ages[1])];
        let reports = reports.map(|(status, age_ms)| ObservedNode { status, age_ms });
        let line = |it: &ObservedNode| NodeLine {
            id: it.status.id.to_string(),
            name: format!("vm{}", it.status.id),
            address: String::new(),
            role: crate::status::NodeRole::Voter.into(),
            version: String::new(),
            commit: None,
            state: if it.age_ms >= SILENT_AGE_MS { NodeState::Silent } else { NodeState::Ready }
                .into(),
            last_seen: None,
            index: None,
            state_hash: None,
        };
        let mut nodes: Vec<NodeLine> = reports.iter().map(line).collect();
        let me = member(2, "vm2", [10, 0, 0, 2].into());
        faults(Some(&me), &reports, &mut nodes)
    }

    #[test]
    fn another_cluster_at_the_address_of_a_member_is_named() {
        let message =
            |reason| faults_of_second([3 * SILENT_AGE_MS, 0], &[1], reason).remove(0).message;
        assert!(message("invalid peer certificate: UnknownIssuer").contains("another cluster"));
        assert!(message("invalid peer certificate: certificate not valid yet").contains("clock"));
        assert!(!message("refused").contains("another cluster"));
    }

    #[test]
    fn a_node_that_receives_nothing_but_can_connect_is_itself_unreachable() {
        let long = 3 * SILENT_AGE_MS;
        assert_eq!(codes_of_second([0, 0], &[]), [""; 0]);
        assert_eq!(codes_of_second([long, long], &[]), ["WK-3002 node/vm2"]);
        // One of the others is also down.
        assert_eq!(codes_of_second([long, long], &[3]), ["WK-3002 node/vm2", "WK-3001 node/vm3"]);
        // Its own cable is out, or both are down.
        let both = ["WK-3001 node/vm1", "WK-3001 node/vm3"];
        assert_eq!(codes_of_second([long, long], &[1, 3]), both);
        // They may have gone down just now.
        assert_eq!(codes_of_second([SILENT_AGE_MS, long], &[3]), both);
        // A node that hangs still accepts connections.
        assert_eq!(codes_of_second([long, 0], &[]), ["WK-3001 node/vm1"]);
    }
}
