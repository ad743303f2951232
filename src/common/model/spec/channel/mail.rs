//! A mail server with recipients.

use super::{Endpoint, Faults};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

settings! {
    /// Mail over SMTP; each recipient has a delivery of its own.
    with_pictures Mail {
        /// Name or address of the mail server.
        pub host: String,
        /// 587 by default.
        #[serde(default = "submission")]
        pub port: u16,
        /// How the connection is protected.
        #[serde(default)]
        pub tls: MailTls,
        /// Certificates of a private CA as PEM, trusted beside the usual ones for this channel.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub ca: Option<String>,
        /// Account on the mail server; none = no authentication.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub username: Option<String>,
        /// Name of the secret that holds the account's password.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub password_secret: Option<String>,
        /// Where an application gets its tokens (OAuth 2.0, client credentials), for a server that takes no
        /// passwords, such as Microsoft 365. `password_secret` then holds the secret of the application.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub token_url: Option<String>,
        /// ID of that application.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub client_id: Option<String>,
        /// The OAuth scope of its tokens.
        #[serde(default = "microsoft", skip_serializing_if = "is_microsoft")]
        pub token_scope: String,
        /// Sender: `Watchkeep <alerts@example.org>`.
        pub from: String,
        /// Addresses of recipients.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub to: Vec<String>,
        /// Names of contacts with a mail address.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub contacts: Vec<String>,
    }
}

/// How the connection to a mail server is protected.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum MailTls {
    /// Plain at first, then TLS; refused when the server does not offer it.
    #[default]
    Starttls,
    /// TLS from the first byte (port 465).
    Tls,
    /// No protection: for a relay on the same machine.
    None,
}

fn microsoft() -> String {
    "https://outlook.office365.com/.default".to_owned()
}

fn is_microsoft(scope: &String) -> bool {
    *scope == microsoft()
}

const fn submission() -> u16 {
    587
}

impl Mail {
    pub(super) fn endpoint(&self) -> Endpoint<'_> {
        Endpoint::Server(&self.host, self.port)
    }

    /// Admission validates its fields, since that needs the contacts.
    pub(super) const fn faults(&self) -> Faults {
        Faults::new()
    }
}
