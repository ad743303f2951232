//! Slack. An incoming webhook answers with a word, and with an hour's rest to who is much too fast; a bot
//! is answered in JSON, always with 200.

use super::{Asked, Reply, StandIn, form::Form};
use serde_json::json;

const PATH: &str = "/services/T00000000/B00000000/XXXXXXXXXXXXXXXXXXXXXXXX";

pub async fn start() -> StandIn {
    StandIn::start("Slack", answer).await
}

/// As Slack shows it.
pub fn address(webhook: &StandIn) -> String {
    webhook.url(PATH)
}

pub const TOKEN: &str = "xoxb-0123456789-abcdefghijklmnop";
pub const CHAT: &str = "C012AB3CD";
/// By which the message of a bot is known.
const TS: &str = "1700000000.000100";
/// Where a file is taken, and what it is called then.
const PLACE: &str = "/upload/v1/ABC123";
const FILE: &str = "F012345";

/// A file comes in three calls: this is the first or the last of them.
fn file(asked: &Asked, method: &str) -> Option<Reply> {
    let host = asked.headers.get("host").and_then(|it| it.to_str().ok()).unwrap_or_default();
    let form = String::from_utf8_lossy(&asked.raw);
    let body = &asked.body;
    let said = match method {
        "files.getUploadURLExternal" if form.contains("length=") && form.contains("filename=") => {
            json!({"ok": true, "upload_url": format!("http://{host}{PLACE}"), "file_id": FILE})
        }
        "files.completeUploadExternal" if body["files"][0]["id"] == FILE => {
            let is_there = body["channel_id"] == CHAT && body["thread_ts"] == TS;
            return is_there
                .then(|| Reply::shown(200, json!({"ok": true, "files": [{"id": FILE}]})));
        }
        method if method.starts_with("files.") => {
            json!({"ok": false, "error": "invalid_arguments"})
        }
        _ => return None,
    };
    Some(Reply::refused(200, said))
}

/// What a bot is told.
fn bot(asked: &Asked, method: &str) -> Reply {
    let refuse = |why: &str| Reply::refused(200, json!({"ok": false, "error": why}));
    let bearer = asked.headers.get("authorization").and_then(|it| it.to_str().ok());
    if bearer != Some(format!("Bearer {TOKEN}").as_str()) {
        return refuse("invalid_auth");
    }
    if let Some(reply) = file(asked, method) {
        return reply;
    }
    let body = &asked.body;
    let is_there = match method {
        "chat.postMessage" => true,
        "chat.update" => body["ts"] == TS,
        _ => return refuse("unknown_method"),
    };
    match body["channel"] == CHAT {
        false => refuse("channel_not_found"),
        true if !is_there => refuse("message_not_found"),
        true if body["text"].as_str().is_none_or(str::is_empty) => refuse("no_text"),
        true => Reply::shown(200, json!({"ok": true, "channel": CHAT, "ts": TS})),
    }
}

fn answer(asked: &Asked) -> Reply {
    if let Some(method) = asked.path.strip_prefix("/api/") {
        return bot(asked, method);
    }
    if asked.path == PLACE {
        let is_picture = Form::of(asked).is_some_and(|form| form.has_picture("filename"));
        return Reply::refused(if is_picture { 200 } else { 400 }, "OK");
    }
    if asked.path != PATH {
        return Reply::refused(404, "no_service");
    }
    if asked.lately > 60 {
        return Reply::refused(429, "rate_limited").header("retry-after", "30");
    }
    let body = &asked.body;
    if !body.is_object() {
        return Reply::refused(400, "invalid_payload");
    }
    let text = body["text"].as_str().unwrap_or_default();
    let attachments = body["attachments"].as_array().map_or(&[][..], Vec::as_slice);
    if text.is_empty() && attachments.is_empty() {
        return Reply::refused(400, "no_text");
    }
    if attachments.len() > 100 {
        return Reply::refused(400, "too_many_attachments");
    }
    let texts = attachments.iter().flat_map(|it| [it["title"].as_str(), it["text"].as_str()]);
    let all: usize = texts.flatten().chain([text]).map(|text| text.chars().count()).sum();
    if all > 13_000 {
        return Reply::refused(400, "invalid_payload");
    }
    Reply::shown(200, "ok")
}
