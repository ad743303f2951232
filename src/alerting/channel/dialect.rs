//! The trait for services that take a message as JSON in one request. Each implements how to build the request and
//! how to classify the response; [`JsonChannel`](super::json_channel::JsonChannel) does the rest.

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

/// The API of one service.
pub(super) trait Dialect: Send + Sync + 'static {
    /// The display name of the service.
    fn service(&self) -> &'static str;

    /// Names of the secrets that a call needs.
    fn secrets(&self) -> Vec<&str>;

    /// The request that sends `message`. The error is for people, and means that nothing was sent.
    fn call(
        &self,
        message: &Message,
        options: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String>;

    /// Interprets a response; `None` if it is not in the service's format, as from a proxy or a failing server.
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

    /// The service's ID of an accepted message, if the service lets us edit it later.
    fn message_id(&self, reply: &Reply) -> Option<String> {
        let _ = reply;
        None
    }

    /// The request that replaces the message `message_id` by `message`.
    fn change(
        &self,
        message_id: &str,
        message: &Message,
        options: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        let _ = (message_id, message, options, secrets);
        Err(format!("messages of {} cannot be changed", self.service()))
    }

    /// The request that uploads a picture for the message to refer to; `None` if messages embed their picture or
    /// have none.
    fn upload(&self, picture: &Bytes, secrets: &OpenSecrets) -> Option<Call> {
        let _ = (picture, secrets);
        None
    }

    /// The service's ID of an uploaded picture.
    fn picture_id(&self, reply: &Reply) -> Option<String> {
        let _ = reply;
        None
    }

    /// For services that cannot show a picture in the message: the next of the requests that send it afterwards.
    /// `replies` are the responses to the earlier ones. `message_id` may be empty.
    fn add_picture(
        &self,
        picture: &Bytes,
        message_id: &str,
        replies: &[Reply],
        secrets: &OpenSecrets,
    ) -> Option<Call> {
        let _ = (picture, message_id, replies, secrets);
        None
    }

    /// The request that obtains an access token; `None` if requests carry the secret itself. `refused` means that
    /// the service rejects the token that it still issues. The error is for people.
    fn sign_in(&self, secrets: &OpenSecrets, refused: bool) -> Result<Option<Call>, String> {
        let _ = (secrets, refused);
        Ok(None)
    }

    /// Parses the response to [`Self::sign_in`]; `None` if it is not from the service.
    fn parse_token(&self, reply: &Reply) -> Option<Result<TokenGrant, Outcome>> {
        let _ = reply;
        None
    }

    /// Why `message` need not be sent, for the receipt.
    fn reason_to_skip(&self, message: &Message) -> Option<&'static str> {
        let _ = message;
        None
    }

    /// How long to poll for the status of a queued message; zero if the service has no status API.
    fn tracked_for(&self) -> Duration {
        Duration::ZERO
    }

    /// The request for the status of a queued message; `None` if the response `queued` does not identify it.
    fn status_request(
        &self,
        message: &Message,
        queued: &Reply,
        secrets: &OpenSecrets,
    ) -> Option<Call> {
        let _ = (message, queued, secrets);
        None
    }

    /// The final outcome according to a status response; `None` while it is pending.
    fn status(&self, message: &Message, queued: &Reply, reply: &Reply) -> Option<Outcome> {
        let _ = (message, queued, reply);
        None
    }

    /// The service's ID of an accepted message, by which people can look it up there.
    fn tracking_id(&self, accepted: &Reply) -> Option<String> {
        let _ = accepted;
        None
    }
}

/// How to render a message. Most options are fallbacks after the service has rejected it.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(super) struct SendOptions {
    /// The name of the sender.
    pub(super) product: Arc<str>,
    /// Only the names of alerts.
    pub(super) short: bool,
    /// Use the shortest variables that a template may have.
    pub(super) shortest: bool,
    /// Mentions nobody.
    pub(super) no_mentions: bool,
    /// Leave out what the service has rejected: markup, or texts and links.
    pub(super) plain: bool,
    /// The ID of the uploaded picture.
    pub(super) picture: Option<String>,
    /// The new ID of the chat, if the service says that it has moved.
    pub(super) to: Option<String>,
}

impl SendOptions {
    /// Whom of the channel's `mention` list to mention. Only firing messages mention people, and no mere update.
    pub(super) fn mentions<'a>(&self, mention: &'a [String], message: &Message) -> &'a [String] {
        let mut alerts = message.data.alerts.iter();
        let needs_attention = message.data.status == Status::Firing
            && alerts.any(|it| it.status == Status::Firing && !it.is_update());
        if needs_attention && !self.no_mentions { mention } else { &[] }
    }
}

/// What a response means. Most variants suggest an immediate retry; their outcome applies if there is none.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum SendResult {
    /// The final outcome of this attempt.
    Ended(Outcome),
    /// The message was too long; a shorter one may be accepted.
    TooLong(Outcome),
    /// The markup or some content was rejected; a plain message may be accepted.
    Garbled(Outcome),
    /// The service does not know a mentioned user; a message without mentions may be accepted.
    BadMention(Outcome),
    /// The chat has this new ID.
    Moved(String, Outcome),
    /// The access token was rejected; a new one may be accepted.
    Expired(Outcome),
}

impl SendResult {
    pub(super) fn accepted(class: Class, how: impl Into<String>) -> Self {
        Self::Ended(outcome(class, how))
    }

    /// A failure, with the service's own error text as `detail`.
    pub(super) fn failed(class: Class, cause: Cause, detail: impl Into<String>) -> Self {
        Self::Ended(Outcome::with_cause(class, cause, detail))
    }

    /// A refusal that is not known to be permanent.
    pub(super) fn unrecognized(detail: impl Into<String>) -> Self {
        Self::Ended(Outcome::unrecognized(detail))
    }

    /// Rate limited: retry after `wait_ms`.
    pub(super) fn limited(wait_ms: u64, detail: impl Into<String>) -> Self {
        let limited = Outcome::with_cause(Class::Limited, Cause::TooMany, detail);
        Self::Ended(Outcome { wait_ms: Some(wait_ms), ..limited })
    }

    /// The outcome if there is no immediate retry.
    pub(super) fn outcome(self) -> Outcome {
        match self {
            Self::Ended(outcome)
            | Self::TooLong(outcome)
            | Self::Garbled(outcome)
            | Self::BadMention(outcome)
            | Self::Expired(outcome)
            | Self::Moved(_, outcome) => outcome,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::messages::{message, pushed};

    #[test]
    fn an_update_mentions_nobody() {
        let everybody = ["all".to_owned()];
        let options = SendOptions::default();
        let mut message = message(vec![pushed("Ann is handling DiskFull", "")]);
        assert_eq!(options.mentions(&everybody, &message).len(), 1);
        message.data.alerts[0].labels.remove("sender");
        assert!(options.mentions(&everybody, &message).is_empty());
    }
}
