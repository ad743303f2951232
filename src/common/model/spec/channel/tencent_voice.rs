//! Calls by Tencent Cloud (腾讯云语音消息).

use super::{
    Endpoint, Faults, TemplateWord, is_phone, phones,
    tencent_sms::{guangzhou, is_guangzhou},
};

settings! {
    /// Calls by Tencent Cloud's service, which reads a text out.
    voice TencentVoice {
        /// Id of the API key (`AKID…`).
        pub key_id: String,
        /// Name of the secret that holds the API key's secret.
        pub key_secret: String,
        /// Number of the application, which Tencent calls SdkAppId.
        pub app_id: String,
        /// Number of the approved text.
        pub template: String,
        /// The values of the text's variables, in order.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub params: Vec<TemplateWord>,
        /// Telephone numbers. Each is called separately.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub to: Vec<String>,
        /// Names of contacts with a telephone number.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub contacts: Vec<String>,
        /// Name of a secret that the address for callbacks ends with (`?key=`): Tencent then says which calls nobody
        /// answered, and another channel takes over.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub callback_secret: Option<String>,
        /// Where the service runs.
        #[serde(default = "guangzhou", skip_serializing_if = "is_guangzhou")]
        pub region: String,
        /// Another address.
        #[serde(default = "tencent", skip_serializing_if = "is_tencent")]
        pub url: String,
    }
}

fn tencent() -> String {
    "https://vms.tencentcloudapi.com".to_owned()
}

fn is_tencent(url: &String) -> bool {
    *url == tencent()
}

impl TencentVoice {
    pub(super) fn endpoint(&self) -> Endpoint<'_> {
        Endpoint::Url(&self.url)
    }

    pub(super) fn faults(&self) -> Faults {
        phones(&self.to, &self.contacts, is_phone)
    }
}
