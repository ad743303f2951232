//! What an answer means: WeCom says it in the body, and only `errcode` is to be relied on.

use super::super::{dialect::SendResult, reply::outcome, token::TokenGrant};
use crate::{
    cause::Cause,
    outcome::{Class, Outcome},
};
use serde::Deserialize;
use serde_json::Value;

/// Whoever was too fast within a minute is heard again after one.
const WAIT_MS: u64 = 60_000;

#[derive(Deserialize)]
struct ApiResponse {
    errcode: i64,
    #[serde(default)]
    errmsg: String,
    /// Those it was not for after all: a list, or a text with `|` between them.
    #[serde(default)]
    invaliduser: Value,
    #[serde(default)]
    invalidparty: Value,
    #[serde(default)]
    invalidtag: Value,
    #[serde(default)]
    unlicenseduser: Value,
    access_token: Option<String>,
    #[serde(default)]
    expires_in: u64,
}

impl ApiResponse {
    /// The code and its words. What follows is for their support, but for the address that they do not
    /// listen to: whoever lists it there has to know it.
    fn said(&self) -> String {
        let (words, hint) = self.errmsg.split_once(", hint:").unwrap_or((&self.errmsg, ""));
        let from = hint.split_once("from ip: ").and_then(|(_, from)| from.split(',').next());
        match from.filter(|_| self.errcode == 60_020) {
            Some(address) => format!("WeCom {}: {words}, from {address}", self.errcode),
            None => format!("WeCom {}: {words}", self.errcode),
        }
    }

    fn refused(&self, class: Class, cause: Cause) -> Outcome {
        Outcome::with_cause(class, cause, self.said())
    }
}

/// The token; `None` when it is not an answer of WeCom's.
pub(super) fn granted(body: &[u8]) -> Option<Result<TokenGrant, Outcome>> {
    let answer: ApiResponse = serde_json::from_slice(body).ok()?;
    match answer.access_token {
        Some(token) if answer.errcode == 0 => {
            Some(Ok(TokenGrant { token, seconds: answer.expires_in }))
        }
        _ if answer.errcode == 0 => None,
        _ => Some(Err(judged(&answer).outcome())),
    }
}

/// `None` when it is not an answer of WeCom's.
pub(super) fn classify(body: &[u8]) -> Option<SendResult> {
    let answer: ApiResponse = serde_json::from_slice(body).ok()?;
    Some(if answer.errcode == 0 { taken(&answer) } else { judged(&answer) })
}

fn taken(answer: &ApiResponse) -> SendResult {
    let ApiResponse { invaliduser, invalidparty, invalidtag, unlicenseduser, .. } = answer;
    let left_out = [invaliduser, invalidparty, invalidtag, unlicenseduser];
    let each = |list: &&Value| match list {
        Value::Array(all) => all.iter().filter_map(Value::as_str).map(str::to_owned).collect(),
        list => list.as_str().unwrap_or_default().split('|').map(str::to_owned).collect::<Vec<_>>(),
    };
    let left_out: Vec<String> =
        left_out.iter().flat_map(each).filter(|who| !who.is_empty()).collect();
    if left_out.is_empty() {
        return SendResult::taken(Class::Delivered, "delivered");
    }
    let left_out = left_out.join(", ");
    let what = format!("delivered, but not to {left_out}: the application has no such members");
    SendResult::Ended(outcome(Class::Delivered, what).because(Cause::Recipient, left_out))
}

fn judged(answer: &ApiResponse) -> SendResult {
    let refused = |cause| SendResult::Ended(answer.refused(Class::Rejected, cause));
    match answer.errcode {
        40_014 | 42_001 | 41_001 => {
            SendResult::Expired(answer.refused(Class::Rejected, Cause::Credentials))
        }
        40_001 | 40_013 => refused(Cause::Credentials),
        40_056 => refused(Cause::Settings),
        40_003 | 81_013 | 82_001 => refused(Cause::Recipient),
        60_020 => refused(Cause::Sender),
        48_002 | 301_002 | 60_011 => refused(Cause::Permission),
        45_009 => SendResult::limited(WAIT_MS, answer.said()),
        45_033 | -1 => SendResult::Ended(answer.refused(Class::Retry, Cause::Busy)),
        45_002 | 40_058 => SendResult::TooLong(answer.refused(Class::Rejected, Cause::Refused)),
        _ => SendResult::unrecognized(answer.said()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_refusal_under_http_200_is_one_and_a_token_is_renewed() {
        let judged = |code: i64| {
            classify(format!(r#"{{"errcode":{code},"errmsg":"x"}}"#).as_bytes()).unwrap()
        };
        for code in [40_014, 42_001, 41_001] {
            assert!(matches!(judged(code), SendResult::Expired(_)), "{code}");
        }
        for code in [45_002, 40_058] {
            assert!(matches!(judged(code), SendResult::TooLong(_)), "{code}");
        }
        for (code, class, wait_ms) in [
            (0, Class::Delivered, None),
            (-1, Class::Retry, None),
            (45_033, Class::Retry, None),
            (45_009, Class::Limited, Some(60_000)),
            (40_001, Class::Rejected, None),
            (40_013, Class::Rejected, None),
            (40_056, Class::Rejected, None),
            (81_013, Class::Rejected, None),
            (48_002, Class::Rejected, None),
        ] {
            let outcome = judged(code).outcome();
            assert_eq!((outcome.class, outcome.wait_ms), (class, wait_ms), "{code}");
        }
        for foreign in ["<html>sign in</html>", "", r#"{"errcode":0"#, r#"{"ok":true}"#] {
            assert_eq!(classify(foreign.as_bytes()), None, "{foreign}");
            assert!(granted(foreign.as_bytes()).is_none(), "{foreign}");
        }
    }

    #[test]
    fn who_is_to_list_an_address_is_told_which() {
        let body = r#"{"errcode":60020,"errmsg":"not allow to access from your ip, hint: [1704540159], from ip: 192.0.2.7, more info at https://x"}"#;
        let said = classify(body.as_bytes()).unwrap().outcome().said;
        assert_eq!(said, "WeCom 60020: not allow to access from your ip, from 192.0.2.7");
        let other = body.replace("60020", "40056");
        assert!(!classify(other.as_bytes()).unwrap().outcome().said.contains("192.0.2.7"));
    }
}
