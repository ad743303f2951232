//! A workflow of Microsoft Teams ("Post to a channel when a webhook request is received"), which is
//! sent an Adaptive Card. Its address is its only credential and is never taken apart.
//!
//! Texts of alerts go into text runs, which have no markup. Success means that the workflow has started, not that
//! it has posted, so cards stay well below the size at which it fails silently.

use super::{
    caller::{Call, OpenSecrets},
    dialect::{Dialect, SendOptions, SendResult},
    http::Reply,
    links::Link,
    markup::Markup,
    reply::{classify as classify_http, classify_vendor},
    text::{AlertText, MessageText, Room, layout},
    text_format::{TextFormat, json_bytes, plain},
};
use crate::{alert::Severity, message::Message, outcome::Class, rate_limit::RateLimit};
use serde_json::{Value, json};
use watchkeep_model::spec::channel::Teams;

/// Four a second are allowed.
pub(super) const RATE_LIMIT: RateLimit =
    RateLimit { per_minute: 120, gap_ms: 300, alerts_at_once: ROOM.alerts };

/// The limit is 28 KB, but some senders saw failures from 21 KB on.
const ROOM: Room = Room { all: 17_000, paragraph: 370, line: 4, link: 60, alerts: 80 };

/// The most actions that a card shows in a row.
const ACTIONS: usize = 6;

const FORMAT: TextFormat = TextFormat { escape: plain, size: json_bytes };

impl Dialect for Teams {
    fn service(&self) -> &'static str {
        "Teams"
    }

    fn secrets(&self) -> Vec<&str> {
        vec![self.address_secret.as_str()]
    }

    fn call(
        &self,
        message: &Message,
        options: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        let url = secrets.address(&self.address_secret)?;
        let mentioned: usize = self.mention.iter().map(|who| 4 * who.len() + 80).sum();
        let content =
            layout(message, self.language, FORMAT, ROOM.without(mentioned), options.short);
        let mention = options.mentions(&self.mention, message);
        let card = json!({
            "$schema": "http://adaptivecards.io/schemas/adaptive-card.json",
            "type": "AdaptiveCard",
            "version": "1.4",
            "body": blocks(&content, mention),
            "msteams": {"width": "Full", "entities": entities(mention)},
        });
        let body = json!({
            "type": "message",
            "attachments": [{
                "contentType": "application/vnd.microsoft.card.adaptive",
                "contentUrl": null,
                "content": card,
            }],
        });
        Ok(Call::new(url, body))
    }

    /// A workflow responds with 202. One with a custom response, or an old connector, responds with 200 and a
    /// text, which may still report a failure.
    fn classify(&self, reply: &Reply) -> Option<SendResult> {
        if !reply.status.is_success() {
            return Some(SendResult::Ended(classify_vendor(reply)));
        }
        let classified = classify_http(reply.status, &reply.headers, &reply.body);
        if classified.class == Class::Rejected {
            return Some(SendResult::unrecognized(classified.detail));
        }
        if !classified.class.is_success() {
            return Some(SendResult::Ended(classified));
        }
        let text = String::from_utf8_lossy(&reply.body);
        if !text.contains("delivery failed") {
            let reason =
                "the workflow has started; its run history shows whether the message was posted";
            return Some(SendResult::accepted(Class::Accepted, reason));
        }
        if text.contains("429") {
            return Some(SendResult::limited(60_000, "HTTP 429"));
        }
        Some(SendResult::unrecognized(format!("Teams: {text}")))
    }
}

fn entities(mention: &[String]) -> Vec<Value> {
    let entity = |who: &String| {
        json!({"type": "mention", "text": format!("<at>{who}</at>"),
            "mentioned": {"id": who, "name": who}})
    };
    mention.iter().map(entity).collect()
}

fn blocks(content: &MessageText, mention: &[String]) -> Vec<Value> {
    let colour = match content.severity() {
        None => "Good",
        Some(Severity::Info) => "Accent",
        Some(Severity::Warning) => "Warning",
        Some(Severity::Critical) => "Attention",
    };
    let headline = json!({"type": "TextRun", "text": content.headline, "weight": "Bolder",
        "size": "Medium", "color": colour});
    let mut blocks = vec![block(vec![headline])];
    blocks.extend(content.escalation.as_deref().map(text));
    if content.has_paragraphs {
        blocks.extend(content.alerts.iter().flat_map(alert_blocks));
    } else {
        let line = |alert: &AlertText| Markup::none(FORMAT).first_line(alert);
        blocks.push(text(&content.alerts.iter().map(line).collect::<Vec<_>>().join("\n")));
        blocks.extend(actions(&content.links));
    }
    if !content.notes.is_empty() {
        blocks.push(text(&content.notes.join("\n")));
    }
    if !mention.is_empty() {
        let names = mention.iter().map(|who| format!("<at>{who}</at>")).collect::<Vec<_>>();
        blocks.push(json!({"type": "TextBlock", "wrap": true, "text": names.join(" ")}));
    }
    blocks
}

fn block(runs: Vec<Value>) -> Value {
    json!({"type": "RichTextBlock", "inlines": runs})
}

fn text(text: &str) -> Value {
    block(vec![json!({"type": "TextRun", "text": text})])
}

fn alert_blocks(alert: &AlertText) -> Vec<Value> {
    let mut runs = vec![json!({"type": "TextRun", "text": alert.about})];
    if !alert.name.is_empty() {
        let name = format!("{} ", alert.name);
        runs.insert(0, json!({"type": "TextRun", "text": name, "weight": "Bolder"}));
    }
    let mut blocks = vec![block(runs)];
    if !alert.texts.is_empty() {
        blocks.push(text(&alert.texts.join("\n")));
    }
    blocks.extend(actions(&alert.links));
    blocks
}

fn actions(links: &[Link]) -> Option<Value> {
    let open =
        |link: &Link| json!({"type": "Action.OpenUrl", "title": link.label, "url": link.url});
    let actions: Vec<Value> = links.iter().take(ACTIONS).map(open).collect();
    (!actions.is_empty()).then(|| json!({"type": "ActionSet", "actions": actions}))
}

#[cfg(test)]
mod tests;
