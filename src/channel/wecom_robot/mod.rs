//! A robot of a WeCom group (企业微信群机器人): its address is its only credential.
//!
//! A message is Markdown, as long as those whom it mentions have user ids; phone numbers and everybody
//! can be mentioned by plain text alone, which may have half as many bytes. Whether it was taken is said
//! in the body of the answer, under HTTP 200 either way. Twenty messages a minute are heard, pictures among
//! them: those are messages of their own.

mod response;

use super::{
    caller::{Call, OpenSecrets},
    dialect::{Dialect, SendOptions, SendResult},
    http::Reply,
    markup::Markup,
    phone::split_mentions,
    script::{Script, bytes},
    text::{AlertText, Room, say},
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

/// Of 4,096 bytes.
const MARKDOWN: Room = Room { all: 4_050, apart: 24, line: 8, link: 8, alerts: 30 };
/// Of 2,048 bytes.
const TEXT: Room = Room { all: 2_040, apart: 10, line: 2, link: 3, alerts: 30 };

const SCRIPT: Script = Script { put, size: bytes };

const MARKUP: Markup = Markup {
    script: SCRIPT,
    strong: |text| format!("**{text}**"),
    quote: ">",
    link: |label, url| format!("[{label}]({url})"),
    between: " · ",
};

/// Nothing can be escaped there: a blank keeps apart what together would mention somebody, be a tag or
/// a link.
fn put(c: char, next: Option<char>, into: &mut String) {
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
        manner: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        let url = secrets.address(&self.address_secret)?;
        let mention = manner.mentions(&self.mention, message);
        let people: Vec<&str> = mention.iter().map(String::as_str).collect();
        let (phones, users) = split_mentions(&people);
        let body = if people.contains(&"all") || !phones.is_empty() {
            let said = say(message, self.language, SCRIPT, TEXT, manner.short);
            let users: Vec<&str> =
                users.into_iter().map(|who| if who == "all" { "@all" } else { who }).collect();
            json!({"msgtype": "text", "text": {"content": Markup::none(SCRIPT).text(&said), "mentioned_list": users,
                "mentioned_mobile_list": phones}})
        } else {
            let mentioned: String = mention.iter().map(|who| format!("<@{who}>")).collect();
            let room = MARKDOWN.without(mentioned.len() + 1);
            let said = say(message, self.language, SCRIPT, room, manner.short);
            let content = markdown(&said, &mentioned);
            json!({"msgtype": "markdown", "markdown": {"content": content}})
        };
        Ok(Call::new(url, body))
    }

    fn add_picture(
        &self,
        picture: &Bytes,
        _named: &str,
        so_far: &[Reply],
        secrets: &OpenSecrets,
    ) -> Option<Call> {
        if !so_far.is_empty() {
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

fn markdown(said: &AlertText, mentioned: &str) -> String {
    let colour = match said.severity() {
        None => "info",
        Some(Severity::Info) => "comment",
        Some(Severity::Critical | Severity::Warning) => "warning",
    };
    let mut lines = vec![format!("**<font color=\"{colour}\">{}</font>**", said.headline)];
    lines.extend(MARKUP.lines(said));
    if !mentioned.is_empty() {
        lines.push(mentioned.to_owned());
    }
    lines.join("\n")
}

#[cfg(test)]
mod tests;
