//! SMS through Aliyun (阿里云短信服务): a template with short variables, sent to one number per request so that each
//! has its own result. Success means that the message is on its way to the carrier; we then poll for the delivery
//! report for a few seconds.

mod arrived;

use super::{
    aliyun::{self, Key},
    caller::{Call, OpenSecrets},
    dialect::{Dialect, SendOptions, SendResult},
    http::Reply,
    phone::{ON_ITS_WAY, recipient},
};
use crate::{message::Message, outcome::Outcome};
use std::time::Duration;
use watchkeep_base::clock::now_unix_ms;
use watchkeep_model::{UnixMs, spec::channel::AliyunSms};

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
        let number = recipient(message)?;
        let params = aliyun::params(&self.params, message, self.language, options);
        let query = [
            ("OutId", message.data.id.as_str()),
            ("PhoneNumbers", number.trim_start_matches('+')),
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
