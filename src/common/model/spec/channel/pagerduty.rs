//! A service of PagerDuty, by its Events API v2.

use super::{Endpoint, Faults};

settings! {
    /// A service of PagerDuty, by its Events API v2: one incident an alert.
    Pagerduty {
        /// Name of the secret that holds the integration key of the service.
        pub token_secret: String,
        /// Name of the secret of a webhook in PagerDuty. With it, acknowledging an incident there acknowledges its
        /// alert here.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub callback_secret: Option<String>,
        /// Another address: `https://events.eu.pagerduty.com` in Europe.
        #[serde(default = "pagerduty", skip_serializing_if = "is_pagerduty")]
        pub url: String,
    }
}

fn pagerduty() -> String {
    "https://events.pagerduty.com".to_owned()
}

fn is_pagerduty(url: &String) -> bool {
    *url == pagerduty()
}

impl Pagerduty {
    pub(super) fn endpoint(&self) -> Endpoint<'_> {
        Endpoint::Url(&self.url)
    }

    pub(super) const fn faults(&self) -> Faults {
        Faults::new()
    }
}
