//! Telegram's `sendMessage` and `sendPhoto`, and the methods that change what they sent: reads its HTML
//! strictly, counts what is left of it in units of UTF-16, and says where a group has moved.

use super::{Asked, Reply, StandIn, form::Form};
use serde_json::{Value, json};

pub const TOKEN: &str = "110201543:AAHdqTcvCH1vGWJxfSeofSAs0K5PALDsaw";
pub const CHAT: i64 = -1_001_234;
/// Became [`CHAT`].
pub const OLD_CHAT: i64 = -1_234;
/// Takes no pictures.
pub const WORDS_ALONE: i64 = -1_005_678;

/// Id of a message of words, and of one with a photo.
const WORDS: i64 = 7;
const PHOTO: i64 = 8;

pub async fn start() -> StandIn {
    StandIn::start("Telegram", answer).await
}

fn answer(asked: &Asked) -> Reply {
    let Some(method) = asked.path.strip_prefix(&format!("/bot{TOKEN}/")) else {
        return refuse(404, "Not Found", json!({}));
    };
    let (sent, text, most, edited) = match method {
        "sendMessage" => (asked.body.clone(), "text", 4_096, None),
        "sendPhoto" => match photo(asked) {
            Some(sent) => (sent, "caption", 1_024, None),
            None => return bad("IMAGE_PROCESS_FAILED"),
        },
        "editMessageText" => (asked.body.clone(), "text", 4_096, Some(WORDS)),
        "editMessageCaption" => (asked.body.clone(), "caption", 1_024, Some(PHOTO)),
        _ => return refuse(404, "Not Found", json!({})),
    };
    if edited.is_some_and(|message| sent["message_id"] != message) {
        return bad("message to edit not found");
    }
    if asked.lately > 20 {
        return refuse(429, "Too Many Requests: retry after 35", json!({"retry_after": 35}));
    }
    match sent["chat_id"].as_i64() {
        Some(WORDS_ALONE) if method == "sendPhoto" => {
            bad("not enough rights to send photos to the chat")
        }
        Some(OLD_CHAT) => {
            let why = "Bad Request: group chat was upgraded to a supergroup chat";
            refuse(400, why, json!({"migrate_to_chat_id": CHAT}))
        }
        Some(CHAT | WORDS_ALONE) => show(&sent, text, most),
        _ => bad("chat not found"),
    }
}

fn refuse(code: u16, why: &str, parameters: Value) -> Reply {
    let body =
        json!({"ok": false, "error_code": code, "description": why, "parameters": parameters});
    Reply::refused(code, body)
}

fn bad(why: &str) -> Reply {
    refuse(400, &format!("Bad Request: {why}"), json!({}))
}

/// Puts a message into its chat, unless its buttons, its markup or the length of its `text` are wrong.
fn show(sent: &Value, text: &str, most: usize) -> Reply {
    let Some(text) = sent[text].as_str().filter(|text| !text.trim().is_empty()) else {
        return bad("message text is empty");
    };
    let rows = sent["reply_markup"]["inline_keyboard"].as_array().into_iter().flatten();
    let mut buttons = rows.flat_map(|row| row.as_array().unwrap());
    if !buttons.all(is_button) {
        return bad("BUTTON_URL_INVALID");
    }
    let plain = match sent["parse_mode"].as_str() {
        None => Ok(text.to_owned()),
        Some("HTML") => parsed(text),
        Some(_) => Err("unsupported parse_mode".to_owned()),
    };
    match plain {
        Err(why) => bad(&format!("can't parse entities: {why}")),
        Ok(plain) if plain.encode_utf16().count() > most => bad("message is too long"),
        Ok(_) => {
            let mut taken = json!({"ok": true, "result": {"message_id": WORDS}});
            if most == 1_024 {
                taken["result"] = json!({"message_id": PHOTO, "photo": [{"file_id": "a"}]});
            }
            Reply::shown(200, taken).seen(sent.clone())
        }
    }
}

/// The fields of a form with a photo; what is no text is JSON.
fn photo(asked: &Asked) -> Option<Value> {
    let form = Form::of(asked).filter(|form| form.has_picture("photo"))?;
    let mut sent = json!({"caption": form.text("caption"), "parse_mode": form.text("parse_mode")});
    for name in ["chat_id", "message_thread_id", "reply_markup"] {
        if let Some(value) = form.text(name) {
            sent[name] = serde_json::from_str(value).ok()?;
        }
    }
    Some(sent)
}

/// It has a name, and leads to a host with a dot in it or holds a few bytes.
fn is_button(button: &Value) -> bool {
    if let Some(data) = button["callback_data"].as_str() {
        return (1..=64).contains(&data.len()) && button["url"].is_null();
    }
    let host = button["url"].as_str().and_then(|url| url.split('/').nth(2));
    button["text"].as_str().is_some_and(|text| !text.is_empty())
        && host.is_some_and(|host| host.contains('.'))
}

/// What is left when the tags are read.
fn parsed(html: &str) -> Result<String, String> {
    let (mut plain, mut open, mut rest) = (String::new(), Vec::new(), html);
    while let Some(at) = rest.find(['<', '&']) {
        plain.push_str(&rest[..at]);
        rest = &rest[at..];
        let end = if rest.starts_with('<') { '>' } else { ';' };
        let Some((mark, after)) = rest.split_once(end) else {
            return Err(format!("unclosed `{}`", &rest[..1]));
        };
        match mark {
            "&amp" => plain.push('&'),
            "&lt" => plain.push('<'),
            "&gt" => plain.push('>'),
            "<b" | "<i" => open.push(mark.trim_start_matches('<')),
            link if link.starts_with("<a href=\"") && link.ends_with('"') => open.push("a"),
            close if close.starts_with("</") && open.last() == Some(&&close[2..]) => {
                open.pop();
            }
            odd => return Err(format!("unsupported {odd}")),
        }
        rest = after;
    }
    plain.push_str(rest);
    if open.is_empty() { Ok(plain) } else { Err("a tag is not closed".to_owned()) }
}
