//! A program's own message to a receiver: through the same queue as alerts, over the same channels,
//! with the same receipts.
//!
//! It is stored as an episode that is closed from the start and has no end: it is never repeated or resolved, and
//! is removed with the other episodes after a week. During that time its key makes it idempotent, so a client that
//! is unsure whether it was accepted can send it again.

use super::notice::{self, Notice};
use crate::{
    audience::{
        admins::{self, ADMINS},
        recipients,
    },
    cluster::{Cluster, encode},
    content::link,
    metrics::Metrics,
    record::{
        delivery::DeliveryId,
        episode::{Episode, Notified, Span, episode_key, expiry, read_episode},
        person::is_subscription,
    },
};
use sha2::{Digest as _, Sha256};
use std::{collections::BTreeMap, sync::Arc, time::Duration};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_channel::{
    alert::{Alert, Fingerprint, Severity, Status, cut, fit},
    message::Item,
};
use watchkeep_model::{
    Kind, UnixMs, cluster::DeclaredState, label::Labels, language::Language, spec,
};
use watchkeep_store::{
    StoreError, WriteError,
    command::{Change, Precondition, Space},
};

/// The deadline for storing a message.
const DEADLINE: Duration = Duration::from_secs(5);
/// Longest text that is kept, in bytes.
const TEXT_BYTES: usize = 48 << 10;

/// A program's message.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Push {
    /// The receiver's name.
    pub receiver: String,
    /// One line.
    pub title: String,
    /// May be empty.
    pub text: String,
    /// `critical`, `warning` or `info`: decides how it is shown, and how long it is retried.
    pub severity: &'static str,
    /// Addresses, each with a name that may be empty.
    pub links: Vec<(String, String)>,
    /// Who sends it.
    pub sender: String,
    /// An idempotency key.
    pub key: Option<String>,
}

/// One of Watchkeep's own messages, in one language.
pub struct NoticeText {
    pub title: String,
    pub text: String,
}

/// It is kept durably.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Pushed {
    /// Receipts name it like an alert.
    pub id: Fingerprint,
    /// It was taken before under its key; nothing was done.
    pub repeated: bool,
}

/// Why a message was not taken.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum PushError {
    /// There is no such receiver.
    #[error("there is no receiver `{0}`")]
    Missing(String),
    /// It would reach nobody.
    #[error("receiver `{0}` has no usable channel")]
    Nobody(String),
    /// Its key is that of another message.
    #[error("a different message was sent with this key")]
    Reused,
    /// It could not be written down.
    #[error("the message was not stored: {0}")]
    Unavailable(String),
}

impl From<StoreError> for PushError {
    fn from(error: StoreError) -> Self {
        Self::Unavailable(error.to_string())
    }
}

impl From<WriteError> for PushError {
    fn from(error: WriteError) -> Self {
        Self::Unavailable(error.to_string())
    }
}

/// Accepts messages from programs, on any node. Cheap to clone.
#[derive(Clone)]
pub struct Pushes {
    cluster: Arc<dyn Cluster>,
    metrics: Arc<Metrics>,
}

impl Pushes {
    /// Into the queue of `cluster`.
    #[must_use]
    pub fn new(cluster: Arc<dyn Cluster>, metrics: Arc<Metrics>) -> Self {
        Self { cluster, metrics }
    }

    /// Returns once the message is queued on a majority's disks.
    ///
    /// # Errors
    /// Nothing was stored, except possibly with [`PushError::Unavailable`]. Retrying with the same key is safe.
    pub async fn push(&self, push: &Push) -> Result<Pushed, PushError> {
        self.push_with_key_scope(&push.sender, push).await
    }

    /// Like [`Self::push`], for a sender whose name may change. Keys are scoped to `owner`.
    pub async fn push_with_key_scope(&self, owner: &str, push: &Push) -> Result<Pushed, PushError> {
        let state = self.cluster.state();
        let now = UnixMs(now_unix_ms());
        if state.get(Kind::Receiver, &push.receiver).is_none() && !is_subscription(&push.receiver) {
            return Err(PushError::Missing(push.receiver.clone()));
        }
        let destinations = recipients::destinations(&state, &push.receiver, now);
        if destinations.is_empty() {
            return Err(PushError::Nobody(push.receiver.clone()));
        }
        let mut episode = episode(&state, push, now);
        episode.alert.fingerprint = id(owner, push.key.as_deref(), now);
        let item = episode.item();
        let key = episode_key(episode.item());
        let expires_at = expiry(&episode.alert, now);
        let mut changes = vec![Change::PutRow(Space::Episode, key.clone(), encode(&episode))];
        changes.extend(destinations.iter().map(|destination| {
            let mut delivery = destination.delivery(&push.receiver, vec![item], now);
            delivery.expires_at = expires_at;
            let delivery = destination.in_person(delivery, Severity::of(&episode.alert.labels));
            Change::PutRow(Space::Delivery, delivery.id.key(), encode(&delivery))
        }));
        let is_new = vec![Precondition::Row(Space::Episode, key, None)];
        match self.cluster.write("a message was pushed", is_new, changes, DEADLINE).await {
            Ok(_) => {
                self.metrics.enqueued(destinations.len());
                Ok(Pushed { id: item.fingerprint, repeated: false })
            }
            Err(WriteError::Precondition(_)) => self.check_repeat(&episode, item).await,
            Err(error) => Err(error.into()),
        }
    }

