//! Distinguishes a slow query from one that waits for a dead machine, whose connections stay open until they time out.
//! Nodes report their status too rarely for that.

use crate::{Replicas, get};
use futures_util::future::join_all;
use std::{collections::BTreeSet, time::Duration};
use tokio::time::{sleep, timeout};
use watchkeep_model::NodeId;

/// A query that is faster causes no probe.
const INTERVAL: Duration = Duration::from_secs(1);
const TIMEOUT: Duration = Duration::from_secs(1);

/// Probes the `programs` on other nodes until some cannot be reached, and returns their nodes.
pub(super) async fn unreachable(
    replicas: &Replicas,
    programs: &[(NodeId, &str)],
) -> BTreeSet<NodeId> {
    loop {
        sleep(INTERVAL).await;
        let others = programs.iter().filter(|(node, _)| *node != replicas.me);
        let probes = others.map(|(node, program)| async move {
            let response = timeout(
                TIMEOUT,
                replicas.cluster.forward(*node, program, get("/api/v1/status/buildinfo")),
            )
            .await;
            (!matches!(response, Ok(Ok(_)))).then_some(*node)
        });
        let lost: BTreeSet<NodeId> = join_all(probes).await.into_iter().flatten().collect();
        if !lost.is_empty() {
            return lost;
        }
    }
}
