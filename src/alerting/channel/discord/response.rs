//! Classifies Discord's responses: the created message, or an error code.

use super::super::{dialect::SendResult, http::Reply, reply::classify_vendor};
use crate::outcome::{Class, Outcome};
use serde::Deserialize;
use std::time::Duration;

#[derive(Deserialize)]
struct ApiResponse {
    /// The ID of the created message.
    id: Option<String>,
    code: Option<i64>,
    message: Option<String>,
    /// Seconds, with a fraction.
    retry_after: Option<f64>,
}

/// `None` if the response is not from Discord.
pub(super) fn classify(reply: &Reply) -> Option<SendResult> {
    if reply.status.as_u16() == 204 {
        return Some(SendResult::accepted(Class::Delivered, "delivered"));
    }
    let response: ApiResponse = serde_json::from_slice(&reply.body).ok()?;
    if reply.status.is_success() {
        return response.id.map(|_| SendResult::accepted(Class::Delivered, "delivered"));
    }
    let description = response.message?;
    let code = response.code.unwrap_or_default();
    let classified = classify_vendor(reply);
    let failure = classified.with_detail(format!("Discord {code}: {description}"));
    let seconds = response.retry_after.and_then(|s| Duration::try_from_secs_f64(s).ok());
    Some(match (reply.status.as_u16(), code) {
        (429, _) => {
            let wait_ms = seconds.and_then(|wait| u64::try_from(wait.as_millis()).ok());
            // Rounded up: a retry that comes too early counts against our whole IP address.
            let wait_ms = wait_ms.map(|ms| ms.saturating_add(100).min(3_600_000));
            SendResult::Ended(Outcome { wait_ms: wait_ms.or(failure.wait_ms), ..failure })
        }
        // The form is invalid.
        (400, 50_035) => SendResult::TooLong(Outcome { class: Class::Rejected, ..failure }),
        // The channel, the message or the webhook is unknown; access is denied; the token is wrong.
        (401..=404, 10_003 | 10_008 | 10_015 | 50_001 | 50_013 | 50_027) | (500.., _) => {
            SendResult::Ended(failure)
        }
        _ => SendResult::unrecognized(failure.detail),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use reqwest::{StatusCode, header::HeaderMap};

    #[test]
    fn a_message_has_an_id_and_a_refusal_a_code() {
        let classified = |status, body: &str| {
            let status = StatusCode::from_u16(status).unwrap();
            classify(&Reply { status, headers: HeaderMap::new(), body: body.into() })
        };
        for (status, body, class) in [
            (200, r#"{"id":"123","content":""}"#, Class::Delivered),
            (204, "", Class::Delivered),
            (404, r#"{"message":"Unknown Webhook","code":10015}"#, Class::Rejected),
            (401, r#"{"message":"Invalid Webhook Token","code":50027}"#, Class::Rejected),
            (500, r#"{"message":"oops","code":0}"#, Class::Retry),
        ] {
            assert_eq!(classified(status, body).unwrap().outcome().class, class, "{body}");
        }
        let slow =
            r#"{"message":"You are being rate limited.","retry_after":64.57,"global":false}"#;
        let slow = classified(429, slow).unwrap().outcome();
        assert_eq!((slow.class, slow.wait_ms), (Class::Limited, Some(64_670)));
        let form = classified(400, r#"{"code":50035,"message":"Invalid Form Body"}"#);
        assert!(matches!(form, Some(SendResult::TooLong(_))));
        for (status, foreign) in [(200, "<html>"), (200, ""), (200, "{}"), (502, "Bad Gateway")] {
            assert_eq!(classified(status, foreign), None, "{foreign}");
        }
    }
}
