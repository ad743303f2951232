//! Pressing 1 during a call takes the alert that it is about. Twilio calls the address that stands in what it was
//! given to read out, and signs the address together with what was pressed.

use super::XML;
use crate::callback::{
    Acknowledgement, AlertRef, Call, CallbackError, CallbackEvent, ReplyRoute, is_same,
};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use reqwest::Url;
use ring::hmac;
use watchkeep_model::language::Language;

/// Where a key is told that is pressed during a call over `channel`, from the link that the message has.
pub(super) fn address(link: &str, channel: &str) -> Option<String> {
    let (portal, ticket) = link.split_once("/ack?t=")?;
    Some(format!("{portal}/callback/{channel}?t={ticket}"))
}

pub(crate) fn answer(said: &str, language: Language) -> String {
    let voice = super::voice(language);
    format!("<Response><Say language=\"{voice}\">{}</Say></Response>", XML.whole(said))
}

pub(crate) fn hear(
    secret: &str,
    call: &Call<'_>,
    language: Language,
) -> Result<CallbackEvent, CallbackError> {
    let form = call.form()?;
    if !is_same(call.header("x-twilio-signature"), &signature(secret, call.url, &form)) {
        return Err(CallbackError::Forged);
    }
    let pressed = form.iter().find(|(name, _)| name == "Digits").map(|(_, digits)| digits.as_str());
    let url = Url::parse(call.url).map_err(|_| CallbackError::Odd)?;
    let ticket = url.query_pairs().find(|(name, _)| name == "t").map(|(_, ticket)| ticket);
    let Some(ticket) = ticket.filter(|_| pressed == Some("1")) else {
        return Ok(CallbackEvent::Other);
    };
    let what = AlertRef::Ticket(ticket.into_owned());
    Ok(CallbackEvent::Taken(Acknowledgement { what, by: None, back: ReplyRoute::Spoken(language) }))
}

/// Of the address and each field with its value, by name.
fn signature(secret: &str, url: &str, form: &[(String, String)]) -> String {
    let mut fields: Vec<&(String, String)> = form.iter().collect();
    fields.sort();
    let fields = fields.into_iter().flat_map(|(name, value)| [name.as_str(), value.as_str()]);
    let signed: String = [url].into_iter().chain(fields).collect();
    let key = hmac::Key::new(hmac::HMAC_SHA1_FOR_LEGACY_USE_ONLY, secret.as_bytes());
    STANDARD.encode(hmac::sign(&key, signed.as_bytes()))
}
