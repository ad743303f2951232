//! Tencent Cloud's callback that reports whether a call was answered. It is not signed, so the URL holds the secret.

use crate::callback::{
    CallbackError, CallbackEvent, CallbackRequest, CallbackResponse, constant_time_eq, text,
};
use serde_json::json;

pub(crate) fn parse_callback(
    secret: &str,
    request: &CallbackRequest<'_>,
) -> Result<CallbackEvent, CallbackError> {
    let query = request.query()?;
    let given = query.iter().find(|(field, _)| field == "key").map_or("", |(_, key)| key.as_str());
    if !constant_time_eq(given, secret) {
        return Err(CallbackError::BadSignature);
    }
    let payload = request.json()?;
    let report = &payload["voiceprompt_callback"];
    // The result may be a string or a number.
    let id = text(&report["callid"]);
    let result = report["result"].to_string();
    let result = result.trim_matches('"');
    let response = CallbackResponse::json(&json!({"result": 0, "errmsg": "OK"}));
    let reason = match result {
        "1" => "not answered",
        "2" => "the call failed",
        _ => return Ok(CallbackEvent::RespondOnly(response)),
    };
    let tracking_id = super::tracking_id(&id);
    let reason = format!("Tencent Cloud {result}: {reason}");
    Ok(CallbackEvent::Undelivered { tracking_id, reason, response })
}

#[cfg(test)]
mod tests {
    use super::*;
    use reqwest::header::HeaderMap;
    use watchkeep_model::UnixMs;

    fn parse(key: &str, result: &str) -> Result<CallbackEvent, CallbackError> {
        let url = format!("https://wk.example/callback/phone?key={key}");
        let report = json!({"result": result, "callid": "c", "mobile": "13800000000"});
        let body = json!({"voiceprompt_callback": report}).to_string();
        let headers = HeaderMap::new();
        let now = UnixMs(0);
        parse_callback(
            "k",
            &CallbackRequest { url: &url, headers: &headers, body: body.as_bytes(), now },
        )
    }

    #[test]
    fn an_unanswered_call_is_reported_as_undelivered() {
        let response = CallbackResponse::json(&json!({"result": 0, "errmsg": "OK"}));
        assert_eq!(parse("k", "0"), Ok(CallbackEvent::RespondOnly(response.clone())));
        let tracking_id = "CallId c".to_owned();
        let reason = "Tencent Cloud 1: not answered".to_owned();
        assert_eq!(
            parse("k", "1"),
            Ok(CallbackEvent::Undelivered { tracking_id, reason, response })
        );
        for stranger in ["", "other"] {
            assert_eq!(parse(stranger, "1"), Err(CallbackError::BadSignature));
        }
    }
}
