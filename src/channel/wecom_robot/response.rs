//! What an answer means: WeCom says it in the body, and only `errcode` is to be relied on.

use super::super::dialect::SendResult;
use crate::{
    cause::Cause,
    outcome::{Class, Outcome},
};
use serde::Deserialize;

/// Whoever was too fast within a minute is heard again after one.
const WAIT_MS: u64 = 60_000;

#[derive(Deserialize)]
struct ApiResponse {
    errcode: i64,
    #[serde(default)]
    errmsg: String,
}

/// `None` when it is not an answer of WeCom's.
pub(super) fn classify(body: &[u8]) -> Option<SendResult> {
    let ApiResponse { errcode, errmsg } = serde_json::from_slice(body).ok()?;
    // What follows is for their support, with our address in it.
    let words = errmsg.split(", hint:").next().unwrap_or_default();
    let said = format!("WeCom {errcode}: {words}");
    Some(match errcode {
        0 => SendResult::taken(Class::Delivered, "delivered"),
        -1 | 45_033 => SendResult::ended(Class::Retry, Cause::Busy, said),
        45_009 => SendResult::limited(WAIT_MS, said),
        93_000 => SendResult::ended(Class::Rejected, Cause::Gone, said),
        40_058 => SendResult::TooLong(Outcome::with_cause(Class::Rejected, Cause::Refused, said)),
        _ => SendResult::unrecognized(said),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_refusal_under_http_200_is_one() {
        let class = |body: &str| {
            classify(body.as_bytes()).map(|it| it.outcome()).map(|it| (it.class, it.wait_ms))
        };
        for (code, wanted) in [
            (0, (Class::Delivered, None)),
            (-1, (Class::Retry, None)),
            (45_009, (Class::Limited, Some(60_000))),
            (45_033, (Class::Retry, None)),
            (93_000, (Class::Rejected, None)),
            (40_008, (Class::Retry, None)),
        ] {
            let body = format!(r#"{{"errcode":{code},"errmsg":"x"}}"#);
            assert_eq!(class(&body), Some(wanted), "{code}");
        }
        let long = r#"{"errcode":40058,"errmsg":"markdown.content exceed max length 4096. invalid
            Request Parameter, hint: [1704540159], from ip: 192.0.2.7, more info at https://x"}"#;
        let long = long.replace('\n', " ");
        let Some(SendResult::TooLong(held)) = classify(long.as_bytes()) else {
            panic!("it is too long")
        };
        assert!(held.reason.contains("exceed max length") && !held.reason.contains("192.0.2.7"));
        for foreign in ["<html>sign in</html>", "", r#"{"errcode":0"#, r#"{"ok":true}"#] {
            assert_eq!(classify(foreign.as_bytes()), None, "{foreign}");
        }
    }
}
