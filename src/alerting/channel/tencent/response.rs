//! Classifies Tencent Cloud's responses. An error applies to the request or to one number, always under HTTP 200.

use super::super::dialect::SendResult;
use crate::{
    cause::Cause,
    outcome::{Class, Outcome},
};
use serde::Deserialize;
use serde_json::Value;

/// Tencent has limits per half minute, hour and day.
const MINUTE_MS: u64 = 60_000;
const HOUR_MS: u64 = 3_600_000;

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Envelope {
    response: Response,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Response {
    error: Option<Status>,
    #[serde(default)]
    send_status_set: Vec<Status>,
    /// Set for a started voice call.
    send_status: Option<Value>,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Status {
    code: String,
    #[serde(default)]
    message: String,
}

/// `success_reason` is the text for a success. `None` if the response is not from Tencent.
pub(crate) fn classify(body: &[u8], success_reason: &str) -> Option<SendResult> {
    let Envelope { response } = serde_json::from_slice(body).ok()?;
    if response.error.is_none() && response.send_status.is_some() {
        return Some(SendResult::accepted(Class::Accepted, success_reason));
    }
    let Status { code, message } =
        response.error.or_else(|| response.send_status_set.into_iter().next())?;
    let detail = format!("Tencent Cloud {code}: {message}");
    let refused = |cause| SendResult::failed(Class::Rejected, cause, detail.as_str());
    let (group, sub_code) = code.split_once('.').unwrap_or((code.as_str(), ""));
    Some(match (group, sub_code) {
        ("Ok", _) => SendResult::accepted(Class::Accepted, success_reason),
        ("LimitExceeded", sub_code) if sub_code.contains("Daily") || sub_code.contains("Hour") => {
            SendResult::limited(HOUR_MS, detail)
        }
        ("LimitExceeded" | "RequestLimitExceeded", _) => SendResult::limited(MINUTE_MS, detail),
        ("InternalError", _) => SendResult::failed(Class::Retry, Cause::Busy, detail),
        ("InvalidParameterValue", "TemplateParameterLengthLimit" | "ContentLengthLimit") => {
            SendResult::TooLong(Outcome::with_cause(Class::Rejected, Cause::TooLong, detail))
        }
        ("FailedOperation", "ContainSensitiveWord")
        | ("InvalidParameterValue", "ProhibitedUseUrlInTemplateParameter") => {
            SendResult::Garbled(Outcome::with_cause(Class::Rejected, Cause::Content, detail))
        }
        ("FailedOperation", "PhoneNumberInBlacklist") => refused(Cause::Recipient),
        ("FailedOperation", sub_code) if sub_code.contains("Balance") => refused(Cause::Account),
        ("FailedOperation", sub_code)
            if sub_code.contains("Template") || sub_code.contains("Signature") =>
        {
            refused(Cause::Template)
        }
        ("InvalidParameterValue", sub_code)
            if sub_code.contains("PhoneNumber") || sub_code.contains("CalledNumber") =>
        {
            refused(Cause::Recipient)
        }
        ("InvalidParameterValue", sub_code) if sub_code.contains("Template") => {
            refused(Cause::Template)
        }
        ("AuthFailure", "SignatureExpire") => refused(Cause::Clock),
        ("AuthFailure", _) => refused(Cause::Credentials),
        ("UnauthorizedOperation", sub_code) if sub_code.contains("Ip") => refused(Cause::Sender),
        ("UnauthorizedOperation", _) => refused(Cause::Permission),
        _ => SendResult::unrecognized(detail),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_call_and_the_number_have_codes_of_their_own() {
        let of_call = |code: &str| {
            let body = format!(r#"{{"Response":{{"Error":{{"Code":"{code}","Message":"x"}}}}}}"#);
            classify(body.as_bytes(), "queued").unwrap().outcome()
        };
        let of_number = |code: &str| {
            let status = format!(r#"{{"SerialNo":"","PhoneNumber":"+86","Code":"{code}"}}"#);
            let body = format!(r#"{{"Response":{{"SendStatusSet":[{status}],"RequestId":"r"}}}}"#);
            classify(body.as_bytes(), "queued").unwrap().outcome()
        };
        assert_eq!(of_number("Ok").class, Class::Accepted);
        let called = r#"{"Response":{"SendStatus":{"CallId":"c"},"RequestId":"r"}}"#;
        assert_eq!(classify(called.as_bytes(), "").unwrap().outcome().class, Class::Accepted);
        for (code, class, wait_ms) in [
            ("LimitExceeded.PhoneNumberThirtySecondLimit", Class::Limited, Some(MINUTE_MS)),
            ("LimitExceeded.PhoneNumberOneHourLimit", Class::Limited, Some(HOUR_MS)),
            ("LimitExceeded.PhoneNumberDailyLimit", Class::Limited, Some(HOUR_MS)),
            ("RequestLimitExceeded", Class::Limited, Some(MINUTE_MS)),
            ("InternalError.Timeout", Class::Retry, None),
            ("AuthFailure.SignatureExpire", Class::Rejected, None),
            ("FailedOperation.TemplateIncorrectOrUnapproved", Class::Rejected, None),
        ] {
            for outcome in [of_call(code), of_number(code)] {
                assert_eq!((outcome.class, outcome.wait_ms), (class, wait_ms), "{code}");
            }
        }
        assert_eq!(of_call("AuthFailure.SignatureExpire").cause, Some(Cause::Clock));
        for foreign in ["<html>", "", r#"{"Response":{}}"#, r#"{"errcode":0}"#] {
            assert_eq!(classify(foreign.as_bytes(), "queued"), None, "{foreign}");
        }
    }
}
