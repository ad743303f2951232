//! Classifies the responses of a DingTalk robot by their body.

use super::super::dialect::SendResult;
use crate::{
    cause::Cause,
    outcome::{Class, Outcome},
};
use serde::Deserialize;

/// How long DingTalk blocks a robot that exceeded the rate limit, whatever `wait` in the response says.
const PENALTY_MS: u64 = 600_000;
const MINUTE_MS: u64 = 60_000;

#[derive(Deserialize)]
struct ApiResponse {
    errcode: i64,
    #[serde(default)]
    errmsg: String,
}

/// `None` if the response is not from DingTalk.
pub(super) fn classify(body: &[u8]) -> Option<SendResult> {
    let ApiResponse { errcode, errmsg } = serde_json::from_slice(body).ok()?;
    let detail = format!("DingTalk {errcode}: {errmsg}");
    let refused = |cause| SendResult::failed(Class::Rejected, cause, detail.as_str());
    Some(match errcode {
        0 => SendResult::accepted(Class::Delivered, "delivered"),
        130_101 | 410_100 => SendResult::limited(PENALTY_MS, detail),
        660_026 => SendResult::limited(MINUTE_MS, detail),
        -1 => SendResult::failed(Class::Retry, Cause::Busy, detail),
        310_000 => refused(violated_setting(&errmsg)),
        460_101 | 101_002 => {
            SendResult::TooLong(Outcome::with_cause(Class::Rejected, Cause::TooLong, detail))
        }
        300_001 | 300_005 | 400_101 | 400_102 | 400_106 | 400_013 => refused(Cause::Gone),
        430_101..=430_104 => {
            SendResult::Garbled(Outcome::with_cause(Class::Rejected, Cause::Content, detail))
        }
        _ => SendResult::unrecognized(detail),
    })
}

/// Which of the robot's security settings a message does not meet: one code for all, in English or Chinese.
fn violated_setting(errmsg: &str) -> Cause {
    let settings = [
        (["keyword", "关键词"], Cause::Keyword),
        (["whitelist", "白名单"], Cause::Sender),
        (["timestamp", "过期"], Cause::Clock),
        (["sign", "签名"], Cause::Signature),
    ];
    let has_any = |keywords: [&str; 2]| keywords.iter().any(|word| errmsg.contains(word));
    settings
        .into_iter()
        .find(|(keywords, _)| has_any(*keywords))
        .map_or(Cause::Refused, |(_, cause)| cause)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn errors_under_http_200_are_classified() {
        let class = |body: &str| {
            classify(body.as_bytes()).map(|it| it.outcome()).map(|it| (it.class, it.wait_ms))
        };
        assert_eq!(class(r#"{"errcode":0,"errmsg":"ok"}"#), Some((Class::Delivered, None)));
        let fast = r#"{"errcode":130101,"errmsg":"send too fast, exceed 20 times per minute",
            "status":1111,"wait":5,"source":"x5","punish":"deny"}"#;
        assert_eq!(class(fast), Some((Class::Limited, Some(600_000))));
        let minute = r#"{"errcode":660026,"errmsg":"sending too many messages per minute"}"#;
        assert_eq!(class(minute), Some((Class::Limited, Some(60_000))));
        for (code, expected) in [
            (310_000, Class::Rejected),
            (400_102, Class::Rejected),
            (460_101, Class::Rejected),
            (300_005, Class::Rejected),
            (999_999, Class::Retry),
            (-1, Class::Retry),
        ] {
            let body = format!(r#"{{"errcode":{code},"errmsg":"x"}}"#);
            assert_eq!(class(&body), Some((expected, None)), "{code}");
        }
        assert_eq!(class("<html>sign in</html>"), None);
        assert_eq!(class(r#"{"ok":true}"#), None);
    }

    #[test]
    fn a_refusal_names_the_setting_in_either_language() {
        for (errmsg, cause) in [
            ("keywords not in content", Cause::Keyword),
            ("description:关键词不匹配;solution:请联系群管理员", Cause::Keyword),
            ("ip 192.0.2.7 not in whitelist", Cause::Sender),
            ("description:ip 不在白名单中;solution:设置机器人安全ip地址段", Cause::Sender),
            ("invalid timestamp", Cause::Clock),
            ("description:机器人发送签名过期;solution:x", Cause::Clock),
            ("sign not match", Cause::Signature),
            ("description:机器人发送签名不匹配;solution:请确认签名和时间戳", Cause::Signature),
        ] {
            let body = format!(r#"{{"errcode":310000,"errmsg":"{errmsg}"}}"#);
            let outcome = classify(body.as_bytes()).unwrap().outcome();
            assert_eq!((outcome.class, outcome.cause), (Class::Rejected, Some(cause)), "{errmsg}");
        }
    }
}
