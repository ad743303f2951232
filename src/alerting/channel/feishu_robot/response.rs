//! Classifies the responses of a Feishu bot by their body, whatever the HTTP status.

use super::super::{
    dialect::SendResult,
    feishu_response::{is_rate_limit, temporary},
    http::Reply,
    reply::has_clock_skew,
};
use crate::{
    cause::Cause,
    outcome::{Class, Outcome},
};
use serde::Deserialize;
use watchkeep_base::clock::now_unix_ms;
use watchkeep_model::UnixMs;

/// Feishu responds with `code` and `msg`, or with `StatusCode` and `StatusMessage`. Old bots send only the latter.
#[derive(Deserialize)]
struct ApiResponse {
    code: Option<i64>,
    msg: Option<String>,
    #[serde(rename = "StatusCode")]
    status_code: Option<i64>,
    #[serde(rename = "StatusMessage")]
    status_message: Option<String>,
}

/// `None` if the response is not from Feishu.
pub(super) fn classify(reply: &Reply) -> Option<SendResult> {
    let response: ApiResponse = serde_json::from_slice(&reply.body).ok()?;
    let code = response.code.or(response.status_code)?;
    let message = response.msg.or(response.status_message).unwrap_or_default();
    let detail = format!("Feishu {code}: {message}");
    let refused = |cause| SendResult::failed(Class::Rejected, cause, detail.as_str());
    Some(match code {
        0 => SendResult::accepted(Class::Delivered, "delivered"),
        9_499 if !is_rate_limit(code, &message) => {
            SendResult::TooLong(Outcome::unrecognized(detail))
        }
        // The card is invalid, mostly because it mentions an unknown user.
        11_246 => SendResult::BadMention(Outcome::unrecognized(detail)),
        // One code for a wrong secret and a wrong clock.
        19_021 if has_clock_skew(&reply.headers, UnixMs(now_unix_ms())) => refused(Cause::Clock),
        19_021 => refused(Cause::Signature),
        19_022 => refused(Cause::Sender),
        19_024 => refused(Cause::Keyword),
        19_001 => refused(Cause::Gone),
        _ => temporary(reply, code, &message),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use reqwest::{StatusCode, header::HeaderMap};

    fn classified(status: u16, body: &str, reset: Option<&'static str>) -> Option<SendResult> {
        let mut headers = HeaderMap::new();
        if let Some(reset) = reset {
            headers.insert("x-ogw-ratelimit-reset", reset.parse().unwrap());
        }
        let status = StatusCode::from_u16(status).unwrap();
        classify(&Reply { status, headers, body: body.into() })
    }

    #[test]
    fn a_signature_error_is_blamed_on_the_clock_if_that_is_off() {
        let body = br#"{"code":19021,"msg":"sign match fail or timestamp is not within one hour"}"#;
        let cause = |date: Option<&'static str>| {
            let mut headers = HeaderMap::new();
            if let Some(date) = date {
                headers.insert("date", date.parse().unwrap());
            }
            let reply = Reply { status: StatusCode::OK, headers, body: body.to_vec() };
            classify(&reply).unwrap().outcome().cause
        };
        assert_eq!(cause(Some("Tue, 14 Nov 2023 22:13:20 GMT")), Some(Cause::Clock));
        assert_eq!(cause(None), Some(Cause::Signature));
    }

    #[test]
    fn errors_are_classified_whatever_the_status() {
        for success in [
            r#"{"code":0,"msg":"success","data":{},"Extra":null,"StatusCode":0,"StatusMessage":"success"}"#,
            r#"{"Extra":null,"StatusCode":0,"StatusMessage":"success"}"#,
        ] {
            assert_eq!(classified(200, success, None).unwrap().outcome().class, Class::Delivered);
        }
        for (status, code, class) in [
            (200, 19_021, Class::Rejected),
            (200, 19_022, Class::Rejected),
            (200, 19_024, Class::Rejected),
            (400, 19_001, Class::Rejected),
            (200, 10_002, Class::Retry),
            (200, 11_233, Class::Limited),
            (200, 11_247, Class::Limited),
            (200, 11_232, Class::Limited),
            (429, 99_991_400, Class::Limited),
        ] {
            let body = format!(r#"{{"code":{code},"msg":"x"}}"#);
            let outcome = classified(status, &body, None).unwrap().outcome();
            assert_eq!(outcome.class, class, "{code}");
            let waits = outcome.wait_ms.is_some_and(|ms| (5_000..=60_000).contains(&ms));
            assert_eq!(waits, class == Class::Limited, "{outcome:?}");
        }
        let too_long = r#"{"code":9499,"msg":"Bad Request","data":{}}"#;
        assert!(matches!(classified(400, too_long, None), Some(SendResult::TooLong(_))));
        let too_many = r#"{"code":9499,"msg":"too many request","data":{}}"#;
        assert_eq!(classified(400, too_many, None).unwrap().outcome().class, Class::Limited);
        let limit = r#"{"code":99991400,"msg":"request trigger frequency limit"}"#;
        assert_eq!(classified(400, limit, Some("7")).unwrap().outcome().wait_ms, Some(7_000));
        for not_feishu in ["<html>sign in</html>", "", r#"{"code":0"#, r#"{"ok":true}"#] {
            assert_eq!(classified(200, not_feishu, None), None, "{not_feishu}");
        }
    }
}
