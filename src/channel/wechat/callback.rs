//! What WeChat says to the server of an account: whether this is the right address, and what became of a template
//! message. It signs with the token that was set for that server, and leaves what it says readable unless told
//! otherwise.

use crate::callback::{
    Call, CallbackError, CallbackEvent, CallbackResponse, is_same, sha1_of, xml_field,
};

/// What is older was recorded by somebody, in milliseconds. Clocks differ.
const FRESH_MS: u64 = 3_600_000;

pub(crate) fn hear(token: &str, call: &Call<'_>) -> Result<CallbackEvent, CallbackError> {
    let query = call.query()?;
    let said = |name: &str| {
        query.iter().find(|(field, _)| field == name).map_or("", |(_, value)| value.as_str())
    };
    let at = said("timestamp");
    let at_ms = at.parse::<u64>().map_err(|_| CallbackError::Forged)?.saturating_mul(1_000);
    let is_fresh = call.now.0.abs_diff(at_ms) <= FRESH_MS;
    if !is_same(said("signature"), &sha1_of([token, at, said("nonce")])) || !is_fresh {
        return Err(CallbackError::Forged);
    }
    let echo = said("echostr");
    if !echo.is_empty() {
        return Ok(CallbackEvent::Asked(CallbackResponse {
            kind: "text/plain",
            body: echo.to_owned(),
        }));
    }
    let body = str::from_utf8(call.body).map_err(|_| CallbackError::Odd)?;
    let status = xml_field(body, "Status");
    if xml_field(body, "Event") != "TEMPLATESENDJOBFINISH" || status == "success" {
        return Ok(CallbackEvent::Other);
    }
    let number = super::number(xml_field(body, "MsgID"));
    let answer = CallbackResponse { kind: "text/plain", body: "success".to_owned() };
    Ok(CallbackEvent::Lost { number, why: format!("WeChat: {status}"), answer })
}

#[cfg(test)]
mod tests {
    use super::*;
    use reqwest::header::HeaderMap;
    use watchkeep_model::UnixMs;

    const SIGNED: &str =
        "signature=ea13181c9630fdca1f2ba54a4c1a231014dc4bfd&timestamp=1700000000&nonce=nonce123";

    fn heard(query: &str, status: &str, now_s: u64) -> Result<CallbackEvent, CallbackError> {
        let url = format!("https://wk.example/callback/account?{query}");
        let body = format!(
            "<xml><FromUserName><![CDATA[o6_b]]></FromUserName><MsgType><![CDATA[event]]></MsgType>\
             <Event><![CDATA[TEMPLATESENDJOBFINISH]]></Event><MsgID>200163836</MsgID>\
             <Status><![CDATA[{status}]]></Status></xml>"
        );
        let (headers, now) = (HeaderMap::new(), UnixMs(now_s * 1_000));
        hear("tok3n", &Call { url: &url, headers: &headers, body: body.as_bytes(), now })
    }

    #[test]
    fn a_message_that_a_follower_did_not_get_is_named() {
        assert_eq!(heard(SIGNED, "success", 1_700_000_000), Ok(CallbackEvent::Other));
        let lost = CallbackEvent::Lost {
            number: "msgid 200163836".to_owned(),
            why: "WeChat: failed:user block".to_owned(),
            answer: CallbackResponse { kind: "text/plain", body: "success".to_owned() },
        };
        assert_eq!(heard(SIGNED, "failed:user block", 1_700_000_000), Ok(lost));
    }

    #[test]
    fn the_address_is_checked_and_strangers_are_not_heard() {
        let asked = CallbackResponse { kind: "text/plain", body: "4711".to_owned() };
        let echo = format!("{SIGNED}&echostr=4711");
        assert_eq!(heard(&echo, "", 1_700_000_000), Ok(CallbackEvent::Asked(asked)));
        let bent = SIGNED.replace("nonce123", "nonce124");
        for (query, now_s) in [(bent.as_str(), 1_700_000_000), (SIGNED, 1_700_007_200), ("", 0)] {
            assert_eq!(heard(query, "success", now_s), Err(CallbackError::Forged), "{query}");
        }
    }
}
