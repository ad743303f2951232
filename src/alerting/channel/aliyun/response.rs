//! Classifies Aliyun's responses by their `Code`, whatever the HTTP status.

use super::super::{dialect::SendResult, http::Reply};
use crate::{
    cause::Cause,
    outcome::{Class, Outcome},
};
use serde::Deserialize;

/// Aliyun has limits per minute, hour and day. Only the Chinese message says which one was hit.
const MINUTE_MS: u64 = 60_000;
const HOUR_MS: u64 = 3_600_000;

#[derive(Deserialize)]
struct ApiResponse {
    #[serde(rename = "Code")]
    code: String,
    #[serde(default, rename = "Message")]
    message: String,
}

/// `success_reason` is the text for a success. `None` if the response is not from Aliyun.
pub(crate) fn classify(reply: &Reply, success_reason: &str) -> Option<SendResult> {
    let ApiResponse { code, message } = serde_json::from_slice(&reply.body).ok()?;
    let detail = format!("Aliyun {code}: {message}");
    let refused = |cause| SendResult::failed(Class::Rejected, cause, detail.as_str());
    Some(match code.as_str() {
        "OK" => SendResult::accepted(Class::Accepted, success_reason),
        "isv.BUSINESS_LIMIT_CONTROL" if message.contains("分钟") => {
            SendResult::limited(MINUTE_MS, detail)
        }
        "isv.BUSINESS_LIMIT_CONTROL" => SendResult::limited(HOUR_MS, detail),
        "isp.SYSTEM_ERROR" | "ServiceUnavailable" | "InternalError" => {
            SendResult::failed(Class::Retry, Cause::Busy, detail)
        }
        code if code.starts_with("Throttling") => SendResult::limited(MINUTE_MS, detail),
        "isv.PARAM_LENGTH_LIMIT" => {
            SendResult::TooLong(Outcome::with_cause(Class::Rejected, Cause::TooLong, detail))
        }
        "isv.DAY_LIMIT_CONTROL" => SendResult::limited(HOUR_MS, detail),
        "isv.MONTH_LIMIT_CONTROL" => refused(Cause::TooMany),
        "isv.OUT_OF_SERVICE" | "isv.AMOUNT_NOT_ENOUGH" | "isv.ACCOUNT_ABNORMAL" => {
            refused(Cause::Account)
        }
        "isv.SMS_SIGN_ILLEGAL"
        | "isv.SMS_SIGNATURE_SCENE_ILLEGAL"
        | "isv.SMS_SIGNATURE_ILLEGAL"
        | "isv.SMS_TEMPLATE_ILLEGAL"
        | "isv.TEMPLATE_MISSING_PARAMETERS"
        | "isv.INVALID_PARAMETERS" => refused(Cause::Template),
        "isv.SMS_CONTENT_ILLEGAL"
        | "isv.PARAM_NOT_SUPPORT_URL"
        | "isv.BLACK_KEY_CONTROL_LIMIT"
        | "isv.TEMPLATE_PARAMS_ILLEGAL" => {
            SendResult::Garbled(Outcome::with_cause(Class::Rejected, Cause::Content, detail))
        }
        "isv.MOBILE_NUMBER_ILLEGAL" => refused(Cause::Recipient),
        "isp.RAM_PERMISSION_DENY" | "Forbidden.RAM" => refused(Cause::Permission),
        "isv.DENY_IP_RANGE" => refused(Cause::Sender),
        "IllegalTimestamp" | "InvalidTimeStamp.Expired" => refused(Cause::Clock),
        code if code.starts_with("InvalidAccessKeyId") => refused(Cause::Credentials),
        code if code.starts_with("SignatureDoesNotMatch") || code == "IncompleteSignature" => {
            refused(Cause::Credentials)
        }
        code if code.contains("TEMPLATE") || code.contains("TTS") => refused(Cause::Template),
        code if code.contains("DISPLAY_NUMBER") => refused(Cause::Settings),
        _ => SendResult::unrecognized(detail),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use reqwest::{StatusCode, header::HeaderMap};

    fn classified(code: &str, message: &str) -> Outcome {
        let body = format!(r#"{{"Code":"{code}","Message":"{message}","RequestId":"r"}}"#).into();
        let reply = Reply { status: StatusCode::OK, headers: HeaderMap::new(), body };
        classify(&reply, "queued").unwrap().outcome()
    }

    #[test]
    fn codes_have_their_class() {
        for (code, message, class, wait_ms) in [
            ("OK", "OK", Class::Accepted, None),
            (
                "isv.BUSINESS_LIMIT_CONTROL",
                "触发分钟级流控Permits:1",
                Class::Limited,
                Some(MINUTE_MS),
            ),
            ("isv.BUSINESS_LIMIT_CONTROL", "触发天级流控Permits:50", Class::Limited, Some(HOUR_MS)),
            ("Throttling.User", "", Class::Limited, Some(MINUTE_MS)),
            ("isp.SYSTEM_ERROR", "", Class::Retry, None),
            ("isv.DAY_LIMIT_CONTROL", "", Class::Limited, Some(HOUR_MS)),
            ("isv.OUT_OF_SERVICE", "", Class::Rejected, None),
            ("isv.SMS_SIGN_ILLEGAL", "", Class::Rejected, None),
            ("isv.MOBILE_NUMBER_ILLEGAL", "", Class::Rejected, None),
            ("SignatureDoesNotMatch", "", Class::Rejected, None),
        ] {
            let outcome = classified(code, message);
            assert_eq!((outcome.class, outcome.wait_ms), (class, wait_ms), "{code}");
        }
        assert_eq!(classified("isv.DENY_IP_RANGE", "").cause, Some(Cause::Sender));
        assert_eq!(classified("isv.TTS_TEMPLATE_ILLEGAL", "").cause, Some(Cause::Template));
    }
}
