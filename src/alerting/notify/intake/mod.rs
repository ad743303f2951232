//! The intake of Alertmanager's webhooks, on every node. It responds with 200 only once the alerts are durable:
//! committed by the cluster or, after some time without quorum, synced to this node's spool. The only other response
//! to a valid webhook is 503, since Alertmanager retries nothing but 5xx.

pub(crate) mod alert_json;
pub mod body;
pub(crate) mod forward;
pub(crate) mod hand_over;
pub mod payload;
mod thresholds;

use crate::{
    cluster::Cluster,
    episodes::{
        draft::has_repeat,
        submission::{Doubt, Submission, split},
        worker::{SubmitError, Submitter},
    },
    heartbeat::{Heartbeat, replicas::LocalReplicas},
    intake::{
        body::{BodyError, Budget, Inbound},
        forward::{Forwarded, ToLeader},
        payload::parse,
    },
    local::spool::Spool,
    metrics::{IntakeResult, Metrics},
};
use std::{sync::Arc, time::Duration};
use tokio::time::Instant;
use watchkeep_base::clock::now_unix_ms;
use watchkeep_model::{UnixMs, firing::CatchUp, rpc::Service};

/// Bodies above this are refused with 413.
pub const MAX_BODY_BYTES: usize = 64 << 20;
/// The pause between attempts to commit, until `hold` has passed.
const RETRY_INTERVAL: Duration = Duration::from_millis(50);

/// The HTTP response to a webhook.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct IntakeResponse {
    /// HTTP status: 200, 400, 413, 415 or 503.
    pub status: u16,
    /// One line for Alertmanager's log; ends with a newline.
    pub text: String,
}

/// Accepts webhooks. Cheap to clone.
#[derive(Clone)]
pub struct Intake {
    pub(super) cluster: Arc<dyn Cluster>,
    pub(super) submitter: Submitter,
    pub(super) to_leader: ToLeader,
    pub(super) spool: Arc<Spool>,
    pub(super) metrics: Arc<Metrics>,
    pub(super) replicas: LocalReplicas,
    pub(super) heartbeat: Heartbeat,
    pub(super) hold: Duration,
    pub(super) budget: Budget,
}

impl Intake {
    /// Reads a webhook's body within the memory budget, and passes it to [`Intake::accept`].
    pub async fn receive(&self, mut inbound: Inbound) -> IntakeResponse {
        let error = match self.budget.read(&mut inbound).await {
            Ok(body) => return self.accept(&inbound.receiver, &body.bytes).await,
            Err(error) => error,
        };
        let (status, result) = match error {
            BodyError::TooLarge => (413, IntakeResult::TooLarge),
            BodyError::Encoding(_) => (415, IntakeResult::Refused),
            BodyError::Damaged(_) => (400, IntakeResult::Refused),
            BodyError::Busy => (503, IntakeResult::Unavailable),
        };
        self.metrics.count_webhook(result);
        let Inbound { receiver, sender, .. } = inbound;
        tracing::warn!(receiver, sender, status, %error, "webhook not accepted");
        if result == IntakeResult::TooLarge {
            self.metrics.lost_input(receiver, sender, UnixMs(now_unix_ms()));
        }
        IntakeResponse { status, text: format!("{error}\n") }
    }

    /// Receives the heartbeats of this node's Alertmanager.
    pub async fn receive_heartbeat(&self, mut inbound: Inbound) -> IntakeResponse {
        let result = match self.budget.read(&mut inbound).await {
            Ok(body) => self.heartbeat.receive(&body.bytes).map_err(|error| error.to_string()),
            Err(error) => Err(error.to_string()),
        };
        match result {
            Ok(()) => IntakeResponse { status: 200, text: "ok\n".to_owned() },
            Err(error) => {
                tracing::warn!(error, "a heartbeat cannot be read");
                IntakeResponse { status: 400, text: error + "\n" }
            }
        }
    }

    /// Stores one webhook for `receiver`, the last part of the path. Each part of a large webhook takes seconds at
    /// most. If the future is dropped, the alerts may or may not be stored, but no part is ever half stored.
    pub async fn accept(&self, receiver: &str, body: &[u8]) -> IntakeResponse {
        let (result, text) = self.parse_and_store(receiver, body).await;
        self.metrics.count_webhook(result);
        let status = match result {
            IntakeResult::Committed | IntakeResult::Spooled => 200,
            IntakeResult::TooLarge => 413,
            IntakeResult::Refused => 400,
            IntakeResult::Unavailable => 503,
        };
        if status != 200 {
            tracing::warn!(receiver, status, text, "webhook not accepted");
        }
        IntakeResponse { status, text: text + "\n" }
    }

