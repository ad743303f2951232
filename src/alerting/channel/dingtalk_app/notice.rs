//! Work notifications. This API always responds with HTTP 200 and reports the result in `errcode`.
//!
//! DingTalk only queues them, and silently drops those that exceed a user's quota or repeat a message of the same
//! day. So each message includes its time to the millisecond, and we poll for its result. The deduplication also
//! makes it safe to repeat an attempt that may have arrived.

use super::super::{
    caller::{Call, OpenSecrets},
    dialect::{SendOptions, SendResult},
    dingtalk_markdown::{FORMAT, markdown},
    http::{Reply, join_url},
    links::Link,
    reply::outcome,
    text::{Room, layout},
    text_format::{TextFormat, plain},
    times,
    token::TokenGrant,
};
use crate::{
    cause::Cause,
    message::Message,
    outcome::{Class, Outcome},
};
use serde::Deserialize;
use serde_json::{Value, json};
use watchkeep_model::spec::channel::DingtalkApp;

/// A message may have 2,048 bytes, including the JSON around title and text.
pub(super) const ROOM: Room = Room { all: 1_850, paragraph: 40, line: 12, link: 30, alerts: 25 };

/// Longest title, in bytes.
const TITLE: usize = 64;
/// All buttons together may have a thousand characters.
const MAX_BUTTONS: usize = 3;
/// Longest URL of a button.
const MAX_BUTTON_URL: usize = 240;
/// Longest label of a button, in characters.
const LABEL: usize = 20;

/// Limits are by the minute and the day.
const MINUTE_MS: u64 = 60_000;
const HOUR_MS: u64 = 3_600_000;

#[derive(Deserialize)]
struct ApiResponse {
    errcode: i64,
    #[serde(default)]
    errmsg: String,
    /// The true code where `errcode` is 88.
    #[serde(default)]
    sub_code: Value,
    #[serde(default)]
    sub_msg: String,
    access_token: Option<String>,
    /// The token's lifetime in seconds.
    #[serde(default)]
    expires_in: u64,
    /// The ID of a queued message.
    task_id: Option<u64>,
}

impl ApiResponse {
    /// The effective error code, and its description.
    fn fault(&self) -> (i64, String) {
        let nested = parse_code(&self.sub_code).filter(|_| self.errcode == 88);
        let (code, description) = match nested {
            Some(code) => (code, &self.sub_msg),
            None => (self.errcode, &self.errmsg),
        };
        (code, format!("DingTalk {code}: {description}"))
    }
}

/// DingTalk sends codes both as numbers and as strings.
fn parse_code(code: &Value) -> Option<i64> {
    code.as_i64().or_else(|| code.as_str()?.parse().ok())
}

pub(super) fn sign_in(app: &DingtalkApp, secret: &str) -> Result<Call, String> {
    let mut url = join_url(app.server(), &["gettoken"])?;
    url.query_pairs_mut().append_pair("appkey", &app.app_id).append_pair("appsecret", secret);
    Ok(Call::get(url))
}

/// The token; `None` if the response is not from DingTalk.
pub(super) fn parse_token(reply: &Reply) -> Option<Result<TokenGrant, Outcome>> {
    let response: ApiResponse = serde_json::from_slice(&reply.body).ok()?;
    if response.errcode == 0 {
        let seconds = response.expires_in;
        return response.access_token.map(|token| Ok(TokenGrant { token, seconds }));
    }
    let (code, detail) = response.fault();
    Some(Err(match code {
        60_020 => Outcome::with_cause(Class::Rejected, Cause::Sender, detail),
        40_001 | 40_013 | 40_089 => {
            Outcome::with_cause(Class::Rejected, Cause::Credentials, detail)
        }
        code => classify_code(code, detail).outcome(),
    }))
}

