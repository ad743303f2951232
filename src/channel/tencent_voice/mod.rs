//! Calls by Tencent Cloud (腾讯云语音消息): an approved text is read out twice, with short variables. Whether somebody
//! has answered is told to an address that its customers have there, so a call that has begun counts as on its way.

mod callback;

pub(super) use callback::hear;

use super::{
    caller::{Call, OpenSecrets},
    dialect::{Dialect, SendOptions, SendResult},
    http::Reply,
    phone::{over, whole},
    template::variable,
    tencent::{self, Key, Service},
};
use crate::message::Message;
use serde_json::{Value, json};
use watchkeep_model::spec::channel::TencentVoice;

const VOICE: Service = Service { name: "vms", version: "2020-09-02" };

/// How receipts name a call: Tencent says later by this whether somebody has answered.
fn number(id: &str) -> String {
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
        over(message, self.send_resolved)
    }

    fn call(
        &self,
        message: &Message,
        manner: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        if message.data.to.is_empty() {
            return Err("the channel has no recipient with a phone number".to_owned());
        }

        let params = self.params.iter().map(|word| variable(*word, message, self.language, manner));
        let body = json!({
            "CalledNumber": whole(&message.data.to),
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

    fn number(&self, taken: &Reply) -> Option<String> {
        let answer: Value = serde_json::from_slice(&taken.body).ok()?;
        Some(number(answer["Response"]["SendStatus"]["CallId"].as_str()?))
    }
}

#[cfg(test)]
mod tests;
