//! A robot of a DingTalk group (钉钉自定义机器人): one HTTP call a message, signed with the robot's
//! secret.
//!
//! The result is in the body of the response, always under HTTP 200. A robot that gets more than twenty messages
//! a minute is blocked for ten minutes, so this channel has a [`RATE_LIMIT`], and alerts that had to wait are sent
//! in digests that name them all. A retry uses the same `msgUuid`, so it is shown only once.
//!
//! A message about one alert is a card with buttons, unless it mentions people: cards cannot do that.

mod response;
mod wire;

use super::{
    caller::{Call, OpenSecrets},
    dialect::{Dialect, SendOptions, SendResult},
    dingtalk_markdown::FORMAT,
    http::{Reply, read_url},
    text::{Room, layout},
};
use crate::{message::Message, rate_limit::RateLimit};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_model::spec::channel::DingtalkRobot;

/// Two fewer than are allowed a minute: our minute and theirs begin at different times.
pub(super) const RATE_LIMIT: RateLimit =
    RateLimit { per_minute: 18, gap_ms: 0, alerts_at_once: ROOM.alerts };

/// A body may have 20,000 bytes.
const ROOM: Room = Room { all: 18_500, paragraph: 52, line: 12, link: 32, alerts: 90 };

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
        options: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        let base = read_url(&self.url).map_err(|error| error.to_string())?;
        let sign = self.sign_secret.as_deref().map(|name| secrets.of(name));
        let url = wire::url(&base, secrets.of(&self.token_secret), sign, now_unix_ms());
        // Each mention appears twice: in the text and in a list.
        let mentioned: usize = self.mention.iter().map(|who| 2 * who.len() + 5).sum();
        let room = ROOM.without(mentioned + 2 * FORMAT.size_of(&self.keyword));
        let content = layout(message, self.language, FORMAT, room, options.short || options.plain);
        let content = if options.plain { content.without_links() } else { content };
        let mention = options.mentions(&self.mention, message);
        Ok(Call::new(url, wire::body(self, content, mention, &message.data)))
    }

    fn classify(&self, reply: &Reply) -> Option<SendResult> {
        response::classify(&reply.body)
    }
}

#[cfg(test)]
mod tests;
