//! Text messages by Aliyun (阿里云短信服务).

use super::{Endpoint, Faults, TemplateWord, is_phone, phones};
use std::collections::BTreeMap;

settings! {
    /// Text messages by Aliyun's service.
    localized AliyunSms {
        /// Id of the access key.
        pub key_id: String,
        /// Name of the secret that holds the access key's secret.
        pub key_secret: String,
        /// The approved signature that each message begins with.
        pub sign_name: String,
        /// Code of the approved template (`SMS_…`).
        pub template: String,
        /// The values of the template's variables, by name: `host: instance`.
        #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
        pub params: BTreeMap<String, TemplateWord>,
        /// Telephone numbers. Each has a delivery of its own.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub to: Vec<String>,
        /// Names of contacts with a telephone number.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub contacts: Vec<String>,
        /// Another address: `https://dysmsapi.ap-southeast-1.aliyuncs.com` abroad.
        #[serde(default = "aliyun", skip_serializing_if = "is_aliyun")]
        pub url: String,
    }
}

fn aliyun() -> String {
    "https://dysmsapi.aliyuncs.com".to_owned()
}

fn is_aliyun(url: &String) -> bool {
    *url == aliyun()
}

impl AliyunSms {
    pub(super) fn endpoint(&self) -> Endpoint<'_> {
        Endpoint::Url(&self.url)
    }

    pub(super) fn faults(&self) -> Faults {
        phones(&self.to, &self.contacts, is_phone)
    }
}
