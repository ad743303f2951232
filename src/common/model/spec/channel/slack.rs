//! An incoming webhook of Slack, which Mattermost and Rocket.Chat take too, or a bot in Slack itself.

use super::{Endpoint, Faults, is_id, mentioned};

settings! {
    /// An incoming webhook of Slack or a compatible service (Mattermost, Rocket.Chat), or a bot in Slack.
    with_pictures Slack {
        /// Name of the secret that holds the webhook's address, whole as Slack shows it. Empty for a bot.
        #[serde(default, skip_serializing_if = "String::is_empty")]
        pub address_secret: String,
        /// Where the webhook posts instead of its own channel: `#db` or `@ann`. Webhooks of Slack apps ignore it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub channel: Option<String>,
        /// Name of the secret that holds the token of a bot (`xoxb-…`), instead of an address. A bot's messages are
        /// updated to show who has acknowledged the alert.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub token_secret: Option<String>,
        /// Id of the channel that the bot writes to (`C…`).
        #[serde(default, skip_serializing_if = "String::is_empty")]
        pub chat: String,
        /// Another address of Slack for the bot.
        #[serde(default = "slack", skip_serializing_if = "is_slack")]
        pub url: String,
        /// Who is mentioned when something fires: ids of members (`U…`) or groups (`S…`), `here` or
        /// `channel`.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub mention: Vec<String>,
        /// Name of the secret that holds the Slack app's signing secret. With it, a message's button acknowledges the
        /// alert directly; without it, the button opens a page.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub callback_secret: Option<String>,
    }
}

fn slack() -> String {
    "https://slack.com".to_owned()
}

fn is_slack(url: &String) -> bool {
    *url == slack()
}

impl Slack {
    pub(super) fn endpoint(&self) -> Endpoint<'_> {
        match self.token_secret {
            Some(_) => Endpoint::Url(&self.url),
            None => Endpoint::Secret(&self.address_secret),
        }
    }

    pub(super) fn faults(&self) -> Faults {
        let is_member = |who: &str| {
            who.starts_with(['U', 'W', 'S'])
                && (2..=30).contains(&who.len())
                && who.bytes().all(|b| b.is_ascii_uppercase() || b.is_ascii_digit())
        };
        let hint = "must be the ID of a member (`U…`) or group (`S…`), `here` or `channel`";
        let is_valid = |who: &str| matches!(who, "here" | "channel" | "everyone") || is_member(who);
        let mut faults = mentioned(&self.mention, is_valid, hint);
        match (&self.token_secret, self.address_secret.as_str()) {
            (None, "") => {
                let hint = "must name the secret with the webhook's address, unless there is a bot";
                faults.push(("address_secret".to_owned(), hint));
            }
            (Some(_), _) if !is_id(&self.chat) => {
                faults.push(("chat".to_owned(), "must be the ID of a channel, such as C012AB3CD"));
            }
            (Some(_), _) if self.channel.is_some() => {
                faults.push(("channel".to_owned(), "is for a webhook; a bot posts to `chat`"));
            }
            _ => {}
        }
        faults
    }
}
