//! Calls by Aliyun (阿里云语音服务): an approved text is read out twice, with short variables. It is asked whether
//! somebody has answered: who has not is called again a while later, a few times. Where that is not known in time, a
//! call that has begun counts as on its way.

mod answered;

use super::{
    aliyun::{self, Key},
    caller::{Call, OpenSecrets},
    dialect::{Dialect, SendOptions, SendResult},
    http::Reply,
    phone::{local, over},
    template::variable,
};
use crate::{message::Message, outcome::Outcome};
use serde_json::{Map, Value};
use std::time::Duration;
use watchkeep_base::clock::now_unix_ms;
use watchkeep_model::{UnixMs, spec::channel::AliyunVoice};

impl Dialect for AliyunVoice {
    fn service(&self) -> &'static str {
        "Aliyun"
    }

    fn tracked_for(&self) -> Duration {
        Duration::from_secs(90)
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

        let params = self.params.iter().map(|(name, word)| {
            (name.clone(), Value::from(variable(*word, message, self.language, manner)))
        });
        let params = Value::Object(params.collect::<Map<_, _>>()).to_string();
        let mut query = vec![("CalledNumber", local(&message.data.to))];
        query.extend(self.from.as_deref().map(|from| ("CalledShowNumber", from)));
        query.extend([
            ("PlayTimes", "2"),
            ("TtsCode", self.template.as_str()),
            ("TtsParam", params.as_str()),
        ]);
        let secret = secrets.of(&self.key_secret);
        Key { url: &self.url, id: &self.key_id, secret }.call("SingleCallByTts", &query)
    }

    fn classify(&self, reply: &Reply) -> Option<SendResult> {
        aliyun::classify(reply, "the telephone rings")
    }

    fn ask_status(&self, _: &Message, queued: &Reply, secrets: &OpenSecrets) -> Option<Call> {
        let key = Key { url: &self.url, id: &self.key_id, secret: secrets.of(&self.key_secret) };
        answered::ask(&key, queued, UnixMs(now_unix_ms()))
    }

    fn status(&self, message: &Message, _: &Reply, reply: &Reply) -> Option<Outcome> {
        answered::read(&message.data, reply)
    }

    fn number(&self, taken: &Reply) -> Option<String> {
        Some(format!("CallId {}", answered::id(taken)?))
    }
}

#[cfg(test)]
mod tests;
