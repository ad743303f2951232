//! Everything that depends only on a channel's kind. The matches are exhaustive, so a new kind must be added here.

use super::{
    Channel, ChannelDeps, bark, caller::Caller, dialect::Dialect, dingtalk_app, dingtalk_robot,
    discord, exec, feishu_app, feishu_robot, json_channel::JsonChannel, mail, ntfy, pagerduty,
    phone, slack, syslog, teams, telegram, twilio_sms, webhook, wechat, wecom_app, wecom_robot,
};
use crate::{message::MAX_ITEMS, rate_limit::RateLimit};
use std::{sync::Arc, time::Duration};
use watchkeep_egress::outgoing::Outside;
use watchkeep_model::spec::{self, ChannelKind};

/// Microsoft 365 takes 30 mails a minute; QQ publishes no figure, and throttles earlier.
const MAIL: RateLimit = RateLimit { per_minute: 20, gap_ms: 0, alerts_at_once: MAX_ITEMS };

/// Whether each message over a channel of this `spec.type` costs money.
#[must_use]
pub fn is_paid(kind: &str) -> bool {
    use ChannelKind::{AliyunSms, AliyunVoice, TencentSms, TencentVoice, TwilioSms, TwilioVoice};
    matches!(
        ChannelKind::of(kind),
        Some(AliyunSms | AliyunVoice | TencentSms | TencentVoice | TwilioSms | TwilioVoice)
    )
}

/// Whether a message over a channel of this `spec.type` wakes people, whatever its severity.
#[must_use]
pub fn pages(kind: &str) -> bool {
    is_paid(kind) || ChannelKind::of(kind) == Some(ChannelKind::Pagerduty)
}

/// The rate limit of a `spec.type`; `None` if neither the rate nor the alerts per message are limited.
#[must_use]
pub fn rate_limit(kind: &str) -> Option<RateLimit> {
    match ChannelKind::of(kind)? {
        ChannelKind::Mail => Some(MAIL),
        ChannelKind::Webhook | ChannelKind::Gotify | ChannelKind::Syslog | ChannelKind::Exec => {
            None
        }
        ChannelKind::DingtalkRobot => Some(dingtalk_robot::RATE_LIMIT),
        ChannelKind::WecomRobot => Some(wecom_robot::RATE_LIMIT),
        ChannelKind::FeishuRobot => Some(feishu_robot::RATE_LIMIT),
        ChannelKind::Slack => Some(slack::RATE_LIMIT),
        ChannelKind::Telegram => Some(telegram::RATE_LIMIT),
        ChannelKind::Teams => Some(teams::RATE_LIMIT),
        ChannelKind::Discord => Some(discord::RATE_LIMIT),
        ChannelKind::Ntfy => Some(ntfy::RATE_LIMIT),
        ChannelKind::Bark => Some(bark::RATE_LIMIT),
        ChannelKind::Pagerduty => Some(pagerduty::RATE_LIMIT),
        ChannelKind::WecomApp => Some(wecom_app::RATE_LIMIT),
        ChannelKind::DingtalkApp => Some(dingtalk_app::RATE_LIMIT),
        ChannelKind::FeishuApp => Some(feishu_app::RATE_LIMIT),
        ChannelKind::Wechat => Some(wechat::RATE_LIMIT),
        ChannelKind::AliyunSms | ChannelKind::TencentSms => Some(phone::TEMPLATE_SMS),
        ChannelKind::TwilioSms => Some(twilio_sms::RATE_LIMIT),
        ChannelKind::AliyunVoice | ChannelKind::TencentVoice | ChannelKind::TwilioVoice => {
            Some(phone::CALLS)
        }
    }
}

