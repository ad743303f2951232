//! What an answer means: one word, in plain text.

use super::super::{dialect::SendResult, http::Reply, reply::classify_vendor};
use crate::{
    cause::Cause,
    outcome::{Class, Outcome},
};
use serde_json::Value;

/// `None` when it is not an answer of Slack's, or says no more than its status.
pub(super) fn classify(reply: &Reply) -> Option<SendResult> {
    let text = std::str::from_utf8(&reply.body).ok()?.trim();
    if reply.status.is_success() {
        return judge_success(text);
    }
    let is_word = |text: &str| {
        (1..=60).contains(&text.len()) && text.bytes().all(|b| b.is_ascii_lowercase() || b == b'_')
    };
    let word = is_word(text).then_some(text)?;
    let judged = classify_vendor(reply);
    let said = format!("Slack: {word}");
    let because = |cause| SendResult::ended(Class::Rejected, cause, said.as_str());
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
            SendResult::TooLong(judged.in_words(said))
        }
        _ if judged.class == Class::Rejected => SendResult::unrecognized(said),
        _ => SendResult::Ended(judged.in_words(said)),
    })
}

fn judge_success(text: &str) -> Option<SendResult> {
    if text == "ok" {
        return Some(SendResult::taken(Class::Delivered, "delivered"));
    }
    // Rocket.Chat's, and that of Slack's other interfaces.
    let answer: Value = serde_json::from_str(text).ok()?;
    let is_good = answer["ok"].as_bool().or(answer["success"].as_bool())?;
    if is_good {
        return Some(SendResult::taken(Class::Delivered, "delivered"));
    }
    let word = answer["error"].as_str().unwrap_or("no reason given");
    let said = format!("Slack: {word}");
    let refused = |cause| SendResult::ended(Class::Rejected, cause, said.as_str());
    Some(match word {
        "ratelimited" | "rate_limited" => SendResult::limited(60_000, said),
        "service_unavailable" | "request_timeout" => {
            SendResult::ended(Class::Retry, Cause::Busy, said)
        }
        // It may be there.
        "internal_error" | "fatal_error" => SendResult::ended(Class::Unknown, Cause::Busy, said),
        "msg_too_long" | "msg_blocks_too_long" => {
            SendResult::TooLong(Outcome::with_cause(Class::Rejected, Cause::TooLong, said))
        }
        "invalid_auth" | "not_authed" | "account_inactive" | "token_revoked" => {
            refused(Cause::Credentials)
        }
        "channel_not_found" | "not_in_channel" | "is_archived" => refused(Cause::Recipient),
        "missing_scope" | "restricted_action" => refused(Cause::Permission),
        "message_not_found" | "cant_update_message" | "edit_window_closed" => refused(Cause::Gone),
        _ => SendResult::unrecognized(said),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use reqwest::{StatusCode, header::HeaderMap};

    #[test]
    fn one_word_says_what_became_of_a_message() {
        let judged = |status, body: &str| {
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
            assert_eq!(judged(status, body).unwrap().outcome().class, class, "{body}");
        }
        assert!(matches!(judged(400, "invalid_payload"), Some(SendResult::TooLong(_))));
        for (status, foreign) in [(200, "<html>"), (200, ""), (200, "[1]"), (502, "Bad Gateway")] {
            assert_eq!(judged(status, foreign), None, "{foreign}");
        }
    }
}
