//! DingTalk's two interfaces for applications. Work notifications are queued whatever becomes of them: what is
//! said to somebody twice on a day, or beyond their share of it, is answered with a number like any other, and
//! only who asks later is told. The robot's interface refuses with a name and HTTP 4xx.

use super::{Asked, Reply, StandIn, Tokens, dingtalk_cards::Cards};
use serde_json::{Value, json};
use std::collections::BTreeSet;

pub const APP: &str = "ding0123456789abcdef";
pub const SECRET: &str = "secret-of-the-application";
pub const AGENT: u64 = 2_483_549_301;
pub const ROBOT: &str = "dingrobot0123456789";
/// Who may use the application, and who hears too much from its robot.
pub const PERSON: &str = "manager4220";
pub const BUSY: &str = "manager4221";

struct Company {
    tokens: Tokens,
    /// Work notifications that somebody may still be shown today.
    left: usize,
    said: BTreeSet<String>,
    /// Of each task, in order.
    results: Vec<Value>,
    /// Somebody was told that it is not known yet.
    kept_waiting: bool,
    /// `None` = the application has no permission for them.
    cards: Option<Cards>,
}

/// With the tokens that it has given.
pub async fn start(a_day: usize) -> (StandIn, Tokens) {
    begin(a_day, Some(Cards::default())).await
}

/// For an application that may not send cards.
pub async fn start_without_cards() -> (StandIn, Tokens) {
    begin(0, None).await
}

async fn begin(a_day: usize, cards: Option<Cards>) -> (StandIn, Tokens) {
    let tokens = Tokens::default();
    let mut company = Company {
        tokens: tokens.clone(),
        left: a_day,
        said: BTreeSet::new(),
        results: Vec::new(),
        kept_waiting: false,
        cards,
    };
    let rules = move |asked: &Asked| match (asked.method.as_str(), asked.path.as_str()) {
        ("GET", "/gettoken") => company.old_token(asked),
        ("POST", "/topapi/message/corpconversation/asyncsend_v2") => company.notice(asked),
        ("POST", "/topapi/message/corpconversation/getsendresult") => company.result(asked),
        ("POST", "/v1.0/oauth2/accessToken") => company.new_token(asked),
        ("POST", "/v1.0/robot/oToMessages/batchSend") => company.chat(asked),
        (_, path) if path.starts_with("/v1.0/card/ai/instances/") => company.card(asked),
        _ => Reply::refused(404, json!({"errcode": 404, "errmsg": "no such address"})),
    };
    (StandIn::start_any("DingTalk's applications", rules).await, tokens)
}

fn refuse(code: i64, why: &str) -> Reply {
    Reply::refused(200, json!({"errcode": code, "errmsg": why, "request_id": "r"}))
}

fn name(status: u16, code: &str) -> Reply {
    Reply::refused(status, json!({"code": code, "message": "no", "requestid": "r"}))
}

impl Company {
    fn old_token(&self, asked: &Asked) -> Reply {
        self.tokens.ask();
        let said = |name: &str| asked.query.get(name).map_or("", String::as_str);
        if (said("appkey"), said("appsecret")) != (APP, SECRET) {
            return refuse(40_089, "invalid appkey or appsecret");
        }
        let token = self.tokens.give(true);
        let answer =
            json!({"errcode": 0, "errmsg": "ok", "access_token": token, "expires_in": 7_200});
        Reply::refused(200, answer)
    }

    fn new_token(&self, asked: &Asked) -> Reply {
        self.tokens.ask();
        if asked.body != json!({"appKey": APP, "appSecret": SECRET}) {
            return name(400, "invalidClientIdOrSecret");
        }
        Reply::refused(200, json!({"accessToken": self.tokens.give(true), "expireIn": 7_200}))
    }

    /// What the old interface says to who has no good token.
    fn stranger(&self, asked: &Asked) -> Option<Reply> {
        let token = asked.query.get("access_token");
        let is_good = token.is_some_and(|token| self.tokens.is_good(token));
        let answer = json!({"errcode": 88, "errmsg": "ding talk error[subcode=40014]",
            "sub_code": "40014", "sub_msg": "invalid access_token"});
        (!is_good).then(|| Reply::refused(200, answer))
    }

