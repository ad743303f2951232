//! Callbacks from services: a user pressed a button in a message or a key during a call, or a message was not
//! delivered. Each service signs its callbacks in its own way; unsigned ones are rejected.
//!
//! A button carries the same signed ticket as the link in the message, valid for one firing of one alert. So
//! even a caller who can sign as the service cannot acknowledge a different alert.

use super::{
    ChannelDeps,
    caller::{self, Caller},
    feishu_app, http, pagerduty, slack, telegram, tencent_voice, twilio_voice, wechat, wecom_app,
};
use crate::message::Item;
use data_encoding::HEXLOWER;
use hmac::{Hmac, KeyInit as _, Mac as _};
use reqwest::{Url, header::HeaderMap};
use ring::digest::{SHA1_FOR_LEGACY_USE_ONLY, digest};
use serde_json::Value;
use sha2::Sha256;
use std::sync::Arc;
use subtle::ConstantTimeEq as _;
use watchkeep_egress::outgoing::{Guard, Lookup, SecretValue};
use watchkeep_model::{
    UnixMs, cluster::DeclaredState, language::Language, secret::ReadSecretError, spec,
};

/// Timeout of [`send_response`]. Short, because a user is waiting on the button they pressed.
const RESPONSE_TIMEOUT_SECONDS: u32 = 2;

/// A callback request, as received.
pub struct CallbackRequest<'a> {
    /// The full URL that the service sent it to.
    pub url: &'a str,
    pub headers: &'a HeaderMap,
    /// The raw body.
    pub body: &'a [u8],
    /// When it was received.
    pub now: UnixMs,
}

/// What a callback reports.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum CallbackEvent {
    /// Needs nothing but this response, as when the service verifies the callback URL.
    RespondOnly(CallbackResponse),
    /// A user acknowledges an alert.
    Acknowledged(Acknowledgement),
    /// A message that the service had accepted was not delivered.
    Undelivered {
        /// The service's ID of the message, as it appears in the receipt.
        tracking_id: String,
        /// The reason for the receipt.
        reason: String,
        /// The response that the service expects.
        response: CallbackResponse,
    },
    /// An event that we ignore.
    Other,
}

/// A user's acknowledgement of an alert.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Acknowledgement {
    pub alert: AlertRef,
    /// The user's ID and display name at the service; `None` means the recipient of the message.
    pub by: Option<(String, String)>,
    /// How to show the user the result.
    pub reply: ReplyRoute,
}

/// How a callback identifies the alert.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum AlertRef {
    /// The alert is identified by the signed ticket in one of our buttons.
    Ticket(String),
    /// Directly. Trust this only for alerts that were sent over this channel.
    Item(Item),
}

/// How a user is shown the result of their acknowledgement.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ReplyRoute {
    /// No reply: the service shows the result itself.
    Silent,
    /// The reply is a separate request to this single-purpose URL.
    Later(String),
    /// The reply is a toast in the response.
    Feishu,
    /// The reply is a toast for the button press with this ID.
    Telegram(String),
    /// Read out, before the call ends.
    Spoken(Language),
}

/// The HTTP response to a callback.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CallbackResponse {
    /// Media type.
    pub kind: &'static str,
    /// May be empty.
    pub body: String,
}

/// Why a callback is rejected.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum CallbackError {
    /// This kind of channel has no callbacks, or they are not configured.
    #[error("this channel does not accept calls")]
    NotConfigured,
    #[error("the signature is missing, wrong or too old")]
    BadSignature,
    /// The signature is valid, but the request cannot be parsed.
    #[error("the request is not what the service sends")]
    Malformed,
}

impl CallbackResponse {
    pub fn json(body: &Value) -> Self {
        Self { kind: "application/json", body: body.to_string() }
    }
}

impl ReplyRoute {
    /// The response that shows `text` to the user, and the URL and body of a separate request if one is needed.
    #[must_use]
    pub fn respond(&self, text: &str) -> (CallbackResponse, Option<(String, Value)>) {
        let empty = CallbackResponse { kind: "text/plain", body: String::new() };
        match self {
            Self::Silent => (empty, None),
            Self::Later(url) => (empty, Some((url.clone(), slack::callback_response(text)))),
            Self::Feishu => (CallbackResponse::json(&feishu_app::callback_response(text)), None),
            Self::Telegram(press) => {
                (CallbackResponse::json(&telegram::callback_response(press, text)), None)
            }
            Self::Spoken(language) => {
                let body = twilio_voice::callback_response(text, *language);
                (CallbackResponse { kind: "text/xml", body }, None)
            }
        }
    }
}

/// Posts the result of a callback to the service's response URL. Returns whether the service accepted it.
pub async fn send_response(state: &DeclaredState, lookup: &Lookup, url: &str, body: Value) -> bool {
    let secrets: SecretValue = Arc::new(|name| Err(ReadSecretError::Missing(name.to_owned())));
    let deps = ChannelDeps { guard: &Guard::of(state), lookup, secrets: &secrets };
    let Ok(url) = http::read_url(url) else { return false };
    let result =
        Caller::new(deps, RESPONSE_TIMEOUT_SECONDS).call(caller::Call::new(url, body)).await;
    result.is_ok_and(|reply| reply.status.is_success())
}

