//! Button presses on cards in Feishu and Lark. The application posts card events to our callback URL, with its
//! verification token. If it also has an `Encrypt Key`, the channel's secret is the token, a space and that key.
//! Events are then encrypted, and all but the URL verification are signed.

use crate::{
    callback::{
        Acknowledgement, AlertRef, CallbackError, CallbackEvent, CallbackRequest, CallbackResponse,
        ReplyRoute, constant_time_eq, text,
    },
    crypt::{BLOCK, decrypt},
};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use data_encoding::HEXLOWER;
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};
use watchkeep_model::language::Language;
use watchkeep_text::t;

/// The key of the ticket in a button's value.
const TICKET: &str = "acknowledge";

/// The value of a button that acknowledges the alert of `ticket`.
pub(crate) fn value(ticket: &str) -> Value {
    json!({TICKET: ticket})
}

/// A toast for the user who pressed the button.
pub(crate) fn callback_response(text: &str) -> Value {
    json!({"toast": {"type": "info", "content": text}})
}

pub(crate) fn parse_callback(
    secret: &str,
    request: &CallbackRequest<'_>,
    language: Language,
) -> Result<CallbackEvent, CallbackError> {
    let (secret, key) = secret.split_once(char::is_whitespace).unwrap_or((secret, ""));
    let mut payload = request.json()?;
    if let Some(ciphertext) = payload["encrypt"].as_str() {
        let key =
            Some(key.trim()).filter(|key| !key.is_empty()).ok_or(CallbackError::NotConfigured)?;
        let decrypted = decrypt_event(key, ciphertext).ok_or(CallbackError::BadSignature)?;
        if decrypted["type"] != "url_verification" && !is_signed(key, request) {
            return Err(CallbackError::BadSignature);
        }
        payload = decrypted;
    }
    let given = payload["header"]["token"].as_str().or_else(|| payload["token"].as_str());
    if !constant_time_eq(given.unwrap_or_default(), secret) {
        return Err(CallbackError::BadSignature);
    }
    if payload["type"] == "url_verification" {
        return Ok(CallbackEvent::RespondOnly(CallbackResponse::json(
            &json!({"challenge": payload["challenge"]}),
        )));
    }
    let event = &payload["event"];
    let ticket = event["action"]["value"][TICKET].as_str();
    let Some(ticket) = ticket.filter(|_| payload["header"]["event_type"] == "card.action.trigger")
    else {
        return Ok(CallbackEvent::Other);
    };
    // Feishu identifies users only by their IDs.
    let id = text(&event["operator"]["open_id"]);
    let user = text(&event["operator"]["user_id"]);
    let name = if user.is_empty() { unnamed(&id, language) } else { user };
    Ok(CallbackEvent::Acknowledged(Acknowledgement {
        alert: AlertRef::Ticket(ticket.to_owned()),
        by: Some((id, name)),
        reply: ReplyRoute::Feishu,
    }))
}

/// A fallback name. The user ID needs a separate permission; the end of the open ID at least tells users apart.
fn unnamed(open_id: &str, language: Language) -> String {
    let end = open_id.get(open_id.len().saturating_sub(4)..).unwrap_or_default();
    t!(language, message.feishu_user, end)
}

fn is_signed(key: &str, request: &CallbackRequest<'_>) -> bool {
    let header = |name| request.header(name).as_bytes();
    let signed = Sha256::new()
        .chain_update(header("x-lark-request-timestamp"))
        .chain_update(header("x-lark-request-nonce"))
        .chain_update(key)
        .chain_update(request.body)
        .finalize();
    constant_time_eq(request.header("x-lark-signature"), &HEXLOWER.encode(&signed))
}

fn decrypt_event(key: &str, ciphertext: &str) -> Option<Value> {
    let ciphertext = STANDARD.decode(ciphertext).ok()?;
    let (iv, ciphertext) = ciphertext.split_at_checked(BLOCK)?;
    serde_json::from_slice(&decrypt(&Sha256::digest(key), iv, ciphertext, BLOCK)?).ok()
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

    fn parse(secret: &str, signature: &str, body: &str) -> Result<CallbackEvent, CallbackError> {
        let url = "https://wk.example/callback/app";
        let headers = headers(signature);
        parse_callback(
            secret,
            &CallbackRequest { url, headers: &headers, body: body.as_bytes(), now: UnixMs(0) },
            Language::En,
        )
    }

    #[test]
    fn an_encrypted_and_signed_callback_is_read() {
        let ciphertext = "AAECAwQFBgcICQoLDA0ODzKYjguYy4A9t/bd7yIVThOmEf43wBUBCEJSko7I/aJY";
        assert_eq!(decrypt_event("ekey", ciphertext), Some(json!({"challenge": "c1"})));
        let right = "f12c726b8c992c9da1544cec59440e07d5adbc2eef06b09e6ee222e1ab764c64";
        let headers = headers(right);
        let is_right = |key: &str, body: &str| {
            let request = CallbackRequest {
                url: "",
                headers: &headers,
                body: body.as_bytes(),
                now: UnixMs(0),
            };
            is_signed(key, &request)
        };
        let body = r#"{"encrypt":"abc"}"#;
        assert!(is_right("ekey", body) && !is_right("other", body) && !is_right("ekey", "{}"));
    }

    #[test]
    fn an_encrypted_press_needs_its_signature_and_the_token() {
        let encrypted = |payload: Value| {
            let iv = [3; BLOCK];
            let key = Sha256::digest("ekey");
            let text = encrypt(&key, &iv, payload.to_string().as_bytes()).unwrap();
            json!({"encrypt": STANDARD.encode([&iv[..], &text].concat())}).to_string()
        };
        let press = encrypted(json!({
            "header": {"event_type": "card.action.trigger", "token": "v"},
            "event": {"operator": {"open_id": "ou_7d8a6e6d"}, "action": {"value": value("AAAA")}},
        }));
        let signed =
            |body: &str| HEXLOWER.encode(&Sha256::digest(format!("1700000000nonce123ekey{body}")));
        let right = signed(&press);
        let Ok(CallbackEvent::Acknowledged(ack)) = parse("v ekey", &right, &press) else {
            panic!("not acknowledged")
        };
        assert_eq!(ack.by.unwrap().1, "Feishu user 6e6d");
        assert_eq!(parse("v ekey", "", &press), Err(CallbackError::BadSignature));
        assert_eq!(parse("other ekey", &right, &press), Err(CallbackError::BadSignature));
        assert_eq!(parse("v other", &right, &press), Err(CallbackError::BadSignature));
        assert_eq!(parse("v", &right, &press), Err(CallbackError::NotConfigured));
        let verification =
            encrypted(json!({"type": "url_verification", "token": "v", "challenge": "c1"}));
        assert!(matches!(parse("v ekey", "", &verification), Ok(CallbackEvent::RespondOnly(_))));
    }
}
