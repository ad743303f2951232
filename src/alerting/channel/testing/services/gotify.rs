//! A server of Gotify.

use super::{FakeRequest, Reply, StandIn};
use serde_json::json;

pub const TOKEN: &str = "AKWzFwTxLNMlDOh";

pub async fn start() -> StandIn {
    StandIn::start("Gotify", handle).await
}

fn handle(request: &FakeRequest) -> Reply {
    let refuse = |status: u16, error: &str, reason: &str| {
        let body = json!({"error": error, "errorCode": status, "errorDescription": reason});
        Reply::not_shown(status, body)
    };
    // Gotify may be served under a path prefix.
    if request.path != "/push/message" {
        return refuse(404, "Not Found", "page not found");
    }
    if request.headers.get("x-gotify-key").is_none_or(|it| it != TOKEN) {
        return refuse(401, "Unauthorized", "you need to provide a valid access token");
    }
    if request.body["message"].as_str().is_none_or(str::is_empty) {
        return refuse(400, "Bad Request", "Field 'message' is required");
    }
    Reply::shown(200, json!({"id": 25, "appid": 5, "message": request.body["message"]}))
}
