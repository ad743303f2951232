//! Ways to reach somebody: one folder a kind, beside what several share.
//!
//! | shared | what |
//! | --- | --- |
//! | `message`, `alert` | what is sent |
//! | `outcome`, `cause`, `rate_limit` | how an attempt ended; the rate limit of a service |
//! | `kinds` | what depends on a channel's kind alone: its rate limit, how it is opened |
//! | `account` | which channels share a rate limit |
//! | `registry` | the channels of the cluster, ready to send |
//! | `headline`, `order`, `draft`, `words`, `times`, `measured` | what a message says, in each language |
//! | `text` | fits that into the room that a chat gives |
//! | `links` | where it leads, and what can be a button |
//! | `script`, `markup` | how a service reads what is written |
//! | `json_channel`, `dialect` | services that take JSON in one request |
//! | `reduce` | sends a message again without a part that was refused |
//! | `token` | what is had for a secret, where calls do not show the secret itself |
//! | `template` | what stands in the variables of an approved template |
//! | `phone`, `aliyun`, `tencent`, `twilio` | what text messages and calls share |
//! | `feishu_card`, `feishu_response`, `dingtalk_markdown` | what robots and applications of Feishu and DingTalk share |
//! | `callback` | what services say back: a button was pressed |
//! | `caller`, `http`, `form_data` | calls with secrets, behind the guard of outgoing addresses |
//! | `crypt` | texts that services encrypt |
//! | `reply`, `refusal` | what an answer means that no service has words for |
//!
//! How a kind is added is said in the manual, `assets/manual/channel.md`.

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
mod headline;
mod http;
mod json_channel;
mod kinds;
mod links;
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
mod script;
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

/// One configured way to reach somebody.
pub trait Channel: Send + Sync {
    /// Sends once. Ends by itself within the channel's time limit, whatever the other side does.
    fn send<'a>(&'a self, message: &'a Message) -> BoxFuture<'a, Outcome>;
}

/// What channels need of their surroundings.
#[derive(Clone, Copy)]
pub struct ChannelDeps<'a> {
    pub guard: &'a Guard,
    pub lookup: &'a Lookup,
    pub secrets: &'a SecretValue,
}

/// A time as messages name it, to the minute and with its zone.
#[must_use]
pub fn format_time(at: UnixMs, language: Language, place: Option<&TimeZone>) -> String {
    times::minute(at, language, place)
}

#[cfg(test)]
mod public_clients;
#[cfg(test)]
mod tests;
