//! The dead man's switch: whether alerts still reach people, and a word in time when they do not.
//!
//! ```text
//! each Prometheus ─► each Alertmanager ─► arrivals (each node) ─┐
//!                            the queue ─► Metrics, late ────────┼─► evaluate ─► state ─► warn ─► channels
//!                  where channels lead ─► probe ────────────────┘   (on the leader)
//! ```
//!
//! | file | what |
//! | --- | --- |
//! | `arrivals` | the heartbeats that have come in on this node |
//! | `evaluate` | which stage has stopped, by what all nodes have received: pure |
//! | `probe` | whether the services behind the channels can be reached |
//! | `late` | critical alerts that a channel does not take |
//! | `trouble` | what can have stopped, in plain words |
//! | `state` | which warnings were sent |
//! | `audience` | who gets a warning |
//! | `warn` | sends it past the queue, from a node that can |
//! | `leader`, `without_quorum` | the periodic check of the leader, and of a node that is cut off |
//! | `outside` | the external address that is called while all is well |
//! | `reserve` | whether people can be warned when one channel is lost |

mod arrivals;
mod audience;
mod evaluate;
mod external_ping;
mod leader;
mod overdue;
mod probe;
pub(crate) mod replicas;
mod reserve;
mod state;
mod trouble;
mod warn;
mod without_quorum;

pub use arrivals::Programs;
pub use reserve::{Lacking, lacking};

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
use watchkeep_task::{RoundResult, Task};

/// Method of the calls between nodes; an older binary refuses it, and has heard nothing then.
pub(super) const METHOD: &str = "notify/heartbeat";
/// For an answer of another node.
const PATIENCE: Duration = Duration::from_secs(3);

/// What one node asks another.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum HeartbeatRequest {
    /// What it has heard.
    Report,
    /// To send something, where the one who asks has no way out.
    Tell(WarningRequest),
}

/// What the rest of the notifier has of it. Cheap to clone.
#[derive(Clone)]
pub(super) struct Heartbeat {
    arrivals: Arc<Arrivals>,
    teller: WarningSender,
}

impl Heartbeat {
    pub(super) fn new(cluster: Arc<dyn Cluster>, channels: Arc<Channels>) -> Self {
        Self { arrivals: Arc::default(), teller: WarningSender { cluster, channels } }
    }

    /// Takes Alertmanager's webhook.
    ///
    /// # Errors
    /// It is none.
    pub(super) fn hear(&self, body: &[u8]) -> serde_json::Result<()> {
        self.arrivals.take(body, Instant::now())
    }

    /// Where dependencies exist, a new Alertmanager holds back all webhooks on purpose, also the heartbeats. It counts
    /// as starting until its first one.
    fn report(&self) -> Report {
        let mut report = self.arrivals.report(Instant::now());
        let has_start_delay = self.teller.cluster.state().of(Kind::Dependency).next().is_some();
        if has_start_delay && self.arrivals.awaits_first_webhook() {
            report.on_their_way.insert(evaluate::ALERTMANAGER.to_owned());
        }
        report
    }

    /// From now on it is known which programs of this node are on their way.
    pub(super) fn follow(&self, programs: Programs) {
        self.arrivals.follow(programs);
    }

    /// From now on nothing is heard of this node's Prometheus, and nobody misses it.
    pub(super) fn leave_alerts_to_the_site(&self) {
        self.arrivals.leave_to_the_site();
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
            let ask: HeartbeatRequest = serde_json::from_slice(&body)
                .map_err(|error| Refusal(format!("not a question: {error}")))?;
            Ok(match ask {
                HeartbeatRequest::Report => encode(&heartbeat.report()),
                HeartbeatRequest::Tell(errand) => encode(&heartbeat.teller.run(&errand).await),
            })
        })
    }
}

/// Looks at all of it.
pub(super) struct Watch {
    pub(super) cluster: Arc<dyn Cluster>,
    pub(super) heartbeat: Heartbeat,
    pub(super) prometheus: Arc<dyn Prometheus>,
    pub(super) lookup: Lookup,
    pub(super) secrets: SecretValue,
    pub(super) metrics: Arc<Metrics>,
}

impl Task for Watch {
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
        self.look_alone(alone, lost).await;
        if lost.is_some() || !self.cluster.leadership().borrow().is_leader {
            *leading = leader::Memory::default();
        } else {
            self.lead(leading).await?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod flow_tests;
