//! Pressing 1 during a call acknowledges its alert. Twilio posts to the URL in the call's TwiML, and signs that URL
//! together with the pressed key.

use super::XML;
use crate::callback::{
    Acknowledgement, AlertRef, CallbackError, CallbackEvent, CallbackRequest, ReplyRoute,
    constant_time_eq,
};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use reqwest::Url;
use ring::hmac;
use watchkeep_model::language::Language;

/// The callback URL for a key press during a call over `channel`, derived from the acknowledge link.
pub(super) fn callback_url(link: &str, channel: &str) -> Option<String> {
    let (portal, ticket) = link.split_once("/ack?t=")?;
    Some(format!("{portal}/callback/{channel}?t={ticket}"))
}

pub(crate) fn callback_response(text: &str, language: Language) -> String {
    let voice = super::voice(language);
    format!("<Response><Say language=\"{voice}\">{}</Say></Response>", XML.whole(text))
}

pub(crate) fn parse_callback(
    secret: &str,
    request: &CallbackRequest<'_>,
    language: Language,
) -> Result<CallbackEvent, CallbackError> {
    let form = request.form()?;
    if !constant_time_eq(
        request.header("x-twilio-signature"),
        &signature(secret, request.url, &form),
    ) {
        return Err(CallbackError::BadSignature);
    }
    let pressed = form.iter().find(|(name, _)| name == "Digits").map(|(_, digits)| digits.as_str());
    let url = Url::parse(request.url).map_err(|_| CallbackError::Malformed)?;
    let ticket = url.query_pairs().find(|(name, _)| name == "t").map(|(_, ticket)| ticket);
    let Some(ticket) = ticket.filter(|_| pressed == Some("1")) else {
        return Ok(CallbackEvent::Other);
    };
    let alert = AlertRef::Ticket(ticket.into_owned());
    Ok(CallbackEvent::Acknowledged(Acknowledgement {
        alert,
        by: None,
        reply: ReplyRoute::Spoken(language),
    }))
}

/// The HMAC of the URL, followed by each field's name and value, sorted by name.
fn signature(secret: &str, url: &str, form: &[(String, String)]) -> String {
    let mut fields: Vec<&(String, String)> = form.iter().collect();
    fields.sort();
    let fields = fields.into_iter().flat_map(|(name, value)| [name.as_str(), value.as_str()]);
    let signed: String = [url].into_iter().chain(fields).collect();
    let key = hmac::Key::new(hmac::HMAC_SHA1_FOR_LEGACY_USE_ONLY, secret.as_bytes());
    STANDARD.encode(hmac::sign(&key, signed.as_bytes()))
}
