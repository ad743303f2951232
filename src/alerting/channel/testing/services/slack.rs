//! Slack. An incoming webhook responds with a single word and is rate limited; the Web API responds in JSON, always
//! with 200.

use super::{FakeRequest, Reply, StandIn, form::Form};
use serde_json::json;

const PATH: &str = "/services/T00000000/B00000000/XXXXXXXXXXXXXXXXXXXXXXXX";

pub async fn start() -> StandIn {
    StandIn::start("Slack", handle).await
}

/// The webhook URL, as Slack shows it to users.
pub fn address(webhook: &StandIn) -> String {
    webhook.url(PATH)
}

pub const TOKEN: &str = "xoxb-0123456789-abcdefghijklmnop";
pub const CHAT: &str = "C012AB3CD";
/// The ID of a bot's message.
const TS: &str = "1700000000.000100";
/// The upload path, and the ID of the uploaded file.
const UPLOAD_PATH: &str = "/upload/v1/ABC123";
const FILE: &str = "F012345";

/// The first and the last of the three requests that upload a file.
fn file(request: &FakeRequest, method: &str) -> Option<Reply> {
    let host = request.headers.get("host").and_then(|it| it.to_str().ok()).unwrap_or_default();
    let form = String::from_utf8_lossy(&request.raw);
    let body = &request.body;
    let result = match method {
        "files.getUploadURLExternal" if form.contains("length=") && form.contains("filename=") => {
            json!({"ok": true, "upload_url": format!("http://{host}{UPLOAD_PATH}"), "file_id": FILE})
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
    Some(Reply::not_shown(200, result))
}

/// The Web API.
fn bot(request: &FakeRequest, method: &str) -> Reply {
    let refuse = |reason: &str| Reply::not_shown(200, json!({"ok": false, "error": reason}));
    let bearer = request.headers.get("authorization").and_then(|it| it.to_str().ok());
    if bearer != Some(format!("Bearer {TOKEN}").as_str()) {
        return refuse("invalid_auth");
    }
    if let Some(reply) = file(request, method) {
        return reply;
    }
    let body = &request.body;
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

fn handle(request: &FakeRequest) -> Reply {
    if let Some(method) = request.path.strip_prefix("/api/") {
        return bot(request, method);
    }
    if request.path == UPLOAD_PATH {
        let is_picture = Form::of(request).is_some_and(|form| form.has_picture("filename"));
        return Reply::not_shown(if is_picture { 200 } else { 400 }, "OK");
    }
    if request.path != PATH {
        return Reply::not_shown(404, "no_service");
    }
    if request.n_recent > 60 {
        return Reply::not_shown(429, "rate_limited").header("retry-after", "30");
    }
    let body = &request.body;
    if !body.is_object() {
        return Reply::not_shown(400, "invalid_payload");
    }
    let text = body["text"].as_str().unwrap_or_default();
    let attachments = body["attachments"].as_array().map_or(&[][..], Vec::as_slice);
    if text.is_empty() && attachments.is_empty() {
        return Reply::not_shown(400, "no_text");
    }
    if attachments.len() > 100 {
        return Reply::not_shown(400, "too_many_attachments");
    }
    let texts = attachments.iter().flat_map(|it| [it["title"].as_str(), it["text"].as_str()]);
    let all: usize = texts.flatten().chain([text]).map(|text| text.chars().count()).sum();
    if all > 13_000 {
        return Reply::not_shown(400, "invalid_payload");
    }
    Reply::shown(200, "ok")
}
