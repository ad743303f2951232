//! Aliyun's calls: requests are signed like those of its text messages, numbers are of China, nobody is called
//! twice within a minute, and what became of a call is told by its id.

use super::{
    Asked, Reply, StandIn,
    aliyun::{has_address, signed},
};
use serde_json::{Value, json};
use std::collections::BTreeSet;

pub const TEMPLATE: &str = "TTS_123456";
/// Nobody answers there.
pub const OFF: &str = "13800000009";

pub async fn start() -> StandIn {
    let mut called = BTreeSet::new();
    StandIn::start("Aliyun's calls", move |asked| answer(asked, &mut called)).await
}

fn answer(asked: &Asked, called: &mut BTreeSet<String>) -> Reply {
    let refuse = |code: &str, why: &str| {
        Reply::refused(200, json!({"Code": code, "Message": why, "RequestId": "r"}))
    };
    let header = |name: &str| asked.headers.get(name).map_or("", |it| it.to_str().unwrap());
    if header("authorization") != signed(asked) {
        return refuse("SignatureDoesNotMatch", "no");
    }
    let said = |name: &str| asked.query.get(name).map_or("", String::as_str);
    match (header("x-acs-action"), header("x-acs-version")) {
        ("SingleCallByTts", "2017-05-25") => {}
        ("QueryCallDetailByCallId", "2017-05-25") if said("ProdId") == "11010000138001" => {
            return became(said("CallId"), said("QueryDate"));
        }
        _ => return refuse("InvalidAction.NotFound", "no"),
    }
    if said("TtsCode") != TEMPLATE {
        return refuse("isv.TTS_TEMPLATE_ILLEGAL", "no");
    }
    let (number, times) = (said("CalledNumber"), said("PlayTimes"));
    if number.len() != 11 || !number.bytes().all(|b| b.is_ascii_digit()) {
        return refuse("isv.MOBILE_NUMBER_ILLEGAL", "no");
    }
    let params: Value = serde_json::from_str(said("TtsParam")).unwrap_or_default();
    if params["what"].as_str().is_none_or(str::is_empty) || !["1", "2", "3"].contains(&times) {
        return refuse("isv.TEMPLATE_MISSING_PARAMETERS", "no");
    }
    if params["what"].as_str().is_some_and(has_address) {
        return refuse("isv.PARAM_NOT_SUPPORT_URL", "no");
    }
    if !called.insert(number.to_owned()) {
        return refuse("isv.BUSINESS_LIMIT_CONTROL", "触发分钟级流控Permits:1");
    }
    let id = format!("{number}^1");
    let answer = json!({"Code": "OK", "Message": "OK", "CallId": id, "RequestId": "r"});
    Reply::shown(200, answer).seen(json!({"to": number, "says": params}))
}

/// Of a call since a time in milliseconds.
fn became(id: &str, since: &str) -> Reply {
    let state = if id.starts_with(OFF) { "200003" } else { "200000" };
    let is_there = id.ends_with("^1") && since.len() == 13;
    let detail = if is_there { json!({"state": state}).to_string() } else { String::new() };
    let answer = json!({"Code": "OK", "Message": "OK", "Data": detail, "RequestId": "r"});
    Reply::refused(200, answer)
}
