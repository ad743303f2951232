//! What an answer means: the message that is there now, or a code.

use super::super::{dialect::SendResult, http::Reply, reply::classify_vendor};
use crate::outcome::{Class, Outcome};
use serde::Deserialize;
use std::time::Duration;

#[derive(Deserialize)]
struct ApiResponse {
    /// Of the message.
    id: Option<String>,
    code: Option<i64>,
    message: Option<String>,
    /// Seconds, with a fraction.
    retry_after: Option<f64>,
}

/// `None` when it is not an answer of Discord's.
pub(super) fn classify(reply: &Reply) -> Option<SendResult> {
    if reply.status.as_u16() == 204 {
        return Some(SendResult::taken(Class::Delivered, "delivered"));
    }
    let answer: ApiResponse = serde_json::from_slice(&reply.body).ok()?;
    if reply.status.is_success() {
        return answer.id.map(|_| SendResult::taken(Class::Delivered, "delivered"));
    }
    let words = answer.message?;
    let code = answer.code.unwrap_or_default();
    let judged = classify_vendor(reply);
    let told = judged.in_words(format!("Discord {code}: {words}"));
    let seconds = answer.retry_after.and_then(|s| Duration::try_from_secs_f64(s).ok());
    Some(match (reply.status.as_u16(), code) {
        (429, _) => {
            let wait_ms = seconds.and_then(|wait| u64::try_from(wait.as_millis()).ok());
            // Rounded up: one more try too early counts against the whole address.
            let wait_ms = wait_ms.map(|ms| ms.saturating_add(100).min(3_600_000));
            SendResult::Ended(Outcome { wait_ms: wait_ms.or(told.wait_ms), ..told })
        }
        // The form is invalid.
        (400, 50_035) => SendResult::TooLong(Outcome { class: Class::Rejected, ..told }),
        // The channel, the message or the webhook is unknown; access is denied; the token is wrong.
        (401..=404, 10_003 | 10_008 | 10_015 | 50_001 | 50_013 | 50_027) | (500.., _) => {
            SendResult::Ended(told)
        }
        _ => SendResult::unrecognized(told.said),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use reqwest::{StatusCode, header::HeaderMap};

    #[test]
    fn a_message_has_an_id_and_a_refusal_a_code() {
        let judged = |status, body: &str| {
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
            assert_eq!(judged(status, body).unwrap().outcome().class, class, "{body}");
        }
        let slow =
            r#"{"message":"You are being rate limited.","retry_after":64.57,"global":false}"#;
        let slow = judged(429, slow).unwrap().outcome();
        assert_eq!((slow.class, slow.wait_ms), (Class::Limited, Some(64_670)));
        let form = judged(400, r#"{"code":50035,"message":"Invalid Form Body"}"#);
        assert!(matches!(form, Some(SendResult::TooLong(_))));
        for (status, foreign) in [(200, "<html>"), (200, ""), (200, "{}"), (502, "Bad Gateway")] {
            assert_eq!(judged(status, foreign), None, "{foreign}");
        }
    }
}
