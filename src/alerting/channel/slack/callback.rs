//! Button presses in Slack, whose app is configured with this cluster's callback URL.

use crate::callback::{
    Acknowledgement, AlertRef, CallbackError, CallbackEvent, CallbackRequest, ReplyRoute,
    constant_time_eq, hmac_sha256, text,
};
use data_encoding::HEXLOWER;
use serde_json::{Value, json};

/// The action ID of the acknowledge button.
const ACTION: &str = "acknowledge";
/// Older requests are rejected as replays.
const MAX_AGE_MS: u64 = 300_000;

/// An attachment with a button that acknowledges the alert of `ticket`. It goes beside the alert's own attachment.
pub(super) fn button(label: &str, ticket: &str) -> Value {
    let text = json!({"type": "plain_text", "text": label});
    let button = json!({"type": "button", "action_id": ACTION, "style": "primary", "text": text,
        "value": ticket});
    json!({"blocks": [{"type": "actions", "elements": [button]}]})
}

/// A reply that only the user who pressed the button sees. The original message stays.
pub(crate) fn callback_response(text: &str) -> Value {
    json!({"response_type": "ephemeral", "replace_original": false, "text": text})
}

pub(crate) fn parse_callback(
    secret: &str,
    request: &CallbackRequest<'_>,
) -> Result<CallbackEvent, CallbackError> {
    let at = request.header("x-slack-request-timestamp");
    let signed = hmac_sha256(secret, &[b"v0:", at.as_bytes(), b":", request.body]);
    let expected = format!("v0={}", HEXLOWER.encode(&signed));
    let at_ms = at.parse::<u64>().map_err(|_| CallbackError::BadSignature)?.saturating_mul(1_000);
    let is_fresh = request.now.0.abs_diff(at_ms) <= MAX_AGE_MS;
    if !constant_time_eq(request.header("x-slack-signature"), &expected) || !is_fresh {
        return Err(CallbackError::BadSignature);
    }
    let payload = request
        .form()?
        .into_iter()
        .find(|(name, _)| name == "payload")
        .ok_or(CallbackError::Malformed)?;
    let payload: Value = serde_json::from_str(&payload.1).map_err(|_| CallbackError::Malformed)?;
    let action = &payload["actions"][0];
    if payload["type"] != "block_actions" || action["action_id"] != ACTION {
        return Ok(CallbackEvent::Other);
    }
    let user = &payload["user"];
    let response_url = text(&payload["response_url"]);
    let name = [&user["name"], &user["username"]].into_iter().find_map(Value::as_str);
    Ok(CallbackEvent::Acknowledged(Acknowledgement {
        alert: AlertRef::Ticket(text(&action["value"])),
        by: Some((text(&user["id"]), name.unwrap_or_default().to_owned())),
        reply: if response_url.is_empty() {
            ReplyRoute::Silent
        } else {
            ReplyRoute::Later(response_url)
        },
    }))
}
