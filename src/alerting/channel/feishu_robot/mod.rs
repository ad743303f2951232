//! A custom bot of a Feishu or Lark group (飞书自定义机器人), which writes cards.
//!
//! Texts of alerts go into plain-text elements, so they are never read as markup. The signature is in the body;
//! unlike DingTalk's, it uses the time and the secret as the key. The result is in the body of the response, in one
//! of two formats.

mod response;
mod wire;

use super::{
    caller::{Call, OpenSecrets},
    dialect::{Dialect, SendOptions, SendResult},
    http::Reply,
    text::{Room, layout},
    text_format::{TextFormat, json_bytes, plain},
};
use crate::{message::Message, rate_limit::RateLimit};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_model::spec::channel::FeishuRobot;

/// A hundred a minute and five a second are allowed.
pub(super) const RATE_LIMIT: RateLimit =
    RateLimit { per_minute: 90, gap_ms: 250, alerts_at_once: ROOM.alerts };

/// A request may have 20 KB.
const ROOM: Room = Room { all: 17_500, paragraph: 130, line: 4, link: 90, alerts: 90 };

const FORMAT: TextFormat = TextFormat { escape: plain, size: json_bytes };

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
        options: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        let url = secrets.address(&self.address_secret)?;
        let mentioned: usize = self.mention.iter().map(|who| who.len() + 16).sum();
        let room = ROOM.without(mentioned + FORMAT.size_of(&self.keyword));
        let content = layout(message, self.language, FORMAT, room, options.short);
        let mut body = wire::body(self, &content, options.mentions(&self.mention, message));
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
