//! A Telegram bot that writes into one chat, in the little HTML that Telegram knows.
//!
//! A picture carries the message below it, if that is short enough; else the message goes without.
//!
//! Limits are learned from answers: they say how long to wait. A group that became a supergroup has
//! another id, which the refusal tells; the message goes there, and the receipt says to set it.

mod callback;
mod response;

pub(super) use callback::{answer, hear};

use super::{
    caller::{Call, OpenSecrets},
    dialect::{Dialect, SendOptions, SendResult},
    http::{Reply, read_url},
    links::Link,
    markup::Markup,
    script::{Script, begins_word, utf16},
    text::{Room, say},
};
use crate::{message::Message, rate_limit::RateLimit};
use reqwest::Url;
use serde_json::{Value, json};
use watchkeep_base::html;
use watchkeep_model::spec::channel::Telegram;

/// Twenty a minute into a group, one a second into any chat.
pub(super) const RATE_LIMIT: RateLimit =
    RateLimit { per_minute: 18, gap_ms: 1_000, alerts_at_once: ROOM.alerts };

/// Of 4,096 units of UTF-16. Tags do not count there, but here.
const ROOM: Room = Room { all: 4_050, apart: 16, line: 9, link: 20, alerts: 35 };

/// Units of UTF-16 below a picture, without tags.
const CAPTION: usize = 1_024;

/// Longest address of a button.
const BUTTON: usize = 2_000;
/// In a row of buttons; there are few of them.
const ROW: usize = 3;

const HTML: Markup = Markup {
    strong: |text| format!("<b>{text}</b>"),
    link: |label, url| format!("<a href=\"{}\">{label}</a>", html::escape(url)),
    between: " · ",
    ..Markup::none(Script { put: escaped, size: utf16 })
};
const PLAIN: Markup = Markup::none(Script { put: unmentioned, size: utf16 });

fn escaped(c: char, next: Option<char>, into: &mut String) {
    match c {
        '&' | '<' | '>' => html::push_text(c, into),
        other => unmentioned(other, next, into),
    }
}

/// Names after an `@` are mentioned wherever they stand: what cannot be seen keeps it from its name.
fn unmentioned(c: char, next: Option<char>, into: &mut String) {
    let mentions = c == '@' && begins_word(into, next);
    into.push(c);
    if mentions {
        into.push('\u{2060}');
    }
}

/// What a text counts once its tags are read.
fn shown(html: &str) -> usize {
    let parts = html.split('<').enumerate();
    let texts = parts.map(|(n, part)| match n {
        0 => part,
        _ => part.split_once('>').map_or(part, |(_, text)| text),
    });
    texts.flat_map(str::chars).map(utf16).sum()
}

/// Before the id of a message that is a picture: its text is changed by another method.
const BELOW_PICTURE: &str = "picture/";

/// The text of a message, and the rows of buttons below it.
fn write(
    bot: &Telegram,
    message: &Message,
    manner: &SendOptions,
    room: Room,
) -> (String, Option<Value>) {
    let mention = manner.mentions(&bot.mention, message);
    let mention: String = mention.iter().map(|who| format!("@{who} ")).collect();
    let markup = if manner.plain { PLAIN } else { HTML };
    let room = room.without(mention.len() + 1);
    let mut said = say(message, bot.language, markup.script, room, manner.short);
    let most = if manner.plain { 0 } else { 4 * ROW };
    let ticket = |link: &Link| {
        let ticket = link.ticket().filter(|_| bot.callback_secret.is_some())?;
        Some(callback::data(ticket))
    };
    let fits = |link: &Link| link.fits_button(BUTTON) || ticket(link).is_some();
    let buttons = said.take_buttons(most, fits);
    let mut text = markup.text(&said);
    if !mention.is_empty() {
        text = format!("{text}\n{}", mention.trim_end());
    }
    if buttons.is_empty() {
        return (text, None);
    }
    let button = |link: &Link| match ticket(link) {
        Some(data) => json!({"text": link.label, "callback_data": data}),
        None => json!({"text": link.label, "url": link.url}),
    };
    let rows = buttons.chunks(ROW).map(|row| row.iter().map(button).collect::<Value>());
    (text, Some(json!({"inline_keyboard": rows.collect::<Value>()})))
}

/// Where the chat is: ids are numbers, names of channels are not.
fn place(bot: &Telegram, manner: &SendOptions) -> Value {
    let chat = manner.to.as_ref().unwrap_or(&bot.chat);
    chat.parse::<i64>().map_or_else(|_| Value::from(chat.as_str()), Value::from)
}

fn address(bot: &Telegram, method: &str, secrets: &OpenSecrets) -> Result<Url, String> {
    let mut url = read_url(&bot.url).map_err(|error| error.to_string())?;
    if let Ok(mut way) = url.path_segments_mut() {
        let token = format!("bot{}", secrets.of(&bot.token_secret));
        way.pop_if_empty().push(&token).push(method);
    }
    Ok(url)
}

impl Dialect for Telegram {
    fn service(&self) -> &'static str {
        "Telegram"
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
        let (text, buttons) = write(self, message, manner, ROOM);
        let photo = message.picture().filter(|_| !manner.plain && shown(&text) <= CAPTION);
        let chat = place(self, manner);
        let (method, mut body) = match photo {
            Some(_) => ("sendPhoto", json!({"chat_id": chat, "caption": text})),
            None => {
                let preview = json!({"is_disabled": true});
                let body = json!({"chat_id": chat, "text": text, "link_preview_options": preview});
                ("sendMessage", body)
            }
        };
        if !manner.plain {
            body["parse_mode"] = "HTML".into();
        }
        if let Some(buttons) = buttons {
            body["reply_markup"] = buttons;
        }
        if let Some(thread) = self.thread {
            body["message_thread_id"] = thread.into();
        }
        let picture = photo.map(|png| ("photo", png.clone()));
        Ok(Call { picture, ..Call::new(address(self, method, secrets)?, body) })
    }

    fn message_id(&self, reply: &Reply) -> Option<String> {
        let answer: Value = serde_json::from_slice(&reply.body).ok()?;
        let message = &answer["result"];
        let id = message["message_id"].as_i64()?;
        Some(match message["photo"].is_array() {
            true => format!("{BELOW_PICTURE}{id}"),
            false => id.to_string(),
        })
    }

    fn change(
        &self,
        named: &str,
        message: &Message,
        manner: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        let (method, field, id, room) = match named.strip_prefix(BELOW_PICTURE) {
            Some(id) => ("editMessageCaption", "caption", id, Room { all: CAPTION, ..ROOM }),
            None => ("editMessageText", "text", named, ROOM),
        };
        let id: i64 = id.parse().map_err(|_| format!("`{named}` is not a Telegram message"))?;
        let (text, buttons) = write(self, message, manner, room);
        let mut body = json!({"chat_id": place(self, manner), "message_id": id});
        body[field] = text.into();
        if field == "text" {
            body["link_preview_options"] = json!({"is_disabled": true});
        }
        if !manner.plain {
            body["parse_mode"] = "HTML".into();
        }
        // Without any, those that were there would go: that is what is wanted.
        if let Some(buttons) = buttons {
            body["reply_markup"] = buttons;
        }
        Ok(Call::new(address(self, method, secrets)?, body))
    }

    fn classify(&self, reply: &Reply) -> Option<SendResult> {
        response::classify(&reply.body)
    }
}

#[cfg(test)]
mod tests;
