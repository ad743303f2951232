//! Button presses in Telegram, which posts them to the URL that was set with `setWebhook`.

use crate::callback::{
    Acknowledgement, AlertRef, CallbackError, CallbackEvent, CallbackRequest, ReplyRoute,
    constant_time_eq, text,
};
use serde_json::{Value, json};

/// Precedes the ticket. It is short because a button's data may have only 64 bytes.
const ACKNOWLEDGE_PREFIX: &str = "a:";
/// Longest toast, in characters.
const MAX_TOAST: usize = 200;

/// The data of a button that acknowledges the alert of `ticket`.
pub(super) fn data(ticket: &str) -> String {
    format!("{ACKNOWLEDGE_PREFIX}{ticket}")
}

/// A toast for the user who pressed the button. A bot may put a method call into its response to a callback.
pub(crate) fn callback_response(press: &str, text: &str) -> Value {
    let text: String = text.chars().take(MAX_TOAST).collect();
    json!({"method": "answerCallbackQuery", "callback_query_id": press, "text": text})
}

pub(crate) fn parse_callback(
    secret: &str,
    request: &CallbackRequest<'_>,
) -> Result<CallbackEvent, CallbackError> {
    if !constant_time_eq(request.header("x-telegram-bot-api-secret-token"), secret) {
        return Err(CallbackError::BadSignature);
    }
    let update = request.json()?;
    let press = &update["callback_query"];
    let Some(ticket) =
        press["data"].as_str().and_then(|data| data.strip_prefix(ACKNOWLEDGE_PREFIX))
    else {
        return Ok(CallbackEvent::Other);
    };
    let user = &press["from"];
    let names = [&user["first_name"], &user["last_name"]].into_iter().filter_map(Value::as_str);
    Ok(CallbackEvent::Acknowledged(Acknowledgement {
        alert: AlertRef::Ticket(ticket.to_owned()),
        by: Some((user["id"].to_string(), names.collect::<Vec<_>>().join(" "))),
        reply: ReplyRoute::Telegram(text(&press["id"])),
    }))
}
