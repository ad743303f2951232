//! A node that joins a running cluster waits here until its own member row has been replicated to it.
//! [`Node::serve`] calls this before it starts any work.

use super::{Node, ending::EndReason};
use std::time::Duration;
use watchkeep_model::rpc::{CallError, Lane};

/// For asking the leader how far the log is, while this node joins.
const CALL_TIMEOUT: Duration = Duration::from_millis(500);
/// A call without side effects.
const PROBE_METHOD: &str = "store/read-index";
const POLL_INTERVAL: Duration = Duration::from_millis(200);

impl Node {
    /// No member contacts a node that was removed while joining. It only learns that by calling one.
    async fn probe_members(&self) {
        let others = self.formed.record.members.iter().map(|member| member.id);
        for node in others.filter(|node| *node != self.me.id) {
            let call = self.transport.call(
                node,
                Lane::Bulk,
                PROBE_METHOD,
                bytes::Bytes::new(),
                CALL_TIMEOUT,
            );
            if matches!(call.await, Ok(_) | Err(CallError::Removed { .. })) {
                return;
            }
        }
    }

    /// Waits until this node has the cluster's state. Returns `Some` if it has to stop before that.
    pub(super) async fn wait_until_admitted(&self) -> Option<EndReason> {
        let name = &self.formed.record.cluster_name;
        let me = self.me.id;
        let is_member = || self.store.state().members.contains_key(&me);
        let waiting = async {
            while !is_member() {
                self.probe_members().await;
                let raft = self.store.raft().borrow().clone();
                let text = match self.store.behind(CALL_TIMEOUT).await {
                    _ if raft.leader.is_none() => {
                        format!("joining {name}: waiting for its leader to send the log")
                    }
                    Ok(behind) => format!("joining {name}: learner, {behind} entries behind"),
                    Err(error) => format!("joining {name}: learner, {error}"),
                };
                if *self.startup_status.borrow() != text {
                    tracing::info!(status = text, "joining");
                    self.startup_status.send_replace(text);
                }
                tokio::time::sleep(POLL_INTERVAL).await;
            }
        };
        tokio::select! {
            () = waiting => None,
            end = self.end() => Some(end),
        }
    }
}
