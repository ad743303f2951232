//! Builds and caches the declared channels.

use super::{Account, Channel, ChannelDeps, kinds, times};
use crate::{
    cause::Cause,
    message::Message,
    outcome::{Class, Outcome},
};
use futures_util::FutureExt as _;
use jiff::tz::TimeZone;
use std::{
    collections::HashMap,
    panic::AssertUnwindSafe,
    sync::{Arc, Mutex, PoisonError},
    time::{Duration, Instant},
};
use watchkeep_egress::outgoing::{Guard, Outside, SecretValue};
use watchkeep_model::{
    Kind, Resource, Revision, UnixMs,
    cluster::DeclaredState,
    language::Language,
    spec::{self, ChannelKind},
    wall_clock,
};
use watchkeep_picture::Zone;
use watchkeep_scope::owner;

/// Short, since a picture must not hold up its message or the receipt.
const PICTURE_TIMEOUT: Duration = Duration::from_secs(2);

/// A channel that is ready to send. Cheap to clone.
#[derive(Clone)]
pub struct OpenChannel {
    pub kind: ChannelKind,
    pub channel: Arc<dyn Channel>,
    pub pictures: Option<Language>,
    /// The time zone of its recipients, if configured.
    pub time_zone: Option<TimeZone>,
}

impl OpenChannel {
    /// Its `spec.type`.
    #[must_use]
    pub const fn kind(&self) -> &'static str {
        self.kind.as_str()
    }

    /// The time zone for its pictures, with `site` as the default; `None` if its messages have no pictures.
    #[must_use]
    pub fn pictures(&self, now: UnixMs, site: Option<&TimeZone>) -> Option<Zone> {
        Some(times::zone_at(now, self.pictures?, self.time_zone.as_ref().or(site)))
    }

    /// Whether a picture counts as one more message against the rate limit.
    #[must_use]
    pub const fn pictures_count(&self) -> bool {
        matches!(self.kind, ChannelKind::WecomRobot | ChannelKind::Slack)
    }

    /// Whether editing a message drops its picture, so that it needs a new one.
    #[must_use]
    pub const fn redraws(&self) -> bool {
        matches!(self.kind, ChannelKind::FeishuApp)
    }

    /// Makes one attempt, and measures how long it took.
    pub async fn send(&self, message: &Message) -> Outcome {
        let began = Instant::now();
        let localized =
            self.time_zone.as_ref().map(|time_zone| message.clone().in_time_zone(time_zone));
        let message = localized.as_ref().unwrap_or(message);
        let outcome = self.attempt(message).await;
        let took_ms = u64::try_from(began.elapsed().as_millis()).unwrap_or(u64::MAX);
        Outcome { took_ms, ..outcome }
    }

    /// If a library panics on a response, only this attempt fails.
    async fn attempt(&self, message: &Message) -> Outcome {
        AssertUnwindSafe(self.channel.send(message)).catch_unwind().await.unwrap_or_else(|_| {
            tracing::error!(kind = self.kind(), "a channel panicked");
            let reason = "the answer cannot be read; the message may have arrived";
            Outcome::new(Class::Unknown, reason).because(Cause::NoAnswer, reason)
        })
    }
}

/// Why a channel is not available.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ChannelError {
    /// Deleted, or never there.
    #[error("there is no channel `{0}` (any more)")]
    Missing(String),
    /// Its settings are invalid.
    #[error("channel `{channel}` cannot be used: {reason}")]
    Unusable { channel: String, reason: String },
}

/// The declared channels. Each is built on first use, and cached with its connections until its declaration or the
/// egress rules change.
pub struct Channels {
    outside: Outside,
    secrets: SecretValue,
    picture_timeout: Duration,
    /// By name and language, since subscribers get mail in their own.
    built: Mutex<HashMap<(String, Option<Language>), CachedChannel>>,
}

struct CachedChannel {
    revision: Revision,
    guard: Guard,
    open: OpenChannel,
}

impl Channels {
    /// `outside` gives access to the network and to programs; `secrets` decrypts the channels' credentials.
    #[must_use]
    pub fn new(outside: impl Into<Outside>, secrets: SecretValue) -> Self {
        Self {
            outside: outside.into(),
            secrets,
            picture_timeout: PICTURE_TIMEOUT,
            built: Mutex::default(),
        }
    }

    /// Sets how long the separate requests for a picture may take, before or after its message.
    #[must_use]
    pub fn with_picture_timeout(self, picture_timeout: Duration) -> Self {
        Self { picture_timeout, ..self }
    }

    /// The robot or account behind the channel `name`.
    #[must_use]
    pub fn account(&self, state: &DeclaredState, name: &str) -> Option<Account> {
        Some(Account::of(&state.get(Kind::Channel, name)?.spec, &self.secrets))
    }

    /// The channel `name` as declared in `state`.
    pub fn find(&self, state: &DeclaredState, name: &str) -> Result<OpenChannel, ChannelError> {
        self.find_in(state, name, None)
    }

    /// The same for a reader who may have chosen a `language`. Only mail follows it.
    pub fn find_in(
        &self,
        state: &DeclaredState,
        name: &str,
        language: Option<Language>,
    ) -> Result<OpenChannel, ChannelError> {
        let mut built = self.built.lock().unwrap_or_else(PoisonError::into_inner);
        let Some(resource) = state.get(Kind::Channel, name) else {
            built.retain(|(other, _), _| other != name);
            return Err(ChannelError::Missing(name.to_owned()));
        };
        let unusable = |reason: String| ChannelError::Unusable { channel: name.to_owned(), reason };
        if let Some(secret) = misused_secret(state, resource) {
            built.retain(|(other, _), _| other != name);
            let reason = format!("secret `{secret}` is not of the same project as the channel");
            return Err(unusable(reason));
        }
        let guard = Guard::of(state);
        let key = (name.to_owned(), language);
        if let Some(cached) = built.get(&key)
            && (cached.revision, &cached.guard) == (resource.revision, &guard)
        {
            return Ok(cached.open.clone());
        }
        let mut settings: spec::Channel =
            resource.try_spec().cloned().map_err(|error| unusable(error.to_string()))?;
        if let spec::Channel::Mail(mail) = &mut settings {
            mail.language = language.unwrap_or(mail.language);
        }
        let kind = settings.kind();
        let lookup = &self.outside.lookup;
        let deps = ChannelDeps { guard: &guard, lookup, secrets: &self.secrets };
        let pictures = settings.pictures();
        let time_zone = settings.location().and_then(|name| wall_clock::zone(name).ok());
        let channel =
            kinds::open(settings, deps, &self.outside, self.picture_timeout).map_err(unusable)?;
        let open = OpenChannel { kind, channel, pictures, time_zone };
        let entry = CachedChannel { revision: resource.revision, guard, open: open.clone() };
        built.insert(key, entry);
        Ok(open)
    }
}

/// A secret can move to another project while the channel stays unchanged, so ownership is checked on every use.
fn misused_secret(state: &DeclaredState, channel: &Resource) -> Option<String> {
    let misused = owner::misused(Kind::Channel, channel.name.as_str(), &channel.spec, state);
    misused.into_iter().next().map(|reference| reference.name)
}
