//! Buttons below messages of a bot, which calls the address that it was given by `setWebhook`.

use crate::callback::{
    Acknowledgement, AlertRef, Call, CallbackError, CallbackEvent, ReplyRoute, is_same, text,
};
use serde_json::{Value, json};

/// Before the ticket: 64 bytes are all that a button may hold.
const TAKES: &str = "a:";
/// Longest answer, in characters.
const SAID: usize = 200;

/// What a button holds that takes the alert of `ticket`.
pub(super) fn data(ticket: &str) -> String {
    format!("{TAKES}{ticket}")
}

/// Shown to whoever pressed it for a moment. A bot may answer a call by asking for something itself.
pub(crate) fn answer(press: &str, said: &str) -> Value {
    let said: String = said.chars().take(SAID).collect();
    json!({"method": "answerCallbackQuery", "callback_query_id": press, "text": said})
}

pub(crate) fn hear(secret: &str, call: &Call<'_>) -> Result<CallbackEvent, CallbackError> {
    if !is_same(call.header("x-telegram-bot-api-secret-token"), secret) {
        return Err(CallbackError::Forged);
    }
    let update = call.json()?;
    let press = &update["callback_query"];
    let Some(ticket) = press["data"].as_str().and_then(|data| data.strip_prefix(TAKES)) else {
        return Ok(CallbackEvent::Other);
    };
    let who = &press["from"];
    let names = [&who["first_name"], &who["last_name"]].into_iter().filter_map(Value::as_str);
    Ok(CallbackEvent::Taken(Acknowledgement {
        what: AlertRef::Ticket(ticket.to_owned()),
        by: Some((who["id"].to_string(), names.collect::<Vec<_>>().join(" "))),
        back: ReplyRoute::Telegram(text(&press["id"])),
    }))
}
