//! SMS through Tencent Cloud (腾讯云短信): a template with short variables, sent to one number per request so that each
//! has its own result. Success means that the message is on its way to the carrier; we then poll for the delivery
//! report for a few seconds.

mod arrived;

use super::{
    caller::{Call, OpenSecrets},
    dialect::{Dialect, SendOptions, SendResult},
    http::Reply,
    phone::{ON_ITS_WAY, recipient, with_country_code},
    template::variable,
    tencent::{self, Key, Service},
};
use crate::{message::Message, outcome::Outcome};
use serde_json::json;
use std::time::Duration;
use watchkeep_base::clock::now_unix_ms;
use watchkeep_model::{UnixMs, spec::channel::TencentSms};

const SMS: Service = Service { name: "sms", version: "2021-01-11" };

fn key<'a>(sms: &'a TencentSms, secrets: &'a OpenSecrets) -> Key<'a> {
    let secret = secrets.of(&sms.key_secret);
    Key { url: &sms.url, region: &sms.region, id: &sms.key_id, secret }
}

impl Dialect for TencentSms {
    fn service(&self) -> &'static str {
        "Tencent Cloud"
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
        let params =
            self.params.iter().map(|word| variable(*word, message, self.language, options));
        let body = json!({
            "PhoneNumberSet": [with_country_code(number)],
            "SmsSdkAppId": self.app_id,
            "SignName": self.sign_name,
            "TemplateId": self.template,
            "TemplateParamSet": params.collect::<Vec<_>>(),
            "SessionContext": message.data.id,
        });
        key(self, secrets).call(&SMS, "SendSms", body)
    }

    fn classify(&self, reply: &Reply) -> Option<SendResult> {
        tencent::classify(&reply.body, ON_ITS_WAY)
    }

    fn status_request(&self, message: &Message, _: &Reply, secrets: &OpenSecrets) -> Option<Call> {
        let body = arrived::query(&self.app_id, &message.data.to, UnixMs(now_unix_ms()));
        key(self, secrets).call(&SMS, arrived::ACTION, body).ok()
    }

    fn status(&self, _: &Message, queued: &Reply, reply: &Reply) -> Option<Outcome> {
        arrived::read(queued, reply)
    }

    fn tracking_id(&self, queued: &Reply) -> Option<String> {
        Some(format!("SerialNo {}", arrived::id(queued)?))
    }
}

#[cfg(test)]
mod tests;
