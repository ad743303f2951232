//! A bot of Telegram that writes into one chat.

use super::{Endpoint, Faults, mentioned};

settings! {
    /// A Telegram bot.
    with_pictures Telegram {
        /// Name of the secret that holds the bot's token, as `@BotFather` gives it.
        pub token_secret: String,
        /// Where it writes: the id of a chat (of groups it begins with `-`), or `@name` of a public
        /// channel.
        pub chat: String,
        /// Number of a topic, in groups that have them.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub thread: Option<u32>,
        /// Messages arrive without a sound.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        pub silent: bool,
        /// Who is mentioned when something fires: user names without `@`.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub mention: Vec<String>,
        /// Name of the secret that holds the `secret_token` of the bot's webhook. With it, a message's button
        /// acknowledges the alert directly; without it, the button opens a page.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub callback_secret: Option<String>,
        /// Another address for a Bot API server of one's own.
        #[serde(default = "telegram", skip_serializing_if = "is_telegram")]
        pub url: String,
    }
}

fn telegram() -> String {
    "https://api.telegram.org".to_owned()
}

fn is_telegram(url: &String) -> bool {
    *url == telegram()
}

impl Telegram {
    pub(super) fn endpoint(&self) -> Endpoint<'_> {
        Endpoint::Url(&self.url)
    }

    pub(super) fn faults(&self) -> Faults {
        let is_name = |who: &str| {
            (1..=32).contains(&who.len())
                && who.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'_')
        };
        let mut faults = mentioned(&self.mention, is_name, "must be a username without `@`");
        let is_chat = match self.chat.strip_prefix('@') {
            Some(name) => is_name(name),
            None => self.chat.parse::<i64>().is_ok(),
        };
        if !is_chat {
            let hint =
                "must be the ID of a chat, such as -1001234567890, or @name of a public channel";
            faults.push(("chat".to_owned(), hint));
        }
        faults
    }
}
