//! The content of a notification at the time of the attempt that sends it.

use super::alert::{Fingerprint, Severity, Status};
use bytes::Bytes;
use jiff::tz::TimeZone;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use watchkeep_model::{UnixMs, firing::EndReason, label::Labels};

/// The JSON body of the generic webhook, in the shape Standard Webhooks suggests.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct Message {
    /// `alert.firing`, `alert.resolved`, `alert.test`, or `message` if it contains no alert.
    #[serde(rename = "type")]
    pub kind: &'static str,
    /// When the alerts came in.
    pub timestamp: UnixMs,
    pub data: Notification,
}

/// Part of [`Message`].
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct Notification {
    /// The same on every attempt, as in the header `webhook-id`.
    pub id: String,
    /// Name of the cluster.
    pub cluster: String,
    /// Name of the receiver.
    pub receiver: String,
    /// Name of the channel.
    pub channel: String,
    /// `firing` if any alert fires, else `resolved`.
    pub status: Status,
    /// Why it is sent: new, a repeat, or resolved. `firing` with status `resolved` means that the alert ended
    /// before it could be delivered.
    pub about: NotificationKind,
    /// Labels of Alertmanager's group.
    pub group_labels: Labels,
    /// Sent by a node that had no quorum.
    pub local: bool,
    /// Further notifications merged into this one.
    pub merged: u32,
    /// The number of alerts that did not fit.
    pub omitted: u64,
    /// Alerts that Alertmanager had left out.
    pub truncated_alerts: u64,
    /// Firing ones first.
    pub alerts: Vec<AlertView>,
    /// A test of the channel, with a made-up alert.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub test: bool,
    /// The number of earlier attempts.
    #[serde(skip)]
    pub tries: u32,
    /// The recipient, for channels that have several.
    #[serde(skip)]
    pub to: String,
    /// The service's ID of an earlier message that this one replaces.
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

/// One alert of a notification, with Alertmanager's field names.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct AlertView {
    /// Sixteen hex digits.
    pub fingerprint: String,
    /// Which firing of this alert it is, counted from 1.
    pub episode: u32,
    /// As of this attempt.
    pub status: Status,
    pub labels: Labels,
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
    /// What was unusual in the input.
    pub flags: Vec<String>,
    #[serde(flatten)]
    pub extras: AlertExtras,
}

/// What we add to Alertmanager's fields: links, acknowledgement and display options.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize)]
pub struct AlertExtras {
    /// The monitor that it is about.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub monitor: Option<AlertMonitor>,
    /// Its condition with the threshold that applies: `Disk more than 70% full`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub check: Option<String>,
    /// What its machine has found: `/data/app.log grew by 16 GiB in 42 hours.` The summary ends with it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub finding: Option<String>,
    /// Why it ended; `None` while it fires.
    #[serde(rename = "endReason", skip_serializing_if = "Option::is_none")]
    pub end_reason: Option<EndReason>,
    /// It is still open only because its source has no data.
    #[serde(rename = "noData", skip_serializing_if = "std::ops::Not::not")]
    pub no_data: bool,
    /// Its page in the portal.
    #[serde(rename = "pageURL", skip_serializing_if = "Option::is_none")]
    pub page_url: Option<String>,
    /// A page that acknowledges it without signing in; only while it fires unacknowledged.
    #[serde(rename = "acknowledgeURL", skip_serializing_if = "Option::is_none")]
    pub acknowledge_url: Option<String>,
    /// The display name of the user who acknowledged it.
    #[serde(rename = "acknowledgedBy", skip_serializing_if = "Option::is_none")]
    pub acknowledged_by: Option<String>,
    /// The latest comment on this firing, with its author, for people.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub comment: Option<String>,
    /// It is not an alert but a message that a program has pushed.
    #[serde(rename = "message", skip_serializing_if = "std::ops::Not::not")]
    pub is_message: bool,
    /// The graph of its expression, as PNG; at most one alert of a message has one.
    #[serde(skip)]
    pub picture: Option<Bytes>,
    /// The time zone of the recipients, if known.
    #[serde(skip)]
    pub time_zone: Option<TimeZone>,
    /// The output of the receiver's template.
    #[serde(skip)]
    pub text: Option<String>,
    /// Its first failed check, if that was before it fired.
    #[serde(skip)]
    pub failing_since: Option<UnixMs>,
    /// Its summary is a pack's or Watchkeep's own sentence, which says more than the rule's name.
    #[serde(skip)]
    pub has_stock_summary: bool,
    /// Its pack's words for the rule: `Website is down`.
    #[serde(skip)]
    pub condition: Option<String>,
    /// A rule of this cluster raised it, so its page has its graph.
    #[serde(skip)]
    pub is_own: bool,
}