pub(super) fn call(
    app: &DingtalkApp,
    agent_id: u64,
    message: &Message,
    options: &SendOptions,
    secrets: &OpenSecrets,
) -> Result<Call, String> {
    let at = times::millisecond(message.timestamp, app.language);
    let room = ROOM.without(at.len());
    let mut rendered = layout(message, app.language, FORMAT, room, options.short);
    let title = TextFormat { escape: plain, ..FORMAT }.cut(&rendered.title, TITLE);
    let buttons = rendered.take_buttons(MAX_BUTTONS, |link| {
        link.fits_button(MAX_BUTTON_URL) && link.label.chars().count() <= LABEL
    });
    let text = format!("{}\n\n{at}", markdown(&rendered));
    let content = if buttons.is_empty() {
        json!({"msgtype": "markdown", "markdown": {"title": title, "text": text}})
    } else {
        let button = |link: &Link| json!({"title": link.label, "action_url": link.url});
        let buttons: Vec<Value> = buttons.iter().map(button).collect();
        let card = json!({"title": title, "markdown": text, "btn_orientation": "0",
            "btn_json_list": buttons});
        json!({"msgtype": "action_card", "action_card": card})
    };
    let body = json!({"agent_id": agent_id, "userid_list": message.data.to, "msg": content});
    Ok(Call::new(url(app, "asyncsend_v2", secrets)?, body))
}

fn url(app: &DingtalkApp, method: &str, secrets: &OpenSecrets) -> Result<reqwest::Url, String> {
    let mut url = join_url(app.server(), &["topapi", "message", "corpconversation", method])?;
    url.query_pairs_mut().append_pair("access_token", secrets.token());
    Ok(url)
}

/// `None` if the response is not from DingTalk.
pub(super) fn classify(reply: &Reply) -> Option<SendResult> {
    let response: ApiResponse = serde_json::from_slice(&reply.body).ok()?;
    if response.errcode == 0 {
        return response
            .task_id
            .map(|_| SendResult::accepted(Class::Accepted, "on its way to the recipient"));
    }
    let (code, detail) = response.fault();
    let rejected = |cause| Outcome::with_cause(Class::Rejected, cause, detail.as_str());
    Some(match code {
        40_014 | 41_001 | 42_001 => SendResult::Expired(rejected(Cause::Credentials)),
        34_016 => SendResult::TooLong(rejected(Cause::TooLong)),
        60_011 => SendResult::Ended(rejected(Cause::Permission)),
        60_020 => SendResult::Ended(rejected(Cause::Sender)),
        code => classify_code(code, detail),
    })
}

/// The request for the result of a queued message.
pub(super) fn status_request(
    app: &DingtalkApp,
    agent_id: u64,
    queued: &Reply,
    secrets: &OpenSecrets,
) -> Option<Call> {
    let ApiResponse { task_id, .. } = serde_json::from_slice(&queued.body).ok()?;
    let body = json!({"agent_id": agent_id, "task_id": task_id?});
    Some(Call::new(url(app, "getsendresult", secrets).ok()?, body))
}

/// DingTalk's ID of a queued notification.
pub(super) fn tracking_id(accepted: &Reply) -> Option<String> {
    let ApiResponse { task_id, .. } = serde_json::from_slice(&accepted.body).ok()?;
    Some(format!("task_id {}", task_id?))
}

/// The result of the message to `to`; `None` while that user is in none of the result lists.
pub(super) fn status(to: &str, reply: &Reply) -> Option<Outcome> {
    let response: Value = serde_json::from_slice(&reply.body).ok()?;
    let sent = &response["send_result"];
    let is_in =
        |list: &str| sent[list].as_array().is_some_and(|people| people.iter().any(|it| it == to));
    if is_in("read_user_id_list") || is_in("unread_user_id_list") {
        return Some(outcome(Class::Delivered, "delivered"));
    }
    if is_in("forbidden_user_id_list") {
        let code = parse_code(&sent["forbidden_list"][0]["code"]).unwrap_or_default();
        return Some(
            classify_code(code, format!("DingTalk {code}: not shown to the recipient")).outcome(),
        );
    }
    if is_in("invalid_user_id_list") {
        let detail = "DingTalk: no such user, or the application is not visible to them";
        return Some(Outcome::with_cause(Class::Rejected, Cause::Recipient, detail));
    }
    let failed = || Outcome::with_cause(Class::Retry, Cause::Busy, "DingTalk: sending failed");
    is_in("failed_user_id_list").then(failed)
}

