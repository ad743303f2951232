//! Calls through Aliyun (阿里云语音服务): an approved text with short variables is read out twice. We poll for whether
//! the call was answered, and if not call again later, a few times. If that is not known in time, a started call
//! counts as accepted.

mod answered;

use super::{
    aliyun::{self, Key},
    caller::{Call, OpenSecrets},
    dialect::{Dialect, SendOptions, SendResult},
    http::Reply,
    phone::{local, reason_to_skip, recipient},
};
use crate::{message::Message, outcome::Outcome};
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
        reason_to_skip(message, self.send_resolved)
    }

    fn call(
        &self,
        message: &Message,
        options: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        let number = recipient(message)?;
        let params = aliyun::params(&self.params, message, self.language, options);
        let mut query = vec![("CalledNumber", local(number))];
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

    fn status_request(&self, _: &Message, queued: &Reply, secrets: &OpenSecrets) -> Option<Call> {
        let key = Key { url: &self.url, id: &self.key_id, secret: secrets.of(&self.key_secret) };
        answered::request(&key, queued, UnixMs(now_unix_ms()))
    }

    fn status(&self, message: &Message, _: &Reply, reply: &Reply) -> Option<Outcome> {
        answered::read(&message.data, reply)
    }

    fn tracking_id(&self, accepted: &Reply) -> Option<String> {
        Some(format!("CallId {}", answered::id(accepted)?))
    }
}

#[cfg(test)]
mod tests;
