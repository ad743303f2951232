//! Template messages of a WeChat official account (微信公众号模板消息).

use super::{Endpoint, Faults, TemplateWord, is_id, recipients};
use std::collections::BTreeMap;

settings! {
    /// A WeChat official account that sends template messages to its followers.
    localized Wechat {
        /// Id of the account (`wx…`).
        pub app_id: String,
        /// Name of the secret that holds the account's secret.
        pub app_secret: String,
        /// Id of the template.
        pub template: String,
        /// Content of the template's fields, by field name: `thing1: name`.
        #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
        pub params: BTreeMap<String, TemplateWord>,
        /// Open ids of followers. Each has a delivery of its own. It may be empty.
        pub to: Vec<String>,
        /// Names of contacts with a WeChat ID.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub contacts: Vec<String>,
        /// Name of the secret that holds the token of the account's server configuration. With it, WeChat reports
        /// failed deliveries, and a fallback channel takes over.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub callback_secret: Option<String>,
        /// Base URL of the API.
        #[serde(default = "wechat", skip_serializing_if = "is_wechat")]
        pub url: String,
    }
}

fn wechat() -> String {
    "https://api.weixin.qq.com".to_owned()
}

fn is_wechat(url: &String) -> bool {
    *url == wechat()
}

impl Wechat {
    pub(super) fn endpoint(&self) -> Endpoint<'_> {
        Endpoint::Url(&self.url)
    }

    pub(super) fn faults(&self) -> Faults {
        let mut faults = recipients(&self.to, is_id, "must be the open ID of a follower");
        // A shared channel can serve as the personal channel of any contact.
        if self.to.is_empty() && (self.project.is_none() || !self.contacts.is_empty()) {
            faults.clear();
        }
        for (field, text) in [("app_id", &self.app_id), ("template", &self.template)] {
            if !is_id(text) {
                faults.push((field.to_owned(), "must be the ID shown by WeChat"));
            }
        }
        faults
    }
}
