//! The dead man's switch: checks that alerts still reach people, and warns them when they do not.
//!
//! ```text
//! each Prometheus ─► each Alertmanager ─► arrivals (each node) ─┐
//!                            the queue ─► Metrics, overdue ─────┼─► evaluate ─► state ─► warn ─► channels
//!                    channel endpoints ─► probe ────────────────┘   (on the leader)
//! ```
//!
//! | file | what |
//! | --- | --- |
//! | `arrivals` | the heartbeats that have come in on this node |
//! | `evaluate` | which stage has stopped, by what all nodes have received: pure |
//! | `probe` | whether the services behind the channels can be reached |
//! | `overdue` | critical alerts that a channel does not accept |
//! | `failure` | the stages that can stop, and the texts of their warnings |
//! | `state` | which warnings were sent |
//! | `audience` | who gets a warning |
//! | `warn` | sends a warning, bypassing the queue, from a node that reaches the channel |
//! | `leader`, `without_quorum` | the periodic check of the leader, and of a node that is cut off |
//! | `external_ping` | the external address that is called while all is well |
//! | `redundancy` | whether people can be warned when one channel is lost |

mod arrivals;
mod audience;
mod evaluate;
mod external_ping;
mod failure;
mod leader;
mod overdue;
mod probe;
mod redundancy;
pub(crate) mod replicas;
mod state;
mod warn;
mod without_quorum;

pub use arrivals::Programs;
pub use redundancy::{RedundancyGap, redundancy_gap};
pub use state::alerting_faults;

use crate::{
    cluster::{Cluster, encode},
    metrics::Metrics,
};
use arrivals::{Arrivals, Report};
use bytes::Bytes;
use futures_util::future::BoxFuture;
use serde::{Deserialize, Serialize};
use std::{
    sync::Arc,
    time::{Duration, Instant},
};
use warn::{WarningRequest, WarningSender};
use watchkeep_base::timings::Timings;
use watchkeep_channel::Channels;
use watchkeep_egress::outgoing::{Lookup, SecretValue};
use watchkeep_model::{
    Kind, NodeId,
    rpc::{Refusal, Service},
};
use watchkeep_observe::prometheus::Prometheus;
use watchkeep_task::{RoundResult, Task, async_trait};

/// The RPC method. An older binary refuses it, and then contributes no report.
pub(super) const METHOD: &str = "notify/heartbeat";
/// Timeout for another node's response.
const RPC_TIMEOUT: Duration = Duration::from_secs(3);

/// A request from one node to another.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum HeartbeatRequest {
    /// Return your heartbeat report.
    Report,
    /// Send this warning, because the caller cannot reach the service.
    Tell(WarningRequest),
}

/// The notifier's handle to the heartbeat. Cheap to clone.
#[derive(Clone)]
pub(super) struct Heartbeat {
    arrivals: Arc<Arrivals>,
    sender: WarningSender,
}

impl Heartbeat {
    pub(super) fn new(cluster: Arc<dyn Cluster>, channels: Arc<Channels>) -> Self {
        Self { arrivals: Arc::default(), sender: WarningSender { cluster, channels } }
    }

    /// Records the heartbeats in a webhook of Alertmanager.
    ///
    /// # Errors
    /// The body is not a webhook.
    pub(super) fn receive(&self, body: &[u8]) -> serde_json::Result<()> {
        self.arrivals.take(body, Instant::now())
    }

    /// Where dependencies exist, a new Alertmanager holds back all webhooks on purpose, also the heartbeats. It counts
    /// as starting until its first one.
    fn report(&self) -> Report {
        let mut report = self.arrivals.report(Instant::now());
        let has_start_delay = self.sender.cluster.state().of(Kind::Dependency).next().is_some();
        if has_start_delay && self.arrivals.awaits_first_webhook() {
            report.restarting.insert(evaluate::ALERTMANAGER.to_owned());
        }
        report
    }

    /// Sets the source of the states of this node's programs.
    pub(super) fn follow(&self, programs: Programs) {
        self.arrivals.follow(programs);
    }

    /// Stops expecting heartbeats from this node's Prometheus.
    pub(super) fn use_external_alertmanager(&self) {
        self.arrivals.set_external();
    }
}

impl Service for Heartbeat {
    fn handle(
        &self,
        _: NodeId,
        _: &str,
        body: Bytes,
    ) -> BoxFuture<'static, Result<Bytes, Refusal>> {
        let heartbeat = self.clone();
        Box::pin(async move {
            let request: HeartbeatRequest = serde_json::from_slice(&body)
                .map_err(|error| Refusal(format!("not a question: {error}")))?;
            Ok(match request {
                HeartbeatRequest::Report => encode(&heartbeat.report()),
                HeartbeatRequest::Tell(warning) => encode(&heartbeat.sender.run(&warning).await),
            })
        })
    }
}

/// The background task that checks the pipeline, as the leader or as a node without quorum.
pub(super) struct PeriodicCheck {
    pub(super) cluster: Arc<dyn Cluster>,
    pub(super) heartbeat: Heartbeat,
    pub(super) prometheus: Arc<dyn Prometheus>,
    pub(super) lookup: Lookup,
    pub(super) secrets: SecretValue,
    pub(super) metrics: Arc<Metrics>,
}

#[async_trait]
impl Task for PeriodicCheck {
    type State = (leader::Memory, without_quorum::Memory);

    async fn wait(&mut self, _: &mut (leader::Memory, without_quorum::Memory)) {
        tokio::time::sleep(Timings::get().heartbeat_check).await;
    }

    async fn round(
        &mut self,
        memory: &mut (leader::Memory, without_quorum::Memory),
    ) -> RoundResult {
        let (leading, alone) = memory;
        let lost = self.cluster.quorum_lost_for();
        self.check_without_quorum(alone, lost).await;
        if lost.is_some() || !self.cluster.leadership().borrow().is_leader {
            *leading = leader::Memory::default();
        } else {
            self.check_as_leader(leading).await?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod flow_tests;
