//! Twilio's SMS and calls: accepts forms with the account's token, first reports them as queued, and gives the final
//! state to a later query.

use super::{FakeRequest, Reply, StandIn};
use reqwest::Url;
use serde_json::{Value, json};
use std::collections::HashMap;

pub const ACCOUNT: &str = "AC0123456789abcdef0123456789abcdef";
pub const TOKEN: &str = "token-of-the-account";
pub const OWN: &str = "+15551234567";
/// A reachable phone, one that is off, and one that can get neither SMS nor calls.
pub const PERSON: &str = "+15557654321";
pub const OFF: &str = "+15550000000";
pub const LANDLINE: &str = "+15550000006";

pub async fn start() -> StandIn {
    let mut made: Vec<Value> = Vec::new();
    let mut was_polled = false;
    let rules = move |request: &FakeRequest| {
        let login = data_encoding::BASE64.encode(format!("{ACCOUNT}:{TOKEN}").as_bytes());
        let authorization = request.headers.get("authorization").and_then(|it| it.to_str().ok());
        if authorization != Some(format!("Basic {login}").as_str()) {
            return refuse(401, 20_003, "Authenticate");
        }
        let prefix = format!("/2010-04-01/Accounts/{ACCOUNT}/");
        let Some(resource) =
            request.path.strip_prefix(&prefix).and_then(|it| it.strip_suffix(".json"))
        else {
            return refuse(404, 20_404, "The requested resource was not found");
        };
        let Some((_, id)) = resource.split_once('/') else {
            let form = form(request);
            let last = match make(resource, &form) {
                Ok(last) => last,
                Err((status, code, reason)) => return refuse(status, code, reason),
            };
            made.push(last);
            let id = format!("{}{}", if resource == "Calls" { "CA" } else { "SM" }, made.len());
            let response = json!({"sid": id, "status": "queued", "error_code": null});
            return Reply::shown(201, response).seen(json!(form));
        };
        let number = id.get(2..).and_then(|it| it.parse::<usize>().ok());
        let Some(last) = number.and_then(|number| made.get(number.checked_sub(1)?)) else {
            return refuse(404, 20_404, "The requested resource was not found");
        };
        let state = if was_polled { last.clone() } else { json!({"status": "queued"}) };
        was_polled = true;
        let mut response = json!({"sid": id, "error_code": null});
        response.as_object_mut().unwrap().extend(state.as_object().unwrap().clone());
        Reply::not_shown(200, response)
    };
    StandIn::start_any("Twilio", rules).await
}

fn refuse(status: u16, code: u32, reason: &str) -> Reply {
    let body = json!({"code": code, "message": reason, "more_info": "https://", "status": status});
    Reply::not_shown(status, body)
}

fn form(request: &FakeRequest) -> HashMap<String, String> {
    let is_form = request
        .headers
        .get("content-type")
        .is_some_and(|it| it == "application/x-www-form-urlencoded");
    let text = String::from_utf8(request.raw.clone()).unwrap();
    let url = Url::parse(&format!("http://form/?{text}")).unwrap();
    if is_form { url.query_pairs().into_owned().collect() } else { HashMap::new() }
}

/// The final state of a new resource, or the status, code and message of an error.
fn make(resource: &str, form: &HashMap<String, String>) -> Result<Value, (u16, u32, &'static str)> {
    let param = |name: &str| form.get(name).map_or("", String::as_str);
    if param("From") != OWN {
        return Err((400, 21_606, "The 'From' phone number is not a valid sender"));
    }
    match resource {
        "Messages" if param("Body").encode_utf16().count() > 1_600 => {
            return Err((400, 21_617, "The concatenated message body exceeds the limit"));
        }
        "Messages" if param("Body").is_empty() => {
            return Err((400, 21_602, "Message body is required"));
        }
        "Messages" => {}
        "Calls" if !is_read_out(param("Twiml")) => {
            return Err((400, 21_218, "Invalid ApplicationSid or Twiml"));
        }
        "Calls" => {
            return match param("To") {
                PERSON => Ok(json!({"status": "in-progress"})),
                OFF => Ok(json!({"status": "no-answer"})),
                _ => Err((400, 21_211, "Invalid 'To' Phone Number")),
            };
        }
        _ => return Err((404, 20_404, "The requested resource was not found")),
    }
    match param("To") {
        PERSON => Ok(json!({"status": "delivered"})),
        OFF => Ok(json!({"status": "undelivered", "error_code": 30_003})),
        LANDLINE => Err((400, 21_614, "'To' number is not a valid mobile number")),
        _ => Err((400, 21_211, "Invalid 'To' Phone Number")),
    }
}

/// Whether it is valid TwiML that reads out a text and does nothing else.
fn is_read_out(twiml: &str) -> bool {
    let inside = twiml.strip_prefix("<Response>").and_then(|it| it.strip_suffix("</Response>"));
    // If it waits for a key press, `Say` is inside `Gather`.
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
