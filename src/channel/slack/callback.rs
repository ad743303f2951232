//! Buttons of messages in Slack, whose application knows the address of this cluster.

use crate::callback::{
    Acknowledgement, AlertRef, Call, CallbackError, CallbackEvent, ReplyRoute, hmac_sha256,
    is_same, text,
};
use data_encoding::HEXLOWER;
use serde_json::{Value, json};

/// Of the button that takes an alert.
const ACTION: &str = "acknowledge";
/// What is older was recorded by somebody, in milliseconds.
const FRESH_MS: u64 = 300_000;

/// A row with a button that takes the alert of `ticket`, beside the attachment that tells of it.
pub(super) fn button(label: &str, ticket: &str) -> Value {
    let text = json!({"type": "plain_text", "text": label});
    let button = json!({"type": "button", "action_id": ACTION, "style": "primary", "text": text,
        "value": ticket});
    json!({"blocks": [{"type": "actions", "elements": [button]}]})
}

/// For whoever pressed it alone; the message stays.
pub(crate) fn answer(said: &str) -> Value {
    json!({"response_type": "ephemeral", "replace_original": false, "text": said})
}

pub(crate) fn hear(secret: &str, call: &Call<'_>) -> Result<CallbackEvent, CallbackError> {
    let at = call.header("x-slack-request-timestamp");
    let signed = hmac_sha256(secret, &[b"v0:", at.as_bytes(), b":", call.body]);
    let right = format!("v0={}", HEXLOWER.encode(&signed));
    let at_ms = at.parse::<u64>().map_err(|_| CallbackError::Forged)?.saturating_mul(1_000);
    let is_fresh = call.now.0.abs_diff(at_ms) <= FRESH_MS;
    if !is_same(call.header("x-slack-signature"), &right) || !is_fresh {
        return Err(CallbackError::Forged);
    }
    let payload =
        call.form()?.into_iter().find(|(name, _)| name == "payload").ok_or(CallbackError::Odd)?;
    let payload: Value = serde_json::from_str(&payload.1).map_err(|_| CallbackError::Odd)?;
    let action = &payload["actions"][0];
    if payload["type"] != "block_actions" || action["action_id"] != ACTION {
        return Ok(CallbackEvent::Other);
    }
    let (user, back) = (&payload["user"], text(&payload["response_url"]));
    let name = [&user["name"], &user["username"]].into_iter().find_map(Value::as_str);
    Ok(CallbackEvent::Taken(Acknowledgement {
        what: AlertRef::Ticket(text(&action["value"])),
        by: Some((text(&user["id"]), name.unwrap_or_default().to_owned())),
        back: if back.is_empty() { ReplyRoute::Silent } else { ReplyRoute::Later(back) },
    }))
}
