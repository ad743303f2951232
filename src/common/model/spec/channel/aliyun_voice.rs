//! Calls by Aliyun (阿里云语音服务).

use super::{Endpoint, Faults, TemplateWord, is_phone, phones};
use std::collections::BTreeMap;

settings! {
    /// Calls by Aliyun's service, which reads a text out.
    voice AliyunVoice {
        /// Id of the access key.
        pub key_id: String,
        /// Name of the secret that holds the access key's secret.
        pub key_secret: String,
        /// Code of the approved text (`TTS_…`).
        pub template: String,
        /// The values of the text's variables, by name: `host: instance`.
        #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
        pub params: BTreeMap<String, TemplateWord>,
        /// The number that the telephone shows; without it one that Aliyun's customers share.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub from: Option<String>,
        /// Telephone numbers. Each is called separately.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub to: Vec<String>,
        /// Names of contacts with a telephone number.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub contacts: Vec<String>,
        /// Another address.
        #[serde(default = "aliyun", skip_serializing_if = "is_aliyun")]
        pub url: String,
    }
}

fn aliyun() -> String {
    "https://dyvmsapi.aliyuncs.com".to_owned()
}

fn is_aliyun(url: &String) -> bool {
    *url == aliyun()
}

impl AliyunVoice {
    pub(super) fn endpoint(&self) -> Endpoint<'_> {
        Endpoint::Url(&self.url)
    }

    pub(super) fn faults(&self) -> Faults {
        phones(&self.to, &self.contacts, is_phone)
    }
}