    /// Queues a notice to the admins, unless one with this `key` was queued within `pause_ms`. True if it has queued one.
    ///
    /// # Errors
    /// The store cannot be read or written.
    pub async fn notify_admins(
        &self,
        key: &str,
        pause_ms: u64,
        page: &str,
        text: &(dyn Fn(Language) -> NoticeText + Sync),
    ) -> Result<bool, PushError> {
        let state = self.cluster.state();
        let now = UnixMs(now_unix_ms());
        if notice::was_sent_within(&*self.cluster, key, pause_ms, now)? {
            return Ok(false);
        }
        let destinations = &admins::destinations(&state, now, &|_| true);
        let link =
            link::portal(&state, self.cluster.node()).map(|portal| format!("{portal}{page}"));
        let changes =
            Notice { receiver: ADMINS, destinations, text, link, project: None, key: Some(key) }
                .rows(&state, now);
        if changes.is_empty() {
            return Ok(false);
        }
        self.cluster.write("a notice to the admins", Vec::new(), changes, DEADLINE).await?;
        self.metrics.enqueued(destinations.len());
        Ok(true)
    }

    /// Handles a push whose key already exists.
    async fn check_repeat(&self, episode: &Episode, item: Item) -> Result<Pushed, PushError> {
        self.cluster.barrier(DEADLINE).await?;
        let known = read_episode(&*self.cluster, item)?;
        let content = |it: &Episode| (it.alert.labels.clone(), it.alert.annotations.clone());
        let same = known.is_some_and(|known| {
            content(&known) == content(episode) && known.notified.keys().eq(episode.notified.keys())
        });
        if same {
            Ok(Pushed { id: item.fingerprint, repeated: true })
        } else {
            Err(PushError::Reused)
        }
    }
}

/// The episode that stores a message.
pub(crate) fn episode(state: &DeclaredState, push: &Push, now: UnixMs) -> Episode {
    let receiver = state.spec::<spec::Receiver>(&push.receiver);
    let mut labels = Labels::from([
        ("alertname".to_owned(), push.title.clone()),
        ("severity".to_owned(), push.severity.to_owned()),
        ("sender".to_owned(), push.sender.clone()),
    ]);
    // So that the project's members can see its receipt.
    let project = receiver.and_then(|receiver| receiver.project.clone());
    labels.extend(project.map(|project| ("project".to_owned(), project)));
    let mut text = push.text.clone();
    cut(&mut text, TEXT_BYTES);
    let links = push.links.iter().map(|(title, url)| match title.as_str() {
        "" => url.clone(),
        title => format!("{title}: {url}"),
    });
    let links = links.collect::<Vec<_>>().join("\n");
    let annotations = [("summary", text), ("description", links)].into_iter();
    let annotations = annotations.filter(|(_, text)| !text.is_empty());
    let annotations: BTreeMap<_, _> =
        annotations.map(|(name, text)| (name.to_owned(), text)).collect();
    let mut alert = Alert {
        fingerprint: id(&push.sender, push.key.as_deref(), now),
        status: Status::Firing,
        labels,
        annotations,
        starts_at: now,
        ends_at: None,
        generator_url: push.links.first().map(|(_, url)| url.clone()).unwrap_or_default(),
        truncated: false,
        flags: Vec::new(),
    };
    fit(&mut alert);
    let span = Span {
        number: 1,
        starts_at: now,
        ends_at: None,
        floor: None,
        closed_at: Some(now),
        seen_at: now,
    };
    let notified = BTreeMap::from([(push.receiver.clone(), Notified::at(now))]);
    Episode { notified, ..Episode::new(span, alert) }
}

/// Derived from the sender and the key. Random if there is no key.
pub(super) fn id(sender: &str, key: Option<&str>, now: UnixMs) -> Fingerprint {
    let (given, key) = match key {
        Some(key) => ("key", key.to_owned()),
        None => ("none", DeliveryId::mint(now).to_string()),
    };
    let mut hash = Sha256::new();
    for part in ["message", sender, given, &key] {
        hash.update(part.len().to_be_bytes());
        hash.update(part);
    }
    let bytes = hash.finalize();
    Fingerprint(bytes.iter().take(8).fold(0, |id, byte| (id << 8) | u64::from(*byte)))
}
