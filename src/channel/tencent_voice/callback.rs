//! What Tencent Cloud says of a call, to an address that its customer has there: whether somebody has answered. It
//! signs nothing, so the address holds the secret.

use crate::callback::{Call, CallbackError, CallbackEvent, CallbackResponse, is_same, text};
use serde_json::json;

pub(crate) fn hear(secret: &str, call: &Call<'_>) -> Result<CallbackEvent, CallbackError> {
    let query = call.query()?;
    let shown = query.iter().find(|(field, _)| field == "key").map_or("", |(_, key)| key.as_str());
    if !is_same(shown, secret) {
        return Err(CallbackError::Forged);
    }
    let said = call.json()?;
    let told = &said["voiceprompt_callback"];
    // It is written as a text, or as a number.
    let (id, result) = (text(&told["callid"]), told["result"].to_string());
    let result = result.trim_matches('"');
    let answer = CallbackResponse::json(&json!({"result": 0, "errmsg": "OK"}));
    let why = match result {
        "1" => "not answered",
        "2" => "the call failed",
        _ => return Ok(CallbackEvent::Asked(answer)),
    };
    let (number, why) = (super::number(&id), format!("Tencent Cloud {result}: {why}"));
    Ok(CallbackEvent::Lost { number, why, answer })
}

#[cfg(test)]
mod tests {
    use super::*;
    use reqwest::header::HeaderMap;
    use watchkeep_model::UnixMs;

    fn heard(key: &str, result: &str) -> Result<CallbackEvent, CallbackError> {
        let url = format!("https://wk.example/callback/phone?key={key}");
        let told = json!({"result": result, "callid": "c", "mobile": "13800000000"});
        let body = json!({"voiceprompt_callback": told}).to_string();
        let (headers, now) = (HeaderMap::new(), UnixMs(0));
        hear("k", &Call { url: &url, headers: &headers, body: body.as_bytes(), now })
    }

    #[test]
    fn a_call_that_nobody_has_answered_is_named() {
        let answer = CallbackResponse::json(&json!({"result": 0, "errmsg": "OK"}));
        assert_eq!(heard("k", "0"), Ok(CallbackEvent::Asked(answer.clone())));
        let (number, why) = ("CallId c".to_owned(), "Tencent Cloud 1: not answered".to_owned());
        assert_eq!(heard("k", "1"), Ok(CallbackEvent::Lost { number, why, answer }));
        for stranger in ["", "other"] {
            assert_eq!(heard(stranger, "1"), Err(CallbackError::Forged));
        }
    }
}
