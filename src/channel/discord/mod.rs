//! A webhook of a Discord channel: one embed a message. It is asked to answer when the message is
//! there, since it says nothing of failures otherwise.
//!
//! Nobody is mentioned by what alerts say: who may be is listed with each message.

mod response;

use super::{
    caller::{Call, OpenSecrets},
    dialect::{Dialect, SendOptions, SendResult},
    form_data::FILE,
    http::Reply,
    links::Link,
    markup::Markup,
    script::{Script, utf16},
    text::{Room, say},
};
use crate::{alert::Severity, message::Message, rate_limit::RateLimit};
use reqwest::Method;
use serde_json::{Value, json};
use watchkeep_model::spec::channel::Discord;

/// Their limits are said with each answer; these keep away from the usual ones, thirty a minute and
/// five in two seconds.
pub(super) const RATE_LIMIT: RateLimit =
    RateLimit { per_minute: 28, gap_ms: 500, alerts_at_once: ROOM.alerts };

/// Of the 4,096 characters of a description. The headline is apart.
const ROOM: Room = Room { all: 4_050, apart: 14, line: 6, link: 8, alerts: 35 };

/// Longest address of a button.
const BUTTON: usize = 512;
/// In a row of buttons, of which there are as many.
const ROW: usize = 5;

const MARKUP: Markup = Markup {
    strong: |text| format!("**{text}**"),
    link: |label, url| format!("[{label}]({url})"),
    between: " · ",
    ..Markup::none(Script { put, size: utf16 })
};

/// Markdown of theirs, with its mentions and times.
fn put(c: char, _: Option<char>, into: &mut String) {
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
        manner: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        let mut url = secrets.address(&self.address_secret)?;
        url.query_pairs_mut().append_pair("wait", "true");
        let mut said = say(message, self.language, MARKUP.script, ROOM, manner.short);
        // What was refused may be one of them: they are judged more strictly than links.
        let most = if manner.short { 0 } else { ROW * ROW };
        let buttons = said.take_buttons(most, |link| link.fits_button(BUTTON));
        let mention = manner.mentions(&self.mention, message);
        let colour = match said.severity() {
            None => 0x002b_8a3e,
            Some(Severity::Info) => 0x001c_7ed6,
            Some(Severity::Warning) => 0x00e6_7700,
            Some(Severity::Critical) => 0x00c9_2a2a,
        };
        let mut body = json!({
            "content": mention.iter().map(|who| mentioned(who)).collect::<String>(),
            "allowed_mentions": allowed(mention),
            "embeds": [{
                "title": said.headline,
                "description": MARKUP.lines(&said).join("\n").trim_start(),
                "color": colour,
            }],
        });
        if !buttons.is_empty() {
            url.query_pairs_mut().append_pair("with_components", "true");
            body["components"] = buttons.chunks(ROW).map(row).collect();
        }
        // A message that is changed keeps the picture that it has.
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
        let answer: Value = serde_json::from_slice(&reply.body).ok()?;
        answer["id"].as_str().map(str::to_owned)
    }

    fn change(
        &self,
        named: &str,
        message: &Message,
        manner: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        let mut call = self.call(message, manner, secrets)?;
        if let Ok(mut way) = call.url.path_segments_mut() {
            way.pop_if_empty().push("messages").push(named);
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

/// Of buttons that open a page: a webhook may have no others.
fn row(links: &[Link]) -> Value {
    let button = |link: &Link| json!({"type": 2, "style": 5, "label": link.label, "url": link.url});
    json!({"type": 1, "components": links.iter().map(button).collect::<Value>()})
}

#[cfg(test)]
mod tests;