/// Whether channels of this `spec.type` get a short update when an alert that they announced is acknowledged.
#[must_use]
pub fn takes_updates(kind: &str) -> bool {
    let Some(kind) = ChannelKind::of(kind) else { return false };
    match kind {
        ChannelKind::Mail
        | ChannelKind::DingtalkRobot
        | ChannelKind::WecomRobot
        | ChannelKind::FeishuRobot
        | ChannelKind::WecomApp
        | ChannelKind::Slack
        | ChannelKind::Teams
        | ChannelKind::Ntfy
        | ChannelKind::Gotify
        | ChannelKind::Bark => true,
        // These show it in the original message.
        ChannelKind::Telegram
        | ChannelKind::Discord
        | ChannelKind::FeishuApp
        | ChannelKind::Pagerduty => false,
        // Programs can query the API.
        ChannelKind::Webhook | ChannelKind::Syslog | ChannelKind::Exec => false,
        // Each message costs money, or counts against a small daily quota.
        ChannelKind::DingtalkApp
        | ChannelKind::Wechat
        | ChannelKind::AliyunSms
        | ChannelKind::TencentSms
        | ChannelKind::TwilioSms
        | ChannelKind::AliyunVoice
        | ChannelKind::TencentVoice
        | ChannelKind::TwilioVoice => false,
    }
}

/// The channel that these settings describe. The error is for people.
pub(super) fn open(
    settings: spec::Channel,
    deps: ChannelDeps<'_>,
    outside: &Outside,
    picture_timeout: Duration,
) -> Result<Arc<dyn Channel>, String> {
    let Outside { programs, product, .. } = outside;
    let caller =
        Caller::new(deps, settings.common().timeout_seconds).with_product_name(product.clone());
    let json = |dialect: Box<dyn Dialect>| -> Arc<dyn Channel> {
        Arc::new(JsonChannel::new(dialect, caller, picture_timeout))
    };
    Ok(match settings {
        spec::Channel::Webhook(webhook) => {
            let opened = webhook::Webhook::new(&webhook, deps);
            Arc::new(opened.map_err(|error| error.to_string())?)
        }
        spec::Channel::Mail(mail) => {
            let opened = mail::Mail::new(mail, deps).map_err(|error| error.to_string())?;
            Arc::new(opened.with_product_name(product.as_deref()))
        }
        spec::Channel::Syslog(syslog) => Arc::new(syslog::Syslog::new(&syslog, deps)?),
        spec::Channel::Exec(exec) => Arc::new(exec::Exec::new(exec, programs.clone())),
        spec::Channel::DingtalkRobot(robot) => json(Box::new(robot)),
        spec::Channel::WecomRobot(robot) => json(Box::new(robot)),
        spec::Channel::FeishuRobot(robot) => json(Box::new(robot)),
        spec::Channel::Slack(slack) => json(Box::new(slack)),
        spec::Channel::Telegram(bot) => json(Box::new(bot)),
        spec::Channel::Teams(workflow) => json(Box::new(workflow)),
        spec::Channel::Discord(discord) => json(Box::new(discord)),
        spec::Channel::Ntfy(topic) => json(Box::new(topic)),
        spec::Channel::Gotify(gotify) => json(Box::new(gotify)),
        spec::Channel::Bark(bark) => json(Box::new(bark)),
        spec::Channel::Pagerduty(service) => json(Box::new(service)),
        spec::Channel::WecomApp(app) => json(Box::new(app)),
        spec::Channel::DingtalkApp(app) => json(Box::new(dingtalk_app::App::new(app))),
        spec::Channel::FeishuApp(app) => json(Box::new(app)),
        spec::Channel::Wechat(account) => json(Box::new(account)),
        spec::Channel::AliyunSms(sms) => json(Box::new(sms)),
        spec::Channel::TencentSms(sms) => json(Box::new(sms)),
        spec::Channel::TwilioSms(sms) => json(Box::new(sms)),
        spec::Channel::AliyunVoice(voice) => json(Box::new(voice)),
        spec::Channel::TencentVoice(voice) => json(Box::new(voice)),
        spec::Channel::TwilioVoice(voice) => json(Box::new(voice)),
    })
}
