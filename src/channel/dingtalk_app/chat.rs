//! Messages of the application's robot. The interface answers a refusal with HTTP 4xx and a name for it.

use super::super::{
    caller::{Call, OpenSecrets},
    dialect::{SendOptions, SendResult},
    dingtalk_markdown::{SCRIPT, markdown},
    http::{Reply, below},
    text::{Room, say},
    token::TokenGrant,
};
use crate::{
    cause::Cause,
    message::Message,
    outcome::{Class, Outcome},
};
use serde::Deserialize;
use serde_json::json;
use watchkeep_model::spec::channel::DingtalkApp;

/// Of the 15,000 bytes that a message may have.
pub(super) const ROOM: Room = Room { all: 14_500, apart: 40, line: 12, link: 10, alerts: 90 };

/// Where a limit does not say how long it holds.
const WAIT_MS: u64 = 60_000;

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct ApiResponse {
    /// Of a refusal, such as `invalidParameter.robotCode.empty`.
    code: Option<String>,
    #[serde(default)]
    message: String,
    access_token: Option<String>,
    /// Of the token, in seconds.
    #[serde(default)]
    expire_in: u64,
    /// Of a message that was taken.
    process_query_key: Option<String>,
    #[serde(default)]
    invalid_staff_id_list: Vec<String>,
    #[serde(default)]
    flow_controlled_staff_id_list: Vec<String>,
}

pub(super) fn sign_in(app: &DingtalkApp, secret: &str) -> Result<Call, String> {
    let url = below(app.server(), &["v1.0", "oauth2", "accessToken"])?;
    Ok(Call::new(url, json!({"appKey": app.app_id, "appSecret": secret})))
}

/// The token; `None` when it is not an answer of DingTalk's.
pub(super) fn granted(reply: &Reply) -> Option<Result<TokenGrant, Outcome>> {
    let answer: ApiResponse = serde_json::from_slice(&reply.body).ok()?;
    if let Some(token) = answer.access_token {
        return Some(Ok(TokenGrant { token, seconds: answer.expire_in }));
    }
    Some(Err(refused(reply, &answer.code?, &answer.message).outcome()))
}

pub(super) fn call(
    app: &DingtalkApp,
    robot_code: &str,
    message: &Message,
    manner: &SendOptions,
    secrets: &OpenSecrets,
) -> Result<Call, String> {
    let url = below(app.server(), &["v1.0", "robot", "oToMessages", "batchSend"])?;
    let said = say(message, app.language, SCRIPT, ROOM, manner.short);
    let content = json!({"title": said.title, "text": markdown(&said)});
    let body = json!({
        "robotCode": robot_code,
        "userIds": [message.data.to],
        "msgKey": "sampleMarkdown",
        "msgParam": content.to_string(),
    });
    Ok(Call { headers: headers(secrets), ..Call::new(url, body) })
}

pub(super) fn headers(secrets: &OpenSecrets) -> Vec<(&'static str, String)> {
    vec![("x-acs-dingtalk-access-token", secrets.token().to_owned())]
}

/// What DingTalk calls a message that it has taken.
pub(super) fn number_of(taken: &Reply) -> Option<String> {
    let ApiResponse { process_query_key, .. } = serde_json::from_slice(&taken.body).ok()?;
    Some(format!("processQueryKey {}", process_query_key?))
}

/// `None` when it is not an answer of DingTalk's.
pub(super) fn classify(reply: &Reply) -> Option<SendResult> {
    let answer: ApiResponse = serde_json::from_slice(&reply.body).ok()?;
    if let Some(code) = &answer.code {
        return Some(refused(reply, code, &answer.message));
    }
    answer.process_query_key.as_ref()?;
    Some(if !answer.invalid_staff_id_list.is_empty() {
        let said = "DingTalk: no such user, or the application is not visible to them";
        SendResult::ended(Class::Rejected, Cause::Recipient, said)
    } else if !answer.flow_controlled_staff_id_list.is_empty() {
        SendResult::limited(WAIT_MS, "DingTalk: too many messages to this user")
    } else {
        SendResult::taken(Class::Delivered, "delivered")
    })
}

/// By its name. What may be meant of a card alone is worth a plain message.
fn refused(reply: &Reply, code: &str, words: &str) -> SendResult {
    let said = format!("DingTalk {code}: {words}");
    let told = |cause| Outcome::with_cause(Class::Rejected, cause, said.as_str());
    match code {
        _ if reply.status.is_server_error() => SendResult::ended(Class::Retry, Cause::Busy, said),
        code if code.contains("QpsLimit") => SendResult::limited(WAIT_MS, said),
        "InvalidAuthentication" => SendResult::Expired(told(Cause::Credentials)),
        "invalidClientIdOrSecret" => SendResult::Ended(told(Cause::Credentials)),
        code if code.contains("CountLimit") => SendResult::Ended(told(Cause::Account)),
        code if code.contains("IpNotInWhiteList") => SendResult::Ended(told(Cause::Sender)),
        code if code.starts_with("Forbidden") => SendResult::Garbled(told(Cause::Permission)),
        code if code.contains("robotCode") => SendResult::Ended(told(Cause::Gone)),
        code if code.contains("userIds") => SendResult::Ended(told(Cause::Recipient)),
        code if code.contains("msgParam") => SendResult::TooLong(Outcome::unrecognized(said)),
        _ => SendResult::Garbled(Outcome::unrecognized(said)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use reqwest::{StatusCode, header::HeaderMap};

    fn reply(status: u16, body: &str) -> Reply {
        let status = StatusCode::from_u16(status).unwrap();
        Reply { status, headers: HeaderMap::new(), body: body.into() }
    }

    #[test]
    fn a_refusal_has_a_name() {
        let judged = |status, code: &str| {
            let body = format!(r#"{{"code":"{code}","message":"x","requestid":"r"}}"#);
            classify(&reply(status, &body)).unwrap()
        };
        assert!(matches!(judged(400, "InvalidAuthentication"), SendResult::Expired(_)));
        assert!(matches!(judged(400, "invalidParameter.msgParam.invalid"), SendResult::TooLong(_)));
        for (status, code, class, cause) in [
            (403, "Forbidden.AccessDenied.QpsLimitForApi", Class::Limited, Cause::TooMany),
            (
                403,
                "Forbidden.AccessDenied.AccessTokenPermissionDenied",
                Class::Rejected,
                Cause::Permission,
            ),
            (400, "invalidParameter.robotCode.empty", Class::Rejected, Cause::Gone),
            (400, "invalidParameter.userIds.invalid", Class::Rejected, Cause::Recipient),
            (500, "ServiceUnavailable", Class::Retry, Cause::Busy),
            (400, "somethingElse", Class::Retry, Cause::Refused),
        ] {
            let outcome = judged(status, code).outcome();
            assert_eq!((outcome.class, outcome.cause), (class, Some(cause)), "{code}");
        }
        for foreign in ["<html>sign in</html>", "", r#"{"processQueryKey":"#, r#"{"errcode":0}"#] {
            assert_eq!(classify(&reply(200, foreign)), None, "{foreign}");
            assert!(granted(&reply(200, foreign)).is_none(), "{foreign}");
        }
    }
}
