//! WeCom's interface for applications: gives a token for the secret, cuts what is too long, drops what is
//! too much for a member or was said before, and answers 200 with `errcode` 0 to all of that.

use super::{Asked, Reply, StandIn, Tokens};
use serde_json::{Value, json};
use std::collections::BTreeSet;

pub const CORP: &str = "ww0123456789abcdef";
pub const SECRET: &str = "secret-of-the-application";
pub const AGENT: u32 = 1_000_002;
/// Who is there.
pub const MEMBERS: [&str; 2] = ["zhang.san", "li.na"];

/// With the tokens that it has given.
pub async fn start() -> (StandIn, Tokens) {
    let tokens = Tokens::default();
    let (given, mut known, mut codes) = (tokens.clone(), BTreeSet::new(), vec![CODE]);
    let rules = move |asked: &Asked| match (asked.method.as_str(), asked.path.as_str()) {
        ("GET", "/cgi-bin/gettoken") => token(asked, &given),
        ("POST", "/cgi-bin/message/send") => send(asked, &given, &mut known),
        ("POST", "/cgi-bin/message/update_template_card") => change(asked, &given, &mut codes),
        _ => Reply::refused(404, "not found"),
    };
    (StandIn::start_any("WeCom's applications", rules).await, tokens)
}

fn refuse(code: i64, why: &str) -> Reply {
    let hint =
        "hint: [1704540159], from ip: 192.0.2.7, more info at https://open.work.weixin.qq.com";
    Reply::refused(200, json!({"errcode": code, "errmsg": format!("{why}, {hint}")}))
}

fn token(asked: &Asked, tokens: &Tokens) -> Reply {
    tokens.ask();
    let said = |name: &str| asked.query.get(name).map_or("", String::as_str);
    if said("corpid") != CORP {
        return refuse(40_013, "invalid corpid");
    }
    if said("corpsecret") != SECRET {
        return refuse(40_001, "invalid credential");
    }
    let answer = json!({"errcode": 0, "errmsg": "ok", "access_token": tokens.give(true),
        "expires_in": 7_200});
    Reply::refused(200, answer)
}

/// Why somebody without a good token hears nothing else.
fn stranger(asked: &Asked, tokens: &Tokens) -> Option<Reply> {
    match asked.query.get("access_token") {
        None => Some(refuse(41_001, "access_token missing")),
        Some(token) if !tokens.is_good(token) => Some(refuse(42_001, "access_token expired")),
        Some(_) => None,
    }
}

/// By which the first card can be changed, once.
const CODE: &str = "response-code-of-the-card";

fn change(asked: &Asked, tokens: &Tokens, codes: &mut Vec<&str>) -> Reply {
    if let Some(refusal) = stranger(asked, tokens) {
        return refusal;
    }
    let (body, n_codes) = (&asked.body, codes.len());
    codes.retain(|code| body["response_code"] != *code);
    if codes.len() == n_codes || body["agentid"] != AGENT || body["atall"] != 1 {
        return refuse(40_058, "invalid response_code");
    }
    Reply::shown(200, json!({"errcode": 0, "errmsg": "ok", "invaliduser": []}))
}

/// Whether a card has what those with buttons need.
fn is_card(card: &Value) -> bool {
    let id = card["task_id"].as_str().unwrap_or_default();
    let button = &card["button_list"][0];
    let says = |text: &Value| text.as_str().is_some_and(|text| !text.is_empty());
    card["card_type"] == "button_interaction"
        && (1..=128).contains(&id.len())
        && id.bytes().all(|b| b.is_ascii_alphanumeric() || b"_-@".contains(&b))
        && [&card["main_title"]["title"], &button["text"], &button["key"]].into_iter().all(says)
}

fn send(asked: &Asked, tokens: &Tokens, known: &mut BTreeSet<Vec<u8>>) -> Reply {
    if let Some(refusal) = stranger(asked, tokens) {
        return refusal;
    }
    let body = &asked.body;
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
    let (there, gone): (Vec<&str>, Vec<&str>) = list("touser").into_iter().partition(is_there);
    if there.is_empty() && list("toparty").is_empty() && list("totag").is_empty() {
        return refuse(81_013, "user & party & tag all invalid");
    }
    let code = if text.is_none() { CODE } else { "" };
    let answer = json!({"errcode": 0, "errmsg": "ok", "invaliduser": gone.join("|"), "msgid": "m",
        "response_code": code});
    let is_again = body["enable_duplicate_check"] == 1 && !known.insert(asked.raw.clone());
    if is_again || known.len() > 30 {
        return Reply::refused(200, answer);
    }
    let mut seen = body.clone();
    if let Some(text) = text {
        seen["text"]["content"] = Value::from(beginning(text, 2_048));
    }
    Reply::shown(200, answer).seen(seen)
}

/// As many whole characters as have so many bytes.
fn beginning(text: &str, bytes: usize) -> &str {
    let ends = text.char_indices().map(|(at, c)| at + c.len_utf8());
    &text[..ends.take_while(|end| *end <= bytes).last().unwrap_or(0)]
}
