//! Buttons of cards in Feishu and Lark. Their application calls the address that it is given for card events, and
//! shows its verification token. If it has an `Encrypt Key`, too, that follows the token here after a blank: then
//! what it says is encrypted, and signed but for the question whether this is the right address.

use crate::{
    callback::{
        Acknowledgement, AlertRef, Call, CallbackError, CallbackEvent, CallbackResponse,
        ReplyRoute, is_same, text,
    },
    crypt::{BLOCK, decrypt},
};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use data_encoding::HEXLOWER;
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};
use watchkeep_model::language::Language;

/// Of what a button holds.
const TICKET: &str = "acknowledge";

/// What a button holds that takes the alert of `ticket`.
pub(crate) fn value(ticket: &str) -> Value {
    json!({TICKET: ticket})
}

/// Shown to whoever pressed it for a moment.
pub(crate) fn answer(said: &str) -> Value {
    json!({"toast": {"type": "info", "content": said}})
}

pub(crate) fn hear(
    secret: &str,
    call: &Call<'_>,
    language: Language,
) -> Result<CallbackEvent, CallbackError> {
    let (secret, key) = secret.split_once(char::is_whitespace).unwrap_or((secret, ""));
    let mut said = call.json()?;
    if let Some(sealed) = said["encrypt"].as_str() {
        let key = Some(key.trim()).filter(|key| !key.is_empty()).ok_or(CallbackError::Closed)?;
        let opened = open(key, sealed).ok_or(CallbackError::Forged)?;
        if opened["type"] != "url_verification" && !is_signed(key, call) {
            return Err(CallbackError::Forged);
        }
        said = opened;
    }
    let shown = said["header"]["token"].as_str().or_else(|| said["token"].as_str());
    if !is_same(shown.unwrap_or_default(), secret) {
        return Err(CallbackError::Forged);
    }
    if said["type"] == "url_verification" {
        return Ok(CallbackEvent::Asked(CallbackResponse::json(
            &json!({"challenge": said["challenge"]}),
        )));
    }
    let event = &said["event"];
    let ticket = event["action"]["value"][TICKET].as_str();
    let Some(ticket) = ticket.filter(|_| said["header"]["event_type"] == "card.action.trigger")
    else {
        return Ok(CallbackEvent::Other);
    };
    // Feishu names people by ids alone.
    let id = text(&event["operator"]["open_id"]);
    let user = text(&event["operator"]["user_id"]);
    let name = if user.is_empty() { unnamed(&id, language) } else { user };
    Ok(CallbackEvent::Taken(Acknowledgement {
        what: AlertRef::Ticket(ticket.to_owned()),
        by: Some((id, name)),
        back: ReplyRoute::Feishu,
    }))
}

/// The user ID comes only with a permission of its own. The end of the open ID tells people apart.
fn unnamed(open_id: &str, language: Language) -> String {
    let end = open_id.get(open_id.len().saturating_sub(4)..).unwrap_or_default();
    match language {
        Language::En => format!("Feishu user {end}"),
        Language::Zh => format!("飞书用户 {end}"),
    }
}

fn is_signed(key: &str, call: &Call<'_>) -> bool {
    let header = |name| call.header(name).as_bytes();
    let signed = Sha256::new()
        .chain_update(header("x-lark-request-timestamp"))
        .chain_update(header("x-lark-request-nonce"))
        .chain_update(key)
        .chain_update(call.body)
        .finalize();
    is_same(call.header("x-lark-signature"), &HEXLOWER.encode(&signed))
}

fn open(key: &str, sealed: &str) -> Option<Value> {
    let sealed = STANDARD.decode(sealed).ok()?;
    let (begin, sealed) = sealed.split_at_checked(BLOCK)?;
    serde_json::from_slice(&decrypt(&Sha256::digest(key), begin, sealed, BLOCK)?).ok()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::crypt::encrypt;
    use reqwest::header::HeaderMap;
    use watchkeep_model::UnixMs;

    fn headers(signature: &str) -> HeaderMap {
        let mut headers = HeaderMap::new();
        headers.insert("x-lark-request-timestamp", "1700000000".parse().unwrap());
        headers.insert("x-lark-request-nonce", "nonce123".parse().unwrap());
        headers.insert("x-lark-signature", signature.parse().unwrap());
        headers
    }

    fn heard(secret: &str, signature: &str, body: &str) -> Result<CallbackEvent, CallbackError> {
        let (url, headers) = ("https://wk.example/callback/app", headers(signature));
        hear(
            secret,
            &Call { url, headers: &headers, body: body.as_bytes(), now: UnixMs(0) },
            Language::En,
        )
    }

    #[test]
    fn what_feishu_has_encrypted_and_signed_is_read() {
        let sealed = "AAECAwQFBgcICQoLDA0ODzKYjguYy4A9t/bd7yIVThOmEf43wBUBCEJSko7I/aJY";
        assert_eq!(open("ekey", sealed), Some(json!({"challenge": "c1"})));
        let right = "f12c726b8c992c9da1544cec59440e07d5adbc2eef06b09e6ee222e1ab764c64";
        let headers = headers(right);
        let is_right = |key: &str, body: &str| {
            let call = Call { url: "", headers: &headers, body: body.as_bytes(), now: UnixMs(0) };
            is_signed(key, &call)
        };
        let body = r#"{"encrypt":"abc"}"#;
        assert!(is_right("ekey", body) && !is_right("other", body) && !is_right("ekey", "{}"));
    }

    #[test]
    fn an_encrypted_press_needs_its_signature_and_the_token() {
        let sealed = |said: Value| {
            let (begin, key) = ([3; BLOCK], Sha256::digest("ekey"));
            let text = encrypt(&key, &begin, said.to_string().as_bytes()).unwrap();
            json!({"encrypt": STANDARD.encode([&begin[..], &text].concat())}).to_string()
        };
        let press = sealed(json!({
            "header": {"event_type": "card.action.trigger", "token": "v"},
            "event": {"operator": {"open_id": "ou_7d8a6e6d"}, "action": {"value": value("AAAA")}},
        }));
        let signed =
            |body: &str| HEXLOWER.encode(&Sha256::digest(format!("1700000000nonce123ekey{body}")));
        let right = signed(&press);
        let Ok(CallbackEvent::Taken(taken)) = heard("v ekey", &right, &press) else {
            panic!("not acknowledged")
        };
        assert_eq!(taken.by.unwrap().1, "Feishu user 6e6d");
        assert_eq!(heard("v ekey", "", &press), Err(CallbackError::Forged));
        assert_eq!(heard("other ekey", &right, &press), Err(CallbackError::Forged));
        assert_eq!(heard("v other", &right, &press), Err(CallbackError::Forged));
        assert_eq!(heard("v", &right, &press), Err(CallbackError::Closed));
        let asked = sealed(json!({"type": "url_verification", "token": "v", "challenge": "c1"}));
        assert!(matches!(heard("v ekey", "", &asked), Ok(CallbackEvent::Asked(_))));
    }
}
