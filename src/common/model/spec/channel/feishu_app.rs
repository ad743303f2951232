//! An application of a company in Feishu or Lark (飞书企业自建应用).

use super::{Endpoint, Faults, is_id, recipients};

settings! {
    /// An application of a company in Feishu or Lark, which writes to people and groups.
    with_pictures FeishuApp {
        /// Id of the application (`cli_…`).
        pub app_id: String,
        /// Name of the secret that holds the application's secret.
        pub app_secret: String,
        /// The recipients: ids of groups (`oc_…`) and people (`ou_…`), mail addresses or user ids. Each has a
        /// delivery of its own.
        pub to: Vec<String>,
        /// Name of the secret that holds the application's verification token and, after a space, its `Encrypt Key`
        /// if it has one. With it, a message's button acknowledges the alert directly; without it, the button opens a page.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub callback_secret: Option<String>,
        /// Another address: `https://open.larksuite.com` for Lark.
        #[serde(default = "feishu", skip_serializing_if = "is_feishu")]
        pub url: String,
    }
}

fn feishu() -> String {
    "https://open.feishu.cn".to_owned()
}

fn is_feishu(url: &String) -> bool {
    *url == feishu()
}

impl FeishuApp {
    pub(super) fn endpoint(&self) -> Endpoint<'_> {
        Endpoint::Url(&self.url)
    }

    pub(super) fn faults(&self) -> Faults {
        let hint =
            "must be the ID of a group (`oc_…`) or person (`ou_…`), a mail address or a user ID";
        let mut faults = recipients(&self.to, is_id, hint);
        if !is_id(&self.app_id) {
            faults.push((
                "app_id".to_owned(),
                "must be the application's ID, such as cli_0123456789abcdef",
            ));
        }
        faults
    }
}