    async fn parse_and_store(&self, receiver: &str, body: &[u8]) -> (IntakeResult, String) {
        if body.len() > MAX_BODY_BYTES {
            return (IntakeResult::TooLarge, BodyError::TooLarge.to_string());
        }
        let received = UnixMs(now_unix_ms());
        let mut webhook = match parse(body, received) {
            Ok(webhook) => webhook,
            Err(error) => return (IntakeResult::Refused, error.to_string()),
        };
        thresholds::apply(&mut webhook.alerts, &self.cluster.state());
        let flagged = webhook.alerts.iter().filter(|alert| !alert.flags.is_empty()).count();
        self.metrics.flagged(flagged);
        let mut until = Instant::now() + self.hold;
        let mut result = IntakeResult::Committed;
        for part in split(receiver, webhook, received) {
            match self.store(part, until).await {
                // A cluster that commits has a quorum, however long a large webhook takes.
                Ok(IntakeResult::Committed) => until = Instant::now() + self.hold,
                Ok(other) => result = other,
                Err(error) => return (IntakeResult::Unavailable, error.to_string()),
            }
        }
        (result, "ok".to_owned())
    }

    /// Makes one part durable, in the cluster or else in the spool.
    async fn store(&self, part: Submission, until: Instant) -> Result<IntakeResult, SubmitError> {
        loop {
            let lost = self.cluster.quorum_lost_for().unwrap_or_default();
            let left = self.hold.saturating_sub(lost);
            let left = left.min(until.saturating_duration_since(Instant::now()));
            if left.is_zero() {
                let is_starting = self.replicas.catch_up() == CatchUp::AfterStart;
                let spooled =
                    self.spool.clone().accept(self.cluster.clone(), part, is_starting).await;
                return spooled
                    .map(|()| IntakeResult::Spooled)
                    .map_err(|error| SubmitError::Unavailable(format!("no quorum, and {error}")));
            }
            match tokio::time::timeout(left, self.replicate(&part)).await {
                Ok(Ok(())) => return Ok(IntakeResult::Committed),
                Ok(Err(SubmitError::Overloaded)) => return Err(SubmitError::Overloaded),
                Ok(Err(error)) => {
                    tracing::debug!(%error, "alerts not committed yet");
                    tokio::time::sleep(RETRY_INTERVAL.min(left)).await;
                }
                Err(_) => {}
            }
        }
    }

    /// Submits the part to the leader, which commits it.
    pub(super) async fn replicate(&self, part: &Submission) -> Result<(), SubmitError> {
        let doubt = (!self.may_spread()).then(|| Doubt::of(self.cluster.node()));
        let mut part = Submission { doubt: doubt.or(part.doubt), ..part.clone() };
        let leadership = *self.cluster.leadership().borrow();
        if leadership.is_leader {
            return self.submitter.submit(part).await;
        }
        let unavailable = |reason: String| SubmitError::Unavailable(reason);
        if part.webhook.is_repeat() {
            let due = has_repeat(&*self.cluster, &self.cluster.state(), &part);
            if !due.map_err(|error| unavailable(error.to_string()))? {
                part.webhook.reason.clear();
            }
        }
        if leadership.leader.is_none() {
            return Err(unavailable("there is no leader".to_owned()));
        }
        self.to_leader.submit(&part).await
    }

    /// Whether the alerts of this node's Prometheus may go to the Alertmanagers of other nodes. While it sees only its own
    /// isolation, they would inhibit true alerts there. Its own Alertmanager gets them in any case.
    #[must_use]
    pub fn may_spread(&self) -> bool {
        self.cluster.quorum_lost_for().is_none_or(|lost| lost < self.hold)
            && self.replicas.catch_up() != CatchUp::AfterCut
    }

    /// The RPC service for alerts that other nodes forward to the leader.
    #[must_use]
    pub fn service(&self) -> Arc<dyn Service> {
        let cluster = self.cluster.clone();
        let submitter = self.submitter.clone();
        Arc::new(Forwarded { cluster, submitter })
    }
}
