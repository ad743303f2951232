//! An incoming webhook of Slack. Mattermost and Rocket.Chat take the same, so a message is made of what
//! all three draw: a line of text and attachments, in which Slack reads no markup unless asked to, but for
//! links. Only Slack itself gets buttons: Mattermost has others.
//!
//! A webhook answers in plain text, and nothing comes back by which a message could be changed later. A bot is told
//! what its message is called; a picture follows in the thread of that.

mod callback;
mod picture;
mod response;

pub(super) use callback::{answer, hear};

use super::{
    caller::{Call, OpenSecrets},
    dialect::{Dialect, SendOptions, SendResult},
    http::{Reply, below},
    links::{Link, LinkTarget},
    markup::Markup,
    script::{Script, begins_word, utf16},
    text::{AlertText, MessageText, Room, say},
};
use crate::{alert::Severity, message::Message, rate_limit::RateLimit};
use bytes::Bytes;
use reqwest::Url;
use serde_json::{Value, json};
use watchkeep_base::html;
use watchkeep_model::spec::channel::Slack;

/// One a second, in short bursts more.
pub(super) const RATE_LIMIT: RateLimit =
    RateLimit { per_minute: 50, gap_ms: 1_000, alerts_at_once: ROOM.alerts };

/// Well below the 13,000 characters at which Slack begins to refuse messages.
const ROOM: Room = Room { all: 11_000, apart: 10, line: 2, link: 6, alerts: 80 };

/// Longest address of a button.
const BUTTON: usize = 3_000;
/// An attachment has no more buttons.
const BUTTONS: usize = 5;

const SCRIPT: Script = Script { put, size: utf16 };

const MARKUP: Markup = Markup {
    script: SCRIPT,
    strong: str::to_owned,
    quote: "",
    link: |label, url| format!("<{}|{label}>", html::escape_text(url)),
    between: " · ",
};

/// Three characters stand for themselves in no text of Slack's. An `@` at the beginning of a word would
/// mention somebody in Mattermost: what cannot be seen keeps it from its name.
fn put(c: char, next: Option<char>, into: &mut String) {
    match c {
        '@' if begins_word(into, next) => into.push_str("@\u{2060}"),
        other => html::push_text(other, into),
    }
}

impl Dialect for Slack {
    fn service(&self) -> &'static str {
        "Slack"
    }

    fn secrets(&self) -> Vec<&str> {
        vec![self.token_secret.as_ref().unwrap_or(&self.address_secret).as_str()]
    }

    fn call(
        &self,
        message: &Message,
        manner: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        if self.token_secret.is_some() {
            return by_bot(self, "chat.postMessage", message, manner, secrets);
        }
        let url = secrets.address(&self.address_secret)?;
        let body = write(self, message, manner, is_slack(&url));
        Ok(Call::new(url, body))
    }

    fn message_id(&self, reply: &Reply) -> Option<String> {
        let answer: Value = serde_json::from_slice(&reply.body).ok()?;
        Some(format!("{}/{}", answer["channel"].as_str()?, answer["ts"].as_str()?))
    }

    fn change(
        &self,
        named: &str,
        message: &Message,
        manner: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        let mut call = by_bot(self, "chat.update", message, manner, secrets)?;
        let (chat, at) = named.split_once('/').ok_or("the message has no name in Slack")?;
        (call.body["channel"], call.body["ts"]) = (chat.into(), at.into());
        Ok(call)
    }

    fn add_picture(
        &self,
        picture: &Bytes,
        named: &str,
        so_far: &[Reply],
        secrets: &OpenSecrets,
    ) -> Option<Call> {
        picture::next(self, picture, named, so_far, secrets)
    }

    fn classify(&self, reply: &Reply) -> Option<SendResult> {
        response::classify(reply)
    }
}

/// A call of Slack's own interface.
fn by_bot(
    slack: &Slack,
    method: &str,
    message: &Message,
    manner: &SendOptions,
    secrets: &OpenSecrets,
) -> Result<Call, String> {
    let token = slack.token_secret.as_deref().unwrap_or_default();
    let headers = vec![("authorization", format!("Bearer {}", secrets.of(token)))];
    let mut body = write(slack, message, manner, true);
    body["channel"] = slack.chat.as_str().into();
    Ok(Call { headers, ..Call::new(below(&slack.url, &["api", method])?, body) })
}

