//! Classifies WeCom's responses by `errcode`, the only reliable field of the body.

use super::super::dialect::SendResult;
use crate::{
    cause::Cause,
    outcome::{Class, Outcome},
};
use serde::Deserialize;

/// The rate limit is per minute.
const WAIT_MS: u64 = 60_000;

#[derive(Deserialize)]
struct ApiResponse {
    errcode: i64,
    #[serde(default)]
    errmsg: String,
}

/// `None` if the response is not from WeCom.
pub(super) fn classify(body: &[u8]) -> Option<SendResult> {
    let ApiResponse { errcode, errmsg } = serde_json::from_slice(body).ok()?;
    // The hint is for WeCom's support, and contains our IP address.
    let description = errmsg.split(", hint:").next().unwrap_or_default();
    let detail = format!("WeCom {errcode}: {description}");
    Some(match errcode {
        0 => SendResult::accepted(Class::Delivered, "delivered"),
        -1 | 45_033 => SendResult::failed(Class::Retry, Cause::Busy, detail),
        45_009 => SendResult::limited(WAIT_MS, detail),
        93_000 => SendResult::failed(Class::Rejected, Cause::Gone, detail),
        40_058 => SendResult::TooLong(Outcome::with_cause(Class::Rejected, Cause::Refused, detail)),
        _ => SendResult::unrecognized(detail),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn errors_under_http_200_are_classified() {
        let class = |body: &str| {
            classify(body.as_bytes()).map(|it| it.outcome()).map(|it| (it.class, it.wait_ms))
        };
        for (code, expected) in [
            (0, (Class::Delivered, None)),
            (-1, (Class::Retry, None)),
            (45_009, (Class::Limited, Some(60_000))),
            (45_033, (Class::Retry, None)),
            (93_000, (Class::Rejected, None)),
            (40_008, (Class::Retry, None)),
        ] {
            let body = format!(r#"{{"errcode":{code},"errmsg":"x"}}"#);
            assert_eq!(class(&body), Some(expected), "{code}");
        }
        let long = r#"{"errcode":40058,"errmsg":"markdown.content exceed max length 4096. invalid
            Request Parameter, hint: [1704540159], from ip: 192.0.2.7, more info at https://x"}"#;
        let long = long.replace('\n', " ");
        let Some(SendResult::TooLong(outcome)) = classify(long.as_bytes()) else {
            panic!("it is too long")
        };
        assert!(
            outcome.reason.contains("exceed max length") && !outcome.reason.contains("192.0.2.7")
        );
        for foreign in ["<html>sign in</html>", "", r#"{"errcode":0"#, r#"{"ok":true}"#] {
            assert_eq!(classify(foreign.as_bytes()), None, "{foreign}");
        }
    }
}
