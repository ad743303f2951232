//! A WeChat official account with one template: issues a stable token, checks the length of each field, and shows a
//! repeated `client_msg_id` once.

use super::{FakeRequest, Reply, StandIn, Tokens};
use serde_json::json;
use std::collections::BTreeSet;

pub const APP: &str = "wx0123456789abcdef";
pub const SECRET: &str = "secret-of-the-account";
pub const TEMPLATE: &str = "ngqIpbwh8bUfcSsECmogfXcV14J0tQlEpBO27izEYtY";
pub const FOLLOWER: &str = "o6_bmjrPTlm6_2sgVt7hMZOPfL2M";

/// The fields of the template, each with the characters that it takes.
const FIELDS: [(&str, usize); 3] = [("thing1", 20), ("time2", 20), ("character_string3", 32)];

/// Also returns the tokens that it issues.
pub async fn start() -> (StandIn, Tokens) {
    let tokens = Tokens::default();
    let given = tokens.clone();
    let mut known = BTreeSet::new();
    let rules = move |request: &FakeRequest| match request.path.as_str() {
        "/cgi-bin/stable_token" => token(request, &given),
        "/cgi-bin/message/template/send" => send(request, &given, &mut known),
        _ => Reply::not_shown(404, ""),
    };
    (StandIn::start("WeChat's official account", rules).await, tokens)
}

fn refuse(code: i64, reason: &str) -> Reply {
    Reply::not_shown(200, json!({"errcode": code, "errmsg": format!("{reason} rid: 6543-21")}))
}

fn token(request: &FakeRequest, tokens: &Tokens) -> Reply {
    tokens.count_request();
    let body = &request.body;
    if body["grant_type"] != "client_credential" || body["appid"] != APP {
        return refuse(40_013, "invalid appid");
    }
    if body["secret"] != SECRET {
        return refuse(40_001, "invalid credential");
    }
    let is_forced = body["force_refresh"] == true;
    if is_forced {
        tokens.revoke();
    }
    let token = tokens.give(is_forced);
    Reply::not_shown(200, json!({"access_token": token, "expires_in": 7_200}))
}

fn send(request: &FakeRequest, tokens: &Tokens, known: &mut BTreeSet<String>) -> Reply {
    let body = &request.body;
    if request.query.get("access_token").is_none_or(|token| !tokens.is_good(token)) {
        return refuse(40_001, "invalid credential, access_token is invalid or not latest");
    }
    if body["touser"] != FOLLOWER {
        return refuse(40_003, "invalid openid");
    }
    if body["template_id"] != TEMPLATE {
        return refuse(40_037, "invalid template_id");
    }
    for (field, max) in FIELDS {
        let is_good = |text: &str| {
            let is_plain = !field.starts_with("character_string") || text.is_ascii();
            (1..=max).contains(&text.chars().count()) && is_plain
        };
        if !body["data"][field]["value"].as_str().is_some_and(is_good) {
            return refuse(47_003, &format!("argument invalid! data.{field}.value invalid"));
        }
    }
    let is_chinese = |text: &str| {
        text.chars().count() <= 5 && text.chars().all(|c| c.len_utf8() == 3 && c.is_alphabetic())
    };
    if body["data"]["phrase4"]["value"].as_str().is_some_and(|text| !is_chinese(text)) {
        return refuse(47_003, "argument invalid! data.phrase4.value invalid");
    }
    let response = json!({"errcode": 0, "errmsg": "ok", "msgid": 200_163_836});
    match body["client_msg_id"].as_str() {
        Some(id) if !known.insert(id.to_owned()) => Reply::not_shown(200, response),
        _ => Reply::shown(200, response),
    }
}
