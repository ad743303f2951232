//! An ntfy topic: plain text with a priority that decides how phones ring, and up to three buttons.

use super::{
    caller::{Call, OpenSecrets},
    dialect::{Dialect, SendOptions, SendResult},
    http::{Reply, read_url},
    links::Link,
    markup::Markup,
    reply::classify_vendor,
    text::{Room, layout},
    text_format::{TextFormat, bytes, plain},
};
use crate::{
    alert::Severity,
    message::Message,
    outcome::{Class, Outcome},
    rate_limit::RateLimit,
};
use serde::Deserialize;
use serde_json::{Value, json};
use watchkeep_model::spec::channel::Ntfy;

/// After a burst of sixty the public server takes one in five seconds.
pub(super) const RATE_LIMIT: RateLimit =
    RateLimit { per_minute: 12, gap_ms: 0, alerts_at_once: ROOM.alerts };

/// Messages over 4,096 bytes become attachments.
const ROOM: Room = Room { all: 4_050, paragraph: 10, line: 2, link: 3, alerts: 35 };

/// The most buttons that a notification can have.
const MAX_BUTTONS: usize = 3;

const FORMAT: TextFormat = TextFormat { escape: plain, size: bytes };

/// A published message, or an error.
#[derive(Deserialize)]
struct ApiResponse {
    event: Option<String>,
    code: Option<u64>,
    #[serde(default)]
    error: String,
}

/// The error code for an exhausted daily quota.
const DAILY_QUOTA_REACHED: u64 = 42_908;

impl Dialect for Ntfy {
    fn service(&self) -> &'static str {
        "ntfy"
    }

    fn secrets(&self) -> Vec<&str> {
        self.token_secret.as_deref().into_iter().collect()
    }

    fn call(
        &self,
        message: &Message,
        options: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        let url = read_url(&self.url).map_err(|error| error.to_string())?;
        let mut content = layout(message, self.language, FORMAT, ROOM, options.short);
        let (priority, tag) = match content.severity() {
            None => (3, "white_check_mark"),
            Some(Severity::Info) => (2, "information_source"),
            Some(Severity::Warning) => (4, "warning"),
            Some(Severity::Critical) => (5, "rotating_light"),
        };
        let tap = content.first_link().map(str::to_owned);
        let buttons = content.take_buttons(MAX_BUTTONS, |_| true);
        let text = Markup::none(FORMAT).below_title(&content);
        let mut body = json!({"topic": self.topic, "title": content.title, "message": text,
            "priority": priority, "tags": [tag]});
        if let Some(link) = tap {
            body["click"] = link.into();
        }
        if !buttons.is_empty() {
            let view =
                |link: &Link| json!({"action": "view", "label": link.label, "url": link.url});
            body["actions"] = buttons.iter().map(view).collect::<Value>();
        }
        let mut call = Call::new(url, body);
        if let Some(name) = &self.token_secret {
            call.headers.push(("authorization", format!("Bearer {}", secrets.of(name))));
        }
        Ok(call)
    }

    fn classify(&self, reply: &Reply) -> Option<SendResult> {
        let ApiResponse { event, code, error } = serde_json::from_slice(&reply.body).ok()?;
        if reply.status.is_success() {
            let is_published = event.as_deref() == Some("message");
            return is_published.then(|| SendResult::accepted(Class::Delivered, "delivered"));
        }
        let code = code?;
        let classified = classify_vendor(reply);
        let wait_ms =
            if code == DAILY_QUOTA_REACHED { Some(3_600_000) } else { classified.wait_ms };
        let failure = classified.with_detail(format!("ntfy {code}: {error}"));
        Some(SendResult::Ended(Outcome { wait_ms, ..failure }))
    }
}

#[cfg(test)]
mod tests;
