//! Alerts to people: intake of Alertmanager's webhook, episodes, the durable queue, channels and
//! receipts. See `DESIGN.md` beside this file.
//!
//! ```text
//! Alertmanager ─► intake ─► (leader) episodes ─► sending ─► content ─► channel
//!                    └─ no quorum ─► local ─────────┘ └─► receipt
//! ```
//!
//! Invariants: a webhook that got a 200 is durable, unless it waits for the table of firings; a receiver is notified once
//! of each start and each end of an episode when nothing fails, and at least once when something does; nothing queued
//! disappears without a receipt.

pub mod audience;
pub mod cluster;
pub mod content;
pub mod episodes;
mod heartbeat;
pub mod intake;
pub mod local;
pub mod metrics;
pub mod receipt;
pub mod record;
pub mod secret;
pub mod sending;
mod start;
#[cfg(test)]
mod testing;

pub use cluster::{Cluster, over_store::OverStore};
pub use heartbeat::{Programs, RedundancyGap, alerting_faults, redundancy_gap};
pub use intake::{Intake, IntakeResponse, body::Inbound};
pub use metrics::Metrics;
pub use receipt::Receipts;
pub use secret::Secrets;
pub use sending::{push::Pushes, schedule::Tuning, test_send::TestSender};

use bytes::Bytes;
use content::{describe::Describer, graph::Graphs};
use episodes::firings::Firings;
use futures_util::future::BoxFuture;
use heartbeat::{Heartbeat, replicas::OwnReplica};
use std::sync::Arc;
use watchkeep_model::{
    NodeId,
    firing::CatchUp,
    rpc::{Refusal, Service},
};
use watchkeep_observe::rules::round::Rounds;
use watchkeep_task::Runner;

/// The running notifier of one node.
pub struct Notify {
    /// Accepts webhooks.
    pub intake: Intake,
    /// Reads receipts.
    pub receipts: Receipts,
    pub metrics: Arc<Metrics>,
    /// Sends test messages.
    pub test_sender: TestSender,
    /// Seals and opens passwords.
    pub secrets: Secrets,
    /// Draws the pictures of messages, once it has a Prometheus to query.
    pub graphs: Arc<Graphs>,
    pub describer: Describer,
    /// Accepts messages from programs.
    pub pushes: Pushes,
    own_replica: Arc<OwnReplica>,
    firings: Firings,
    heartbeat: Heartbeat,
    runner: Runner,
}

impl Notify {
    /// Sets the source of the states of this node's programs, so that a deliberate restart is not reported at once.
    pub fn follow(
        &self,
        programs: Programs,
        catch_up: impl Fn() -> CatchUp + Send + Sync + 'static,
    ) {
        let _ = self.own_replica.local.0.set(Box::new(catch_up));
        self.heartbeat.follow(programs);
    }

    /// Alerts of this node go to the site's own Alertmanager, so ours is not expected to send anything.
    pub fn use_external_alertmanager(&self) {
        self.heartbeat.use_external_alertmanager();
        self.firings.use_outside_alertmanager();
    }

    /// The handle through which the table of firings is published to the notifier.
    #[must_use]
    pub fn rounds(&self) -> Rounds {
        self.firings.rounds.clone()
    }

    /// Serves `notify/…` calls of other nodes.
    #[must_use]
    pub fn service(&self) -> Arc<dyn Service> {
        Arc::new(Calls {
            intake: self.intake.service(),
            test_sender: self.test_sender.service(),
            replicas: self.own_replica.clone(),
            heartbeat: Arc::new(self.heartbeat.clone()),
        })
    }

    /// Waits for all tasks to end after the shutdown. Attempts in progress get five seconds.
    pub async fn stopped(&self) {
        self.runner.stopped().await;
    }
}

/// Routes each RPC to its service.
struct Calls {
    intake: Arc<dyn Service>,
    test_sender: Arc<dyn Service>,
    replicas: Arc<dyn Service>,
    heartbeat: Arc<dyn Service>,
}

impl Service for Calls {
    fn handle(
        &self,
        from: NodeId,
        method: &str,
        body: Bytes,
    ) -> BoxFuture<'static, Result<Bytes, Refusal>> {
        let service = match method {
            local::reachability::METHOD => return Box::pin(async { Ok(Bytes::new()) }),
            sending::test_send::METHOD => &self.test_sender,
            heartbeat::replicas::METHOD => &self.replicas,
            heartbeat::METHOD => &self.heartbeat,
            _ => &self.intake,
        };
        service.handle(from, method, body)
    }
}

#[cfg(test)]
mod flow_tests;
#[cfg(test)]
mod store_tests;
#[cfg(test)]
mod tests;
