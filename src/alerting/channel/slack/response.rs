//! Classifies Slack's responses: a single word from a webhook, JSON from the Web API.

use super::super::{dialect::SendResult, http::Reply, reply::classify_vendor};
use crate::{
    cause::Cause,
    outcome::{Class, Outcome},
};
use serde_json::Value;

/// `None` if the response is not from Slack, or says no more than its status.
pub(super) fn classify(reply: &Reply) -> Option<SendResult> {
    let text = std::str::from_utf8(&reply.body).ok()?.trim();
    if reply.status.is_success() {
        return classify_success(text);
    }
    let is_word = |text: &str| {
        (1..=60).contains(&text.len()) && text.bytes().all(|b| b.is_ascii_lowercase() || b == b'_')
    };
    let word = is_word(text).then_some(text)?;
    let classified = classify_vendor(reply);
    let detail = format!("Slack: {word}");
    let because = |cause| SendResult::failed(Class::Rejected, cause, detail.as_str());
    Some(match word {
        "invalid_token"
        | "no_service"
        | "no_team"
        | "no_active_hooks"
        | "team_disabled"
        | "channel_not_found"
        | "channel_is_archived" => because(Cause::Gone),
        "action_prohibited" | "posting_to_general_channel_denied" => because(Cause::Permission),
        "invalid_blocks" | "invalid_payload" | "no_text" | "too_many_attachments" => {
            SendResult::TooLong(classified.with_detail(detail))
        }
        _ if classified.class == Class::Rejected => SendResult::unrecognized(detail),
        _ => SendResult::Ended(classified.with_detail(detail)),
    })
}

fn classify_success(text: &str) -> Option<SendResult> {
    if text == "ok" {
        return Some(SendResult::accepted(Class::Delivered, "delivered"));
    }
    // The format of Rocket.Chat and of Slack's Web API.
    let response: Value = serde_json::from_str(text).ok()?;
    let is_good = response["ok"].as_bool().or(response["success"].as_bool())?;
    if is_good {
        return Some(SendResult::accepted(Class::Delivered, "delivered"));
    }
    let word = response["error"].as_str().unwrap_or("no reason given");
    let detail = format!("Slack: {word}");
    let refused = |cause| SendResult::failed(Class::Rejected, cause, detail.as_str());
    Some(match word {
        "ratelimited" | "rate_limited" => SendResult::limited(60_000, detail),
        "service_unavailable" | "request_timeout" => {
            SendResult::failed(Class::Retry, Cause::Busy, detail)
        }
        // The message may have been posted.
        "internal_error" | "fatal_error" => SendResult::failed(Class::Unknown, Cause::Busy, detail),
        "msg_too_long" | "msg_blocks_too_long" => {
            SendResult::TooLong(Outcome::with_cause(Class::Rejected, Cause::TooLong, detail))
        }
        "invalid_auth" | "not_authed" | "account_inactive" | "token_revoked" => {
            refused(Cause::Credentials)
        }
        "channel_not_found" | "not_in_channel" | "is_archived" => refused(Cause::Recipient),
        "missing_scope" | "restricted_action" => refused(Cause::Permission),
        "message_not_found" | "cant_update_message" | "edit_window_closed" => refused(Cause::Gone),
        _ => SendResult::unrecognized(detail),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use reqwest::{StatusCode, header::HeaderMap};

    #[test]
    fn responses_are_classified_by_their_error_word() {
        let classified = |status, body: &str| {
            let status = StatusCode::from_u16(status).unwrap();
            classify(&Reply { status, headers: HeaderMap::new(), body: body.into() })
        };
        for (status, body, class) in [
            (200, "ok", Class::Delivered),
            (200, r#"{"success":true}"#, Class::Delivered),
            (200, r#"{"ok":false,"error":"ratelimited"}"#, Class::Limited),
            (200, r#"{"ok":false,"error":"channel_not_found"}"#, Class::Rejected),
            (403, "invalid_token", Class::Rejected),
            (404, "channel_not_found", Class::Rejected),
            (410, "channel_is_archived", Class::Rejected),
            (429, "rate_limited", Class::Limited),
            (500, "rollup_error", Class::Retry),
        ] {
            assert_eq!(classified(status, body).unwrap().outcome().class, class, "{body}");
        }
        assert!(matches!(classified(400, "invalid_payload"), Some(SendResult::TooLong(_))));
        for (status, foreign) in [(200, "<html>"), (200, ""), (200, "[1]"), (502, "Bad Gateway")] {
            assert_eq!(classified(status, foreign), None, "{foreign}");
        }
    }
}
