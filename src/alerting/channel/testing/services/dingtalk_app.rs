//! DingTalk's two APIs for applications. Work notifications are always queued: a duplicate on the same day, or one
//! over the user's quota, gets a task ID like any other, and only the status query reveals the failure. The robot's
//! API rejects with a named code and HTTP 4xx.

use super::{FakeRequest, Reply, StandIn, Tokens, dingtalk_cards::Cards};
use serde_json::{Value, json};
use std::collections::BTreeSet;

pub const APP: &str = "ding0123456789abcdef";
pub const SECRET: &str = "secret-of-the-application";
pub const AGENT: u64 = 2_483_549_301;
pub const ROBOT: &str = "dingrobot0123456789";
/// A user of the application, and one who is rate limited by its robot.
pub const PERSON: &str = "manager4220";
pub const BUSY: &str = "manager4221";

struct Company {
    tokens: Tokens,
    /// The user's remaining daily quota of work notifications.
    left: usize,
    sent: BTreeSet<String>,
    /// The result of each task, in order.
    results: Vec<Value>,
    /// Whether a status query was already answered with "not known yet".
    kept_waiting: bool,
    /// `None` if the application may not send cards.
    cards: Option<Cards>,
}

/// Also returns the tokens that it issues.
pub async fn start(daily_quota: usize) -> (StandIn, Tokens) {
    begin(daily_quota, Some(Cards::default())).await
}

/// For an application that may not send cards.
pub async fn start_without_cards() -> (StandIn, Tokens) {
    begin(0, None).await
}

async fn begin(daily_quota: usize, cards: Option<Cards>) -> (StandIn, Tokens) {
    let tokens = Tokens::default();
    let mut company = Company {
        tokens: tokens.clone(),
        left: daily_quota,
        sent: BTreeSet::new(),
        results: Vec::new(),
        kept_waiting: false,
        cards,
    };
    let rules = move |request: &FakeRequest| match (request.method.as_str(), request.path.as_str())
    {
        ("GET", "/gettoken") => company.old_token(request),
        ("POST", "/topapi/message/corpconversation/asyncsend_v2") => company.notice(request),
        ("POST", "/topapi/message/corpconversation/getsendresult") => company.result(request),
        ("POST", "/v1.0/oauth2/accessToken") => company.new_token(request),
        ("POST", "/v1.0/robot/oToMessages/batchSend") => company.chat(request),
        (_, path) if path.starts_with("/v1.0/card/ai/instances/") => company.card(request),
        _ => Reply::not_shown(404, json!({"errcode": 404, "errmsg": "no such address"})),
    };
    (StandIn::start_any("DingTalk's applications", rules).await, tokens)
}

fn refuse(code: i64, reason: &str) -> Reply {
    Reply::not_shown(200, json!({"errcode": code, "errmsg": reason, "request_id": "r"}))
}

fn named_error(status: u16, code: &str) -> Reply {
    Reply::not_shown(status, json!({"code": code, "message": "no", "requestid": "r"}))
}

impl Company {
    fn old_token(&self, request: &FakeRequest) -> Reply {
        self.tokens.count_request();
        let param = |name: &str| request.query.get(name).map_or("", String::as_str);
        if (param("appkey"), param("appsecret")) != (APP, SECRET) {
            return refuse(40_089, "invalid appkey or appsecret");
        }
        let token = self.tokens.give(true);
        let response =
            json!({"errcode": 0, "errmsg": "ok", "access_token": token, "expires_in": 7_200});
        Reply::not_shown(200, response)
    }

    fn new_token(&self, request: &FakeRequest) -> Reply {
        self.tokens.count_request();
        if request.body != json!({"appKey": APP, "appSecret": SECRET}) {
            return named_error(400, "invalidClientIdOrSecret");
        }
        Reply::not_shown(200, json!({"accessToken": self.tokens.give(true), "expireIn": 7_200}))
    }

