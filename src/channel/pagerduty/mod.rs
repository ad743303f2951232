//! A service of PagerDuty, by its Events API v2: one event an alert, so each has a delivery of its own.
//! What fires opens an incident under a key of the episode, what is over ends it; said twice it changes
//! nothing. Since a delivery says what holds when it is sent, a late one opens nothing anew.

mod callback;

pub(super) use callback::hear;

use super::{
    caller::{Call, OpenSecrets},
    dialect::{Dialect, SendOptions, SendResult},
    headline::{Headline, summary},
    http::{Reply, read_url},
    links::{self, Link, LinkTarget},
    reply::classify_vendor,
    script::{Script, plain, utf16},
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

/// 120 events a minute are taken for a key.
pub(super) const RATE_LIMIT: RateLimit =
    RateLimit { per_minute: 110, gap_ms: 0, alerts_at_once: 1 };

/// Longer summaries were refused.
const SUMMARY: usize = 1_000;
/// Of one detail; the whole event may have 512 KB.
const DETAIL: usize = 2_000;
/// Most details.
const DETAILS: usize = 60;

const SCRIPT: Script = Script { put: plain, size: utf16 };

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
        manner: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        let mut url = read_url(&self.url).map_err(|error| error.to_string())?;
        if let Ok(mut way) = url.path_segments_mut() {
            way.pop_if_empty().push("v2").push("enqueue");
        }
        let [alert] = message.data.alerts.as_slice() else {
            return Err("PagerDuty accepts one alert at a time".to_owned());
        };
        let cluster = SCRIPT.cut(&message.data.cluster, 100);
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
            body["client"] = (&*manner.product).into();
            let mut title = Headline::of(&message.data, Language::En, true).text;
            if let Some(text) = summary(alert).filter(|_| alert.ours.is_message) {
                title = format!("{title}: {text}");
            }
            body["payload"] = payload(alert, &title, &cluster, manner.short);
            let links = links::of(alert, Language::En);
            if let Some(page) = links.iter().find(|link| link.leads == LinkTarget::Page) {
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
            alert.ours.is_message && Severity::of(&alert.labels) == Severity::Info
        };
        if !message.data.test && !message.data.alerts.iter().all(is_notice) {
            return Ok(None);
        }
        let mut resolved = message.clone();
        resolved.data.alerts.iter_mut().for_each(|alert| alert.status = Status::Resolved);
        self.call(&resolved, &SendOptions::default(), secrets).map(Some)
    }

    /// An incident can be acknowledged, and nothing else be said of it.
    fn reason_to_skip(&self, message: &Message) -> Option<&'static str> {
        let is_taken = |alert: &AlertView| {
            alert.status == Status::Firing && alert.ours.acknowledged_by.is_some()
        };
        let is_news = message.data.alerts.iter().all(is_taken);
        (message.data.changes.is_some() && !is_news).then_some("the incident stays as it is")
    }

    fn message_id(&self, reply: &Reply) -> Option<String> {
        let answer: Value = serde_json::from_slice(&reply.body).ok()?;
        answer["dedup_key"].as_str().map(str::to_owned)
    }

    /// The key of the incident is that of the alert.
    fn change(
        &self,
        _named: &str,
        message: &Message,
        manner: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        self.call(message, manner, secrets)
    }

    fn classify(&self, reply: &Reply) -> Option<SendResult> {
        let ApiResponse { status, message, errors } = serde_json::from_slice(&reply.body).ok()?;
        if reply.status.is_success() {
            let is_taken = status == "success";
            return is_taken.then(|| SendResult::taken(Class::Accepted, "the event was accepted"));
        }
        let judged = classify_vendor(reply);
        let words = errors.join(", ");
        let told = judged.in_words(format!("PagerDuty: {message} {words}"));
        Some(if status == "invalid event" {
            SendResult::TooLong(Outcome { class: Class::Rejected, ..told })
        } else {
            SendResult::Ended(told)
        })
    }
}

fn payload(alert: &AlertView, title: &str, cluster: &str, short: bool) -> Value {
    let severity = match Severity::of(&alert.labels) {
        Severity::Critical => "critical",
        Severity::Warning => "warning",
        Severity::Info => "info",
    };

    let source = alert.labels.get("instance").map_or(cluster, String::as_str);
    let mut payload = json!({
        "summary": SCRIPT.cut(title, SUMMARY),
        "source": SCRIPT.cut(source, 255),
        "severity": severity,
        "timestamp": alert.starts_at,
    });
    if !short {
        let details = alert.labels.iter().chain(&alert.annotations).take(DETAILS);
        let details = details.map(|(name, text)| (name.clone(), SCRIPT.cut(text, DETAIL).into()));
        payload["custom_details"] = Value::Object(details.collect());
    }
    payload
}

#[cfg(test)]
mod tests;
