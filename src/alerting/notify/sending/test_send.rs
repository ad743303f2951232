//! "Send a test": sends a made-up alert at once over one channel or all channels of a receiver, and returns the
//! services' responses. The leader sends it, like real alerts, so that a firewall between it and a service shows.
//! Each leaves a receipt marked `test`.

use crate::{
    audience::{destination::Destination, language, recipients},
    cluster::{Cluster, encode},
    content::compose::compose,
    receipt::{Receipt, State},
    record::{
        delivery::Delivery,
        episode::{Episode, Span},
    },
};
use bytes::Bytes;
use futures_util::future::{BoxFuture, join_all};
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, sync::Arc, time::Duration};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_channel::{
    Channels,
    alert::{Alert, Fingerprint, Status},
    cause::Cause,
    outcome::{Class, Outcome},
};
use watchkeep_model::{
    Kind, NodeId, UnixMs,
    cluster::DeclaredState,
    label::Labels,
    language::Language,
    person::contact_of,
    rpc::{CallError, Refusal, Service},
    spec::{Channel, Contact},
};
use watchkeep_store::command::{Change, Space};
use watchkeep_text::t;

/// The method of [`TestSender::service`].
pub const METHOD: &str = "notify/test";
/// Longer than the longest channel may take.
const LEADER_TIMEOUT: Duration = Duration::from_secs(130);
/// The deadline for writing a receipt.
const DEADLINE: Duration = Duration::from_secs(5);

/// What to send a test to.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum TestAttempt {
    /// All channels of a receiver.
    Receiver(String),
    /// One channel.
    Channel(String),
}

/// The result for one destination.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TestResult {
    /// Name of the channel.
    pub channel: String,
    /// The channel's `spec.type`.
    pub kind: String,
    /// The recipient; empty for channels that have none.
    pub to: String,
    /// The service accepted it.
    pub ok: bool,
    /// The service's response, or why there was none.
    pub answer: String,
    /// The cause of a failure.
    #[serde(default)]
    pub cause: Option<Cause>,
    /// The service's own code and text within `answer`.
    #[serde(default)]
    pub said: String,
    /// Milliseconds.
    pub took_ms: u64,
}

/// Why a test has no results.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum TestError {
    /// There is no such receiver or channel.
    #[error("{0}")]
    Missing(String),
    /// The call to the leader failed.
    #[error("the leader did not say how the test went: {0}")]
    Leader(String),
}

#[derive(Debug, Serialize, Deserialize)]
struct Call {
    #[serde(rename = "tried")]
    target: TestAttempt,
    by: String,
}

/// Sends tests. Cheap to clone.
#[derive(Clone)]
pub struct TestSender {
    cluster: Arc<dyn Cluster>,
    channels: Arc<Channels>,
}

impl TestSender {
    pub(crate) fn new(cluster: Arc<dyn Cluster>, channels: Arc<Channels>) -> Self {
        Self { cluster, channels }
    }

    /// Sends to all its destinations at once; `by` is named in the message. Returns when the slowest has responded
    /// or timed out.
    ///
    /// # Errors
    /// The receiver or channel does not exist, or the call to the leader failed.
    pub async fn run(&self, target: TestAttempt, by: &str) -> Result<Vec<TestResult>, TestError> {
        // Report a missing receiver or channel before calling the leader.
        self.destinations(&target, by)?;
        let leadership = *self.cluster.leadership().borrow();
        match leadership.leader {
            Some(leader) if !leadership.is_leader => {
                let call = Call { target: target.clone(), by: by.to_owned() };
                match self.call_leader(leader, &call).await {
                    // The request never left, so this node can send without causing a duplicate.
                    Err(CallError::Unreachable { sent: false, .. }) => {
                        self.send_locally(target, by).await
                    }
                    Err(error) => Err(TestError::Leader(error.to_string())),
                    Ok(response) => serde_json::from_slice(&response)
                        .map_err(|error| TestError::Leader(error.to_string())),
                }
            }
            _ => self.send_locally(target, by).await,
        }
    }

    async fn call_leader(&self, leader: NodeId, call: &Call) -> Result<Bytes, CallError> {
        let body = encode(call);
        self.cluster.call(leader, METHOD, body, LEADER_TIMEOUT).await
    }

    async fn send_locally(
        &self,
        target: TestAttempt,
        by: &str,
    ) -> Result<Vec<TestResult>, TestError> {
        let receiver = match &target {
            TestAttempt::Receiver(name) => name.clone(),
            TestAttempt::Channel(_) => String::new(),
        };
        let destinations = self.destinations(&target, by)?;
        Ok(join_all(
            destinations.into_iter().map(|destination| self.send_to(&receiver, destination, by)),
        )
        .await)
    }

