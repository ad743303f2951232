//! Feishu's interface for applications: gives a token for the secret, knows what sort of id it is shown,
//! shows a repeated `uuid` once, and says in the body what it thinks of a message.

use super::{Asked, Reply, StandIn, Tokens, form::Form};
use serde_json::{Value, json};
use std::collections::BTreeSet;

pub const APP: &str = "cli_0123456789abcdef";
pub const SECRET: &str = "secret-of-the-application";
/// A group that the bot is in, and somebody who may use it.
pub const GROUP: &str = "oc_0123456789abcdef";
pub const PERSON: &str = "li.na@corp.example";

/// With the tokens that it has given.
pub async fn start() -> (StandIn, Tokens) {
    let tokens = Tokens::default();
    let (given, mut known) = (tokens.clone(), BTreeSet::new());
    let rules = move |asked: &Asked| match (asked.method.as_str(), asked.path.as_str()) {
        ("POST", "/open-apis/auth/v3/tenant_access_token/internal") => token(asked, &given),
        ("POST", "/open-apis/im/v1/messages") => send(asked, &given, &mut known),
        ("PATCH", "/open-apis/im/v1/messages/om_1") => change(asked, &given),
        ("POST", "/open-apis/im/v1/images") => keep(asked, &given),
        _ => Reply::refused(404, "404 page not found"),
    };
    (StandIn::start_any("Feishu's applications", rules).await, tokens)
}

fn refuse(code: i64, why: &str) -> Reply {
    Reply::refused(400, json!({"code": code, "msg": why}))
}

fn token(asked: &Asked, tokens: &Tokens) -> Reply {
    tokens.ask();
    if asked.body != json!({"app_id": APP, "app_secret": SECRET}) {
        return Reply::refused(200, json!({"code": 10_014, "msg": "app secret invalid"}));
    }
    let answer = json!({"code": 0, "msg": "ok", "tenant_access_token": tokens.give(true),
        "expire": 7_200});
    Reply::refused(200, answer)
}

/// Why somebody without a good token hears nothing else.
fn stranger(asked: &Asked, tokens: &Tokens) -> Option<Reply> {
    let bearer = asked.headers.get("authorization").and_then(|it| it.to_str().ok());
    match bearer.and_then(|bearer| bearer.strip_prefix("Bearer ")) {
        None => Some(refuse(99_991_661, "Missing access token for authorization")),
        Some(token) if !tokens.is_good(token) => {
            Some(refuse(99_991_663, "Invalid access token for authorization"))
        }
        Some(_) => None,
    }
}

/// Of a picture that was sent before its message.
const KEY: &str = "img_v2_0123456789abcdef";

fn keep(asked: &Asked, tokens: &Tokens) -> Reply {
    if let Some(refusal) = stranger(asked, tokens) {
        return refusal;
    }
    let form = Form::of(asked);
    match form.filter(|form| form.text("image_type") == Some("message")) {
        Some(form) if form.has_picture("image") => {
            let data = json!({"image_key": KEY});
            Reply::refused(200, json!({"code": 0, "msg": "success", "data": data}))
        }
        _ => refuse(234_001, "Invalid request param."),
    }
}

/// Puts another card in the place of one that says that it may change for everybody.
fn change(asked: &Asked, tokens: &Tokens) -> Reply {
    if let Some(refusal) = stranger(asked, tokens) {
        return refusal;
    }
    let content = asked.body["content"].as_str().unwrap_or_default();
    match serde_json::from_str::<Value>(content) {
        Ok(card) if card["config"]["update_multi"] == true && content.len() <= 30_000 => {
            let answer = json!({"code": 0, "msg": "success", "data": {}});
            Reply::shown(200, answer).seen(json!({"changed": "om_1", "card": card}))
        }
        _ => refuse(230_099, "Failed to create card content"),
    }
}

fn send(asked: &Asked, tokens: &Tokens, known: &mut BTreeSet<String>) -> Reply {
    if let Some(refusal) = stranger(asked, tokens) {
        return refusal;
    }
    let body = &asked.body;
    let to = (asked.query.get("receive_id_type").map(String::as_str), body["receive_id"].as_str());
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
    let answer = json!({"code": 0, "msg": "success", "data": {"message_id": "om_1"}});
    match body["uuid"].as_str() {
        Some(id) if id.len() > 50 => refuse(230_001, "invalid request parameter, ext=uuid"),
        Some(id) if !known.insert(format!("{to:?} {id}")) => Reply::refused(200, answer),
        _ => Reply::shown(200, answer).seen(json!({"to": to.1, "card": card})),
    }
}
