//! Classifies WeCom's responses by `errcode`, the only reliable field of the body.

use super::super::{dialect::SendResult, reply::outcome, token::TokenGrant};
use crate::{
    cause::Cause,
    outcome::{Class, Outcome},
};
use serde::Deserialize;
use serde_json::Value;

/// The rate limit is per minute.
const WAIT_MS: u64 = 60_000;

#[derive(Deserialize)]
struct ApiResponse {
    errcode: i64,
    #[serde(default)]
    errmsg: String,
    /// Invalid recipients: a list, or a string separated by `|`.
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
    /// The code and its description, without the hint for WeCom's support. If our IP address is not allowed, the
    /// address is kept, since the administrator needs it for the allowlist.
    fn detail(&self) -> String {
        let (description, hint) = self.errmsg.split_once(", hint:").unwrap_or((&self.errmsg, ""));
        let from = hint.split_once("from ip: ").and_then(|(_, from)| from.split(',').next());
        match from.filter(|_| self.errcode == 60_020) {
            Some(address) => format!("WeCom {}: {description}, from {address}", self.errcode),
            None => format!("WeCom {}: {description}", self.errcode),
        }
    }

    fn refused(&self, class: Class, cause: Cause) -> Outcome {
        Outcome::with_cause(class, cause, self.detail())
    }
}

/// The token; `None` if the response is not from WeCom.
pub(super) fn parse_token(body: &[u8]) -> Option<Result<TokenGrant, Outcome>> {
    let response: ApiResponse = serde_json::from_slice(body).ok()?;
    match response.access_token {
        Some(token) if response.errcode == 0 => {
            Some(Ok(TokenGrant { token, seconds: response.expires_in }))
        }
        _ if response.errcode == 0 => None,
        _ => Some(Err(classify_error(&response).outcome())),
    }
}

/// `None` if the response is not from WeCom.
pub(super) fn classify(body: &[u8]) -> Option<SendResult> {
    let response: ApiResponse = serde_json::from_slice(body).ok()?;
    Some(if response.errcode == 0 {
        classify_success(&response)
    } else {
        classify_error(&response)
    })
}

fn classify_success(response: &ApiResponse) -> SendResult {
    let ApiResponse { invaliduser, invalidparty, invalidtag, unlicenseduser, .. } = response;
    let left_out = [invaliduser, invalidparty, invalidtag, unlicenseduser];
    let each = |list: &&Value| match list {
        Value::Array(all) => all.iter().filter_map(Value::as_str).map(str::to_owned).collect(),
        list => list.as_str().unwrap_or_default().split('|').map(str::to_owned).collect::<Vec<_>>(),
    };
    let left_out: Vec<String> =
        left_out.iter().flat_map(each).filter(|who| !who.is_empty()).collect();
    if left_out.is_empty() {
        return SendResult::accepted(Class::Delivered, "delivered");
    }
    let left_out = left_out.join(", ");
    let reason = format!("delivered, but not to {left_out}: the application has no such members");
    SendResult::Ended(outcome(Class::Delivered, reason).because(Cause::Recipient, left_out))
}

fn classify_error(response: &ApiResponse) -> SendResult {
    let refused = |cause| SendResult::Ended(response.refused(Class::Rejected, cause));
    match response.errcode {
        40_014 | 42_001 | 41_001 => {
            SendResult::Expired(response.refused(Class::Rejected, Cause::Credentials))
        }
        40_001 | 40_013 => refused(Cause::Credentials),
        40_056 => refused(Cause::Settings),
        40_003 | 81_013 | 82_001 => refused(Cause::Recipient),
        60_020 => refused(Cause::Sender),
        48_002 | 301_002 | 60_011 => refused(Cause::Permission),
        45_009 => SendResult::limited(WAIT_MS, response.detail()),
        45_033 | -1 => SendResult::Ended(response.refused(Class::Retry, Cause::Busy)),
        45_002 | 40_058 => SendResult::TooLong(response.refused(Class::Rejected, Cause::Refused)),
        _ => SendResult::unrecognized(response.detail()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn errors_under_http_200_and_expired_tokens_are_classified() {
        let classified = |code: i64| {
            classify(format!(r#"{{"errcode":{code},"errmsg":"x"}}"#).as_bytes()).unwrap()
        };
        for code in [40_014, 42_001, 41_001] {
            assert!(matches!(classified(code), SendResult::Expired(_)), "{code}");
        }
        for code in [45_002, 40_058] {
            assert!(matches!(classified(code), SendResult::TooLong(_)), "{code}");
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
            let outcome = classified(code).outcome();
            assert_eq!((outcome.class, outcome.wait_ms), (class, wait_ms), "{code}");
        }
        for foreign in ["<html>sign in</html>", "", r#"{"errcode":0"#, r#"{"ok":true}"#] {
            assert_eq!(classify(foreign.as_bytes()), None, "{foreign}");
            assert!(parse_token(foreign.as_bytes()).is_none(), "{foreign}");
        }
    }

    #[test]
    fn an_allowlist_error_names_our_address() {
        let body = r#"{"errcode":60020,"errmsg":"not allow to access from your ip, hint: [1704540159], from ip: 192.0.2.7, more info at https://x"}"#;
        let detail = classify(body.as_bytes()).unwrap().outcome().detail;
        assert_eq!(detail, "WeCom 60020: not allow to access from your ip, from 192.0.2.7");
        let other = body.replace("60020", "40056");
        assert!(!classify(other.as_bytes()).unwrap().outcome().detail.contains("192.0.2.7"));
    }
}
