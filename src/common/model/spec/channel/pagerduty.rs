//! A service of PagerDuty, by its Events API v2.

use super::{Endpoint, Faults};
use crate::label::is_label_name;

settings! {
    /// A service of PagerDuty, by its Events API v2: one incident an alert.
    Pagerduty {
        /// Name of the secret that holds the integration key of the service.
        pub token_secret: String,
        /// The severity of events: `critical`, `error`, `warning` or `info`. None = that of the alert.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub severity: Option<String>,
        /// A label that overrides `severity` where an alert has one of those four values in it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub severity_label: Option<String>,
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
    /// The severities that PagerDuty accepts.
    pub const SEVERITIES: [&'static str; 4] = ["critical", "error", "warning", "info"];

    pub(super) fn endpoint(&self) -> Endpoint<'_> {
        Endpoint::Url(&self.url)
    }

    pub(super) fn faults(&self) -> Faults {
        let mut faults = Faults::new();
        if self.severity.as_deref().is_some_and(|it| !Self::SEVERITIES.contains(&it)) {
            faults.push(("severity".to_owned(), "must be critical, error, warning or info"));
        }
        if self.severity_label.as_deref().is_some_and(|it| !is_label_name(it)) {
            faults.push(("severity_label".to_owned(), "must be the name of a label"));
        }
        faults
    }
}
