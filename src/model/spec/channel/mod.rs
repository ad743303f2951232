//! Ways to reach people: the settings of each kind in a file, and one list of all kinds.
//!
//! Whoever asks something of channels in general (who is told, where it leads, what is wrong with
//! it) asks [`Channel`] and looks at no kind. How a kind is added is said in the manual,
//! `assets/manual/channel.md`.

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
pub use recipients::{People, TemplateWord};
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

/// Makes [`Channel`] and [`ChannelKind`] of the list below.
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
            /// All of them.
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
            /// Of which kind it is.
            #[must_use]
            pub const fn kind(&self) -> ChannelKind {
                match self {
                    $(Self::$Kind(_) => ChannelKind::$Kind,)*
                }
            }

            /// What every channel says of itself.
            #[must_use]
            pub fn common(&self) -> Common<'_> {
                match self {
                    $(Self::$Kind(settings) => settings.common(),)*
                }
            }

            /// Where it leads.
            #[must_use]
            pub fn end(&self) -> Endpoint<'_> {
                match self {
                    $(Self::$Kind(settings) => settings.end(),)*
                }
            }

            /// Time zone of those who read it, where that is said.
            #[must_use]
            pub fn location(&self) -> Option<&str> {
                match self {
                    $(Self::$Kind(settings) => settings.location(),)*
                }
            }

            /// What is wrong with fields of its kind alone: the path below the spec, and what would
            /// be right.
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
    /// An incoming webhook of Slack, or of what speaks like it: Mattermost, Rocket.Chat.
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
    /// Calls by Aliyun; each number is called by itself.
    AliyunVoice = "aliyun-voice",
    /// Calls by Tencent Cloud; each number is called by itself.
    TencentVoice = "tencent-voice",
    /// Calls by Twilio; each number is called by itself.
    TwilioVoice = "twilio-voice",
}

impl ChannelKind {
    /// By `spec.type`; `None` for what a newer binary may know.
    #[must_use]
    pub fn of(name: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|kind| kind.as_str() == name)
    }
}

impl Channel {
    /// In which language its pictures name their times; `None` = its messages have none.
    #[must_use]
    pub const fn pictures(&self) -> Option<Language> {
        let (wanted, language) = match self {
            Self::Mail(mail) => (mail.picture, mail.language),
            Self::WecomRobot(robot) => (robot.picture, robot.language),
            Self::FeishuApp(app) => (app.picture, app.language),
            Self::Telegram(bot) => (bot.picture, bot.language),
            Self::Discord(webhook) => (webhook.picture, webhook.language),
            // A webhook takes none.
            Self::Slack(bot) if bot.token_secret.is_some() => (bot.picture, bot.language),
            _ => return None,
        };
        if wanted { Some(language) } else { None }
    }
}

/// What every channel says of itself.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Common<'a> {
    /// For people; may be empty.
    pub title: &'a str,
    /// Whose it is; `None` = shared.
    pub project: Option<&'a str>,
    /// Whether it is told that an alert is over.
    pub send_resolved: bool,
    /// For a whole exchange.
    pub timeout_seconds: u32,
    /// The most messages or calls in 24 hours; `None` = the default of its kind.
    pub daily_limit: Option<u32>,
}

/// Where a channel leads.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Endpoint<'a> {
    /// To `url` of its spec.
    Url(&'a str),
    /// To the address that this secret holds.
    Secret(&'a str),
    /// To a server that connections are made to: its host and port.
    Server(&'a str, u16),
    /// To one that answers nothing, so that nobody knows whether it is in reach.
    Silent(&'a str, u16),
    /// To a program of the node itself.
    Here,
}

/// Paths below a spec with what would be right there.
pub type Faults = Vec<(String, &'static str)>;

/// Most people that one message mentions.
const MOST_MENTIONED: usize = 20;

/// What is wrong with a list of people to mention, each of which has to be `good`.
fn mentioned(mention: &[String], good: impl Fn(&str) -> bool, right: &'static str) -> Faults {
    let bad = mention.iter().enumerate().filter(|(_, who)| !good(who));
    let mut faults: Faults = bad.map(|(n, _)| (format!("mention/{n}"), right)).collect();
    if mention.len() > MOST_MENTIONED {
        faults.push(("mention".to_owned(), "at most 20 are allowed; use a group instead"));
    }
    faults
}

/// Whether `text` is an identifier of somebody else's: short, and nothing that could be markup.
fn is_id(text: &str) -> bool {
    let good =
        |c: char| c.is_ascii_alphanumeric() || matches!(c, '+' | '-' | '_' | '.' | '$' | ':' | '@');
    !text.is_empty() && text.len() <= 64 && text.chars().all(good)
}

/// What need not be said.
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
