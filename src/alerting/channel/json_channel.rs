//! Sends to services that take a message as JSON in one request and report the result in the response. Some need
//! an access token first. What differs between them is a [`Dialect`].

use super::{
    Channel,
    caller::{Call, Caller, OpenSecrets, unusable},
    dialect::{Dialect, SendOptions, SendResult},
    http::Reply,
    reduce::ReducedMessage,
    reply::{classify, outcome, temporary_by_status},
    token::{TokenGrant, Tokens},
};
use crate::{
    cause::Cause,
    message::Message,
    outcome::{Class, Outcome},
};
use futures_util::future::BoxFuture;
use std::time::Duration;
use tokio::time::timeout;
use watchkeep_base::redact::Secret;

/// The delay before the first status poll. It doubles with each poll.
const FIRST_POLL_DELAY: Duration = Duration::from_millis(500);
const MAX_POLL_DELAY: Duration = Duration::from_secs(4);

/// A channel to a service that is described by a [`Dialect`].
pub(super) struct JsonChannel {
    dialect: Box<dyn Dialect>,
    caller: Caller,
    tokens: Tokens,
    picture_timeout: Duration,
}

impl JsonChannel {
    pub(super) fn new(
        dialect: Box<dyn Dialect>,
        caller: Caller,
        picture_timeout: Duration,
    ) -> Self {
        Self { dialect, caller, tokens: Tokens::default(), picture_timeout }
    }

    async fn deliver(&self, message: &Message, secrets: &mut OpenSecrets) -> Outcome {
        let mut token = match self.sign_in(secrets, None).await {
            Ok(token) => token,
            Err(result) => return result,
        };
        let picture = self.upload(message, secrets).await;
        let product = self.caller.product();
        let options = SendOptions { product, picture, ..SendOptions::default() };
        let mut sending = ReducedMessage::new(message, options);
        loop {
            let message = &*sending.message;
            let options = &sending.options;
            let call = match &message.data.changes {
                Some(message_id) => self.dialect.change(message_id, message, options, secrets),
                None => self.dialect.call(message, options, secrets),
            };
            let call = match call {
                Ok(call) => call,
                Err(reason) => return unusable(reason),
            };
            let reply = match self.caller.call(call).await {
                Ok(reply) => reply,
                Err(failure) => return failure,
            };
            let result = self.classify(&reply);
            let retry = match &result {
                SendResult::Moved(to, refusal) => sending.redirect(to, refusal),
                // Only once: if a fresh token is rejected too, expiry is not the reason.
                SendResult::Expired(_) => match token.take() {
                    None => false,
                    refused => match self.sign_in(secrets, refused).await {
                        Ok(_) => true,
                        Err(failure) => return failure,
                    },
                },
                result => sending.reduce(result, self.dialect.has_variables()),
            };
            if !retry {
                let sent = with_http_status(&reply, result.outcome());
                let message_id =
                    self.dialect.message_id(&reply).filter(|_| sent.class.is_success());
                let sent = Outcome { message: message_id, ..sent };
                let sent = self.track(&sending.message, &reply, sent, secrets).await;
                return sending.annotate(sent);
            }
        }
    }

    fn classify(&self, reply: &Reply) -> SendResult {
        let Some(result) = self.dialect.classify(reply) else {
            return SendResult::Ended(classify_foreign(self.dialect.service(), reply));
        };
        temporary_by_status(reply, &result.clone().outcome()).map_or(result, SendResult::Ended)
    }

    /// The message has already arrived, so a failure here is only noted in the reason.
    async fn follow_up(
        &self,
        message: &Message,
        result: Outcome,
        secrets: &OpenSecrets,
    ) -> Outcome {
        let followed = match self.dialect.follow_up(message, secrets) {
            Ok(None) => return result,
            Ok(Some(call)) => match self.caller.call(call).await {
                Ok(reply) => self.classify(&reply).outcome(),
                Err(failure) => failure,
            },
            Err(reason) => unusable(reason),
        };
        if followed.class.is_success() {
            return result;
        }
        let reason = format!("{}; the next request failed: {}", result.reason, followed.reason);
        Outcome { reason, ..result }
    }

    /// Uploads the picture, if the service needs it before the message.
    async fn upload(&self, message: &Message, secrets: &OpenSecrets) -> Option<String> {
        let call = self.dialect.upload(message.picture()?, secrets)?;
        let reply = timeout(self.picture_timeout, self.caller.call(call)).await.ok()?.ok()?;
        self.dialect.picture_id(&reply)
    }

    /// Sends the picture after the message. A failure is ignored, since the message has arrived.
    async fn add_picture(&self, message: &Message, message_id: &str, secrets: &OpenSecrets) {
        let Some(picture) = message.picture() else { return };
        let send_all = async {
            let mut replies = Vec::new();
            while let Some(call) = self.dialect.add_picture(picture, message_id, &replies, secrets)
            {
                let Ok(reply) = self.caller.call(call).await else { return };
                replies.push(reply);
            }
        };
        let _ = timeout(self.picture_timeout, send_all).await;
    }

