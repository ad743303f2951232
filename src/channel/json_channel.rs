//! Services that take a message as JSON in one call, and say in the answer what became of it; some want a
//! token for it, which is had first. What differs between them is a [`Dialect`].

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

/// A message waits no longer for its picture, nor its receipt. Tests are about what is sent.
const PICTURE: Duration = Duration::from_secs(if cfg!(test) { 60 } else { 2 });
/// The first wait before it is asked what became of a message; each further one is twice as long.
const SOON: Duration = Duration::from_millis(500);
/// But none longer than this.
const LATER: Duration = Duration::from_secs(4);

/// A channel over a service that is spoken to so.
pub(super) struct JsonChannel {
    dialect: Box<dyn Dialect>,
    caller: Caller,
    tokens: Tokens,
}

impl JsonChannel {
    pub(super) fn new(dialect: impl Dialect, caller: Caller) -> Self {
        Self { dialect: Box::new(dialect), caller, tokens: Tokens::default() }
    }

    async fn deliver(&self, message: &Message, secrets: &mut OpenSecrets) -> Outcome {
        let mut token = match self.sign_in(secrets, None).await {
            Ok(token) => token,
            Err(ended) => return ended,
        };
        let picture = self.upload(message, secrets).await;
        let product = self.caller.product();
        let options = SendOptions { product, picture, ..SendOptions::default() };
        let mut sending = ReducedMessage::new(message, options);
        loop {
            let (message, options) = (&*sending.message, &sending.options);
            let call = match &message.data.changes {
                Some(named) => self.dialect.change(named, message, options, secrets),
                None => self.dialect.call(message, options, secrets),
            };
            let call = match call {
                Ok(call) => call,
                Err(why) => return unusable(why),
            };
            let reply = match self.caller.call(call).await {
                Ok(reply) => reply,
                Err(broken) => return broken,
            };
            let result = self.classify(&reply);
            let again = match &result {
                SendResult::Moved(to, refusal) => sending.redirect(to, refusal),
                // Once: what is refused with a new token is refused for something else.
                SendResult::Expired(_) => match token.take() {
                    None => false,
                    refused => match self.sign_in(secrets, refused).await {
                        Ok(_) => true,
                        Err(ended) => return ended,
                    },
                },
                result => sending.reduce(result, self.dialect.has_variables()),
            };
            if !again {
                let ended = answered(&reply, result.outcome());
                let named = self.dialect.message_id(&reply).filter(|_| ended.class.is_success());
                let ended = Outcome { message: named, ..ended };
                let ended = self.track(&sending.message, &reply, ended, secrets).await;
                return sending.annotate(ended);
            }
        }
    }

    fn classify(&self, reply: &Reply) -> SendResult {
        let Some(result) = self.dialect.classify(reply) else {
            return SendResult::Ended(foreign(self.dialect.service(), reply));
        };
        temporary_by_status(reply, &result.clone().outcome()).map_or(result, SendResult::Ended)
    }

    /// The message has arrived whatever becomes of this, so a failure is only noted.
    async fn follow_up(&self, message: &Message, told: Outcome, secrets: &OpenSecrets) -> Outcome {
        let followed = match self.dialect.follow_up(message, secrets) {
            Ok(None) => return told,
            Ok(Some(call)) => match self.caller.call(call).await {
                Ok(reply) => self.classify(&reply).outcome(),
                Err(broken) => broken,
            },
            Err(why) => unusable(why),
        };
        if followed.class.is_success() {
            return told;
        }
        let reason = format!("{}; the next request failed: {}", told.reason, followed.reason);
        Outcome { reason, ..told }
    }

    /// Leaves the picture with the service, if it has to be there before the message.
    async fn upload(&self, message: &Message, secrets: &OpenSecrets) -> Option<String> {
        let call = self.dialect.upload(message.picture()?, secrets)?;
        let reply = timeout(PICTURE, self.caller.call(call)).await.ok()?.ok()?;
        self.dialect.picture_id(&reply)
    }

    /// Sends the picture after the message, which is there whatever becomes of that.
    async fn add_picture(&self, message: &Message, named: &str, secrets: &OpenSecrets) {
        let Some(picture) = message.picture() else { return };
        let shown = async {
            let mut so_far = Vec::new();
            while let Some(call) = self.dialect.add_picture(picture, named, &so_far, secrets) {
                let Ok(reply) = self.caller.call(call).await else { return };
                so_far.push(reply);
            }
        };
        let _ = timeout(PICTURE, shown).await;
    }

