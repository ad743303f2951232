//! SMS through Aliyun (阿里云短信服务): a template with short variables, sent to one number per request so that each
//! has its own result. Success means that the message is on its way to the carrier; we then poll for the delivery
//! report for a few seconds.

mod arrived;

use super::{
    aliyun::{self, Key},
    caller::{Call, OpenSecrets},
    dialect::{Dialect, SendOptions, SendResult},
    http::Reply,
    template::{ALERTS_AT_ONCE, variable},
};
use crate::{message::Message, outcome::Outcome, rate_limit::RateLimit};
use serde_json::{Map, Value};
use std::time::Duration;
use watchkeep_base::clock::now_unix_ms;
use watchkeep_model::{UnixMs, spec::channel::AliyunSms};

/// Per phone. Alerts that had to wait are counted in the next message.
pub(super) const RATE_LIMIT: RateLimit =
    RateLimit { per_minute: 2, gap_ms: 30_000, alerts_at_once: ALERTS_AT_ONCE };

/// The reason in the receipt until there is a delivery report.
const ON_ITS_WAY: &str = "on its way to the operator";

impl Dialect for AliyunSms {
    fn service(&self) -> &'static str {
        "Aliyun"
    }

    fn tracked_for(&self) -> Duration {
        Duration::from_secs(10)
    }

    fn has_variables(&self) -> bool {
        true
    }

    fn secrets(&self) -> Vec<&str> {
        vec![self.key_secret.as_str()]
    }

    fn call(
        &self,
        message: &Message,
        options: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        if message.data.to.is_empty() {
            return Err("the channel has no recipient with a phone number".to_owned());
        }

        let params = self.params.iter().map(|(name, word)| {
            (name.clone(), Value::from(variable(*word, message, self.language, options)))
        });
        let params = Value::Object(params.collect::<Map<_, _>>()).to_string();
        let query = [
            ("OutId", message.data.id.as_str()),
            ("PhoneNumbers", message.data.to.trim_start_matches('+')),
            ("SignName", self.sign_name.as_str()),
            ("TemplateCode", self.template.as_str()),
            ("TemplateParam", params.as_str()),
        ];
        let secret = secrets.of(&self.key_secret);
        Key { url: &self.url, id: &self.key_id, secret }.call("SendSms", &query)
    }

    fn classify(&self, reply: &Reply) -> Option<SendResult> {
        aliyun::classify(reply, ON_ITS_WAY)
    }

    fn status_request(
        &self,
        message: &Message,
        queued: &Reply,
        secrets: &OpenSecrets,
    ) -> Option<Call> {
        let key = Key { url: &self.url, id: &self.key_id, secret: secrets.of(&self.key_secret) };
        arrived::request(&key, &message.data.to, queued, UnixMs(now_unix_ms()))
    }

    fn status(&self, _: &Message, _: &Reply, reply: &Reply) -> Option<Outcome> {
        arrived::read(reply)
    }

    fn tracking_id(&self, queued: &Reply) -> Option<String> {
        Some(format!("BizId {}", arrived::id(queued)?))
    }
}

#[cfg(test)]
mod tests;
