//! A generic webhook: `POST` of the message as JSON, with the headers of Standard Webhooks.
//! `webhook-id` is the same on every attempt, so that the receiver can drop duplicates. The body is our own
//! ([`Message`]), Alertmanager's for existing receivers, or the output of the channel's template.

mod alertmanager;
mod custom_body;
mod sign;
mod success;
mod wording;

use super::{
    Channel, ChannelDeps,
    caller::{OpenSecrets, unusable},
    http::{Service, ServiceError, read_url},
    reply::{classify, outcome},
};
use crate::{
    cause::Cause,
    message::Message,
    outcome::{Class, Outcome},
};
use futures_util::future::BoxFuture;
use reqwest::{
    Method,
    header::{CONTENT_TYPE, HeaderMap, HeaderName, HeaderValue},
};
use sign::SignedContent;
use std::collections::BTreeMap;
use watchkeep_base::clock::now_unix_ms;
use watchkeep_egress::outgoing::SecretValue;
use watchkeep_model::{
    body::{Fault, USUAL},
    spec::channel::{self, WebhookFormat},
};

/// Why a channel's settings cannot be used. Does not repeat the address, which may hold a secret.
#[derive(Debug, thiserror::Error)]
pub(super) enum WebhookError {
    #[error(transparent)]
    Service(#[from] ServiceError),
    /// A header that HTTP does not allow.
    #[error("header `{0}` is not allowed")]
    Header(String),
}

/// A generic webhook.
pub(super) struct Webhook {
    settings: channel::Webhook,
    service: Service,
    headers: HeaderMap,
    secrets: SecretValue,
}

struct Body<'a> {
    bytes: Vec<u8>,
    content_type: &'a str,
    /// Set if the template failed, and this is the standard body instead.
    fault: Option<Fault>,
}

impl Webhook {
    /// Fails if the URL or a header is invalid.
    pub(super) fn new(
        settings: &channel::Webhook,
        deps: ChannelDeps<'_>,
    ) -> Result<Self, WebhookError> {
        let url = read_url(&settings.url)?;
        let service = Service::new(&url, settings.timeout_seconds, deps.guard, deps.lookup)?;
        let headers = read_headers(&settings.headers)?;
        for name in settings.secret_headers.keys() {
            read_name(name)?;
        }
        let secrets = deps.secrets.clone();
        Ok(Self { settings: settings.clone(), service, headers, secrets })
    }

    async fn exchange(&self, message: &Message) -> Outcome {
        let names = self.settings.secret_headers.values().chain(&self.settings.sign_secret);
        let names: Vec<&str> = names.map(String::as_str).collect();
        match OpenSecrets::of_secrets(&self.secrets, &names) {
            Ok(secrets) => {
                let result = self.post(message, &secrets).await;
                secrets.scrub(result)
            }
            Err(why) => unusable(why),
        }
    }

    async fn post(&self, message: &Message, secrets: &OpenSecrets) -> Outcome {
        let Ok(body) = self.body(message) else {
            return outcome(Class::Rejected, "the message cannot be written as JSON");
        };
        let Ok(url) = read_url(&self.settings.url) else {
            return unusable("the channel has no address".to_owned());
        };
        let id = message.data.id.as_str();
        let at = now_unix_ms() / 1000;
        let mut headers = self.headers.clone();
        let signed = SignedContent { id, at, body: &body.bytes };
        if let Err(why) = self.add_secrets(&signed, secrets, &mut headers) {
            return unusable(why);
        }
        let request = self
            .service
            .request(Method::POST, url)
            .headers(headers)
            .header(CONTENT_TYPE, body.content_type)
            .header("webhook-id", id)
            .header("webhook-timestamp", at)
            .body(body.bytes);
        let result = match (self.service.exchange(request).await, &self.settings.success) {
            (Ok(reply), Some(expected)) => success::classify(expected, &reply),
            (Ok(reply), None) => classify(reply.status, &reply.headers, &reply.body),
            (Err(failure), _) => failure,
        };
        match body.fault {
            Some(fault) => with_usual_body(result, fault),
            None => result,
        }
    }

    fn body(&self, message: &Message) -> Result<Body<'_>, serde_json::Error> {
        let channel::Webhook { template, content_type, language, format, .. } = &self.settings;
        let content_type = content_type.as_deref().unwrap_or(USUAL);
        let own = template.as_deref();
        let fault = match own.map(|own| custom_body::fill(own, content_type, message, *language)) {
            Some(Ok(bytes)) => return Ok(Body { bytes, content_type, fault: None }),
            Some(Err(fault)) => Some(fault),
            None => None,
        };
        let bytes = match format {
            WebhookFormat::Watchkeep => serde_json::to_vec(message),
            WebhookFormat::Alertmanager => serde_json::to_vec(&alertmanager::payload(message)),
        };
        Ok(Body { bytes: bytes?, content_type: USUAL, fault })
    }

    /// Adds the secret headers and the signature. The error is for people.
    fn add_secrets(
        &self,
        signed: &SignedContent<'_>,
        secrets: &OpenSecrets,
        headers: &mut HeaderMap,
    ) -> Result<(), String> {
        for (name, secret) in &self.settings.secret_headers {
            let value = read_value(secrets.of(secret));
            let value = value.ok_or_else(|| {
                format!("the value of secret `{secret}` cannot be sent as a header")
            })?;
            headers.insert(read_name(name).map_err(|error| error.to_string())?, value);
        }
        if let Some(secret) = &self.settings.sign_secret {
            let (name, signature) = signed.header(secrets.of(secret))?;
            headers.extend(read_value(&signature).map(|it| (HeaderName::from_static(name), it)));
        }
        Ok(())
    }
}

impl Channel for Webhook {
    fn send<'a>(&'a self, message: &'a Message) -> BoxFuture<'a, Outcome> {
        Box::pin(self.exchange(message))
    }
}

/// Notes in the outcome that the template failed.
fn with_usual_body(result: Outcome, fault: Fault) -> Outcome {
    let why = format!("the usual body was sent: the template failed ({fault})");
    let reason = format!("{}; {why}", result.reason);
    let result = Outcome { reason, template: Some(fault), ..result };
    match result.class {
        // A receiver that expects a custom body will reject ours, so blame the template.
        Class::Rejected => result.because(Cause::Settings, why),
        _ => result,
    }
}

/// Parses the configured headers. Those that frame the request, or that we set, are not allowed.
fn read_headers(declared: &BTreeMap<String, String>) -> Result<HeaderMap, WebhookError> {
    let mut headers = HeaderMap::new();
    for (name, value) in declared {
        let value = read_value(value).ok_or_else(|| not_allowed(name))?;
        headers.insert(read_name(name)?, value);
    }
    Ok(headers)
}

fn read_name(name: &str) -> Result<HeaderName, WebhookError> {
    const RESERVED: [&str; 9] = [
        "host",
        "content-length",
        "content-type",
        "transfer-encoding",
        "connection",
        "webhook-id",
        "webhook-timestamp",
        "webhook-signature",
        "x-hub-signature-256",
    ];
    let read = HeaderName::from_bytes(name.as_bytes()).ok();
    read.filter(|name| !RESERVED.contains(&name.as_str())).ok_or_else(|| not_allowed(name))
}

fn read_value(value: &str) -> Option<HeaderValue> {
    let mut value = HeaderValue::from_str(value).ok()?;
    value.set_sensitive(true);
    Some(value)
}

fn not_allowed(name: &str) -> WebhookError {
    WebhookError::Header(name.chars().take(80).collect())
}

#[cfg(test)]
mod tests;
