//! What a notification says, as of the attempt that sends it.

use super::alert::{Fingerprint, Status};
use bytes::Bytes;
use jiff::tz::TimeZone;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use watchkeep_model::{UnixMs, firing::EndReason, label::Labels};

/// The JSON body of the generic webhook, in the shape Standard Webhooks suggests.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct Message {
    /// `alert.firing`, `alert.resolved`, `alert.test`, or `message` where there is no alert in it.
    #[serde(rename = "type")]
    pub kind: &'static str,
    /// When the alerts came in.
    pub timestamp: UnixMs,
    /// The notification.
    pub data: Notification,
}

/// Part of [`Message`].
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct Notification {
    /// The same on every attempt, as in the header `webhook-id`.
    pub id: String,
    /// Name of the cluster.
    pub cluster: String,
    /// Who is told.
    pub receiver: String,
    /// Over what.
    pub channel: String,
    /// `firing` if any alert fires, else `resolved`.
    pub status: Status,
    /// Why it is sent: new, a repeat, or over. A `firing` one with status `resolved` tells both
    /// at once: the alert was over before it could be delivered.
    pub about: NotificationKind,
    /// Labels of Alertmanager's group.
    pub group_labels: Labels,
    /// Sent by a node that had no quorum.
    pub local: bool,
    /// Further notifications merged into this one.
    pub merged: u32,
    /// Alerts that had no room here.
    pub omitted: u64,
    /// Alerts that Alertmanager had left out.
    pub truncated_alerts: u64,
    /// Those that fire first.
    pub alerts: Vec<AlertView>,
    /// Somebody tries the channel; the alert is made up.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub test: bool,
    /// How often it was tried before.
    #[serde(skip)]
    pub tries: u32,
    /// Whom of the channel's recipients; for channels that have several.
    #[serde(skip)]
    pub to: String,
    /// The message that it takes the place of, as the service calls it.
    #[serde(skip)]
    pub changes: Option<String>,
    /// Set when this is a later step of a policy.
    #[serde(skip)]
    pub escalation: Option<Escalation>,
}

/// Why a later step of a policy is notified.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Escalation {
    /// The receivers and people that were notified before, and have not acknowledged.
    pub notified: Vec<String>,
    /// Since the first of them was notified.
    pub waited_ms: u64,
}

/// One alert as told, with Alertmanager's names.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct AlertView {
    /// Sixteen hex digits.
    pub fingerprint: String,
    /// From 1: which firing of it.
    pub episode: u32,
    /// As of this attempt.
    pub status: Status,
    /// Identity.
    pub labels: Labels,
    /// Text.
    pub annotations: BTreeMap<String, String>,
    /// RFC 3339.
    pub starts_at: UnixMs,
    /// RFC 3339; `null` while firing.
    pub ends_at: Option<UnixMs>,
    /// Link to the expression.
    #[serde(rename = "generatorURL")]
    pub generator_url: String,
    /// Texts were cut.
    pub truncated: bool,
    /// What was odd about it.
    pub flags: Vec<String>,
    /// What Alertmanager does not say.
    #[serde(flatten)]
    pub ours: AlertExtras,
}

/// Part of [`AlertView`]: where it leads, and who has it.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize)]
pub struct AlertExtras {
    /// The monitor that it is about.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub monitor: Option<AlertMonitor>,
    /// Its condition with the threshold that applies: `Disk more than 70% full`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub check: Option<String>,
    /// Why it has ended; only of an alert that has.
    #[serde(rename = "endReason", skip_serializing_if = "Option::is_none")]
    pub end_reason: Option<EndReason>,
    /// It is still open only because its target has no data.
    #[serde(rename = "noData", skip_serializing_if = "std::ops::Not::not")]
    pub no_data: bool,
    /// To its page in the portal.
    #[serde(rename = "pageURL", skip_serializing_if = "Option::is_none")]
    pub page_url: Option<String>,
    /// Asks whether to take it, without signing in; only while it fires and nobody has it.
    #[serde(rename = "acknowledgeURL", skip_serializing_if = "Option::is_none")]
    pub acknowledge_url: Option<String>,
    /// Who has it, for people.
    #[serde(rename = "acknowledgedBy", skip_serializing_if = "Option::is_none")]
    pub acknowledged_by: Option<String>,
    /// What was last said about this firing, and by whom, for people.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub comment: Option<String>,
    /// It is no alert, but what a program has to say.
    #[serde(rename = "message", skip_serializing_if = "std::ops::Not::not")]
    pub is_message: bool,
    /// The graph of what it watches, as PNG; at most one alert of a message has it.
    #[serde(skip)]
    pub picture: Option<Bytes>,
    /// Where its readers are; `None` = who knows.
    #[serde(skip)]
    pub place: Option<TimeZone>,
    /// What the receiver's template says of it, for people.
    #[serde(skip)]
    pub text: Option<String>,
}

/// Part of [`AlertExtras`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct AlertMonitor {
    pub id: String,
    /// What people call it.
    pub title: String,
}

impl AlertView {
    /// Why it has ended, unless that is good news.
    #[must_use]
    pub fn ended_without_recovery(&self) -> Option<EndReason> {
        self.ours.end_reason.filter(|reason| *reason != EndReason::Recovered)
    }
}

impl Message {
    /// The one that it shows.
    #[must_use]
    pub fn picture(&self) -> Option<&Bytes> {
        self.data.alerts.iter().find_map(|alert| alert.ours.picture.as_ref())
    }

    /// The same with its times for whoever is there.
    #[must_use]
    pub fn read_in(mut self, place: &TimeZone) -> Self {
        self.data.alerts.iter_mut().for_each(|alert| alert.ours.place = Some(place.clone()));
        self
    }

    /// The same in words alone.
    #[must_use]
    pub fn without_picture(mut self) -> Self {
        self.data.alerts.iter_mut().for_each(|alert| alert.ours.picture = None);
        self
    }
}

/// What a notification is about.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum NotificationKind {
    /// Alerts began to fire.
    Firing,
    /// They still do.
    Repeat,
    /// They do no more.
    Resolved,
}

/// One episode of one fingerprint.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Item {
    /// Of which alert.
    pub fingerprint: Fingerprint,
    /// Number of the episode.
    pub episode: u32,
}

/// Most alerts of one notification.
pub const MAX_ITEMS: usize = 500;

/// The expression in the link that Prometheus gives every alert (`…/graph?g0.expr=…`).
pub fn expression(generator_url: &str) -> Option<String> {
    let url = reqwest::Url::parse(generator_url).ok()?;
    let (_, expression) = url.query_pairs().find(|(name, _)| name == "g0.expr")?;
    Some(expression.into_owned())
}

/// The links of a program's message, each with its name, which may be empty.
pub fn pushed_links(annotations: &BTreeMap<String, String>) -> impl Iterator<Item = (&str, &str)> {
    let lines = annotations.get("description").map_or("", String::as_str).lines();
    // An address has no blank.
    lines.map(|line| line.rsplit_once(": ").unwrap_or(("", line)))
}
