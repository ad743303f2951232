//! Buttons of cards in WeCom. It calls the address that an application has for messages, encrypts what it says
//! there, and signs it with a token. Its secret here is that token and the `EncodingAESKey`, with a blank between.

use crate::{
    callback::{
        Acknowledgement, AlertRef, Call, CallbackError, CallbackEvent, CallbackResponse,
        ReplyRoute, is_same, sha1_of, xml_field,
    },
    crypt::{BLOCK, decrypt},
};
use base64::{
    Engine as _, alphabet,
    engine::{DecodePaddingMode, GeneralPurpose, GeneralPurposeConfig, general_purpose::STANDARD},
};

/// What is older was recorded by somebody, in milliseconds. Clocks of companies differ.
const FRESH_MS: u64 = 3_600_000;
/// Texts are filled up to a multiple of this.
const FILLED_TO: usize = 32;
/// Before a text: random bytes, and its length.
const HEAD: usize = 20;

/// The last letter of their keys has bits that say nothing.
const KEYS: GeneralPurpose = GeneralPurpose::new(
    &alphabet::STANDARD,
    GeneralPurposeConfig::new()
        .with_decode_allow_trailing_bits(true)
        .with_decode_padding_mode(DecodePaddingMode::Indifferent),
);

/// Reads what WeCom says to the application of `company`.
pub(crate) fn hear(
    secret: &str,
    call: &Call<'_>,
    company: &str,
) -> Result<CallbackEvent, CallbackError> {
    let (token, key) = secret.split_once(char::is_whitespace).ok_or(CallbackError::Closed)?;
    let key =
        KEYS.decode(key.trim()).ok().filter(|key| key.len() == 32).ok_or(CallbackError::Closed)?;
    let query = call.query()?;
    let said = |name: &str| {
        query.iter().find(|(field, _)| field == name).map_or("", |(_, value)| value.as_str())
    };
    let body = str::from_utf8(call.body).map_err(|_| CallbackError::Odd)?;
    let echo = said("echostr");
    let sealed = if echo.is_empty() { xml_field(body, "Encrypt") } else { echo };
    let at = said("timestamp");
    let at_ms = at.parse::<u64>().map_err(|_| CallbackError::Forged)?.saturating_mul(1_000);
    let is_fresh = call.now.0.abs_diff(at_ms) <= FRESH_MS;
    if !is_same(said("msg_signature"), &sha1_of([token, at, said("nonce"), sealed])) || !is_fresh {
        return Err(CallbackError::Forged);
    }
    let text = open(&key, sealed, company).ok_or(CallbackError::Odd)?;
    if !echo.is_empty() {
        return Ok(CallbackEvent::Asked(CallbackResponse { kind: "text/plain", body: text }));
    }
    let ticket = xml_field(&text, "EventKey");
    if xml_field(&text, "Event") != "template_card_event" || ticket.is_empty() {
        return Ok(CallbackEvent::Other);
    }
    // WeCom names people by ids alone. The card changes, which is the answer.
    let by = Some((xml_field(&text, "FromUserName").to_owned(), String::new()));
    Ok(CallbackEvent::Taken(Acknowledgement {
        what: AlertRef::Ticket(ticket.to_owned()),
        by,
        back: ReplyRoute::Silent,
    }))
}

/// The text for `company`; `None` when it is none, or for somebody else.
fn open(key: &[u8], sealed: &str, company: &str) -> Option<String> {
    let sealed = STANDARD.decode(sealed).ok()?;
    let plain = decrypt(key, &key[..BLOCK], &sealed, FILLED_TO)?;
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
    const SEALED: &str = "Q3stYC6hdFzMh9T8HCvyDBGzN6/AQenRxTXEQmDPpABuRqoNHZ8hx/U5fqhyrWGxhEcPj465pqyfKUe57nGVDYooAWf3w1QLsOi06jc73PZwHDX/H1rn+6dzqGo49X0Tw0koXxCe7Osgs1HxkF4LTbPIIzQSV3t2Tm4SRnYLs93u61iseqUA3J32cGWU45ralB19FO2i+pPIfxEwH53ZZA==";
    const SIGNATURE: &str = "5182cd46ad2b366ee0c566c961bb5e8b53db1100";
    const NOW: u64 = 1_700_000_000_000;

    fn heard(
        secret: &str,
        more: &str,
        body: &str,
        now: u64,
    ) -> Result<CallbackEvent, CallbackError> {
        let url = format!(
            "https://wk.example/callback/app?msg_signature={SIGNATURE}&timestamp=1700000000&nonce=nonce123{more}"
        );
        let call =
            Call { url: &url, headers: &HeaderMap::new(), body: body.as_bytes(), now: UnixMs(now) };
        hear(secret, &call, COMPANY)
    }

    fn body(sealed: &str) -> String {
        format!("<xml><ToUserName>x</ToUserName><Encrypt><![CDATA[{sealed}]]></Encrypt></xml>")
    }

    #[test]
    fn signatures_are_made_as_wecom_makes_them() {
        let signed = sha1_of(["tok3n", "1700000000", "nonce123", "ENCRYPTEDMSG"]);
        assert_eq!(signed, "b3f89b5a3704fcbd0773876cd8de095e20f4115c");
    }

    #[test]
    fn whoever_presses_a_button_takes_the_alert_that_it_holds() {
        let Ok(CallbackEvent::Taken(taken)) = heard(SECRET, "", &body(SEALED), NOW) else {
            panic!()
        };
        assert_eq!(
            (taken.what, taken.back),
            (AlertRef::Ticket("ack".to_owned()), ReplyRoute::Silent)
        );
    }

    #[test]
    fn the_address_is_checked_with_a_text_that_comes_back_readable() {
        let mut query = reqwest::Url::parse("http://x/").unwrap();
        query.query_pairs_mut().append_pair("echostr", SEALED);
        let more = format!("&{}", query.query().unwrap());
        let Ok(CallbackEvent::Asked(answer)) = heard(SECRET, &more, "", NOW) else { panic!() };
        assert!(answer.body.starts_with("<xml><MsgType>event</MsgType>"), "{answer:?}");
    }

    #[test]
    fn what_is_forged_old_or_for_another_company_is_not_heard() {
        let good = body(SEALED);
        assert_eq!(
            heard(&SECRET.replace("tok3n", "other"), "", &good, NOW),
            Err(CallbackError::Forged)
        );
        assert_eq!(heard(SECRET, "", &body(&SEALED[4..]), NOW), Err(CallbackError::Forged));
        assert_eq!(heard(SECRET, "", &good, NOW + 2 * FRESH_MS), Err(CallbackError::Forged));
        assert_eq!(heard("tok3n", "", &good, NOW), Err(CallbackError::Closed));
        let key = KEYS.decode(&SECRET[6..]).unwrap();
        assert_eq!(open(&key, SEALED, "ww1"), None);
    }
}
