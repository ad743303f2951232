//! Work notifications. The interface answers 200 to everything and says in `errcode` what it thinks.
//!
//! They are only queued there. What is too much for somebody, or was said to them before on the same day, is
//! dropped without a word: so each message has its time to the millisecond, and it is asked what became of it.
//! An attempt that may have arrived is safe to repeat for the same reason.

use super::super::{
    caller::{Call, OpenSecrets},
    dialect::{SendOptions, SendResult},
    dingtalk_markdown::{SCRIPT, markdown},
    http::{Reply, below},
    links::Link,
    reply::outcome,
    script::{Script, plain},
    text::{Room, say},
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

/// Of the 2,048 bytes that a message may have, with all that stands around title and text.
pub(super) const ROOM: Room = Room { all: 1_850, apart: 40, line: 12, link: 30, alerts: 25 };

/// Longest title, in bytes.
const TITLE: usize = 64;
/// All buttons together have a thousand characters.
const BUTTONS: usize = 3;
/// Longest address of a button.
const BUTTON: usize = 240;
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
    /// Of the token, in seconds.
    #[serde(default)]
    expires_in: u64,
    /// Of a message that was queued.
    task_id: Option<u64>,
}

impl ApiResponse {
    /// The code that says what is wrong, and its words.
    fn fault(&self) -> (i64, String) {
        let behind = number(&self.sub_code).filter(|_| self.errcode == 88);
        let (code, words) = match behind {
            Some(code) => (code, &self.sub_msg),
            None => (self.errcode, &self.errmsg),
        };
        (code, format!("DingTalk {code}: {words}"))
    }
}

/// Codes are written as numbers and as texts.
fn number(code: &Value) -> Option<i64> {
    code.as_i64().or_else(|| code.as_str()?.parse().ok())
}

pub(super) fn sign_in(app: &DingtalkApp, secret: &str) -> Result<Call, String> {
    let mut url = below(app.server(), &["gettoken"])?;
    url.query_pairs_mut().append_pair("appkey", &app.app_id).append_pair("appsecret", secret);
    Ok(Call::get(url))
}

/// The token; `None` when it is not an answer of DingTalk's.
pub(super) fn granted(reply: &Reply) -> Option<Result<TokenGrant, Outcome>> {
    let answer: ApiResponse = serde_json::from_slice(&reply.body).ok()?;
    if answer.errcode == 0 {
        let seconds = answer.expires_in;
        return answer.access_token.map(|token| Ok(TokenGrant { token, seconds }));
    }
    let (code, said) = answer.fault();
    Some(Err(match code {
        60_020 => Outcome::with_cause(Class::Rejected, Cause::Sender, said),
        40_001 | 40_013 | 40_089 => Outcome::with_cause(Class::Rejected, Cause::Credentials, said),
        code => dropped(code, said).outcome(),
    }))
}

