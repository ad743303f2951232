//! An ntfy server that requires a token. Long messages become attachments, which do not count as shown.

use super::{FakeRequest, Reply, StandIn};
use serde_json::json;

pub const TOKEN: &str = "tk_AgQdq7mVBoFD37zQVN29RhuMzNIz2";

pub async fn start() -> StandIn {
    StandIn::start("ntfy", handle).await
}

fn handle(request: &FakeRequest) -> Reply {
    let refuse = |http: u16, code: u32, reason: &str| {
        Reply::not_shown(http, json!({"code": code, "http": http, "error": reason}))
    };
    if request
        .headers
        .get("authorization")
        .is_none_or(|it| it != format!("Bearer {TOKEN}").as_str())
    {
        return refuse(403, 40_301, "forbidden");
    }
    if request.n_recent > 60 {
        return refuse(429, 42_901, "limit reached: too many requests");
    }
    let body = &request.body;
    if request.path != "/" || body["topic"].as_str().is_none_or(str::is_empty) {
        return refuse(400, 40_009, "invalid request: topic invalid");
    }
    if !body["priority"].as_u64().is_some_and(|it| (1..=5).contains(&it)) {
        return refuse(400, 40_007, "invalid priority parameter");
    }
    let is_action = |it: &serde_json::Value| {
        it["action"] == "view" && it["label"].is_string() && it["url"].is_string()
    };
    let actions = body["actions"].as_array().map_or(&[][..], Vec::as_slice);
    if actions.len() > 3 || !actions.iter().all(is_action) {
        return refuse(400, 40_018, "invalid request: actions invalid");
    }
    let message = body["message"].as_str().unwrap_or("triggered");
    let reply = json!({"id": "hwQ2YpKdmg", "time": 1, "event": "message", "topic": body["topic"]});
    if message.len() > 4_096 { Reply::not_shown(200, reply) } else { Reply::shown(200, reply) }
}
