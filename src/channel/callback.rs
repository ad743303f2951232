//! What services say back: that somebody has pressed a button of a message, or a key during a call, or that a message
//! did not arrive. Each signs what it says in its own way; what is not signed is not read.
//!
//! A button holds what the link in the message would: a signed ticket for one firing of one alert. So nobody who
//! may speak for a service can name another alert.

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
use watchkeep_model::{UnixMs, cluster::DeclaredState, language::Language, spec};

/// For a [`tell_back`]: somebody looks at the button that they have pressed.
const BACK_SECONDS: u32 = 2;

/// A request of a service, as it came.
pub struct Call<'a> {
    /// The whole address that it was sent to, as the service knows it.
    pub url: &'a str,
    pub headers: &'a HeaderMap,
    /// Its body, byte by byte.
    pub body: &'a [u8],
    /// When it came.
    pub now: UnixMs,
}

/// What it says.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum CallbackEvent {
    /// It asks whether this is the right address, and wants this answer.
    Asked(CallbackResponse),
    /// Somebody takes an alert.
    Taken(Acknowledgement),
    /// Nobody got a message that it had taken.
    Lost {
        /// What it is called there, as its receipt names it.
        number: String,
        /// For the receipt.
        why: String,
        /// What the service wants to hear.
        answer: CallbackResponse,
    },
    /// Nothing that matters here.
    Other,
}

/// Somebody takes an alert.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Acknowledgement {
    pub what: AlertRef,
    /// Their id with the service, and what it calls them; `None` = whoever the message went to.
    pub by: Option<(String, String)>,
    /// How they are answered.
    pub back: ReplyRoute,
}

/// How an alert is named.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum AlertRef {
    /// By what a button of ours holds.
    Ticket(String),
    /// By itself: to be believed of alerts that the channel was told of, and of no others.
    Item(Item),
}

/// How somebody hears what came of it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ReplyRoute {
    /// Not at all: the service shows it.
    Silent,
    /// Over an address that is good for this alone.
    Later(String),
    /// In the answer, in words that the service shows for a moment.
    Feishu,
    /// The same for a press of this id.
    Telegram(String),
    /// Read out, before the call ends.
    Spoken(Language),
}

/// The answer to a service.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CallbackResponse {
    /// Media type.
    pub kind: &'static str,
    /// May be empty.
    pub body: String,
}

/// Why it is not heard.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum CallbackError {
    /// Such a channel is never called back, or not as it is set up.
    #[error("this channel does not accept calls")]
    Closed,
    /// Not signed as the service signs.
    #[error("the signature is missing, wrong or too old")]
    Forged,
    /// It is signed, but cannot be read.
    #[error("the request is not what the service sends")]
    Odd,
}

impl CallbackResponse {
    pub fn json(body: &Value) -> Self {
        Self { kind: "application/json", body: body.to_string() }
    }
}

impl ReplyRoute {
    /// The answer that tells it; and the call that does so instead: address and body.
    #[must_use]
    pub fn tell(&self, said: &str) -> (CallbackResponse, Option<(String, Value)>) {
        let nothing = CallbackResponse { kind: "text/plain", body: String::new() };
        match self {
            Self::Silent => (nothing, None),
            Self::Later(url) => (nothing, Some((url.clone(), slack::answer(said)))),
            Self::Feishu => (CallbackResponse::json(&feishu_app::answer(said)), None),
            Self::Telegram(press) => (CallbackResponse::json(&telegram::answer(press, said)), None),
            Self::Spoken(language) => {
                let body = twilio_voice::answer(said, *language);
                (CallbackResponse { kind: "text/xml", body }, None)
            }
        }
    }
}

/// Makes the call by which a service wants to hear what came of what it said; `false` = it did not take it.
pub async fn tell_back(state: &DeclaredState, lookup: &Lookup, url: &str, body: Value) -> bool {
    let secrets: SecretValue = Arc::new(|name| Err(format!("secret `{name}` is not for this")));
    let means = ChannelDeps { guard: &Guard::of(state), lookup, secrets: &secrets };
    let Ok(url) = http::read_url(url) else { return false };
    let told = Caller::new(means, BACK_SECONDS).call(caller::Call::new(url, body)).await;
    told.is_ok_and(|reply| reply.status.is_success())
}