pub(super) fn call(
    app: &DingtalkApp,
    agent_id: u64,
    message: &Message,
    manner: &SendOptions,
    secrets: &OpenSecrets,
) -> Result<Call, String> {
    let at = times::millisecond(message.timestamp, app.language);
    let room = ROOM.without(at.len());
    let mut said = say(message, app.language, SCRIPT, room, manner.short);
    let title = Script { put: plain, ..SCRIPT }.cut(&said.title, TITLE);
    let buttons = said.take_buttons(BUTTONS, |link| {
        link.fits_button(BUTTON) && link.label.chars().count() <= LABEL
    });
    let text = format!("{}\n\n{at}", markdown(&said));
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

fn url(app: &DingtalkApp, what: &str, secrets: &OpenSecrets) -> Result<reqwest::Url, String> {
    let mut url = below(app.server(), &["topapi", "message", "corpconversation", what])?;
    url.query_pairs_mut().append_pair("access_token", secrets.token());
    Ok(url)
}

/// `None` when it is not an answer of DingTalk's.
pub(super) fn classify(reply: &Reply) -> Option<SendResult> {
    let answer: ApiResponse = serde_json::from_slice(&reply.body).ok()?;
    if answer.errcode == 0 {
        return answer
            .task_id
            .map(|_| SendResult::taken(Class::Accepted, "on its way to the recipient"));
    }
    let (code, said) = answer.fault();
    let told = |cause| Outcome::with_cause(Class::Rejected, cause, said.as_str());
    Some(match code {
        40_014 | 41_001 | 42_001 => SendResult::Expired(told(Cause::Credentials)),
        34_016 => SendResult::TooLong(told(Cause::TooLong)),
        60_011 => SendResult::Ended(told(Cause::Permission)),
        60_020 => SendResult::Ended(told(Cause::Sender)),
        code => dropped(code, said),
    })
}

/// The call that asks what became of a message.
pub(super) fn follow(
    app: &DingtalkApp,
    agent_id: u64,
    queued: &Reply,
    secrets: &OpenSecrets,
) -> Option<Call> {
    let ApiResponse { task_id, .. } = serde_json::from_slice(&queued.body).ok()?;
    let body = json!({"agent_id": agent_id, "task_id": task_id?});
    Some(Call::new(url(app, "getsendresult", secrets).ok()?, body))
}

/// What DingTalk calls a notification that it has queued.
pub(super) fn number_of(taken: &Reply) -> Option<String> {
    let ApiResponse { task_id, .. } = serde_json::from_slice(&taken.body).ok()?;
    Some(format!("task_id {}", task_id?))
}

/// What became of the message to somebody; `None` while they are in no list.
pub(super) fn became(to: &str, reply: &Reply) -> Option<Outcome> {
    let answer: Value = serde_json::from_slice(&reply.body).ok()?;
    let sent = &answer["send_result"];
    let is_in =
        |list: &str| sent[list].as_array().is_some_and(|people| people.iter().any(|it| it == to));
    if is_in("read_user_id_list") || is_in("unread_user_id_list") {
        return Some(outcome(Class::Delivered, "delivered"));
    }
    if is_in("forbidden_user_id_list") {
        let code = number(&sent["forbidden_list"][0]["code"]).unwrap_or_default();
        return Some(
            dropped(code, format!("DingTalk {code}: not shown to the recipient")).outcome(),
        );
    }
    if is_in("invalid_user_id_list") {
        let said = "DingTalk: no such user, or the application is not visible to them";
        return Some(Outcome::with_cause(Class::Rejected, Cause::Recipient, said));
    }
    let failed = || Outcome::with_cause(Class::Retry, Cause::Busy, "DingTalk: sending failed");
    is_in("failed_user_id_list").then(failed)
}

/// Why a message is not shown, whether that is said at once or later.
fn dropped(code: i64, said: String) -> SendResult {
    match code {
        -1 => SendResult::ended(Class::Retry, Cause::Busy, said),
        // 90002 is the limit of all customers together.
        90_002 | 90_005 | 90_006 | 90_018 | 143_103 | 143_104 => {
            SendResult::limited(MINUTE_MS, said)
        }
        // Five hundred a day.
        143_105 => SendResult::limited(HOUR_MS, said),
        // The same was said today: by an attempt whose answer was lost.
        143_106 => SendResult::taken(Class::Accepted, "an earlier attempt was accepted"),
        1_430_002 => SendResult::ended(Class::Rejected, Cause::Content, said),
        1_430_004 => SendResult::ended(Class::Rejected, Cause::Recipient, said),
        _ => SendResult::unrecognized(said),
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
    fn a_refusal_under_http_200_is_one_also_where_the_code_stands_behind_another() {
        let judged = |body: &str| classify(&reply(body));
        let behind =
            r#"{"errcode":88,"errmsg":"ding talk error","sub_code":"40014","sub_msg":"x"}"#;
        assert!(matches!(judged(behind), Some(SendResult::Expired(_))));
        let long = r#"{"errcode":34016,"errmsg":"x"}"#;
        assert!(matches!(judged(long), Some(SendResult::TooLong(_))));
        for (code, class, wait_ms) in [
            (-1, Class::Retry, None),
            (60_011, Class::Rejected, None),
            (60_020, Class::Rejected, None),
            (143_104, Class::Limited, Some(MINUTE_MS)),
            (90_002, Class::Limited, Some(MINUTE_MS)),
            (40_035, Class::Retry, None),
        ] {
            let outcome =
                judged(&format!(r#"{{"errcode":{code},"errmsg":"x"}}"#)).unwrap().outcome();
            assert_eq!((outcome.class, outcome.wait_ms), (class, wait_ms), "{code}");
        }
        for foreign in ["<html>sign in</html>", "", r#"{"errcode":0"#, r#"{"errcode":0}"#] {
            assert_eq!(judged(foreign), None, "{foreign}");
            assert!(granted(&reply(foreign)).is_none(), "{foreign}");
        }
    }

    #[test]
    fn what_became_of_a_message_is_known_once_its_recipient_is_in_a_list() {
        let became = |list: &str, code: i64| {
            let body = json!({"errcode": 0, "send_result": {list: ["li"],
                "forbidden_list": [{"code": code.to_string(), "count": 1, "userid": "li"}]}});
            became("li", &reply(&body.to_string()))
        };
        assert_eq!(became("invalid_dept_id_list", 0), None);
        for (list, code, class) in [
            ("read_user_id_list", 0, Class::Delivered),
            ("unread_user_id_list", 0, Class::Delivered),
            ("invalid_user_id_list", 0, Class::Rejected),
            ("failed_user_id_list", 0, Class::Retry),
            ("forbidden_user_id_list", 143_105, Class::Limited),
            ("forbidden_user_id_list", 143_106, Class::Accepted),
            ("forbidden_user_id_list", 1_430_002, Class::Rejected),
        ] {
            assert_eq!(became(list, code).unwrap().class, class, "{list} {code}");
        }
    }
}
