//! What an answer means: Feishu says it in the body, whatever the HTTP status.

use super::super::{
    dialect::SendResult, feishu_response::temporary, http::Reply, token::TokenGrant,
};
use crate::{
    cause::Cause,
    outcome::{Class, Outcome},
};
use serde::Deserialize;
use serde_json::Value;

#[derive(Deserialize)]
struct ApiResponse {
    code: i64,
    #[serde(default)]
    msg: String,
    tenant_access_token: Option<String>,
    /// Of the token, in seconds.
    #[serde(default)]
    expire: u64,
}

/// The token; `None` when it is not an answer of Feishu's.
pub(super) fn granted(reply: &Reply) -> Option<Result<TokenGrant, Outcome>> {
    let answer: ApiResponse = serde_json::from_slice(&reply.body).ok()?;
    match (answer.code, answer.tenant_access_token) {
        (0, token) => token.map(|token| Ok(TokenGrant { token, seconds: answer.expire })),
        (code @ (10_003 | 10_014 | 10_015), _) => {
            let said = format!("Feishu {code}: {}", answer.msg);
            Some(Err(Outcome::with_cause(Class::Rejected, Cause::Credentials, said)))
        }
        (code, _) => Some(Err(temporary(reply, code, &answer.msg).outcome())),
    }
}

/// Of a picture that was taken.
pub(super) fn image_key(reply: &Reply) -> Option<String> {
    let answer: Value = serde_json::from_slice(&reply.body).ok()?;
    answer["data"]["image_key"].as_str().map(str::to_owned)
}

/// `None` when it is not an answer of Feishu's.
pub(super) fn classify(reply: &Reply) -> Option<SendResult> {
    let ApiResponse { code, msg, .. } = serde_json::from_slice(&reply.body).ok()?;
    let said = format!("Feishu {code}: {msg}");
    let told = |cause| Outcome::with_cause(Class::Rejected, cause, said.as_str());
    Some(match code {
        0 => SendResult::taken(Class::Delivered, "delivered"),
        99_991_661 | 99_991_663 | 99_991_664 | 99_991_671 | 99_991_677 => {
            SendResult::Expired(told(Cause::Credentials))
        }
        230_025 => SendResult::TooLong(told(Cause::TooLong)),
        // The bot is not in the chat, or somebody may not use the application.
        230_002 | 230_013 => SendResult::Ended(told(Cause::Recipient)),
        99_991_672 | 230_006 => SendResult::Ended(told(Cause::Permission)),
        230_022 => SendResult::Garbled(told(Cause::Content)),
        _ => temporary(reply, code, &msg),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use reqwest::{StatusCode, header::HeaderMap};

    fn judged(status: u16, code: i64, reset: Option<&'static str>) -> SendResult {
        let mut headers = HeaderMap::new();
        if let Some(reset) = reset {
            headers.insert("x-ogw-ratelimit-reset", reset.parse().unwrap());
        }
        let status = StatusCode::from_u16(status).unwrap();
        let body = format!(r#"{{"code":{code},"msg":"x","data":{{}}}}"#).into();
        classify(&Reply { status, headers, body }).unwrap()
    }

    #[test]
    fn codes_say_it_whatever_the_status() {
        for code in [99_991_661, 99_991_663, 99_991_664, 99_991_671, 99_991_677] {
            assert!(matches!(judged(400, code, None), SendResult::Expired(_)), "{code}");
        }
        assert!(matches!(judged(400, 230_025, None), SendResult::TooLong(_)));
        for (status, code, class) in [
            (200, 0, Class::Delivered),
            (400, 230_002, Class::Rejected),
            (400, 99_991_672, Class::Rejected),
            (400, 230_001, Class::Retry),
            (400, 11_232, Class::Limited),
            (500, 2_200, Class::Retry),
        ] {
            assert_eq!(judged(status, code, None).outcome().class, class, "{code}");
        }
        for status in [400, 429] {
            assert_eq!(judged(status, 99_991_400, Some("7")).outcome().wait_ms, Some(7_000));
            assert!(judged(status, 99_991_400, None).outcome().wait_ms >= Some(5_000));
        }
    }
}
