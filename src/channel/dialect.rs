//! What differs between services that take a message as JSON in one call: how it is said, and what their
//! answers mean. [`JsonChannel`](super::json_channel::JsonChannel) speaks them all.

use super::{
    caller::{Call, OpenSecrets},
    http::Reply,
    reply::outcome,
    token::TokenGrant,
};
use crate::{
    alert::Status,
    cause::Cause,
    message::Message,
    outcome::{Class, Outcome},
};
use bytes::Bytes;
use std::{sync::Arc, time::Duration};

/// How one service is spoken to.
pub(super) trait Dialect: Send + Sync + 'static {
    /// What people call it.
    fn service(&self) -> &'static str;

    /// Names of the secrets that a call needs.
    fn secrets(&self) -> Vec<&str>;

    /// The call that says `message`. The error is for people: nothing was sent then.
    fn call(
        &self,
        message: &Message,
        manner: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String>;

    /// What an answer means; `None` when it is not one of the service: a proxy's, or of a server that
    /// has failed.
    fn classify(&self, reply: &Reply) -> Option<SendResult>;

    /// Whether a message is the variables of an approved template.
    fn has_variables(&self) -> bool {
        false
    }

    /// A request that has to follow once the message is accepted. The error is for people.
    fn follow_up(&self, message: &Message, secrets: &OpenSecrets) -> Result<Option<Call>, String> {
        let _ = (message, secrets);
        Ok(None)
    }

    /// What the service calls the message that it has taken, if that can be changed there.
    fn message_id(&self, reply: &Reply) -> Option<String> {
        let _ = reply;
        None
    }

    /// The call that puts `message` in the place of the one that the service calls so.
    fn change(
        &self,
        named: &str,
        message: &Message,
        manner: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        let _ = (named, message, manner, secrets);
        Err(format!("messages of {} cannot be changed", self.service()))
    }

    /// The call that leaves a picture with the service, so that the message can name it; `None` where messages
    /// carry theirs, or have none.
    fn upload(&self, picture: &Bytes, secrets: &OpenSecrets) -> Option<Call> {
        let _ = (picture, secrets);
        None
    }

    /// What the service calls the picture that it was left.
    fn picture_id(&self, reply: &Reply) -> Option<String> {
        let _ = reply;
        None
    }

    /// The next of the calls that show a picture after the message, where it cannot be in it: those before were
    /// answered `so_far`. `named` is what the service calls the message, or nothing.
    fn add_picture(
        &self,
        picture: &Bytes,
        named: &str,
        so_far: &[Reply],
        secrets: &OpenSecrets,
    ) -> Option<Call> {
        let _ = (picture, named, so_far, secrets);
        None
    }

    /// The call that gives a token for those that follow; `None` where they show the secret itself. The
    /// service has `refused` the latest token before its end. The error is for people.
    fn sign_in(&self, secrets: &OpenSecrets, refused: bool) -> Result<Option<Call>, String> {
        let _ = (secrets, refused);
        Ok(None)
    }

    /// What that call has given; `None` when the answer is not the service's.
    fn granted(&self, reply: &Reply) -> Option<Result<TokenGrant, Outcome>> {
        let _ = reply;
        None
    }

    /// Why nobody needs to be told of `message`, in words for the receipt.
    fn reason_to_skip(&self, message: &Message) -> Option<&'static str> {
        let _ = message;
        None
    }

    /// So long it is asked what became of a message that was only queued there; zero where nobody can say.
    fn tracked_for(&self) -> Duration {
        Duration::ZERO
    }

    /// The call that asks for it, by the answer that the message had; `None` where that is nothing to go by.
    fn ask_status(&self, message: &Message, queued: &Reply, secrets: &OpenSecrets) -> Option<Call> {
        let _ = (message, queued, secrets);
        None
    }

    /// What became of it; `None` while that is not known.
    fn status(&self, message: &Message, queued: &Reply, reply: &Reply) -> Option<Outcome> {
        let _ = (message, queued, reply);
        None
    }

    /// What the service calls a message that it has taken, for whoever asks it about that one.
    fn number(&self, taken: &Reply) -> Option<String> {
        let _ = taken;
        None
    }
}

/// How a message is said.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(super) struct SendOptions {
    /// What the sender is called.
    pub(super) product: Arc<str>,
    /// By name alone.
    pub(super) short: bool,
    /// With the shortest variables that a template may have.
    pub(super) shortest: bool,
    /// Mentions nobody.
    pub(super) no_mentions: bool,
    /// Without what the service has refused: markup, or texts and links.
    pub(super) plain: bool,
    /// The picture that was left with the service, by its name there.
    pub(super) picture: Option<String>,
    /// To where the service says that the chat has moved.
    pub(super) to: Option<String>,
}

impl SendOptions {
    /// Those of the channel's `mention` that `message` has: people are mentioned when something fires.
    pub(super) fn mentions<'a>(&self, mention: &'a [String], message: &Message) -> &'a [String] {
        if message.data.status == Status::Firing && !self.no_mentions { mention } else { &[] }
    }
}

/// What an answer means.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum SendResult {
    /// It ended so.
    Ended(Outcome),
    /// It was too long: in fewer words it may be taken, else it ended so.
    TooLong(Outcome),
    /// Its markup was refused, or something that it says: without that it may be taken, else it ended so.
    Garbled(Outcome),
    /// It mentions somebody whom the service does not know: without mentions it may be taken, else it ended so.
    BadMention(Outcome),
    /// The chat is elsewhere now; it ended so if that does not hold either.
    Moved(String, Outcome),
    /// The token is refused: with another one it may be taken, else it ended so.
    Expired(Outcome),
}

impl SendResult {
    /// It was taken.
    pub(super) fn taken(class: Class, how: impl Into<String>) -> Self {
        Self::Ended(outcome(class, how))
    }

    /// It was not, for this reason and in the service's own words.
    pub(super) fn ended(class: Class, cause: Cause, said: impl Into<String>) -> Self {
        Self::Ended(Outcome::with_cause(class, cause, said))
    }

    /// A refusal that is not known to be permanent.
    pub(super) fn unrecognized(said: impl Into<String>) -> Self {
        Self::Ended(Outcome::unrecognized(said))
    }

    /// Held back by a limit: not before `wait_ms`.
    pub(super) fn limited(wait_ms: u64, said: impl Into<String>) -> Self {
        let told = Outcome::with_cause(Class::Limited, Cause::TooMany, said);
        Self::Ended(Outcome { wait_ms: Some(wait_ms), ..told })
    }

    /// How it ended, if it is left at that.
    pub(super) fn outcome(self) -> Outcome {
        match self {
            Self::Ended(ended)
            | Self::TooLong(ended)
            | Self::Garbled(ended)
            | Self::BadMention(ended)
            | Self::Expired(ended)
            | Self::Moved(_, ended) => ended,
        }
    }
}
