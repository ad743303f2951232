//! Classifies Feishu's responses by their body, whatever the HTTP status.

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
    /// The token's lifetime in seconds.
    #[serde(default)]
    expire: u64,
}

/// The token; `None` if the response is not from Feishu.
pub(super) fn parse_token(reply: &Reply) -> Option<Result<TokenGrant, Outcome>> {
    let response: ApiResponse = serde_json::from_slice(&reply.body).ok()?;
    match (response.code, response.tenant_access_token) {
        (0, token) => token.map(|token| Ok(TokenGrant { token, seconds: response.expire })),
        (code @ (10_003 | 10_014 | 10_015), _) => {
            let detail = format!("Feishu {code}: {}", response.msg);
            Some(Err(Outcome::with_cause(Class::Rejected, Cause::Credentials, detail)))
        }
        (code, _) => Some(Err(temporary(reply, code, &response.msg).outcome())),
    }
}

/// The key of an uploaded picture.
pub(super) fn image_key(reply: &Reply) -> Option<String> {
    let response: Value = serde_json::from_slice(&reply.body).ok()?;
    response["data"]["image_key"].as_str().map(str::to_owned)
}

/// `None` if the response is not from Feishu.
pub(super) fn classify(reply: &Reply) -> Option<SendResult> {
    let ApiResponse { code, msg, .. } = serde_json::from_slice(&reply.body).ok()?;
    let detail = format!("Feishu {code}: {msg}");
    let rejected = |cause| Outcome::with_cause(Class::Rejected, cause, detail.as_str());
    Some(match code {
        0 => SendResult::accepted(Class::Delivered, "delivered"),
        99_991_661 | 99_991_663 | 99_991_664 | 99_991_671 | 99_991_677 => {
            SendResult::Expired(rejected(Cause::Credentials))
        }
        230_025 => SendResult::TooLong(rejected(Cause::TooLong)),
        // The bot is not in the chat, or the user may not use the application.
        230_002 | 230_013 => SendResult::Ended(rejected(Cause::Recipient)),
        99_991_672 | 230_006 => SendResult::Ended(rejected(Cause::Permission)),
        230_022 => SendResult::Garbled(rejected(Cause::Content)),
        _ => temporary(reply, code, &msg),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use reqwest::{StatusCode, header::HeaderMap};

    fn classified(status: u16, code: i64, reset: Option<&'static str>) -> SendResult {
        let mut headers = HeaderMap::new();
        if let Some(reset) = reset {
            headers.insert("x-ogw-ratelimit-reset", reset.parse().unwrap());
        }
        let status = StatusCode::from_u16(status).unwrap();
        let body = format!(r#"{{"code":{code},"msg":"x","data":{{}}}}"#).into();
        classify(&Reply { status, headers, body }).unwrap()
    }

    #[test]
    fn codes_are_classified_whatever_the_status() {
        for code in [99_991_661, 99_991_663, 99_991_664, 99_991_671, 99_991_677] {
            assert!(matches!(classified(400, code, None), SendResult::Expired(_)), "{code}");
        }
        assert!(matches!(classified(400, 230_025, None), SendResult::TooLong(_)));
        for (status, code, class) in [
            (200, 0, Class::Delivered),
            (400, 230_002, Class::Rejected),
            (400, 99_991_672, Class::Rejected),
            (400, 230_001, Class::Retry),
            (400, 11_232, Class::Limited),
            (500, 2_200, Class::Retry),
        ] {
            assert_eq!(classified(status, code, None).outcome().class, class, "{code}");
        }
        for status in [400, 429] {
            assert_eq!(classified(status, 99_991_400, Some("7")).outcome().wait_ms, Some(7_000));
            assert!(classified(status, 99_991_400, None).outcome().wait_ms >= Some(5_000));
        }
    }
}