/// Part of [`AlertExtras`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct AlertMonitor {
    pub id: String,
    /// Its display name.
    pub title: String,
}

impl AlertView {
    /// When the problem began, for people.
    #[must_use]
    pub fn since(&self) -> UnixMs {
        self.extras.failing_since.unwrap_or(self.starts_at)
    }

    /// Whether it reports what a person did about an alert. A program's message has a sender.
    pub(crate) fn is_update(&self) -> bool {
        self.extras.is_message
            && !self.labels.contains_key("sender")
            && Severity::of(&self.labels) == Severity::Info
    }

    /// Why it ended, unless it recovered.
    #[must_use]
    pub fn ended_without_recovery(&self) -> Option<EndReason> {
        self.extras.end_reason.filter(|reason| *reason != EndReason::Recovered)
    }
}

impl Message {
    /// The picture of the message, if any.
    #[must_use]
    pub fn picture(&self) -> Option<&Bytes> {
        self.data.alerts.iter().find_map(|alert| alert.extras.picture.as_ref())
    }

    /// Shows its times in this zone.
    #[must_use]
    pub fn in_time_zone(mut self, time_zone: &TimeZone) -> Self {
        self.data
            .alerts
            .iter_mut()
            .for_each(|alert| alert.extras.time_zone = Some(time_zone.clone()));
        self
    }

    #[must_use]
    pub fn without_picture(mut self) -> Self {
        self.data.alerts.iter_mut().for_each(|alert| alert.extras.picture = None);
        self
    }
}

/// What a notification is about.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum NotificationKind {
    /// Alerts started firing.
    Firing,
    /// They are still firing.
    Repeat,
    /// They have ended.
    Resolved,
}

/// One episode of one fingerprint.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Item {
    pub fingerprint: Fingerprint,
    /// Number of the episode.
    pub episode: u32,
}

/// The annotation that says what to look at. It is shown for a single alert.
pub const FIRST_STEP: &str = "first_step";
/// The annotation with a command for that. It is shown whole, or not at all.
pub const FIRST_COMMAND: &str = "first_command";

/// Most alerts of one notification.
pub const MAX_ITEMS: usize = 500;

/// The expression in the link that Prometheus gives every alert (`…/graph?g0.expr=…`).
pub fn expression(generator_url: &str) -> Option<String> {
    let url = reqwest::Url::parse(generator_url).ok()?;
    let (_, expression) = url.query_pairs().find(|(name, _)| name == "g0.expr")?;
    Some(expression.into_owned())
}

/// The links of a pushed message, each with its name, which may be empty.
pub fn pushed_links(annotations: &BTreeMap<String, String>) -> impl Iterator<Item = (&str, &str)> {
    let lines = annotations.get("description").map_or("", String::as_str).lines();
    // A URL has no space, so the last `: ` ends the name.
    lines.map(|line| line.rsplit_once(": ").unwrap_or(("", line)))
}

/// The annotation `summary`, or else `message`, which many published rules have instead. Never empty.
#[must_use]
pub fn summary(annotations: &BTreeMap<String, String>) -> Option<&str> {
    let texts = ["summary", "message"].into_iter().filter_map(|name| annotations.get(name));
    texts.map(|text| text.trim()).find(|text| !text.is_empty())
}
