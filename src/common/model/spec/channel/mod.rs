//! The specs of channels: one file for the settings of each kind, and one list of all kinds.
//!
//! Code that handles channels in general (recipients, endpoint, validation) uses [`Channel`], and does not match on the
//! kind. `assets/manual/channel.md` says how to add a kind.

#[macro_use]
mod settings;

mod aliyun_sms;
mod aliyun_voice;
mod bark;
mod dingtalk_app;
mod dingtalk_robot;
mod discord;
mod exec;
mod feishu_app;
mod feishu_robot;
mod gotify;
mod mail;
mod ntfy;
mod pagerduty;
mod recipients;
mod slack;
mod syslog;
mod teams;
mod telegram;
mod tencent_sms;
mod tencent_voice;
mod twilio_sms;
mod twilio_voice;
mod webhook;
mod wechat;
mod wecom_app;
mod wecom_robot;

pub use aliyun_sms::AliyunSms;
pub use aliyun_voice::AliyunVoice;
pub use bark::Bark;
pub use dingtalk_app::DingtalkApp;
pub use dingtalk_robot::DingtalkRobot;
pub use discord::Discord;
pub use exec::Exec;
pub use feishu_app::FeishuApp;
pub use feishu_robot::FeishuRobot;
pub use gotify::Gotify;
pub use mail::{Mail, MailTls};
pub use ntfy::Ntfy;
pub use pagerduty::Pagerduty;
pub use recipients::{ContactUnreachable, People, TemplateWord};
pub use slack::Slack;
pub use syslog::{Syslog, SyslogFacility, SyslogTransport};
pub use teams::Teams;
pub use telegram::Telegram;
pub use tencent_sms::TencentSms;
pub use tencent_voice::TencentVoice;
pub use twilio_sms::TwilioSms;
pub use twilio_voice::TwilioVoice;
pub use webhook::{Webhook, WebhookFormat, WebhookSuccess, WebhookValue};
pub use wechat::Wechat;
pub use wecom_app::WecomApp;
pub use wecom_robot::WecomRobot;

use recipients::{is_phone, phones, recipients};

