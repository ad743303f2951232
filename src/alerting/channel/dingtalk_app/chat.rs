//! Plain messages of the application's robot. This API reports errors with HTTP 4xx and a named code.

use super::super::{
    caller::{Call, OpenSecrets},
    dialect::{SendOptions, SendResult},
    dingtalk_markdown::{FORMAT, markdown},
    http::{Reply, join_url},
    text::{Room, layout},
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

/// A message may have 15,000 bytes.
pub(super) const ROOM: Room = Room { all: 14_500, paragraph: 40, line: 12, link: 10, alerts: 90 };

/// DingTalk does not say how long a rate limit lasts.
const WAIT_MS: u64 = 60_000;

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct ApiResponse {
    /// The code of an error, such as `invalidParameter.robotCode.empty`.
    code: Option<String>,
    #[serde(default)]
    message: String,
    access_token: Option<String>,
    /// The token's lifetime in seconds.
    #[serde(default)]
    expire_in: u64,
    /// The ID of an accepted message.
    process_query_key: Option<String>,
    #[serde(default)]
    invalid_staff_id_list: Vec<String>,
    #[serde(default)]
    flow_controlled_staff_id_list: Vec<String>,
}

pub(super) fn sign_in(app: &DingtalkApp, secret: &str) -> Result<Call, String> {
    let url = join_url(app.server(), &["v1.0", "oauth2", "accessToken"])?;
    Ok(Call::new(url, json!({"appKey": app.app_id, "appSecret": secret})))
}

/// The token; `None` if the response is not from DingTalk.
pub(super) fn parse_token(reply: &Reply) -> Option<Result<TokenGrant, Outcome>> {
    let response: ApiResponse = serde_json::from_slice(&reply.body).ok()?;
    if let Some(token) = response.access_token {
        return Some(Ok(TokenGrant { token, seconds: response.expire_in }));
    }
    Some(Err(classify_error(reply, &response.code?, &response.message).outcome()))
}

pub(super) fn call(
    app: &DingtalkApp,
    robot_code: &str,
    message: &Message,
    options: &SendOptions,
    secrets: &OpenSecrets,
) -> Result<Call, String> {
    let url = join_url(app.server(), &["v1.0", "robot", "oToMessages", "batchSend"])?;
    let rendered = layout(message, app.language, FORMAT, ROOM, options.short);
    let content = json!({"title": rendered.title, "text": markdown(&rendered)});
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

/// DingTalk's ID of an accepted message.
pub(super) fn tracking_id(accepted: &Reply) -> Option<String> {
    let ApiResponse { process_query_key, .. } = serde_json::from_slice(&accepted.body).ok()?;
    Some(format!("processQueryKey {}", process_query_key?))
}

/// `None` if the response is not from DingTalk.
pub(super) fn classify(reply: &Reply) -> Option<SendResult> {
    let response: ApiResponse = serde_json::from_slice(&reply.body).ok()?;
    if let Some(code) = &response.code {
        return Some(classify_error(reply, code, &response.message));
    }
    response.process_query_key.as_ref()?;
    Some(if !response.invalid_staff_id_list.is_empty() {
        let detail = "DingTalk: no such user, or the application is not visible to them";
        SendResult::failed(Class::Rejected, Cause::Recipient, detail)
    } else if !response.flow_controlled_staff_id_list.is_empty() {
        SendResult::limited(WAIT_MS, "DingTalk: too many messages to this user")
    } else {
        SendResult::accepted(Class::Delivered, "delivered")
    })
}

/// Classifies an error code. If it may apply only to cards, a plain message is tried next.
fn classify_error(reply: &Reply, code: &str, message: &str) -> SendResult {
    let detail = format!("DingTalk {code}: {message}");
    let rejected = |cause| Outcome::with_cause(Class::Rejected, cause, detail.as_str());
    match code {
        _ if reply.status.is_server_error() => {
            SendResult::failed(Class::Retry, Cause::Busy, detail)
        }
        code if code.contains("QpsLimit") => SendResult::limited(WAIT_MS, detail),
        "InvalidAuthentication" => SendResult::Expired(rejected(Cause::Credentials)),
        "invalidClientIdOrSecret" => SendResult::Ended(rejected(Cause::Credentials)),
        code if code.contains("CountLimit") => SendResult::Ended(rejected(Cause::Account)),
        code if code.contains("IpNotInWhiteList") => SendResult::Ended(rejected(Cause::Sender)),
        code if code.starts_with("Forbidden") => SendResult::Garbled(rejected(Cause::Permission)),
        code if code.contains("robotCode") => SendResult::Ended(rejected(Cause::Gone)),
        code if code.contains("userIds") => SendResult::Ended(rejected(Cause::Recipient)),
        code if code.contains("msgParam") => SendResult::TooLong(Outcome::unrecognized(detail)),
        _ => SendResult::Garbled(Outcome::unrecognized(detail)),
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
    fn errors_are_classified_by_their_code() {
        let classified = |status, code: &str| {
            let body = format!(r#"{{"code":"{code}","message":"x","requestid":"r"}}"#);
            classify(&reply(status, &body)).unwrap()
        };
        assert!(matches!(classified(400, "InvalidAuthentication"), SendResult::Expired(_)));
        assert!(matches!(
            classified(400, "invalidParameter.msgParam.invalid"),
            SendResult::TooLong(_)
        ));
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
            let outcome = classified(status, code).outcome();
            assert_eq!((outcome.class, outcome.cause), (class, Some(cause)), "{code}");
        }
        for foreign in ["<html>sign in</html>", "", r#"{"processQueryKey":"#, r#"{"errcode":0}"#] {
            assert_eq!(classify(&reply(200, foreign)), None, "{foreign}");
            assert!(parse_token(&reply(200, foreign)).is_none(), "{foreign}");
        }
    }
}
