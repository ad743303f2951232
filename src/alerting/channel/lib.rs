//! Notification channels: a folder for each kind, and these shared modules.
//!
//! | shared | what |
//! | --- | --- |
//! | `message`, `alert` | what is sent |
//! | `outcome`, `cause`, `rate_limit` | how an attempt ended; the rate limit of a service |
//! | `kinds` | what depends on a channel's kind alone: its rate limit, how it is opened |
//! | `account` | which channels share a rate limit |
//! | `registry` | the channels of the cluster, ready to send |
//! | `headline`, `order`, `draft`, `words`, `times`, `measured` | the wording of a message, in each language |
//! | `group`, `list` | what the alerts of a message share, and what distinguishes each |
//! | `text` | fits a message to the size limit of a chat |
//! | `links` | the links and buttons of a message |
//! | `text_format`, `markup` | a service's escaping, size counting and markup |
//! | `json_channel`, `dialect` | services that take JSON in one request |
//! | `reduce` | sends a message again without a part that was refused |
//! | `token` | caches access tokens |
//! | `template` | the variables of templates that a vendor has approved |
//! | `phone`, `aliyun`, `tencent`, `twilio` | what text messages and calls share |
//! | `feishu_card`, `feishu_response`, `dingtalk_markdown` | what robots and applications of Feishu and DingTalk share |
//! | `callback` | requests from services, such as a button press |
//! | `caller`, `http`, `form_data` | calls with secrets, behind the guard of outgoing addresses |
//! | `crypt` | AES for encrypted callbacks and messages |
//! | `reply`, `refusal` | classifies responses that have no service-specific meaning |
//!
//! The manual explains how to add a kind: `assets/manual/channel.md`.

mod account;
pub mod alert;
mod aliyun;
mod aliyun_sms;
mod aliyun_voice;
mod bark;
pub mod callback;
mod caller;
pub mod cause;
mod crypt;
mod dialect;
mod dingtalk_app;
mod dingtalk_markdown;
mod dingtalk_robot;
mod discord;
mod draft;
mod exec;
mod feishu_app;
mod feishu_card;
mod feishu_response;
mod feishu_robot;
mod form_data;
mod gotify;
mod group;
mod headline;
mod http;
mod json_channel;
mod kinds;
mod links;
mod list;
mod mail;
mod markup;
mod measured;
pub mod message;
mod ntfy;
mod order;
pub mod outcome;
mod pagerduty;
mod phone;
pub mod rate_limit;
mod reduce;
mod refusal;
mod registry;
mod reply;
mod slack;
mod syslog;
mod teams;
mod telegram;
mod template;
mod tencent;
mod tencent_sms;
mod tencent_voice;
#[cfg(any(test, feature = "test-util"))]
pub mod testing;
mod text;
mod text_format;
mod times;
mod token;
mod twilio;
mod twilio_sms;
mod twilio_voice;
mod webhook;
mod wechat;
mod wecom_app;
mod wecom_robot;
mod words;

pub use account::Account;
pub use caller::call;
pub use kinds::{is_paid, pages, rate_limit, takes_updates};
pub use registry::{ChannelError, Channels, OpenChannel};

use crate::{message::Message, outcome::Outcome};
use futures_util::future::BoxFuture;
use jiff::tz::TimeZone;
use watchkeep_egress::outgoing::{Guard, Lookup, SecretValue};
use watchkeep_model::{UnixMs, language::Language};

/// A configured notification channel.
pub trait Channel: Send + Sync {
    /// Makes one attempt. Always returns within the channel's timeout.
    fn send<'a>(&'a self, message: &'a Message) -> BoxFuture<'a, Outcome>;
}

/// What channels need from the node.
#[derive(Clone, Copy)]
pub struct ChannelDeps<'a> {
    pub guard: &'a Guard,
    pub lookup: &'a Lookup,
    pub secrets: &'a SecretValue,
}

/// Formats a time as messages do: to the minute, with its zone.
#[must_use]
pub fn format_time(at: UnixMs, language: Language, time_zone: Option<&TimeZone>) -> String {
    times::minute(at, language, time_zone)
}

#[cfg(test)]
mod public_clients;
#[cfg(test)]
mod tests;
