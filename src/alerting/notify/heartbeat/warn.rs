//! Sends a warning at once, bypassing the queue, which may be the stage that has stopped. If this node cannot reach a
//! service, another node sends.

use super::{
    METHOD,
    audience::{self, Chain},
    failure::Failure,
};
use crate::{
    audience::{destination::Destination, language},
    cluster::{Cluster, encode},
    content::compose::compose,
    receipt::{Receipt, State},
    record::{
        delivery::{Delivery, DeliveryId},
        episode::{Episode, Span, episode_key, latest_episode},
    },
};
use bytes::Bytes;
use futures_util::future::join_all;
use serde::{Deserialize, Serialize};
use std::{sync::Arc, time::Duration};
use tokio::time::timeout;
use watchkeep_base::clock::now_unix_ms;
use watchkeep_channel::{
    Channels,
    alert::{Alert, Fingerprint, Status},
    cause::Cause,
    message::NotificationKind,
    outcome::{Class, Outcome},
};
use watchkeep_model::{
    NodeId, UnixMs, cluster::DeclaredState, label::Labels, language::Language, rpc::CallError,
};
use watchkeep_store::command::{Change, Space};

/// The `alertname` of the warnings.
const ALERT: &str = "WatchkeepAlertingBroken";
/// Timeout for sending a warning over one channel.
const SEND_TIMEOUT: Duration = Duration::from_secs(30);
/// The deadline for writing receipts.
const DEADLINE: Duration = Duration::from_secs(5);

/// A warning, or its recovery.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Notice {
    #[serde(rename = "trouble")]
    pub(super) failure: Failure,
    /// When it was detected.
    pub(super) since: UnixMs,
    /// When it recovered.
    pub(super) over: Option<UnixMs>,
}

/// A warning that another node is to send.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct WarningRequest {
    notice: Notice,
    /// The episode's number.
    number: u32,
    id: DeliveryId,
    channel: String,
    to: String,
}

/// Sends notices. Cheap to clone.
#[derive(Clone)]
pub(super) struct WarningSender {
    pub(super) cluster: Arc<dyn Cluster>,
    pub(super) channels: Arc<Channels>,
}

impl Notice {
    /// The notice as an alert, in the episode with this number.
    fn episode(&self, number: u32, language: Language) -> Episode {
        let warning = self.failure.text(language, self.over.is_some());
        let texts = [("summary", warning.summary), ("description", warning.description)];
        let texts = texts.into_iter().filter(|(_, text)| !text.is_empty());
        let labels = self.labels();
        let alert = Alert {
            fingerprint: Fingerprint::of(&labels),
            status: if self.over.is_some() { Status::Resolved } else { Status::Firing },
            labels,
            annotations: texts.map(|(name, text)| (name.to_owned(), text)).collect(),
            starts_at: self.since,
            ends_at: self.over,
            generator_url: String::new(),
            truncated: false,
            flags: Vec::new(),
        };
        let span = Span {
            number,
            starts_at: self.since,
            ends_at: self.over,
            floor: None,
            closed_at: self.over,
            seen_at: self.over.unwrap_or(self.since),
        };
        Episode::new(span, alert)
    }

    const fn kind(&self) -> NotificationKind {
        if self.over.is_some() { NotificationKind::Resolved } else { NotificationKind::Firing }
    }

    fn labels(&self) -> Labels {
        let mut labels = Labels::from(
            [
                ("alertname", ALERT),
                ("severity", self.failure.severity()),
                ("stage", self.failure.stage()),
            ]
            .map(|(name, value)| (name.to_owned(), value.to_owned())),
        );
        let channel = match &self.failure {
            Failure::Channel { channels, .. } => Some(channels.join(", ")),
            Failure::Late { channel, .. } => Some(channel.clone()),
            _ => None,
        };
        labels.extend(channel.map(|channel| ("channel".to_owned(), channel)));
        labels
    }
}

impl WarningSender {
    /// Sends the notice and returns how many destinations accepted it.
    pub(super) async fn send_notice(&self, notice: &Notice) -> usize {
        let state = self.cluster.state();
        let number = self.number(notice);
        let mut chains = audience::of(&state, &notice.failure, UnixMs(now_unix_ms()));
        if notice.over.is_some() {
            // A recovery is not worth waking a second person.
            for chain in &mut chains {
                let first = chain.first().and_then(Destination::contact).map(str::to_owned);
                chain.retain(|destination| {
                    destination.send_resolved && destination.contact() == first.as_deref()
                });
            }
        }
        let sent = chains.into_iter().map(|chain| self.try_chain(&state, notice, number, chain));
        let deliveries = join_all(sent).await.concat();
        let n_accepted = deliveries.iter().filter(|it| is_accepted(it)).count();
        self.record(notice, number, &deliveries).await;
        n_accepted
    }

    /// Records that it is over, without sending anything.
    pub(super) async fn close(&self, notice: &Notice) {
        self.record(notice, self.number(notice), &[]).await;
    }

    /// The episode number for `notice`.
    fn number(&self, notice: &Notice) -> u32 {
        let latest = latest_episode(&*self.cluster, Fingerprint::of(&notice.labels()));
        let latest = latest.ok().flatten().map(|episode| episode.span);
        match latest {
            Some(span) if span.starts_at == notice.since => span.number,
            Some(span) => span.number.saturating_add(1),
            None => 1,
        }
    }

