//! Classifies responses of APIs that report success in a field of the body, whatever the HTTP status.

use super::super::{
    http::Reply,
    refusal,
    reply::{classify as classify_http, outcome},
};
use crate::{
    cause::Cause,
    outcome::{Class, Outcome},
};
use reqwest::StatusCode;
use serde_json::Value;
use watchkeep_model::spec::channel::WebhookSuccess;

/// Classifies a response by whether its field has the `expected` value.
pub(super) fn classify(expected: &WebhookSuccess, reply: &Reply) -> Outcome {
    if !reply.status.is_success() {
        return classify_http(reply.status, &reply.headers, &reply.body);
    }
    let WebhookSuccess { field, equals } = expected;
    let response: Value = serde_json::from_slice(&reply.body).unwrap_or_default();
    let actual =
        field.split('.').try_fold(&response, |within, name| within.get(name)).and_then(plain);
    let equals = serde_json::to_value(equals).ok().as_ref().and_then(plain);
    let classified = match actual {
        None => Outcome::with_cause(Class::Unknown, Cause::Foreign, format!("no `{field}` in it")),
        actual if actual == equals && reply.status == StatusCode::ACCEPTED => {
            outcome(Class::Accepted, "accepted")
        }
        actual if actual == equals => outcome(Class::Delivered, "delivered"),
        Some(actual) => refusal::classify(&reply.body).unwrap_or_else(|| {
            let text = refusal::error_text(&response);
            Outcome::with_cause(
                Class::Rejected,
                Cause::Refused,
                format!("{field} {actual}: {text}"),
            )
        }),
    };
    Outcome { status: Some(reply.status.as_u16()), ..classified }
}

/// A scalar as text, so that `0` equals `"0"`.
fn plain(value: &Value) -> Option<String> {
    match value {
        Value::String(text) => Some(text.clone()),
        Value::Number(_) | Value::Bool(_) => Some(value.to_string()),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use reqwest::header::HeaderMap;
    use serde_json::json;

    fn classified(expected: Value, status: u16, body: &str) -> Outcome {
        let status = StatusCode::from_u16(status).unwrap();
        let reply = Reply { status, headers: HeaderMap::new(), body: body.into() };
        classify(&serde_json::from_value(expected).unwrap(), &reply)
    }

    #[test]
    fn the_field_says_whether_the_message_was_taken() {
        let errcode = json!({"field": "errcode", "equals": 0});
        for (status, body, class) in [
            (200, r#"{"errcode":0,"errmsg":"ok"}"#, Class::Delivered),
            (200, r#"{"errcode":"0"}"#, Class::Delivered),
            (202, r#"{"errcode":0}"#, Class::Accepted),
            (200, r#"{"errcode":40001,"errmsg":"invalid token"}"#, Class::Rejected),
            (200, r#"{"errcode":-1,"errmsg":"system busy"}"#, Class::Retry),
            (200, r#"{"errco"#, Class::Unknown),
            (200, "<html>sign in</html>", Class::Unknown),
            (200, "", Class::Unknown),
            (500, r#"{"errcode":0}"#, Class::Retry),
            (302, r#"{"errcode":0}"#, Class::Rejected),
        ] {
            let outcome = classified(errcode.clone(), status, body);
            assert_eq!((outcome.class, outcome.status), (class, Some(status)), "{body}");
        }
    }

    #[test]
    fn codes_that_mean_failure_elsewhere_may_mean_success_here() {
        let code = json!({"field": "data.code", "equals": 20000});
        assert_eq!(
            classified(code.clone(), 200, r#"{"data":{"code":20000}}"#).class,
            Class::Delivered
        );
        let refused = classified(code, 200, r#"{"data":{"code":7},"message":"no such group"}"#);
        assert_eq!((refused.class, refused.cause), (Class::Rejected, Some(Cause::Refused)));
        assert!(refused.detail.contains("data.code 7: no such group"), "{refused:?}");
        let ok = json!({"field": "ok", "equals": true});
        assert_eq!(classified(ok.clone(), 200, r#"{"ok":true}"#).class, Class::Delivered);
        assert_eq!(classified(ok, 200, r#"{"ok":false}"#).class, Class::Rejected);
    }
}
