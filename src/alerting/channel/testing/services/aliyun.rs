//! Aliyun SMS: checks the signature and nonce of each request, and requires short variables without addresses.

use super::{FakeRequest, Reply, StandIn};
use data_encoding::HEXLOWER;
use ring::{digest, hmac};
use serde_json::{Value, json};
use std::{collections::BTreeSet, fmt::Write as _};

pub const KEY: &str = "LTAI-of-the-user";
pub const SECRET: &str = "secret-of-the-access-key";
pub const SIGN_NAME: &str = "值守";
pub const TEMPLATE: &str = "SMS_123456";
/// A number that no message reaches.
pub const GONE: &str = "13900000000";
/// On Aliyun's list of forbidden words.
pub const FORBIDDEN: &str = "lottery";
/// The ID of an accepted message.
const MESSAGE: &str = "9006";
/// Variables of the template.
const VARIABLES: [&str; 2] = ["host", "what"];

pub async fn start() -> StandIn {
    let mut nonces = BTreeSet::new();
    StandIn::start("Aliyun's text messages", move |request| handle(request, &mut nonces)).await
}

fn handle(request: &FakeRequest, nonces: &mut BTreeSet<String>) -> Reply {
    let refuse = |status, code: &str| {
        Reply::not_shown(status, json!({"Code": code, "Message": "no", "RequestId": "r"}))
    };
    let header = |name: &str| request.headers.get(name).map_or("", |it| it.to_str().unwrap());
    if header("authorization") != signed(request) {
        return refuse(400, "SignatureDoesNotMatch");
    }
    if !nonces.insert(header("x-acs-signature-nonce").to_owned()) {
        return refuse(400, "SignatureNonceUsed");
    }
    let param = |name: &str| request.query.get(name).map_or("", String::as_str);
    match (header("x-acs-action"), header("x-acs-version")) {
        ("SendSms", "2017-05-25") => {}
        ("QuerySendDetails", "2017-05-25") if param("BizId") == MESSAGE => return details(request),
        _ => return refuse(404, "InvalidAction.NotFound"),
    }
    if param("SignName") != SIGN_NAME {
        return refuse(200, "isv.SMS_SIGNATURE_ILLEGAL");
    }
    if param("TemplateCode") != TEMPLATE {
        return refuse(200, "isv.SMS_TEMPLATE_ILLEGAL");
    }
    if !param("PhoneNumbers").bytes().all(|b| b.is_ascii_digit()) {
        return refuse(200, "isv.MOBILE_NUMBER_ILLEGAL");
    }
    let params: Value = serde_json::from_str(param("TemplateParam")).unwrap_or_default();
    for name in VARIABLES {
        match params[name].as_str() {
            None | Some("") => return refuse(200, "isv.TEMPLATE_MISSING_PARAMETERS"),
            Some(text) if has_address(text) => return refuse(200, "isv.PARAM_NOT_SUPPORT_URL"),
            Some(text) if text.contains(FORBIDDEN) => {
                return refuse(200, "isv.BLACK_KEY_CONTROL_LIMIT");
            }
            Some(text) if text.chars().count() > 35 => {
                return refuse(200, "isv.PARAM_LENGTH_LIMIT");
            }
            Some(_) => {}
        }
    }
    Reply::shown(200, json!({"Code": "OK", "Message": "OK", "BizId": MESSAGE, "RequestId": "r"}))
        .seen(json!({"to": param("PhoneNumbers"), "says": params}))
}

/// Whether it has a URL, an IPv4 address or a domain.
pub(super) fn has_address(text: &str) -> bool {
    let is_address = |word: &str| {
        let is_top_level =
            |end: &str| end.len() > 1 && end.bytes().all(|b| b.is_ascii_alphabetic());
        word.parse::<std::net::Ipv4Addr>().is_ok()
            || word
                .rsplit_once('.')
                .is_some_and(|(name, end)| !name.is_empty() && is_top_level(end))
    };
    text.contains("://")
        || text.split(|c: char| !c.is_ascii_alphanumeric() && c != '.').any(is_address)
}

/// The carrier's delivery report.
fn details(request: &FakeRequest) -> Reply {
    let param = |name: &str| request.query.get(name).map_or("", String::as_str);
    let is_day =
        param("SendDate").len() == 8 && param("SendDate").bytes().all(|b| b.is_ascii_digit());
    let is_there = is_day && param("PageSize") == "1" && param("CurrentPage") == "1";
    let (status, code) =
        if param("PhoneNumber") == GONE { (2, "MOBILE_NOT_ON_SERVICE") } else { (3, "DELIVERED") };
    let detail = json!({"PhoneNum": param("PhoneNumber"), "SendStatus": status, "ErrCode": code});
    let all = if is_there { vec![detail] } else { Vec::new() };
    let details = json!({"SmsSendDetailDTO": all});
    Reply::not_shown(200, json!({"Code": "OK", "Message": "OK", "SmsSendDetailDTOs": details}))
}

/// The expected `Authorization` header.
pub fn signed(request: &FakeRequest) -> String {
    let mut query: Vec<_> = request.query.iter().collect();
    query.sort();
    let query: Vec<String> =
        query.iter().map(|(name, value)| format!("{}={}", encoded(name), encoded(value))).collect();
    let names =
        "host;x-acs-action;x-acs-content-sha256;x-acs-date;x-acs-signature-nonce;x-acs-version";
    let mut lines = String::new();
    for name in names.split(';') {
        let value = request.headers.get(name).map_or("", |it| it.to_str().unwrap());
        writeln!(lines, "{name}:{value}").unwrap();
    }
    let hash = |text: &[u8]| HEXLOWER.encode(digest::digest(&digest::SHA256, text).as_ref());
    let canonical = [
        request.method.as_str(),
        &request.path,
        &query.join("&"),
        &lines,
        names,
        &hash(&request.raw),
    ]
    .join("\n");
    let key = hmac::Key::new(hmac::HMAC_SHA256, SECRET.as_bytes());
    let text = format!("ACS3-HMAC-SHA256\n{}", hash(canonical.as_bytes()));
    let signature = HEXLOWER.encode(hmac::sign(&key, text.as_bytes()).as_ref());
    format!("ACS3-HMAC-SHA256 Credential={KEY},SignedHeaders={names},Signature={signature}")
}

fn encoded(text: &str) -> String {
    let mut out = String::new();
    for byte in text.bytes() {
        match byte {
            b'A'..=b'Z' | b'a'..=b'z' | b'0'..=b'9' | b'-' | b'_' | b'.' | b'~' => {
                out.push(char::from(byte));
            }
            _ => write!(out, "%{byte:02X}").unwrap(),
        }
    }
    out
}
