//! A custom bot of a Feishu or Lark group (飞书自定义机器人).

use super::{Endpoint, Faults, is_id, mentioned};

settings! {
    /// A custom bot of a Feishu or Lark group.
    localized FeishuRobot {
        /// Name of the secret that holds the bot's address, whole as Feishu or Lark shows it.
        pub address_secret: String,
        /// Name of the secret that messages are signed with, where the bot asks for that.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub sign_secret: Option<String>,
        /// Added to every message, if the bot requires a keyword.
        #[serde(default, skip_serializing_if = "String::is_empty")]
        pub keyword: String,
        /// Who is mentioned when something fires: open ids (`ou_…`) or user ids, or `all`.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub mention: Vec<String>,
    }
}

impl FeishuRobot {
    pub(super) fn endpoint(&self) -> Endpoint<'_> {
        Endpoint::Secret(&self.address_secret)
    }

    pub(super) fn faults(&self) -> Faults {
        let is_phone = |who: &str| {
            who.len() >= 11 && who.trim_start_matches('+').bytes().all(|b| b.is_ascii_digit())
        };
        let hint = "must be an open ID (`ou_…`) or Feishu user ID, or `all`; phone numbers and \
                     mail addresses do not work";
        let is_valid = |who: &str| is_id(who) && !is_phone(who) && !who.contains('@');
        mentioned(&self.mention, is_valid, hint)
    }
}
