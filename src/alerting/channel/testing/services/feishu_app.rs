//! Feishu's API for applications: issues tokens, checks the type of the recipient's ID, shows a repeated `uuid`
//! once, and reports the result in the body.

use super::{FakeRequest, Reply, StandIn, Tokens, form::Form};
use serde_json::{Value, json};
use std::collections::BTreeSet;

pub const APP: &str = "cli_0123456789abcdef";
pub const SECRET: &str = "secret-of-the-application";
/// A group that the bot is in, and a user of the application.
pub const GROUP: &str = "oc_0123456789abcdef";
pub const PERSON: &str = "li.na@corp.example";

/// Also returns the tokens that it issues.
pub async fn start() -> (StandIn, Tokens) {
    let tokens = Tokens::default();
    let given = tokens.clone();
    let mut known = BTreeSet::new();
    let rules = move |request: &FakeRequest| match (request.method.as_str(), request.path.as_str())
    {
        ("POST", "/open-apis/auth/v3/tenant_access_token/internal") => token(request, &given),
        ("POST", "/open-apis/im/v1/messages") => send(request, &given, &mut known),
        ("PATCH", "/open-apis/im/v1/messages/om_1") => change(request, &given),
        ("POST", "/open-apis/im/v1/images") => upload(request, &given),
        _ => Reply::not_shown(404, "404 page not found"),
    };
    (StandIn::start_any("Feishu's applications", rules).await, tokens)
}

fn refuse(code: i64, reason: &str) -> Reply {
    Reply::not_shown(400, json!({"code": code, "msg": reason}))
}

fn token(request: &FakeRequest, tokens: &Tokens) -> Reply {
    tokens.count_request();
    if request.body != json!({"app_id": APP, "app_secret": SECRET}) {
        return Reply::not_shown(200, json!({"code": 10_014, "msg": "app secret invalid"}));
    }
    let response = json!({"code": 0, "msg": "ok", "tenant_access_token": tokens.give(true),
        "expire": 7_200});
    Reply::not_shown(200, response)
}

/// The error for a missing or invalid token.
fn check_token(request: &FakeRequest, tokens: &Tokens) -> Option<Reply> {
    let bearer = request.headers.get("authorization").and_then(|it| it.to_str().ok());
    match bearer.and_then(|bearer| bearer.strip_prefix("Bearer ")) {
        None => Some(refuse(99_991_661, "Missing access token for authorization")),
        Some(token) if !tokens.is_good(token) => {
            Some(refuse(99_991_663, "Invalid access token for authorization"))
        }
        Some(_) => None,
    }
}

/// The key of an uploaded picture.
const KEY: &str = "img_v2_0123456789abcdef";

fn upload(request: &FakeRequest, tokens: &Tokens) -> Reply {
    if let Some(refusal) = check_token(request, tokens) {
        return refusal;
    }
    let form = Form::of(request);
    match form.filter(|form| form.text("image_type") == Some("message")) {
        Some(form) if form.has_picture("image") => {
            let data = json!({"image_key": KEY});
            Reply::not_shown(200, json!({"code": 0, "msg": "success", "data": data}))
        }
        _ => refuse(234_001, "Invalid request param."),
    }
}

/// Replaces a card, which must have `update_multi` set.
fn change(request: &FakeRequest, tokens: &Tokens) -> Reply {
    if let Some(refusal) = check_token(request, tokens) {
        return refusal;
    }
    let content = request.body["content"].as_str().unwrap_or_default();
    match serde_json::from_str::<Value>(content) {
        Ok(card) if card["config"]["update_multi"] == true && content.len() <= 30_000 => {
            let response = json!({"code": 0, "msg": "success", "data": {}});
            Reply::shown(200, response).seen(json!({"changed": "om_1", "card": card}))
        }
        _ => refuse(230_099, "Failed to create card content"),
    }
}

fn send(request: &FakeRequest, tokens: &Tokens, known: &mut BTreeSet<String>) -> Reply {
    if let Some(refusal) = check_token(request, tokens) {
        return refusal;
    }
    let body = &request.body;
    let to =
        (request.query.get("receive_id_type").map(String::as_str), body["receive_id"].as_str());
    if !matches!(to, (Some("chat_id"), Some(GROUP)) | (Some("email"), Some(PERSON))) {
        return refuse(230_002, "Bot/User can NOT be out of the chat.");
    }
    let content = body["content"].as_str().unwrap_or_default();
    let Ok(card) = serde_json::from_str::<Value>(content) else {
        return refuse(230_001, "Your request contains an invalid request parameter, ext=content");
    };
    if content.len() > 30_000 {
        return refuse(230_025, "The length of the message content reaches its limit.");
    }
    let elements = card["elements"].as_array().map_or(&[][..], Vec::as_slice);
    let is_image = |it: &&Value| it["tag"] == "img";
    let is_known = |it: &Value| it["img_key"] == KEY && it["alt"]["tag"] == "plain_text";
    if body["msg_type"] != "interactive"
        || elements.is_empty()
        || !elements.iter().filter(is_image).all(is_known)
    {
        return refuse(230_099, "Failed to create card content");
    }
    let response = json!({"code": 0, "msg": "success", "data": {"message_id": "om_1"}});
    match body["uuid"].as_str() {
        Some(id) if id.len() > 50 => refuse(230_001, "invalid request parameter, ext=uuid"),
        Some(id) if !known.insert(format!("{to:?} {id}")) => Reply::not_shown(200, response),
        _ => Reply::shown(200, response).seen(json!({"to": to.1, "card": card})),
    }
}
