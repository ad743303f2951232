//! Text messages by Twilio.

use super::{Endpoint, Faults, is_phone, phones};

settings! {
    /// Text messages by Twilio.
    localized TwilioSms {
        /// Id of the account (`AC…`).
        pub account: String,
        /// Name of the secret that holds the account's auth token.
        pub token_secret: String,
        /// The number or name that messages come from, or the id of a messaging service (`MG…`).
        pub from: String,
        /// Telephone numbers. Each has a delivery of its own.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub to: Vec<String>,
        /// Names of contacts with a telephone number.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub contacts: Vec<String>,
        /// Another address: `https://api.ie1.twilio.com` in Ireland.
        #[serde(default = "twilio", skip_serializing_if = "is_twilio")]
        pub url: String,
    }
}

pub(super) fn twilio() -> String {
    "https://api.twilio.com".to_owned()
}

pub(super) fn is_twilio(url: &String) -> bool {
    *url == twilio()
}

/// What is wrong with the id of an account.
pub(super) fn account(id: &str) -> Faults {
    let is_hex = |id: &str| id.len() == 32 && id.bytes().all(|b| b.is_ascii_hexdigit());
    match id.strip_prefix("AC").is_some_and(is_hex) {
        true => Faults::new(),
        false => {
            vec![("account".to_owned(), "must be the Account SID: AC and 32 letters and digits")]
        }
    }
}

impl TwilioSms {
    pub(super) fn endpoint(&self) -> Endpoint<'_> {
        Endpoint::Url(&self.url)
    }

    pub(super) fn faults(&self) -> Faults {
        let mut faults = phones(&self.to, &self.contacts, is_phone);
        faults.extend(account(&self.account));
        let from = self.from.as_str();
        let is_name = (1..=11).contains(&from.len())
            && from.bytes().all(|b| b.is_ascii_alphanumeric() || b == b' ');
        if !from.starts_with("MG") && !is_phone(from) && !is_name {
            let hint =
                "must be a phone number, a name of up to 11 letters, or a messaging service (MG…)";
            faults.push(("from".to_owned(), hint));
        }
        faults
    }
}
