//! What an answer means: Tencent says it for the call as a whole, or for the number. HTTP says 200 to both.

use super::super::dialect::SendResult;
use crate::{
    cause::Cause,
    outcome::{Class, Outcome},
};
use serde::Deserialize;
use serde_json::Value;

/// Their limits are by half a minute, the hour and the day.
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
    /// Of a call that has begun.
    send_status: Option<Value>,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Status {
    code: String,
    #[serde(default)]
    message: String,
}

/// `taken` says what a good one means; `None` when it is not an answer of Tencent's.
pub(crate) fn classify(body: &[u8], taken: &str) -> Option<SendResult> {
    let Envelope { response } = serde_json::from_slice(body).ok()?;
    if response.error.is_none() && response.send_status.is_some() {
        return Some(SendResult::taken(Class::Accepted, taken));
    }
    let Status { code, message } =
        response.error.or_else(|| response.send_status_set.into_iter().next())?;
    let said = format!("Tencent Cloud {code}: {message}");
    let refused = |cause| SendResult::ended(Class::Rejected, cause, said.as_str());
    let (group, detail) = code.split_once('.').unwrap_or((code.as_str(), ""));
    Some(match (group, detail) {
        ("Ok", _) => SendResult::taken(Class::Accepted, taken),
        ("LimitExceeded", detail) if detail.contains("Daily") || detail.contains("Hour") => {
            SendResult::limited(HOUR_MS, said)
        }
        ("LimitExceeded" | "RequestLimitExceeded", _) => SendResult::limited(MINUTE_MS, said),
        ("InternalError", _) => SendResult::ended(Class::Retry, Cause::Busy, said),
        ("InvalidParameterValue", "TemplateParameterLengthLimit" | "ContentLengthLimit") => {
            SendResult::TooLong(Outcome::with_cause(Class::Rejected, Cause::TooLong, said))
        }
        ("FailedOperation", "ContainSensitiveWord")
        | ("InvalidParameterValue", "ProhibitedUseUrlInTemplateParameter") => {
            SendResult::Garbled(Outcome::with_cause(Class::Rejected, Cause::Content, said))
        }
        ("FailedOperation", "PhoneNumberInBlacklist") => refused(Cause::Recipient),
        ("FailedOperation", detail) if detail.contains("Balance") => refused(Cause::Account),
        ("FailedOperation", detail)
            if detail.contains("Template") || detail.contains("Signature") =>
        {
            refused(Cause::Template)
        }
        ("InvalidParameterValue", detail)
            if detail.contains("PhoneNumber") || detail.contains("CalledNumber") =>
        {
            refused(Cause::Recipient)
        }
        ("InvalidParameterValue", detail) if detail.contains("Template") => {
            refused(Cause::Template)
        }
        ("AuthFailure", "SignatureExpire") => refused(Cause::Clock),
        ("AuthFailure", _) => refused(Cause::Credentials),
        ("UnauthorizedOperation", detail) if detail.contains("Ip") => refused(Cause::Sender),
        ("UnauthorizedOperation", _) => refused(Cause::Permission),
        _ => SendResult::unrecognized(said),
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
