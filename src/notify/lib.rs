//! Alerts to people: intake of Alertmanager's webhook, episodes, the durable queue, channels and
//! receipts. See `DESIGN.md` beside this file.
//!
//! ```text
//! Alertmanager ─► intake ─► payload ─► (leader) worker ─► plan, episode ─► rows of the store
//!                    └─ no quorum ─► spool ─► local ┐                          │
//!                                                   ▼                          ▼
//!                                    receipt ◄─ attempt ◄─ queue ◄────────── deliver ─► channel
//! ```
//!
//! Invariants: a webhook answered with 200 is durable; a receiver is told once of each start and
//! each end of an episode when nothing fails, and at least once when something does; nothing
//! queued disappears without a receipt.

mod absence;
mod attempt;
pub mod book;
pub mod care;
pub mod cluster;
pub mod compose;
mod deliver;
pub mod delivery;
mod draft;
mod ending;
pub mod episode;
mod escalate;
pub mod failing_template;
mod fallback;
pub mod graph;
mod heartbeat;
mod housekeeping;
pub mod in_person;
pub mod inbound;
pub mod intake;
mod lately;
mod leading_sender;
mod lenient;
pub mod link;
mod local;
pub mod memory;
mod merge;
pub mod metrics;
pub mod news;
pub mod on_call;
mod others;
pub mod over_store;
pub mod overlay;
pub mod payload;
pub mod plan;
pub mod push;
pub mod put_back;
mod queue;
pub mod receipt;
mod recipients;
mod replicas;
pub mod schedule;
pub mod secret;
mod sending_term;
pub mod sight;
pub mod spool;
mod start;
pub mod submission;
pub mod tally;
#[cfg(test)]
mod testing;
pub mod timing;
mod to_leader;
mod together;
pub mod trial;
pub mod verdict;
mod waiting;
pub mod way;
mod way_out;
mod wording;
mod worker;

pub use cluster::Cluster;
pub use heartbeat::{Lacking, Programs, lacking};
pub use inbound::Inbound;
pub use intake::{Intake, IntakeAnswer};
pub use metrics::Metrics;
pub use over_store::OverStore;
pub use push::Pushes;
pub use receipt::Receipts;
pub use schedule::Tuning;
pub use secret::Secrets;
pub use trial::Trials;

use bytes::Bytes;
use futures_util::future::BoxFuture;
use graph::Graphs;
use heartbeat::Heartbeat;
use replicas::OwnReplica;
use std::sync::Arc;
use tokio_util::task::TaskTracker;
use watchkeep_model::{
    NodeId,
    rpc::{Refusal, Service},
};

/// The running notifier of one node.
pub struct Notify {
    /// Takes webhooks; its service answers `notify/…` calls of other nodes.
    pub intake: Intake,
    /// Reads receipts.
    pub receipts: Receipts,
    /// Counts.
    pub metrics: Arc<Metrics>,
    /// Sends tests.
    pub trials: Trials,
    /// Seals and opens passwords.
    pub secrets: Secrets,
    /// Draws the pictures of messages, once it knows whom to ask for series.
    pub graphs: Arc<Graphs>,
    /// Takes messages of programs.
    pub pushes: Pushes,
    own_replica: Arc<OwnReplica>,
    heartbeat: Heartbeat,
    tasks: TaskTracker,
}

impl Notify {
    /// Says which programs run on this node: one that starts again because somebody wants it is not
    /// missed at once.
    pub fn follow(&self, programs: Programs) {
        self.heartbeat.follow(programs);
    }

    /// An Alertmanager of the site gets what fires on this node: none of ours is missed here.
    pub fn leave_alerts_to_the_site(&self) {
        self.heartbeat.leave_alerts_to_the_site();
    }

    /// Serves `notify/…` calls of other nodes.
    #[must_use]
    pub fn service(&self) -> Arc<dyn Service> {
        Arc::new(Calls {
            intake: self.intake.service(),
            trials: self.trials.service(),
            replicas: self.own_replica.clone(),
            heartbeat: Arc::new(self.heartbeat.clone()),
        })
    }

    /// Waits until everything has ended after the shutdown: what is being sent gets five seconds.
    pub async fn stopped(&self) {
        self.tasks.wait().await;
    }
}

/// Hands each call to whom it is for.
struct Calls {
    intake: Arc<dyn Service>,
    trials: Arc<dyn Service>,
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
            way_out::METHOD => return Box::pin(async { Ok(Bytes::new()) }),
            trial::METHOD => &self.trials,
            replicas::METHOD => &self.replicas,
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
