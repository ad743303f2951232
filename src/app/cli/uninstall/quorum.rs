//! What the loss of this node means to its cluster.

use crate::{api, client::Client};
use std::{
    path::Path,
    time::{Duration, Instant},
};
use watchkeep_base::{clock::now, time::UnixMs};
use watchkeep_peer::identity::NodeDir;

/// Nodes report every three seconds.
const REPORT_TIMEOUT: Duration = Duration::from_secs(10);
const POLL_INTERVAL: Duration = Duration::from_millis(250);

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Impact {
    NoMember,
    Stopped,
    OnlyNode,
    KeepsQuorum { name: String },
    NoQuorum { name: String, n_left: usize, n_voters: usize },
    Unknown,
}

impl Impact {
    pub(super) fn needs_force(&self) -> bool {
        matches!(self, Self::NoQuorum { .. } | Self::Unknown)
    }

    pub(super) fn text(&self, data_dir: &Path) -> String {
        let dir = data_dir.display();
        match self {
            Self::NoMember => format!("{dir} holds no member of a cluster."),
            Self::Stopped => "This node is stopped. If it is still a member, its cluster may need it for a quorum: \
                              `watchkeep status` on another node shows that."
                .into(),
            Self::OnlyNode => "This is the cluster's only node: all monitoring and alerting ends.".into(),
            Self::KeepsQuorum { name } => format!(
                "The other nodes keep their quorum. They report this one as down until you run \
                 `watchkeep members remove {name}` on one of them."
            ),
            Self::NoQuorum { name, n_left, n_voters } => format!(
                "Without this node the cluster has no quorum, and accepts no changes: {n_left} of {n_voters} voting \
                 nodes would be left. To keep the cluster, first start or remove the nodes that are down, and run \
                 `watchkeep members remove {name}`."
            ),
            Self::Unknown => format!(
                "The service runs, but no node responds in {dir}, so the cluster may lose its quorum. If its data \
                 is elsewhere, name that with --data-dir."
            ),
        }
    }
}

/// For a node that is running.
pub(super) async fn impact(data_dir: &Path) -> Impact {
    let observed = tokio::time::timeout(2 * REPORT_TIMEOUT, observe(data_dir)).await;
    observed.ok().flatten().unwrap_or(Impact::Unknown)
}

async fn observe(data_dir: &Path) -> Option<Impact> {
    let node = NodeDir::open(data_dir).ok()?;
    if node.cluster_id().ok()?.is_none() || node.removed().ok()?.is_some() {
        return Some(Impact::NoMember);
    }
    let client = Client::of_node(data_dir)?;
    let since = now();
    let started = Instant::now();
    loop {
        let status = client.status().await.ok()?;
        let impact = judge(&status.nodes, &node.node_id().to_string(), since);
        if !impact.needs_force() || started.elapsed() >= REPORT_TIMEOUT {
            return Some(impact);
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// Only reports after `since` count: a node that was uninstalled a moment ago is still shown as ready.
fn judge(nodes: &[api::NodeLine], own_id: &str, since: UnixMs) -> Impact {
    let Some(own) = nodes.iter().find(|it| it.id == own_id) else { return Impact::NoMember };
    let name = own.name.clone();
    let voters = || nodes.iter().filter(|it| it.role != api::NodeRole::Learner);
    let has_reported = |node: &&api::NodeLine| {
        node.last_seen.as_ref().and_then(|at| UnixMs::parse(at).ok()) > Some(since)
    };
    let n_left = voters().filter(|it| it.id != own_id).filter(has_reported).count();
    match voters().count() {
        _ if nodes.len() == 1 => Impact::OnlyNode,
        n_voters if 2 * n_left > n_voters => Impact::KeepsQuorum { name },
        n_voters => Impact::NoQuorum { name, n_left, n_voters },
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn only_voters_that_still_report_keep_the_quorum() {
        let needs_force = |others: &[(&str, u64)]| {
            let node = |(id, (role, seen)): (usize, &(&str, u64))| json!({"id": id.to_string(), "role": role, "state": "ready", "last_seen": UnixMs(*seen).to_string()});
            let nodes: Vec<_> = [("leader", 9_000)]
                .iter()
                .chain(others)
                .enumerate()
                .map(node)
                .map(api::sample)
                .collect();
            judge(&nodes, "0", UnixMs(8_000)).needs_force()
        };
        assert!(!needs_force(&[]));
        assert!(!needs_force(&[("voter", 9_000), ("voter", 9_000)]));
        assert!(needs_force(&[("voter", 9_000), ("voter", 7_000)]));
        assert!(needs_force(&[("voter", 9_000), ("learner", 9_000)]));
    }
}
