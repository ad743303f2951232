//! PagerDuty's Events API v2. An event covers one alert, so each alert has its own delivery. A firing alert opens
//! an incident keyed by its episode, and a resolved one closes it; duplicates change nothing. A delivery reports the
//! state at the time of sending, so a late one does not reopen an incident.

mod callback;

pub(super) use callback::parse_callback;

use super::{
    caller::{Call, OpenSecrets},
    dialect::{Dialect, SendOptions, SendResult},
    headline::{Headline, summary},
    http::{Reply, read_url},
    links::{self, Link, LinkTarget},
    reply::classify_vendor,
    text_format::{TextFormat, plain, utf16},
};
use crate::{
    alert::{Severity, Status},
    message::{AlertView, Message},
    outcome::{Class, Outcome},
    rate_limit::RateLimit,
};
use serde::Deserialize;
use serde_json::{Value, json};
use watchkeep_model::{language::Language, spec::channel::Pagerduty};

/// PagerDuty allows 120 events a minute per key.
pub(super) const RATE_LIMIT: RateLimit =
    RateLimit { per_minute: 110, gap_ms: 0, alerts_at_once: 1 };

/// Longer summaries were refused.
const MAX_SUMMARY: usize = 1_000;
/// Longest detail; the whole event may have 512 KB.
const MAX_DETAIL: usize = 2_000;
const MAX_DETAILS: usize = 60;

const FORMAT: TextFormat = TextFormat { escape: plain, size: utf16 };

#[derive(Deserialize)]
struct ApiResponse {
    status: String,
    #[serde(default)]
    message: String,
    #[serde(default)]
    errors: Vec<String>,
}

impl Dialect for Pagerduty {
    fn service(&self) -> &'static str {
        "PagerDuty"
    }

    fn secrets(&self) -> Vec<&str> {
        vec![self.token_secret.as_str()]
    }

    fn call(
        &self,
        message: &Message,
        options: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        let mut url = read_url(&self.url).map_err(|error| error.to_string())?;
        if let Ok(mut path) = url.path_segments_mut() {
            path.pop_if_empty().push("v2").push("enqueue");
        }
        let [alert] = message.data.alerts.as_slice() else {
            return Err("PagerDuty accepts one alert at a time".to_owned());
        };
        let cluster = FORMAT.cut(&message.data.cluster, 100);
        let action = match alert.status {
            Status::Firing if message.data.changes.is_some() => "acknowledge",
            Status::Firing => "trigger",
            Status::Resolved => "resolve",
        };
        let mut body = json!({
            "routing_key": secrets.of(&self.token_secret),
            "event_action": action,
            "dedup_key": format!("watchkeep/{cluster}/{}/{}", alert.fingerprint, alert.episode),
        });
        if action == "trigger" {
            body["client"] = (&*options.product).into();
            let mut title = Headline::of(&message.data, Language::En, true).text;
            let pushed = summary(alert).filter(|_| alert.extras.is_message);
            if let Some(text) = pushed.or(alert.extras.finding.as_deref()) {
                title = format!("{title}: {text}");
            }
            body["payload"] = payload(alert, &title, &cluster, options.short);
            body["payload"]["severity"] = severity(self, alert).into();
            let links = links::of(alert, Language::En);
            if let Some(page) = links.iter().find(|link| link.target == LinkTarget::Page) {
                body["client_url"] = page.url.as_str().into();
            }
            let link = |link: &Link| json!({"href": link.url, "text": link.label});
            body["links"] = links.iter().map(link).collect::<Value>();
        }
        Ok(Call::new(url, body))
    }

    /// A test or a mere notice has no end that would resolve its incident later.
    fn follow_up(&self, message: &Message, secrets: &OpenSecrets) -> Result<Option<Call>, String> {
        let is_notice = |alert: &AlertView| {
            alert.extras.is_message && Severity::of(&alert.labels) == Severity::Info
        };
        if !message.data.test && !message.data.alerts.iter().all(is_notice) {
            return Ok(None);
        }
        let mut resolved = message.clone();
        resolved.data.alerts.iter_mut().for_each(|alert| alert.status = Status::Resolved);
        self.call(&resolved, &SendOptions::default(), secrets).map(Some)
    }

    /// The only update that an incident supports is an acknowledgement.
    fn reason_to_skip(&self, message: &Message) -> Option<&'static str> {
        let is_acknowledged = |alert: &AlertView| {
            alert.status == Status::Firing && alert.extras.acknowledged_by.is_some()
        };
        let is_news = message.data.alerts.iter().all(is_acknowledged);
        (message.data.changes.is_some() && !is_news).then_some("the incident stays as it is")
    }

    fn message_id(&self, reply: &Reply) -> Option<String> {
        let response: Value = serde_json::from_slice(&reply.body).ok()?;
        response["dedup_key"].as_str().map(str::to_owned)
    }

    /// The incident's key derives from the alert, so no message ID is needed.
    fn change(
        &self,
        _message_id: &str,
        message: &Message,
        options: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        self.call(message, options, secrets)
    }

    fn classify(&self, reply: &Reply) -> Option<SendResult> {
        let ApiResponse { status, message, errors } = serde_json::from_slice(&reply.body).ok()?;
        if reply.status.is_success() {
            let is_accepted = status == "success";
            return is_accepted
                .then(|| SendResult::accepted(Class::Accepted, "the event was accepted"));
        }
        let classified = classify_vendor(reply);
        let error_list = errors.join(", ");
        let failure = classified.with_detail(format!("PagerDuty: {message} {error_list}"));
        Some(if status == "invalid event" {
            SendResult::TooLong(Outcome { class: Class::Rejected, ..failure })
        } else {
            SendResult::Ended(failure)
        })
    }
}

fn severity<'a>(service: &'a Pagerduty, alert: &AlertView) -> &'a str {
    let label = service.severity_label.as_ref().and_then(|name| alert.labels.get(name));
    let of_label = label.and_then(|value| {
        Pagerduty::SEVERITIES.into_iter().find(|it| it.eq_ignore_ascii_case(value))
    });
    of_label.or(service.severity.as_deref()).unwrap_or_else(|| match Severity::of(&alert.labels) {
        Severity::Critical => "critical",
        Severity::Warning => "warning",
        Severity::Info => "info",
    })
}

fn payload(alert: &AlertView, title: &str, cluster: &str, short: bool) -> Value {
    let source = alert.labels.get("instance").map_or(cluster, String::as_str);
    let mut payload = json!({
        "summary": FORMAT.cut(title, MAX_SUMMARY),
        "source": FORMAT.cut(source, 255),
        "timestamp": alert.starts_at,
    });
    if !short {
        let details = alert.labels.iter().chain(&alert.annotations).take(MAX_DETAILS);
        let details =
            details.map(|(name, text)| (name.clone(), FORMAT.cut(text, MAX_DETAIL).into()));
        payload["custom_details"] = Value::Object(details.collect());
    }
    payload
}

#[cfg(test)]
mod tests;