/// The name of the secret that authenticates the channel's callbacks; `None` if it accepts none.
#[must_use]
pub fn secret(channel: &spec::Channel) -> Option<&str> {
    match channel {
        spec::Channel::Slack(slack) => slack.callback_secret.as_deref(),
        spec::Channel::Telegram(bot) => bot.callback_secret.as_deref(),
        spec::Channel::FeishuApp(app) => app.callback_secret.as_deref(),
        spec::Channel::WecomApp(app) => app.callback_secret.as_deref(),
        spec::Channel::Pagerduty(service) => service.callback_secret.as_deref(),
        spec::Channel::Wechat(account) => account.callback_secret.as_deref(),
        spec::Channel::TencentVoice(voice) => voice.callback_secret.as_deref(),
        spec::Channel::TwilioVoice(voice) => {
            voice.acknowledge.then_some(voice.token_secret.as_str())
        }
        _ => None,
    }
}

/// The language of replies to the channel's users.
#[must_use]
pub const fn language(channel: &spec::Channel) -> Language {
    match channel {
        spec::Channel::Slack(slack) => slack.language,
        spec::Channel::Telegram(bot) => bot.language,
        spec::Channel::FeishuApp(app) => app.language,
        spec::Channel::WecomApp(app) => app.language,
        spec::Channel::TwilioVoice(voice) => voice.language,
        _ => Language::En,
    }
}

/// Verifies a callback to `channel` against `secret`, and parses it.
pub fn parse_callback(
    channel: &spec::Channel,
    secret: &str,
    request: &CallbackRequest<'_>,
) -> Result<CallbackEvent, CallbackError> {
    let secret = secret.trim();
    if secret.is_empty() {
        return Err(CallbackError::NotConfigured);
    }
    match channel {
        spec::Channel::Slack(_) => slack::parse_callback(secret, request),
        spec::Channel::Telegram(_) => telegram::parse_callback(secret, request),
        spec::Channel::FeishuApp(app) => feishu_app::parse_callback(secret, request, app.language),
        spec::Channel::WecomApp(app) => wecom_app::parse_callback(secret, request, &app.corp_id),
        spec::Channel::Pagerduty(_) => pagerduty::parse_callback(secret, request),
        spec::Channel::Wechat(_) => wechat::parse_callback(secret, request),
        spec::Channel::TencentVoice(_) => tencent_voice::parse_callback(secret, request),
        spec::Channel::TwilioVoice(voice) => {
            twilio_voice::parse_callback(secret, request, voice.language)
        }
        _ => Err(CallbackError::NotConfigured),
    }
}

impl CallbackRequest<'_> {
    /// Empty if the header is missing.
    pub fn header(&self, name: &str) -> &str {
        self.headers.get(name).and_then(|value| value.to_str().ok()).unwrap_or_default()
    }

    /// The query parameters, in order.
    pub fn query(&self) -> Result<Vec<(String, String)>, CallbackError> {
        let url = Url::parse(self.url).map_err(|_| CallbackError::Malformed)?;
        Ok(url.query_pairs().into_owned().collect())
    }

    pub fn json(&self) -> Result<Value, CallbackError> {
        serde_json::from_slice(self.body).map_err(|_| CallbackError::Malformed)
    }

    /// The fields of a form, in order.
    pub fn form(&self) -> Result<Vec<(String, String)>, CallbackError> {
        let text = str::from_utf8(self.body).map_err(|_| CallbackError::Malformed)?;
        let mut url = Url::parse("http://form/").map_err(|_| CallbackError::Malformed)?;
        url.set_query(Some(text));
        Ok(url.query_pairs().into_owned().collect())
    }
}

/// HMAC-SHA256 of the concatenated parts.
pub(super) fn hmac_sha256(key: &str, parts: &[&[u8]]) -> Vec<u8> {
    let mac =
        Hmac::<Sha256>::new_from_slice(key.as_bytes()).expect("HMAC takes keys of any length");
    let mac = parts.iter().fold(mac, |mac, part| mac.chain_update(part));
    mac.finalize().into_bytes().to_vec()
}

/// SHA-1 of the sorted and concatenated parts, which is how WeCom and WeChat sign.
pub(super) fn sha1_of<const N: usize>(mut parts: [&str; N]) -> String {
    parts.sort_unstable();
    HEXLOWER.encode(digest(&SHA1_FOR_LEGACY_USE_ONLY, parts.concat().as_bytes()).as_ref())
}

/// The text of the first element with this name. No real parser is needed: the XML of WeCom and WeChat is flat,
/// and the fields that we read contain no markup.
pub(super) fn xml_field<'a>(xml: &'a str, name: &str) -> &'a str {
    let after = xml.split_once(&format!("<{name}>")).map_or("", |(_, after)| after);
    let text = after.split_once(&format!("</{name}>")).map_or("", |(text, _)| text).trim();
    let data = text.strip_prefix("<![CDATA[").and_then(|text| text.strip_suffix("]]>"));
    data.unwrap_or(text)
}

/// Compares in constant time.
pub(super) fn constant_time_eq(given: &str, expected: &str) -> bool {
    given.as_bytes().ct_eq(expected.as_bytes()).into()
}

/// The string in `value`, or an empty one.
pub(super) fn text(value: &Value) -> String {
    value.as_str().unwrap_or_default().to_owned()
}

#[cfg(test)]
mod tests;