    async fn try_chain(
        &self,
        state: &DeclaredState,
        notice: &Notice,
        number: u32,
        chain: Chain,
    ) -> Vec<Delivery> {
        let mut deliveries = Vec::new();
        for destination in chain {
            deliveries.push(self.deliver(state, notice, number, destination).await);
            if deliveries.last().is_some_and(is_accepted) {
                break;
            }
        }
        deliveries
    }

    async fn deliver(
        &self,
        state: &DeclaredState,
        notice: &Notice,
        number: u32,
        destination: Destination,
    ) -> Delivery {
        let now = UnixMs(now_unix_ms());
        let me = self.cluster.node();
        let item = notice.episode(number, Language::En).item();
        let mut delivery = destination.delivery("", vec![item], now);
        delivery.about = notice.kind();
        delivery.person.clone_from(&destination.person);
        let term = self.cluster.leadership().borrow().term;
        let channel = destination.channel;
        let to = destination.to;
        let request =
            WarningRequest { notice: notice.clone(), number, id: delivery.id, channel, to };
        delivery.begin(now, me, term);
        delivery.end(self.run(&request).await);
        for node in state.members.keys().filter(|node| **node != me) {
            if !is_network_failure(&delivery) {
                break;
            }
            delivery.begin(UnixMs(now_unix_ms()), *node, term);
            let sent = self.send_from(*node, &request).await;
            delivery.end(sent.unwrap_or_else(|error| {
                Outcome::with_cause(Class::Retry, Cause::NoConnection, error.to_string())
            }));
        }
        delivery
    }

    async fn send_from(
        &self,
        node: NodeId,
        request: &WarningRequest,
    ) -> Result<Outcome, CallError> {
        let body = encode(&super::HeartbeatRequest::Tell(request.clone()));
        let response: Bytes = self.cluster.call(node, METHOD, body, SEND_TIMEOUT).await?;
        serde_json::from_slice(&response).map_err(|error| CallError::Refused {
            to: node,
            method: METHOD.to_owned(),
            message: error.to_string(),
        })
    }

    /// Sends it from this node.
    pub(super) async fn run(&self, request: &WarningRequest) -> Outcome {
        match timeout(SEND_TIMEOUT, self.send(request)).await {
            Ok(outcome) => outcome,
            Err(_) => Outcome::with_cause(Class::Unknown, Cause::NoAnswer, ""),
        }
    }

    async fn send(&self, request: &WarningRequest) -> Outcome {
        let WarningRequest { notice, number, id, channel: name, to } = request;
        let state = self.cluster.state();
        let settings =
            |why: String| Outcome::new(Class::Rejected, why.as_str()).because(Cause::Settings, why);
        let channel = match self.channels.find(&state, name) {
            Ok(channel) => channel,
            Err(error) => return settings(error.to_string()),
        };
        let kind = channel.kind().to_owned();
        let destination =
            Destination { channel: name.clone(), kind, to: to.clone(), ..Destination::default() };
        let episode =
            notice.episode(*number, language::of_channel(&state, name).unwrap_or_default());
        let mut delivery = destination.delivery("", vec![episode.item()], UnixMs(now_unix_ms()));
        (delivery.id, delivery.about) = (*id, notice.kind());
        let composed = compose(&delivery, std::slice::from_ref(&episode), &state.meta.name);
        let Some(mut message) = composed else { return settings("there is nothing to say".into()) };
        // The headline shows the receiver.
        message.data.receiver.clone_from(name);
        channel.send(&message).await
    }

    /// Stores the episode and the receipts. Without quorum, only the log has them.
    async fn record(&self, notice: &Notice, number: u32, deliveries: &[Delivery]) {
        let episode = notice.episode(number, Language::En);
        let mut changes =
            vec![Change::PutRow(Space::Episode, episode_key(episode.item()), encode(&episode))];
        for delivery in deliveries {
            let (state, reason) = match delivery.last_outcome() {
                Some(outcome) if outcome.class == Class::Accepted => (State::Accepted, ""),
                Some(outcome) if outcome.class.is_success() => (State::Delivered, ""),
                Some(outcome) => (State::Failed, outcome.reason.as_str()),
                None => (State::Failed, ""),
            };
            let episodes = std::slice::from_ref(&episode);
            let mut receipt = Receipt::of(delivery, episodes, state, reason.to_owned());
            receipt.ended = Some(UnixMs(now_unix_ms()));
            let key = delivery.id.receipt_key();
            changes.push(Change::PutRow(Space::Receipt, key, encode(&receipt)));
        }
        let why = "a stage of alerting stopped or works again";
        if let Err(error) = self.cluster.write(why, Vec::new(), changes, DEADLINE).await {
            tracing::warn!(%error, "receipts of a broken heartbeat not kept");
        }
    }
}

fn is_accepted(delivery: &Delivery) -> bool {
    delivery.last_outcome().is_some_and(|outcome| outcome.class.is_success())
}

/// Whether nothing was sent because of the network, so that another node may succeed.
fn is_network_failure(delivery: &Delivery) -> bool {
    let cause = delivery.last_outcome().and_then(|outcome| outcome.cause);
    matches!(cause, Some(Cause::NoName | Cause::NoConnection))
}