    /// The old API's error for an invalid token.
    fn check_old_token(&self, request: &FakeRequest) -> Option<Reply> {
        let token = request.query.get("access_token");
        let is_good = token.is_some_and(|token| self.tokens.is_good(token));
        let response = json!({"errcode": 88, "errmsg": "ding talk error[subcode=40014]",
            "sub_code": "40014", "sub_msg": "invalid access_token"});
        (!is_good).then(|| Reply::not_shown(200, response))
    }

    fn notice(&mut self, request: &FakeRequest) -> Reply {
        if let Some(refusal) = self.check_old_token(request) {
            return refusal;
        }
        let body = &request.body;
        let message = &request.body["msg"];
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
        let is_new = self.sent.insert(format!("{to} {message}"));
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
        let response = json!({"errcode": 0, "errmsg": "ok", "task_id": self.results.len()});
        if list != "unread_user_id_list" {
            return Reply::not_shown(200, response);
        }
        self.left -= 1;
        Reply::shown(200, response).seen(json!({"to": to, "msg": message}))
    }

    fn result(&mut self, request: &FakeRequest) -> Reply {
        if let Some(refusal) = self.check_old_token(request) {
            return refusal;
        }
        let task = request.body["task_id"].as_u64().and_then(|task| usize::try_from(task).ok());
        let result = task.and_then(|task| self.results.get(task.checked_sub(1)?));
        let Some(result) = result.filter(|_| request.body["agent_id"] == AGENT) else {
            return refuse(40_035, "invalid task_id");
        };
        let known = if self.kept_waiting { result.clone() } else { json!({}) };
        self.kept_waiting = true;
        Reply::not_shown(200, json!({"errcode": 0, "errmsg": "ok", "send_result": known}))
    }

    /// The new API's error for an invalid token.
    fn check_new_token(&self, request: &FakeRequest) -> Option<Reply> {
        let token = request.headers.get("x-acs-dingtalk-access-token");
        let token = token.and_then(|token| token.to_str().ok()).unwrap_or_default();
        (!self.tokens.is_good(token)).then(|| named_error(400, "InvalidAuthentication"))
    }

    fn card(&mut self, request: &FakeRequest) -> Reply {
        if let Some(refusal) = self.check_new_token(request) {
            return refusal;
        }
        let Some(cards) = &mut self.cards else {
            return named_error(403, "Forbidden.AccessDenied.AccessTokenPermissionDenied");
        };
        match (request.method.as_str(), request.path.rsplit('/').next()) {
            ("POST", Some("createAndDeliver")) => cards.create(request, ROBOT, &[PERSON]),
            ("PUT", Some("update")) => cards.update(request),
            _ => named_error(404, "InvalidAction.NotFound"),
        }
    }

    fn chat(&self, request: &FakeRequest) -> Reply {
        if let Some(refusal) = self.check_new_token(request) {
            return refusal;
        }
        let body = &request.body;
        if body["robotCode"] != ROBOT {
            return named_error(400, "invalidParameter.robotCode.notExsit");
        }
        let param = body["msgParam"].as_str().unwrap_or_default();
        let content: Value = serde_json::from_str(param).unwrap_or_default();
        let is_there = |field: &str| content[field].as_str().is_some_and(|text| !text.is_empty());
        let is_whole = is_there("title") && is_there("text") && param.len() <= 15_000;
        if body["msgKey"] != "sampleMarkdown" || !is_whole {
            return named_error(400, "invalidParameter.msgParam.invalid");
        }
        let response = |invalid: &[&str], held_back: &[&str]| {
            json!({"processQueryKey": "q", "invalidStaffIdList": invalid,
                "flowControlledStaffIdList": held_back})
        };
        match body["userIds"][0].as_str().unwrap_or_default() {
            PERSON => Reply::shown(200, response(&[], &[])).seen(content),
            BUSY => Reply::not_shown(200, response(&[], &[BUSY])),
            other => Reply::not_shown(200, response(&[other], &[])),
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
