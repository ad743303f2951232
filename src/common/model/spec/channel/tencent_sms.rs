//! Text messages by Tencent Cloud (腾讯云短信).

use super::{Endpoint, Faults, TemplateWord, is_phone, phones};

settings! {
    /// Text messages by Tencent Cloud's service.
    localized TencentSms {
        /// Id of the API key (`AKID…`).
        pub key_id: String,
        /// Name of the secret that holds the API key's secret.
        pub key_secret: String,
        /// Number of the application, which Tencent calls SdkAppId.
        pub app_id: String,
        /// The approved signature that each message begins with.
        pub sign_name: String,
        /// Number of the approved template.
        pub template: String,
        /// The values of the template's variables, in order.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub params: Vec<TemplateWord>,
        /// Telephone numbers. Each has a delivery of its own.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub to: Vec<String>,
        /// Names of contacts with a telephone number.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub contacts: Vec<String>,
        /// Where the service runs.
        #[serde(default = "guangzhou", skip_serializing_if = "is_guangzhou")]
        pub region: String,
        /// Another address.
        #[serde(default = "tencent", skip_serializing_if = "is_tencent")]
        pub url: String,
    }
}

pub(super) fn guangzhou() -> String {
    "ap-guangzhou".to_owned()
}

pub(super) fn is_guangzhou(region: &String) -> bool {
    *region == guangzhou()
}

fn tencent() -> String {
    "https://sms.tencentcloudapi.com".to_owned()
}

fn is_tencent(url: &String) -> bool {
    *url == tencent()
}

impl TencentSms {
    pub(super) fn endpoint(&self) -> Endpoint<'_> {
        Endpoint::Url(&self.url)
    }

    pub(super) fn faults(&self) -> Faults {
        phones(&self.to, &self.contacts, is_phone)
    }
}