use crate::language::Language;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Generates [`Channel`] and [`ChannelKind`] from the list below.
macro_rules! kinds {
    ($($(#[$about:meta])* $Kind:ident = $name:tt,)*) => {
        /// Spec of a `channel`.
        #[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
        #[serde(tag = "type")]
        pub enum Channel {
            $($(#[$about])* #[serde(rename = $name)] $Kind($Kind),)*
        }

        /// `spec.type` of a channel.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub enum ChannelKind {
            $($(#[$about])* $Kind,)*
        }

        impl ChannelKind {
            pub const ALL: &[Self] = &[$(Self::$Kind,)*];

            /// As in `spec.type`.
            #[must_use]
            pub const fn as_str(self) -> &'static str {
                match self {
                    $(Self::$Kind => $name,)*
                }
            }
        }

        impl Channel {
            #[must_use]
            pub const fn kind(&self) -> ChannelKind {
                match self {
                    $(Self::$Kind(_) => ChannelKind::$Kind,)*
                }
            }

            /// The fields that all kinds have.
            #[must_use]
            pub fn common(&self) -> Common<'_> {
                match self {
                    $(Self::$Kind(settings) => settings.common(),)*
                }
            }

            /// Where it sends to.
            #[must_use]
            pub fn endpoint(&self) -> Endpoint<'_> {
                match self {
                    $(Self::$Kind(settings) => settings.endpoint(),)*
                }
            }

            /// The readers' time zone, if it is set.
            #[must_use]
            pub fn location(&self) -> Option<&str> {
                match self {
                    $(Self::$Kind(settings) => settings.location(),)*
                }
            }

            /// Validates the fields that are specific to its kind.
            #[must_use]
            pub fn faults(&self) -> Faults {
                match self {
                    $(Self::$Kind(settings) => settings.faults(),)*
                }
            }
        }
    };
}

kinds! {
    /// A generic webhook.
    Webhook = "webhook",
    /// Mail over SMTP; each recipient has a delivery of its own.
    Mail = "mail",
    /// A robot of a DingTalk group.
    DingtalkRobot = "dingtalk-robot",
    /// A robot of a WeCom group.
    WecomRobot = "wecom-robot",
    /// A custom bot of a Feishu or Lark group.
    FeishuRobot = "feishu-robot",
    /// An incoming webhook of Slack, or of a compatible service: Mattermost, Rocket.Chat.
    Slack = "slack",
    /// A Telegram bot.
    Telegram = "telegram",
    /// A workflow of Microsoft Teams that takes webhooks.
    Teams = "teams",
    /// A webhook of a Discord channel.
    Discord = "discord",
    /// A topic of ntfy.
    Ntfy = "ntfy",
    /// An application of a Gotify server.
    Gotify = "gotify",
    /// The app Bark on an iPhone.
    Bark = "bark",
    /// A service of PagerDuty, by its Events API v2: one incident an alert.
    Pagerduty = "pagerduty",
    /// A syslog server; each alert is a message of its own.
    Syslog = "syslog",
    /// A program on the nodes.
    Exec = "exec",
    /// An application of a company in WeCom.
    WecomApp = "wecom-app",
    /// An application of a company in DingTalk; each recipient has a delivery of its own.
    DingtalkApp = "dingtalk-app",
    /// An application of a company in Feishu or Lark; each recipient has a delivery of its own.
    FeishuApp = "feishu-app",
    /// A WeChat official account; each follower has a delivery of its own.
    Wechat = "wechat",
    /// Text messages by Aliyun; each number has a delivery of its own.
    AliyunSms = "aliyun-sms",
    /// Text messages by Tencent Cloud; each number has a delivery of its own.
    TencentSms = "tencent-sms",
    /// Text messages by Twilio; each number has a delivery of its own.
    TwilioSms = "twilio-sms",
    /// Calls by Aliyun; each number is called separately.
    AliyunVoice = "aliyun-voice",
    /// Calls by Tencent Cloud; each number is called separately.
    TencentVoice = "tencent-voice",
    /// Calls by Twilio; each number is called separately.
    TwilioVoice = "twilio-voice",
}

impl ChannelKind {
    /// Parses `spec.type`; `None` for an unknown kind, which may be a newer binary's.
    #[must_use]
    pub fn of(name: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|kind| kind.as_str() == name)
    }
}

impl Channel {
    /// The language of the times in its pictures; `None` if it sends no pictures.
    #[must_use]
    pub const fn pictures(&self) -> Option<Language> {
        let (wanted, language) = match self {
            Self::Mail(mail) => (mail.picture, mail.language),
            Self::WecomRobot(robot) => (robot.picture, robot.language),
            Self::FeishuApp(app) => (app.picture, app.language),
            Self::Telegram(bot) => (bot.picture, bot.language),
            Self::Discord(webhook) => (webhook.picture, webhook.language),
            // Slack's webhooks take no pictures, only its bots do.
            Self::Slack(bot) if bot.token_secret.is_some() => (bot.picture, bot.language),
            _ => return None,
        };
        if wanted { Some(language) } else { None }
    }
}

/// The fields that all kinds of channels have.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Common<'a> {
    /// Display name; may be empty.
    pub title: &'a str,
    /// The project that owns it; `None` = shared.
    pub project: Option<&'a str>,
    /// Whether it sends a message when an alert ends.
    pub send_resolved: bool,
    /// For a whole request, including its response.
    pub timeout_seconds: u32,
    /// The most messages or calls in 24 hours; `None` = the default of its kind.
    pub daily_limit: Option<u32>,
    /// `None` = the default for its age.
    pub findings: Option<FindingDetail>,
}

/// How much of a machine's findings a channel sends.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum FindingDetail {
    /// Nothing.
    None,
    /// Services, containers, programs and sizes.
    Names,
    /// Also files and folders.
    Paths,
}

/// Where a channel sends to.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Endpoint<'a> {
    /// To `url` of its spec.
    Url(&'a str),
    /// To the address that this secret holds.
    Secret(&'a str),
    /// To a TCP server: its host and port.
    Server(&'a str, u16),
    /// To a UDP server. It never responds, so its reachability cannot be checked.
    Udp(&'a str, u16),
    /// To a program on the node itself.
    Local,
}

/// Invalid fields: each with its path in the spec, and a hint.
pub type Faults = Vec<(String, &'static str)>;

const MAX_MENTIONS: usize = 20;

/// Validates a list of people to mention. `hint` is the message for each that is not valid.
fn mentioned(mention: &[String], is_valid: impl Fn(&str) -> bool, hint: &'static str) -> Faults {
    let bad = mention.iter().enumerate().filter(|(_, who)| !is_valid(who));
    let mut faults: Faults = bad.map(|(n, _)| (format!("mention/{n}"), hint)).collect();
    if mention.len() > MAX_MENTIONS {
        faults.push(("mention".to_owned(), "at most 20 are allowed; use a group instead"));
    }
    faults
}

/// Whether `text` can be an id at another service: short, and without markup characters.
#[must_use]
pub fn is_id(text: &str) -> bool {
    let is_valid =
        |c: char| c.is_ascii_alphanumeric() || matches!(c, '+' | '-' | '_' | '.' | '$' | ':' | '@');
    !text.is_empty() && text.len() <= 64 && text.chars().all(is_valid)
}

/// For `skip_serializing_if`.
fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

const fn no() -> bool {
    false
}

const fn thirty() -> u32 {
    30
}

#[cfg(test)]
mod tests;
