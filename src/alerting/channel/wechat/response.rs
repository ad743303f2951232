//! Classifies WeChat's responses by their body.

use super::super::{dialect::SendResult, token::TokenGrant};
use crate::{
    cause::Cause,
    outcome::{Class, Outcome},
};
use serde::Deserialize;

/// The waits after the per-minute limit and after the daily limit.
const MINUTE_MS: u64 = 60_000;
const HOUR_MS: u64 = 3_600_000;

#[derive(Deserialize)]
struct ApiResponse {
    errcode: Option<i64>,
    #[serde(default)]
    errmsg: String,
    access_token: Option<String>,
    #[serde(default)]
    expires_in: u64,
}

/// The token; `None` if the response is not from WeChat.
pub(super) fn parse_token(body: &[u8]) -> Option<Result<TokenGrant, Outcome>> {
    let ApiResponse { errcode, errmsg, access_token, expires_in } =
        serde_json::from_slice(body).ok()?;
    if let Some(token) = access_token {
        return Some(Ok(TokenGrant { token, seconds: expires_in }));
    }
    let code = errcode?;
    let detail = format!("WeChat {code}: {errmsg}");
    Some(Err(match classify_code(code, detail.clone()) {
        // No token was sent, so these codes mean that the secret is wrong.
        SendResult::Expired(_) => Outcome::with_cause(Class::Rejected, Cause::Credentials, detail),
        other => other.outcome(),
    }))
}

/// `None` if the response is not from WeChat.
pub(super) fn classify(body: &[u8]) -> Option<SendResult> {
    let ApiResponse { errcode, errmsg, .. } = serde_json::from_slice(body).ok()?;
    let code = errcode?;
    Some(classify_code(code, format!("WeChat {code}: {errmsg}")))
}

fn classify_code(code: i64, detail: String) -> SendResult {
    let refused = |cause| SendResult::failed(Class::Rejected, cause, detail.as_str());
    match code {
        0 => SendResult::accepted(Class::Delivered, "delivered"),
        40_001 | 40_014 | 42_001 => {
            SendResult::Expired(Outcome::with_cause(Class::Rejected, Cause::Credentials, detail))
        }
        -1 => SendResult::failed(Class::Retry, Cause::Busy, detail),
        45_011 | 43_117 => SendResult::limited(MINUTE_MS, detail),
        45_009 => SendResult::limited(HOUR_MS, detail),
        40_013 | 40_125 => refused(Cause::Credentials),
        40_164 => refused(Cause::Sender),
        40_003 | 43_004 | 43_019 | 43_101 => refused(Cause::Recipient),
        40_037 => refused(Cause::Template),
        47_003 => {
            SendResult::Garbled(Outcome::with_cause(Class::Rejected, Cause::Template, detail))
        }
        48_001 => refused(Cause::Permission),
        50_002 => refused(Cause::Account),
        _ => SendResult::unrecognized(detail),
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
        for code in [40_001, 40_014, 42_001] {
            assert!(matches!(classified(code), SendResult::Expired(_)), "{code}");
        }
        for (code, class, wait_ms) in [
            (0, Class::Delivered, None),
            (-1, Class::Retry, None),
            (45_009, Class::Limited, Some(HOUR_MS)),
            (45_011, Class::Limited, Some(MINUTE_MS)),
            (43_117, Class::Limited, Some(MINUTE_MS)),
            (40_003, Class::Rejected, None),
            (43_004, Class::Rejected, None),
            (47_003, Class::Rejected, None),
            (48_001, Class::Rejected, None),
        ] {
            let outcome = classified(code).outcome();
            assert_eq!((outcome.class, outcome.wait_ms), (class, wait_ms), "{code}");
        }
        for foreign in ["<html>", "", r#"{"errcode":0"#, r#"{"ok":true}"#] {
            assert_eq!(classify(foreign.as_bytes()), None, "{foreign}");
            assert!(parse_token(foreign.as_bytes()).is_none(), "{foreign}");
        }
    }
}
