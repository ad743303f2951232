//! A Discord webhook, with one embed per message. We set `wait=true`, since Discord otherwise reports no failures.
//!
//! Texts of alerts cannot mention anyone: each message lists the mentions that are allowed.

mod response;

use super::{
    caller::{Call, OpenSecrets},
    dialect::{Dialect, SendOptions, SendResult},
    form_data::FILE,
    http::Reply,
    links::Link,
    markup::Markup,
    text::{Room, layout},
    text_format::{TextFormat, utf16},
};
use crate::{alert::Severity, message::Message, rate_limit::RateLimit};
use reqwest::Method;
use serde_json::{Value, json};
use watchkeep_model::spec::channel::Discord;

/// Discord states its limits in each response. This stays below the usual ones: thirty a minute, and five in two
/// seconds.
pub(super) const RATE_LIMIT: RateLimit =
    RateLimit { per_minute: 28, gap_ms: 500, alerts_at_once: ROOM.alerts };

/// A description may have 4,096 characters. The headline is a separate field.
const ROOM: Room = Room { all: 4_050, paragraph: 14, line: 6, link: 8, alerts: 35 };

/// Longest URL of a button.
const MAX_BUTTON_URL: usize = 512;
/// The most buttons in a row, and also the most rows.
const ROW: usize = 5;

const MARKUP: Markup = Markup {
    strong: |text| format!("**{text}**"),
    link: |label, url| format!("[{label}]({url})"),
    link_separator: " · ",
    ..Markup::none(TextFormat { escape, size: utf16 })
};

/// Escapes Discord's Markdown, including mentions and timestamps.
fn escape(c: char, _: Option<char>, into: &mut String) {
    if "\\`*_~|<>[]()#-@:".contains(c) {
        into.push('\\');
    }
    into.push(c);
}

impl Dialect for Discord {
    fn service(&self) -> &'static str {
        "Discord"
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
        let mut url = secrets.address(&self.address_secret)?;
        url.query_pairs_mut().append_pair("wait", "true");
        let mut content = layout(message, self.language, MARKUP.text_format, ROOM, options.short);
        // A button may have caused the rejection: Discord validates them more strictly than links.
        let max = if options.short { 0 } else { ROW * ROW };
        let buttons = content.take_buttons(max, |link| link.fits_button(MAX_BUTTON_URL));
        let mention = options.mentions(&self.mention, message);
        let colour = match content.severity() {
            None => 0x002b_8a3e,
            Some(Severity::Info) => 0x001c_7ed6,
            Some(Severity::Warning) => 0x00e6_7700,
            Some(Severity::Critical) => 0x00c9_2a2a,
        };
        let mut body = json!({
            "content": mention.iter().map(|who| mentioned(who)).collect::<String>(),
            "allowed_mentions": allowed(mention),
            "embeds": [{
                "title": content.headline,
                "description": MARKUP.lines(&content).join("\n").trim_start(),
                "color": colour,
            }],
        });
        if !buttons.is_empty() {
            url.query_pairs_mut().append_pair("with_components", "true");
            body["components"] = buttons.chunks(ROW).map(row).collect();
        }
        // An edited message keeps its picture.
        let picture = message.picture().filter(|_| message.data.changes.is_none());
        let Some(png) = picture else { return Ok(Call::new(url, body)) };
        body["embeds"][0]["image"] = json!({"url": format!("attachment://{FILE}")});
        let body = json!({"payload_json": body.to_string()});
        Ok(Call { picture: Some(("files[0]", png.clone())), ..Call::new(url, body) })
    }

    fn classify(&self, reply: &Reply) -> Option<SendResult> {
        response::classify(reply)
    }

    fn message_id(&self, reply: &Reply) -> Option<String> {
        let response: Value = serde_json::from_slice(&reply.body).ok()?;
        response["id"].as_str().map(str::to_owned)
    }

    fn change(
        &self,
        message_id: &str,
        message: &Message,
        options: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        let mut call = self.call(message, options, secrets)?;
        if let Ok(mut path) = call.url.path_segments_mut() {
            path.pop_if_empty().push("messages").push(message_id);
        }
        Ok(Call { method: Method::PATCH, ..call })
    }
}

fn mentioned(who: &str) -> String {
    match who {
        "here" | "everyone" => format!("@{who} "),
        id => format!("<@{id}> "),
    }
}

fn allowed(mention: &[String]) -> Value {
    let is_everybody = |who: &&String| matches!(who.as_str(), "here" | "everyone");
    let parse = if mention.iter().any(|who| is_everybody(&who)) { &["everyone"][..] } else { &[] };
    let ids = mention.iter().filter(|who| !is_everybody(who));
    let (roles, users): (Vec<&str>, Vec<&str>) =
        ids.map(String::as_str).partition(|who| who.starts_with('&'));
    let roles: Vec<&str> = roles.into_iter().map(|who| who.trim_start_matches('&')).collect();
    json!({"parse": parse, "users": users, "roles": roles})
}

/// A row of link buttons, the only kind that a webhook may send.
fn row(links: &[Link]) -> Value {
    let button = |link: &Link| json!({"type": 2, "style": 5, "label": link.label, "url": link.url});
    json!({"type": 1, "components": links.iter().map(button).collect::<Value>()})
}

#[cfg(test)]
mod tests;
