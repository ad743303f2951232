//! Twilio, for messages and calls: takes forms from who shows the account's token, says at first only that it has
//! them, and tells whoever asks later how it went.

use super::{Asked, Reply, StandIn};
use reqwest::Url;
use serde_json::{Value, json};
use std::collections::HashMap;

pub const ACCOUNT: &str = "AC0123456789abcdef0123456789abcdef";
pub const TOKEN: &str = "token-of-the-account";
pub const OWN: &str = "+15551234567";
/// Somebody who reads and answers; a telephone that is off; one that takes no text messages, and is no number to call.
pub const PERSON: &str = "+15557654321";
pub const OFF: &str = "+15550000000";
pub const LANDLINE: &str = "+15550000006";

pub async fn start() -> StandIn {
    let mut made: Vec<Value> = Vec::new();
    let mut asked_before = false;
    let rules = move |asked: &Asked| {
        let login = data_encoding::BASE64.encode(format!("{ACCOUNT}:{TOKEN}").as_bytes());
        let shown = asked.headers.get("authorization").and_then(|it| it.to_str().ok());
        if shown != Some(format!("Basic {login}").as_str()) {
            return refuse(401, 20_003, "Authenticate");
        }
        let below = format!("/2010-04-01/Accounts/{ACCOUNT}/");
        let Some(what) = asked.path.strip_prefix(&below).and_then(|it| it.strip_suffix(".json"))
        else {
            return refuse(404, 20_404, "The requested resource was not found");
        };
        let Some((_, id)) = what.split_once('/') else {
            let form = form(asked);
            let last = match make(what, &form) {
                Ok(last) => last,
                Err((status, code, why)) => return refuse(status, code, why),
            };
            made.push(last);
            let id = format!("{}{}", if what == "Calls" { "CA" } else { "SM" }, made.len());
            let answer = json!({"sid": id, "status": "queued", "error_code": null});
            return Reply::shown(201, answer).seen(json!(form));
        };
        let number = id.get(2..).and_then(|it| it.parse::<usize>().ok());
        let Some(last) = number.and_then(|number| made.get(number.checked_sub(1)?)) else {
            return refuse(404, 20_404, "The requested resource was not found");
        };
        let state = if asked_before { last.clone() } else { json!({"status": "queued"}) };
        asked_before = true;
        let mut answer = json!({"sid": id, "error_code": null});
        answer.as_object_mut().unwrap().extend(state.as_object().unwrap().clone());
        Reply::refused(200, answer)
    };
    StandIn::start_any("Twilio", rules).await
}

fn refuse(status: u16, code: u32, why: &str) -> Reply {
    let body = json!({"code": code, "message": why, "more_info": "https://", "status": status});
    Reply::refused(status, body)
}

fn form(asked: &Asked) -> HashMap<String, String> {
    let is_form = asked
        .headers
        .get("content-type")
        .is_some_and(|it| it == "application/x-www-form-urlencoded");
    let text = String::from_utf8(asked.raw.clone()).unwrap();
    let url = Url::parse(&format!("http://form/?{text}")).unwrap();
    if is_form { url.query_pairs().into_owned().collect() } else { HashMap::new() }
}

/// What will be known of it in the end, or status, code and words of a refusal.
fn make(what: &str, form: &HashMap<String, String>) -> Result<Value, (u16, u32, &'static str)> {
    let said = |name: &str| form.get(name).map_or("", String::as_str);
    if said("From") != OWN {
        return Err((400, 21_606, "The 'From' phone number is not a valid sender"));
    }
    match what {
        "Messages" if said("Body").encode_utf16().count() > 1_600 => {
            return Err((400, 21_617, "The concatenated message body exceeds the limit"));
        }
        "Messages" if said("Body").is_empty() => {
            return Err((400, 21_602, "Message body is required"));
        }
        "Messages" => {}
        "Calls" if !is_read_out(said("Twiml")) => {
            return Err((400, 21_218, "Invalid ApplicationSid or Twiml"));
        }
        "Calls" => {
            return match said("To") {
                PERSON => Ok(json!({"status": "in-progress"})),
                OFF => Ok(json!({"status": "no-answer"})),
                _ => Err((400, 21_211, "Invalid 'To' Phone Number")),
            };
        }
        _ => return Err((404, 20_404, "The requested resource was not found")),
    }
    match said("To") {
        PERSON => Ok(json!({"status": "delivered"})),
        OFF => Ok(json!({"status": "undelivered", "error_code": 30_003})),
        LANDLINE => Err((400, 21_614, "'To' number is not a valid mobile number")),
        _ => Err((400, 21_211, "Invalid 'To' Phone Number")),
    }
}

/// Whether it is what Twilio takes for a text in some language, with nothing else in it.
fn is_read_out(twiml: &str) -> bool {
    let inside = twiml.strip_prefix("<Response>").and_then(|it| it.strip_suffix("</Response>"));
    // Where it waits for a key, what is read out stands within that.
    let inside = inside.and_then(|it| match it.strip_prefix("<Gather ") {
        Some(gather) => Some(gather.strip_suffix("</Gather>")?.split_once('>')?.1),
        None => Some(it),
    });
    let inside = inside
        .and_then(|it| it.strip_prefix("<Say language=\""))
        .and_then(|rest| rest.strip_suffix("</Say>"))
        .and_then(|rest| rest.split_once('>'));
    inside.is_some_and(|(_, text)| !text.trim().is_empty() && !text.contains('<'))
        && twiml.chars().count() <= 4_000
}