    /// What became of a message, with its number there. If it was only queued, and more cannot be known in time,
    /// it counts as on its way: sending it again would tell people twice.
    async fn track(
        &self,
        message: &Message,
        queued: &Reply,
        ended: Outcome,
        secrets: &OpenSecrets,
    ) -> Outcome {
        if !ended.class.is_success() {
            return ended;
        }
        let tracked_for = self.dialect.tracked_for();
        let known = match ended.class == Class::Accepted && !tracked_for.is_zero() {
            true => timeout(tracked_for, self.final_status(message, queued, secrets)).await,
            false => Ok(None),
        };
        let ended = known.ok().flatten().unwrap_or(ended);
        match self.dialect.number(queued) {
            Some(number) => numbered(ended, &number),
            None => ended,
        }
    }

    /// Asks until it is known; `None` where nobody can be asked.
    async fn final_status(
        &self,
        message: &Message,
        queued: &Reply,
        secrets: &OpenSecrets,
    ) -> Option<Outcome> {
        let mut wait = SOON;
        loop {
            let call = self.dialect.ask_status(message, queued, secrets)?;
            tokio::time::sleep(wait).await;
            wait = (wait * 2).min(LATER);
            let Ok(reply) = self.caller.call(call).await else { continue };
            if let Some(known) = self.dialect.status(message, queued, &reply) {
                return Some(answered(&reply, known));
            }
        }
    }

    /// Has a token among the secrets, where the service gives any, and says which one it is. The one
    /// that was `refused` is not taken again.
    async fn sign_in(
        &self,
        secrets: &mut OpenSecrets,
        refused: Option<u64>,
    ) -> Result<Option<u64>, Outcome> {
        let Some(usual) = self.dialect.sign_in(secrets, false).map_err(unusable)? else {
            return Ok(None);
        };
        let asked = Secret::new(format!("{} {}", usual.url, usual.body));
        let call = match refused {
            Some(_) => self.dialect.sign_in(secrets, true).map_err(unusable)?.unwrap_or(usual),
            None => usual,
        };
        let pass = self.tokens.get(asked, refused, self.ask(call)).await?;
        secrets.set_token(pass.token);
        Ok(Some(pass.n))
    }

    async fn ask(&self, call: Call) -> Result<TokenGrant, Outcome> {
        let reply = self.caller.call(call).await.map_err(nothing_sent)?;
        match self.dialect.granted(&reply) {
            Some(given) => given.map_err(|refused| {
                answered(&reply, temporary_by_status(&reply, &refused).unwrap_or(refused))
            }),
            None => Err(nothing_sent(foreign(self.dialect.service(), &reply))),
        }
    }
}

/// Signing in went wrong: what is uncertain of a message is not here.
fn nothing_sent(broken: Outcome) -> Outcome {
    match (broken.class, broken.cause) {
        (Class::Unknown, Some(Cause::NoAnswer)) => {
            Outcome::with_cause(Class::Retry, Cause::Busy, "no response when signing in")
        }
        (Class::Unknown, _) => Outcome { class: Class::Retry, ..broken },
        _ => broken,
    }
}

fn answered(reply: &Reply, ended: Outcome) -> Outcome {
    Outcome { status: Some(reply.status.as_u16()), ..ended }
}

/// With what the service calls the message.
fn numbered(ended: Outcome, number: &str) -> Outcome {
    match ended.cause {
        Some(_) if !ended.class.is_success() => {
            let said = format!("{}, {number}", ended.said);
            ended.in_words(said)
        }
        _ => Outcome { reason: format!("{} ({number})", ended.reason), ..ended },
    }
}

/// An answer that is not the service's.
fn foreign(service: &str, reply: &Reply) -> Outcome {
    if !reply.status.is_success() {
        let judged = classify(reply.status, &reply.headers, &reply.body);
        return match judged.cause {
            // A firewall's 403 or a gateway's 404 says nothing about the channel's settings.
            Some(Cause::Refused | Cause::Credentials | Cause::Gone) => {
                Outcome::unrecognized(judged.said)
            }
            _ => judged,
        };
    }
    let what = format!(
        "the response is not from {service}: a proxy or sign-in page may have intercepted the message"
    );
    let status = format!("HTTP {}", reply.status.as_u16());
    answered(reply, outcome(Class::Unknown, what).because(Cause::Foreign, status))
}

impl Channel for JsonChannel {
    fn send<'a>(&'a self, message: &'a Message) -> BoxFuture<'a, Outcome> {
        Box::pin(async move {
            if let Some(why) = self.dialect.reason_to_skip(message) {
                return outcome(Class::Delivered, why);
            }
            match self.caller.open(&self.dialect.secrets()) {
                Ok(mut secrets) => {
                    let mut told = self.deliver(message, &mut secrets).await;
                    if told.class.is_success() {
                        let named = told.message.as_deref().unwrap_or_default();
                        self.add_picture(message, named, &secrets).await;
                        told = self.follow_up(message, told, &secrets).await;
                    }
                    secrets.scrub(told)
                }
                Err(why) => unusable(why),
            }
        })
    }
}
