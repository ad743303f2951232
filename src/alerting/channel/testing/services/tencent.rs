//! Tencent Cloud SMS: checks the signature and time of each request, and gives a result for each number. Variables
//! may have six characters, as in new accounts. Delivery reports are queried by number, and include other messages.

use super::{FakeRequest, Reply, StandIn};
use data_encoding::HEXLOWER;
use ring::{digest, hmac};
use serde_json::{Value, json};
use std::time::{SystemTime, UNIX_EPOCH};

pub const KEY: &str = "AKID-of-the-user";
pub const SECRET: &str = "secret-of-the-api-key";
pub const APP: &str = "1400000000";
pub const SIGN_NAME: &str = "值守";
pub const TEMPLATE: &str = "1234567";
/// A number that the carrier cannot reach.
pub const GONE: &str = "+8613700000000";
/// The ID of an accepted message.
pub const MESSAGE: &str = "5000:1045710669157053657849499619";
/// How long delivery reports are kept, in seconds.
const WEEK: u64 = 7 * 86_400;

pub async fn start() -> StandIn {
    StandIn::start("Tencent's text messages", handle).await
}

fn handle(request: &FakeRequest) -> Reply {
    let refuse = |code: &str| {
        let error = json!({"Code": code, "Message": "no"});
        Reply::not_shown(200, json!({"Response": {"Error": error, "RequestId": "r"}}))
    };
    let header = |name: &str| request.headers.get(name).map_or("", |it| it.to_str().unwrap());
    #[allow(clippy::disallowed_methods, reason = "somebody else's clock")]
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_secs();
    let at: u64 = header("x-tc-timestamp").parse().unwrap_or(0);
    if now.abs_diff(at) > 300 {
        return refuse("AuthFailure.SignatureExpire");
    }
    if header("authorization") != signed(request, at, "sms") {
        return refuse("AuthFailure.SignatureFailure");
    }
    if (header("x-tc-version"), header("x-tc-region")) != ("2021-01-11", "ap-guangzhou") {
        return refuse("InvalidAction");
    }
    let body = &request.body;
    if body["SmsSdkAppId"] != APP {
        return refuse("UnauthorizedOperation.SmsSdkAppIdVerifyFail");
    }
    match header("x-tc-action") {
        "SendSms" => {}
        "PullSmsSendStatusByPhoneNumber" => {
            return delivery_reports(body, now).unwrap_or_else(refuse);
        }
        _ => return refuse("InvalidAction"),
    }
    if body["SignName"] != SIGN_NAME || body["TemplateId"] != TEMPLATE {
        return refuse("FailedOperation.TemplateIncorrectOrUnapproved");
    }
    let is_short = |text: &Value| text.as_str().is_some_and(|text| text.chars().count() <= 6);
    if !body["TemplateParamSet"].as_array().is_some_and(|set| set.iter().all(is_short)) {
        return refuse("InvalidParameterValue.TemplateParameterLengthLimit");
    }
    let number = body["PhoneNumberSet"][0].as_str().unwrap_or_default();
    let (code, is_accepted) = match number {
        "+8613800000000" | GONE => ("Ok", true),
        _ => ("FailedOperation.PhoneNumberInBlacklist", false),
    };
    let status = json!({"SerialNo": MESSAGE, "PhoneNumber": number, "Code": code, "Message": "x"});
    let response = json!({"Response": {"SendStatusSet": [status], "RequestId": "r"}});
    if is_accepted { Reply::shown(200, response) } else { Reply::not_shown(200, response) }
}

/// The delivery reports for a number, or the error code of an invalid query.
fn delivery_reports(body: &Value, now: u64) -> Result<Reply, &'static str> {
    let is_within = |field: &str, from: u64, to: u64| {
        body[field].as_u64().is_some_and(|value| (from..=to).contains(&value))
    };
    let number = body["PhoneNumber"].as_str().unwrap_or_default();
    if !number.strip_prefix('+').is_some_and(|it| it.bytes().all(|b| b.is_ascii_digit())) {
        return Err("InvalidParameterValue.IncorrectPhoneNumber");
    }
    if !is_within("BeginTime", now - WEEK, now) {
        return Err("InvalidParameterValue.BeginTimeVerifyFail");
    }
    if !is_within("Offset", 0, 0) {
        return Err("InvalidParameterValue.OffsetVerifyFail");
    }
    if !is_within("Limit", 1, 100) {
        return Err("InvalidParameterValue.LimitVerifyFail");
    }
    let report = |id: &str, status: &str, code: &str| {
        json!({"SerialNo": id, "ReportStatus": status, "Description": code,
            "PhoneNumber": number, "CountryCode": "86", "UserReceiveTime": now, "SessionContext": ""})
    };
    let (status, code) = if number == GONE { ("FAIL", "UNDELIV") } else { ("SUCCESS", "DELIVRD") };
    let all = [report("5000:1", "FAIL", "EXPIRED"), report(MESSAGE, status, code)];
    let response = json!({"Response": {"PullSmsSendStatusSet": all, "RequestId": "r"}});
    Ok(Reply::not_shown(200, response))
}

/// The expected `Authorization` header.
pub fn signed(request: &FakeRequest, at: u64, service: &str) -> String {
    let hash = |text: &[u8]| HEXLOWER.encode(digest::digest(&digest::SHA256, text).as_ref());
    let sign = |key: &[u8], text: &str| {
        hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, key), text.as_bytes()).as_ref().to_vec()
    };
    let header = |name: &str| request.headers.get(name).map_or("", |it| it.to_str().unwrap());
    let names = "content-type;host;x-tc-action";
    let canonical = [
        "POST",
        "/",
        "",
        &format!("content-type:{}", header("content-type")),
        &format!("host:{}", header("host")),
        &format!("x-tc-action:{}", header("x-tc-action").to_lowercase()),
        "",
        names,
        &hash(&request.raw),
    ];
    let day = jiff::Timestamp::from_second(at.try_into().unwrap()).unwrap();
    let day = day.strftime("%Y-%m-%d").to_string();
    let scope = format!("{day}/{service}/tc3_request");
    let text = format!("TC3-HMAC-SHA256\n{at}\n{scope}\n{}", hash(canonical.join("\n").as_bytes()));
    let day_key = sign(format!("TC3{SECRET}").as_bytes(), &day);
    let key = sign(&sign(&day_key, service), "tc3_request");
    let signature = HEXLOWER.encode(&sign(&key, &text));
    format!(
        "TC3-HMAC-SHA256 Credential={KEY}/{scope}, SignedHeaders={names}, Signature={signature}"
    )
}
