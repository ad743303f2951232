//! A robot of a DingTalk group (钉钉自定义机器人).

use super::{Endpoint, Faults, is_id, mentioned};

settings! {
    /// A robot of a DingTalk group.
    localized DingtalkRobot {
        /// Name of the secret that holds the robot's access token: what follows `access_token=` in the
        /// address that DingTalk shows.
        pub token_secret: String,
        /// Name of the secret that messages are signed with (`SEC…`), where the robot asks for that.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub sign_secret: Option<String>,
        /// Added to every message, if the robot requires a keyword.
        #[serde(default, skip_serializing_if = "String::is_empty")]
        pub keyword: String,
        /// Who is mentioned when something fires: phone numbers or user ids as DingTalk has them, or
        /// `all`.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub mention: Vec<String>,
        /// Another address for a private deployment.
        #[serde(default = "dingtalk", skip_serializing_if = "is_dingtalk")]
        pub url: String,
    }
}

fn dingtalk() -> String {
    "https://oapi.dingtalk.com/robot/send".to_owned()
}

fn is_dingtalk(url: &String) -> bool {
    *url == dingtalk()
}

impl DingtalkRobot {
    pub(super) fn endpoint(&self) -> Endpoint<'_> {
        Endpoint::Url(&self.url)
    }

    pub(super) fn faults(&self) -> Faults {
        let hint = "must be a phone number or DingTalk user ID, or `all`";
        mentioned(&self.mention, is_id, hint)
    }
}
