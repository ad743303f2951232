//! A server of Gotify.

use super::{Asked, Reply, StandIn};
use serde_json::json;

pub const TOKEN: &str = "AKWzFwTxLNMlDOh";

pub async fn start() -> StandIn {
    StandIn::start("Gotify", answer).await
}

fn answer(asked: &Asked) -> Reply {
    let refuse = |status: u16, error: &str, why: &str| {
        let body = json!({"error": error, "errorCode": status, "errorDescription": why});
        Reply::refused(status, body)
    };
    // It may stand behind a prefix.
    if asked.path != "/push/message" {
        return refuse(404, "Not Found", "page not found");
    }
    if asked.headers.get("x-gotify-key").is_none_or(|it| it != TOKEN) {
        return refuse(401, "Unauthorized", "you need to provide a valid access token");
    }
    if asked.body["message"].as_str().is_none_or(str::is_empty) {
        return refuse(400, "Bad Request", "Field 'message' is required");
    }
    Reply::shown(200, json!({"id": 25, "appid": 5, "message": asked.body["message"]}))
}
