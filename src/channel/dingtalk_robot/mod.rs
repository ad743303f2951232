//! A robot of a DingTalk group (钉钉自定义机器人): one HTTP call a message, signed with the robot's
//! secret.
//!
//! Whether a message was taken is said in the body of the answer, under HTTP 200 either way. Who
//! sends more than twenty a minute is not heard for ten, so the queue paces this channel
//! ([`PACE`]) and tells what had to wait in digests that name every alert. A message that
//! may have been taken is sent again under the same `msgUuid`, and shown once.
//!
//! Links are buttons on a card where there is one alert and nobody to mention: cards mention nobody.

mod response;
mod wire;

use super::{
    caller::{Call, OpenSecrets},
    dialect::{Dialect, SendOptions, SendResult},
    dingtalk_markdown::SCRIPT,
    http::{Reply, read_url},
    text::{Room, say},
};
use crate::{message::Message, rate_limit::RateLimit};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_model::spec::channel::DingtalkRobot;

/// Two fewer than are allowed a minute: our minute and theirs begin at different times.
pub(super) const RATE_LIMIT: RateLimit =
    RateLimit { per_minute: 18, gap_ms: 0, alerts_at_once: ROOM.alerts };

/// Of the 20,000 bytes that a body may have.
const ROOM: Room = Room { all: 18_500, apart: 52, line: 12, link: 32, alerts: 90 };

impl Dialect for DingtalkRobot {
    fn service(&self) -> &'static str {
        "DingTalk"
    }

    fn secrets(&self) -> Vec<&str> {
        [self.token_secret.as_str()].into_iter().chain(self.sign_secret.as_deref()).collect()
    }

    fn call(
        &self,
        message: &Message,
        manner: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        let base = read_url(&self.url).map_err(|error| error.to_string())?;
        let sign = self.sign_secret.as_deref().map(|name| secrets.of(name));
        let url = wire::url(&base, secrets.of(&self.token_secret), sign, now_unix_ms());
        // Each is in the text and in a list.
        let mentioned: usize = self.mention.iter().map(|who| 2 * who.len() + 5).sum();
        let room = ROOM.without(mentioned + 2 * SCRIPT.size_of(&self.keyword));
        let said = say(message, self.language, SCRIPT, room, manner.short || manner.plain);
        let said = if manner.plain { said.without_links() } else { said };
        let mention = manner.mentions(&self.mention, message);
        Ok(Call::new(url, wire::body(self, said, mention, &message.data)))
    }

    fn classify(&self, reply: &Reply) -> Option<SendResult> {
        response::classify(&reply.body)
    }
}

#[cfg(test)]
mod tests;
