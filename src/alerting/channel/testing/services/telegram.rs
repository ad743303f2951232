//! Telegram's `sendMessage` and `sendPhoto`, and their edit methods. Parses HTML strictly, counts the remaining text
//! in UTF-16 units, and reports the new ID of a migrated group.

use super::{FakeRequest, Reply, StandIn, form::Form};
use serde_json::{Value, json};

pub const TOKEN: &str = "110201543:AAHdqTcvCH1vGWJxfSeofSAs0K5PALDsaw";
pub const CHAT: i64 = -1_001_234;
/// Became [`CHAT`].
pub const OLD_CHAT: i64 = -1_234;
/// A chat that does not allow pictures.
pub const TEXT_ONLY_CHAT: i64 = -1_005_678;

/// The IDs of a text message and of one with a photo.
const TEXT_MESSAGE: i64 = 7;
const PHOTO_MESSAGE: i64 = 8;

pub async fn start() -> StandIn {
    StandIn::start("Telegram", handle).await
}

fn handle(request: &FakeRequest) -> Reply {
    let Some(method) = request.path.strip_prefix(&format!("/bot{TOKEN}/")) else {
        return refuse(404, "Not Found", json!({}));
    };
    let (sent, text, max, edited) = match method {
        "sendMessage" => (request.body.clone(), "text", 4_096, None),
        "sendPhoto" => match photo(request) {
            Some(sent) => (sent, "caption", 1_024, None),
            None => return bad("IMAGE_PROCESS_FAILED"),
        },
        "editMessageText" => (request.body.clone(), "text", 4_096, Some(TEXT_MESSAGE)),
        "editMessageCaption" => (request.body.clone(), "caption", 1_024, Some(PHOTO_MESSAGE)),
        _ => return refuse(404, "Not Found", json!({})),
    };
    if edited.is_some_and(|message| sent["message_id"] != message) {
        return bad("message to edit not found");
    }
    if request.n_recent > 20 {
        return refuse(429, "Too Many Requests: retry after 35", json!({"retry_after": 35}));
    }
    match sent["chat_id"].as_i64() {
        Some(TEXT_ONLY_CHAT) if method == "sendPhoto" => {
            bad("not enough rights to send photos to the chat")
        }
        Some(OLD_CHAT) => {
            let reason = "Bad Request: group chat was upgraded to a supergroup chat";
            refuse(400, reason, json!({"migrate_to_chat_id": CHAT}))
        }
        Some(CHAT | TEXT_ONLY_CHAT) => show(&sent, text, max),
        _ => bad("chat not found"),
    }
}

fn refuse(code: u16, reason: &str, parameters: Value) -> Reply {
    let body =
        json!({"ok": false, "error_code": code, "description": reason, "parameters": parameters});
    Reply::not_shown(code, body)
}

fn bad(reason: &str) -> Reply {
    refuse(400, &format!("Bad Request: {reason}"), json!({}))
}

/// Puts a message into its chat, unless its buttons, its markup or the length of its `text` are wrong.
fn show(sent: &Value, text: &str, max: usize) -> Reply {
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
        Err(reason) => bad(&format!("can't parse entities: {reason}")),
        Ok(plain) if plain.encode_utf16().count() > max => bad("message is too long"),
        Ok(_) => {
            let mut body = json!({"ok": true, "result": {"message_id": TEXT_MESSAGE}});
            if max == 1_024 {
                body["result"] = json!({"message_id": PHOTO_MESSAGE, "photo": [{"file_id": "a"}]});
            }
            Reply::shown(200, body).seen(sent.clone())
        }
    }
}

/// The fields of a form with a photo; those that are not strings are JSON.
fn photo(request: &FakeRequest) -> Option<Value> {
    let form = Form::of(request).filter(|form| form.has_picture("photo"))?;
    let mut sent = json!({"caption": form.text("caption"), "parse_mode": form.text("parse_mode")});
    for name in ["chat_id", "message_thread_id", "reply_markup"] {
        if let Some(value) = form.text(name) {
            sent[name] = serde_json::from_str(value).ok()?;
        }
    }
    Some(sent)
}

/// A button needs either a few bytes of callback data, or a text and a URL whose host has a dot.
fn is_button(button: &Value) -> bool {
    if let Some(data) = button["callback_data"].as_str() {
        return (1..=64).contains(&data.len()) && button["url"].is_null();
    }
    let host = button["url"].as_str().and_then(|url| url.split('/').nth(2));
    button["text"].as_str().is_some_and(|text| !text.is_empty())
        && host.is_some_and(|host| host.contains('.'))
}

/// The text without its tags.
fn parsed(html: &str) -> Result<String, String> {
    let mut plain = String::new();
    let mut open = Vec::new();
    let mut rest = html;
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