    /// Polls for the final outcome of a queued message, and adds its tracking ID. If the outcome is not known in
    /// time, the message counts as accepted: sending it again could notify people twice.
    async fn track(
        &self,
        message: &Message,
        queued: &Reply,
        result: Outcome,
        secrets: &OpenSecrets,
    ) -> Outcome {
        if !result.class.is_success() {
            return result;
        }
        let tracked_for = self.dialect.tracked_for();
        let known = match result.class == Class::Accepted && !tracked_for.is_zero() {
            true => timeout(tracked_for, self.final_status(message, queued, secrets)).await,
            false => Ok(None),
        };
        let result = known.ok().flatten().unwrap_or(result);
        match self.dialect.tracking_id(queued) {
            Some(tracking_id) => with_tracking_id(result, &tracking_id),
            None => result,
        }
    }

    /// Polls until the outcome is known; `None` if the service cannot be polled.
    async fn final_status(
        &self,
        message: &Message,
        queued: &Reply,
        secrets: &OpenSecrets,
    ) -> Option<Outcome> {
        let mut wait = FIRST_POLL_DELAY;
        loop {
            let call = self.dialect.status_request(message, queued, secrets)?;
            tokio::time::sleep(wait).await;
            wait = (wait * 2).min(MAX_POLL_DELAY);
            let Ok(reply) = self.caller.call(call).await else { continue };
            if let Some(known) = self.dialect.status(message, queued, &reply) {
                return Some(with_http_status(&reply, known));
            }
        }
    }

    /// Puts an access token into `secrets` if the service issues them, and returns its generation. The generation
    /// `refused` is not reused.
    async fn sign_in(
        &self,
        secrets: &mut OpenSecrets,
        refused: Option<u64>,
    ) -> Result<Option<u64>, Outcome> {
        let Some(usual) = self.dialect.sign_in(secrets, false).map_err(unusable)? else {
            return Ok(None);
        };
        let cache_key = Secret::new(format!("{} {}", usual.url, usual.body));
        let forced = self.dialect.sign_in(secrets, refused.is_some()).map_err(unusable)?;
        let forced = forced.filter(|forced| forced.body != usual.body);
        // A forced refresh revokes the token for the whole account, and another channel may just have renewed it.
        let request = async {
            let grant = self.request_token(usual).await?;
            match forced {
                Some(call) if grant.token == secrets.token() => self.request_token(call).await,
                _ => Ok(grant),
            }
        };
        let access = self.tokens.get(cache_key, refused, request).await?;
        secrets.set_token(access.token);
        Ok(Some(access.generation))
    }

    async fn request_token(&self, call: Call) -> Result<TokenGrant, Outcome> {
        let reply = self.caller.call(call).await.map_err(nothing_sent)?;
        match self.dialect.parse_token(&reply) {
            Some(grant) => grant.map_err(|refused| {
                with_http_status(&reply, temporary_by_status(&reply, &refused).unwrap_or(refused))
            }),
            None => Err(nothing_sent(classify_foreign(self.dialect.service(), &reply))),
        }
    }
}

/// Signing in failed, so the message was certainly not sent: turns `Unknown` into `Retry`.
fn nothing_sent(failure: Outcome) -> Outcome {
    match (failure.class, failure.cause) {
        (Class::Unknown, Some(Cause::NoAnswer)) => {
            Outcome::with_cause(Class::Retry, Cause::Busy, "no response when signing in")
        }
        (Class::Unknown, _) => Outcome { class: Class::Retry, ..failure },
        _ => failure,
    }
}

fn with_http_status(reply: &Reply, result: Outcome) -> Outcome {
    Outcome { status: Some(reply.status.as_u16()), ..result }
}

/// Adds the service's ID of the message to the reason.
fn with_tracking_id(result: Outcome, tracking_id: &str) -> Outcome {
    match result.cause {
        Some(_) if !result.class.is_success() => {
            let detail = format!("{}, {tracking_id}", result.detail);
            result.with_detail(detail)
        }
        _ => Outcome { reason: format!("{} ({tracking_id})", result.reason), ..result },
    }
}

/// Classifies a response that is not in the service's format.
fn classify_foreign(service: &str, reply: &Reply) -> Outcome {
    if !reply.status.is_success() {
        let classified = classify(reply.status, &reply.headers, &reply.body);
        return match classified.cause {
            // A firewall's 403 or a gateway's 404 says nothing about the channel's settings.
            Some(Cause::Refused | Cause::Credentials | Cause::Gone) => {
                Outcome::unrecognized(classified.detail)
            }
            _ => classified,
        };
    }
    let reason = format!(
        "the response is not from {service}: a proxy or sign-in page may have intercepted the message"
    );
    let status = format!("HTTP {}", reply.status.as_u16());
    with_http_status(reply, outcome(Class::Unknown, reason).because(Cause::Foreign, status))
}

impl Channel for JsonChannel {
    fn send<'a>(&'a self, message: &'a Message) -> BoxFuture<'a, Outcome> {
        Box::pin(async move {
            if let Some(reason) = self.dialect.reason_to_skip(message) {
                return outcome(Class::Delivered, reason);
            }
            match self.caller.open(&self.dialect.secrets()) {
                Ok(mut secrets) => {
                    let mut result = self.deliver(message, &mut secrets).await;
                    if result.class.is_success() {
                        let message_id = result.message.as_deref().unwrap_or_default();
                        self.add_picture(message, message_id, &secrets).await;
                        result = self.follow_up(message, result, &secrets).await;
                    }
                    secrets.scrub(result)
                }
                Err(reason) => unusable(reason),
            }
        })
    }
}
