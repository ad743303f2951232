//! An application of a company in DingTalk (钉钉企业内部应用).

use super::{Endpoint, Faults, is_id, recipients};

/// The server for work notifications.
const NOTICES: &str = "https://oapi.dingtalk.com";
/// The server for messages of robots.
const ROBOTS: &str = "https://api.dingtalk.com";

settings! {
    /// An application of a company in DingTalk, which writes to people.
    localized DingtalkApp {
        /// Key of the application (`ding…`), which DingTalk also calls Client ID.
        pub app_id: String,
        /// Name of the secret that holds the application's secret.
        pub app_secret: String,
        /// Number of the application, which DingTalk calls AgentId: messages are work notifications.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub agent_id: Option<u64>,
        /// Code of the application's robot, instead of `agent_id`: messages appear in the chat with the robot.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub robot_code: Option<String>,
        /// User ids of the recipients. Each has a delivery of its own.
        pub to: Vec<String>,
        /// Another address for a private deployment.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub url: Option<String>,
    }
}

impl DingtalkApp {
    /// The server to call. Work notifications and robots have different ones.
    #[must_use]
    pub fn server(&self) -> &str {
        let usual = if self.agent_id.is_some() { NOTICES } else { ROBOTS };
        self.url.as_deref().unwrap_or(usual)
    }

    pub(super) fn endpoint(&self) -> Endpoint<'_> {
        Endpoint::Url(self.server())
    }

    pub(super) fn faults(&self) -> Faults {
        let mut faults = recipients(&self.to, is_id, "must be a DingTalk user ID");
        let mut check = |holds: bool, path: &str, hint| {
            if !holds {
                faults.push((path.to_owned(), hint));
            }
        };
        let robot = self.robot_code.as_deref();
        check(
            is_id(&self.app_id),
            "app_id",
            "must be the application's key, such as ding0123456789abcdef",
        );
        check(
            robot.is_none_or(is_id),
            "robot_code",
            "must be the code of the application's robot, as DingTalk shows it",
        );
        check(
            self.agent_id.is_some() != robot.is_some(),
            "agent_id",
            "either `agent_id`, for work notifications, or `robot_code` is required",
        );
        faults
    }
}
