//! Button presses on cards in WeCom. It posts encrypted events to the application's callback URL, and signs them with
//! a token. The channel's secret is that token, a space, and the `EncodingAESKey`.

use crate::{
    callback::{
        Acknowledgement, AlertRef, CallbackError, CallbackEvent, CallbackRequest, CallbackResponse,
        ReplyRoute, constant_time_eq, sha1_of, xml_field,
    },
    crypt::{BLOCK, decrypt},
};
use base64::{
    Engine as _, alphabet,
    engine::{DecodePaddingMode, GeneralPurpose, GeneralPurposeConfig, general_purpose::STANDARD},
};

/// Older requests are rejected as replays. Generous, since clocks differ.
const MAX_AGE_MS: u64 = 3_600_000;
/// Plaintexts are padded to a multiple of this.
const PADDED_TO: usize = 32;
/// The size of a plaintext's header: random bytes, and the length of the text.
const HEAD: usize = 20;

/// The last character of WeCom's keys has unused bits that are not always zero.
const KEYS: GeneralPurpose = GeneralPurpose::new(
    &alphabet::STANDARD,
    GeneralPurposeConfig::new()
        .with_decode_allow_trailing_bits(true)
        .with_decode_padding_mode(DecodePaddingMode::Indifferent),
);

/// Verifies and parses a callback to an application of `company`.
pub(crate) fn parse_callback(
    secret: &str,
    request: &CallbackRequest<'_>,
    company: &str,
) -> Result<CallbackEvent, CallbackError> {
    let (token, key) =
        secret.split_once(char::is_whitespace).ok_or(CallbackError::NotConfigured)?;
    let key = KEYS
        .decode(key.trim())
        .ok()
        .filter(|key| key.len() == 32)
        .ok_or(CallbackError::NotConfigured)?;
    let query = request.query()?;
    let param = |name: &str| {
        query.iter().find(|(field, _)| field == name).map_or("", |(_, value)| value.as_str())
    };
    let body = str::from_utf8(request.body).map_err(|_| CallbackError::Malformed)?;
    let echo = param("echostr");
    let ciphertext = if echo.is_empty() { xml_field(body, "Encrypt") } else { echo };
    let at = param("timestamp");
    let at_ms = at.parse::<u64>().map_err(|_| CallbackError::BadSignature)?.saturating_mul(1_000);
    let is_fresh = request.now.0.abs_diff(at_ms) <= MAX_AGE_MS;
    if !constant_time_eq(param("msg_signature"), &sha1_of([token, at, param("nonce"), ciphertext]))
        || !is_fresh
    {
        return Err(CallbackError::BadSignature);
    }
    let text = decrypt_for(&key, ciphertext, company).ok_or(CallbackError::Malformed)?;
    if !echo.is_empty() {
        return Ok(CallbackEvent::RespondOnly(CallbackResponse { kind: "text/plain", body: text }));
    }
    let ticket = xml_field(&text, "EventKey");
    if xml_field(&text, "Event") != "template_card_event" || ticket.is_empty() {
        return Ok(CallbackEvent::Other);
    }
    // WeCom identifies users only by their IDs. No reply is needed, since the card is edited.
    let by = Some((xml_field(&text, "FromUserName").to_owned(), String::new()));
    Ok(CallbackEvent::Acknowledged(Acknowledgement {
        alert: AlertRef::Ticket(ticket.to_owned()),
        by,
        reply: ReplyRoute::Silent,
    }))
}

/// Decrypts a text; `None` if it is invalid or addressed to another company.
fn decrypt_for(key: &[u8], ciphertext: &str, company: &str) -> Option<String> {
    let ciphertext = STANDARD.decode(ciphertext).ok()?;
    let plain = decrypt(key, &key[..BLOCK], &ciphertext, PADDED_TO)?;
    let (head, rest) = plain.split_at_checked(HEAD)?;
    let n = u32::from_be_bytes(head[BLOCK..].try_into().ok()?);
    let (text, to) = rest.split_at_checked(usize::try_from(n).ok()?)?;
    (to == company.as_bytes()).then(|| String::from_utf8(text.to_vec()).ok())?
}