/// Classifies an error code, from either the send response or the status response.
fn classify_code(code: i64, detail: String) -> SendResult {
    match code {
        -1 => SendResult::failed(Class::Retry, Cause::Busy, detail),
        // 90002 is the limit of all customers together.
        90_002 | 90_005 | 90_006 | 90_018 | 143_103 | 143_104 => {
            SendResult::limited(MINUTE_MS, detail)
        }
        // Five hundred a day.
        143_105 => SendResult::limited(HOUR_MS, detail),
        // A duplicate of a message of today, so an earlier attempt succeeded and its response was lost.
        143_106 => SendResult::accepted(Class::Accepted, "an earlier attempt was accepted"),
        1_430_002 => SendResult::failed(Class::Rejected, Cause::Content, detail),
        1_430_004 => SendResult::failed(Class::Rejected, Cause::Recipient, detail),
        _ => SendResult::unrecognized(detail),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use reqwest::{StatusCode, header::HeaderMap};

    fn reply(body: &str) -> Reply {
        Reply { status: StatusCode::OK, headers: HeaderMap::new(), body: body.into() }
    }

    #[test]
    fn errors_under_http_200_are_classified_including_sub_codes() {
        let classified = |body: &str| classify(&reply(body));
        let nested =
            r#"{"errcode":88,"errmsg":"ding talk error","sub_code":"40014","sub_msg":"x"}"#;
        assert!(matches!(classified(nested), Some(SendResult::Expired(_))));
        let long = r#"{"errcode":34016,"errmsg":"x"}"#;
        assert!(matches!(classified(long), Some(SendResult::TooLong(_))));
        for (code, class, wait_ms) in [
            (-1, Class::Retry, None),
            (60_011, Class::Rejected, None),
            (60_020, Class::Rejected, None),
            (143_104, Class::Limited, Some(MINUTE_MS)),
            (90_002, Class::Limited, Some(MINUTE_MS)),
            (40_035, Class::Retry, None),
        ] {
            let outcome =
                classified(&format!(r#"{{"errcode":{code},"errmsg":"x"}}"#)).unwrap().outcome();
            assert_eq!((outcome.class, outcome.wait_ms), (class, wait_ms), "{code}");
        }
        for foreign in ["<html>sign in</html>", "", r#"{"errcode":0"#, r#"{"errcode":0}"#] {
            assert_eq!(classified(foreign), None, "{foreign}");
            assert!(parse_token(&reply(foreign)).is_none(), "{foreign}");
        }
    }

    #[test]
    fn the_status_is_known_once_the_recipient_is_in_a_result_list() {
        let status = |list: &str, code: i64| {
            let body = json!({"errcode": 0, "send_result": {list: ["li"],
                "forbidden_list": [{"code": code.to_string(), "count": 1, "userid": "li"}]}});
            status("li", &reply(&body.to_string()))
        };
        assert_eq!(status("invalid_dept_id_list", 0), None);
        for (list, code, class) in [
            ("read_user_id_list", 0, Class::Delivered),
            ("unread_user_id_list", 0, Class::Delivered),
            ("invalid_user_id_list", 0, Class::Rejected),
            ("failed_user_id_list", 0, Class::Retry),
            ("forbidden_user_id_list", 143_105, Class::Limited),
            ("forbidden_user_id_list", 143_106, Class::Accepted),
            ("forbidden_user_id_list", 1_430_002, Class::Rejected),
        ] {
            assert_eq!(status(list, code).unwrap().class, class, "{list} {code}");
        }
    }
}
