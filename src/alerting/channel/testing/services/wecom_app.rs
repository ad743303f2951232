//! WeCom's API for applications: issues tokens, truncates long messages, and drops duplicates and messages over a
//! member's limit, all with HTTP 200 and `errcode` 0.

use super::{FakeRequest, Reply, StandIn, Tokens};
use serde_json::{Value, json};
use std::collections::BTreeSet;

pub const CORP: &str = "ww0123456789abcdef";
pub const SECRET: &str = "secret-of-the-application";
pub const AGENT: u32 = 1_000_002;
pub const MEMBERS: [&str; 2] = ["zhang.san", "li.na"];

/// Also returns the tokens that it issues.
pub async fn start() -> (StandIn, Tokens) {
    let tokens = Tokens::default();
    let given = tokens.clone();
    let mut known = BTreeSet::new();
    let mut codes = vec![CODE];
    let rules = move |request: &FakeRequest| match (request.method.as_str(), request.path.as_str())
    {
        ("GET", "/cgi-bin/gettoken") => token(request, &given),
        ("POST", "/cgi-bin/message/send") => send(request, &given, &mut known),
        ("POST", "/cgi-bin/message/update_template_card") => change(request, &given, &mut codes),
        _ => Reply::not_shown(404, "not found"),
    };
    (StandIn::start_any("WeCom's applications", rules).await, tokens)
}

fn refuse(code: i64, reason: &str) -> Reply {
    let hint =
        "hint: [1704540159], from ip: 192.0.2.7, more info at https://open.work.weixin.qq.com";
    Reply::not_shown(200, json!({"errcode": code, "errmsg": format!("{reason}, {hint}")}))
}

fn token(request: &FakeRequest, tokens: &Tokens) -> Reply {
    tokens.count_request();
    let param = |name: &str| request.query.get(name).map_or("", String::as_str);
    if param("corpid") != CORP {
        return refuse(40_013, "invalid corpid");
    }
    if param("corpsecret") != SECRET {
        return refuse(40_001, "invalid credential");
    }
    let response = json!({"errcode": 0, "errmsg": "ok", "access_token": tokens.give(true),
        "expires_in": 7_200});
    Reply::not_shown(200, response)
}

/// The error for a missing or invalid token.
fn check_token(request: &FakeRequest, tokens: &Tokens) -> Option<Reply> {
    match request.query.get("access_token") {
        None => Some(refuse(41_001, "access_token missing")),
        Some(token) if !tokens.is_good(token) => Some(refuse(42_001, "access_token expired")),
        Some(_) => None,
    }
}

/// The code with which the first card can be edited, once.
const CODE: &str = "response-code-of-the-card";

fn change(request: &FakeRequest, tokens: &Tokens, codes: &mut Vec<&str>) -> Reply {
    if let Some(refusal) = check_token(request, tokens) {
        return refusal;
    }
    let body = &request.body;
    let n_codes = codes.len();
    codes.retain(|code| body["response_code"] != *code);
    if codes.len() == n_codes || body["agentid"] != AGENT || body["atall"] != 1 {
        return refuse(40_058, "invalid response_code");
    }
    Reply::shown(200, json!({"errcode": 0, "errmsg": "ok", "invaliduser": []}))
}

/// Whether a card has the fields that cards with buttons need.
fn is_card(card: &Value) -> bool {
    let id = card["task_id"].as_str().unwrap_or_default();
    let button = &card["button_list"][0];
    let is_set = |text: &Value| text.as_str().is_some_and(|text| !text.is_empty());
    card["card_type"] == "button_interaction"
        && (1..=128).contains(&id.len())
        && id.bytes().all(|b| b.is_ascii_alphanumeric() || b"_-@".contains(&b))
        && [&card["main_title"]["title"], &button["text"], &button["key"]].into_iter().all(is_set)
}

fn send(request: &FakeRequest, tokens: &Tokens, known: &mut BTreeSet<Vec<u8>>) -> Reply {
    if let Some(refusal) = check_token(request, tokens) {
        return refusal;
    }
    let body = &request.body;
    if body["agentid"] != AGENT {
        return refuse(40_056, "invalid agentid");
    }
    let card = &body["template_card"];
    let text = body["text"]["content"].as_str().filter(|_| body["msgtype"] == "text");
    if text.is_none() && !(body["msgtype"] == "template_card" && is_card(card)) {
        return refuse(40_008, "invalid message type");
    }
    let list = |field: &str| -> Vec<&str> {
        let list = body[field].as_str().unwrap_or_default();
        list.split('|').filter(|one| !one.is_empty()).collect()
    };
    let is_there = |who: &&str| MEMBERS.contains(who) || *who == "@all";
    let (existing, gone): (Vec<&str>, Vec<&str>) = list("touser").into_iter().partition(is_there);
    if existing.is_empty() && list("toparty").is_empty() && list("totag").is_empty() {
        return refuse(81_013, "user & party & tag all invalid");
    }
    let code = if text.is_none() { CODE } else { "" };
    let response = json!({"errcode": 0, "errmsg": "ok", "invaliduser": gone.join("|"), "msgid": "m",
        "response_code": code});
    let is_duplicate = body["enable_duplicate_check"] == 1 && !known.insert(request.raw.clone());
    if is_duplicate || known.len() > 30 {
        return Reply::not_shown(200, response);
    }
    let mut seen = body.clone();
    if let Some(text) = text {
        seen["text"]["content"] = Value::from(beginning(text, 2_048));
    }
    Reply::shown(200, response).seen(seen)
}

/// The longest prefix of whole characters within `bytes`.
fn beginning(text: &str, bytes: usize) -> &str {
    let ends = text.char_indices().map(|(at, c)| at + c.len_utf8());
    &text[..ends.take_while(|end| *end <= bytes).last().unwrap_or(0)]
}
