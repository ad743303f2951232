//! A robot of a WeCom group (企业微信群机器人): its address is its only credential.
//!
//! A message is Markdown if it mentions only user IDs. Phone numbers and `all` can be mentioned only in plain text,
//! which allows half as many bytes. The result is in the body of the response, always under HTTP 200. The limit is
//! twenty messages a minute, and a picture is a message of its own.

mod response;

use super::{
    caller::{Call, OpenSecrets},
    dialect::{Dialect, SendOptions, SendResult},
    http::Reply,
    markup::Markup,
    phone::split_mentions,
    text::{MessageText, Room, layout},
    text_format::{TextFormat, bytes},
};
use crate::{alert::Severity, message::Message, rate_limit::RateLimit};
use bytes::Bytes;
use data_encoding::BASE64;
use data_encoding::HEXLOWER;
use md5::{Digest as _, Md5};
use serde_json::json;
use watchkeep_model::spec::channel::WecomRobot;

/// Two fewer than are allowed a minute: our minute and theirs begin at different times.
pub(super) const RATE_LIMIT: RateLimit =
    RateLimit { per_minute: 18, gap_ms: 0, alerts_at_once: MARKDOWN.alerts };

/// The limit is 4,096 bytes.
const MARKDOWN: Room = Room { all: 4_050, paragraph: 24, line: 8, link: 8, alerts: 30 };
/// The limit is 2,048 bytes.
const TEXT: Room = Room { all: 2_040, paragraph: 10, line: 2, link: 3, alerts: 30 };

const FORMAT: TextFormat = TextFormat { escape, size: bytes };

const MARKUP: Markup = Markup {
    text_format: FORMAT,
    strong: |text| format!("**{text}**"),
    quote: ">",
    link: |label, url| format!("[{label}]({url})"),
    link_separator: " · ",
};

/// WeCom has no escaping, so a space separates characters that would form a mention, a tag or a link.
fn escape(c: char, next: Option<char>, into: &mut String) {
    into.push(c);
    let opens = |next: char| next.is_ascii_alphabetic() || matches!(next, '@' | '/' | '!');
    if c == '<' && next.is_some_and(opens) || c == ']' && next == Some('(') {
        into.push(' ');
    }
}

impl Dialect for WecomRobot {
    fn service(&self) -> &'static str {
        "WeCom"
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
        let mention = options.mentions(&self.mention, message);
        let people: Vec<&str> = mention.iter().map(String::as_str).collect();
        let (phones, users) = split_mentions(&people);
        let body = if people.contains(&"all") || !phones.is_empty() {
            let rendered = layout(message, self.language, FORMAT, TEXT, options.short);
            let users: Vec<&str> =
                users.into_iter().map(|who| if who == "all" { "@all" } else { who }).collect();
            json!({"msgtype": "text", "text": {"content": Markup::none(FORMAT).text(&rendered), "mentioned_list": users,
                "mentioned_mobile_list": phones}})
        } else {
            let mentioned: String = mention.iter().map(|who| format!("<@{who}>")).collect();
            let room = MARKDOWN.without(mentioned.len() + 1);
            let rendered = layout(message, self.language, FORMAT, room, options.short);
            let content = markdown(&rendered, &mentioned);
            json!({"msgtype": "markdown", "markdown": {"content": content}})
        };
        Ok(Call::new(url, body))
    }

    fn add_picture(
        &self,
        picture: &Bytes,
        _message_id: &str,
        replies: &[Reply],
        secrets: &OpenSecrets,
    ) -> Option<Call> {
        if !replies.is_empty() {
            return None;
        }
        let url = secrets.address(&self.address_secret).ok()?;
        let image = json!({"base64": BASE64.encode(picture), "md5": HEXLOWER.encode(&Md5::digest(picture))});
        Some(Call::new(url, json!({"msgtype": "image", "image": image})))
    }

    fn classify(&self, reply: &Reply) -> Option<SendResult> {
        response::classify(&reply.body)
    }
}

fn markdown(rendered: &MessageText, mentioned: &str) -> String {
    let colour = match rendered.severity() {
        None => "info",
        Some(Severity::Info) => "comment",
        Some(Severity::Critical | Severity::Warning) => "warning",
    };
    let mut lines = vec![format!("**<font color=\"{colour}\">{}</font>**", rendered.headline)];
    lines.extend(MARKUP.lines(rendered));
    if !mentioned.is_empty() {
        lines.push(mentioned.to_owned());
    }
    lines.join("\n")
}

#[cfg(test)]
mod tests;