    fn destinations(&self, target: &TestAttempt, by: &str) -> Result<Vec<Destination>, TestError> {
        let state = self.cluster.state();
        let now = UnixMs(now_unix_ms());
        let (kind, name, destinations) = match target {
            TestAttempt::Receiver(name) => {
                (Kind::Receiver, name, recipients::destinations(&state, name, now))
            }
            TestAttempt::Channel(name) => {
                let all = recipients::channel_destinations(&state, name, now).into_iter();
                (Kind::Channel, name, all.map(|it| or_tester(&state, it, by)).collect())
            }
        };
        match state.get(kind, name) {
            Some(_) => Ok(destinations),
            None => Err(TestError::Missing(format!("{kind} `{name}`"))),
        }
    }

    async fn send_to(&self, receiver: &str, destination: Destination, by: &str) -> TestResult {
        let now = UnixMs(now_unix_ms());
        let state = self.cluster.state();
        let url = state.members.get(&self.cluster.node()).map_or("", |it| it.url.as_str());
        let episode = test_episode(
            url.split('/').nth(2).unwrap_or("watchkeep"),
            by,
            language::of_channel(&state, &destination.channel).unwrap_or_default(),
            now,
        );
        let mut delivery = destination.delivery(receiver, vec![episode.item()], now);
        let term = self.cluster.leadership().borrow().term;
        delivery.begin(now, self.cluster.node(), term);
        let outcome = match self.channels.find(&state, &destination.channel) {
            Err(error) => nothing_sent(error.to_string()),
            Ok(channel) => {
                match compose(&delivery, std::slice::from_ref(&episode), &state.meta.name) {
                    None => nothing_sent("there is nothing to say".to_owned()),
                    Some(mut message) => {
                        message.kind = "alert.test";
                        message.data.test = true;
                        channel.send(&message).await
                    }
                }
            }
        };
        delivery.end(outcome.clone());
        self.store_receipt(&delivery, episode, &outcome).await;
        TestResult {
            channel: destination.channel,
            kind: destination.kind,
            to: destination.to,
            ok: outcome.class.is_success(),
            answer: outcome.reason,
            cause: outcome.cause,
            said: outcome.detail,
            took_ms: outcome.took_ms,
        }
    }

    /// Stores the receipt. Without quorum, the caller only gets the result.
    async fn store_receipt(&self, delivery: &Delivery, episode: Episode, outcome: &Outcome) {
        let (state, reason) = match outcome.class {
            Class::Accepted => (State::Accepted, String::new()),
            Class::Delivered => (State::Delivered, String::new()),
            _ => (State::Failed, outcome.reason.clone()),
        };
        let mut receipt = Receipt::of(delivery, &[episode], state, reason);
        receipt.ended = Some(UnixMs(now_unix_ms()));
        receipt.test = true;
        let put = Change::PutRow(Space::Receipt, delivery.id.receipt_key(), encode(&receipt));
        let written = self.cluster.write("a test was sent", Vec::new(), vec![put], DEADLINE).await;
        if let Err(error) = written {
            tracing::warn!(%error, "receipt of a test not kept");
        }
    }

    /// Serves [`METHOD`] for the other nodes.
    #[must_use]
    pub(crate) fn service(&self) -> Arc<dyn Service> {
        Arc::new(TestService(self.clone()))
    }
}

/// The test of a channel without recipients goes to the person who requested it.
fn or_tester(state: &DeclaredState, mut destination: Destination, by: &str) -> Destination {
    if recipients::lacks_recipient(state, &destination)
        && let Some(contact) = contact_of(state, by).and_then(|it| it.spec::<Contact>())
        && let Some(channel) = state.spec::<Channel>(&destination.channel)
    {
        destination.to = channel.in_person(contact).unwrap_or_default();
    }
    destination
}

fn nothing_sent(reason: String) -> Outcome {
    Outcome::new(Class::Rejected, reason.as_str()).because(Cause::Settings, reason.as_str())
}

/// An alert that no rule raised. It has the sending node's address, since some services refuse addresses.
fn test_episode(address: &str, by: &str, language: Language, now: UnixMs) -> Episode {
    let labels = Labels::from(
        [("alertname", "WatchkeepTest"), ("severity", "info"), ("instance", address)]
            .map(|(name, value)| (name.to_owned(), value.to_owned())),
    );
    let summary = t!(language, notice.test, by);
    let alert = Alert {
        fingerprint: Fingerprint::of(&labels),
        status: Status::Firing,
        labels,
        annotations: BTreeMap::from([("summary".to_owned(), summary)]),
        starts_at: now,
        ends_at: None,
        generator_url: String::new(),
        truncated: false,
        flags: Vec::new(),
    };
    let span = Span {
        number: 1,
        starts_at: now,
        ends_at: None,
        floor: None,
        closed_at: None,
        seen_at: now,
    };
    Episode::new(span, alert)
}

struct TestService(TestSender);

impl Service for TestService {
    fn handle(
        &self,
        _: NodeId,
        _: &str,
        body: Bytes,
    ) -> BoxFuture<'static, Result<Bytes, Refusal>> {
        let sender = self.0.clone();
        Box::pin(async move {
            let call: Call = serde_json::from_slice(&body)
                .map_err(|error| Refusal(format!("not a test: {error}")))?;
            let results = sender.send_locally(call.target, &call.by).await;
            results.map(|results| encode(&results)).map_err(|error| Refusal(error.to_string()))
        })
    }
}