/// What is said; only Slack itself `has_buttons`.
fn write(slack: &Slack, message: &Message, manner: &SendOptions, has_buttons: bool) -> Value {
    let said = say(message, slack.language, SCRIPT, ROOM, manner.short);
    let mention = manner.mentions(&slack.mention, message);
    let mention: String = mention.iter().map(|who| mentioned(who)).collect();
    let presses = slack.callback_secret.is_some();
    let draw: Draw = if presses || has_buttons { with_buttons } else { with_links };
    let escalation = said.escalation.as_ref().map(|text| format!("\n{text}")).unwrap_or_default();
    json!({
        "text": format!("{mention}{}{escalation}", SCRIPT.whole(&said.title)),
        "unfurl_links": false,
        "unfurl_media": false,
        "attachments": attachments(&said, draw, presses),
    })
}

/// `<@U012> `
fn mentioned(who: &str) -> String {
    match who {
        "here" | "channel" | "everyone" => format!("<!{who}> "),
        group if group.starts_with('S') => format!("<!subteam^{group}> "),
        member => format!("<@{member}> "),
    }
}

/// Rather than a server of one's own that takes the same.
fn is_slack(url: &Url) -> bool {
    matches!(url.host_str(), Some("hooks.slack.com" | "hooks.slack-gov.com"))
}

/// Adds links to an attachment.
type Draw = fn(&mut Value, &[Link]);

fn with_buttons(attachment: &mut Value, links: &[Link]) {
    let (buttons, rest): (Vec<&Link>, Vec<&Link>) =
        links.iter().partition(|link| link.url.len() <= BUTTON);
    let button = |link: &&Link| {
        let style = if link.leads == LinkTarget::Acknowledge { "primary" } else { "default" };
        json!({"type": "button", "text": link.label, "url": link.url, "style": style})
    };
    if !buttons.is_empty() {
        attachment["actions"] = buttons.iter().take(BUTTONS).map(button).collect();
    }
    let rest: Vec<Link> = buttons.into_iter().skip(BUTTONS).chain(rest).cloned().collect();
    with_links(attachment, &rest);
}

fn with_links(attachment: &mut Value, links: &[Link]) {
    if let Some(links) = MARKUP.links(links) {
        let text = attachment["text"].as_str().unwrap_or_default();
        attachment["text"] = format!("{text}\n{links}").trim_start().into();
    }
}

/// With buttons that take an alert there where it `presses`.
fn attachments(said: &AlertText, draw: Draw, presses: bool) -> Vec<Value> {
    let mut attachments: Vec<Value> = if said.apart {
        said.alerts.iter().flat_map(|alert| apart(alert, draw, presses)).collect()
    } else {
        let lines: Vec<String> = said.alerts.iter().map(|it| MARKUP.first_line(it)).collect();
        let mut list = attachment(said.severity(), "", &lines);
        list["fallback"] = said.headline.as_str().into();
        draw(&mut list, &said.links);
        vec![list]
    };
    if !said.notes.is_empty() {
        attachments.push(attachment(said.severity(), "", &said.notes));
    }
    attachments
}

fn apart(alert: &MessageText, draw: Draw, presses: bool) -> Vec<Value> {
    let lines: Vec<String> = [&alert.about].into_iter().chain(&alert.texts).cloned().collect();
    let mut attachment = attachment(alert.severity, &alert.name, &lines);
    let is_pressed = |link: &&Link| presses && link.ticket().is_some();
    let (pressed, links): (Vec<&Link>, Vec<&Link>) = alert.links.iter().partition(is_pressed);
    draw(&mut attachment, &links.into_iter().cloned().collect::<Vec<_>>());
    let press = |link: &Link| Some(callback::button(&link.label, link.ticket()?));
    [attachment].into_iter().chain(pressed.into_iter().filter_map(press)).collect()
}

fn attachment(severity: Option<Severity>, title: &str, lines: &[String]) -> Value {
    let colour = match severity {
        None => "#2b8a3e",
        Some(Severity::Info) => "#1c7ed6",
        Some(Severity::Warning) => "#e67700",
        Some(Severity::Critical) => "#c92a2a",
    };
    let text = lines.join("\n");
    let fallback = if title.is_empty() { text.as_str() } else { title };
    // No field has markup but for links.
    json!({"color": colour, "title": title, "text": text, "fallback": fallback, "mrkdwn_in": []})
}

#[cfg(test)]
mod tests;
