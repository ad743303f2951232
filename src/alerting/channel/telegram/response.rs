//! Classifies Telegram's responses by the code and description in their body.

use super::super::{dialect::SendResult, reply::outcome};
use crate::{
    cause::Cause,
    outcome::{Class, Outcome},
};
use serde::Deserialize;

/// The wait if the response gives none.
const WAIT_S: u64 = 30;

/// The descriptions of invalid markup and of an invalid button URL.
const GARBLED: [&str; 3] = ["parse entities", "BUTTON_URL_INVALID", "button URL"];

#[derive(Deserialize)]
struct ApiResponse {
    ok: bool,
    #[serde(default)]
    error_code: u16,
    #[serde(default)]
    description: String,
    #[serde(default)]
    parameters: Parameters,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Parameters {
    retry_after: Option<u64>,
    migrate_to_chat_id: Option<i64>,
}

/// `None` if the response is not from Telegram.
pub(super) fn classify(body: &[u8]) -> Option<SendResult> {
    let ApiResponse { ok, error_code, description, parameters } =
        serde_json::from_slice(body).ok()?;
    if ok {
        return Some(SendResult::accepted(Class::Delivered, "delivered"));
    }
    let detail = format!("Telegram {error_code}: {description}");
    let refused = |cause| Outcome::with_cause(Class::Rejected, cause, detail.as_str());
    if let Some(chat) = parameters.migrate_to_chat_id {
        let reason = format!("the group has a new ID: set {chat} as the chat ({detail})");
        let detail = format!("{chat}; {detail}");
        let failure = outcome(Class::Rejected, reason).because(Cause::Moved, detail);
        return Some(SendResult::Moved(chat.to_string(), failure));
    }
    Some(match error_code {
        429 => {
            let wait_ms = parameters.retry_after.unwrap_or(WAIT_S).saturating_mul(1_000);
            SendResult::limited(wait_ms.min(3_600_000), detail)
        }
        400 if GARBLED.iter().any(|phrase| description.contains(phrase)) => {
            SendResult::Garbled(refused(Cause::Refused))
        }
        400 if description.contains("too long") => SendResult::TooLong(refused(Cause::TooLong)),
        400 if description.contains("chat not found") => {
            SendResult::Ended(refused(Cause::Recipient))
        }
        400 if description.contains("is not modified") => {
            SendResult::accepted(Class::Delivered, "the message stays as it is")
        }
        400 if description.contains("to edit not found") => SendResult::Ended(refused(Cause::Gone)),
        401 | 404 => SendResult::Ended(refused(Cause::Credentials)),
        403 => SendResult::Ended(refused(Cause::Recipient)),
        500.. => SendResult::failed(Class::Retry, Cause::Busy, detail),
        _ => SendResult::unrecognized(detail),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_refusal_says_what_to_do_next() {
        let classified = |code: u16, description: &str, parameters: &str| {
            let body = format!(
                r#"{{"ok":false,"error_code":{code},"description":"{description}","parameters":{parameters}}}"#
            );
            classify(body.as_bytes()).unwrap()
        };
        let good = br#"{"ok":true,"result":{"message_id":7}}"#;
        assert_eq!(classify(good).unwrap().outcome().class, Class::Delivered);
        let slow = classified(429, "Too Many Requests: retry after 35", r#"{"retry_after":35}"#);
        assert_eq!(slow.outcome().wait_ms, Some(35_000));
        assert_eq!(classified(429, "slow", "{}").outcome().wait_ms, Some(30_000));
        let moved = classified(400, "group chat was upgraded", r#"{"migrate_to_chat_id":-100777}"#);
        assert!(matches!(moved, SendResult::Moved(to, _) if to == "-100777"));
        for description in [
            "can't parse entities: x",
            "BUTTON_URL_INVALID",
            "inline keyboard button URL 'http://wk' is invalid: Wrong HTTP URL",
        ] {
            let garbled = classified(400, &format!("Bad Request: {description}"), "{}");
            assert!(matches!(garbled, SendResult::Garbled(_)), "{description}");
        }
        let long = classified(400, "Bad Request: message is too long", "{}");
        assert!(matches!(long, SendResult::TooLong(_)));
        for (code, class) in [
            (401, Class::Rejected),
            (403, Class::Rejected),
            (400, Class::Retry),
            (502, Class::Retry),
        ] {
            assert_eq!(classified(code, "x", "{}").outcome().class, class, "{code}");
        }
        for foreign in ["<html>", "", r#"{"errcode":0}"#, r#"{"ok":tr"#] {
            assert_eq!(classify(foreign.as_bytes()), None, "{foreign}");
        }
    }
}
