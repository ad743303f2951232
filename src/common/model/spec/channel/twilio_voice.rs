//! Calls by Twilio.

use super::{
    Endpoint, Faults, is_phone, phones,
    twilio_sms::{account, is_twilio, twilio},
};

settings! {
    /// Calls by Twilio, which reads the alert out.
    voice TwilioVoice {
        /// Id of the account (`AC…`).
        pub account: String,
        /// Name of the secret that holds the account's auth token.
        pub token_secret: String,
        /// The number that calls come from.
        pub from: String,
        /// Telephone numbers. Each is called separately.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub to: Vec<String>,
        /// Names of contacts with a telephone number.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub contacts: Vec<String>,
        /// Whether pressing 1 during a call acknowledges the alert. Twilio has to reach the portal for that.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        pub acknowledge: bool,
        /// Another address: `https://api.ie1.twilio.com` in Ireland.
        #[serde(default = "twilio", skip_serializing_if = "is_twilio")]
        pub url: String,
    }
}

impl TwilioVoice {
    pub(super) fn endpoint(&self) -> Endpoint<'_> {
        Endpoint::Url(&self.url)
    }

    pub(super) fn faults(&self) -> Faults {
        let mut faults = phones(&self.to, &self.contacts, is_phone);
        faults.extend(account(&self.account));
        if !is_phone(&self.from) {
            let hint = "must be a phone number such as +15551234567";
            faults.push(("from".to_owned(), hint));
        }
        faults
    }
}
