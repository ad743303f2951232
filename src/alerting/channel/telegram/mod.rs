//! A Telegram bot that writes to one chat, in the subset of HTML that Telegram supports.
//!
//! A message that is short enough becomes the caption of its picture; a longer one is sent without the picture.
//!
//! A rate-limited response says how long to wait. When a group becomes a supergroup, the error gives its new ID:
//! the message is sent there, and the receipt asks to update the channel.

mod callback;
mod response;

pub(super) use callback::{callback_response, parse_callback};

use super::{
    caller::{Call, OpenSecrets},
    dialect::{Dialect, SendOptions, SendResult},
    http::{Reply, read_url},
    links::Link,
    markup::Markup,
    text::{Room, layout},
    text_format::{TextFormat, begins_word, utf16},
};
use crate::{message::Message, rate_limit::RateLimit};
use reqwest::Url;
use serde_json::{Value, json};
use watchkeep_base::html;
use watchkeep_model::spec::channel::Telegram;

/// Twenty a minute into a group, one a second into any chat.
pub(super) const RATE_LIMIT: RateLimit =
    RateLimit { per_minute: 18, gap_ms: 1_000, alerts_at_once: ROOM.alerts };

/// The limit is 4,096 UTF-16 units. We count tags, although Telegram does not.
const ROOM: Room = Room { all: 4_050, paragraph: 16, line: 9, link: 20, alerts: 35 };

/// Longest caption in UTF-16 units, without tags.
const CAPTION: usize = 1_024;

/// Longest URL of a button.
const MAX_BUTTON_URL: usize = 2_000;
/// Buttons per row.
const ROW: usize = 3;

const HTML: Markup = Markup {
    strong: |text| format!("<b>{text}</b>"),
    link: |label, url| format!("<a href=\"{}\">{label}</a>", html::escape(url)),
    link_separator: " · ",
    ..Markup::none(TextFormat { escape: escaped, size: utf16 })
};
const PLAIN: Markup = Markup::none(TextFormat { escape: unmentioned, size: utf16 });

fn escaped(c: char, next: Option<char>, into: &mut String) {
    match c {
        '&' | '<' | '>' => html::push_text(c, into),
        other => unmentioned(other, next, into),
    }
}

/// `@name` is a mention even in plain text, so an invisible word joiner separates the two.
fn unmentioned(c: char, next: Option<char>, into: &mut String) {
    let mentions = c == '@' && begins_word(into, next);
    into.push(c);
    if mentions {
        into.push('\u{2060}');
    }
}

/// The length of a text without its tags.
fn visible_len(html: &str) -> usize {
    let parts = html.split('<').enumerate();
    let texts = parts.map(|(n, part)| match n {
        0 => part,
        _ => part.split_once('>').map_or(part, |(_, text)| text),
    });
    texts.flat_map(str::chars).map(utf16).sum()
}

/// The prefix of the ID of a message with a picture, whose text is edited by a different method.
const CAPTION_ID_PREFIX: &str = "picture/";

/// The text of a message, and the rows of buttons below it.
fn render(
    bot: &Telegram,
    message: &Message,
    options: &SendOptions,
    room: Room,
) -> (String, Option<Value>) {
    let mention = options.mentions(&bot.mention, message);
    let mention: String = mention.iter().map(|who| format!("@{who} ")).collect();
    let markup = if options.plain { PLAIN } else { HTML };
    let room = room.without(mention.len() + 1);
    let mut content = layout(message, bot.language, markup.text_format, room, options.short);
    let max = if options.plain { 0 } else { 4 * ROW };
    let ticket = |link: &Link| {
        let ticket = link.ticket().filter(|_| bot.callback_secret.is_some())?;
        Some(callback::data(ticket))
    };
    let fits = |link: &Link| link.fits_button(MAX_BUTTON_URL) || ticket(link).is_some();
    let buttons = content.take_buttons(max, fits);
    let mut text = markup.text(&content);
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

/// The chat as JSON: a number for an ID, a string for a channel's name.
fn chat_id(bot: &Telegram, options: &SendOptions) -> Value {
    let chat = options.to.as_ref().unwrap_or(&bot.chat);
    chat.parse::<i64>().map_or_else(|_| Value::from(chat.as_str()), Value::from)
}

fn method_url(bot: &Telegram, method: &str, secrets: &OpenSecrets) -> Result<Url, String> {
    let mut url = read_url(&bot.url).map_err(|error| error.to_string())?;
    if let Ok(mut path) = url.path_segments_mut() {
        let token = format!("bot{}", secrets.of(&bot.token_secret));
        path.pop_if_empty().push(&token).push(method);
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
        options: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        let (text, buttons) = render(self, message, options, ROOM);
        let photo = message.picture().filter(|_| !options.plain && visible_len(&text) <= CAPTION);
        let chat = chat_id(self, options);
        let (method, mut body) = match photo {
            Some(_) => ("sendPhoto", json!({"chat_id": chat, "caption": text})),
            None => {
                let preview = json!({"is_disabled": true});
                let body = json!({"chat_id": chat, "text": text, "link_preview_options": preview});
                ("sendMessage", body)
            }
        };
        if !options.plain {
            body["parse_mode"] = "HTML".into();
        }
        if let Some(buttons) = buttons {
            body["reply_markup"] = buttons;
        }
        if let Some(thread) = self.thread {
            body["message_thread_id"] = thread.into();
        }
        if self.silent {
            body["disable_notification"] = true.into();
        }
        let picture = photo.map(|png| ("photo", png.clone()));
        Ok(Call { picture, ..Call::new(method_url(self, method, secrets)?, body) })
    }

    fn message_id(&self, reply: &Reply) -> Option<String> {
        let response: Value = serde_json::from_slice(&reply.body).ok()?;
        let message = &response["result"];
        let id = message["message_id"].as_i64()?;
        Some(match message["photo"].is_array() {
            true => format!("{CAPTION_ID_PREFIX}{id}"),
            false => id.to_string(),
        })
    }

    fn change(
        &self,
        message_id: &str,
        message: &Message,
        options: &SendOptions,
        secrets: &OpenSecrets,
    ) -> Result<Call, String> {
        let (method, field, id, room) = match message_id.strip_prefix(CAPTION_ID_PREFIX) {
            Some(id) => ("editMessageCaption", "caption", id, Room { all: CAPTION, ..ROOM }),
            None => ("editMessageText", "text", message_id, ROOM),
        };
        let id: i64 =
            id.parse().map_err(|_| format!("`{message_id}` is not a Telegram message"))?;
        let (text, buttons) = render(self, message, options, room);
        let mut body = json!({"chat_id": chat_id(self, options), "message_id": id});
        body[field] = text.into();
        if field == "text" {
            body["link_preview_options"] = json!({"is_disabled": true});
        }
        if !options.plain {
            body["parse_mode"] = "HTML".into();
        }
        // Without `reply_markup` Telegram removes the existing buttons, which is what we want.
        if let Some(buttons) = buttons {
            body["reply_markup"] = buttons;
        }
        Ok(Call::new(method_url(self, method, secrets)?, body))
    }

    fn classify(&self, reply: &Reply) -> Option<SendResult> {
        response::classify(&reply.body)
    }
}

#[cfg(test)]
mod tests;