    fn notice(&mut self, asked: &Asked) -> Reply {
        if let Some(refusal) = self.stranger(asked) {
            return refusal;
        }
        let (body, message) = (&asked.body, &asked.body["msg"]);
        if body["agent_id"] != AGENT {
            return refuse(40_035, "invalid agent_id");
        }
        if message.to_string().len() > 2_048 {
            return refuse(34_016, "message is too long");
        }
        if !is_complete(message) {
            return refuse(40_035, "missing parameter");
        }
        let to = body["userid_list"].as_str().unwrap_or_default();
        let is_new = self.said.insert(format!("{to} {message}"));
        let (list, code) = match (to, is_new, self.left) {
            (PERSON, true, 1..) => ("unread_user_id_list", None),
            (PERSON, true, 0) => ("forbidden_user_id_list", Some("143105")),
            (PERSON, false, _) => ("forbidden_user_id_list", Some("143106")),
            _ => ("invalid_user_id_list", None),
        };
        let mut result = json!({list: [to]});
        if let Some(code) = code {
            result["forbidden_list"] = json!([{"code": code, "count": 1, "userid": to}]);
        }
        self.results.push(result);
        let answer = json!({"errcode": 0, "errmsg": "ok", "task_id": self.results.len()});
        if list != "unread_user_id_list" {
            return Reply::refused(200, answer);
        }
        self.left -= 1;
        Reply::shown(200, answer).seen(json!({"to": to, "msg": message}))
    }

    fn result(&mut self, asked: &Asked) -> Reply {
        if let Some(refusal) = self.stranger(asked) {
            return refusal;
        }
        let task = asked.body["task_id"].as_u64().and_then(|task| usize::try_from(task).ok());
        let result = task.and_then(|task| self.results.get(task.checked_sub(1)?));
        let Some(result) = result.filter(|_| asked.body["agent_id"] == AGENT) else {
            return refuse(40_035, "invalid task_id");
        };
        let known = if self.kept_waiting { result.clone() } else { json!({}) };
        self.kept_waiting = true;
        Reply::refused(200, json!({"errcode": 0, "errmsg": "ok", "send_result": known}))
    }

    /// The same of the new one.
    fn nobody(&self, asked: &Asked) -> Option<Reply> {
        let token = asked.headers.get("x-acs-dingtalk-access-token");
        let token = token.and_then(|token| token.to_str().ok()).unwrap_or_default();
        (!self.tokens.is_good(token)).then(|| name(400, "InvalidAuthentication"))
    }

    fn card(&mut self, asked: &Asked) -> Reply {
        if let Some(refusal) = self.nobody(asked) {
            return refusal;
        }
        let Some(cards) = &mut self.cards else {
            return name(403, "Forbidden.AccessDenied.AccessTokenPermissionDenied");
        };
        match (asked.method.as_str(), asked.path.rsplit('/').next()) {
            ("POST", Some("createAndDeliver")) => cards.create(asked, ROBOT, &[PERSON]),
            ("PUT", Some("update")) => cards.update(asked),
            _ => name(404, "InvalidAction.NotFound"),
        }
    }

    fn chat(&self, asked: &Asked) -> Reply {
        if let Some(refusal) = self.nobody(asked) {
            return refusal;
        }
        let body = &asked.body;
        if body["robotCode"] != ROBOT {
            return name(400, "invalidParameter.robotCode.notExsit");
        }
        let param = body["msgParam"].as_str().unwrap_or_default();
        let content: Value = serde_json::from_str(param).unwrap_or_default();
        let is_there = |field: &str| content[field].as_str().is_some_and(|text| !text.is_empty());
        let is_whole = is_there("title") && is_there("text") && param.len() <= 15_000;
        if body["msgKey"] != "sampleMarkdown" || !is_whole {
            return name(400, "invalidParameter.msgParam.invalid");
        }
        let answer = |invalid: &[&str], held_back: &[&str]| {
            json!({"processQueryKey": "q", "invalidStaffIdList": invalid,
                "flowControlledStaffIdList": held_back})
        };
        match body["userIds"][0].as_str().unwrap_or_default() {
            PERSON => Reply::shown(200, answer(&[], &[])).seen(content),
            BUSY => Reply::refused(200, answer(&[], &[BUSY])),
            other => Reply::refused(200, answer(&[other], &[])),
        }
    }
}

/// Whether a message has all that its kind needs, and no more than clients show.
fn is_complete(message: &Value) -> bool {
    let kind = message["msgtype"].as_str().unwrap_or_default();
    let content = &message[kind];
    let text = |of: &Value, field: &str| of[field].as_str().unwrap_or_default().to_owned();
    let title = text(content, "title");
    let is_titled = !title.is_empty() && title.len() <= 64;
    match kind {
        "markdown" => is_titled && !text(content, "text").is_empty(),
        "action_card" => {
            let buttons = content["btn_json_list"].as_array().map_or(&[][..], Vec::as_slice);
            let is_button =
                |it: &Value| !text(it, "title").is_empty() && !text(it, "action_url").is_empty();
            is_titled
                && !text(content, "markdown").is_empty()
                && !buttons.is_empty()
                && buttons.iter().all(is_button)
                && content["btn_json_list"].to_string().chars().count() <= 1_000
        }
        _ => false,
    }
}