/// The name of the secret by which a channel knows its service again; `None` = it hears nothing.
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

/// In which language people are answered over a channel.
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

/// Reads what the service of `channel` says, which knows `secret`.
///
/// # Errors
/// It does not show that, or is not to be understood.
pub fn hear(
    channel: &spec::Channel,
    secret: &str,
    call: &Call<'_>,
) -> Result<CallbackEvent, CallbackError> {
    let secret = secret.trim();
    if secret.is_empty() {
        return Err(CallbackError::Closed);
    }
    match channel {
        spec::Channel::Slack(_) => slack::hear(secret, call),
        spec::Channel::Telegram(_) => telegram::hear(secret, call),
        spec::Channel::FeishuApp(app) => feishu_app::hear(secret, call, app.language),
        spec::Channel::WecomApp(app) => wecom_app::hear(secret, call, &app.corp_id),
        spec::Channel::Pagerduty(_) => pagerduty::hear(secret, call),
        spec::Channel::Wechat(_) => wechat::hear(secret, call),
        spec::Channel::TencentVoice(_) => tencent_voice::hear(secret, call),
        spec::Channel::TwilioVoice(voice) => twilio_voice::hear(secret, call, voice.language),
        _ => Err(CallbackError::Closed),
    }
}

impl Call<'_> {
    /// Empty where there is none.
    pub fn header(&self, name: &str) -> &str {
        self.headers.get(name).and_then(|value| value.to_str().ok()).unwrap_or_default()
    }

    /// The fields of its address, in order.
    pub fn query(&self) -> Result<Vec<(String, String)>, CallbackError> {
        let url = Url::parse(self.url).map_err(|_| CallbackError::Odd)?;
        Ok(url.query_pairs().into_owned().collect())
    }

    pub fn json(&self) -> Result<Value, CallbackError> {
        serde_json::from_slice(self.body).map_err(|_| CallbackError::Odd)
    }

    /// The fields of a form, in order.
    pub fn form(&self) -> Result<Vec<(String, String)>, CallbackError> {
        let text = str::from_utf8(self.body).map_err(|_| CallbackError::Odd)?;
        let mut url = Url::parse("http://form/").map_err(|_| CallbackError::Odd)?;
        url.set_query(Some(text));
        Ok(url.query_pairs().into_owned().collect())
    }
}

/// HMAC-SHA256 of these parts, one after the other.
pub(super) fn hmac_sha256(key: &str, parts: &[&[u8]]) -> Vec<u8> {
    let mac =
        Hmac::<Sha256>::new_from_slice(key.as_bytes()).expect("HMAC takes keys of any length");
    let mac = parts.iter().fold(mac, |mac, part| mac.chain_update(part));
    mac.finalize().into_bytes().to_vec()
}

/// SHA-1 of these parts in order, as WeCom and WeChat sign.
pub(super) fn sha1_of<const N: usize>(mut parts: [&str; N]) -> String {
    parts.sort_unstable();
    HEXLOWER.encode(digest(&SHA1_FOR_LEGACY_USE_ONLY, parts.concat().as_bytes()).as_ref())
}

/// The text of the first element of this name. Those of WeCom and WeChat are flat, and none of what is read here has
/// markup.
pub(super) fn xml_field<'a>(xml: &'a str, name: &str) -> &'a str {
    let after = xml.split_once(&format!("<{name}>")).map_or("", |(_, after)| after);
    let text = after.split_once(&format!("</{name}>")).map_or("", |(text, _)| text).trim();
    let data = text.strip_prefix("<![CDATA[").and_then(|text| text.strip_suffix("]]>"));
    data.unwrap_or(text)
}

/// Takes as long for a wrong one as for the right one.
pub(super) fn is_same(shown: &str, right: &str) -> bool {
    shown.as_bytes().ct_eq(right.as_bytes()).into()
}

/// A text field, empty where there is none.
pub(super) fn text(value: &Value) -> String {
    value.as_str().unwrap_or_default().to_owned()
}

#[cfg(test)]
mod tests;
