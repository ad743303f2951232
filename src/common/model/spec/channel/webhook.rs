//! Generic webhooks: JSON, or any body that a template produces.

use super::{Endpoint, Faults, is_default};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

settings! {
    /// A generic webhook. `language` applies to the texts that are passed to its template.
    localized Webhook {
        /// `http://` or `https://`.
        pub url: String,
        /// Sent with every request. Not for secrets.
        #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
        pub headers: BTreeMap<String, String>,
        /// Further headers, each with the name of the secret that holds its whole value.
        #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
        pub secret_headers: BTreeMap<String, String>,
        /// Format of the body.
        #[serde(default, skip_serializing_if = "is_default")]
        pub format: WebhookFormat,
        /// A Jinja template for the body, for services that need another format. If it fails to render,
        /// the body is sent in `format`.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub template: Option<String>,
        /// Content type of the template's body. Default: JSON.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub content_type: Option<String>,
        /// Name of the secret that requests are signed with.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub sign_secret: Option<String>,
        /// How to recognize success in the response body, for services whose status code does not show it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub success: Option<WebhookSuccess>,
    }
}

/// The body of a webhook's requests.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum WebhookFormat {
    /// Watchkeep's own, in the shape of Standard Webhooks.
    #[default]
    Watchkeep,
    /// Alertmanager's, version 4, for existing receivers.
    Alertmanager,
}

/// A condition that the JSON body of a successful response meets.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct WebhookSuccess {
    /// Name of the field; `data.code` is `code` within `data`.
    pub field: String,
    /// Its value on success.
    pub equals: WebhookValue,
}

/// A JSON scalar.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(untagged)]
pub enum WebhookValue {
    /// `true` or `false`.
    Is(bool),
    /// Such as 0.
    Number(i64),
    /// Such as `ok`.
    Text(String),
}

impl Webhook {
    pub(super) fn endpoint(&self) -> Endpoint<'_> {
        Endpoint::Url(&self.url)
    }

    /// Headers and template are validated by admission.
    pub(super) fn faults(&self) -> Faults {
        let mut faults = Faults::new();
        if self.content_type.is_some() && self.template.is_none() {
            faults.push(("content_type".to_owned(), "has no effect without a template"));
        }
        let named = self.success.as_ref().map(|success| success.field.split('.'));
        if named.is_some_and(|mut names| names.any(str::is_empty)) {
            faults
                .push(("success/field".to_owned(), "must name a field, like errcode or data.code"));
        }
        faults
    }
}
