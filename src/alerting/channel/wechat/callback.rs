//! WeChat's callbacks to an account's server: URL verification, and the result of a template message. They are
//! signed with the server's token, and not encrypted by default.

use crate::callback::{
    CallbackError, CallbackEvent, CallbackRequest, CallbackResponse, constant_time_eq, sha1_of,
    xml_field,
};

/// Older requests are rejected as replays. Generous, since clocks differ.
const MAX_AGE_MS: u64 = 3_600_000;

pub(crate) fn parse_callback(
    token: &str,
    request: &CallbackRequest<'_>,
) -> Result<CallbackEvent, CallbackError> {
    let query = request.query()?;
    let param = |name: &str| {
        query.iter().find(|(field, _)| field == name).map_or("", |(_, value)| value.as_str())
    };
    let at = param("timestamp");
    let at_ms = at.parse::<u64>().map_err(|_| CallbackError::BadSignature)?.saturating_mul(1_000);
    let is_fresh = request.now.0.abs_diff(at_ms) <= MAX_AGE_MS;
    if !constant_time_eq(param("signature"), &sha1_of([token, at, param("nonce")])) || !is_fresh {
        return Err(CallbackError::BadSignature);
    }
    let echo = param("echostr");
    if !echo.is_empty() {
        return Ok(CallbackEvent::RespondOnly(CallbackResponse {
            kind: "text/plain",
            body: echo.to_owned(),
        }));
    }
    let body = str::from_utf8(request.body).map_err(|_| CallbackError::Malformed)?;
    let status = xml_field(body, "Status");
    if xml_field(body, "Event") != "TEMPLATESENDJOBFINISH" || status == "success" {
        return Ok(CallbackEvent::Other);
    }
    let tracking_id = super::tracking_id(xml_field(body, "MsgID"));
    let response = CallbackResponse { kind: "text/plain", body: "success".to_owned() };
    Ok(CallbackEvent::Undelivered { tracking_id, reason: format!("WeChat: {status}"), response })
}

#[cfg(test)]
mod tests {
    use super::*;
    use reqwest::header::HeaderMap;
    use watchkeep_model::UnixMs;

    const SIGNED: &str =
        "signature=ea13181c9630fdca1f2ba54a4c1a231014dc4bfd&timestamp=1700000000&nonce=nonce123";

    fn parse(query: &str, status: &str, now_s: u64) -> Result<CallbackEvent, CallbackError> {
        let url = format!("https://wk.example/callback/account?{query}");
        let body = format!(
            "<xml><FromUserName><![CDATA[o6_b]]></FromUserName><MsgType><![CDATA[event]]></MsgType>\
             <Event><![CDATA[TEMPLATESENDJOBFINISH]]></Event><MsgID>200163836</MsgID>\
             <Status><![CDATA[{status}]]></Status></xml>"
        );
        let headers = HeaderMap::new();
        let now = UnixMs(now_s * 1_000);
        parse_callback(
            "tok3n",
            &CallbackRequest { url: &url, headers: &headers, body: body.as_bytes(), now },
        )
    }

    #[test]
    fn a_message_that_a_follower_did_not_get_is_named() {
        assert_eq!(parse(SIGNED, "success", 1_700_000_000), Ok(CallbackEvent::Other));
        let lost = CallbackEvent::Undelivered {
            tracking_id: "msgid 200163836".to_owned(),
            reason: "WeChat: failed:user block".to_owned(),
            response: CallbackResponse { kind: "text/plain", body: "success".to_owned() },
        };
        assert_eq!(parse(SIGNED, "failed:user block", 1_700_000_000), Ok(lost));
    }

    #[test]
    fn url_verification_works_and_bad_signatures_are_rejected() {
        let response = CallbackResponse { kind: "text/plain", body: "4711".to_owned() };
        let echo = format!("{SIGNED}&echostr=4711");
        assert_eq!(parse(&echo, "", 1_700_000_000), Ok(CallbackEvent::RespondOnly(response)));
        let tampered = SIGNED.replace("nonce123", "nonce124");
        for (query, now_s) in [(tampered.as_str(), 1_700_000_000), (SIGNED, 1_700_007_200), ("", 0)]
        {
            assert_eq!(parse(query, "success", now_s), Err(CallbackError::BadSignature), "{query}");
        }
    }
}
