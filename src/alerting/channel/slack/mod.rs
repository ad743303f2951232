//! Slack, through an incoming webhook or a bot. Mattermost and Rocket.Chat accept the same webhook, so a message uses
//! only what all three show: a line of text and attachments, in which Slack reads no markup but links unless asked
//! to. Only Slack itself gets buttons, since Mattermost's are different.
//!
//! A webhook responds in plain text and returns no ID, so its messages cannot be edited. A bot gets the ID of its
//! message, and sends the picture into that message's thread.

mod callback;
mod picture;
mod response;

pub(super) use callback::{callback_response, parse_callback};

use super::{
    caller::{Call, OpenSecrets},
    dialect::{Dialect, SendOptions, SendResult},
    http::{Reply, join_url},
    links::{Link, LinkTarget},
    markup::Markup,
    text::{AlertText, MessageText, Room, layout},
    text_format::{TextFormat, begins_word, utf16},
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
const ROOM: Room = Room { all: 11_000, paragraph: 10, line: 2, link: 6, alerts: 80 };

/// Longest URL of a button.
const MAX_BUTTON_URL: usize = 3_000;
/// The most buttons that an attachment can have.
const MAX_BUTTONS: usize = 5;

const FORMAT: TextFormat = TextFormat { escape, size: utf16 };

const MARKUP: Markup = Markup {
    text_format: FORMAT,
    strong: str::to_owned,
    quote: "",
    link: |label, url| format!("<{}|{label}>", html::escape_text(url)),
    link_separator: " · ",
};

/// Escapes `&`, `<` and `>`. An `@` at the start of a word would mention a user in Mattermost, so an invisible
/// word joiner separates it from the name.
fn escape(c: char, next: Option<char>, into: &mut String) {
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
        options: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        if self.token_secret.is_some() {
            return bot_call(self, "chat.postMessage", message, options, secrets);
        }
        let url = secrets.address(&self.address_secret)?;
        let mut body = render(self, message, options, is_slack(&url));
        if let Some(channel) = &self.channel {
            body["channel"] = channel.as_str().into();
        }
        Ok(Call::new(url, body))
    }

    fn message_id(&self, reply: &Reply) -> Option<String> {
        let response: Value = serde_json::from_slice(&reply.body).ok()?;
        Some(format!("{}/{}", response["channel"].as_str()?, response["ts"].as_str()?))
    }

    fn change(
        &self,
        message_id: &str,
        message: &Message,
        options: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        let mut call = bot_call(self, "chat.update", message, options, secrets)?;
        let (chat, at) = message_id.split_once('/').ok_or("the message has no name in Slack")?;
        (call.body["channel"], call.body["ts"]) = (chat.into(), at.into());
        Ok(call)
    }

    fn add_picture(
        &self,
        picture: &Bytes,
        message_id: &str,
        replies: &[Reply],
        secrets: &OpenSecrets,
    ) -> Option<Call> {
        picture::next(self, picture, message_id, replies, secrets)
    }

    fn classify(&self, reply: &Reply) -> Option<SendResult> {
        response::classify(reply)
    }
}

/// A request to Slack's Web API.
fn bot_call(
    slack: &Slack,
    method: &str,
    message: &Message,
    options: &SendOptions,
    secrets: &OpenSecrets,
) -> Result<Call, String> {
    let token = slack.token_secret.as_deref().unwrap_or_default();
    let headers = vec![("authorization", format!("Bearer {}", secrets.of(token)))];
    let mut body = render(slack, message, options, true);
    body["channel"] = slack.chat.as_str().into();
    Ok(Call { headers, ..Call::new(join_url(&slack.url, &["api", method])?, body) })
}

/// The body of a message. Only Slack itself `has_buttons`.
fn render(slack: &Slack, message: &Message, options: &SendOptions, has_buttons: bool) -> Value {
    let content = layout(message, slack.language, FORMAT, ROOM, options.short);
    let mention = options.mentions(&slack.mention, message);
    let mention: String = mention.iter().map(|who| mentioned(who)).collect();
    let interactive = slack.callback_secret.is_some();
    let draw: Draw = if interactive || has_buttons { with_buttons } else { with_links };
    let escalation =
        content.escalation.as_ref().map(|text| format!("\n{text}")).unwrap_or_default();
    json!({
        "text": format!("{mention}{}{escalation}", FORMAT.whole(&content.title)),
        "unfurl_links": false,
        "unfurl_media": false,
        "attachments": attachments(&content, draw, interactive),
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

/// Whether it is Slack itself rather than a compatible server.
fn is_slack(url: &Url) -> bool {
    matches!(url.host_str(), Some("hooks.slack.com" | "hooks.slack-gov.com"))
}

/// Adds links to an attachment.
type Draw = fn(&mut Value, &[Link]);

fn with_buttons(attachment: &mut Value, links: &[Link]) {
    let (buttons, rest): (Vec<&Link>, Vec<&Link>) =
        links.iter().partition(|link| link.url.len() <= MAX_BUTTON_URL);
    let button = |link: &&Link| {
        let style = if link.target == LinkTarget::Acknowledge { "primary" } else { "default" };
        json!({"type": "button", "text": link.label, "url": link.url, "style": style})
    };
    if !buttons.is_empty() {
        attachment["actions"] = buttons.iter().take(MAX_BUTTONS).map(button).collect();
    }
    let rest: Vec<Link> = buttons.into_iter().skip(MAX_BUTTONS).chain(rest).cloned().collect();
    with_links(attachment, &rest);
}

fn with_links(attachment: &mut Value, links: &[Link]) {
    if let Some(links) = MARKUP.links(links) {
        let text = attachment["text"].as_str().unwrap_or_default();
        attachment["text"] = format!("{text}\n{links}").trim_start().into();
    }
}

/// If `interactive`, the acknowledge button sends a callback instead of opening a page.
fn attachments(content: &MessageText, draw: Draw, interactive: bool) -> Vec<Value> {
    let mut attachments: Vec<Value> = if content.has_paragraphs {
        content
            .alerts
            .iter()
            .flat_map(|alert| alert_attachments(alert, draw, interactive))
            .collect()
    } else {
        let lines: Vec<String> = content.alerts.iter().map(|it| MARKUP.first_line(it)).collect();
        let mut list = attachment(content.severity(), "", &lines);
        list["fallback"] = content.headline.as_str().into();
        draw(&mut list, &content.links);
        vec![list]
    };
    if !content.notes.is_empty() {
        attachments.push(attachment(content.severity(), "", &content.notes));
    }
    attachments
}

fn alert_attachments(alert: &AlertText, draw: Draw, interactive: bool) -> Vec<Value> {
    let lines: Vec<String> = [&alert.about].into_iter().chain(&alert.texts).cloned().collect();
    let mut attachment = attachment(alert.severity, &alert.name, &lines);
    let is_pressed = |link: &&Link| interactive && link.ticket().is_some();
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
    // Markup is off in all fields; links work regardless.
    json!({"color": colour, "title": title, "text": text, "fallback": fallback, "mrkdwn_in": []})
}

#[cfg(test)]
mod tests;
