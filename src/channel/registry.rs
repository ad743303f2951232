//! The channels as they are declared, ready to be sent over.

use super::{Account, Channel, ChannelDeps, kinds, times};
use crate::{
    cause::Cause,
    message::Message,
    outcome::{Class, Outcome},
};
use futures_util::FutureExt as _;
use jiff::tz::TimeZone;
use std::{
    collections::BTreeMap,
    panic::AssertUnwindSafe,
    sync::{Arc, Mutex, PoisonError},
    time::Instant,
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

/// A channel that is ready to be sent over. Cheap to clone.
#[derive(Clone)]
pub struct OpenChannel {
    pub kind: ChannelKind,
    pub channel: Arc<dyn Channel>,
    pub pictures: Option<Language>,
    /// Where those are who read it, if that is said.
    pub place: Option<TimeZone>,
}

impl OpenChannel {
    /// `spec.type` of it.
    #[must_use]
    pub const fn kind(&self) -> &'static str {
        self.kind.as_str()
    }

    /// By which clocks its pictures name their times, where the site's are those of `site`; `None` = its messages
    /// have none.
    #[must_use]
    pub fn pictures(&self, now: UnixMs, site: Option<&TimeZone>) -> Option<Zone> {
        Some(times::clocks(now, self.pictures?, self.place.as_ref().or(site)))
    }

    /// Whether a picture is one more message to the service.
    #[must_use]
    pub const fn pictures_count(&self) -> bool {
        matches!(self.kind, ChannelKind::WecomRobot | ChannelKind::Slack)
    }

    /// Whether a message that is changed loses its picture, and needs another one.
    #[must_use]
    pub const fn redraws(&self) -> bool {
        matches!(self.kind, ChannelKind::FeishuApp)
    }

    /// Sends once, and says how long that took.
    pub async fn send(&self, message: &Message) -> Outcome {
        let began = Instant::now();
        let read_there = self.place.as_ref().map(|place| message.clone().read_in(place));
        let message = read_there.as_ref().unwrap_or(message);
        let outcome = self.attempt(message).await;
        let took_ms = u64::try_from(began.elapsed().as_millis()).unwrap_or(u64::MAX);
        Outcome { took_ms, ..outcome }
    }

    /// A library that panics over what the other side says costs this attempt, and nobody else's.
    async fn attempt(&self, message: &Message) -> Outcome {
        AssertUnwindSafe(self.channel.send(message)).catch_unwind().await.unwrap_or_else(|_| {
            tracing::error!(kind = self.kind(), "a channel panicked");
            let what = "the answer cannot be read; the message may have arrived";
            Outcome::new(Class::Unknown, what).because(Cause::NoAnswer, what)
        })
    }
}

/// Why there is no such channel now.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ChannelError {
    /// Deleted, or never there.
    #[error("there is no channel `{0}` (any more)")]
    Missing(String),
    /// Its settings make no sense.
    #[error("channel `{channel}` cannot be used: {reason}")]
    Unusable { channel: String, reason: String },
}

/// The channels as declared, built when first used and kept with their connections until their
/// declaration, or what the notifier may reach, changes.
pub struct Channels {
    outside: Outside,
    secrets: SecretValue,
    built: Mutex<BTreeMap<String, CachedChannel>>,
}

struct CachedChannel {
    revision: Revision,
    guard: Guard,
    open: OpenChannel,
}

impl Channels {
    /// `outside` leads to the other sides, `secrets` opens their passwords.
    #[must_use]
    pub fn new(outside: impl Into<Outside>, secrets: SecretValue) -> Self {
        Self { outside: outside.into(), secrets, built: Mutex::default() }
    }

    /// The robot or account behind the channel `name`.
    #[must_use]
    pub fn account(&self, state: &DeclaredState, name: &str) -> Option<Account> {
        Some(Account::of(&state.get(Kind::Channel, name)?.spec, &self.secrets))
    }

    /// The channel `name` as declared in `state`.
    ///
    /// # Errors
    /// There is none, or it cannot be used as it is.
    pub fn find(&self, state: &DeclaredState, name: &str) -> Result<OpenChannel, ChannelError> {
        let mut built = self.built.lock().unwrap_or_else(PoisonError::into_inner);
        let Some(resource) = state.get(Kind::Channel, name) else {
            built.remove(name);
            return Err(ChannelError::Missing(name.to_owned()));
        };
        let unusable = |reason: String| ChannelError::Unusable { channel: name.to_owned(), reason };
        if let Some(secret) = misused_secret(state, resource) {
            built.remove(name);
            let reason = format!("secret `{secret}` is not of the same project as the channel");
            return Err(unusable(reason));
        }
        let guard = Guard::of(state);
        if let Some(have) = built.get(name)
            && (have.revision, &have.guard) == (resource.revision, &guard)
        {
            return Ok(have.open.clone());
        }
        let settings: spec::Channel =
            resource.spec_as().map_err(|error| unusable(error.to_string()))?;
        let kind = settings.kind();
        let lookup = &self.outside.lookup;
        let means = ChannelDeps { guard: &guard, lookup, secrets: &self.secrets };
        let pictures = settings.pictures();
        let place = settings.location().and_then(|name| wall_clock::zone(name).ok());
        let channel = kinds::open(settings, means, &self.outside).map_err(unusable)?;
        let open = OpenChannel { kind, channel, pictures, place };
        let entry = CachedChannel { revision: resource.revision, guard, open: open.clone() };
        built.insert(name.to_owned(), entry);
        Ok(open)
    }
}

/// Whose a secret is may change without its channel: a password goes nowhere it does not belong.
fn misused_secret(state: &DeclaredState, channel: &Resource) -> Option<String> {
    let misused = owner::misused(Kind::Channel, channel.name.as_str(), &channel.spec, state);
    misused.into_iter().next().map(|reference| reference.name)
}
