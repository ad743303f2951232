//! An application of a company in WeCom (企业微信应用消息).

use super::{Endpoint, Faults, is_id};

settings! {
    /// A WeCom application, which sends messages to members of a company.
    localized WecomApp {
        /// Id of the company (`ww…`).
        pub corp_id: String,
        /// Number of the application, which WeCom calls AgentId.
        pub agent_id: u32,
        /// Name of the secret that holds the application's secret.
        pub app_secret: String,
        /// User ids of members, or `all`.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub users: Vec<String>,
        /// Numbers of departments.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub departments: Vec<u32>,
        /// Numbers of tags.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub tags: Vec<u32>,
        /// Name of the secret that holds the `Token` and the `EncodingAESKey` for receiving messages, with a
        /// blank between them: a message about one alert is then a card whose button acknowledges it. Cards are
        /// not shown to those who read in WeChat. None = text with links.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub callback_secret: Option<String>,
        /// Base URL of the API, for private deployments.
        #[serde(default = "wecom", skip_serializing_if = "is_wecom")]
        pub url: String,
    }
}

fn wecom() -> String {
    "https://qyapi.weixin.qq.com".to_owned()
}

fn is_wecom(url: &String) -> bool {
    *url == wecom()
}

impl WecomApp {
    pub(super) fn endpoint(&self) -> Endpoint<'_> {
        Endpoint::Url(&self.url)
    }

    pub(super) fn faults(&self) -> Faults {
        let bad = self.users.iter().enumerate().filter(|(_, user)| !is_id(user));
        let hint = "must be a WeCom user ID, or `all`";
        let mut faults: Faults = bad.map(|(n, _)| (format!("users/{n}"), hint)).collect();
        let mut check = |holds: bool, path: &str, hint| {
            if !holds {
                faults.push((path.to_owned(), hint));
            }
        };
        check(
            is_id(&self.corp_id),
            "corp_id",
            "must be the company's ID, such as ww0123456789abcdef",
        );
        let counts = [self.users.len(), self.departments.len(), self.tags.len()];
        check(counts != [0; 3], "users", "at least one user, department or tag is required");
        check(
            counts[0] <= 1_000,
            "users",
            "at most 1000 are allowed; use a department or a tag instead",
        );
        check(counts[1] <= 100, "departments", "at most 100");
        check(counts[2] <= 100, "tags", "at most 100");
        faults
    }
}
