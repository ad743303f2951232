//! A topic of ntfy: plain text with a priority that phones ring by, and up to three buttons.

use super::{
    caller::{Call, OpenSecrets},
    dialect::{Dialect, SendOptions, SendResult},
    http::{Reply, read_url},
    links::Link,
    markup::Markup,
    reply::classify_vendor,
    script::{Script, bytes, plain},
    text::{Room, say},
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

/// Of 4,096 bytes: longer messages become a file.
const ROOM: Room = Room { all: 4_050, apart: 10, line: 2, link: 3, alerts: 35 };

/// A notification has no more buttons.
const BUTTONS: usize = 3;

const SCRIPT: Script = Script { put: plain, size: bytes };

/// Of the topic, for everything that is no message.
#[derive(Deserialize)]
struct ApiResponse {
    event: Option<String>,
    code: Option<u64>,
    #[serde(default)]
    error: String,
}

/// What is used up for today.
const DAILY: u64 = 42_908;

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
        manner: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        let url = read_url(&self.url).map_err(|error| error.to_string())?;
        let mut said = say(message, self.language, SCRIPT, ROOM, manner.short);
        let (priority, tag) = match said.severity() {
            None => (3, "white_check_mark"),
            Some(Severity::Info) => (2, "information_source"),
            Some(Severity::Warning) => (4, "warning"),
            Some(Severity::Critical) => (5, "rotating_light"),
        };
        let tap = said.first_link().map(str::to_owned);
        let buttons = said.take_buttons(BUTTONS, |_| true);
        let text = Markup::none(SCRIPT).below_title(&said);
        let mut body = json!({"topic": self.topic, "title": said.title, "message": text,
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
            let is_there = event.as_deref() == Some("message");
            return is_there.then(|| SendResult::taken(Class::Delivered, "delivered"));
        }
        let code = code?;
        let judged = classify_vendor(reply);
        let wait_ms = if code == DAILY { Some(3_600_000) } else { judged.wait_ms };
        let told = judged.in_words(format!("ntfy {code}: {error}"));
        Some(SendResult::Ended(Outcome { wait_ms, ..told }))
    }
}

#[cfg(test)]
mod tests;
