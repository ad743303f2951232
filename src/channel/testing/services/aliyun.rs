//! Aliyun's text messages: checks the signature of each request, its time and that it is no repetition, and
//! wants short variables without addresses.

use super::{Asked, Reply, StandIn};
use data_encoding::HEXLOWER;
use ring::{digest, hmac};
use serde_json::{Value, json};
use std::{collections::BTreeSet, fmt::Write as _};

pub const KEY: &str = "LTAI-of-the-user";
pub const SECRET: &str = "secret-of-the-access-key";
pub const SIGN_NAME: &str = "值守";
pub const TEMPLATE: &str = "SMS_123456";
/// Whom no message reaches.
pub const GONE: &str = "13900000000";
/// On Aliyun's list of forbidden words.
pub const FORBIDDEN: &str = "lottery";
/// What a message is called once it is taken.
const MESSAGE: &str = "9006";
/// Variables of the template.
const VARIABLES: [&str; 2] = ["host", "what"];

pub async fn start() -> StandIn {
    let mut nonces = BTreeSet::new();
    StandIn::start("Aliyun's text messages", move |asked| answer(asked, &mut nonces)).await
}

fn answer(asked: &Asked, nonces: &mut BTreeSet<String>) -> Reply {
    let refuse = |status, code: &str| {
        Reply::refused(status, json!({"Code": code, "Message": "no", "RequestId": "r"}))
    };
    let header = |name: &str| asked.headers.get(name).map_or("", |it| it.to_str().unwrap());
    if header("authorization") != signed(asked) {
        return refuse(400, "SignatureDoesNotMatch");
    }
    if !nonces.insert(header("x-acs-signature-nonce").to_owned()) {
        return refuse(400, "SignatureNonceUsed");
    }
    let said = |name: &str| asked.query.get(name).map_or("", String::as_str);
    match (header("x-acs-action"), header("x-acs-version")) {
        ("SendSms", "2017-05-25") => {}
        ("QuerySendDetails", "2017-05-25") if said("BizId") == MESSAGE => return details(asked),
        _ => return refuse(404, "InvalidAction.NotFound"),
    }
    if said("SignName") != SIGN_NAME {
        return refuse(200, "isv.SMS_SIGNATURE_ILLEGAL");
    }
    if said("TemplateCode") != TEMPLATE {
        return refuse(200, "isv.SMS_TEMPLATE_ILLEGAL");
    }
    if !said("PhoneNumbers").bytes().all(|b| b.is_ascii_digit()) {
        return refuse(200, "isv.MOBILE_NUMBER_ILLEGAL");
    }
    let params: Value = serde_json::from_str(said("TemplateParam")).unwrap_or_default();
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
        .seen(json!({"to": said("PhoneNumbers"), "says": params}))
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

/// What the operator has said of a message.
fn details(asked: &Asked) -> Reply {
    let said = |name: &str| asked.query.get(name).map_or("", String::as_str);
    let is_day =
        said("SendDate").len() == 8 && said("SendDate").bytes().all(|b| b.is_ascii_digit());
    let is_there = is_day && said("PageSize") == "1" && said("CurrentPage") == "1";
    let (status, code) =
        if said("PhoneNumber") == GONE { (2, "MOBILE_NOT_ON_SERVICE") } else { (3, "DELIVERED") };
    let detail = json!({"PhoneNum": said("PhoneNumber"), "SendStatus": status, "ErrCode": code});
    let all = if is_there { vec![detail] } else { Vec::new() };
    let details = json!({"SmsSendDetailDTO": all});
    Reply::refused(200, json!({"Code": "OK", "Message": "OK", "SmsSendDetailDTOs": details}))
}

/// What the header `Authorization` should be.
pub fn signed(asked: &Asked) -> String {
    let mut query: Vec<_> = asked.query.iter().collect();
    query.sort();
    let query: Vec<String> =
        query.iter().map(|(name, value)| format!("{}={}", encoded(name), encoded(value))).collect();
    let names =
        "host;x-acs-action;x-acs-content-sha256;x-acs-date;x-acs-signature-nonce;x-acs-version";
    let mut lines = String::new();
    for name in names.split(';') {
        let value = asked.headers.get(name).map_or("", |it| it.to_str().unwrap());
        writeln!(lines, "{name}:{value}").unwrap();
    }
    let hash = |text: &[u8]| HEXLOWER.encode(digest::digest(&digest::SHA256, text).as_ref());
    let canonical =
        [asked.method.as_str(), &asked.path, &query.join("&"), &lines, names, &hash(&asked.raw)]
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
