//! Calls through Tencent Cloud (腾讯云语音消息): an approved text with short variables is read out twice. Only a
//! callback reports whether the call was answered, so a started call counts as accepted.

mod callback;

pub(super) use callback::parse_callback;

use super::{
    caller::{Call, OpenSecrets},
    dialect::{Dialect, SendOptions, SendResult},
    http::Reply,
    phone::{reason_to_skip, recipient, with_country_code},
    template::variable,
    tencent::{self, Key, Service},
};
use crate::message::Message;
use serde_json::{Value, json};
use watchkeep_model::spec::channel::TencentVoice;

const VOICE: Service = Service { name: "vms", version: "2020-09-02" };

/// The ID of a call in its receipt. The callback finds the receipt by it.
fn tracking_id(id: &str) -> String {
    format!("CallId {id}")
}

impl Dialect for TencentVoice {
    fn service(&self) -> &'static str {
        "Tencent Cloud"
    }

    fn has_variables(&self) -> bool {
        true
    }

    fn secrets(&self) -> Vec<&str> {
        vec![self.key_secret.as_str()]
    }

    fn reason_to_skip(&self, message: &Message) -> Option<&'static str> {
        reason_to_skip(message, self.send_resolved)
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
            "CalledNumber": with_country_code(number),
            "VoiceSdkAppid": self.app_id,
            "TemplateId": self.template,
            "TemplateParamSet": params.collect::<Vec<_>>(),
            "PlayTimes": 2,
            "SessionContext": message.data.id,
        });
        let secret = secrets.of(&self.key_secret);
        let key = Key { url: &self.url, region: &self.region, id: &self.key_id, secret };
        key.call(&VOICE, "SendTtsVoice", body)
    }

    fn classify(&self, reply: &Reply) -> Option<SendResult> {
        tencent::classify(&reply.body, "the telephone rings")
    }

    fn tracking_id(&self, accepted: &Reply) -> Option<String> {
        let response: Value = serde_json::from_slice(&accepted.body).ok()?;
        Some(tracking_id(response["Response"]["SendStatus"]["CallId"].as_str()?))
    }
}

#[cfg(test)]
mod tests;
