//! Aliyun voice calls: signed like SMS, only to Chinese numbers, and at most once to each. The state of a call can
//! be queried by its ID.

use super::{
    FakeRequest, Reply, StandIn,
    aliyun::{has_address, signed},
};
use serde_json::{Value, json};
use std::collections::BTreeSet;

pub const TEMPLATE: &str = "TTS_123456";
/// A number that never answers.
pub const OFF: &str = "13800000009";

pub async fn start() -> StandIn {
    let mut called = BTreeSet::new();
    StandIn::start("Aliyun's calls", move |request| handle(request, &mut called)).await
}

fn handle(request: &FakeRequest, called: &mut BTreeSet<String>) -> Reply {
    let refuse = |code: &str, reason: &str| {
        Reply::not_shown(200, json!({"Code": code, "Message": reason, "RequestId": "r"}))
    };
    let header = |name: &str| request.headers.get(name).map_or("", |it| it.to_str().unwrap());
    if header("authorization") != signed(request) {
        return refuse("SignatureDoesNotMatch", "no");
    }
    let param = |name: &str| request.query.get(name).map_or("", String::as_str);
    match (header("x-acs-action"), header("x-acs-version")) {
        ("SingleCallByTts", "2017-05-25") => {}
        ("QueryCallDetailByCallId", "2017-05-25") if param("ProdId") == "11010000138001" => {
            return call_state(param("CallId"), param("QueryDate"));
        }
        _ => return refuse("InvalidAction.NotFound", "no"),
    }
    if param("TtsCode") != TEMPLATE {
        return refuse("isv.TTS_TEMPLATE_ILLEGAL", "no");
    }
    let number = param("CalledNumber");
    let times = param("PlayTimes");
    if number.len() != 11 || !number.bytes().all(|b| b.is_ascii_digit()) {
        return refuse("isv.MOBILE_NUMBER_ILLEGAL", "no");
    }
    let params: Value = serde_json::from_str(param("TtsParam")).unwrap_or_default();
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
    let response = json!({"Code": "OK", "Message": "OK", "CallId": id, "RequestId": "r"});
    Reply::shown(200, response).seen(json!({"to": number, "says": params}))
}

/// The state of a call; `since` is in milliseconds.
fn call_state(id: &str, since: &str) -> Reply {
    let state = if id.starts_with(OFF) { "200003" } else { "200000" };
    let is_there = id.ends_with("^1") && since.len() == 13;
    let detail = if is_there { json!({"state": state}).to_string() } else { String::new() };
    let response = json!({"Code": "OK", "Message": "OK", "Data": detail, "RequestId": "r"});
    Reply::not_shown(200, response)
}
