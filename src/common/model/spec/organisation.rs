//! Departments, people and projects: the dimensions.

use super::{QuietHours, ReportSchedule};
use crate::{UnixMs, language::Language};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Spec of a `department`.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Department {
    /// Display name.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub title: String,
    /// Name of a contact.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub owner: Option<String>,
}

/// Spec of a `contact`.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Contact {
    /// Display name.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub title: String,
    /// Mail address.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub mail: Option<String>,
    /// Phone number with its country code. It is stored as E.164.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub phone: Option<String>,
    /// Their open ID at the WeChat official account.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub wechat: Option<String>,
    /// Names of their personal channels, the preferred one first; the next is used if one fails. Messages go to `mail`,
    /// `phone` or `wechat`, not to the channel's own recipients. None = the cluster's mail channel.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub channels: Vec<String>,
    /// Hours in which notifications that are not urgent are held back.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub quiet_hours: Option<QuietHours>,
    /// Their account: its name, `oidc/NAME` or `ldap/NAME`. None = the account with the contact's name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub user: Option<String>,
    /// Recorded when an OIDC or LDAP account signs in.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub external: Option<ExternalAccount>,
    /// What they get by mail about the projects that their account may see.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub subscriptions: Option<Subscriptions>,
}

/// What only a sign-in reveals about an OIDC or LDAP account.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct ExternalAccount {
    /// The OpenID provider's ID for the person, since it may reassign their name. Empty for LDAP.
    pub subject: String,
    /// They decide which projects the subscriptions cover.
    pub groups: Vec<String>,
    /// Subscriptions pause from then until the next sign-in, since the person may have left. RFC 3339.
    #[schemars(with = "String")]
    pub expires: UnixMs,
}

/// What a person gets by mail, regardless of routes and policies.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Subscriptions {
    /// Which alerts.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub alerts: Option<AlertSubscription>,
    /// The daily summary, after days with critical alerts.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub daily_summary: bool,
    /// The availability report.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub report: Option<ReportSchedule>,
    /// The language of these mails.
    #[serde(skip_serializing_if = "Language::is_default")]
    pub language: Language,
}

impl Subscriptions {
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.alerts.is_none() && !self.daily_summary && self.report.is_none()
    }
}

/// The alerts that a person subscribes to.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum AlertSubscription {
    /// All critical alerts.
    Critical,
    /// Critical alerts that nobody acknowledges within 10 minutes.
    Unacknowledged,
}

impl AlertSubscription {
    /// How long an alert is unacknowledged before the mail is sent.
    #[must_use]
    pub const fn delay_ms(self) -> u64 {
        match self {
            Self::Critical => 0,
            Self::Unacknowledged => 10 * 60_000,
        }
    }
}

/// Spec of a `team`.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Team {
    /// Display name.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub title: String,
    /// Names of contacts.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub members: Vec<String>,
    /// Name of the receiver for those alerts of its projects that match no route or policy.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub receiver: Option<String>,
}

/// Spec of a `project`. The dimension fields become labels of all its series.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Project {
    /// Display name.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub title: String,
    /// Name of a department.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub department: Option<String>,
    /// Name of a contact.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub owner: Option<String>,
    /// Free dimension.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub system: Option<String>,
    /// Free dimension.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub module: Option<String>,
    /// Free dimension, for instance `production`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub environment: Option<String>,
    /// Name of the team that looks after it. Not a label.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub team: Option<String>,
}
