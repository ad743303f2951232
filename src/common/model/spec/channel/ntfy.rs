//! A topic of ntfy, on its public server or one's own.

use super::{Endpoint, Faults};

settings! {
    /// A topic of ntfy.
    localized Ntfy {
        /// What people subscribe to.
        pub topic: String,
        /// Name of the secret that holds an access token (`tk_…`), where the server asks for one.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub token_secret: Option<String>,
        /// Address of a server of one's own.
        #[serde(default = "ntfy", skip_serializing_if = "is_ntfy")]
        pub url: String,
    }
}

fn ntfy() -> String {
    "https://ntfy.sh".to_owned()
}

fn is_ntfy(url: &String) -> bool {
    *url == ntfy()
}

impl Ntfy {
    pub(super) fn endpoint(&self) -> Endpoint<'_> {
        Endpoint::Url(&self.url)
    }

    pub(super) fn faults(&self) -> Faults {
        let is_valid = |b: u8| b.is_ascii_alphanumeric() || matches!(b, b'-' | b'_');
        if (1..=64).contains(&self.topic.len()) && self.topic.bytes().all(is_valid) {
            return Faults::new();
        }
        vec![("topic".to_owned(), "1 to 64 letters, digits, `-` and `_`")]
    }
}
