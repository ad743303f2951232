//! The app Bark on an iPhone, by way of its public server or one's own.

use super::{Endpoint, Faults};

settings! {
    /// The app Bark on an iPhone.
    localized Bark {
        /// Name of the secret that holds the device's key, as the app shows it.
        pub token_secret: String,
        /// Name of the secret that holds the app's decryption key, of 16, 24 or 32 characters (AES, CBC, PKCS#7).
        /// With it, neither the server nor Apple can read the messages.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub encrypt_secret: Option<String>,
        /// Address of a server of one's own.
        #[serde(default = "bark", skip_serializing_if = "is_bark")]
        pub url: String,
    }
}

fn bark() -> String {
    "https://api.day.app".to_owned()
}

fn is_bark(url: &String) -> bool {
    *url == bark()
}

impl Bark {
    pub(super) fn endpoint(&self) -> Endpoint<'_> {
        Endpoint::Url(&self.url)
    }

    pub(super) const fn faults(&self) -> Faults {
        Faults::new()
    }
}
