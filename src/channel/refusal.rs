//! Chat services answer 200 to what they refuse and say so in the body: a webhook that leads to one must
//! not count as delivered.

use crate::{
    cause::Cause,
    feishu_response,
    outcome::{Class, Outcome},
};
use serde_json::Value;

/// From here on `code` is one of Feishu's; others answer with `{"code": 200, "msg": "success"}`.
const FIRST_CODE: i64 = 1000;
/// Rate limits of DingTalk's robots and of WeCom.
const TOO_FAST: [i64; 5] = [130_101, 410_100, 660_026, 45_009, 45_033];
/// All of them count by the minute.
const WAIT_MS: u64 = 60_000;

/// What the body of a good answer says against the message; `None` = nothing.
pub(super) fn classify(body: &[u8]) -> Option<Outcome> {
    let answer: Value = serde_json::from_slice(body).ok()?;
    let number = |field: &str| answer[field].as_i64();
    let code = number("errcode").filter(|code| *code != 0);
    let code = code.or_else(|| number("code").filter(|code| *code >= FIRST_CODE));
    if code.is_none() && answer["ok"] != false {
        return None;
    }
    let words = words(&answer);
    let said = code.map_or_else(|| words.to_owned(), |code| format!("{code}: {words}"));
    Some(match code {
        Some(-1) => Outcome::with_cause(Class::Retry, Cause::Busy, said),
        Some(code) if TOO_FAST.contains(&code) || feishu_response::is_rate_limit(code, words) => {
            Outcome {
                wait_ms: Some(WAIT_MS),
                ..Outcome::with_cause(Class::Limited, Cause::TooMany, said)
            }
        }
        _ => Outcome::with_cause(Class::Rejected, Cause::Refused, said),
    })
}

/// Why, in the answer's own words.
pub(super) fn words(answer: &Value) -> &str {
    let words = ["errmsg", "msg", "message", "description", "error"];
    let words = words.into_iter().find_map(|field| answer[field].as_str());
    words.unwrap_or("no reason given")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_refusal_is_told_from_an_answer_that_only_looks_like_one() {
        let class = |body: &str| classify(body.as_bytes()).map(|judged| judged.class);
        for (body, wanted) in [
            (r#"{"errcode":310000,"errmsg":"keywords not in content"}"#, Class::Rejected),
            (r#"{"errcode":45009,"errmsg":"api freq out of limit"}"#, Class::Limited),
            (r#"{"errcode":660026,"errmsg":"sending too many messages"}"#, Class::Limited),
            (r#"{"code":11233,"msg":"chat trigger rate limit"}"#, Class::Limited),
            (r#"{"errcode":-1,"errmsg":"system busy"}"#, Class::Retry),
            (r#"{"code":19024,"msg":"Key Words Not Found","data":{}}"#, Class::Rejected),
            (r#"{"ok":false,"error":"channel_not_found"}"#, Class::Rejected),
        ] {
            assert_eq!(class(body), Some(wanted), "{body}");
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
        let said = classify(br#"{"errcode":310000,"errmsg":"keywords not in content"}"#).unwrap();
        assert!(said.reason.contains("310000: keywords not in content"), "{}", said.reason);
    }
}
