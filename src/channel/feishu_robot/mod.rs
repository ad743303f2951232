//! A custom bot of a Feishu or Lark group (飞书自定义机器人), which writes cards.
//!
//! Whatever alerts say stands in elements of plain text, where nothing is markup. The signature is in
//! the body, made the other way round than DingTalk's. Whether a message was taken is said in the body
//! of the answer, in one of two shapes.

mod response;
mod wire;

use super::{
    caller::{Call, OpenSecrets},
    dialect::{Dialect, SendOptions, SendResult},
    http::Reply,
    script::{Script, json_bytes, plain},
    text::{Room, say},
};
use crate::{message::Message, rate_limit::RateLimit};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_model::spec::channel::FeishuRobot;

/// A hundred a minute and five a second are allowed.
pub(super) const RATE_LIMIT: RateLimit =
    RateLimit { per_minute: 90, gap_ms: 250, alerts_at_once: ROOM.alerts };

/// Of the 20 KB that a request may have.
const ROOM: Room = Room { all: 17_500, apart: 130, line: 4, link: 90, alerts: 90 };

const SCRIPT: Script = Script { put: plain, size: json_bytes };

impl Dialect for FeishuRobot {
    fn service(&self) -> &'static str {
        "Feishu"
    }

    fn secrets(&self) -> Vec<&str> {
        [self.address_secret.as_str()].into_iter().chain(self.sign_secret.as_deref()).collect()
    }

    fn call(
        &self,
        message: &Message,
        manner: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        let url = secrets.address(&self.address_secret)?;
        let mentioned: usize = self.mention.iter().map(|who| who.len() + 16).sum();
        let room = ROOM.without(mentioned + SCRIPT.size_of(&self.keyword));
        let said = say(message, self.language, SCRIPT, room, manner.short);
        let mut body = wire::body(self, &said, manner.mentions(&self.mention, message));
        if let Some(name) = &self.sign_secret {
            let now_s = now_unix_ms() / 1_000;
            body["timestamp"] = now_s.to_string().into();
            body["sign"] = wire::sign(secrets.of(name), now_s).into();
        }
        Ok(Call::new(url, body))
    }

    fn classify(&self, reply: &Reply) -> Option<SendResult> {
        response::classify(reply)
    }
}

#[cfg(test)]
mod tests;