#[cfg(test)]
mod tests {
    use super::*;
    use reqwest::header::HeaderMap;
    use watchkeep_model::UnixMs;

    const SECRET: &str = "tok3n abcdefghijklmnopqrstuvwxyz0123456789ABCDEFG";
    const COMPANY: &str = "ww0123456789abcdef";
    const CIPHERTEXT: &str = "Q3stYC6hdFzMh9T8HCvyDBGzN6/AQenRxTXEQmDPpABuRqoNHZ8hx/U5fqhyrWGxhEcPj465pqyfKUe57nGVDYooAWf3w1QLsOi06jc73PZwHDX/H1rn+6dzqGo49X0Tw0koXxCe7Osgs1HxkF4LTbPIIzQSV3t2Tm4SRnYLs93u61iseqUA3J32cGWU45ralB19FO2i+pPIfxEwH53ZZA==";
    const SIGNATURE: &str = "5182cd46ad2b366ee0c566c961bb5e8b53db1100";
    const NOW: u64 = 1_700_000_000_000;

    fn parse(
        secret: &str,
        more: &str,
        body: &str,
        now: u64,
    ) -> Result<CallbackEvent, CallbackError> {
        let url = format!(
            "https://wk.example/callback/app?msg_signature={SIGNATURE}&timestamp=1700000000&nonce=nonce123{more}"
        );
        let request = CallbackRequest {
            url: &url,
            headers: &HeaderMap::new(),
            body: body.as_bytes(),
            now: UnixMs(now),
        };
        parse_callback(secret, &request, COMPANY)
    }

    fn body(ciphertext: &str) -> String {
        format!("<xml><ToUserName>x</ToUserName><Encrypt><![CDATA[{ciphertext}]]></Encrypt></xml>")
    }

    #[test]
    fn signatures_are_made_as_wecom_makes_them() {
        let signed = sha1_of(["tok3n", "1700000000", "nonce123", "ENCRYPTEDMSG"]);
        assert_eq!(signed, "b3f89b5a3704fcbd0773876cd8de095e20f4115c");
    }

    #[test]
    fn a_button_press_acknowledges_its_alert() {
        let Ok(CallbackEvent::Acknowledged(ack)) = parse(SECRET, "", &body(CIPHERTEXT), NOW) else {
            panic!()
        };
        assert_eq!(
            (ack.alert, ack.reply),
            (AlertRef::Ticket("ack".to_owned()), ReplyRoute::Silent)
        );
    }

    #[test]
    fn url_verification_returns_the_decrypted_text() {
        let mut query = reqwest::Url::parse("http://x/").unwrap();
        query.query_pairs_mut().append_pair("echostr", CIPHERTEXT);
        let more = format!("&{}", query.query().unwrap());
        let Ok(CallbackEvent::RespondOnly(response)) = parse(SECRET, &more, "", NOW) else {
            panic!()
        };
        assert!(response.body.starts_with("<xml><MsgType>event</MsgType>"), "{response:?}");
    }

    #[test]
    fn forged_old_or_misaddressed_callbacks_are_rejected() {
        let good = body(CIPHERTEXT);
        assert_eq!(
            parse(&SECRET.replace("tok3n", "other"), "", &good, NOW),
            Err(CallbackError::BadSignature)
        );
        assert_eq!(
            parse(SECRET, "", &body(&CIPHERTEXT[4..]), NOW),
            Err(CallbackError::BadSignature)
        );
        assert_eq!(
            parse(SECRET, "", &good, NOW + 2 * MAX_AGE_MS),
            Err(CallbackError::BadSignature)
        );
        assert_eq!(parse("tok3n", "", &good, NOW), Err(CallbackError::NotConfigured));
        let key = KEYS.decode(&SECRET[6..]).unwrap();
        assert_eq!(decrypt_for(&key, CIPHERTEXT, "ww1"), None);
    }
}
