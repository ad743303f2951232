//! Chat services report errors in the body of an HTTP 200 response. A generic webhook that points at one must not
//! count those as delivered.

use crate::{
    cause::Cause,
    feishu_response,
    outcome::{Class, Outcome},
};
use serde_json::Value;

/// Codes from here on are Feishu's errors. Lower ones may be successes: `{"code": 200, "msg": "success"}`.
const FIRST_CODE: i64 = 1000;
/// Rate limits of DingTalk's robots and of WeCom.
const TOO_FAST: [i64; 5] = [130_101, 410_100, 660_026, 45_009, 45_033];
/// All of them count by the minute.
const WAIT_MS: u64 = 60_000;

/// The error in the body of a response; `None` if it reports none.
pub(super) fn classify(body: &[u8]) -> Option<Outcome> {
    let response: Value = serde_json::from_slice(body).ok()?;
    let number = |field: &str| response[field].as_i64();
    let code = number("errcode").filter(|code| *code != 0);
    let code = code.or_else(|| number("code").filter(|code| *code >= FIRST_CODE));
    if code.is_none() && response["ok"] != false {
        return None;
    }
    let text = error_text(&response);
    let detail = code.map_or_else(|| text.to_owned(), |code| format!("{code}: {text}"));
    Some(match code {
        Some(-1) => Outcome::with_cause(Class::Retry, Cause::Busy, detail),
        Some(code) if TOO_FAST.contains(&code) || feishu_response::is_rate_limit(code, text) => {
            Outcome {
                wait_ms: Some(WAIT_MS),
                ..Outcome::with_cause(Class::Limited, Cause::TooMany, detail)
            }
        }
        _ => Outcome::with_cause(Class::Rejected, Cause::Refused, detail),
    })
}

/// The error text in a response.
pub(super) fn error_text(response: &Value) -> &str {
    let fields = ["errmsg", "msg", "message", "description", "error"];
    let text = fields.into_iter().find_map(|field| response[field].as_str());
    text.unwrap_or("no reason given")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn errors_in_the_body_are_distinguished_from_successes() {
        let class = |body: &str| classify(body.as_bytes()).map(|outcome| outcome.class);
        for (body, expected) in [
            (r#"{"errcode":310000,"errmsg":"keywords not in content"}"#, Class::Rejected),
            (r#"{"errcode":45009,"errmsg":"api freq out of limit"}"#, Class::Limited),
            (r#"{"errcode":660026,"errmsg":"sending too many messages"}"#, Class::Limited),
            (r#"{"code":11233,"msg":"chat trigger rate limit"}"#, Class::Limited),
            (r#"{"errcode":-1,"errmsg":"system busy"}"#, Class::Retry),
            (r#"{"code":19024,"msg":"Key Words Not Found","data":{}}"#, Class::Rejected),
            (r#"{"ok":false,"error":"channel_not_found"}"#, Class::Rejected),
        ] {
            assert_eq!(class(body), Some(expected), "{body}");
        }
        for fine in [
            r#"{"errcode":0,"errmsg":"ok"}"#,
            r#"{"StatusCode":0,"code":0,"msg":"success"}"#,
            r#"{"code":200,"msg":"success"}"#,
            r#"{"ok":true}"#,
            "ok",
            "",
            "[1]",
            "7",
        ] {
            assert_eq!(class(fine), None, "{fine}");
        }
        let detail = classify(br#"{"errcode":310000,"errmsg":"keywords not in content"}"#).unwrap();
        assert!(detail.reason.contains("310000: keywords not in content"), "{}", detail.reason);
    }
}
